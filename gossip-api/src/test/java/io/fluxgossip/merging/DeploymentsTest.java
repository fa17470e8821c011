package io.fluxgossip.merging;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.SetTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes to merging topics stay while their writers are replaced, start or are away. */
@Tag("virtual-time")
class DeploymentsTest {

    private static final MergingSpec<SetTopic<String, String>> SETS =
            TopicSpec.set("groups", Codec.utf8(), Codec.utf8());

    private final MemoryStorage disks = new MemoryStorage(1);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(4, 1, node -> node.storage(disks));

    @Test
    void leaveInAsyncModeAddsNoEntriesToACounterWithALifetime() {
        List<CounterTopic<String>> counters = cluster.topics(TopicSpec.counter("usage", Codec.utf8())
                .expiring(ofDays(62))
                .mode(Mode.async(ofMinutes(1)))
                .maxKeys(50));
        for (int key = 0; key < 40; key++) {
            counters.get(key % 4).add("c" + key / 4, 1).block();
        }
        cluster.advance(ofMinutes(5));
        cluster.await(cluster.node("n4").leave());
        cluster.advance(ofMinutes(10));

        for (int key = 0; key < 10; key++) {
            counters.getFirst().add("new" + key, 1).block();
        }
        assertThat(counters.getFirst().get("c0")).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void additionBehindAPartitionSurvivesARollingUpdate(boolean expires) {
        MergingSpec<SetTopic<String, String>> spec = expires ? SETS.expiring(ofDays(1)) : SETS;
        List<SetTopic<String, String>> sets = cluster.topics(spec);
        cluster.await(sets.get(2).add("admins", "ann"));
        cluster.advance(ofMinutes(1));
        cluster.partition("n3", "n4");
        cluster.await(sets.get(0).remove("admins", "ann"));
        cluster.advance(ofSeconds(20));
        cluster.await(sets.get(2).add("admins", "ann"));
        List<String> second = new ArrayList<>(List.of("n3", "n4", "n3-new", "n4-new"));
        for (String old : List.of("n1", "n2", "n3", "n4")) {
            cluster.add(old + "-new").topic(spec);
            cluster.partition(cluster.nodes().stream()
                    .map(node -> node.id().name())
                    .filter(second::contains)
                    .toArray(String[]::new));
            cluster.advance(ofSeconds(30));
            cluster.await(cluster.node(old).leave());
            second.remove(old);
        }
        cluster.advance(ofMinutes(30));
        assertThat(cluster.node("n1-new").topic(spec).elements("admins")).isEmpty();

        cluster.heal();
        cluster.advance(ofMinutes(10));

        assertThat(cluster.topics(spec)).allMatch(set -> set.contains("admins", "ann"));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    void additionOnTheDiskOfAnOfflineNodeSurvivesARemovalThatHasNotSeenIt(int hours) {
        MergingSpec<SetTopic<String, String>> spec = SETS.durable();
        MemoryStorage own = new MemoryStorage(1);
        try (SimulatedCluster pair = SimulatedCluster.of(2, 1, node -> node.storage(own))) {
            List<SetTopic<String, String>> sets = pair.topics(spec);
            pair.await(sets.get(1).add("admins", "ann"));
            pair.advance(ofMinutes(1));
            pair.partition("n2");
            pair.await(sets.get(0).remove("admins", "ann"));
            pair.await(sets.get(1).add("admins", "ann"));
            pair.advance(ofSeconds(5));
            pair.crash("n2");
            pair.heal();
            pair.advance(ofHours(hours));
            assertThat(sets.get(0).elements("admins")).isEmpty();

            pair.restart("n2").topic(spec);
            pair.advance(ofMinutes(10));

            assertThat(pair.topics(spec)).allMatch(set -> set.contains("admins", "ann"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 1_000, 1_900})
    void additionAfterTheRemovalOfAStartingNodeStays(int delayMillis) {
        SetTopic<String, String> running = cluster.topics(SETS).getFirst();
        cluster.advance(ofMinutes(1));
        cluster.pause("n3", ofSeconds(3));
        SetTopic<String, String> starting = cluster.add("n5").topic(SETS);
        assertThat(starting.ready().toFuture()).isNotDone();

        cluster.scheduler().schedule(() -> running.add("lobby", "ann").subscribe(), delayMillis, TimeUnit.MILLISECONDS);
        starting.remove("lobby", "ann").subscribe();
        cluster.advance(ofMinutes(1));

        assertThat(cluster.topics(SETS)).allMatch(set -> set.contains("lobby", "ann"));
    }

    private void replace(String name, MergingSpec<?> spec) {
        cluster.await(cluster.node(name).leave());
        cluster.restart(name).topic(spec);
        cluster.advance(ofMinutes(1));
    }

    @Test
    @Tag("slow")
    void counterWithALifetimeDoesNotFillWithDeployments() {
        MergingSpec<CounterTopic<String>> spec =
                TopicSpec.counter("usage", Codec.utf8()).expiring(ofDays(62)).maxKeys(80);
        cluster.topics(spec);
        for (int deployment = 0; deployment < 6; deployment++) {
            for (CounterTopic<String> usage : cluster.topics(spec)) {
                IntStream.range(0, 10).forEach(customer -> cluster.await(usage.add("customer-" + customer, 1)));
            }
            List.of("n1", "n2", "n3", "n4").forEach(name -> replace(name, spec));
        }

        assertThat(cluster.topics(spec))
                .allSatisfy(usage ->
                        assertThat(usage.snapshot().values()).hasSize(10).containsOnly(24L));
    }

    @Test
    @Tag("slow")
    void counterEndsAsAWholeOneLifetimeAfterItsLastAddition() {
        MergingSpec<CounterTopic<String>> spec =
                TopicSpec.counter("usage", Codec.utf8()).expiring(ofMinutes(16));
        CounterTopic<String> reader = cluster.topics(spec).getFirst();
        for (int round = 0; round < 12; round++) {
            cluster.await(cluster.node("n4").topic(spec).add("k", 1L << round));
            replace("n4", spec);
            cluster.advance(ofMinutes(4));

            assertThat(reader.get("k")).isEqualTo((2L << round) - 1);
        }
        cluster.advance(ofMinutes(10));
        assertThat(reader.get("k")).isEqualTo((1L << 12) - 1);
        cluster.advance(ofMinutes(2));
        assertThat(reader.size()).isZero();
    }
}
