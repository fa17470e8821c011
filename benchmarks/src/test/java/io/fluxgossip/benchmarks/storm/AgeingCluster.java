package io.fluxgossip.benchmarks.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.AwaitedStorage;
import io.fluxgossip.benchmarks.jvm.RetainedHeap;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.model.Detection;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulation.ClusterHooks;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Two instances that use every feature, and whose live data stays the same while they are replaced in turn. */
final class AgeingCluster implements AutoCloseable {

    /** What is measured. */
    enum Cost {
        HEAP,
        BYTES_OF_JOIN,
        ALLOCATION_PER_WRITE,
        IDLE_TIMERS,
        METERS,
        FILE_SIZE
    }

    private static final int KEYS = 20;
    private static final int SAMPLES = 6;
    private static final Duration RETENTION = Duration.ofMinutes(30);

    private static final TopicSpec<String, String> FLAGS =
            shortened(TopicSpec.of("flags", Codec.utf8(), Codec.utf8())).durable();
    private static final TopicSpec<String, String> PRESENCE =
            shortened(TopicSpec.of("presence", Codec.utf8(), Codec.utf8()));
    private static final MergingSpec<CounterTopic<String>> HITS = shortened(TopicSpec.counter("hits", Codec.utf8()));
    private static final MergingSpec<SetTopic<String, String>> GROUPS =
            shortened(TopicSpec.set("groups", Codec.utf8(), Codec.utf8()));
    private static final MergingSpec<SiblingsTopic<String, String>> NOTES =
            shortened(TopicSpec.siblings("notes", Codec.utf8(), Codec.utf8()));
    private static final EventSpec<String> ORDERS = TopicSpec.events("orders", Codec.utf8());

    private final SimulatedCluster cluster;
    private final ClusterHooks hooks;
    private final MessageTally tally = new MessageTally(WireSize::bytesOf);
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final Path directory;
    private final Duration pause;

    /** The number of replacements after which the instance with the file is restarted. */
    private final int restartEvery;

    /** A further instance with a store file, which keeps its name and sees many others come and go. */
    private GossipNode veteran;

    private final Deque<GossipNode> instances = new ArrayDeque<>();
    private int started;
    private long additions;
    private long bytesOfJoin;

    /**
     * Starts the cluster.
     *
     * @param pause the time between two replacements
     * @param restartEvery the number of replacements after which the instance with the file is restarted
     */
    AgeingCluster(Path directory, Duration pause, int restartEvery) {
        this.restartEvery = restartEvery;
        this.directory = directory;
        this.pause = pause;
        cluster = SimulatedCluster.of(
                1,
                1,
                node -> node.storage(new MemoryStorage(1))
                        .seeds(Seeds.fixed("veteran:1"))
                        .detection(Detection.probing().withForgetAfter(RETENTION)));
        cluster.nodes().forEach(GossipNode::dispose);
        hooks = cluster.hooks();
        hooks.onMessage(tally);
        veteran = open(cluster.add("veteran", this::withFile));
        for (int key = 0; key < 50 * KEYS; key++) {
            veteran.topic(FLAGS).put("flag-" + key, "x".repeat(64)).block();
        }
        startInstance();
        startInstance();
        for (int key = 0; key < KEYS; key++) {
            instances.getFirst().topic(HITS).add("idle-" + key, 1).block();
        }
    }

    private static <S extends TopicSettings<S>> S shortened(S spec) {
        return spec.tombstoneTtl(RETENTION);
    }

    private GossipNode open(GossipNode node) {
        node.topic(FLAGS).changes().subscribe();
        node.topic(PRESENCE).view().countBy((user, room) -> room).states().subscribe();
        node.topic(HITS).changes().subscribe();
        node.topic(GROUPS);
        node.topic(NOTES);
        node.topic(ORDERS).events().subscribe();
        await(node.ready());
        return node;
    }

    private NodeSpec withFile(NodeSpec node) {
        return node.meters(meters).storage(AwaitedStorage.of(MvStorage.in(directory)));
    }

