package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.ByteAllowance;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One transfer of a {@link History} to a peer, in several messages, up to the watermark at its start. It covers every
 * key that was held then. The transfers that begin together are one <i>pass</i> over the topic.
 *
 * <p>A key that is written again moves beyond the end of the pass, and a busy key would do so in every pass. So the
 * transfer keeps the superseded entry, and sends it in its place. For the peer that is the same as a message that was
 * long on its way: its history has no gap, and it can forward the entry. The next pass brings the newest value.
 *
 * <p>A transfer keeps at most one entry per key, and none beyond the allowance that all transfers share. The busiest
 * keys are superseded first, so they find room. The owner of a transfer must close it.
 */
public final class HistoryTransfer {

    /** Heap of a kept entry, without its key and value. */
    private static final int OVERHEAD_BYTES = 200;

    private final History history;
    private final ByteAllowance allowance;
    private final long end;
    private final NavigableMap<Long, Superseded> kept = new TreeMap<>();
    private long position;

    /** The horizon at the start, which holds while every superseded entry is kept; 0 afterwards. */
    private long horizon;

    private record Superseded(Entry entry, long byTimestamp) {}

    /** Begins a pass over {@code (after, upTo]}. */
    public HistoryTransfer(History history, long after, long upTo, ByteAllowance allowance) {
        this.history = history;
        this.allowance = allowance;
        this.position = after;
        this.end = upTo;
        this.horizon = history.horizon();
        history.addTransfer(this);
    }

    /** Returns the end of the pass. It moves back if the watermark does. */
    public long end() {
        return Math.min(end, history.watermark());
    }

    void onSuperseded(Entry entry, long byTimestamp) {
        long timestamp = entry.timestamp();
        if (timestamp > position && timestamp <= end && !kept.containsKey(timestamp)) {
            if (allowance.tryTake(heapOf(entry))) {
                kept.put(timestamp, new Superseded(entry, byTimestamp));
            } else {
                horizon = 0;
            }
        }
    }

    /** Records that a write has left the history and is not kept, so the pass no longer leads to its first horizon. */
    void onLost(long timestamp) {
        if (timestamp > position && timestamp <= end) {
            horizon = 0;
        }
    }

    private static long heapOf(Entry entry) {
        return OVERHEAD_BYTES + (long) entry.payloadBytes();
    }

    /**
     * Returns the longest segment after a timestamp before {@link #end} that fits the budget; null if no write fits.
     */
    public @Nullable Segment read(long after, Budget budget) {
        if (after < position) {
            horizon = 0;
        }
        releaseUpTo(after);
        // If the successor may have been a delete that is purged, no later pass would remove the entry.
        Iterator<Entry> superseded = kept.values().stream()
                .takeWhile(one -> one.entry.timestamp() <= end())
                .filter(one ->
                        one.byTimestamp > history.gcWatermark().timestamp() && !history.contains(one.entry.timestamp()))
                .map(Superseded::entry)
                .iterator();
        budget.charge(WireSize.segmentHeader(history.origin(), history.lastStep()));
        Segment segment = new SegmentReader(
                        history, after, end(), superseded, horizon == 0 ? history.horizon() : horizon)
                .readSegment(budget);
        releaseUpTo(segment == null ? after : segment.upTo());
        return segment;
    }

    private void releaseUpTo(long timestamp) {
        position = timestamp;
        while (!kept.isEmpty() && kept.firstKey() <= timestamp) {
            allowance.giveBack(heapOf(kept.pollFirstEntry().getValue().entry));
        }
    }

    public void close() {
        releaseUpTo(end);
        history.removeTransfer(this);
    }
}
