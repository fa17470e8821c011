package io.fluxgossip.protocol.context;

import java.util.Arrays;
import java.util.Map;

/**
 * The wall time for the timestamps of writes: the clock of this node, or the median of all known clocks if its own
 * differs from that by more than a second. Of two clocks the later one is used, since a write with an early timestamp
 * would be lost silently.
 *
 * <p>The clocks of peers are estimated as Cristian does (<i>Probabilistic Clock Synchronization</i>, 1989), with half
 * of the round trip added. Within the error of that, the time nearest to the own clock is used. All clocks are stored
 * as offsets from the steady time of the core, the {@code nowMillis} of the methods.
 *
 * <p>The class also keeps the time for lifetimes. A forward <i>step</i> of the own clock means either that the machine
 * was suspended, or that the clock was set. The next clock of a peer decides: if that has advanced as well, the time
 * has really passed, and is added. A node that knows no other clock adds it at once.
 *
 * <p>Such a step, like the time before the start, is known only from the own clock. The time for lifetimes is
 * <i>confirmed</i> again when a peer's clock agrees with the own one, or when two peers' clocks are known.
 */
public final class PhysicalClock {

    /** The own clock is used as long as it is within this distance of the median. */
    static final long TOLERANCE_MILLIS = 1_000;

    /** Largest number of peers whose clocks are compared: those whose answers are the newest. */
    private static final int MAX_CLOCKS = 31;

    /** The clock of a peer is dropped after this time without a new reading. */
    private static final long MAX_AGE_MILLIS = 600_000;

    private final Map<String, PeerClock> peerClocks = new RecentMap<>(MAX_CLOCKS);
    private long ownOffsetMillis;

    /** The offset of the time that is used for timestamps. */
    private long agreedOffsetMillis;

    private volatile long aheadMillis;
    private long lastSetMillis;

    /** The sum of all decreases of the agreed offset since the last {@link #takeStepBack}. */
    private long steppedBackMillis;

    /** The total time for which the machine was suspended, which the steady time does not include. */
    private long sleptMillis;

    /** The part of {@link #sleptMillis} that {@link #takeSlept} has not returned yet. */
    private long newlySleptMillis;

    /** A forward step of the own clock whose cause is not known yet; 0 if there is none. */
    private long undecidedStepMillis;

    private boolean hasEverCompared;
    private boolean isConfirmed;

    /**
     * The cluster time minus the time for lifetimes. Of two clocks the earlier one counts, which ends no value early.
     */
    private long ageingLeadMillis;

    /** Like {@link #ageingLeadMillis}, but by the later of two clocks, since an early date would shorten lifetimes. */
    private long datingLeadMillis;

    /**
     * A reading of a peer's clock, which may be wrong by {@code errorMillis} in either direction.
     *
     * @param leadMillis how far it was ahead of the own clock
     */
    private record PeerClock(long offsetMillis, long leadMillis, long errorMillis, long readMillis) {
        /** Returns the offset within the range of error that is nearest to the given one. */
        long nearestTo(long otherOffsetMillis) {
            return Math.max(offsetMillis - errorMillis, Math.min(otherOffsetMillis, offsetMillis + errorMillis));
        }
    }

    /** Returns the time for timestamps, in milliseconds since the epoch. */
    public long millis(long nowMillis) {
        return nowMillis + agreedOffsetMillis;
    }

    /** Returns this node's own clock, which is sent to peers. */
    public long ownMillis(long nowMillis) {
        return nowMillis + ownOffsetMillis;
    }

    /** Returns how far the own clock is ahead of the median, or behind if negative; 0 within the tolerance. */
    public long aheadMillis() {
        return aheadMillis;
    }

    /** Returns the time for lifetimes: the steady time plus the time for which the machine was suspended. */
    public long elapsedMillis(long nowMillis) {
        return nowMillis + sleptMillis;
    }

    /** Returns the cluster time for the records of a journal. A node that is cut off does not follow its own clock. */
    public long recordMillis(long nowMillis) {
        return elapsedMillis(nowMillis) + datingLeadMillis;
    }

    /** Returns how far the cluster time is ahead of the time for lifetimes. */
    public long ageingLeadMillis() {
        return ageingLeadMillis;
    }

    /** Returns whether the members' clocks have confirmed {@link #ageingLeadMillis}. */
    public boolean isConfirmed() {
        return isConfirmed;
    }

