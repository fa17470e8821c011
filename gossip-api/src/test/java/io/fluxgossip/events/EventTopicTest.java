package io.fluxgossip.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.Event.Missed;
import io.fluxgossip.Event.Received;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.To;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Tests event topics through the public API. */
class EventTopicTest {

    private static final EventSpec<String> ORDERS = TopicSpec.events("orders", Codec.utf8());

    /** Collects the elements as text: sender, number and payload, or the number of missed events. */
    private static List<String> collect(EventTopic<String> topic) {
        List<String> received = new ArrayList<>();
        topic.events().subscribe(event -> received.add(text(event)));
        return received;
    }

    private static List<List<String>> collectAll(List<EventTopic<String>> topics) {
        return topics.stream().map(EventTopicTest::collect).toList();
    }

    private static String text(Event<String> event) {
        if (event instanceof Received<String> received) {
            return received.sender().name() + " " + received.number() + " " + received.payload();
        }
        return event instanceof Missed<String> missed
                ? missed.sender().name() + " missed " + missed.count()
                : "" + event;
    }

    @Test
    void eachMemberReceivesAnEventOnceAndInOrder() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<EventTopic<String>> orders = cluster.topics(ORDERS);
            cluster.advance(Duration.ofSeconds(2));
            List<List<String>> received = collectAll(orders);
            for (String order : List.of("a", "b", "c")) {
                orders.get(0).publish(order).block();
            }
            orders.get(1).publish("d").block();
            cluster.advance(Duration.ofSeconds(1));
            assertThat(received)
                    .allSatisfy(events ->
                            assertThat(events).containsExactlyInAnyOrder("n1 1 a", "n1 2 b", "n1 3 c", "n2 1 d"))
                    .allSatisfy(events -> assertThat(events).containsSubsequence("n1 1 a", "n1 2 b", "n1 3 c"));
        }
    }

    @Test
    void expiredEventsAreMissedAndLeaveOnlyTheLastNumber() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<EventTopic<String>> orders = cluster.topics(ORDERS.keep(Duration.ofSeconds(10)));
            cluster.advance(Duration.ofSeconds(2));
            List<String> received = collect(orders.get(2));
            orders.get(0).publish("a").block();
            cluster.advance(Duration.ofSeconds(1));
            cluster.partition("n3");
            orders.get(0).publish("b").block();
            orders.get(0).publish("c").block();
            cluster.advance(Duration.ofSeconds(20));
            orders.get(0).publish("d").block();
            assertThat(orders.get(0).size()).isEqualTo(1);
            cluster.heal();
            cluster.advance(Duration.ofSeconds(5));
            assertThat(received).containsExactly("n1 1 a", "n1 missed 2", "n1 4 d");
            cluster.partition("n3");
            orders.get(0).publish("e").block();
            cluster.advance(Duration.ofSeconds(20));
            cluster.heal();
            cluster.advance(Duration.ofSeconds(5));
            assertThat(received).endsWith("n1 missed 1");
            assertThat(orders).allSatisfy(topic -> assertThat(topic.size()).isZero());
        }
    }

    /** Timestamps never go back, so they stay in the future when the clock is corrected. */
    @Test
    void aNewSubscriberDoesNotMissOldEventsOfASenderWhoseClockWasAhead() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            EventSpec<String> spec = ORDERS.keep(Duration.ofSeconds(10));
            EventTopic<String> sender = cluster.node("n1").topic(spec);
            List<String> names = List.of("n1", "n2", "n3");
            names.forEach(name -> cluster.setClock(name, Duration.ofSeconds(50)));
            cluster.advance(Duration.ofSeconds(15));
            sender.publish("a").block();
            names.forEach(name -> cluster.setClock(name, Duration.ZERO));
            cluster.advance(Duration.ofSeconds(15));
            List<String> received = collect(cluster.node("n3").topic(spec));
            cluster.advance(Duration.ofSeconds(2));
            sender.publish("b").block();
            cluster.advance(Duration.ofSeconds(2));
            assertThat(received).containsExactly("n1 2 b");
        }
    }

    /**
     * The first event was lost with its sender. Only n2 has the second one, and n3 cannot request what follows a gap.
     */
    @Test
    void eventAfterLostEventIsKeptForOtherMembers() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1).latency(Duration.ofMillis(50))) {
            List<EventTopic<String>> orders = cluster.topics(ORDERS.keep(Duration.ofSeconds(10)));
            cluster.advance(Duration.ofSeconds(2));
            List<List<String>> received = collectAll(orders);
            cluster.partition("n3");
            cluster.advance(Duration.ofSeconds(2));
            cluster.loss(1);
            orders.get(0).publish("lost").block();
            cluster.advance(Duration.ofMillis(1));
            cluster.loss(0);
            orders.get(0).publish("kept").block();
            cluster.advance(Duration.ofMillis(60));
            cluster.crash("n1");
            cluster.advance(Duration.ofSeconds(12));
            assertThat(received.get(1)).containsExactly("n1 missed 1", "n1 2 kept");
            cluster.heal();
            cluster.advance(Duration.ofSeconds(5));
            assertThat(received.get(2)).containsExactly("n1 missed 1", "n1 2 kept");
        }
    }

    @Test
    void anEventWithoutRoomWaitsUntilOthersExpire() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            EventSpec<String> small = ORDERS.keep(Duration.ofSeconds(10)).maxBytes(2_000);
            List<EventTopic<String>> orders = cluster.topics(small);
            cluster.advance(Duration.ofSeconds(2));
            List<String> received = collect(orders.get(1));
            String large = "x".repeat(900);
            orders.get(0).publish(large).block();
            cluster.advance(Duration.ofMillis(600));
            Duration begin = cluster.time();
            orders.get(0).publish(large).block();
            assertThat(cluster.time().minus(begin)).isBetween(Duration.ofMillis(9_300), Duration.ofMillis(9_700));
            cluster.advance(Duration.ofSeconds(1));
            assertThat(received).containsExactly("n1 1 " + large, "n1 2 " + large);
        }
    }

    @Test
    void anEventThatFindsNoRoomFailsWithTheLimit() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            EventTopic<String> orders = cluster.topics(
                            ORDERS.keep(Duration.ofHours(1)).maxBytes(2_000))
                    .get(0);
            orders.publish("x".repeat(900)).block();
            assertThatThrownBy(() -> orders.publish("x".repeat(900)).block())
                    .isInstanceOf(WriteRefusedException.class)
                    .hasMessageContaining("2000 bytes, the limit (maxBytes)");
        }
    }

    @Test
    void eventForOneMemberIsEmittedOnlyOnThatMember() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<EventTopic<String>> orders = cluster.topics(ORDERS);
            cluster.advance(Duration.ofSeconds(2));
            List<List<String>> received = collectAll(orders);
            cluster.partition("n1", "n2");
            orders.get(0).publish("for n3", To.members("n3")).block();
            cluster.advance(Duration.ofSeconds(5));
            cluster.crash("n1");
            cluster.heal();
            cluster.advance(Duration.ofSeconds(5));
            assertThat(received).containsExactly(List.of(), List.of(), List.of("n1 1 for n3"));
        }
    }

    @Test
    void aModeThatIsTooSlowIsRefused() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Mode slow = Mode.async(Duration.ofSeconds(10));
            GossipNode node = cluster.node("n1");
            assertThatThrownBy(() -> node.topic(ORDERS.mode(slow)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("needs up to PT50S to reach all members");
            EventTopic<String> orders = node.topic(ORDERS);
            assertThatThrownBy(() -> orders.switchTo(slow, Scope.CLUSTER).block())
                    .isInstanceOf(IllegalArgumentException.class);
            assertThat(orders.mode()).isEqualTo(Mode.sync());
        }
    }

    /** A full member drops new events, while the node that it passes them to holds an older one of another sender. */
    @Test
    void eventsThatAreDroppedBehindReceivedOnesAreCountedBeforeTheTopicIsReady() {
        EventSpec<String> spec = TopicSpec.events("e", Codec.utf8()).keep(Duration.ofMinutes(5));
        try (SimulatedCluster cluster = SimulatedCluster.of(4, 1, node -> node.detection(Detection.patient()))) {
            EventTopic<String> sender = cluster.node("n1").topic(spec);
            cluster.node("n2").topic(spec.maxBytes(5_000)).publish("old").block();
            sender.publish("old too").block();
            cluster.node("n3").topic(spec);
            cluster.advance(Duration.ofSeconds(30));
            cluster.pause("n3", Duration.ofMinutes(1)); // The receiver is not ready without its answer.
            EventTopic<String> receiver = cluster.node("n4").topic(spec);
            CompletableFuture<?> ready = receiver.ready().toFuture();
            List<Event<String>> seen = new ArrayList<>();
            receiver.events().subscribe(seen::add);
            cluster.advance(Duration.ofMillis(200));

            cluster.cutSilently(List.of("n4"), List.of("n1", "n2"));
            for (int batch = 0; batch < 5; batch++) {
                sender.publishAll(Flux.range(0, 10).map(number -> "x".repeat(500)))
                        .block();
                cluster.advance(Duration.ofMillis(200));
            }
            cluster.crash("n1");
            cluster.heal();
            cluster.runUntil(() -> receiver.size() > 2);
            assertThat(ready).isNotDone();
            cluster.advance(Duration.ofSeconds(30));

            assertThat(seen).hasAtLeastOneElementOfType(Event.Missed.class);
            assertThat(seen.stream()
                            .mapToLong(event -> event instanceof Event.Missed<String> missed ? missed.count() : 1)
                            .sum())
                    .isEqualTo(50);
        }
    }

    @Test
    void receivedEventsAreNotCountedAsMissedWhenTheirSenderReturnsAfterADay() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            List<EventTopic<String>> orders = cluster.topics(ORDERS);
            List<String> received = collect(orders.get(1));
            cluster.advance(Duration.ofSeconds(2));
            orders.get(0).publish("a").subscribe();
            cluster.advance(Duration.ofSeconds(2));
            cluster.partition("n1");
            cluster.advance(Duration.ofMinutes(2));
            List.of("n1", "n2").forEach(name -> cluster.pause(name, Duration.ofHours(25)));
            cluster.advance(Duration.ofHours(25).plusMinutes(2));

            cluster.heal();
            cluster.advance(Duration.ofMinutes(2));
            orders.get(0).publish("b").subscribe();
            cluster.advance(Duration.ofSeconds(2));

            assertThat(received).containsExactly("n1 1 a", "n1 2 b");
        }
    }
}
