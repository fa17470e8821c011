package io.fluxgossip.protocol.message;

import io.fluxgossip.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A list of segments ({@link Run}) of the histories of one topic. It is the only form in which entries travel between
 * replicas: in pushes, in answers to exchanges, and in streams of the whole state.
 *
 * @param runs ordered by origin, then by {@code after}, without overlap; an origin has several segments only if the
 *     parts in between are not sent, for example because the sender has gaps in that history
 */
public record Delta(List<Run> runs) {

    /** A delta without segments. */
    public static final Delta EMPTY = new Delta(List.of());

    public Delta {
        runs = List.copyOf(runs);
        for (int i = 1; i < runs.size(); i++) {
            Run previous = runs.get(i - 1);
            Run run = runs.get(i);
            int byOrigin = previous.origin().compareTo(run.origin());
            if (byOrigin > 0 || (byOrigin == 0 && previous.upTo() > run.after())) {
                throw new IllegalArgumentException("the runs of a delta must be ordered and must not overlap; "
                        + run.range() + " follows " + previous.range());
            }
        }
    }

    /** Returns a delta with these segments. */
    public static Delta of(Run... runs) {
        return new Delta(List.of(runs));
    }

    /** Whether there is no segment. */
    public boolean isEmpty() {
        return runs.isEmpty();
    }

    /** Returns the origin of each segment, in the order of the segments. */
    public List<NodeId> origins() {
        List<NodeId> origins = new ArrayList<>(runs.size());
        for (Run run : runs) {
            origins.add(run.origin());
        }
        return origins;
    }

    /**
     * Converts a received delta to the form in which a node holds it: the remaining lifetime of each entry becomes a
     * time of expiry, counted from {@code nowMillis}.
     */
    public Delta heldAt(long nowMillis) {
        return hasLeases() ? mapRuns(run -> run.withExpiryTimes(nowMillis)) : this;
    }

    /**
     * Converts this delta to the form in which it is sent: the time of expiry of each entry becomes the lifetime that
     * remains at {@code nowMillis}. This is the inverse of {@link #heldAt}.
     */
    public Delta toldAt(long nowMillis) {
        return hasLeases() ? mapRuns(run -> run.withRemainingLifetimes(nowMillis)) : this;
    }

    private Delta mapRuns(UnaryOperator<Run> conversion) {
        return new Delta(runs.stream().map(conversion).toList());
    }

    private boolean hasLeases() {
        for (int i = 0; i < runs.size(); i++) {
            if (runs.get(i).hasLeases()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of entries in all segments. */
    public int entryCount() {
        int count = 0;
        for (int i = 0; i < runs.size(); i++) {
            count += runs.get(i).entries().size();
        }
        return count;
    }
}
