package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The latest recorded delete of a key is found by its hash, also when hashes collide. */
class DeletedKeysTest {

    private static final int SEEDS = 50;
    private static final int STEPS = 1_000;

    /** Number of distinct lower halves of hashes. It is small to cause collisions, since they select the first slot. */
    private static final int LOWER = 12;

    private static final int UPPER = 20;

    private static final List<History> HISTORIES = Stream.of("a", "b", "c")
            .map(name -> new History(new NodeId(name, 1), new GcWatermark()))
            .toList();

    /** The timestamp and the history of a delete. */
    private record Delete(long timestamp, History history) {}

    /** Half of the hashes map to the end of the table at any size, so that probing wraps around. */
    private static long hash(int lower, int upper) {
        return ((long) upper << Integer.SIZE) + lower - LOWER / 2;
    }

    /** The table alternately fills and empties, for 250 steps each. */
    @Test
    void tableMatchesAMapUnderCollidingHashes() {
        for (long seed : TestSeeds.from(0, SEEDS)) {
            SplittableRandom random = new SplittableRandom(seed);
            DeletedKeys deleted = new DeletedKeys();
            Map<Long, Delete> model = new HashMap<>();
            for (int step = 1; step <= STEPS; step++) {
                boolean fills = step / (STEPS / 4) % 2 == 0;
                change(deleted, model, random, fills ? 0.9 : 0.1, step);
                if (step % 10 == 0) {
                    assertSame(deleted, model, "seed " + seed + ", step " + step);
                }
            }
        }
    }

    private static void change(
            DeletedKeys deleted, Map<Long, Delete> model, SplittableRandom random, double chanceOfPut, int step) {
        long hash = hash(random.nextInt(LOWER), random.nextInt(UPPER));
        if (random.nextDouble() < chanceOfPut) {
            History history = HISTORIES.get(random.nextInt(HISTORIES.size()));
            deleted.put(hash, step, history);
            model.put(hash, new Delete(step, history));
        } else {
            deleted.remove(hash);
            model.remove(hash);
        }
    }

    private static void assertSame(DeletedKeys deleted, Map<Long, Delete> model, String when) {
        Map<Long, Delete> found = new HashMap<>();
        for (int lower = 0; lower < LOWER; lower++) {
            for (int upper = 0; upper < UPPER; upper++) {
                long hash = hash(lower, upper);
                History history = deleted.historyOf(hash);
                if (history != null) {
                    found.put(hash, new Delete(deleted.timestampOf(hash), history));
                }
            }
        }
        assertThat(found).as(when).isEqualTo(model);
        assertThat(deleted.size()).as(when).isEqualTo(model.size());
    }
}
