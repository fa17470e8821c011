package io.fluxgossip.model;

import java.time.Duration;

/** Thrown if a write exceeds a limit of the topic or of the node. Nothing was written. */
public final class WriteRefusedException extends GossipException {

    private static final long serialVersionUID = 1L;

    private final Limit limit;
    private final String reason;
    private final boolean isTransient;

    /** The limits of a topic, each a setting of its spec. */
    public enum Limit {
        /** The entry is larger than the topic allows. */
        MAX_ENTRY_BYTES,
        /** The topic has as many keys as it may have. Existing keys can still be updated and removed. */
        MAX_KEYS,
        /**
         * The keys and values of the topic have reached their limit, or the heap budget of the node is used up. Values
         * that are not larger than the previous one can still be written.
         */
        MAX_BYTES
    }

    private WriteRefusedException(Limit limit, String reason) {
        this(limit, reason, reason + "; nothing was written", false);
    }

    private WriteRefusedException(Limit limit, String reason, String message, boolean isTransient) {
        super(message);
        this.limit = limit;
        this.reason = reason;
        this.isTransient = isTransient;
    }

    /** A key and value are larger together than {@code maxEntryBytes}. */
    public static WriteRefusedException entryTooLarge(String topic, int bytes, int limit) {
        return new WriteRefusedException(
                Limit.MAX_ENTRY_BYTES,
                "an entry of " + bytes + " bytes is over the limit of topic '" + topic + "', " + limit
                        + " (maxEntryBytes)");
    }

    /** The topic has {@code maxKeys} keys. */
    public static WriteRefusedException topicFull(String topic, int limit) {
        return new WriteRefusedException(
                Limit.MAX_KEYS, "topic '" + topic + "' holds " + limit + " keys, its limit (maxKeys)");
    }

    /** All keys and values would be larger than {@code maxBytes}. */
    public static WriteRefusedException topicTooLarge(String topic, long limit) {
        return new WriteRefusedException(
                Limit.MAX_BYTES,
                "topic '" + topic + "' would hold more than " + limit + " bytes, its limit (maxBytes)");
    }

    /** An event has waited in vain until others expire. */
    public static WriteRefusedException noRoomForEvent(String topic, long limit, Duration waited) {
        return new WriteRefusedException(
                Limit.MAX_BYTES,
                "topic '" + topic + "' has been full for " + waited.toSeconds() + " s: its events take nearly " + limit
                        + " bytes (maxBytes), and each is kept for a while (keep)",
                "the event was not sent: topic '" + topic + "' has been full for " + waited.toSeconds()
                        + " s. Its events take nearly " + limit
                        + " bytes, the limit (maxBytes), or their part of the heapBudget, until they expire (keep)",
                true);
    }

    /** The topics of the node have used up their heap budget of this many bytes, whatever the topic's limit is. */
    public static WriteRefusedException outOfMemory(String topic, long budget) {
        return new WriteRefusedException(
                Limit.MAX_BYTES,
                "topic '" + topic + "' takes no more data: the topics of this node have used up their " + budget
                        + " bytes of heap (NodeSpec.heapBudget; two thirds of -Xmx by default)");
    }

    /** Returns the exception for one of several writes. Those before it were made. */
    public WriteRefusedException ofEntry(Bytes key) {
        return new WriteRefusedException(
                limit, reason, "entry '" + key + "' was not written, and none after it: " + reason, isTransient);
    }

    /** Returns this refusal for a topic in which values will expire, so that waiting makes room. */
    public WriteRefusedException untilValuesExpire() {
        return new WriteRefusedException(limit, reason, getMessage(), limit != Limit.MAX_ENTRY_BYTES);
    }

    /** Returns the limit that was exceeded. */
    public Limit limit() {
        return limit;
    }

    /**
     * Returns true if waiting makes room: in an event topic, and in a full topic with values that have a lifetime,
     * unless the entry alone exceeds a limit. Otherwise the write is refused until entries are deleted or the limit is
     * raised.
     */
    @Override
    public boolean isTransient() {
        return isTransient;
    }
}
