package io.fluxgossip.model;

/**
 * What a member reports about a topic that it has open.
 *
 * @param mode the current mode, as a text for people
 * @param keys number of keys with a value, or of kept events
 * @param bytes size of the keys and values
 * @param isWritable whether the member accepts writes from the node that has asked
 * @param ttlMillis the lifetime that the member's spec gives to values, or for which it keeps events; 0 if there is
 *     none
 * @param isOrdered whether the member has opened the topic with {@code ordered()}
 */
public record TopicInfo(
        String name,
        Kind kind,
        String mode,
        long keys,
        long bytes,
        boolean isWritable,
        long ttlMillis,
        boolean isOrdered) {

    /** The kinds of topics. */
    public enum Kind {
        /** The last write of a key wins. */
        VALUES,
        /** Counters. */
        COUNTERS,
        /** Sets. */
        SETS,
        /** Siblings, or values that a function merges. */
        SIBLINGS,
        /** Events. */
        EVENTS
    }
}
