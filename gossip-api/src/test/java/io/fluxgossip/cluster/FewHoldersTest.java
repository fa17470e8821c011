package io.fluxgossip.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Topology;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/** A topic works among its holders, however many other members there are. */
@Tag("slow")
@Tag("virtual-time")
class FewHoldersTest {

    private static final Mode ASYNC = Mode.async(Duration.ofSeconds(1));

    private static TopicSpec<String, String> spec(String name) {
        return TopicSpec.of(name, Codec.utf8(), Codec.utf8());
    }

    private static List<Mode> modes() {
        return List.of(Mode.sync(), ASYNC);
    }

    /** Returns 40 members that share a topic, and have closed the connections of their start. */
    private static SimulatedCluster largeCluster() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        Seeds seeds =
                Seeds.fixed(cluster.nodes().stream().map(GossipNode::address).toArray(Address[]::new));
        IntStream.rangeClosed(4, 40).forEach(i -> cluster.add("n" + i, node -> node.seeds(seeds)));
        cluster.topics(spec("flags"));
        cluster.advance(Duration.ofSeconds(70));
        return cluster;
    }

    /** Lets each of the first 20 members open a topic of its own and write a key. */
    private static List<Topic<String, String>> tenants(SimulatedCluster cluster, Mode mode) {
        List<Topic<String, String>> topics = IntStream.range(0, 20)
                .mapToObj(i -> cluster.nodes().get(i).topic(spec("tenant" + i).mode(mode)))
                .toList();
        topics.forEach(topic -> topic.put("plan", "gold").block());
        cluster.advance(Duration.ofSeconds(70));
        return topics;
    }

    @ParameterizedTest
    @MethodSource("modes")
    void secondHolderIsReadyWithTheValuesAsSoonAsTheMembersHaveAnswered(Mode mode) {
        try (SimulatedCluster cluster = largeCluster()) {
            tenants(cluster, mode);

            for (int i = 0; i < 20; i++) {
                Topic<String, String> late =
                        cluster.nodes().get(20 + i).topic(spec("tenant" + i).mode(mode));
                CompletableFuture<@Nullable Map<String, String>> atReady =
                        late.ready().then(Mono.fromSupplier(late::snapshot)).toFuture();
                late.putIfAbsent("plan", "free").subscribe();
                cluster.advance(Duration.ofMillis(500));

                assertThat(atReady).isCompletedWithValue(Map.of("plan", "gold"));
                assertThat(late.get("plan")).isEqualTo("gold");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("modes")
    void handoverReachesAHolderThatIsNotConnected(Mode mode) {
        try (SimulatedCluster cluster = largeCluster()) {
            List<Topic<String, String>> old = tenants(cluster, mode);
            List<Topic<String, String>> successors = IntStream.range(0, 20)
                    .mapToObj(i ->
                            cluster.nodes().get(20 + i).topic(spec("tenant" + i).mode(mode)))
                    .toList();
            cluster.advance(Duration.ofSeconds(70));

            for (int i = 0; i < 20; i++) {
                cluster.runUntil(
                        old.get(i).put("last", "word").then(old.get(i).leave()).toFuture()::isDone);

                assertThat(successors.get(i).snapshot()).containsOnlyKeys("plan", "last");
            }
        }
    }

    @Test
    @Tag("long")
    void manySmallTopicsGoOnAfterASwitchToAsync() {
        try (SimulatedCluster cluster = largeCluster()) {
            List<GossipNode> nodes = new ArrayList<>(cluster.nodes());
            Random random = new Random(1);
            List<Topic<String, String>> writers = new ArrayList<>();
            List<Topic<String, String>> readers = new ArrayList<>();
            for (int i = 0; i < 160; i++) {
                Collections.shuffle(nodes, random);
                writers.add(nodes.get(0).topic(spec("room" + i)));
                readers.add(nodes.get(1).topic(spec("room" + i)));
                readers.add(nodes.get(2).topic(spec("room" + i)));
            }
            cluster.advance(Duration.ofSeconds(5));
            writers.forEach(topic -> topic.switchTo(ASYNC, Scope.CLUSTER).block());
            cluster.advance(Duration.ofSeconds(60));

            writers.forEach(topic -> topic.put("after", "x").block());
            cluster.advance(Duration.ofSeconds(5));

            assertThat(readers).allMatch(topic -> topic.containsKey("after"));
        }
    }

    @Test
    void holdersMeetAlthoughTheHubOfTheirTopologyLacksTheTopic() {
        try (SimulatedCluster cluster = largeCluster()) {
            TopicSpec<String, String> spec = spec("spokes")
                    .dissemination(Dissemination.flood(Topology.of(Map.of(
                            "n1",
                            List.of("n11", "n22", "n33"),
                            "n11",
                            List.of("n1"),
                            "n22",
                            List.of("n1"),
                            "n33",
                            List.of("n1")))));
            List<Topic<String, String>> holders = Stream.of("n11", "n22", "n33")
                    .map(name -> cluster.node(name).topic(spec))
                    .toList();
            cluster.advance(Duration.ofSeconds(70));

            holders.get(0).put("k", "v").block();
            cluster.advance(Duration.ofSeconds(4));

            assertThat(holders).allMatch(topic -> topic.containsKey("k"));
        }
    }

    @Test
    void silentMemberDelaysReadinessAtMostUntilItHasFailed() {
        try (SimulatedCluster cluster = largeCluster()) {
            cluster.node("n11").topic(spec("tenant")).put("plan", "gold").block();
            cluster.pause("n22", Duration.ofMinutes(5));

            Topic<String, String> late = cluster.node("n33").topic(spec("tenant"));

            assertThat(cluster.runUntil(late.ready().toFuture()::isDone)).isLessThan(Duration.ofSeconds(25));
            assertThat(late.get("plan")).isEqualTo("gold");
        }
    }

    @Test
    void closedTopicsDoNotAddToTheCostOfAWrite() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            Topic<String, String> prices = cluster.topics(spec("prices")).get(0);
            long young = bytesAllocatedByWrites(cluster, prices);

            for (int i = 0; i < 300; i++) {
                Topic<String, String> room = cluster.node("n1").topic(spec("room" + i));
                cluster.runUntil(room.put("title", "hello").then(room.leave()).toFuture()::isDone);
            }
            cluster.advance(Duration.ofMinutes(2));

            assertThat(bytesAllocatedByWrites(cluster, prices)).isLessThan(young * 5 / 4);
        }
    }

    private static long bytesAllocatedByWrites(SimulatedCluster cluster, Topic<String, String> topic) {
        return Allocations.of(() -> {
            for (int i = 0; i < 500; i++) {
                topic.put("tea", "price " + i).subscribe();
                cluster.advance(Duration.ofMillis(3));
            }
        });
    }

    @Test
    void jobLeavesWhileACrashedOwnerIsBeingForgotten() {
        Duration retention = Duration.ofMinutes(4);
        TopicSpec<String, String> spec = spec("registry").tombstoneTtl(retention);
        try (SimulatedCluster cluster = SimulatedCluster.of(
                3, 1, node -> node.detection(Detection.probing().withForgetAfter(retention)))) {
            cluster.nodes()
                    .forEach(node -> node.topic(spec)
                            .put(node.id().name(), "here", Put.owned())
                            .subscribe());
            cluster.advance(Duration.ofMinutes(1));
            cluster.crash("n3");
            cluster.runUntil(() -> cluster.node("n1").currentMembers().size() == 1);
            cluster.advance(retention.minusSeconds(10));
            cluster.add("job").topic(spec);
            cluster.advance(Duration.ofSeconds(30));

            CompletableFuture<?> left =
                    cluster.node("job").leave(Duration.ofSeconds(15)).toFuture();
            cluster.runUntil(left::isDone);

            assertThat(left).isCompleted();
        }
    }

    @Test
    void observerDropsTheEventsOfARestartedCluster() {
        EventSpec<String> spec = TopicSpec.events("orders", Codec.utf8()).keep(Duration.ofSeconds(30));
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            cluster.add("dashboard", NodeSpec::observer);
            EventTopic<String> orders = cluster.topics(spec).get(0);
            cluster.advance(Duration.ofSeconds(5));
            orders.publish("one").block();
            cluster.advance(Duration.ofSeconds(60));
            cluster.crash("n1");
            cluster.crash("n2");
            cluster.restart("n1").topic(spec);
            cluster.restart("n2").topic(spec);

            assertThat(cluster.runUntilConverged()).isLessThan(Duration.ofMinutes(1));
        }
    }

    @Test
    @Tag("long")
    void closedRoomsCostALaterSharedTopicNoConnections() {
        try (SimulatedCluster cluster = largeCluster()) {
            for (int round = 0; round < 6; round++) {
                String prefix = "room" + round + "-";
                List<Topic<String, String>> rooms = cluster.nodes().stream()
                        .flatMap(node -> IntStream.range(0, 3)
                                .mapToObj(
                                        i -> node.topic(spec(prefix + node.id().name() + "-" + i))))
                        .toList();
                rooms.forEach(room -> room.ready().then(room.leave()).subscribe());
                cluster.advance(Duration.ofSeconds(3));
            }
            cluster.advance(Duration.ofSeconds(70));
            LongSupplier dials = () -> cluster.nodes().stream()
                    .mapToLong(node -> cluster.counts(node.id().name()).dials())
                    .sum();
            long before = dials.getAsLong();

            cluster.topics(spec("shared"));
            cluster.advance(Duration.ofSeconds(5));

            assertThat(dials.getAsLong() - before).isLessThan(20);
        }
    }

    @Test
    void membersWithRoomReachEachOtherAlthoughTheirNeighboursAreFull() {
        try (SimulatedCluster cluster = SimulatedCluster.of(30, 1, node -> node.maxLinks(8))) {
            List<Topic<String, String>> withRoom = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                if (i % 6 == 0) {
                    withRoom.add(cluster.nodes().get(i).topic(spec("t")));
                } else {
                    cluster.nodes().get(i).topic(spec("t").maxKeys(1).partial());
                }
            }
            cluster.advance(Duration.ofSeconds(90));
            withRoom.get(0).put("first", "v").block();
            cluster.advance(Duration.ofSeconds(5));

            IntStream.range(0, 5)
                    .forEach(i -> withRoom.get(i).put("key" + i, "v").block());

            assertThat(cluster.runUntil(() -> withRoom.stream().allMatch(topic -> topic.size() == 6)))
                    .isLessThan(Duration.ofMinutes(2));
        }
    }
}
