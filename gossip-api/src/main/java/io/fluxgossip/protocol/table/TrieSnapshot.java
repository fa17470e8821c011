package io.fluxgossip.protocol.table;

import io.fluxgossip.protocol.context.KeyChange;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that is a {@link HashTrie}.
 *
 * @param <S> the type of the values in the trie, from which those of the store are derived
 */
public final class TrieSnapshot<K extends Comparable<K>, S, V> implements StoreSnapshot<K, V> {

    private final Function<S, V> toValue;

    /** Guarded by this object. */
    private Supplier<HashTrie<K, S>> source;

    /** @param source called once, by the first reader, and released then */
    public TrieSnapshot(Supplier<HashTrie<K, S>> source, Function<S, V> toValue) {
        this.source = source;
        this.toValue = toValue;
    }

    /** Returns a snapshot of these values, which are read when they are first needed. */
    public static <K extends Comparable<K>, V> TrieSnapshot<K, V, V> of(Stream<V> values, Function<V, K> key) {
        Supplier<HashTrie<K, V>> source = () -> {
            HashTrie.Editor<K, V> all = new HashTrie.Editor<>();
            values.forEach(value -> all.set(key.apply(value), value));
            return all.build();
        };
        return new TrieSnapshot<>(source, Function.identity());
    }

    public synchronized HashTrie<K, S> trie() {
        HashTrie<K, S> trie = source.get();
        source = () -> trie;
        return trie;
    }

    @Override
    public Copy<K, V> copy() {
        return new TrieCopy<>(trie(), toValue);
    }

    @Override
    public Copy<K, V> emptyCopy() {
        return new TrieCopy<>(HashTrie.<K, S>empty(), toValue);
    }

    private static final class TrieCopy<K extends Comparable<K>, S, V> implements Copy<K, V> {
        private final Function<S, V> toValue;
        private HashTrie<K, S> content;

        /** Null between two passes. */
        private @Nullable K lastAdopted;

        TrieCopy(HashTrie<K, S> content, Function<S, V> toValue) {
            this.content = content;
            this.toValue = toValue;
        }

        @Override
        @SuppressWarnings("unchecked") // all snapshots of a store have the same type
        public @Nullable KeyChange<K, V> adoptNext(StoreSnapshot<K, V> snapshot) {
            HashTrie<K, S> newer = ((TrieSnapshot<K, S, V>) snapshot).trie();
            K key = content.nextDifference(newer, lastAdopted);
            lastAdopted = key;
            if (key == null) {
                return null;
            }
            V previous = get(key);
            content = content.withValueFrom(newer, key);
            return KeyChange.of(key, previous, get(key));
        }

        @Override
        public @Nullable V get(K key) {
            S stored = content.get(key);
            return stored == null ? null : toValue.apply(stored);
        }
    }
}
