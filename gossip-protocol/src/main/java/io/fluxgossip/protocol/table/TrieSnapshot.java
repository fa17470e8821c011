package io.fluxgossip.protocol.table;

import io.fluxgossip.protocol.context.KeyChange;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A snapshot that is a {@link HashTrie}. The trie, and each of its values, may be computed by the first reader. */
public final class TrieSnapshot<K extends Comparable<K>, V> implements StoreSnapshot<K, V> {

    /** Null once the trie is built. Guarded by this object. */
    private @Nullable Supplier<HashTrie<K, Supplier<V>>> source;

    private volatile @Nullable HashTrie<K, Supplier<V>> built;

    private TrieSnapshot(
            @Nullable Supplier<HashTrie<K, Supplier<V>>> source, @Nullable HashTrie<K, Supplier<V>> built) {
        this.source = source;
        this.built = built;
    }

    @SuppressWarnings("unchecked") // A trie is immutable, so it can be read with a wider type of values.
    public static <K extends Comparable<K>, V> TrieSnapshot<K, V> of(HashTrie<K, ? extends Supplier<V>> trie) {
        return new TrieSnapshot<>(null, (HashTrie<K, Supplier<V>>) trie);
    }

    /** Returns a snapshot of these values, which are read when they are first needed. */
    public static <K extends Comparable<K>, V> TrieSnapshot<K, V> of(Stream<V> values, Function<V, K> key) {
        return lazy(() -> {
            HashTrie.Editor<K, Supplier<V>> all = new HashTrie.Editor<>();
            values.forEach(value -> all.set(key.apply(value), () -> value));
            return all.build();
        });
    }

    /** Returns a snapshot whose source is called once, by the first reader, and is released then. */
    public static <K extends Comparable<K>, V> TrieSnapshot<K, V> lazy(Supplier<HashTrie<K, Supplier<V>>> source) {
        return new TrieSnapshot<>(source, null);
    }

    /** Returns whether {@link #trie} returns without work. */
    public boolean isBuilt() {
        return built != null;
    }

    public HashTrie<K, Supplier<V>> trie() {
        HashTrie<K, Supplier<V>> trie = built;
        return trie != null ? trie : build();
    }

    private synchronized HashTrie<K, Supplier<V>> build() {
        if (source != null) {
            built = source.get();
            source = null;
        }
        return Objects.requireNonNull(built);
    }

    private HashTrie<K, Supplier<V>> trieOf(StoreSnapshot<K, V> ofSameStore) {
        return ((TrieSnapshot<K, V>) ofSameStore).trie();
    }

    private @Nullable V valueOf(@Nullable Supplier<V> stored) {
        return stored == null ? null : stored.get();
    }

    @Override
    public @Nullable V get(K key) {
        return valueOf(trie().get(key));
    }

    @Override
    public StoreSnapshot<K, V> cleared() {
        return of(HashTrie.<K, Supplier<V>>empty());
    }

    @Override
    public StoreSnapshot<K, V> with(K key, @Nullable V value, StoreSnapshot<K, V> similar) {
        if (Objects.equals(value, similar.get(key))) {
            return of(trie().withValueFrom(trieOf(similar), key));
        }
        return of(trie().with(key, value == null ? null : () -> value));
    }

    @Override
    public @Nullable KeyChange<K, V> nextDifference(StoreSnapshot<K, V> newer, @Nullable K after) {
        K key = trie().nextDifference(trieOf(newer), after);
        return key == null ? null : KeyChange.of(key, get(key), newer.get(key));
    }

    @Override
    public void forEachDifference(StoreSnapshot<K, V> newer, HashTrie.ChangeConsumer<K, V> action) {
        trie().forEachChange(trieOf(newer), (key, ours, theirs) -> action.accept(key, valueOf(ours), valueOf(theirs)));
    }
}
