package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.table.EntryTable;
import io.fluxgossip.protocol.table.TableSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Lets any thread copy one state of an {@link EntryTable} while steps change it, and neither side waits for the other.
 *
 * <p>Before the writing thread changes a key, it appends the previous entry to an <i>undo list</i>. It does so during a
 * step, and whenever a reader is copying. A reader copies the table, and then undoes all changes since the end of the
 * last step before it began. Only readers refer to the beginning of the list, so the rest is garbage at once.
 *
 * <p>The list of a {@link SlicedMerge} would be as long as the topic. So the table is <i>frozen</i> for its duration:
 * readers get a snapshot from before it, with the local writes since.
 */
final class WholeStates {

    /** An element of the undo list. The last one is still empty. */
    private static final class Link {
        @Nullable
        Bytes key;

        @Nullable
        Entry previous;

        @Nullable
        Link next;
    }

    /** @param frozen null unless the table is frozen */
    private record Start(Link firstChange, @Nullable TableSnapshot frozen) {}

    private final EntryTable table;
    private final AtomicInteger readerCount = new AtomicInteger();

    /** Writing this field publishes the fields of all earlier links. */
    private volatile Link last = new Link();

    private volatile Start start = new Start(last, null);
    private boolean isInStep;

    WholeStates(EntryTable table) {
        this.table = table;
    }

    // For any thread

    /** Returns the entries of one state, in no particular order. */
    List<Entry> copy() {
        readerCount.incrementAndGet();
        try {
            Start from = start;
            List<Entry> entries = new ArrayList<>(table.size());
            if (from.frozen != null) {
                from.frozen.forEach(entries::add);
                return entries;
            }
            table.forEach(entries::add);
            undo(from.firstChange, last, entries);
            return entries;
        } finally {
            readerCount.decrementAndGet();
        }
    }

    private static void undo(Link first, Link end, List<Entry> entries) {
        Map<Bytes, Link> firstChanges = new HashMap<>();
        for (Link link = first; !link.equals(end); link = Objects.requireNonNull(link.next)) {
            firstChanges.putIfAbsent(Objects.requireNonNull(link.key), link);
        }
        if (!firstChanges.isEmpty()) {
            entries.removeIf(entry -> firstChanges.containsKey(entry.key()));
            firstChanges.values().stream()
                    .map(link -> link.previous)
                    .filter(Objects::nonNull)
                    .forEach(entries::add);
        }
    }

    // For the writing thread

    /** Runs changes as one step: a reader sees all of them or none. */
    void runAsStep(Runnable changes) {
        isInStep = true;
        try {
            changes.run();
        } finally {
            isInStep = false;
            start = new Start(last, start.frozen);
        }
    }

    /** Must be called before the entry of a key is replaced or removed. */
    void beforeChange(Bytes key) {
        if (isInStep || readerCount.get() > 0) {
            Link link = last;
            link.key = key;
            link.previous = table.get(key);
            link.next = new Link();
            last = link.next;
            if (!isInStep) {
                start = new Start(last, start.frozen);
            }
        }
    }

    void freeze() {
        start = new Start(last, table.snapshot());
    }

    /** Adds writes of this node to the frozen state, so that their caller finds them there. */
    void onLocalWrites(List<Update> updates) {
        TableSnapshot frozen = start.frozen;
        if (frozen != null) {
            for (Update update : updates) {
                frozen = frozen.with(update.key(), update.entry(), frozen.cleared());
            }
            start = new Start(last, frozen);
        }
    }

    void thaw() {
        start = new Start(last, null);
    }
}
