package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.PendingWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Absorbs the cells of counters whose writers are gone. The member that has been up for the longest time does it; if it
 * has not opened the topic, the next one does a moment later.
 */
final class CounterCleanup implements CellCleanup {

    /**
     * A writer is gone after this time without a message. Nodes take turns in adding its count, in the order in which
     * they began.
     */
    private static final long GONE_MILLIS = 1_000;

    private static final long TURN_MILLIS = 3_000;

    /** What a cell needs for each writer that it has absorbed, at most: two numbers and a hash. */
    private static final int PART_BYTES = 28;

    private final MergedStore store;
    private final Writers writers;

    /** What is known of each writer that is gone is kept for so long. */
    private final long rememberedMinutes;

    private final int mostAbsorbed;

    private final Map<Long, Set<Slot>> slots = new HashMap<>();

    /** Counters in which another member has absorbed the number of this node. */
    private final Set<Slot> toReclaim = new LinkedHashSet<>();

    /** @param maxEntryBytes of key and value together */
    CounterCleanup(MergedStore store, Writers writers, long rememberedMinutes, int maxEntryBytes) {
        this.store = store;
        this.writers = writers;
        this.rememberedMinutes = rememberedMinutes;
        this.mostAbsorbed = maxEntryBytes / PART_BYTES / 2;
    }

    @Override
    public void changed(Slot slot, Entry entry) {
        long writer = Slot.writerOf(entry.key());
        if (cellsOf(slot).isAbsorbed(writers.own())) {
            toReclaim.add(slot);
        }
        if (!entry.isTombstone() && !entry.expires()) {
            slots.computeIfAbsent(writer, first -> new LinkedHashSet<>()).add(slot);
            return;
        }
        Set<Slot> left = slots.get(writer);
        if (left != null && left.remove(slot) && left.isEmpty()) {
            slots.remove(writer);
        }
    }

    private boolean isGone(long writer) {
        return writers.missingMillis(writer) >= GONE_MILLIS + writers.seniors() * TURN_MILLIS;
    }

    @Override
    public List<PendingWrite> due() {
        Set<Slot> due = new LinkedHashSet<>();
        slots.forEach((writer, its) -> {
            if (due.size() < SLICE && isGone(writer)) {
                List<Slot> some = its.stream().limit(SLICE).toList();
                some.forEach(its::remove);
                its.addAll(some);
                due.addAll(some);
            }
        });
        List<PendingWrite> writes = new ArrayList<>();
        due.forEach(slot -> absorb(slot, writes));
        toReclaim.stream().limit(SLICE).toList().forEach(slot -> reclaim(slot, writes));
        return writes;
    }

    private CounterCells cellsOf(Slot slot) {
        return (CounterCells) store.cellsOf(slot.key());
    }

    /**
     * A writer that was taken to be gone writes its number again. Otherwise the absorbed number would become part of
     * the base days later, and count twice if the writer continued from it at that moment.
     */
    private void reclaim(Slot slot, List<PendingWrite> writes) {
        toReclaim.remove(slot);
        if (cellsOf(slot).isAbsorbed(writers.own())) {
            Bytes cell = cellsOf(slot).add(writers.next(writers.own()), 0);
            writes.add(PendingWrite.thatFreesRoom(slot.cellOf(writers.own()), cell));
        }
    }

    private void absorb(Slot slot, List<PendingWrite> writes) {
        long nowMinutes = TimeUnit.MILLISECONDS.toMinutes(writers.nowMillis());
        Bytes cell = cellsOf(slot)
                .absorb(
                        writers.next(writers.executor()),
                        mostAbsorbed,
                        entry -> !entry.expires() && isGone(Slot.writerOf(entry.key())),
                        nowMinutes,
                        nowMinutes - rememberedMinutes);
        if (cell != null) {
            writes.add(PendingWrite.thatFreesRoom(slot.cellOf(writers.executor()), cell));
        }
    }
}
