package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.merge.WriterPresence.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Garbage collection for a topic of registers or sets. Each writer keeps its last value for a key in an entry of its
 * own, a <i>cell</i>. This class deletes the cells that {@link RegisterCells#deletableCells} finds, mostly those whose
 * value another writer has replaced.
 *
 * <p>Each writer deletes its own cells. The cells of a departed writer are deleted by another member, the oldest first.
 * If that writer was only cut off, the delete may remove a newer value than the deleting member knew. The writer then
 * writes that value again, and the nodes that held it do so if the writer has departed.
 */
final class RegisterCleanup implements CellCleanup {

    /** Additional time that this node waits, for each older member, before it deletes a departed writer's cell. */
    private static final long DELAY_PER_OLDER_MEMBER_MILLIS = 3_000;

    private final MergedStore store;
    private final Writers writers;

    /** The cells that may be deleted after a waiting time, by cell key; the one that has waited longest is first. */
    private final Map<Bytes, Candidate> candidates = new LinkedHashMap<>();

    private record Candidate(Slot slot, Entry cell, long sinceMillis) {}

    /** The cells that a member has deleted without having seen them, by cell key. */
    private final Map<Bytes, Entry> toRestore = new LinkedHashMap<>();

    /**
     * The owned cells of present writers whose replacement has ended, by cell key; oldest first. A writer that has seen
     * the replacement deletes its cell. Otherwise it still shows the value, and after the settle time this node does so
     * again.
     */
    private final Map<Bytes, Candidate> awaitingDelete = new LinkedHashMap<>();

    RegisterCleanup(MergedStore store, Writers writers) {
        this.store = store;
        this.writers = writers;
    }

    @Override
    public void onCellChanged(Slot slot, Entry entry, Cells before) {
        if (entry.isTombstone()) {
            candidates.remove(entry.key());
        } else {
            toRestore.remove(entry.key());
        }
        awaitingDelete.remove(entry.key());
        for (Entry cell : store.registerOf(slot).cellsThatOutliveTheirReplacement()) {
            if (cell.isShown()) {
                awaitingDelete.putIfAbsent(cell.key(), new Candidate(slot, cell, writers.nowMillis()));
            }
        }
        // Whether writers are settled is checked later, when the waiting time has passed.
        for (Entry cell : store.registerOf(slot).deletableCells(writer -> true)) {
            Candidate waiting = candidates.get(cell.key());
            if (waiting == null || !waiting.cell.equals(cell)) {
                restartWaiting(slot, cell);
            }
        }
    }

    private void restartWaiting(Slot slot, Entry cell) {
        candidates.remove(cell.key());
        candidates.put(cell.key(), new Candidate(slot, cell, writers.nowMillis()));
    }

    @Override
    public void releaseKeptCells() {
        for (Candidate overdue : waitingFor(writers.settleMillis(), awaitingDelete)) {
            awaitingDelete.remove(overdue.cell.key());
            RegisterCells register = store.registerOf(overdue.slot);
            if (register.cellsThatOutliveTheirReplacement().contains(overdue.cell)) {
                store.replaceRegister(overdue.slot, register.withRestored(overdue.cell), overdue.cell);
            }
        }
    }

    /** Returns one batch of the cells that have waited for at least this long. */
    private List<Candidate> waitingFor(long millis, Map<Bytes, Candidate> cells) {
        return cells.values().stream()
                .takeWhile(candidate -> writers.nowMillis() - candidate.sinceMillis >= millis)
                .limit(BATCH_SIZE)
                .toList();
    }

    @Override
    public long nextDueMillis() {
        long releaseMillis = awaitingDelete.values().stream()
                .findFirst()
                .map(first -> first.sinceMillis + writers.settleMillis())
                .orElse(NEVER);
        if (candidates.isEmpty() || !writers.mayWrite()) {
            return releaseMillis;
        }
        long sinceMillis = candidates.values().iterator().next().sinceMillis;
        return Math.min(
                releaseMillis, Math.min(writers.whenCaughtUpSince(sinceMillis), sinceMillis + writers.forgetMillis()));
    }

    /**
     * A member that deletes a cell has seen one of its values, so only a later one can be unseen. An old delete does
     * not say which one its writer saw, so the time of the partition has to decide.
     */
    @Override
    public void onValueRemoved(Update update, @Nullable NodeId deleter) {
        Entry previous = Objects.requireNonNull(update.previous());
        Entry delete = update.entry();
        long writer = Slot.writerOf(previous.key());
        boolean wasUnseen = delete == null
                ? !update.dropped()
                        && previous.seenMillis() != Entry.NONE_SEEN
                        && writers.isWrittenWhileCutOff(previous)
                : delete.isConcurrentWith(previous);
        boolean isOfOtherNode =
                deleter == null || !deleter.life().equals(previous.origin().life());
        boolean isResponsible = writers.isOwn(writer) || writers.statusOf(writer) != Status.PRESENT;
        // An owned value has ended with its writer, and one that has merely expired was not deleted.
        boolean wouldLast = !previous.expires()
                || (delete != null
                        && !delete.isSameWriteAs(previous)
                        && (!previous.isOwned() || writers.isOwn(writer)));
        if (wasUnseen && isOfOtherNode && isResponsible && wouldLast) {
            toRestore.put(previous.key(), previous);
        }
    }

    @Override
    public List<PendingWrite> collectWrites() {
        List<PendingWrite> writes = new ArrayList<>();
        toRestore.forEach((cellKey, cell) -> {
            Entry remaining = cell.toldAt(writers.nowMillis());
            if (!store.registerOf(Slot.fromCellKey(cellKey)).replaces(cell) && !cell.isExpiredAt(writers.nowMillis())) {
                writes.add(PendingWrite.ofCleanup(cellKey, Objects.requireNonNull(cell.value()), remaining.lease()));
            }
        });
        toRestore.clear();
        deleteDueCandidates(writes);
        return writes;
    }

    /**
     * Adds deletes for the candidates that have waited long enough. The cell that replaces a candidate must have
     * reached all members first. Otherwise it could be lost with the few nodes that hold it, and neither value would be
     * left. So the wait is longer while a failed member may still return, or has only just returned.
     */
    private void deleteDueCandidates(List<PendingWrite> writes) {
        long waitMillis = writers.isMembershipStable() ? writers.settleMillis() : writers.forgetMillis();
        for (Candidate candidate : waitingFor(waitMillis, candidates)) {
            Entry cell = candidate.cell;
            candidates.remove(cell.key());
            RegisterCells register = store.registerOf(candidate.slot);
            boolean isDeletable = register.deletableCells(this::isSettled).contains(cell);
            // Both are evaluated, since the absence of a writer is counted from the first question about it.
            if (isResponsibleFor(Slot.writerOf(cell.key())) && isDeletable) {
                writes.add(register.deleteOf(cell));
            } else if (register.deletableCells(writer -> true).contains(cell)) {
                restartWaiting(candidate.slot, cell);
            }
        }
    }

    /** Whether this node deletes a writer's cells: its own, or those of a departed writer when it is its turn. */
    private boolean isResponsibleFor(long writer) {
        return writers.isOwn(writer)
                || writers.isGoneFor(
                        writer, writers.settleMillis() + writers.olderMemberCount() * DELAY_PER_OLDER_MEMBER_MILLIS);
    }

    /** Whether all cells of a writer must have arrived: it is up, or has been gone for too long to wait for it. */
    private boolean isSettled(long writer) {
        return writers.statusOf(writer) == Status.PRESENT || writers.isForgotten(writer);
    }
}
