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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy that catches up with snapshots of a table, compared with a plain map. */
class TableSnapshotTest {

    private static final NodeId ORIGIN = new NodeId("n", 1);

    private final EntryTable table = new EntryTable();
    private final Map<Bytes, Entry> stored = new HashMap<>();
    private final Map<Bytes, Entry> copied = new HashMap<>();
    private long timestamp;
    private StoreSnapshot<Bytes, Entry> copy = table.snapshot();
    private @Nullable Bytes lastAdopted;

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
    private boolean adoptNext(TableSnapshot snapshot) {
        KeyChange<Bytes, Entry> change = copy.nextDifference(snapshot, lastAdopted);
        lastAdopted = change == null ? null : change.key();
        if (change != null) {
            copy = copy.with(change.key(), change.entry(), snapshot);
            assertThat(change.previous()).isEqualTo(copied.get(change.key())).isNotEqualTo(change.entry());
            copied.compute(change.key(), (key, old) -> change.entry());
        }
        return change != null;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50, 700, 5_000, 30_000})
    void changesLeadToEachSnapshotAlthoughPagesSplitDuringAPass(int keys) {
        SplittableRandom random = new SplittableRandom(keys);

        for (int round = 0; round < 10; round++) {
            write(random, random.nextInt(keys + 1), keys);
            TableSnapshot snapshot = table.snapshot();
            while (adoptNext(snapshot)) {
                if (random.nextInt(keys / 4 + 2) == 0) {
                    write(random, keys / 4, keys);
                    snapshot = table.snapshot();
                }
            }
            Map<Bytes, Entry> expected = Map.copyOf(stored);
            write(random, keys / 10, keys);
            while (adoptNext(snapshot)) {
                // The second pass reads one snapshot, which later writes do not change.
            }
            assertThat(copied).isEqualTo(expected);
            expected.forEach((key, entry) -> assertThat(copy.get(key)).isSameAs(entry));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50, 700, 200_000})
    void differencesLeadFromAChangedSnapshotToALaterOne(int keys) {
        SplittableRandom random = new SplittableRandom(keys);
        for (int round = 0; round < 6; round++) {
            for (int i = random.nextInt(100); i > 0; i--) {
                Bytes key = Bytes.utf8("k" + random.nextInt(keys));
                Entry own = random.nextBoolean() ? null : new Entry(key, key, new Version(++timestamp, ORIGIN));
                copy = copy.with(key, own);
                copied.compute(key, (same, old) -> own);
            }
            write(random, random.nextInt(keys + 1), keys);
            TableSnapshot later = table.snapshot();

            copy.forEachDifference(
                    later,
                    (key, before, after) -> assertThat(after == null ? copied.remove(key) : copied.put(key, after))
                            .isSameAs(before));

            assertThat(copied).isEqualTo(stored);
            copy = later;
        }
    }
}
