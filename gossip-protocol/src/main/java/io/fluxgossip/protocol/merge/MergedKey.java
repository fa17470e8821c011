package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One key of a merging topic at one moment: its {@link Cells}, which hold the contribution of each writer, and the
 * entry that readers see. {@link MergedStore} creates a new instance for each change of a cell.
 *
 * <p>The cells are merged lazily, by the first reader, and the result is cached. Any thread may read; readers that race
 * compute equal results.
 */
final class MergedKey implements Supplier<Entry> {

    private final Bytes key;
    private final Cells cells;
    private final LargeSets largeSets;

    /** The last cell whose change may have changed the merged value. It gives that value its version. */
    private final Entry changedCell;

    /** The last merged entry that was computed for an earlier state of the key; null if none was. */
    private final @Nullable Entry previousMerged;

    /** The cached result of {@link #entry}; null before the first call. */
    private volatile @Nullable Entry cachedMerged;

    /** The cached result of {@link #preparedEntry}; null until it has been computed. */
    private volatile @Nullable Entry cachedPrepared;

    /** @param previous the state of the key before the change; null if the key had no cells */
    MergedKey(Bytes key, Cells cells, Entry changedCell, @Nullable MergedKey previous, LargeSets largeSets) {
        this.largeSets = largeSets;
        this.key = key;
        this.cells = cells;
        this.changedCell =
                previous != null && previous.isUnaffectedBy(changedCell, cells) ? previous.changedCell : changedCell;
        this.previousMerged = previous == null ? null : previous.lastComputed();
    }

    /** Whether a cell has ended without changing the value. The key then need not keep that cell on the heap. */
    private boolean isUnaffectedBy(Entry cell, Cells cellsAfter) {
        return cell.isTombstone() && !cell.key().equals(changedCell.key()) && cellsAfter.showsSameValueAs(cells);
    }

    private @Nullable Entry lastComputed() {
        return cachedMerged != null ? cachedMerged : previousMerged;
    }

    Cells cells() {
        return cells;
    }

    /** Estimates, without merging, the bytes that this state does not share with the next one. */
    int estimateBytes() {
        Entry merged = lastComputed();
        return changedCell.payloadBytes() + (merged == null ? 0 : merged.payloadBytes());
    }

    /**
     * Returns the entry that readers see. If a change of the cells has left the merged value equal, this is the same
     * entry as before, so that readers see no change.
     */
    Entry entry() {
        Entry result = cachedMerged;
        if (result == null) {
            result = merge();
            cachedMerged = result;
        }
        return result;
    }

    @Override
    public Entry get() {
        return entry();
    }

    private Entry merge() {
        Bytes value = cells instanceof SetCells set && set.size() > LargeSets.THRESHOLD
                ? largeSets.tokenFor(set, previousMerged == null ? null : previousMerged.value())
                : cells.mergedValue();
        if (previousMerged != null && Objects.equals(previousMerged.value(), value)) {
            return previousMerged;
        }
        // The version that readers see must not decrease, even if the changed cell is an older write.
        Entry newest = previousMerged != null && !changedCell.supersedes(previousMerged) ? previousMerged : changedCell;
        // If the value has ended with the changed cell, the lease of that cell shows readers why: expiry or a delete.
        boolean hasEnded = value == null && !changedCell.isShown();
        return new Entry(key, value, newest.timestamp(), newest.origin(), hasEnded ? changedCell.lease() : null, 0);
    }

    /**
     * Returns {@link #entry} in a form that is cheaper to decode; null if the key has no value.
     *
     * @param preparation converts the entry, for example by applying the application's merge function; its result is
     *     cached for all readers
     */
    @Nullable
    Entry preparedEntry(UnaryOperator<Entry> preparation) {
        Entry result = cachedPrepared;
        if (result == null && cells.isShown()) {
            result = preparation.apply(entry());
            cachedPrepared = result;
        }
        return result;
    }
}
