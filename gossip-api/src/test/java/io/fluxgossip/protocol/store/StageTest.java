package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Run;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The segments that wait behind a lost one. */
class StageTest {

    private static final NodeId WRITER = new NodeId("writer", 1);

    private static Run write(long timestamp, long key) {
        Entry entry = new Entry(Bytes.utf8("k" + key), Bytes.utf8("v" + timestamp), new Version(timestamp, WRITER));
        return new Run(WRITER, timestamp - 1, timestamp, List.of(entry));
    }

    private static Replica ordered() {
        Replica replica = Replica.empty(TopicConfig.of("t"), new NodeId("self", 1));
        replica.becomeOrdered(() -> 0);
        return replica;
    }

    private static void receive(Replica replica, Run segment) {
        replica.stage(segment).forEach(whole -> replica.apply(whole, Long.MAX_VALUE, new ArrayList<>()));
    }

    /** Every tenth segment is lost, and the losses are repaired in their order at the end. */
    private static long bytesForEachOf(int segments) {
        Replica replica = ordered();
        long before = Allocations.soFar();
        for (boolean isRepair : List.of(false, true)) {
            for (int timestamp = 1; timestamp <= segments; timestamp++) {
                if ((timestamp % 10 == 1) == isRepair) {
                    receive(replica, write(timestamp, timestamp));
                }
            }
        }
        assertThat(replica.size()).isEqualTo(segments);
        return (Allocations.soFar() - before) / segments;
    }

    @Test
    void workForEachSegmentDoesNotGrowWithTheSegmentsThatWait() {
        bytesForEachOf(100); // loads the classes

        assertThat(bytesForEachOf(10_000)).isLessThan(2 * bytesForEachOf(500));
    }

    @Test
    void supersededWritesAreGivenUpAndTheLastStateArrives() {
        Replica replica = ordered();
        for (int timestamp = 2; timestamp <= 20_000; timestamp++) {
            receive(replica, write(timestamp, timestamp % 10));
        }
        assertThat(replica.size()).isZero();
        assertThat(replica.capacity().occupancy().heapBytes()).isLessThan(600_000);

        receive(replica, write(1, 1));

        assertThat(replica.liveEntries()).map(Entry::timestamp).hasSize(10).allMatch(timestamp -> timestamp > 19_990);
    }
}
