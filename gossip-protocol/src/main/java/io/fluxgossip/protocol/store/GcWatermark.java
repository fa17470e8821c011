package io.fluxgossip.protocol.store;

/**
 * The timestamp up to which the tombstones of a topic may have been <i>purged</i>, which means removed without a trace,
 * on this node or on a node from which it has received entries. It never decreases.
 *
 * <p>A segment that begins before this timestamp may lack deletes. It therefore carries the timestamp, and the receiver
 * purges its own tombstones up to there. All histories of a replica share one instance.
 */
final class GcWatermark {

    private long timestamp;

    /** Returns the timestamp; 0 if no tombstone has been purged. */
    long timestamp() {
        return timestamp;
    }

    void raise(long upTo) {
        timestamp = Math.max(timestamp, upTo);
    }

    /**
     * Returns the GC watermark to send with the segment {@code (after, upTo]}: at most {@code upTo}, and 0 if no delete
     * in that range can have been purged.
     */
    long forSegment(long after, long upTo) {
        return after < timestamp ? Math.min(timestamp, upTo) : 0;
    }
}
