package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Joins segments of one origin that touch or overlap into fewer ones, without their superseded writes. */
final class JoinedSegments {

    /** Number of writes from which a segment is not joined with the next one. */
    private static final int MAX_WRITES = 4_096;

    private final long horizon;
    private final long lastStep;
    private final BiPredicate<Long, Long> isCurrent;
    private final List<Segment> joined = new ArrayList<>();

    // The segment that is being built: its first part, its range, and its content.
    private Segment first;
    private long after;
    private long upTo;
    private final List<Entry> entries = new ArrayList<>();
    private final List<DormantTombstone> deleted = new ArrayList<>();
    private final List<Long> oversized = new ArrayList<>();

    private JoinedSegments(Segment first, long horizon, long lastStep, BiPredicate<Long, Long> isCurrent) {
        this.first = first;
        this.after = first.after();
        this.upTo = first.after();
        this.horizon = horizon;
        this.lastStep = lastStep;
        this.isCurrent = isCurrent;
    }

    /**
     * Returns segments for the same ranges, which do not overlap.
     *
     * @param sorted at least one segment, in the order of their beginnings
     * @param horizon the horizon of the results, at which the remaining writes are current
     * @param isCurrent tests the hash of the key and the timestamp of a write
     */
    static List<Segment> of(List<Segment> sorted, long horizon, long lastStep, BiPredicate<Long, Long> isCurrent) {
        JoinedSegments segments = new JoinedSegments(sorted.getFirst(), horizon, lastStep, isCurrent);
        for (Segment segment : sorted) {
            if (segment.upTo() > segments.upTo) {
                segments.append(segment);
            }
        }
        segments.flush();
        return segments.joined;
    }

    private void append(Segment segment) {
        if (!isContinuedBy(segment)) {
            flush();
            first = segment;
            after = Math.max(upTo, segment.after());
        }
        segment.entries().stream()
                .filter(entry -> isNewAndCurrent(entry.key().longHash(), entry.timestamp()))
                .forEach(entries::add);
        segment.deleted().stream()
                .filter(delete -> isNewAndCurrent(delete.keyHash(), delete.timestamp()))
                .forEach(deleted::add);
        segment.oversized().stream().filter(timestamp -> timestamp > upTo).forEach(oversized::add);
        upTo = segment.upTo();
    }

    private boolean isContinuedBy(Segment segment) {
        return segment.after() <= upTo
                && segment.gcWatermark() == first.gcWatermark()
                && segment.dropped() == first.dropped()
                && entries.size() + deleted.size() < MAX_WRITES;
    }

    private boolean isNewAndCurrent(long keyHash, long timestamp) {
        return timestamp > upTo && isCurrent.test(keyHash, timestamp);
    }

    private void flush() {
        joined.add(new Segment(
                first.origin(),
                after,
                upTo,
                entries,
                deleted,
                first.gcWatermark(),
                oversized,
                first.dropped(),
                horizon,
                lastStep));
        entries.clear();
        deleted.clear();
        oversized.clear();
    }
}
