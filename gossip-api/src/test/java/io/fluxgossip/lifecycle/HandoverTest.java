package io.fluxgossip.lifecycle;

import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.fixtures.WritesBehindAGap;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NotHandedOverException;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import io.fluxgossip.storm.SlowModes;
import io.fluxgossip.storm.SteadyWrites;
import io.fluxgossip.testing.ClusterInternals;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A node that leaves hands over what it holds, in any mode and while the members write. */
class HandoverTest {

    static List<Mode> slowModes() {
        return SlowModes.ALL;
    }

    private static SimulatedCluster threeNodes() {
        return SimulatedCluster.of(3, 1).latency(ofMillis(10));
    }

    private static List<Topic<String, String>> topicsWithKeys(SimulatedCluster cluster, int keys) {
        List<Topic<String, String>> topics = cluster.topics(SPEC);
        IntStream.range(0, keys).forEach(i -> topics.get(0).put("k" + i, "v").subscribe());
        cluster.runUntilConverged();
        return topics;
    }

    private static Duration leave(SimulatedCluster cluster, String name) {
        return cluster.runUntil(cluster.node(name).leave().toFuture()::isDone);
    }

    @ParameterizedTest
    @MethodSource("slowModes")
    void leaveUnderSteadyWritesLosesNoneWithinASecond(Mode mode) {
        TopicSpec<String, byte[]> spec = SteadyWrites.SPEC.mode(mode);
        for (long seed : TestSeeds.from(1, 12)) {
            try (SimulatedCluster cluster = SimulatedCluster.of(2, seed).latency(ofMillis(1), ofMillis(2))) {
                Topic<String, byte[]> staying = cluster.topics(spec).get(1);
                SteadyWrites writes = new SteadyWrites(cluster, spec);
                cluster.bandwidth("n1", 125_000_000).advance(ofSeconds(5));
                cluster.nodes().forEach(node -> writes.start(node, ofMillis(5)));
                cluster.advance(ofMillis(500 + seed));

                assertThat(leave(cluster, "n1")).isLessThan(ofSeconds(1));

                assertThat(SteadyWrites.countLacking(staying, writes.completedOn(cluster.node("n1"))))
                        .isZero();
            }
        }
    }

