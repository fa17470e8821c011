package io.fluxgossip.protocol.event;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.store.Store;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * This node's record of the events of one sender in one event topic. The events themselves are in the replica; this
 * class holds the numbers that subscribers need to deliver them in order, and to count the missed ones.
 *
 * <p>An event is <i>settled</i> when it and each earlier event of the sender has arrived or will never arrive. Only
 * settled events are delivered. An event that follows a missing one <i>waits</i>.
 *
 * <pre>
 * number    1   2   3   4   5   6   7   8
 * state     x   x   H   -   H   ?   W   W     x expired, H held, - given up, ? missing, W waiting
 *                   ^       ^           ^
 *           firstHeld       settledUpTo newest
 * </pre>
 *
 * <p>{@link Senders} changes it within the core. Subscribers call the public methods from any thread.
 */
public final class Sender {

    /** Maximum size of {@link #publishedUpTo}. Where a time is missing, a new subscriber begins with older events. */
    private static final int MAX_PUBLISH_TIMES = 1_024;

    private final NodeId id;

    /** The bytes with which the keys of all events of this sender begin. */
    private final Bytes prefix;

    /**
     * Maps a time of the node's steady clock to the number up to which events had been published by then. It covers the
     * events that were settled before the topic was ready, since those may be older than a subscription.
     */
    private final NavigableMap<Long, Long> publishedUpTo = new ConcurrentSkipListMap<>();

    private volatile long settledUpTo;
    private volatile long releasedEarlyUpTo;
    private volatile long firstHeld = 1;
    private volatile boolean forgotten;

    // Used within the core only:

    /** The event with the highest number, or its tombstone if it has expired; null before the first event. */
    private @Nullable Entry newest;

    /** The events that have arrived but are not settled, by number. */
    private final NavigableMap<Long, Entry> waiting = new TreeMap<>();

    /**
     * The ranges of events that were given up, and that {@link #firstHeld} has not passed yet. Maps the first number of
     * each range to the number after it.
     */
    private final Map<Long, Long> gaps = new HashMap<>();

    /** The origin of the last settled event. It differs from {@link #id} only if a new history was begun. */
    private NodeId lastSettledOrigin;

    Sender(NodeId id) {
        this.id = id;
        this.prefix = EventKey.prefixOf(id);
        this.lastSettledOrigin = id;
    }

    /** Returns the origin as which the sending node has opened the topic. */
    public NodeId id() {
        return id;
    }

    Bytes prefix() {
        return prefix;
    }

    /** Returns the key under which the replica stores the event with this number. */
    public Bytes keyOf(long number) {
        return EventKey.of(prefix, number);
    }

    /**
     * Returns the number up to which events are known to have been published before this time of the node's steady
     * clock; 0 if none is. A subscription that began at that time skips them.
     */
    public long lastPublishedBefore(long millis) {
        Map.Entry<Long, Long> published = publishedUpTo.lowerEntry(millis);
        return published == null ? 0 : published.getValue();
    }

    /** Returns the number up to which each event has arrived, or will never arrive; 0 before the first event. */
    public long settledUpTo() {
        return settledUpTo;
    }

    /** Returns the number up to which a subscriber of new events may read: settled, or released early. */
    public long releasedUpTo() {
        return Math.max(settledUpTo, releasedEarlyUpTo);
    }

    /** Returns the number of the first settled event that is still held; {@link #settledUpTo} + 1 if there is none. */
    public long firstHeld() {
        return firstHeld;
    }

    /** Whether the sender has been gone for so long that subscribers need not remember it. */
    public boolean isForgotten() {
        return forgotten;
    }

    // Called within the core

    /** Returns the highest number of a known event; 0 if there is none. */
    long newestNumber() {
        return newest == null ? 0 : EventKey.numberOf(newest.key());
    }

    @Nullable
    Entry newest() {
        return newest;
    }

    void setNewest(@Nullable Entry entry) {
        newest = entry;
    }

    /** Returns the mutable map of the events that wait for earlier ones, by number. */
    NavigableMap<Long, Entry> waiting() {
        return waiting;
    }

    NodeId lastSettledOrigin() {
        return lastSettledOrigin;
    }

    /** Records that all events up to this number were published at this time or earlier. */
    void recordPublished(long number, long millis) {
        if (publishedUpTo.size() < MAX_PUBLISH_TIMES) {
            publishedUpTo.put(millis, number);
        }
        // Events are recorded in the order of their numbers, so records with later times would give lower numbers.
        publishedUpTo.tailMap(millis, false).clear();
    }

    void releaseEarly(long number) {
        releasedEarlyUpTo = number;
    }

    /** Settles the event with this number, and gives up all missing events before it. */
    void settle(long number, NodeId origin) {
        if (number > settledUpTo + 1) {
            gaps.put(settledUpTo + 1, number);
        }
        lastSettledOrigin = origin;
        settledUpTo = number;
    }

    /** Advances {@link #firstHeld} over settled events that were given up, or that the store no longer holds. */
    void advanceFirstHeld(Store store) {
        long next = firstHeld;
        while (next <= settledUpTo) {
            Long afterGap = gaps.remove(next);
            if (afterGap == null && isHeld(store.get(keyOf(next)))) {
                break;
            }
            next = afterGap == null ? next + 1 : afterGap;
        }
        firstHeld = next;
    }

    private static boolean isHeld(@Nullable Entry event) {
        return event != null && !event.isTombstone();
    }

    void markForgotten() {
        forgotten = true;
    }
}
