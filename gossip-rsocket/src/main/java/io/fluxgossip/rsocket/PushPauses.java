package io.fluxgossip.rsocket;

import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.transport.internal.TokenBucket;

/**
 * Computes the pauses between the pushes of one connection under load, so that each carries more updates and costs
 * fewer system calls. Used on the event loop of the socket.
 */
final class PushPauses {

    /** Time between two pushes of a steady stream of updates, after a few that are sent at once. */
    private static final long PUSH_INTERVAL_NANOS = 200_000;

    /** A large push shows a saturated writer, so its pause is longer: this much for each entry, up to the maximum. */
    private static final long PAUSE_PER_ENTRY_NANOS = 8_000;

    private static final long MAX_PAUSE_NANOS = 1_000_000;

    private static final int UNPACED_PUSHES = 8;

    private final TokenBucket pushes;

    /** The size of the largest push with many entries. The node's limit for a push is at least this. */
    private int largestBytes;

    PushPauses(long nowNanos) {
        this.pushes = new TokenBucket(UNPACED_PUSHES, PUSH_INTERVAL_NANOS, nowNanos);
    }

    /** Returns the pause after a push; 0 for none. Several entries show that updates have been waiting. */
    long nanosAfter(Delta pushed, long nowNanos) {
        int entries = pushed.entryCount();
        long longerNanos = Math.min(MAX_PAUSE_NANOS, entries * PAUSE_PER_ENTRY_NANOS);
        if (longerNanos > PUSH_INTERVAL_NANOS) {
            int bytes = bytesOf(pushed);
            largestBytes = Math.max(largestBytes, bytes);
            // After a full push, waiting would not enlarge the next one, and only limit the rate.
            if (bytes < largestBytes / 4 * 3) {
                return longerNanos;
            }
        }
        return entries > 1 && !pushes.take(nowNanos) ? PUSH_INTERVAL_NANOS : 0;
    }

    private static int bytesOf(Delta delta) {
        int bytes = 0;
        for (Segment segment : delta.segments()) {
            for (Entry entry : segment.entries()) {
                bytes += WireSize.entry(entry);
            }
        }
        return bytes;
    }
}
