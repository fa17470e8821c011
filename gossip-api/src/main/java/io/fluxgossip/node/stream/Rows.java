package io.fluxgossip.node.stream;

import io.fluxgossip.codec.SameContent;
import io.fluxgossip.protocol.table.HashTrie;
import java.io.Serializable;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A persistent (immutable, structurally shared) map of decoded keys and values. It holds the states of topics and the
 * results of views, whose entries are called <i>rows</i>. A modified copy, and the difference to an earlier copy, cost
 * time in proportion to the change. Keys and values are never null.
 *
 * <p>Keys need {@code equals} and {@code hashCode} only: the underlying {@link HashTrie} maps each hash code to the
 * <i>chain</i> of the rows that have it, an array in which keys and values alternate. Chains of 30 rows are normal if
 * keys are records of small numbers, so a row keeps its place in its chain, and two chains are compared in one pass.
 */
@SuppressWarnings("ReferenceEquality") // the same object needs no comparison
public final class Rows<K, V> extends AbstractMap<K, V> implements Serializable, SameContent.ComparesItself {

    private static final Object[] NO_ROWS = {};

    private final transient HashTrie<Integer, Object[]> byHash;
    private final transient int size;

    private Rows(HashTrie<Integer, Object[]> byHash, int size) {
        this.byHash = byHash;
        this.size = size;
    }

    public static <K, V> Rows<K, V> empty() {
        return new Rows<>(HashTrie.<Integer, Object[]>empty(), 0);
    }

    /** Returns this map with another value for a key, or without the key if the value is null. */
    public Rows<K, V> with(K key, @Nullable V value) {
        return with(key, value, /* comparesContent= */ false);
    }

    /** Works like {@link #with}, but returns this map if the present value has the {@link SameContent}. */
    public Rows<K, V> withIfChanged(K key, @Nullable V value) {
        return with(key, value, /* comparesContent= */ true);
    }

    private Rows<K, V> with(K key, @Nullable V value, boolean comparesContent) {
        Integer hash = key.hashCode();
        Object[] chain = Objects.requireNonNullElse(byHash.get(hash), NO_ROWS);
        int index = indexOf(chain, key, 0);
        V before = valueAt(chain, index);
        if (before == value || (comparesContent && SameContent.test(before, value))) {
            return this;
        }
        int added = (value == null ? 0 : 1) - (before == null ? 0 : 1);
        Object[] changed = Arrays.copyOf(chain, chain.length + 2 * added);
        if (value == null) {
            System.arraycopy(chain, index + 2, changed, index, changed.length - index);
        } else {
            changed[index] = before == null ? key : chain[index];
            changed[index + 1] = value;
        }
        return new Rows<>(byHash.with(hash, changed.length == 0 ? null : changed), size + added);
    }

    /**
     * Returns the index of a key in a chain, or the length of the chain if it is absent. It tries {@code hint} first.
     */
    private static int indexOf(Object[] chain, Object key, int hint) {
        if (hint < chain.length && chain[hint] == key) {
            return hint;
        }
        int index = 0;
        while (index < chain.length && !chain[index].equals(key)) {
            index += 2;
        }
        return index;
    }

    @SuppressWarnings("unchecked") // even places of a chain hold keys
    private K keyAt(Object[] chain, int index) {
        return (K) chain[index];
    }

    @SuppressWarnings("unchecked") // odd places of a chain hold values
    private @Nullable V valueAt(Object[] chain, int index) {
        return index < chain.length ? (V) chain[index + 1] : null;
    }

    /**
     * Returns the first part of this map in the order of hashes, to be compared with other parts only: its size is an
     * estimate.
     *
     * @param share the part of all hashes, from 0 to 1
     */
    public Rows<K, V> head(double share) {
        return share >= 1 ? this : new Rows<>(byHash.head(share), (int) (share * size));
    }

    /** Passes each row that was added, removed, or has another content than in an earlier map to the consumer. */
    public void forEachChangeSince(Rows<K, V> earlier, HashTrie.ChangeConsumer<K, V> consumer) {
        forEachReplacedSince(earlier, (key, before, after) -> {
            if (!SameContent.test(before, after)) {
                consumer.accept(key, before, after);
            }
        });
    }

    /** Passes each row whose value is another object than in an earlier map to the consumer. */
    private void forEachReplacedSince(Rows<K, V> earlier, HashTrie.ChangeConsumer<K, V> consumer) {
        earlier.byHash.forEachChange(
                byHash,
                (hash, old, current) -> compare(
                        Objects.requireNonNullElse(old, NO_ROWS),
                        Objects.requireNonNullElse(current, NO_ROWS),
                        consumer));
    }

    private void compare(Object[] old, Object[] current, HashTrie.ChangeConsumer<K, V> consumer) {
        int keptRows = 0;
        for (int index = 0; index < old.length; index += 2) {
            V after = valueAt(current, indexOf(current, old[index], 2 * keptRows));
            if (after != valueAt(old, index)) {
                consumer.accept(keyAt(old, index), valueAt(old, index), after);
            }
            keptRows += after == null ? 0 : 1;
        }
        int addedRows = current.length / 2 - keptRows;
        for (int index = current.length - 2; addedRows > 0; index -= 2) {
            if (indexOf(old, current[index], index) == old.length) {
                consumer.accept(keyAt(current, index), null, valueAt(current, index));
                addedRows--;
            }
        }
    }

    /** Returns whether both maps have the same keys, with values of the {@link SameContent}. */
    @Override
    public boolean hasSameContentAs(Object other) {
        return other instanceof Rows<?, ?> rows && allRowsMatch(rows, SameContent::test);
    }

    @SuppressWarnings("unchecked") // rows of any types can be compared
    private boolean allRowsMatch(Rows<?, ?> other, BiPredicate<@Nullable Object, @Nullable Object> match) {
        boolean[] allMatch = {other.size == size};
        if (allMatch[0]) {
            forEachReplacedSince(
                    (Rows<K, V>) other, (key, before, after) -> allMatch[0] = allMatch[0] && match.test(before, after));
        }
        return allMatch[0];
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        Object[] chain = key == null ? null : byHash.get(key.hashCode());
        return key == null || chain == null ? null : valueAt(chain, indexOf(chain, key, 0));
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<K, V>> iterator() {
                return byHash.values()
                        .<Map.Entry<K, V>>mapMulti((chain, entries) -> {
                            for (int index = 0; index < chain.length; index += 2) {
                                entries.accept(
                                        Map.entry(keyAt(chain, index), Objects.requireNonNull(valueAt(chain, index))));
                            }
                        })
                        .iterator();
            }

            @Override
            public int size() {
                return size;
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
