package io.fluxgossip.protocol.message;

import io.fluxgossip.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A list of segments ({@link Segment}) of the histories of one topic. It is the only form in which entries travel
 * between replicas: in pushes, in answers to exchanges, and in streams of the whole state.
 *
 * @param segments ordered by origin, then by {@code after}, without overlap; an origin has several segments only if the
 *     parts in between are not sent, for example because the sender has gaps in that history
 */
public record Delta(List<Segment> segments) {

    /** A delta without segments. */
    public static final Delta EMPTY = new Delta(List.of());

    public Delta {
        segments = List.copyOf(segments);
        for (int i = 1; i < segments.size(); i++) {
            Segment previous = segments.get(i - 1);
            Segment segment = segments.get(i);
            int byOrigin = previous.origin().compareTo(segment.origin());
            if (byOrigin > 0 || (byOrigin == 0 && previous.upTo() > segment.after())) {
                throw new IllegalArgumentException("the segments of a delta must be ordered and must not overlap; "
                        + segment.range() + " follows " + previous.range());
            }
        }
    }

    /** Returns a delta with these segments. */
    public static Delta of(Segment... segments) {
        return new Delta(List.of(segments));
    }

    /** Whether there is no segment. */
    public boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Returns the origin of each segment, in the order of the segments. */
    public List<NodeId> origins() {
        List<NodeId> origins = new ArrayList<>(segments.size());
        for (Segment segment : segments) {
            origins.add(segment.origin());
        }
        return origins;
    }

    /**
     * Converts a received delta to the form in which a node holds it: the remaining lifetime of each entry becomes a
     * time of expiry, counted from {@code nowMillis}.
     */
    public Delta heldAt(long nowMillis) {
        return hasLeases() ? mapSegments(segment -> segment.withExpiryTimes(nowMillis)) : this;
    }

    /**
     * Converts this delta to the form in which it is sent: the time of expiry of each entry becomes the lifetime that
     * remains at {@code nowMillis}. This is the inverse of {@link #heldAt}.
     */
    public Delta toldAt(long nowMillis) {
        return hasLeases() ? mapSegments(segment -> segment.withRemainingLifetimes(nowMillis)) : this;
    }

    private Delta mapSegments(UnaryOperator<Segment> conversion) {
        return new Delta(segments.stream().map(conversion).toList());
    }

    private boolean hasLeases() {
        for (int i = 0; i < segments.size(); i++) {
            if (segments.get(i).hasLeases()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of entries in all segments. */
    public int entryCount() {
        int count = 0;
        for (int i = 0; i < segments.size(); i++) {
            count += segments.get(i).entries().size();
        }
        return count;
    }
}
