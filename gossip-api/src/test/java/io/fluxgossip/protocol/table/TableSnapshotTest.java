package io.fluxgossip.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.KeyChange;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy that catches up with snapshots of a table, compared with a plain map. */
class TableSnapshotTest {

    private static final NodeId ORIGIN = new NodeId("n", 1);

    private final EntryTable table = new EntryTable();
    private final Map<Bytes, Entry> stored = new HashMap<>();
    private final Map<Bytes, Entry> copied = new HashMap<>();
    private long timestamp;

    private void write(SplittableRandom random, int count, int keys) {
        int removedOneIn = random.nextInt(1, 6);
        for (int i = 0; i < count; i++) {
            Bytes key = Bytes.utf8("k" + random.nextInt(keys));
            if (random.nextInt(removedOneIn) == 0) {
                table.remove(key);
                stored.remove(key);
            } else {
                Entry entry = new Entry(key, key, new Version(++timestamp, ORIGIN));
                table.put(entry);
                stored.put(key, entry);
            }
        }
    }

    /** Returns false at the end of a pass. */
    private boolean adoptNext(StoreSnapshot.Copy<Bytes, Entry> copy, TableSnapshot snapshot) {
        KeyChange<Bytes, Entry> change = copy.adoptNext(snapshot);
        if (change != null) {
            assertThat(change.previous()).isEqualTo(copied.get(change.key())).isNotEqualTo(change.entry());
            copied.compute(change.key(), (key, old) -> change.entry());
        }
        return change != null;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50, 700, 5_000, 30_000})
    void changesLeadToEachSnapshotAlthoughPagesSplitDuringAPass(int keys) {
        SplittableRandom random = new SplittableRandom(keys);
        StoreSnapshot.Copy<Bytes, Entry> copy = table.snapshot().emptyCopy();
        for (int round = 0; round < 10; round++) {
            write(random, random.nextInt(keys + 1), keys);
            TableSnapshot snapshot = table.snapshot();
            while (adoptNext(copy, snapshot)) {
                if (random.nextInt(keys / 4 + 2) == 0) {
                    write(random, keys / 4, keys);
                    snapshot = table.snapshot();
                }
            }
            Map<Bytes, Entry> expected = Map.copyOf(stored);
            write(random, keys / 10, keys);
            while (adoptNext(copy, snapshot)) {
                // The second pass reads one snapshot, which later writes do not change.
            }
            assertThat(copied).isEqualTo(expected);
            expected.forEach((key, entry) -> assertThat(copy.get(key)).isSameAs(entry));
        }
    }
}
