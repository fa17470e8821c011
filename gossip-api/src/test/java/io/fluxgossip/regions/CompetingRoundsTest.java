package io.fluxgossip.regions;

import static io.fluxgossip.fixtures.Distances.keepWriting;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Mode;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Over a long path the exchanges with a peer follow each other without a gap, and no topic may lose its turn. */
class CompetingRoundsTest {

    private static final Mode SLOW = Mode.async(ofSeconds(5));

    private static TopicSpec<String, String> topic(String name, Mode mode) {
        return TopicSpec.of(name, Codec.utf8(), Codec.utf8()).mode(mode);
    }

    private static void expectSlowWritesWithinTwoIntervals(SimulatedCluster cluster) {
        List<Topic<String, String>> copies = cluster.topics(topic("slow", SLOW));
        cluster.advance(ofSeconds(10));
        for (String key : List.of("a", "b", "c", "d", "e", "f")) {
            copies.get(0).put(key, "").block();
            assertThat(cluster.runUntil(() -> copies.get(1).containsKey(key))).isLessThan(ofSeconds(10));
        }
    }

    @ParameterizedTest
    @CsvSource({"150, 1", "600, 1", "150, 3", "600, 3"})
    void busyTopicsInFastModesDoNotDelayASlowOne(int roundTripMillis, int fastTopics) {
        try (SimulatedCluster cluster =
                SimulatedCluster.of(2, TestSeeds.one()).latency(ofMillis(roundTripMillis / 2))) {
            for (int number = 1; number <= fastTopics; number++) {
                cluster.topics(topic("fast" + number, Mode.async(ofMillis(100L * number))))
                        .forEach(copy -> keepWriting(cluster, copy, ofMillis(100)));
            }

            expectSlowWritesWithinTwoIntervals(cluster);
        }
    }

    private static void keepCheckingStaleness(SimulatedCluster cluster) {
        for (String name : List.of("a", "b", "c")) {
            for (Topic<String, String> copy : cluster.topics(topic(name, Mode.sync()))) {
                copy.staleAfter(ofSeconds(3), Ack.holders()).subscribe();
                keepWriting(cluster, copy, ofMillis(200));
            }
            cluster.advance(ofMillis(130));
        }
    }

    @Test
    void roundsOfSeveralIntervalsWaitTogetherBehindChecksOfStaleness() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, TestSeeds.one()).latency(ofMillis(300))) {
            cluster.topics(topic("slower", Mode.async(ofMillis(200))));
            cluster.topics(topic("slowest", Mode.async(ofMillis(300))));
            List<Topic<String, String>> copies = cluster.topics(topic("fast", Mode.async(ofMillis(100))));
            keepCheckingStaleness(cluster);
            cluster.advance(ofSeconds(10));

            for (String key : List.of("a", "b", "c", "d", "e", "f")) {
                copies.get(0).put(key, "").block();
                assertThat(cluster.runUntil(() -> copies.get(1).containsKey(key)))
                        .isLessThan(ofMillis(600).multipliedBy(11));
            }
        }
    }

    @Test
    void checksOfStalenessDoNotDelayASlowTopic() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, TestSeeds.one()).latency(ofMillis(300))) {
            keepCheckingStaleness(cluster);

            expectSlowWritesWithinTwoIntervals(cluster);
        }
    }

    @Test
    void subscriberOfASlowTopicMissesNoEventBesideAFastOne() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, TestSeeds.one()).latency(ofMillis(75))) {
            cluster.topics(topic("fast", Mode.async(ofMillis(100))))
                    .forEach(copy -> keepWriting(cluster, copy, ofMillis(100)));
            List<EventTopic<String>> orders =
                    cluster.topics(TopicSpec.events("orders", Codec.utf8()).mode(SLOW));
            List<Event<String>> received = new ArrayList<>();
            orders.get(1).events().subscribe(received::add);
            cluster.advance(ofSeconds(10));

            for (int second = 0; second < 200; second++) {
                orders.get(0).publish("order").block();
                cluster.advance(ofSeconds(1));
            }

            cluster.advance(ofSeconds(10));
            assertThat(received).hasSize(200).hasOnlyElementsOfType(Event.Received.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void idleRoundsOf200TopicsSendOnlySummaries(int intervals) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, TestSeeds.one()).latency(ofMillis(150))) {
            List<Integer> millis = List.of(100, 5_000, 250, 500);
            for (int number = 0; number < 200; number++) {
                Mode mode = Mode.async(ofMillis(millis.get(number % intervals)));
                cluster.topics(topic("t" + number, mode)).get(0).put("k", "v").block();
            }
            cluster.advance(ofMinutes(2));
            MessageTally requests = new MessageTally(message -> message instanceof Message.Exchange exchange
                    ? exchange.requests().size()
                    : 0);
            cluster.hooks().onMessage(requests);

            cluster.advance(ofMinutes(1));

            assertThat(requests.bytes(Message.Exchange.class))
                    .as("requests for single topics")
                    .isZero();
            assertThat(requests.messages(Message.Exchange.class)).isLessThanOrEqualTo(2 * 60_000 / 300);
        }
    }
}
