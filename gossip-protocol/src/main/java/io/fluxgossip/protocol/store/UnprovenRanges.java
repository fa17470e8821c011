package io.fluxgossip.protocol.store;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of histories in which a missing value proves no delete. A segment leaves out the values that were
 * overwritten, so a node that is catching up lacks their keys until the newer writes arrive. If its source is lost
 * meanwhile they never do, and another node may still have the old values.
 *
 * <p>So each range of old writes is unproven when it arrives. It is proven when this node holds all that a peer holds,
 * and that peer has the range proven or has received it while it was new. Each origin has at most one range, which has
 * the form of an empty segment.
 */
public final class UnprovenRanges {

    /** Number of ranges beyond gaps that a proof names for one origin. */
    private static final int MAX_PROVEN_BEYOND_GAPS = 64;

    private final Histories histories;
    private final NavigableMap<NodeId, Segment> byOrigin = new TreeMap<>();

    /** The result of {@link #all}; null after a change. */
    private @Nullable Delta cached = Delta.EMPTY;

    /** The size at which the ranges of forgotten origins are removed. */
    private int pruneAtSize;

    UnprovenRanges(Histories histories) {
        this.histories = histories;
    }

    /** Extends the range of an origin, so that it includes {@code (after, upTo]}. */
    public void add(NodeId origin, long after, long upTo) {
        if (byOrigin.size() >= pruneAtSize) {
            byOrigin.keySet().removeIf(known -> histories.forSending(known) == null);
            pruneAtSize = 2 * byOrigin.size() + 1;
        }
        byOrigin.merge(origin, range(origin, after, upTo), UnprovenRanges::span);
        cached = null;
    }

    /** Makes all that has been received unproven. */
    public void addAllReceived() {
        List<NodeId> origins = new ArrayList<>(histories.listed().keySet());
        origins.addAll(histories.recentlyRetired());
        origins.forEach(origin -> add(origin, 0, histories.knownUpTo(origin)));
    }

    private static Segment range(NodeId origin, long after, long upTo) {
        return new Segment(origin, after, upTo, List.of());
    }

    private static Segment span(Segment one, Segment other) {
        return range(one.origin(), Math.min(one.after(), other.after()), Math.max(one.upTo(), other.upTo()));
    }

    boolean contains(Version version) {
        Segment range = byOrigin.get(version.origin());
        return range != null && range.after() < version.timestamp() && version.timestamp() <= range.upTo();
    }

    boolean overlaps(Segment segment) {
        Segment range = byOrigin.get(segment.origin());
        return range != null && range.after() < segment.upTo() && segment.after() < range.upTo();
    }

    public boolean isEmpty() {
        return byOrigin.isEmpty();
    }

    public Delta all() {
        if (cached == null) {
            cached = new Delta(List.copyOf(byOrigin.values()));
        }
        return cached;
    }

    /** Takes over the ranges of a journal. */
    void replaceAll(Delta ranges) {
        byOrigin.clear();
        ranges.segments().forEach(range -> byOrigin.put(range.origin(), range));
        cached = null;
    }

    /**
     * Returns the parts of a peer's ranges that this node cannot prove either: its own, and what it has not received.
     */
    public Delta unprovenPartsOf(Delta asked) {
        List<Segment> parts = new ArrayList<>();
        for (Segment range : asked.segments()) {
            long after = range.after();
            for (Map.Entry<Long, Long> proven : provenRangesOf(range.origin()).entrySet()) {
                overlapOf(range, after, proven.getKey()).ifPresent(parts::add);
                after = Math.max(after, proven.getValue());
            }
            overlapOf(range, after, Long.MAX_VALUE).ifPresent(parts::add);
        }
        return new Delta(parts);
    }

    /** Returns the first received ranges of an origin without its unproven one, by their beginning. */
    private NavigableMap<Long, Long> provenRangesOf(NodeId origin) {
        NavigableMap<Long, Long> proven = new TreeMap<>();
        History history = histories.forSending(origin);
        if (history == null) {
            return proven;
        }
        Segment unproven = byOrigin.get(origin);
        Stream.concat(
                        Stream.of(Map.entry(0L, history.watermark())),
                        history.ranges().heldOutOfOrder().entrySet().stream().limit(MAX_PROVEN_BEYOND_GAPS))
                .forEach(range -> {
                    proven.put(
                            range.getKey(),
                            unproven == null ? range.getValue() : Math.min(range.getValue(), unproven.after()));
                    if (unproven != null && range.getValue() > unproven.upTo()) {
                        proven.put(Math.max(range.getKey(), unproven.upTo()), range.getValue());
                    }
                });
        proven.entrySet().removeIf(range -> range.getKey() >= range.getValue());
        return proven;
    }

    private static Optional<Segment> overlapOf(Segment range, long after, long upTo) {
        long start = Math.max(range.after(), after);
        long end = Math.min(range.upTo(), upTo);
        return start < end ? Optional.of(range(range.origin(), start, end)) : Optional.empty();
    }

    /** A gap of this node needs no proof. It becomes unproven when it is filled. */
    private boolean isPartlyReceived(Segment range) {
        History history = histories.forSending(range.origin());
        return history != null && history.ranges().overlaps(range.after(), range.upTo());
    }

    /**
     * Applies the answer of a peer whose whole state this node held when it asked. Ranges that have grown since then
     * stay as they are.
     *
     * @param remaining the peer's {@link #unprovenPartsOf} the asked ranges
     */
    public void narrow(Delta asked, Delta remaining) {
        NavigableMap<NodeId, Segment> left = new TreeMap<>();
        remaining.segments().stream()
                .filter(this::isPartlyReceived)
                .forEach(range -> left.merge(range.origin(), range, UnprovenRanges::span));
        for (Segment range : asked.segments()) {
            Segment own = byOrigin.get(range.origin());
            if (own != null && range.after() <= own.after() && own.upTo() <= range.upTo()) {
                byOrigin.remove(own.origin());
                Segment unproven = left.get(own.origin());
                if (unproven != null) {
                    overlapOf(own, unproven.after(), unproven.upTo())
                            .ifPresent(part -> byOrigin.put(own.origin(), part));
                }
                cached = null;
            }
        }
    }
}
