package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.Update;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a topic for readers, from any thread and without locking.
 *
 * <p>A reader sees every write that was published before the read. Iteration is weakly consistent, and returns every
 * key that exists from its beginning to its end.
 */
public interface Store {

    /** The entry, which may be a tombstone, or null if the key was never written. */
    @Nullable
    Entry get(Bytes key);

    /** All keys, those of tombstones among them. */
    Iterator<Bytes> keys();

    /** Keys that have a value. */
    int size();

    /** Keys that were deleted and are still remembered. */
    int tombstones();

    /** The entries that have a value, as they are at this moment of the node's loop; to be read at any time. */
    Iterable<Entry> liveEntries();

    /** Finds the entry that the last update of a key has left; null if it has left none. */
    @FunctionalInterface
    interface Results {
        @Nullable
        Entry of(Update last);
    }

    /** The results of updates as they are at this moment of the node's loop; to be read at any time. */
    default Results results() {
        return Update::entry;
    }
}
