package io.fluxgossip.compatibility.mixed;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.byLessThan;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberTopics;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.compatibility.NeedsRelease;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Version;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Singletons, observers, zones and strict nodes of this build in a cluster with members of the release. */
@NeedsRelease
@Tag("mixed")
class MixedFeaturesTest {

    private static final int SEEDS = Integer.getInteger("gossip.seeds", 10);

    /** The tests share the loader, so that the JVM compiles the classes of the release once. */
    private static VersionLoader release;

    /** Number of members of the release with which a cluster begins. */
    private static final int OLD_MEMBERS = 2;

    /** One run, on a virtual network. */
    private static final class Cluster implements AutoCloseable {
        private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
        private final SplittableRandom random;
        private final VirtualWire wire;
        private final List<TopicNode> old = new ArrayList<>();
        private final List<GossipNode> current = new ArrayList<>();

        Cluster(long seed) {
            this(seed, OLD_MEMBERS);
        }

        Cluster(long seed, int oldMembers) {
            random = new SplittableRandom(seed);
            wire = new VirtualWire(time, random.split());
            time.advanceTimeTo(Instant.parse("2026-01-01T00:00:00Z"));
            for (int i = 0; i < oldMembers; i++) {
                List<String> seeds = old.isEmpty() ? List.of() : List.of("old0");
                old.add(release.startTopicNode("old" + i, seeds, wire, time, random.nextLong(), true, 16));
            }
            old.forEach(TopicNode::open);
        }

        GossipNode start(UnaryOperator<NodeSpec> settings) {
            String name = "new" + current.size();
            current.add(LibraryMember.start(
                    settings.apply(NodeSpec.of("mixed", name)),
                    name,
                    new String[] {"old0"},
                    wire,
                    time,
                    random.nextLong()));
            return current.get(current.size() - 1);
        }

        @Override
        public void close() {
            old.forEach(TopicNode::stop);
            current.forEach(GossipNode::dispose);
        }
    }

    @BeforeAll
    static void loadRelease() {
        release = VersionLoader.ofRelease();
    }

    @AfterAll
    static void closeRelease() throws IOException {
        release.close();
    }

    @Test
    void aSingletonNeverOverlapsInARollingUpdateWithLoss() {
        for (long seed : TestSeeds.from(0, SEEDS)) {
            try (Cluster cluster = new Cluster(seed)) {
                AtomicInteger running = new AtomicInteger();
                AtomicInteger most = new AtomicInteger();
                cluster.wire.lose(0.1);
                for (int step = 0; step < 8; step++) {
                    cluster.start(spec -> spec)
                            .singleton("job")
                            .run(stop -> Mono.using(
                                    () -> most.accumulateAndGet(running.incrementAndGet(), Math::max),
                                    count -> stop.then(Mono.delay(ofMillis(200), cluster.time)),
                                    count -> running.decrementAndGet()))
                            .subscribe();
                    cluster.time.advanceTimeBy(ofMillis(cluster.random.nextInt(5_000)));
                    if (step >= 2) {
                        cluster.current.get(step - 2).leave().subscribe();
                    }
                }
                cluster.wire.lose(0);
                cluster.time.advanceTimeBy(ofSeconds(30));
                assertThat(most).as("most at once, seed %d", seed).hasValue(1);
                assertThat(running).as("at the end, seed %d", seed).hasValue(1);
            }
        }
    }

    @Test
    void candidatesOfBothVersionsHandOverWithoutAnOverlapInARollingUpdateAndBack() throws IOException {
        try (VersionLoader today = VersionLoader.ofThisBuild()) {
            for (long seed : TestSeeds.from(0, SEEDS + SEEDS / 5)) {
                try (Cluster cluster = new Cluster(seed)) {
                    IntStream.range(0, 20).forEach(row -> cluster.old.get(0).write("row" + row, "v"));
                    Map<String, Integer> running = new HashMap<>();
                    Map<TopicNode, Long> firstWorkMillis = new HashMap<>();
                    AtomicInteger most = new AtomicInteger();
                    // Among seven, candidates also pause between entries with many answers.
                    int instances = seed < SEEDS ? 1 + cluster.random.nextInt(3) : 7;
                    cluster.wire.lose(seed % 2 * 0.1);
                    for (int step = 0; step < 3 * instances; step++) {
                        VersionLoader version = step / instances == 1 ? today : release;
                        TopicNode node = version.startTopicNode(
                                "worker" + step, List.of("old0"), cluster.wire, cluster.time, seed + step, true, 16);
                        cluster.old.add(node);
                        node.runWork((row, stop) -> Mono.using(
                                () -> {
                                    firstWorkMillis.putIfAbsent(node, cluster.time.now(MILLISECONDS));
                                    return most.accumulateAndGet(running.merge(row, 1, Integer::sum), Math::max);
                                },
                                count ->
                                        stop.then(Mono.delay(ofMillis(cluster.random.nextInt(3) * 400L), cluster.time)),
                                count -> running.merge(row, -1, Integer::sum)));
                        cluster.time.advanceTimeBy(ofMillis(cluster.random.nextInt(5_000)));
                        if (step >= instances) {
                            cluster.old.get(OLD_MEMBERS + step - instances).leave();
                        }
                        if (seed % 2 == 0 && step % instances == 0) {
                            cluster.time.advanceTimeBy(ofSeconds(10));
                            assertThat(running)
                                    .as("step %d, seed %d", step, seed)
                                    .hasSize(21)
                                    .doesNotContainValue(0);
                        }
                    }
                    cluster.wire.lose(0);
                    cluster.time.advanceTimeBy(ofSeconds(30));
                    // If a leave was lost, the last candidate joins when that member has failed: about now.
                    List<Long> idleAt = timesWithIdleWork(cluster, running);
                    long lastJoin = Collections.max(firstWorkMillis.values());
                    assertThat(idleAt)
                            .as("work pauses only while it moves to the last candidate, seed %d", seed)
                            .allSatisfy(millis -> assertThat(millis).isCloseTo(lastJoin, byLessThan(1_000L)));
                    assertThat(most).as("most at once, seed %d", seed).hasValue(1);
                    assertThat(running)
                            .as("at the end, seed %d", seed)
                            .hasSize(21)
                            .doesNotContainValue(0);
                }
            }
        }
    }

