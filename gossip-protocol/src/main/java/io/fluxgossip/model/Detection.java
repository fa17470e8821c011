package io.fluxgossip.model;

import io.fluxgossip.model.internal.Durations;
import java.time.Duration;

/**
 * Settings of failure detection: how a node finds out that a member is down. All nodes of a cluster must use the same
 * method.
 *
 * <p>By {@linkplain #probing() probing}: SWIM (Das, Gupta and Motivala, DSN 2002) with Lifeguard (Dadgar, Phillips and
 * Currey, DSN-W 2018). A member that does not answer is probed through other members, then suspected, and then declared
 * failed, unless it refutes the suspicion. A node that detects that it is slow itself waits longer.
 *
 * <p>By {@linkplain #heartbeats() heartbeats}: each member increments a counter once per interval, and the counters
 * spread with exchanges. A member is suspected when its counter has not changed for a time that would be too unlikely
 * for a running member: phi accrual (Hayashibara et al., SRDS 2004). A suspicion then proceeds as with probing.
 *
 * @param interval the time between two probes of this node; 1 ms or more. Exchanges of topics are probes too
 * @param timeout how long a member may take to answer before other members are asked to probe it; 1 ms or more
 * @param tries how often a silent member is probed again, directly and through other members, each time with this
 *     timeout; 1 or more
 * @param indirect the number of other members that are asked in each try; 0 or more
 * @param confirmations how many members besides the first must suspect a member for the suspicion to have its shortest
 *     duration; 0 or more
 * @param suspicion the shortest duration of a suspicion among 10 members, in intervals; it grows with the logarithm of
 *     the number of members
 * @param longestSuspicion the duration of a suspicion without confirmations, as a multiple of the shortest one; 1 or
 *     more
 * @param phi the threshold at which a member is suspected, on Cassandra's scale, where 8 is 18.4 mean intervals between
 *     its heartbeats. A higher value is slower and causes fewer false alarms; 0 selects probing
 * @param forgetAfter how long a member that has failed or left is remembered, and contacted again from time to time; 1
 *     day by default. Its address is still tried afterwards, but rarely
 */
public record Detection(
        Duration interval,
        Duration timeout,
        int tries,
        int indirect,
        int confirmations,
        int suspicion,
        int longestSuspicion,
        double phi,
        Duration forgetAfter) {

    private static final Detection DEFAULT =
            new Detection(Duration.ofSeconds(1), Duration.ofMillis(500), 8, 3, 3, 3, 4, 0, Duration.ofDays(1));

    private static final Duration PATIENT_INTERVAL = Duration.ofSeconds(6);

    private static final double DEFAULT_PHI = 8;

    private static final double MAX_PHI = 300;

    /**
     * Returns the default: a probe every second. A member that does not answer is asked 8 times, each time with half a
     * second to answer, and also through 3 other members. Then it is suspected for 3 s if 3 others confirm that, and
     * for up to 12 s otherwise. It has failed if it answers none of 16 further probes, or if its address has refused
     * connections for 4.5 s.
     */
    public static Detection probing() {
        return DEFAULT;
    }

    /**
     * Returns settings that are six times as slow as {@link #probing()}: a member that falls silent is suspected after
     * 30 to 40 seconds. Use them if members pause for a long time. Exchanges of topics keep their own interval.
     */
    public static Detection patient() {
        return DEFAULT.every(PATIENT_INTERVAL);
    }

    /** Returns settings that detect failures by heartbeats, with a phi of 8. */
    public static Detection heartbeats() {
        return DEFAULT.withPhi(DEFAULT_PHI);
    }

    /** Returns a copy with this {@code phi}; 0 selects probing. */
    public Detection withPhi(double phi) {
        return new Detection(
                interval, timeout, tries, indirect, confirmations, suspicion, longestSuspicion, phi, forgetAfter);
    }

    /** Returns a copy that remembers members that have failed or left for this duration. */
    public Detection withForgetAfter(Duration forgetAfter) {
        return new Detection(
                interval, timeout, tries, indirect, confirmations, suspicion, longestSuspicion, phi, forgetAfter);
    }

    /** Whether members are suspected by their heartbeats. */
    public boolean byHeartbeats() {
        return phi > 0;
    }

    public Detection {
        interval = Durations.bounded(interval);
        timeout = Durations.bounded(timeout);
        forgetAfter = Durations.bounded(forgetAfter);
        if (interval.toMillis() < 1 || timeout.toMillis() < 1) {
            throw new IllegalArgumentException("interval and timeout of probes must be at least 1 ms, were " + interval
                    + " and " + timeout + "; typical values are 1 s and 500 ms");
        }
        if (!(phi >= 0 && phi <= MAX_PHI)) {
            throw new IllegalArgumentException("phi must be 0 to " + MAX_PHI + ", was " + phi + "; typical is 8");
        }
        if (tries < 1 || indirect < 0 || confirmations < 0 || suspicion < 1 || longestSuspicion < 1) {
            throw new IllegalArgumentException(
                    "tries, suspicion and longestSuspicion must be at least 1, indirect and confirmations at least 0; were"
                            + " tries=" + tries + ", suspicion=" + suspicion + ", longestSuspicion=" + longestSuspicion
                            + ", indirect=" + indirect + ", confirmations=" + confirmations);
        }
    }

    /** Returns a copy with this interval, and with half of it as the timeout. */
    public Detection every(Duration interval) {
        return new Detection(
                interval,
                interval.dividedBy(2),
                tries,
                indirect,
                confirmations,
                suspicion,
                longestSuspicion,
                phi,
                forgetAfter);
    }

    /** Returns the shortest duration of a suspicion in a cluster of this size, in milliseconds. */
    public long shortestSuspicionMillis(int members) {
        return Math.round(suspicion * Math.max(1, Math.log10(members)) * interval.toMillis());
    }

    /**
     * Returns the duration of a suspicion in milliseconds. It falls from {@code longest} to {@code shortest} with the
     * logarithm of the number of confirmations (Lifeguard's formula).
     *
     * @param confirmed the number of confirmations, 0 or more; more than {@code needed} make no difference
     * @param needed the number of confirmations at which the duration is the shortest
     */
    public static long suspicionMillis(long shortest, long longest, int confirmed, int needed) {
        if (needed < 1) {
            return shortest;
        }
        double share = Math.log(confirmed + 1) / Math.log(needed + 1);
        return Math.max(shortest, Math.round(longest - share * (longest - shortest)));
    }
}
