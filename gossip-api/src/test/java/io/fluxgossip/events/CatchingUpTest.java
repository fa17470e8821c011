package io.fluxgossip.events;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A node that has just started gets new events at once, counts those that it misses, and overloads no member. */
@Tag("virtual-time")
class CatchingUpTest {

    private static final EventSpec<byte[]> ORDERS = TopicSpec.events("orders", Codec.bytes());

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    @BeforeEach
    void stopThirdNode() {
        cluster.node("n3").leave().subscribe();
        cluster.advance(ofSeconds(3));
        cluster.latency(ofMillis(40));
    }

    /** Publishes events of 1 kB, in steps of 10 ms. */
    private void publish(EventTopic<byte[]> sender, int perSecond, int seconds) {
        for (int step = 0; step < seconds * 100; step++) {
            for (int i = 0; i < perSecond / 100; i++) {
                sender.publish(new byte[1_000]).subscribe();
            }
            cluster.advance(ofMillis(10));
        }
    }

    private static List<Long> numbersOf(List<Event<byte[]>> events, String sender) {
        return events.stream()
                .map(event -> (Event.Received<byte[]>) event)
                .filter(event -> event.sender().name().equals(sender))
                .map(Event.Received::number)
                .toList();
    }

    /** With the longer time, the kept events take more than two seconds to arrive. */
    @ParameterizedTest
    @ValueSource(ints = {30, 90})
    @Tag("long")
    void restartedNodeReceivesNewEventsWithinTwoSecondsAndMissesNone(int keepSeconds) {
        EventSpec<byte[]> spec = ORDERS.keep(ofSeconds(keepSeconds));
        List<EventTopic<byte[]>> senders = cluster.topics(spec);
        senders.get(1).publish(new byte[1]).block();
        publish(senders.get(0), 1_000, keepSeconds - 10);
        long published = 1_000L * (keepSeconds - 10);

        EventTopic<byte[]> restarted = cluster.restart("n3").topic(spec);
        List<Event<byte[]>> events = new ArrayList<>();
        List<Event<byte[]>> replayed = new ArrayList<>();
        restarted.events().subscribe(events::add);
        restarted.replay().subscribe(replayed::add);
        senders.get(1).publish(new byte[1]).block();
        publish(senders.get(0), 1_000, 2);
        assertThat(numbersOf(events, "n1")).as("after 2 s").hasSizeGreaterThan(1_000);
        assertThat(numbersOf(events, "n2")).as("of the quiet sender").containsExactly(2L);

        publish(senders.get(0), 1_000, 8);
        cluster.advance(ofSeconds(1));
        List<Long> numbers = numbersOf(events, "n1");
        assertThat(numbers.get(0)).isBetween(published - 100, published + 1);
        assertThat(numbers)
                .isEqualTo(LongStream.rangeClosed(numbers.get(0), published + 10_000)
                        .boxed()
                        .toList());
        assertThat(numbersOf(replayed, "n1"))
                .isEqualTo(LongStream.rangeClosed(1, published + 10_000).boxed().toList());
    }

    @Test
    void eventsThatMembersHaveEvictedBeforeTheTopicIsReadyAreCounted() {
        List<EventTopic<byte[]>> members = cluster.topics(ORDERS.maxBytes(100_000));
        EventTopic<byte[]> restarted = cluster.restart("n3").topic(ORDERS);
        cluster.partition("n3");
        AtomicLong accounted = new AtomicLong();
        restarted
                .events()
                .subscribe(event ->
                        accounted.addAndGet(event instanceof Event.Missed<byte[]> missed ? missed.count() : 1));
        cluster.advance(ofSeconds(1));
        members.forEach(member ->
                member.publishAll(Flux.range(0, 80).map(i -> new byte[1_000])).subscribe());
        cluster.advance(ofSeconds(2));
        assertThat(members).allMatch(member -> member.size() < 100);

        cluster.heal();
        cluster.advance(ofSeconds(20));

        assertThat(accounted).hasValue(160);
    }

    @Test
    void stateArrivesInFewRoundTrips() {
        TopicSpec<String, byte[]> spec = TopicSpec.of("t", Codec.utf8(), Codec.bytes());
        Topic<String, byte[]> first = cluster.topics(spec).get(0);
        IntStream.range(0, 10_000)
                .forEach(i -> first.put("k" + i, new byte[1_000]).block());
        cluster.runUntilConverged();

        Topic<String, byte[]> restarted = cluster.restart("n3").topic(spec);

        assertThat(cluster.runUntil(() -> restarted.size() == 10_000))
                .isLessThan(ofMillis(80).multipliedBy(25));
    }
}
