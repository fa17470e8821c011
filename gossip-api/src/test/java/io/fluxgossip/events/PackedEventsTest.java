package io.fluxgossip.events;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Mode;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Subscribers and the check of codecs read the packed events of busy senders like any others. */
class PackedEventsTest {

    private static final EventSpec<String> TICKS = TopicSpec.events("ticks", Codec.utf8());
    private static final Duration LIMIT = ofSeconds(60);

    /** A payload that a text cannot be read as. */
    record Order(int number) {}

    /** Some payloads are empty, and some are too large to be packed. */
    private static String payloadOf(long number) {
        return String.valueOf(number).repeat(number % 500 == 0 ? 2_000 : (int) (number % 20));
    }

    @Test
    void newNodeReplaysAllEventsWhichThenExpire() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            List<String> payloads = LongStream.rangeClosed(1, 5_000)
                    .mapToObj(PackedEventsTest::payloadOf)
                    .toList();
            cluster.node("n1")
                    .topic(TICKS)
                    .publishAll(Flux.fromIterable(payloads))
                    .block();
            cluster.advance(ofSeconds(5));
            List<Object> replayed = new ArrayList<>();

            cluster.add("n2")
                    .topic(TICKS)
                    .replay()
                    .cast(Event.Received.class)
                    .subscribe(event -> replayed.add(event.payload()));
            cluster.advance(ofSeconds(5));

            assertThat(replayed).isEqualTo(payloads);
            List<Replica> replicas =
                    cluster.topics(TICKS).stream().map(Internals::replicaOf).toList();
            assertThat(replicas)
                    .allMatch(replica -> replica.packedEvents().size() > 4_700)
                    .allSatisfy(Replica::checkConsistency);
            cluster.advance(ofSeconds(30));
            assertThat(replicas).allMatch(replica -> replica.size() == 0).allSatisfy(Replica::checkConsistency);
        }
    }

    @ParameterizedTest
    @CsvSource({"n1, n2", "n2, n1"})
    @Tag("slow")
    void healthNamesTheUnreadableEventsOfEitherSender(String good, String bad) {
        EventSpec<Order> orders = TopicSpec.events(TICKS.name(), Codec.json(Order.class));
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            cluster.node("n3").topic(orders).events().subscribe();
            for (int second = 0; second < 120; second++) {
                cluster.node(good)
                        .topic(orders)
                        .publishAll(Flux.range(0, 100).map(Order::new))
                        .block();
                cluster.node(bad)
                        .topic(TICKS)
                        .publishAll(Flux.range(0, second < 45 ? 0 : 100).map(number -> "text"))
                        .block();
                cluster.advance(ofSeconds(1));
                if (second >= 60) {
                    assertThat(cluster.node("n3").currentHealth().reasons())
                            .anyMatch(reason -> reason.contains("unreadable"));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void replaysOnOtherThreadsReadEachEventUnderItsNumber(boolean expires) {
        try (GossipNode node = TestNodes.start(Schedulers.boundedElastic())) {
            EventTopic<String> topic = node.topic(TICKS.keep(expires ? ofMillis(300) : ofMinutes(10))
                    .mode(Mode.sync().repairEvery(ofMillis(100))));
            Mono<?> publishing = Flux.range(0, 1_000)
                    .delayElements(ofMillis(1))
                    .concatMap(batch ->
                            topic.publishAll(Flux.range(100 * batch + 1, 100).map(PackedEventsTest::payloadOf)))
                    .then();
            Flux<Long> replay = Flux.defer(() -> topic.replay().take(topic.size() + 1_000L))
                    .filter(event -> !(expires && event instanceof Event.Missed))
                    .cast(Event.Received.class)
                    .scan(0L, (last, event) -> {
                        assertThat(event.number()).isGreaterThan(last);
                        assertThat(event.payload()).isEqualTo(payloadOf(event.number()));
                        return event.number();
                    });

            assertThat(Flux.merge(replay.repeat(), replay.repeat())
                            .takeUntilOther(publishing)
                            .count()
                            .block(LIMIT))
                    .isGreaterThan(1_000);
        }
    }
}
