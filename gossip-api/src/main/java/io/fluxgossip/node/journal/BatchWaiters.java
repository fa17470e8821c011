package io.fluxgossip.node.journal;

import io.fluxgossip.node.loop.OneTimeSignal;
import java.util.ArrayList;
import java.util.List;

/** The callers that wait until their writes to a topic are stored. */
final class BatchWaiters {

    /** The callers whose writes are stored when the piece that is being appended is stored. */
    private List<OneTimeSignal> current = List.of();

    /** The callers whose writes are not known to be in a piece yet. They wait for the next piece that ends a batch. */
    private List<OneTimeSignal> next = new ArrayList<>();

    void add(OneTimeSignal stored) {
        next.add(stored);
    }

    boolean isNextBatchAwaited() {
        return !next.isEmpty();
    }

    void onLastPieceCreated() {
        current = next;
        next = new ArrayList<>();
    }

    List<OneTimeSignal> removeCurrent() {
        List<OneTimeSignal> removed = current;
        current = List.of();
        return removed;
    }

    List<OneTimeSignal> removeAll() {
        List<OneTimeSignal> all = new ArrayList<>(removeCurrent());
        all.addAll(next);
        next = new ArrayList<>();
        return all;
    }
}
