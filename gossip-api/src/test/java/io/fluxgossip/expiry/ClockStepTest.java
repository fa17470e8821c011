package io.fluxgossip.expiry;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventTopic;
import io.fluxgossip.Held;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a forward step of all clocks shortens only the lifetimes that began before the step. */
class ClockStepTest {

    @ParameterizedTest
    @CsvSource({"1, 0", "3, 0", "3, 2000", "5, 300"})
    void clockStepDoesNotShortenLifetimesThatBeginAfterIt(int nodes, int afterMillis) {
        try (SimulatedCluster cluster = SimulatedCluster.of(nodes, afterMillis)) {
            List<Topic<String, String>> topics = cluster.topics(TopicSpec.of("sessions", Codec.utf8(), Codec.utf8()));
            List<EventTopic<String>> events =
                    cluster.topics(TopicSpec.events("events", Codec.utf8()).keep(ofMinutes(5)));
            List<Change<String, String>> changes = new ArrayList<>();
            topics.get(0).changes().filter(Change.Put.class::isInstance).subscribe(changes::add);
            cluster.advance(ofSeconds(130));
            cluster.nodes().forEach(node -> cluster.setClock(node.id().name(), ofMinutes(10)));
            cluster.advance(ofMillis(afterMillis));
            for (int i = 0; i < 60; i++) {
                topics.get(0).put("s" + i, "user", Put.expiring(ofMinutes(5))).subscribe();
                events.get(0).publish("e" + i).subscribe();
                cluster.advance(ofSeconds(1));
            }
            cluster.advance(ofMinutes(3));
            assertThat(topics).allMatch(topic -> topic.size() == 60);
            assertThat(events).allMatch(topic -> topic.size() == 60);
            assertThat(changes).as("a corrected lifetime is no change").hasSize(60);
            cluster.advance(ofMinutes(4));
            assertThat(topics).allMatch(topic -> topic.size() == 0);
            assertThat(events).allMatch(topic -> topic.size() == 0);
        }
    }

    @Test
    void writeThatWasDatedAgainIsConfirmedUnderItsFirstVersion() {
        try (SimulatedCluster two = SimulatedCluster.of(2, 1)) {
            Topic<String, String> topic =
                    two.topics(TopicSpec.of("t", Codec.utf8(), Codec.utf8())).get(1);
            two.advance(Duration.ofSeconds(30));
            two.setClock("n1", Duration.ofSeconds(95));
            two.advance(Duration.ofSeconds(2));
            Version first = topic.put("k", "v").blockOptional().orElseThrow();
            two.setClock("n1", Duration.ZERO);
            two.advance(Duration.ofSeconds(20));

            CompletableFuture<@Nullable Held> held =
                    topic.whenHeldBy(first, Ack.all(), Duration.ofSeconds(5)).toFuture();
            two.advance(Duration.ofSeconds(1));

            assertThat(Objects.requireNonNull(topic.entry("k")).version()).isLessThan(first);
            assertThat(held).isCompleted();
        }
    }

    @ParameterizedTest
    @CsvSource({"n1, 1", "n1, 4", "n1, 6", "n1, 7", "n2, 1", "n2, 4", "n2, 6", "n2, 7"})
    void valueThatIsDatedAgainKeepsItsOwner(String crashed, long seed) {
        try (SimulatedCluster two = SimulatedCluster.of(2, seed)) {
            two.latency(ofMillis(1), ofMillis(10));
            List<Topic<String, String>> topics = two.topics(TopicSpec.of("t", Codec.utf8(), Codec.utf8()));
            two.advance(ofSeconds(32));
            two.setClock("n2", ofSeconds(121));
            two.advance(ofSeconds(3));
            topics.get(1).put("k", "v", Put.owned()).block();
            two.advance(ofSeconds(1));
            two.setClock("n2", Duration.ZERO);
            two.advance(ofSeconds(20));

            two.crash(crashed);
            two.advance(ofSeconds(30));

            boolean hasOwnerCrashed = crashed.equals("n2");
            assertThat(topics.get(hasOwnerCrashed ? 0 : 1).get("k")).isEqualTo(hasOwnerCrashed ? null : "v");
        }
    }

    @Test
    void writeThatWasDatedAgainStillWinsAgainstTheOneThatItReplaced() {
        try (SimulatedCluster two = SimulatedCluster.of(2, 1)) {
            List<Topic<String, String>> topics = two.topics(TopicSpec.of("t", Codec.utf8(), Codec.utf8()));
            two.setClock("n2", ofSeconds(70));
            two.advance(ofSeconds(30));
            topics.get(0).put("k", "first").subscribe();
            two.advance(ofSeconds(20));

            two.setClock("n2", Duration.ZERO);
            topics.get(0).put("k", "second").subscribe();
            two.advance(ofMinutes(2));

            assertThat(topics).extracting(topic -> topic.get("k")).containsOnly("second");
        }
    }

    @Test
    void deleteThatWasDatedAgainIsConfirmedAfterItsTombstoneIsPurged() {
        try (SimulatedCluster two = SimulatedCluster.of(2, 1)) {
            Topic<String, String> topic = two.topics(
                            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).tombstoneTtl(ofSeconds(20)))
                    .get(1);
            two.advance(ofSeconds(30));
            two.setClock("n2", ofSeconds(70));
            Version first = topic.remove("k").blockOptional().orElseThrow();
            two.setClock("n2", Duration.ZERO);
            two.advance(ofMinutes(2));

            CompletableFuture<@Nullable Held> held =
                    topic.whenHeldBy(first, Ack.all(), ofSeconds(5)).toFuture();
            two.advance(ofSeconds(1));

            assertThat(held).isCompleted();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "1, true", "2, true", "3, true"})
    void ownedCountThatAnotherNodeDatesAgainLastsAsLongAsItsOwner(long seed, boolean isOwnerLost) {
        try (SimulatedCluster three = SimulatedCluster.of(3, seed)) {
            List<CounterTopic<String>> counters =
                    three.topics(TopicSpec.counter("c", Codec.utf8()).owned());
            three.advance(ofSeconds(5));
            counters.get(2).add("k", 1).block();
            three.advance(ofSeconds(1));
            three.pause("n3", ofSeconds(6));
            List.of("n1", "n2", "n3").forEach(name -> three.setClock(name, ofMinutes(-5)));
            three.advance(ofSeconds(5));
            assertThat(counters.get(0).get("k")).isOne();

            if (isOwnerLost) {
                three.crash("n3");
            }
            three.advance(ofMinutes(2));

            assertThat(counters.get(0).get("k")).isEqualTo(isOwnerLost ? 0 : 1);
        }
    }
}
