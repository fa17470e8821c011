package io.fluxgossip.merging;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.fixtures.PrivateFields;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.protocol.merge.MergedTopic;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.table.HashTrie;
import io.fluxgossip.testing.SimulatedCluster;
import io.fluxgossip.time.SteppedTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that has added to thousands of counters leaves, and the others absorb and expire its cells. */
class DepartedCounterWriterTest {

    private static final int COUNTERS = 3_000;

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1).latency(ofMillis(2));

    private List<CounterTopic<String>> countOnTheLastNode(Mode mode) {
        List<CounterTopic<String>> all =
                cluster.topics(TopicSpec.counter("views", Codec.utf8()).mode(mode));
        cluster.advance(ofSeconds(12));
        for (int key = 0; key < COUNTERS; key++) {
            all.get(2).add("item-" + key, 1).block();
        }
        cluster.runUntilConverged();
        return all;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cellsExpireInBatchesAndNoSubscriberSeesAnotherSum(boolean isSync) {
        CounterTopic<String> counters = countOnTheLastNode(isSync ? Mode.sync() : Mode.async(ofSeconds(1)))
                .get(1);
        List<Change<String, Long>> changes = new ArrayList<>();
        counters.changes().subscribe(changes::add);
        cluster.advance(ofSeconds(1));
        changes.clear();
        Replica replica = Internals.replicaOf(counters);
        List<Integer> expiredBySteps = new ArrayList<>(List.of(0));

        cluster.node("n3").leave().subscribe();
        ((SteppedTime) cluster.scheduler())
                .runUntil(
                        () -> {
                            expiredBySteps.add(replica.tombstones());
                            return replica.tombstones() == COUNTERS;
                        },
                        ofSeconds(20));

        assertThat(replica.tombstones()).isEqualTo(COUNTERS);
        for (int step = 1; step < expiredBySteps.size(); step++) {
            assertThat(expiredBySteps.get(step) - expiredBySteps.get(step - 1))
                    .isLessThanOrEqualTo(MergedTopic.CLEANUP_BATCH_SIZE);
        }
        assertThat(changes).isEmpty();
        assertThat(counters.snapshot().values()).hasSize(COUNTERS).containsOnly(1L);
    }

    @Test
    void noCounterRefersToItsExpiredCell() {
        CounterTopic<String> counters = countOnTheLastNode(Mode.sync()).get(1);

        cluster.node("n3").leave().subscribe();
        cluster.advance(ofMinutes(2));

        Object store = ((LocalTopic<?, ?>) counters).store();
        HashTrie<?, ?> keys = (HashTrie<?, ?>) PrivateFields.read(PrivateFields.read(store, "snapshot"), "keys");
        List<Entry> changedCells = new ArrayList<>();
        keys.forEach((_, key) -> changedCells.add((Entry) PrivateFields.read(key, "changedCell")));
        assertThat(changedCells).hasSize(COUNTERS).allMatch(Internals.replicaOf(counters)::holds);
    }
}
