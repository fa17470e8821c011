package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Segment;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Streams the events of a topic to a peer that has just opened it, so that its subscribers do not wait for kept events
 * that they will skip. Each piece has the recent events that are still unsent, and older ones only as far as room is
 * left. The recent events of an origin begin with the last one that is old, which proves that none of them is missing.
 */
public final class RecentFirstReader implements PieceReader {

    private final StateReader recent;
    private final StateReader older;

    /**
     * Creates a reader for one request.
     *
     * @param readers creates a reader of the entries that are after the first digest, and not after the second, if
     *     there is one
     * @param leaseMillis the present time, by the clock for lifetimes
     */
    public RecentFirstReader(
            Replica replica,
            Message.StateRequest request,
            long leaseMillis,
            BiFunction<Digest, @Nullable Digest, StateReader> readers) {
        NavigableMap<NodeId, Long> boundaries = new TreeMap<>();
        replica.histories()
                .forEach((origin, history) -> boundaries.put(
                        origin,
                        Math.max(
                                request.digest().watermark(origin),
                                boundaryOf(history, leaseMillis - request.recentMillis()))));
        this.recent = readers.apply(new Digest(boundaries), null);
        this.older = readers.apply(request.digest(), new Digest(boundaries));
    }

    /** Returns the timestamp just before the last event that was published before a time; 0 if there is none. */
    private static long boundaryOf(History history, long leaseMillis) {
        long timestamp = history.lastTimestampUpTo(history.watermark());
        while (timestamp > 0 && isPublishedSince(history.find(timestamp), leaseMillis)) {
            timestamp = history.lastTimestampUpTo(timestamp - 1);
        }
        return Math.max(0, timestamp - 1);
    }

    private static boolean isPublishedSince(@Nullable Entry event, long leaseMillis) {
        Lease lease = event == null ? null : event.lease();
        return lease != null && lease.endMillis() - lease.ttlMillis() >= leaseMillis;
    }

    @Override
    public Message.State next(long nowMillis) {
        Budget budget = recent.newBudget();
        Message.State first = recent.next(nowMillis, budget);
        Delta recentEvents =
                new Delta(Stream.concat(first.delta().segments().stream(), first.beyondGaps().segments().stream())
                        .sorted(Comparator.comparing(Segment::origin).thenComparingLong(Segment::after))
                        .toList());
        if (!first.last()) {
            return new Message.State(first.topic(), Delta.EMPTY, recentEvents, /* last= */ false);
        }
        Message.State second = older.next(nowMillis, budget);
        return new Message.State(first.topic(), second.delta(), recentEvents, second.last());
    }

    @Override
    public void close() {
        recent.close();
        older.close();
    }
}