    /** Advances the time by 10 s, and returns the times at which some work has run nowhere. */
    private static List<Long> timesWithIdleWork(Cluster cluster, Map<String, Integer> running) {
        List<Long> times = new ArrayList<>();
        for (int millis = 0; millis < 10_000; millis += 100) {
            if (running.containsValue(0)) {
                times.add(cluster.time.now(MILLISECONDS));
            }
            cluster.time.advanceTimeBy(ofMillis(100));
        }
        return times;
    }

    @Test
    void batchesAndSingleWritesOfBothVersionsReachAllNodesDespiteLossAndACrash() throws IOException {
        try (VersionLoader today = VersionLoader.ofThisBuild()) {
            for (long seed : TestSeeds.from(0, SEEDS / 2)) {
                try (Cluster cluster = new Cluster(seed)) {
                    List<TopicNode> nodes = cluster.old;
                    for (int round = 0; round < 30; round++) {
                        if (round % 8 == 0) {
                            nodes.add(today.startTopicNode(
                                    "today" + round,
                                    List.of("old0"),
                                    cluster.wire,
                                    cluster.time,
                                    seed + round,
                                    seed % 2 == 0,
                                    16));
                            nodes.getLast().open();
                        }
                        cluster.wire.lose(0.2);
                        TopicNode writer =
                                round == 20 ? nodes.getLast() : nodes.get(cluster.random.nextInt(nodes.size()));
                        String value = round + "x".repeat(100);
                        writer.putAll(IntStream.range(0, 200)
                                .boxed()
                                .collect(Collectors.toMap(row -> "row" + row, _ -> value)));
                        writer.write("row" + round, "single");
                        cluster.time.advanceTimeBy(ofMillis(cluster.random.nextInt(1, round == 20 ? 10 : 2_000)));
                        if (round == 20) {
                            cluster.wire.kill("today16");
                            nodes.removeLast().stop();
                        }
                    }
                    cluster.wire.lose(0);
                    cluster.time.advanceTimeBy(ofSeconds(60));

                    Map<String, String> first = nodes.getFirst().values();
                    assertThat(first).as("seed %d", seed).hasSize(200).containsValue("single");
                    assertThat(nodes)
                            .as("seed %d", seed)
                            .allMatch(node -> node.values().equals(first));
                }
            }
        }
    }

    /** Each addition to a counter is another power of four, so one that counts twice sets an odd bit of the sum. */
    @Test
    void noCounterIsTooHighInARollingUpdateAndBack() throws IOException {
        long oddBits = 0xAAAA_AAAA_AAAA_AAAAL;
        try (VersionLoader today = VersionLoader.ofThisBuild()) {
            for (long seed : TestSeeds.from(0, SEEDS / 2)) {
                try (Cluster cluster = new Cluster(seed, 3)) {
                    List<TopicNode> nodes = new ArrayList<>(cluster.old);
                    int[] additions = new int[4];
                    long highest = 0;
                    cluster.wire.lose(seed % 2 * 0.1);
                    for (int tick = 1; tick <= 800; tick++) {
                        if (tick % 100 == 0 && tick <= 600) {
                            replaceOldest(cluster, nodes, tick <= 300 ? today : release);
                        }
                        int key = cluster.random.nextInt(60);
                        if (key < additions.length && additions[key] < 31) {
                            nodes.get(cluster.random.nextInt(3)).count("k" + key, 1L << (2 * additions[key]++));
                        }
                        cluster.time.advanceTimeBy(ofMillis(200));

                        for (TopicNode node : nodes) {
                            for (long sum : node.counters().values()) {
                                assertThat(sum & oddBits)
                                        .as("seed %d, tick %d, %s", seed, tick, node.id())
                                        .isZero();
                                highest = Math.max(highest, Long.bitCount(sum));
                            }
                        }
                    }
                    assertThat(highest)
                            .as("additions in one sum, seed %d", seed)
                            .isGreaterThan(3);
                }
            }
        }
    }

