package io.fluxgossip.node.topic;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.journal.JournalContent;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.Store;
import io.fluxgossip.protocol.table.StoreSnapshot;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries that readers see of a topic that is read from its journal after it was opened: none, until all records
 * have been applied. Before that, the replica has values that a later record deletes or replaces.
 */
record LoadingStore(JournalContent content, Replica empty) implements Store {

    /** Returns the replica that may be read at this moment. */
    Replica visible() {
        return content.isLoaded() ? content.replica() : empty;
    }

    @Override
    public @Nullable Entry get(Bytes key) {
        return visible().get(key);
    }

    @Override
    public Iterator<Bytes> keys() {
        return visible().keys();
    }

    @Override
    public List<Entry> entries() {
        return visible().entries();
    }

    @Override
    public int size() {
        return visible().size();
    }

    @Override
    public int tombstones() {
        return visible().tombstones();
    }

    @Override
    public StoreSnapshot<Bytes, Entry> snapshot() {
        return visible().snapshot();
    }
}
