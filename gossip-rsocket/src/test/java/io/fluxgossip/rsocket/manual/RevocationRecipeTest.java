package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NotHeldException;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The recipe that revokes an API key on five instances. */
class RevocationRecipeTest {

    private static final String KEY = "key-1";

    private static final class Instance {
        private final String name;
        private final Topic<String, String> keys;
        private final Topic<String, String> revoked;
        private final Scheduler timer;

        Instance(GossipNode node, Scheduler timer) {
            this.name = node.id().name();
            this.keys = node.topic(TopicSpec.of("keys", Codec.utf8(), Codec.utf8()));
            this.revoked = node.topic(TopicSpec.of("revoked", Codec.utf8(), Codec.utf8()));
            this.timer = timer;
            start();
        }

        // docs begin
        static final Duration LIMIT = ofSeconds(10);
        final AtomicBoolean isStale = new AtomicBoolean(true);

        void start() { // once on each instance
            revoked.staleAfter(LIMIT, Ack.of(3)).subscribe(isStale::set);
        }

        boolean accepts(String key) {
            return !isStale.get() && !revoked.containsKey(key) && keys.containsKey(key);
        }

        Mono<Void> revoke(String key) {
            return revoked.put(key, "", Put.heldBy(Ack.of(3), LIMIT))
                    .flatMap(version -> Mono.firstWithValue(
                            revoked.whenHeldBy(version, Ack.of(5), LIMIT), // All have it,
                            Mono.delay(LIMIT, timer))) // or the others are stale.
                    .then(keys.remove(key))
                    .then();
        }
        // docs end
    }

    private static List<Instance> start(SimulatedCluster cluster) {
        List<Instance> instances = new ArrayList<>();
        cluster.nodes().forEach(node -> instances.add(new Instance(node, cluster.scheduler())));
        cluster.await(instances.get(0).keys.put(KEY, "read"));
        cluster.advance(ofSeconds(15));
        assertThat(instances).allMatch(instance -> instance.accepts(KEY));
        return instances;
    }

    private static SimulatedCluster fiveNodes(long seed) {
        return SimulatedCluster.of(5, seed).latency(ofMillis(1), ofMillis(10));
    }

    @Test
    void withoutAFaultItTakesAFewRoundTrips() {
        try (SimulatedCluster cluster = fiveNodes(1)) {
            List<Instance> instances = start(cluster);
            Duration begin = cluster.time();

            cluster.await(instances.get(0).revoke(KEY));

            assertThat(cluster.time().minus(begin)).isLessThan(ofMillis(100));
            assertThat(instances).noneMatch(instance -> instance.accepts(KEY));
        }
    }

    @Test
    void itFailsWithoutAQuorumAndSucceedsWhenRepeatedAfterThePartition() {
        try (SimulatedCluster cluster = fiveNodes(1)) {
            List<Instance> instances = start(cluster);
            cluster.partition("n1", "n2");

            assertThatThrownBy(() -> cluster.await(instances.get(0).revoke(KEY)))
                    .isInstanceOf(NotHeldException.class);
            cluster.heal();
            cluster.advance(ofSeconds(10));
            cluster.await(instances.get(0).revoke(KEY));

            assertThat(instances).noneMatch(instance -> instance.accepts(KEY));
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SampleSize.of(6, 40));
    }

    /** One or two instances are cut off or paused, from before or during the call. The first updates the key. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void noInstanceAcceptsTheKeyAfterTheCall(long seed) {
        Random random = new Random(seed);
        try (SimulatedCluster cluster = fiveNodes(seed)) {
            List<Instance> instances = start(cluster);
            Collections.shuffle(instances, random);
            List<Instance> away = instances.subList(0, 1 + random.nextInt(2));
            Instance paused = breakOff(cluster, away, random);
            Duration endOfPause = cluster.time().plusSeconds(40);
            cluster.advance(ofMillis(random.nextBoolean() ? 0 : random.nextInt(20_000)));

            CompletableFuture<Void> call = instances.get(4).revoke(KEY).toFuture();
            cluster.runUntil(call::isDone);
            assertThat(call).isCompleted();
            away.get(0).keys.update(KEY, rights -> rights + ", write").subscribe();

            for (int tenth = 0; tenth < 900; tenth++) {
                if (tenth == 450) {
                    cluster.heal();
                }
                boolean isPaused = cluster.time().compareTo(endOfPause) <= 0;
                assertThat(instances)
                        .filteredOn(instance -> !isPaused || !instance.equals(paused))
                        .noneMatch(instance -> instance.accepts(KEY));
                cluster.advance(ofMillis(100));
            }
            assertThat(instances).noneMatch(instance -> instance.isStale.get());
        }
    }

    /** Returns the instance that is paused for 40 s, and so answers no request; null if there is none. */
    private static @Nullable Instance breakOff(SimulatedCluster cluster, List<Instance> away, Random random) {
        List<String> names = away.stream().map(instance -> instance.name).toList();
        List<String> rest = cluster.nodes().stream()
                .map(node -> node.id().name())
                .filter(name -> !names.contains(name))
                .toList();
        if (random.nextBoolean()) {
            cluster.cut(names, rest);
        } else {
            cluster.cutSilently(names, rest);
        }
        if (random.nextBoolean()) {
            return null;
        }
        if (random.nextBoolean()) {
            cluster.heal();
        }
        Instance paused = away.get(away.size() - 1);
        cluster.pause(paused.name, ofSeconds(40));
        return paused;
    }

    @Test
    void concurrentUpdateBringsTheRowBackButNotTheAccess() {
        try (SimulatedCluster cluster = fiveNodes(1)) {
            List<Instance> instances = start(cluster);
            cluster.partition("n5");
            cluster.await(instances.get(0).revoke(KEY));
            cluster.advance(ofSeconds(1));

            cluster.await(instances.get(4).keys.update(KEY, rights -> rights + ", write"));
            cluster.heal();
            cluster.advance(ofSeconds(30));

            assertThat(instances).allMatch(instance -> instance.keys.containsKey(KEY) && !instance.isStale.get());
            assertThat(instances).noneMatch(instance -> instance.accepts(KEY));
        }
    }
}
