package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.table.StoreSnapshot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Read access to the entries of a topic, for {@code get}, snapshots and change streams. {@link Replica} implements it
 * with the stored entries. A merging topic, in which each writer has its own entry for a key, implements it with the
 * merged result of these entries.
 *
 * <p>Any thread may read without locking, except where a method says otherwise. A read sees every write that was
 * published before it. Iteration is weakly consistent, and returns every key that exists from its beginning to its end.
 */
public interface Store {

    /** Returns the entry of a key, which may be a tombstone or a hidden value; null if no entry is held. */
    @Nullable
    Entry get(Bytes key);

    /** Returns the keys of all entries, including tombstones. */
    Iterator<Bytes> keys();

    /** Returns a copy of all entries, including tombstones. It has all of a step or none of it. */
    default List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        keys().forEachRemaining(key -> Optional.ofNullable(get(key)).ifPresent(entries::add));
        return entries;
    }

    /** Returns the number of keys that have a visible value. */
    int size();

    /** Returns the number of deleted or expired keys that are still remembered. */
    int tombstones();

    /** Returns a snapshot of all entries, for change streams. Call this within the node's loop. */
    StoreSnapshot<Bytes, Entry> snapshot();
}
