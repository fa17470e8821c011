package io.fluxgossip.cluster;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the state of departed nodes is purged on time and leaves values correct. Retention times are minutes
 * instead of days.
 */
@Tag("virtual-time")
class DepartedNodesTest {
    private static final TopicSpec<String, String> TEXTS = TopicSpec.of("texts", Codec.utf8(), Codec.utf8());
    private static final MergingSpec<CounterTopic<String>> HITS =
            TopicSpec.counter("hits", Codec.utf8()).tombstoneTtl(ofMinutes(5));

    private final AtomicInteger pods = new AtomicInteger();

    private NodeSpec withNewName(NodeSpec spec) {
        return spec.name("pod-" + pods.incrementAndGet());
    }

    private static GossipNode replace(SimulatedCluster cluster, String place) {
        cluster.await(cluster.node(place).leave());
        return cluster.restart(place);
    }

    private static void addAThousandAndCutOffTheWriter(SimulatedCluster cluster, List<CounterTopic<String>> hits) {
        cluster.await(hits.get(2).add("page", 1_000));
        cluster.advance(ofSeconds(5));
        cluster.partition("n3");
        cluster.advance(ofMinutes(1));
        cluster.heal();
        cluster.advance(ofMinutes(15));
    }

    private static void addOneDuringAPartition(SimulatedCluster cluster, List<CounterTopic<String>> hits) {
        cluster.partition("n2", "n3");
        cluster.await(hits.get(2).add("page", 1));
        cluster.advance(ofMinutes(1));
        cluster.heal();
        cluster.advance(ofMinutes(2));
    }

    @Test
    void aCounterIsExactAfterTwoShortPartitionsThatAreFarApart() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<CounterTopic<String>> hits = cluster.topics(HITS);
            addAThousandAndCutOffTheWriter(cluster, hits);
            cluster.await(hits.get(1).add("page", 1));
            cluster.advance(ofSeconds(5));
            addOneDuringAPartition(cluster, hits);
            assertThat(hits).allMatch(topic -> Long.valueOf(1_002).equals(topic.get("page")));
        }
    }

    /**
     * A counter keeps the counts of 64 departed writers apart. That of a writer that has returned is not among them.
     */
    @Test
    @Tag("slow")
    void aCounterIsExactAfterTwoShortPartitionsWithManyDeparturesBetweenThem() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<CounterTopic<String>> hits = cluster.topics(HITS);
            addAThousandAndCutOffTheWriter(cluster, hits);
            for (int i = 0; i < 64; i++) {
                GossipNode pod = cluster.add("pod-" + i);
                cluster.await(pod.topic(HITS).add("page", 1).then(pod.ready()).then(pod.leave()));
                cluster.advance(ofSeconds(10));
            }
            cluster.await(hits.get(1).add("page", 1));
            cluster.advance(ofMinutes(15));
            addOneDuringAPartition(cluster, hits);
            assertThat(hits).extracting(topic -> topic.get("page")).containsOnly(1_066L);
        }
    }

    @Test
    void journalReplayDoesNotAddAmountAlreadyMergedIntoBase() {
        MemoryStorage disks = new MemoryStorage(1);
        MergingSpec<CounterTopic<String>> durable = HITS.durable();
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1, node -> node.storage(disks))) {
            cluster.topics(durable);
            for (long total = 1; total <= 8; total++) {
                CounterTopic<String> hits =
                        replace(cluster, total % 2 == 0 ? "n1" : "n2").topic(durable);
                cluster.await(hits.add("page", 1));
                assertThat(hits.get("page")).as("at the start").isEqualTo(total);
                cluster.advance(ofMinutes(7));
                assertThat(hits.get("page")).isEqualTo(total);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void ownedValuesExpireOnTimeAfterAllRemainingNodesAreReplaced(boolean crashes) {
        TopicSpec<String, String> oneKey = TEXTS.maxKeys(1);
        try (SimulatedCluster cluster = SimulatedCluster.of(
                3, 1, node -> withNewName(node).detection(Detection.probing().withForgetAfter(ofMinutes(20))))) {
            cluster.await(cluster.topics(oneKey).get(2).put("session", "here", Put.owned()));
            cluster.advance(ofSeconds(5));
            if (crashes) {
                cluster.crash("n3");
            } else {
                cluster.await(cluster.node("n3").leave());
            }
            for (int i = 0; i < 6; i++) {
                cluster.await(replace(cluster, "n" + (1 + i % 2)).topic(oneKey).ready());
                cluster.advance(ofMinutes(3));
            }
            Topic<String, String> topic = cluster.node("n2").topic(oneKey);
            Replica replica = ((LocalTopic<?, ?>) topic).replica();
            assertThat(replica.hiddenCount()).isEqualTo(crashes ? 1 : 0);
            cluster.advance(ofMinutes(3));
            assertThat(replica.hiddenCount()).isZero();
            cluster.await(topic.put("other", "here"));
            cluster.runUntilConverged();
            assertThat(cluster.node("n1").topic(oneKey).keys()).containsExactly("other");
        }
    }

    @Test
    @Tag("slow")
    void aDurableWriteCostsTheSameAfterManyReplacements() {
        TopicSpec<String, String> durable = TEXTS.durable(Fsync.eachWrite());
        try (SimulatedCluster cluster =
                SimulatedCluster.of(2, 1, node -> withNewName(node).storage(new MemoryStorage(1)))) {
            Topic<String, String> staying = cluster.topics(durable).get(0);
            Runnable writes = () -> IntStream.range(0, 100).forEach(i -> cluster.await(staying.put("k", "v")));
            writes.run();
            long young = Allocations.of(writes);
            for (int i = 0; i < 100; i++) {
                Topic<String, String> other = replace(cluster, "n2").topic(durable);
                cluster.await(other.ready().then(other.put("k", "v")));
            }
            cluster.advance(ofSeconds(30));
            assertThat(Allocations.of(writes)).isLessThan(2 * young);
        }
    }

    @Test
    void anOldCrashDoesNotDelayTheLastLeave() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            cluster.await(cluster.topics(TEXTS).get(0).put("k", "v"));
            cluster.crash("n3");
            cluster.advance(ofMinutes(5));
            cluster.await(cluster.node("n2").leave());
            assertThat(cluster.runUntil(cluster.node("n1").leave().toFuture()::isDone))
                    .isLessThan(ofSeconds(1));
        }
    }

    @Test
    @Tag("long")
    void siblingValueStaysSmallAfterManyWritersHaveLeft() {
        MergingSpec<SiblingsTopic<String, String>> small =
                TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8()).maxEntryBytes(200);
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1, this::withNewName)) {
            cluster.topics(small);
            for (int i = 0; i < 24; i++) {
                SiblingsTopic<String, String> carts =
                        replace(cluster, "n" + (1 + i % 2)).topic(small);
                cluster.await(carts.ready().then(carts.put("k", "v" + i)));
                cluster.advance(ofMinutes(21));
                assertThat(carts.get("k")).containsExactly("v" + i);
            }
        }
    }
}
