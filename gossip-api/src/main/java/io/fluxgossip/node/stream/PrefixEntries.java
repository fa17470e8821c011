package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.store.Store;
import io.fluxgossip.protocol.table.HashTrie;
import io.fluxgossip.protocol.table.StoreSnapshot;
import io.fluxgossip.protocol.table.TrieSnapshot;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The source of snapshots for the keys with one prefix. Only the first snapshot searches the whole topic, outside the
 * loop; its result is kept up to date from then on. Used within the loop.
 */
final class PrefixEntries {

    private final Store store;
    private final Bytes prefix;
    private final LogBudget budget;

    /** Null until a snapshot is needed. */
    private @Nullable TrieSnapshot<Bytes, Entry> entries;

    /** The keys that have changed while the search was running, each with its entry or none. */
    private HashTrie<Bytes, Optional<Supplier<Entry>>> pending = HashTrie.empty();

    PrefixEntries(Store store, Bytes prefix, LogBudget budget) {
        this.store = store;
        this.prefix = prefix;
        this.budget = budget;
    }

    StoreSnapshot<Bytes, Entry> snapshot() {
        if (entries == null) {
            entries = search();
        }
        TrieSnapshot<Bytes, Entry> found = entries;
        HashTrie<Bytes, Optional<Supplier<Entry>>> changes = pending;
        return changes.size() == 0 ? found : TrieSnapshot.lazy(() -> withChanges(found, changes));
    }

    /** The subscriber usually runs the search. The clean-up releases the whole topic even if it never does. */
    private TrieSnapshot<Bytes, Entry> search() {
        StoreSnapshot<Bytes, Entry> all = store.snapshot();
        TrieSnapshot<Bytes, Entry> found = TrieSnapshot.lazy(() -> selectFrom(all));
        budget.cleanUpOutsideLoop(found::trie);
        return found;
    }

    private HashTrie<Bytes, Supplier<Entry>> selectFrom(StoreSnapshot<Bytes, Entry> all) {
        HashTrie.Editor<Bytes, Supplier<Entry>> selected = new HashTrie.Editor<>();
        all.cleared().forEachDifference(all, (key, none, entry) -> {
            if (key.startsWith(prefix) && entry != null && entry.isShown()) {
                selected.set(key, () -> entry);
            }
        });
        return selected.build();
    }

    void apply(KeyChange<Bytes, Entry> change) {
        if (entries == null) {
            return;
        }
        if (!entries.isBuilt()) {
            pending = pending.with(change.key(), Optional.ofNullable(change.shownEntry()));
            return;
        }
        if (pending.size() > 0) {
            entries = TrieSnapshot.of(withChanges(entries, pending));
            pending = HashTrie.empty();
        }
        entries = TrieSnapshot.of(entries.trie().with(change.key(), change.shownEntry()));
    }

    private static HashTrie<Bytes, Supplier<Entry>> withChanges(
            TrieSnapshot<Bytes, Entry> found, HashTrie<Bytes, Optional<Supplier<Entry>>> changes) {
        HashTrie.Editor<Bytes, Supplier<Entry>> result = new HashTrie.Editor<>();
        result.reset(found.trie());
        changes.forEach((key, entry) -> result.set(key, entry.orElse(null)));
        return result.build();
    }
}
