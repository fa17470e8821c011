package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.table.VersionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds the deltas with which a replica answers the requests of an exchange. A <i>delta</i> is a list of segments
 * ({@link Segment}) with the entries that the peer lacks, up to a {@link Budget} of bytes.
 *
 * <p>The peer describes what it lacks in one of three ways: by a digest ({@link #writesAfter}), by a Bloom filter of
 * what it holds ({@link #writesMissingFrom}), or by a list of versions ({@link #writesWithVersions}). A digest has a
 * <i>watermark</i> for each origin, which is the timestamp up to which all writes of that origin are held.
 *
 * @param histories a live view of the histories of all origins in the replica's digest
 * @param historyForSending finds the history of an origin, even of one that has left the digest; returns null if
 *     the origin is unknown
 */
public record DeltaBuilder(
        NavigableMap<NodeId, History> histories, Function<NodeId, @Nullable History> historyForSending) {

    /**
     * The part of the requested writes that fits a budget.
     *
     * @param delta the segments that fit
     * @param hasMore whether writes were left out because the budget was spent
     */
    public record Excerpt(Delta delta, boolean hasMore) {}

    /**
     * Returns the writes between the watermarks of a peer and those of this replica, origin by origin and oldest first,
     * until the budget is spent.
     *
     * @param peerWatermarks the origins that the peer requests, each with the watermark of the peer
     */
    public Excerpt writesAfter(Digest peerWatermarks, Budget budget) {
        List<Segment> segments = new ArrayList<>();
        boolean hasMore = false;
        for (Map.Entry<NodeId, Long> requested : peerWatermarks.watermarks().entrySet()) {
            History history = historyForSending.apply(requested.getKey());
            long peerWatermark = requested.getValue();
            if (history == null || history.watermark() <= peerWatermark) {
                continue;
            }
            Segment segment = hasMore || budget.isSpent()
                    ? null
                    : history.readSegment(peerWatermark, history.watermark(), budget);
            if (segment != null) {
                segments.add(segment);
            }
            hasMore |= segment == null || segment.upTo() < history.watermark();
        }
        return new Excerpt(new Delta(segments), hasMore);
    }

    /** Returns whether this replica has at least {@code count} entries of these origins after the given watermarks. */
    public boolean hasEntriesAfter(Digest peerWatermarks, int count) {
        int missingEntries = peerWatermarks.watermarks().entrySet().stream()
                .mapToInt(watermark -> {
                    History history = histories.get(watermark.getKey());
                    return history == null ? 0 : history.countEntriesAfter(watermark.getValue(), count);
                })
                .sum();
        return missingEntries >= count;
    }

    /** Returns whether the entries of these origins after the given watermarks take at least so many bytes. */
    public boolean hasBytesAfter(Digest peerWatermarks, int bytes) {
        int missing = bytes;
        for (Map.Entry<NodeId, Long> watermark : peerWatermarks.watermarks().entrySet()) {
            History history = histories.get(watermark.getKey());
            missing -= history == null ? 0 : history.bytesAfter(watermark.getValue(), missing);
        }
        return missing <= 0;
    }

    /**
     * Returns a Bloom filter of the writes that a peer need not send: the held ones, including deletes, and the refused
     * ones.
     *
     * @param entryCount number of entries for which the filter is sized
     */
    public VersionFilter buildFilter(int entryCount, long salt) {
        VersionFilter filter = VersionFilter.sizedFor(entryCount, salt);
        histories.values().forEach(history -> history.addTo(filter));
        return filter;
    }

    /** Returns the writes that are not in a peer's filter, origin by origin and oldest first, up to the budget. */
    public Excerpt writesMissingFrom(VersionFilter peerHolds, Budget budget) {
        List<Segment> segments = new ArrayList<>();
        boolean allFit = true;
        for (History history : histories.values()) {
            allFit = allFit && history.addMissingFrom(peerHolds, budget, segments);
        }
        return new Excerpt(new Delta(segments), !allFit);
    }

    /**
     * Returns the writes with these versions that are still current, until the budget is spent. Each is in a segment of
     * its own that covers only its timestamp, so the receiver draws no conclusion about other writes or purged deletes.
     *
     * @param versions sorted by origin, then by timestamp
     */
    public Excerpt writesWithVersions(SortedSet<Version> versions, Budget budget) {
        List<Segment> segments = new ArrayList<>();
        for (Version version : versions) {
            History history = histories.get(version.origin());
            if (history == null) {
                continue;
            }
            Segment segment =
                    budget.isSpent() ? null : history.readSegment(version.timestamp() - 1, version.timestamp(), budget);
            if (segment == null) {
                return new Excerpt(new Delta(segments), true);
            }
            if (!segment.isEmpty()) {
                segments.add(segment.alone());
            }
        }
        return new Excerpt(new Delta(segments), false);
    }
}
