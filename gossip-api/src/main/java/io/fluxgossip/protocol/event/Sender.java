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
 * The events of one sender, as far as this node knows them. The thread of the core changes it, and subscribers read it
 * from any thread.
 */
public final class Sender {

    /** Number of moments in {@link #published}. Without a moment, a subscriber begins with earlier events. */
    private static final int MAX_MOMENTS = 1_024;

    private final NodeId id;
    private final Bytes prefix;

    /** For events that arrived before the topic was ready: all up to this number were published by this time. */
    private final NavigableMap<Long, Long> published = new ConcurrentSkipListMap<>();

    private volatile long settled;
    private volatile long first = 1;
    private volatile boolean forgotten;

    // Used by the core alone:

    /** The event with the highest number; without its value when it has expired. */
    private @Nullable Entry newest;

    /** Events that have arrived before an earlier one, by number. */
    private final NavigableMap<Long, Entry> waiting = new TreeMap<>();

    /** Events behind {@link #first} that were given up: the first number of each gap, and the number after it. */
    private final Map<Long, Long> gaps = new HashMap<>();

    /** The history that contains the last settled event. */
    private NodeId history;

    Sender(NodeId id) {
        this.id = id;
        this.prefix = EventKey.prefixOf(id);
        this.history = id;
    }

    /** Returns the run of the node that has sent the events. Its history is the one at which the topic was opened. */
    public NodeId id() {
        return id;
    }

    Bytes prefix() {
        return prefix;
    }

    /** Returns the key of one of its events. */
    public Bytes keyOf(long number) {
        return EventKey.of(prefix, number);
    }

    /** Returns a number up to which all events are known to be older than this time of the node's steady clock. */
    public long lastBefore(long millis) {
        Map.Entry<Long, Long> moment = published.lowerEntry(millis);
        return moment == null ? 0 : moment.getValue();
    }

    /** Returns the number up to which each event has arrived, or will not arrive. */
    public long settled() {
        return settled;
    }

    /** Returns the number of the first settled event that is held, or the one after the settled ones. */
    public long first() {
        return first;
    }

    /** Whether the sender has been gone for so long that subscribers need not remember it. */
    public boolean isForgotten() {
        return forgotten;
    }

    // Within the core

    /** The highest number that is known; 0 without an event. */
    long newestNumber() {
        return newest == null ? 0 : EventKey.numberOf(newest.key());
    }

    @Nullable
    Entry newest() {
        return newest;
    }

    void newest(Entry entry) {
        newest = entry;
    }

    NavigableMap<Long, Entry> waiting() {
        return waiting;
    }

    NodeId history() {
        return history;
    }

    /** Notes that all events up to this number were published at this time or earlier. */
    void notePublished(long number, long millis) {
        if (published.size() < MAX_MOMENTS) {
            published.put(millis, number);
        }
        published.tailMap(millis, false).clear();
    }

    void settle(long number, NodeId in) {
        if (number > settled + 1) {
            gaps.put(settled + 1, number);
        }
        history = in;
        settled = number;
    }

    /** Advances {@link #first} over events that are not held. */
    void skipEnded(Store store) {
        long next = first;
        while (next <= settled) {
            Long afterGap = gaps.remove(next);
            if (afterGap == null && isHeld(store.get(keyOf(next)))) {
                break;
            }
            next = afterGap == null ? next + 1 : afterGap;
        }
        first = next;
    }

    private static boolean isHeld(@Nullable Entry event) {
        return event != null && !event.isTombstone();
    }

    void forget() {
        forgotten = true;
    }
}