    /** Records a step of the own clock. A node that knows no other clock takes a forward step for a suspension. */
    void set(long nowMillis, long ownMillis) {
        long offsetMillis = ownMillis - nowMillis;
        undecidedStepMillis = Math.max(0, offsetMillis - ownOffsetMillis);
        ownOffsetMillis = offsetMillis;
        lastSetMillis = nowMillis;
        dropOldClocks(nowMillis);
        if (peerClocks.isEmpty() && isStepUndecided()) {
            decideStep(true);
            isConfirmed = false;
        }
        updateAgreedOffset();
    }

    /** Returns the steady time of the last step of the own clock; 0 if there was none. */
    public long lastSetMillis() {
        return lastSetMillis;
    }

    private void decideStep(boolean wasSuspended) {
        if (wasSuspended) {
            newlySleptMillis += undecidedStepMillis;
            sleptMillis += undecidedStepMillis;
            peerClocks.clear(); // The steady time has stood still since they were read.
        }
        undecidedStepMillis = 0;
    }

    /** Returns the length of the suspensions that were recognized since the last call. */
    public long takeSlept() {
        long slept = newlySleptMillis;
        newlySleptMillis = 0;
        return slept;
    }

    /** Returns whether the clock has jumped forward, and no peer has shown yet whether that time has passed. */
    public boolean isStepUndecided() {
        return undecidedStepMillis > 0;
    }

    /** Records that a peer's clock now shows {@code peerMillis}, or up to {@code errorMillis} more or less. */
    void compare(String peer, long peerMillis, long errorMillis, long nowMillis) {
        PeerClock reading =
                new PeerClock(peerMillis - nowMillis, peerMillis - ownMillis(nowMillis), errorMillis, nowMillis);
        PeerClock previous = peerClocks.get(peer);
        if (previous != null && undecidedStepMillis > 0) {
            long peerStepMillis = reading.offsetMillis() - previous.offsetMillis();
            // A peer whose clock was set as well neither agrees with this node nor has kept its distance.
            long driftMillis =
                    Math.min(Math.abs(reading.leadMillis()), Math.abs(reading.leadMillis() - previous.leadMillis()));
            decideStep(peerStepMillis >= undecidedStepMillis - TOLERANCE_MILLIS
                    && driftMillis <= TOLERANCE_MILLIS + errorMillis + previous.errorMillis());
        }
        peerClocks.put(peer, reading);
        dropOldClocks(nowMillis);
        hasEverCompared = true;
        isConfirmed |= peerClocks.size() > 1 || Math.abs(reading.leadMillis()) <= TOLERANCE_MILLIS + errorMillis;
        updateAgreedOffset();
    }

    /** Returns whether the clock of any peer is known. */
    public boolean isCompared() {
        return !peerClocks.isEmpty();
    }

    /** Returns by how many milliseconds the time for timestamps was moved back since the last call. */
    public long takeStepBack() {
        long stepped = steppedBackMillis;
        steppedBackMillis = 0;
        return stepped;
    }

    private void dropOldClocks(long nowMillis) {
        peerClocks.values().removeIf(clock -> nowMillis - clock.readMillis() > MAX_AGE_MILLIS);
    }

    private void updateAgreedOffset() {
        long[] offsets = new long[peerClocks.size() + 1];
        int index = 0;
        for (PeerClock clock : peerClocks.values()) {
            offsets[index++] = clock.nearestTo(ownOffsetMillis);
        }
        offsets[index] = ownOffsetMillis;
        Arrays.sort(offsets);
        long agreed = ownIfCloseTo(offsets[offsets.length / 2]);
        steppedBackMillis += Math.max(0, agreedOffsetMillis - agreed);
        agreedOffsetMillis = agreed;
        aheadMillis = ownOffsetMillis - agreed;
        if (isCompared() || !hasEverCompared) {
            datingLeadMillis = agreed - sleptMillis;
            ageingLeadMillis = ownIfCloseTo(offsets[(offsets.length - 1) / 2]) - sleptMillis;
        }
    }

    private long ownIfCloseTo(long offsetMillis) {
        return Math.abs(offsetMillis - ownOffsetMillis) <= TOLERANCE_MILLIS ? ownOffsetMillis : offsetMillis;
    }
}
