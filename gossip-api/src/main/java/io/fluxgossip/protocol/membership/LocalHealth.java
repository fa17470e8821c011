package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.protocol.context.CoreContext;

/**
 * Whether this node can trust its own failure detection, as in Lifeguard (Dadgar, Phillips and Currey, <i>Lifeguard:
 * Local Health Awareness for More Accurate Failure Detection</i>, 2018). A node that misses many answers assumes that
 * it is slow itself. Failure detection then stretches its intervals, timeouts and phi limit by a factor of up to 9, so
 * that it does not suspect healthy members.
 *
 * <p>A node that has received no message at all for the duration of a whole probe is <i>isolated</i>. Its accusations
 * stay private and harm no other node, so the factor is at most 2, and it soon finds out that it is alone.
 */
final class LocalHealth {

    private static final int MAX_MULTIPLIER = 8;

    /** A node is isolated after this many probe intervals without a message, if a probe takes less time. */
    private static final int MIN_SILENT_INTERVALS = 4;

    /** Number of probe intervals for which a probe that had to be repeated shows that messages get lost. */
    private static final int LOSSY_INTERVALS = 30;

    private final CoreContext context;
    private final long isolatedAfterMillis;
    private int multiplier;
    private long lastMessageMillis;
    private long lossyUntilMillis;

    LocalHealth(CoreContext context) {
        this.context = context;
        Detection detection = context.config().detection();
        isolatedAfterMillis = Math.max(
                detection.tries() * detection.timeout().toMillis(),
                MIN_SILENT_INTERVALS * detection.interval().toMillis());
    }

    /** Records a message of any peer, and returns whether it has ended an isolation. */
    boolean onMessage() {
        boolean wasIsolated = isIsolated();
        lastMessageMillis = context.nowMillis();
        return wasIsolated;
    }

    boolean hasReceivedSince(long millis) {
        return lastMessageMillis >= millis;
    }

    boolean isIsolated() {
        return context.nowMillis() - lastMessageMillis >= isolatedAfterMillis;
    }

    /** Records that a member has answered only a repeated probe. */
    void onLateAnswer() {
        lossyUntilMillis = context.nowMillis()
                + LOSSY_INTERVALS * context.config().detection().interval().toMillis();
    }

    /** Whether messages have been lost recently, so that a few unanswered probes say little about a member. */
    boolean isLossy() {
        return context.nowMillis() < lossyUntilMillis;
    }

    /** Returns 0 for a healthy node, and up to 8 for a slow one. */
    int multiplier() {
        return multiplier;
    }

    /** Lowers the multiplier, after a peer has answered an exchange. */
    void improve() {
        multiplier = Math.max(0, multiplier - 1);
    }

    /** Raises the multiplier, after a probe has failed or other members have suspected this node. */
    void worsen() {
        multiplier = Math.min(MAX_MULTIPLIER, multiplier + 1);
    }

    long scaled(long millis) {
        return millis * factor();
    }

    double scaled(double threshold) {
        return threshold * factor();
    }

    private int factor() {
        return 1 + (isIsolated() ? Math.min(1, multiplier) : multiplier);
    }
}