    /** The writer supersedes all keys, and crashes while n3 fetches them. So n3 covers writes that only n2 holds. */
    @ParameterizedTest
    @CsvSource({"3000, 1000", "200, 30000", "30000, 10"})
    @Tag("slow")
    void leaveInAsyncModeHandsOverManyMessagesThatADivergedMemberLacks(int keys, int valueBytes) {
        TopicSpec<String, byte[]> spec = SteadyWrites.SPEC.mode(Mode.async(ofMinutes(10)));
        Flux<Map.Entry<String, byte[]>> entries =
                Flux.range(0, keys).map(key -> Map.entry("k" + key, new byte[valueBytes]));
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1).latency(ofMillis(5))) {
            Topic<String, byte[]> writer = cluster.node("n1").topic(spec);
            Topic<String, byte[]> holder = cluster.node("n2").topic(spec);
            Topic<String, byte[]> diverged = cluster.node("n3").topic(spec);
            Mono<Version> writeAll = writer.putAll(entries).then(writer.put("last", new byte[1]));
            cluster.advance(ofSeconds(5));
            cluster.runUntil(writeAll.flatMap(holder::await).toFuture()::isDone);
            cluster.bandwidth("n1", 1_000_000);
            Disposable fetch = writeAll.flatMap(diverged::await).subscribe();
            cluster.runUntil(() -> diverged.size() > 0);
            cluster.crash("n1");
            fetch.dispose();
            cluster.nodes().forEach(node -> new SteadyWrites(cluster, spec).start(node, ofMillis(2)));
            assertThat(diverged.size()).isLessThan(keys / 2);

            assertThat(leave(cluster, "n2")).isLessThan(ofSeconds(5));

            assertThat(diverged.keys().stream()
                            .filter(key -> key.startsWith("k"))
                            .count())
                    .isEqualTo(keys);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void observerHandsOverOnlyItsOwnWritesAndReportsTheirRefusal(boolean mayWrite) {
        TopicSpec<String, byte[]> spec = SteadyWrites.SPEC.mode(Mode.async(ofMinutes(10)));
        Rights rights = (node, topic) -> mayWrite || !node.equals("o") ? Rights.Access.WRITE : Rights.Access.READ;
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1, node -> node.rights(rights))) {
            List<Topic<String, byte[]>> members = cluster.topics(spec);
            cluster.nodes().forEach(node -> new SteadyWrites(cluster, spec).start(node, ofMillis(50)));
            cluster.advance(ofSeconds(5));
            GossipNode observer = cluster.add("o", NodeSpec::observer);
            cluster.runUntil(observer.topic(spec).ready().toFuture()::isDone);
            observer.topic(spec).put("own", new byte[1]).block();

            CompletableFuture<?> left = observer.leave(ofSeconds(2)).toFuture();
            cluster.runUntil(left::isDone);

            assertThat(members).allMatch(member -> member.containsKey("own") == mayWrite);
            if (mayWrite) {
                assertThat(left).isCompleted();
            } else {
                assertThatThrownBy(left::join)
                        .hasCauseInstanceOf(NotHandedOverException.class)
                        .hasMessageContaining("n1 lacks 1 values");
            }
        }
    }

    /** Each push is large enough to arrive in parts, and the line so fast that they share a millisecond. */
    @Test
    @Tag("slow")
    void lostAnswerTimesOutWhileLargePushesKeepArriving() {
        TopicSpec<String, byte[]> spec = SteadyWrites.SPEC.mode(Mode.sync(ofMillis(200)));
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1).latency(ofMillis(1))) {
            SteadyWrites writes = new SteadyWrites(cluster, spec);
            cluster.bandwidth("n1", 1_250_000_000).bandwidth("n2", 1_250_000_000);
            cluster.nodes().forEach(node -> writes.start(node, ofMillis(5)));
            cluster.advance(ofSeconds(5));
            cluster.loss(1).advance(ofMillis(1_100));
            cluster.loss(0);

            CompletableFuture<?> left = cluster.node("n1").leave(ofSeconds(40)).toFuture();
            cluster.runUntil(left::isDone);

            assertThat(left).isCompleted();
        }
    }

    @ParameterizedTest
    @CsvSource({"20000, 1000, 35", "1000, 40000, 10"})
    @Tag("slow")
    void leaveHandsOverManyMegabytesBehindAGapDespiteALongRoundTrip(int keys, int valueBytes, int latencyMillis) {
        WritesBehindAGap.expectTransferBy(keys, valueBytes, ofMillis(latencyMillis), (node, topic) -> node.leave());
    }

    /** The burst is written when the digests are equal, and the keys are about to be compared. */
    @ParameterizedTest
    @CsvSource({"1250000, 3000, 6", "125000, 600, 3"})
    void burstDuringALeaveCrossesTheLineOnceForEachMember(int bytesPerSecond, int keys, int members) {
        TopicSpec<String, byte[]> spec = SteadyWrites.SPEC.mode(Mode.async(ofSeconds(30)));
        try (SimulatedCluster cluster = SimulatedCluster.of(members, 1).latency(ofMillis(20), ofMillis(21))) {
            List<Topic<String, byte[]>> topics = cluster.topics(spec);
            cluster.advance(ofSeconds(9));
            cluster.bandwidth("n1", bytesPerSecond);
            topics.get(0).put("first", new byte[1]).block();
            CompletableFuture<?> left = cluster.node("n1").leave().toFuture();
            cluster.advance(ofMillis(80));

            IntStream.range(0, keys)
                    .forEach(
                            key -> topics.get(0).put("k" + key, new byte[1_000]).block());

            Duration onceForEach = ofSeconds(1_000L * keys * (members - 1)).dividedBy(bytesPerSecond);
            assertThat(cluster.runUntil(left::isDone)).isLessThan(onceForEach.plusSeconds(1));
            assertThat(topics.subList(1, members)).extracting(Topic::size).containsOnly(keys + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 4})
    void fullMemberDoesNotKeepTheLastWritesFromAHealthyOne(long seed) {
        TopicSpec<String, byte[]> spec = SteadyWrites.SPEC.mode(Mode.async(ofMinutes(10)));
        try (SimulatedCluster cluster = SimulatedCluster.of(3, seed).latency(ofMillis(1), ofMillis(2))) {
            Topic<String, byte[]> healthy = cluster.node("n2").topic(spec);
            cluster.node("n3").topic(spec.maxKeys(10).partial());
            SteadyWrites writes = new SteadyWrites(cluster, spec);
            writes.start(cluster.bandwidth("n1", 125_000_000).node("n1"), ofMillis(10));
            cluster.advance(ofSeconds(3));

            assertThat(leave(cluster, "n1")).isLessThan(ofSeconds(6));

            assertThat(SteadyWrites.countLacking(healthy, writes.completedOn(cluster.node("n1"))))
                    .isZero();
        }
    }

    @Test
    void aWriteOfAShortLivedNodeIsOnTheOthersWhenItHasLeft() {
        try (SimulatedCluster cluster = threeNodes()) {
            List<Topic<String, String>> topics = topicsWithKeys(cluster, 0);
            Duration begun = cluster.time();
            GossipNode job = cluster.add("job");
            job.topic(SPEC).put("result", "42").subscribe();
            cluster.await(job.leave(Duration.ofSeconds(10)));
            assertThat(cluster.time().minus(begun)).isLessThanOrEqualTo(Duration.ofMillis(300));
            assertThat(topics)
                    .allSatisfy(topic -> assertThat(topic.get("result")).isEqualTo("42"));
        }
    }

    @Test
    void leaveWithATimeLimitFailsIfTheOthersLackSomething() {
        try (SimulatedCluster cluster = threeNodes()) {
            topicsWithKeys(cluster, 10);
            cluster.partition("n1");
            cluster.node("n1").topic(SPEC).put("last", "v").subscribe();
            CompletableFuture<?> left =
                    cluster.node("n1").leave(Duration.ofSeconds(8)).toFuture();
            assertThat(cluster.runUntil(left::isDone)).isLessThanOrEqualTo(Duration.ofSeconds(8));
            assertThatThrownBy(left::join).cause().isInstanceOf(NotHandedOverException.class);
            assertThat(cluster.node("n1").isDisposed()).isTrue();
        }
    }

    @Test
    void leaveWithATimeLimitFailsIfAllOtherMembersHaveFailed() {
        try (SimulatedCluster cluster = threeNodes()) {
            topicsWithKeys(cluster, 10);
            cluster.partition("n1");
            cluster.advance(Duration.ofMinutes(1));
            cluster.node("n1").topic(SPEC).put("last", "v").subscribe();
            assertThatThrownBy(() -> cluster.await(cluster.node("n1").leave(Duration.ofSeconds(8))))
                    .isInstanceOf(NotHandedOverException.class)
                    .hasMessageContainingAll("[t]", "n2 has failed", "n3 has failed");
        }
    }

    @Test
    void writeAcceptedWhileLeavingIsHandedOver() {
        try (SimulatedCluster cluster = threeNodes()) {
            List<Topic<String, String>> topics = cluster.topics(
                    TopicSpec.of("rare", Codec.utf8(), Codec.utf8()).mode(Mode.async(Duration.ofHours(1))));
            CompletableFuture<?> left =
                    cluster.node("n1").leave(Duration.ofSeconds(10)).toFuture();
            List<String> taken = new ArrayList<>();
            for (int i = 0; !left.isDone(); i++) {
                String key = "late" + i;
                topics.get(0).put(key, "v".repeat(20_000)).subscribe(version -> taken.add(key), refused -> {});
                cluster.advance(Duration.ofMillis(1));
            }
            assertThat(left).isCompleted();
            assertThat(taken).isNotEmpty();
            assertThat(topics.get(1).keys()).containsAll(taken);
        }
    }

    /** Event topics have no final comparison of keys, so the digests alone must confirm the handover. */
    @Test
    void eventAcceptedWhileLeavingIsHandedOver() {
        try (SimulatedCluster cluster = threeNodes()) {
            List<EventTopic<String>> topics = cluster.topics(TopicSpec.events("rare", Codec.utf8())
                    .keep(Duration.ofHours(6))
                    .mode(Mode.async(Duration.ofHours(1))));
            cluster.advance(Duration.ofSeconds(1));
            CompletableFuture<?> left =
                    cluster.node("n1").leave(Duration.ofSeconds(10)).toFuture();
            List<Version> taken = new ArrayList<>();
            while (!left.isDone()) {
                topics.get(0).publish("v".repeat(20_000)).subscribe(taken::add, refused -> {});
                cluster.advance(Duration.ofMillis(1));
            }
            assertThat(left).isCompleted();
            assertThat(taken).isNotEmpty().hasSize(topics.get(1).size());
        }
    }

    @Test
    void leaveWithoutATimeLimitUses15SecondsForItsLastWriteAndThenFails() {
        try (SimulatedCluster cluster = threeNodes()) {
            topicsWithKeys(cluster, 10);
            cluster.partition("n1");
            cluster.node("n1").topic(SPEC).put("last", "v").subscribe();
            CompletableFuture<?> left = cluster.node("n1").leave().toFuture();
            assertThat(cluster.runUntil(left::isDone)).isBetween(Duration.ofSeconds(15), Duration.ofSeconds(17));
            assertThatThrownBy(left::join)
                    .cause()
                    .isInstanceOf(NotHandedOverException.class)
                    .hasMessageContainingAll("[t]", "n2 has not answered", "n3 has not answered");
        }
    }

    @Test
    void aNodeWhoseLeaveIsCancelledIsClosed() {
        try (SimulatedCluster cluster = threeNodes()) {
            topicsWithKeys(cluster, 10);
            cluster.partition("n1");
            Disposable leave = cluster.node("n1").leave().subscribe();
            cluster.advance(Duration.ofMillis(100));
            leave.dispose();
            cluster.advance(Duration.ofMillis(10));
            assertThat(cluster.node("n1").isDisposed()).isTrue();
            assertThat(ClusterInternals.isListening(cluster, "n1")).isFalse();
        }
    }

    /** Events have no keys to compare, so digests alone decide. */
    @Test
    void readyAndLeaveWaitForABacklogOfEvents() {
        EventSpec<String> spec = TopicSpec.events("e", Codec.utf8()).keep(Duration.ofMinutes(5));
        try (SimulatedCluster two = SimulatedCluster.of(2, 1, node -> node.deltaBytes(4_096))) {
            two.latency(Duration.ofMillis(20));
            EventTopic<String> sender = two.node("n1").topic(spec);
            Flux<Version> backlog = Flux.range(0, 300).concatMap(i -> sender.publish("x".repeat(200)));
            sender.switchTo(Mode.async(Duration.ofMinutes(1)), Scope.CLUSTER).block();
            backlog.blockLast();
            two.advance(Duration.ofSeconds(5));
            Mono<Integer> received = Mono.fromSupplier(two.node("n2").topic(spec)::size);
            assertThat(two.await(two.node("n2").topic(spec).ready().then(received)))
                    .isEqualTo(300);
            backlog.blockLast();
            two.loss(0.1);
            assertThat(two.await(two.node("n1").leave(Duration.ofMinutes(2)).then(received)))
                    .isEqualTo(600);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 1_000})
    @Tag("slow")
    void leaveHandsOverWritesBehindAGap(int keys) {
        WritesBehindAGap.expectTransferBy(keys, (node, topic) -> node.leave());
    }

    /**
     * Only n2 receives the first values. n1 supersedes them, and crashes while n3 fetches its history. So the digest of
     * n3 covers writes that it does not hold.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("slow")
    void leaveHandsOverWritesThatADivergedMemberLacks(long seed) {
        TopicSpec<String, byte[]> spec =
                TopicSpec.of("t", Codec.utf8(), Codec.bytes()).mode(Mode.sync().repairEvery(ofSeconds(30)));
        Flux<Map.Entry<String, byte[]>> entries = Flux.range(0, 2_000).map(key -> Map.entry("k" + key, new byte[100]));
        try (SimulatedCluster cluster = SimulatedCluster.of(3, seed).latency(ofMillis(5))) {
            List<Topic<String, byte[]>> topics = cluster.topics(spec);
            Topic<String, byte[]> writer = topics.get(0);
            Topic<String, byte[]> diverged = topics.get(2);
            cluster.advance(ofSeconds(15));
            cluster.partition("n3");
            writer.putAll(entries).subscribe();
            cluster.advance(ofMillis(200));
            cluster.cut("n1", "n2");
            writer.putAll(Flux.range(0, 300).map(key -> Map.entry("between" + key, new byte[1_000])))
                    .then(writer.putAll(entries))
                    .subscribe();
            cluster.advance(ofMillis(20));
            cluster.bandwidth("n1", 200_000);
            cluster.heal();
            cluster.partition("n2");
            cluster.runUntil(() -> diverged.size() > 0);
            cluster.crash("n1");
            cluster.heal();
            assertThat(diverged.keys()).noneMatch(key -> key.startsWith("k"));
            Flux.interval(ofMillis(20), cluster.scheduler())
                    .concatMap(tick -> topics.get(1).put("busy", new byte[1]))
                    .subscribe(null, closed -> {});

            cluster.runUntil(cluster.node("n2").leave().toFuture()::isDone);

            assertThat(diverged.keys()).filteredOn(key -> key.startsWith("k")).hasSize(2_000);
        }
    }
}
