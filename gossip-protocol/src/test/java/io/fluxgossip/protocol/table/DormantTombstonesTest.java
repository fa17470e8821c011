package io.fluxgossip.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.protocol.message.DormantTombstone;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Dormant tombstones are ordered by timestamp, and are purged oldest first. */
class DormantTombstonesTest {

    private static final int SEEDS = 50;
    private static final int STEPS = 300;
    private static final long LATEST = 100;

    private static List<DormantTombstone> all(DormantTombstones tombstones) {
        return tombstones.between(0, Long.MAX_VALUE);
    }

    @Test
    void tombstonesMatchASortedMapUnderRandomOperations() {
        for (long seed : TestSeeds.from(0, SEEDS)) {
            SplittableRandom random = new SplittableRandom(seed);
            DormantTombstones tombstones = new DormantTombstones();
            NavigableMap<Long, Long> model = new TreeMap<>();
            for (int step = 0; step < STEPS; step++) {
                change(tombstones, model, random);
                assertSame(tombstones, model, random.nextLong(LATEST), "seed " + seed + ", step " + step);
            }
        }
    }

    /** Adds or removes one tombstone, or occasionally purges all up to a random timestamp. */
    private static void change(DormantTombstones tombstones, NavigableMap<Long, Long> model, SplittableRandom random) {
        long timestamp = random.nextLong(1, LATEST);
        if (random.nextInt(STEPS / 6) == 0) {
            tombstones.removeUpTo(timestamp);
            model.headMap(timestamp, true).clear();
        } else if (model.remove(timestamp) != null) {
            tombstones.remove(timestamp);
        } else {
            long keyHash = random.nextLong();
            tombstones.add(keyHash, timestamp);
            model.put(timestamp, keyHash);
        }
    }

    private static void assertSame(
            DormantTombstones tombstones, NavigableMap<Long, Long> model, long any, String when) {
        assertThat(all(tombstones))
                .as(when)
                .isEqualTo(model.entrySet().stream()
                        .map((Map.Entry<Long, Long> held) -> new DormantTombstone(held.getValue(), held.getKey()))
                        .toList());
        assertThat(tombstones.contains(any)).as("%s: holds %d", when, any).isEqualTo(model.containsKey(any));
        assertThat(tombstones.countAfter(any, Integer.MAX_VALUE))
                .as("%s: after %d", when, any)
                .isEqualTo(model.tailMap(any, false).size());
    }
}
