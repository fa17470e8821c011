package io.fluxgossip.node.shard;

import java.util.List;
import java.util.function.Predicate;

/**
 * How a candidate deals with <i>legacy</i> candidates: those of versions without rounds and notices. Such a candidate
 * restarts its rows when another one raises its count of <i>overlaps</i>, and raises its own for the same purpose.
 */
final class LegacyRules {

    private int overlaps;

    /** Whether an overlap has been found that is counted once the own rows have stopped. */
    private boolean hasUncountedOverlap;

    /** Records that this candidate may have run rows of a legacy one. */
    void onOverlap() {
        hasUncountedOverlap = true;
    }

    void onRowsStopped() {
        if (hasUncountedOverlap) {
            overlaps++;
            hasUncountedOverlap = false;
        }
    }

    int overlaps() {
        return overlaps;
    }

    /** Whether a legacy candidate asks the others to restart their rows. */
    static boolean demandsRestart(Candidacy other, int overlapsBefore) {
        return other.isLegacy() && other.overlaps() > overlapsBefore;
    }

    /**
     * A legacy candidate reads no list of stopping rows, so it gets its answer only when all of its rows have stopped.
     */
    static boolean mayYieldTo(Candidacy other, List<Long> stopping, Predicate<Long> isItsRow) {
        return other.isLegacy() && other.phase().isActive() && stopping.stream().noneMatch(isItsRow);
    }
}
