package io.fluxgossip.node.stream;

import io.fluxgossip.codec.SameContent;
import io.fluxgossip.internal.ImmutableRows;
import io.fluxgossip.node.stream.EncodedValue.Use;
import io.fluxgossip.protocol.table.HashTrie;
import java.io.Serializable;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A persistent (immutable, structurally shared) map of the application's keys and values. It holds the states of topics
 * and the results of views, whose entries are called <i>rows</i>. A modified copy, and the difference to an earlier
 * copy, cost time in proportion to the change. Keys and values are never null, and keys need {@code equals} and {@code
 * hashCode} only.
 *
 * <p>A value may be held as an {@link EncodedValue}, which the methods of {@link Map} decode.
 */
@SuppressWarnings("ReferenceEquality") // the same object needs no comparison
public final class Rows<K, V> extends AbstractMap<K, V>
        implements Serializable, ImmutableRows, SameContent.ComparesItself {

    private final transient RowTree tree;

    /** Receives a row that has changed. Null stands for no row. */
    @FunctionalInterface
    public interface RowConsumer<K, V> {
        void accept(K key, @Nullable Row<K, V> before, @Nullable Row<K, V> after);
    }

    private Rows(RowTree tree) {
        this.tree = tree;
    }

    public static <K, V> Rows<K, V> empty() {
        return new Rows<>(RowTree.EMPTY);
    }

    /** Returns this map with another value for a key, or without the key if the value is null. */
    public Rows<K, V> with(K key, @Nullable V value) {
        return withHeld(key, value);
    }

    /** Works like {@link #with}, but returns this map if the present value has the {@link SameContent}. */
    public Rows<K, V> withIfChanged(K key, @Nullable V value) {
        int hash = RowTree.hashOf(key);
        Object before = tree.get(hash, key);
        return SameContent.test(valueOf(before, Use.PASSING), value)
                ? this
                : new Rows<>(tree.with(hash, key, value, 0));
    }

    /** Works like {@link #with} for the row of another map, whose value stays encoded if it is. */
    public Rows<K, V> withRow(K key, @Nullable Row<K, ? extends V> row) {
        return withHeld(key, row == null ? null : row.held());
    }

    Rows<K, V> withHeld(K key, @Nullable Object held) {
        int hash = RowTree.hashOf(key);
        return tree.get(hash, key) == held ? this : new Rows<>(tree.with(hash, key, held, 0));
    }

    @Nullable
    Object heldFor(@Nullable Object key) {
        return key == null ? null : tree.get(RowTree.hashOf(key), key);
    }

    /** Returns the row of a key without decoding its value; null if there is none. */
    public @Nullable Row<K, V> rowOf(K key) {
        return rowOf(key, heldFor(key));
    }

    private @Nullable Row<K, V> rowOf(Object key, @Nullable Object held) {
        return held == null ? null : Row.of(key, held);
    }

    private @Nullable V valueOf(@Nullable Object held, Use use) {
        return held == null ? null : EncodedValue.<V>valueOf(held, use);
    }

    /**
     * Returns the first part of this map in the order of hashes.
     *
     * @param share the part of all hashes, from 0 to 1
     */
    public Rows<K, V> head(double share) {
        return share >= 1 ? this : new Rows<>(tree.below((int) (long) (share * (1L << Integer.SIZE)), 0));
    }

    /** Passes each row that was added, removed, or has another content than in an earlier map to the consumer. */
    public void forEachChangeSince(Rows<K, V> earlier, HashTrie.ChangeConsumer<K, V> consumer) {
        forEachReplacedSince(earlier, (key, before, after) -> {
            V oldValue = before == null ? null : before.value();
            V newValue = after == null ? null : after.value();
            if (!SameContent.test(oldValue, newValue)) {
                consumer.accept(key, oldValue, newValue);
            }
        });
    }

    /** Passes on each row that may have another content than in an earlier map. No value is decoded. */
    @SuppressWarnings("unchecked") // the tree has only keys of this map
    public void forEachReplacedSince(Rows<K, V> earlier, RowConsumer<K, V> consumer) {
        earlier.tree.forEachChange(
                tree, 0, (key, before, after) -> consumer.accept((K) key, rowOf(key, before), rowOf(key, after)));
    }

    /** Returns whether a key may have another content than in an earlier map. No value is decoded. */
    public boolean isReplacedSince(Rows<K, V> earlier, K key) {
        return heldFor(key) != earlier.heldFor(key);
    }

    /** Returns whether both maps have the same keys, with values of the {@link SameContent}. */
    @Override
    public boolean hasSameContentAs(Object other) {
        return other instanceof Rows<?, ?> rows && allRowsMatch(rows, SameContent::test);
    }

    /** Each subscriber of a view makes the same comparison, so they share what it decodes. */
    private boolean allRowsMatch(Rows<?, ?> other, BiPredicate<@Nullable Object, @Nullable Object> match) {
        boolean[] allMatch = {other.size() == size()};
        if (allMatch[0]) {
            other.tree.forEachChange(
                    tree,
                    0,
                    (_, before, after) -> allMatch[0] =
                            allMatch[0] && match.test(valueOf(before, Use.SHARED), valueOf(after, Use.SHARED)));
        }
        return allMatch[0];
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        return valueOf(heldFor(key), Use.REPEATED);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return heldFor(key) != null;
    }

    @Override
    public int size() {
        return tree.size();
    }

    @Override
    public Set<K> keySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<K> iterator() {
                return tree.<K, V>rows().map(Row::key).iterator();
            }

            @Override
            public boolean contains(@Nullable Object key) {
                return containsKey(key);
            }

            @Override
            public int size() {
                return tree.size();
            }
        };
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<K, V>> iterator() {
                return tree.<K, V>rows()
                        .map(row -> Map.entry(row.key(), EncodedValue.<V>valueOf(row.held(), Use.REPEATED)))
                        .iterator();
            }

            @Override
            public int size() {
                return tree.size();
            }
        };
    }

    /** Compares like any map, but skips the parts that two maps of this class share. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Rows<?, ?> rows ? allRowsMatch(rows, Objects::equals) : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }

    /** Replaces this map by an ordinary one in Java serialization. */
    private Object writeReplace() {
        return Collections.unmodifiableMap(new HashMap<>(this));
    }
}