    private void await(Mono<?> call) {
        CompletableFuture<?> result = call.toFuture();
        cluster.runUntil(result::isDone);
        result.join();
    }

    private void startInstance() {
        tally.reset();
        started++;
        GossipNode node = open(cluster.add("pod-" + (10_000 + started)));
        cluster.advance(Duration.ofSeconds(5));
        bytesOfJoin = tally.bytes(Message.class);
        instances.add(node);
        node.singleton("scheduler").run(stop -> stop).subscribe();
        write(node);
    }

    private void write(GossipNode node) {
        for (int key = 0; key < KEYS; key++) {
            node.topic(FLAGS).put("flag-" + key, "x".repeat(64)).block();
            node.topic(PRESENCE)
                    .put(node.id().name() + "/" + key, "lobby", Put.owned())
                    .block();
            node.topic(PRESENCE)
                    .put("guest/" + started + "/" + key, "lobby", Put.expiring(Duration.ofSeconds(20)))
                    .block();
            node.topic(HITS).add("page-" + key, 1).block();
            node.topic(GROUPS).add("admins", "user-" + key).block();
            node.topic(NOTES).put("note-" + key, "text").block();
            node.topic(ORDERS).publish("order").subscribe();
        }
        additions++;
        cluster.advance(Duration.ofMillis(100));
    }

    /** Replaces the oldest instance; every third one crashes. A job and an observer come and go in between. */
    private void replace() {
        if (started % restartEvery == 3 && started > restartEvery) {
            await(veteran.leave());
            Seeds seeds = Seeds.fixed(instances.getLast().address());
            veteran = open(cluster.restart("veteran", node -> withFile(node).seeds(seeds)));
        }
        GossipNode oldest = instances.remove();
        startInstance();
        if (started % 3 == 0) {
            hooks.endProcess(oldest.id().name());
        } else {
            await(oldest.leave());
        }
        cluster.advance(Duration.ofSeconds(30));
        Disposable job = veteran.singleton("job-" + started).run(stop -> stop).subscribe();
        GossipNode observer = cluster.add("cli-" + (10_000 + started), NodeSpec::observer);
        await(observer.topic(PRESENCE).ready());
        await(observer.topic(PRESENCE).put("operator", "lobby"));
        await(observer.leave());
        job.dispose();
        cluster.advance(pause);
    }

    /**
     * Goes on until this many instances have been replaced, and returns the mean costs of the last few replacements.
     */
    Map<Cost, Double> costsAfter(int replacements) throws IOException {
        Map<Cost, Double> means = new EnumMap<>(Cost.class);
        int samples = Math.min(SAMPLES, replacements);
        while (started - 2 < replacements) {
            replace();
            if (started - 2 > replacements - samples) {
                measure().forEach((cost, value) -> means.merge(cost, (double) value / samples, Double::sum));
            }
        }

        return means;
    }

    private Map<Cost, Long> measure() throws IOException {
        GossipNode newest = instances.getLast();
        assertThat(newest.topic(HITS).snapshot())
                .containsEntry("page-0", additions)
                .containsEntry("idle-0", 1L);
        assertThat(newest.topic(GROUPS).elements("admins")).hasSize(KEYS);
        assertThat(newest.topic(NOTES).get("note-0")).containsExactly("text");
        assertThat(newest.topic(PRESENCE).size()).isEqualTo(2 * KEYS + 1);
        long timersBefore = hooks.firedTimers();
        cluster.advance(Duration.ofMinutes(1));
        long timers = hooks.firedTimers() - timersBefore;
        long heap = RetainedHeap.bytesOf(veteran) + RetainedHeap.bytesOf(newest);
        long allocated = Allocations.of(() -> write(newest));
        return Map.of(
                Cost.HEAP,
                heap,
                Cost.BYTES_OF_JOIN,
                bytesOfJoin,
                Cost.ALLOCATION_PER_WRITE,
                allocated / KEYS / 7,
                Cost.IDLE_TIMERS,
                timers,
                Cost.METERS,
                (long) meters.getMeters().size(),
                Cost.FILE_SIZE,
                Files.size(directory.resolve("veteran.mv")));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
