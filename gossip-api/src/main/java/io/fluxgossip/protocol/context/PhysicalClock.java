package io.fluxgossip.protocol.context;

import java.util.Arrays;
import java.util.Map;

/**
 * The clock for the timestamps of writes: the clock of this node, or the median of all known clocks if its own differs
 * from it by more than a second. Of two clocks the later one counts, since a write with an early timestamp would be
 * lost silently.
 *
 * <p>The clocks of peers are estimated as Cristian does (<i>Probabilistic Clock Synchronization</i>, 1989), with half
 * of the round trip added. All clocks are stored as differences to the steady time of the core.
 */
public final class PhysicalClock {

    /** Clocks that are no further apart are taken as they are. */
    static final long TOLERANCE_MILLIS = 1_000;

    /** Largest number of peers whose clocks are compared: those whose answers are the newest. */
    private static final int MAX_CLOCKS = 31;

    /** The clock of a peer does not count after this time without an answer. */
    private static final long FRESH_MILLIS = 600_000;

    private final Map<String, Told> others = new RecentMap<>(MAX_CLOCKS);

    /** Of this node's own clock. */
    private long ownAheadMillis;

    private long agreedAheadMillis;

    private long lastSetMillis;

    /** By how much dates have become earlier, since this was last asked. */
    private long steppedBackMillis;

    /** How long the machine has slept: time that has passed, and that no timer has measured. */
    private long sleptMillis;

    /** A step of the own clock that may have been a sleep: the others know. */
    private long steppedMillis;

    /** The part of {@link #sleptMillis} that {@link #takeSlept} has not returned yet. */
    private long newlySleptMillis;

    /** @param errorMillis the clock may be ahead by so much more, or less */
    private record Told(long aheadMillis, long errorMillis, long atMillis) {

        /** How far it is ahead, if it is as near to this as it can be. */
        long nearest(long otherMillis) {
            return Math.max(aheadMillis - errorMillis, Math.min(otherMillis, aheadMillis + errorMillis));
        }
    }

    /** In milliseconds since the epoch. */
    public long millis(long nowMillis) {
        return nowMillis + agreedAheadMillis;
    }

    /** This node's own clock, for others to compare. */
    public long ownMillis(long nowMillis) {
        return nowMillis + ownAheadMillis;
    }

    /** How far the own clock is ahead of the others', or behind if negative; 0 if it is near them. */
    public long aheadMillis() {
        return ownAheadMillis - agreedAheadMillis;
    }

    /** A time that goes on while the machine sleeps; what counts for a while is measured by it. */
    public long elapsedMillis(long nowMillis) {
        return nowMillis + sleptMillis;
    }

    /** This node's own clock shows this. */
    void set(long nowMillis, long ownMillis) {
        long ahead = ownMillis - nowMillis;
        steppedMillis = Math.max(0, ahead - ownAheadMillis);
        ownAheadMillis = ahead;
        lastSetMillis = nowMillis;
        agree(nowMillis);
        if (others.isEmpty()) {
            endStep(true);
        }
    }

    /** When this node's own clock was last set; 0 if it never was. */
    public long lastSetMillis() {
        return lastSetMillis;
    }

    private void endStep(boolean slept) {
        newlySleptMillis += slept ? steppedMillis : 0;
        sleptMillis += slept ? steppedMillis : 0;
        steppedMillis = 0;
    }

    /** Returns for how long the machine is found to have slept since the last call. */
    public long takeSlept() {
        long slept = newlySleptMillis;
        newlySleptMillis = 0;
        return slept;
    }

    /** Whether the clock has jumped forward, and no peer has shown yet whether that time has passed. */
    public boolean isStepUndecided() {
        return steppedMillis > 0;
    }

    /** A peer's clock shows this now, or up to {@code errorMillis} more or less. */
    void compare(String peer, long theirMillis, long errorMillis, long nowMillis) {
        Told told = new Told(theirMillis - nowMillis, errorMillis, nowMillis);
        Told before = others.put(peer, told);
        if (before != null && steppedMillis > 0) {
            endStep(told.aheadMillis() - before.aheadMillis() >= steppedMillis - TOLERANCE_MILLIS);
        }
        agree(nowMillis);
    }

    /** Whether any other clock is known. */
    public boolean isCompared() {
        return !others.isEmpty();
    }

    /** By how much dates have become earlier since the last call. */
    public long takeStepBack() {
        long stepped = steppedBackMillis;
        steppedBackMillis = 0;
        return stepped;
    }

    private void agree(long nowMillis) {
        others.values().removeIf(told -> nowMillis - told.atMillis() > FRESH_MILLIS);
        long[] all = new long[others.size() + 1];
        int place = 0;
        for (Told told : others.values()) {
            all[place++] = told.nearest(ownAheadMillis);
        }
        all[place] = ownAheadMillis;
        Arrays.sort(all);
        long median = all[all.length / 2];
        long agreed = Math.abs(median - ownAheadMillis) <= TOLERANCE_MILLIS ? ownAheadMillis : median;
        steppedBackMillis += Math.max(0, agreedAheadMillis - agreed);
        agreedAheadMillis = agreed;
    }
}