    /** Starts a node of a version, and then lets the oldest one leave or crash. */
    private static void replaceOldest(Cluster cluster, List<TopicNode> nodes, VersionLoader version) {
        String seedName = nodes.getLast().id().split("@", -1)[0];
        TopicNode added = version.startTopicNode(
                "later" + cluster.old.size(),
                List.of(seedName),
                cluster.wire,
                cluster.time,
                cluster.random.nextLong(),
                true,
                16);
        cluster.old.add(added);
        nodes.add(added);
        cluster.time.advanceTimeBy(ofSeconds(2));
        assertThat(added.members()).isNotEmpty();
        if (cluster.random.nextBoolean()) {
            nodes.removeFirst().leave();
        } else {
            nodes.removeFirst().stop();
        }
    }

    @Test
    void anObserverGetsTheTopicsOfBothVersionsAndDelaysNoMember() {
        try (Cluster cluster = new Cluster(1)) {
            cluster.start(NodeSpec::observer);
            cluster.time.advanceTimeBy(ofSeconds(5));
            Topic<String, String> topic =
                    cluster.start(spec -> spec).topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8()));
            cluster.time.advanceTimeBy(ofSeconds(5));

            CompletableFuture<@Nullable Version> written =
                    topic.put("k", "v", Put.heldBy(Ack.all(), ofSeconds(1))).toFuture();
            CompletableFuture<@Nullable Map<String, MemberTopics.Status>> reports = cluster.current
                    .get(0)
                    .topicsOfMembers()
                    .collectMap(report -> report.member().name(), MemberTopics::status)
                    .toFuture();
            cluster.time.advanceTimeBy(ofSeconds(1));

            assertThat(written).isCompleted();
            assertThat(reports.getNow(Map.of()))
                    .containsOnlyKeys("old0", "old1", "new1")
                    .allSatisfy((member, status) -> assertThat(status).isEqualTo(MemberTopics.Status.REPORTED));
        }
    }

    @Test
    void noWriteIsLateWhileNodesWithZonesReplaceTheRelease() {
        try (Cluster cluster = new Cluster(1)) {
            List<Topic<String, String>> topics = new ArrayList<>();
            for (int step = 0; step < 8; step++) {
                String zone = "zone" + step % 3;
                if (step < 6) {
                    topics.add(cluster.start(spec -> spec.zone(zone))
                            .topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8())));
                    cluster.time.advanceTimeBy(ofSeconds(5));
                } else {
                    cluster.old.remove(0).leave();
                }
                for (int i = 0; i < 12; i++) {
                    String key = step + "/" + i;
                    topics.get(i % topics.size()).put(key, "v").subscribe();
                    cluster.time.advanceTimeBy(ofMillis(200));

                    assertThat(topics).allMatch(topic -> topic.containsKey(key));
                    assertThat(cluster.old).allMatch(node -> node.values().containsKey(key));
                }
            }
        }
    }

    @Test
    void nodeBesideTheReleaseIsStaleOnlyWhileItIsCutOff() {
        try (Cluster cluster = new Cluster(1)) {
            Topic<String, String> topic =
                    cluster.start(spec -> spec).topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8()));
            List<Boolean> stale = new ArrayList<>();
            topic.staleAfter(ofSeconds(30), Ack.holders()).subscribe(stale::add);
            IntConsumer write = seconds -> IntStream.range(0, 50 * seconds).forEach(number -> {
                cluster.old.get(number % 2).write("key" + number % 70, "value" + number);
                cluster.time.advanceTimeBy(ofMillis(20));
            });

            write.accept(40);
            assertThat(stale).containsExactly(false);
            cluster.wire.cutOff(Set.of("new0"));
            write.accept(31);
            assertThat(stale).containsExactly(false, true);
            cluster.wire.cutOff(Set.of());
            write.accept(60);
            assertThat(stale).containsExactly(false, true, false);
        }
    }

    @Test
    void strictNodeBesideTheReleaseIsReadyOnlyIfItCanReadTheTopic() {
        try (Cluster cluster = new Cluster(1, 1)) {
            for (int i = 0; i < 10; i++) {
                cluster.old.get(0).write("k" + i, "text");
            }
            cluster.time.advanceTimeBy(ofSeconds(5));

            CompletableFuture<@Nullable Void> unreadable = cluster.start(NodeSpec::strict)
                    .topic(TopicSpec.of("t", Codec.utf8(), Codec.json(Long.class)))
                    .ready()
                    .toFuture();
            CompletableFuture<@Nullable Void> otherKind = cluster.start(NodeSpec::strict)
                    .topic(TopicSpec.counter("t", Codec.utf8()))
                    .ready()
                    .toFuture();
            cluster.time.advanceTimeBy(ofSeconds(30));
            CompletableFuture<@Nullable Void> correct = cluster.start(NodeSpec::strict)
                    .topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8()))
                    .ready()
                    .toFuture();
            cluster.time.advanceTimeBy(ofSeconds(10));

            assertThat(unreadable).isNotDone();
            assertThat(otherKind).isNotDone();
            assertThat(correct).isCompleted();
        }
    }
}
