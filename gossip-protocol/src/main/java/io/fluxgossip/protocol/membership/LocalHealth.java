package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
    private final long probeMillis;

    /** Null unless this node is accused, and has no sign yet that its refutation has arrived. */
    private volatile @Nullable Doubt doubt;

    /**
     * @param dueMillis when a member should have answered
     * @param accusedToo the members that may be cut off together with this node, so that their answers show nothing
     */
    private record Doubt(long dueMillis, Set<NodeId> accusedToo) {}

    LocalHealth(CoreContext context) {
        this.context = context;
        Detection detection = context.config().detection();
        probeMillis = detection.tries() * detection.timeout().toMillis();
        isolatedAfterMillis = Math.max(
                probeMillis, MIN_SILENT_INTERVALS * detection.interval().toMillis());
    }

    /** Records a message of any peer, and returns whether it has ended an isolation. */
    boolean onMessage() {
        boolean wasIsolated = isIsolated();
        lastMessageMillis = context.nowMillis();
        return wasIsolated;
    }

    /** Records a message that accuses this node, and perhaps other members. */
    void onAccusedBy(NodeId peer, Set<NodeId> accusedToo) {
        Doubt earlier = doubt;
        if (earlier == null) {
            doubt = new Doubt(context.nowMillis() + probeMillis, Set.copyOf(accusedToo));
        } else if (!earlier.accusedToo.contains(peer)) {
            Set<NodeId> all = new HashSet<>(accusedToo);
            all.addAll(earlier.accusedToo);
            doubt = new Doubt(earlier.dueMillis, Set.copyOf(all));
        }
    }

    /** Records that a member has answered a message that carried this node's current state. */
    void onAnsweredBy(NodeId member) {
        Doubt current = doubt;
        if (current != null && !current.accusedToo.contains(member)) {
            doubt = null;
        }
    }

    /**
     * Whether a member may be about to declare this node failed: this node is accused, and for a whole probe only
     * members that are accused too have answered it. Safe from any thread.
     */
    boolean isDoubtedBy(NodeId member, long nowMillis) {
        Doubt current = doubt;
        return current != null && nowMillis >= current.dueMillis && !current.accusedToo.contains(member);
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
