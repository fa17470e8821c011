package io.fluxgossip.protocol.message;

import io.fluxgossip.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Runs of one topic: all that travels between replicas.
 *
 * @param runs ordered by origin, then by {@code after}, without overlap; an origin has more than one run only if the
 *     sender itself has gaps in that history
 */
public record Delta(List<Run> runs) {

    /** A delta without segments. */
    public static final Delta EMPTY = new Delta(List.of());

    public Delta {
        runs = List.copyOf(runs);
        for (int i = 1; i < runs.size(); i++) {
            Run before = runs.get(i - 1);
            Run run = runs.get(i);
            int byOrigin = before.origin().compareTo(run.origin());
            if (byOrigin > 0 || (byOrigin == 0 && before.upTo() > run.after())) {
                throw new IllegalArgumentException("the runs of a delta must be ordered and must not overlap; "
                        + run.range() + " follows " + before.range());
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

    /** The ranges of its runs, in their order. */
    public List<NodeId> origins() {
        List<NodeId> origins = new ArrayList<>(runs.size());
        for (Run run : runs) {
            origins.add(run.origin());
        }
        return origins;
    }

    /** As held from this moment on: what each value with a time to live has left is counted from it. */
    public Delta heldAt(long nowMillis) {
        return hasLeases() ? withRuns(run -> run.heldAt(nowMillis)) : this;
    }

    /** Returns this delta as a message contains it at this moment: each lifetime is reduced to its rest. */
    public Delta toldAt(long nowMillis) {
        return hasLeases() ? withRuns(run -> run.toldAt(nowMillis)) : this;
    }

    private Delta withRuns(UnaryOperator<Run> dated) {
        return new Delta(runs.stream().map(dated).toList());
    }

    private boolean hasLeases() {
        for (int i = 0; i < runs.size(); i++) {
            if (runs.get(i).hasLeases()) {
                return true;
            }
        }
        return false;
    }

    /** How many entries the runs carry together. */
    public int entryCount() {
        int count = 0;
        for (int i = 0; i < runs.size(); i++) {
            count += runs.get(i).entries().size();
        }
        return count;
    }
}
