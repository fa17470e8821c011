package io.fluxgossip.protocol.context;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A map that is empty or has one entry most of the time, and then needs little memory. It keeps the order of insertion.
 */
public final class SparseMap<K, V> extends AbstractMap<K, V> {

    /** The entry of a map that never had two. */
    private @Nullable Entry<K, V> only;

    /** Holds all entries once the map has had two at a time; null until then. */
    private @Nullable Map<K, V> many;

    @Override
    public @Nullable V put(K key, V value) {
        if (many != null) {
            return many.put(key, value);
        }
        if (only == null) {
            only = new SimpleEntry<>(key, value);
            return null;
        }
        if (only.getKey().equals(key)) {
            return only.setValue(value);
        }
        many = new LinkedHashMap<>(this);
        only = null;
        return many.put(key, value);
    }

    @Override
    public @Nullable V get(Object key) {
        if (many != null) {
            return many.get(key);
        }
        return only != null && only.getKey().equals(key) ? only.getValue() : null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public @Nullable V remove(Object key) {
        if (many != null) {
            return many.remove(key);
        }
        V before = get(key);
        if (before != null) {
            only = null;
        }
        return before;
    }

    @Override
    public int size() {
        if (many != null) {
            return many.size();
        }
        return only == null ? 0 : 1;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return many != null ? many.entrySet() : new AtMostOne();
    }

    /** The entries of a map that never had two. */
    private final class AtMostOne extends AbstractSet<Entry<K, V>> {

        @Override
        public int size() {
            return SparseMap.this.size();
        }

        @Override
        public Iterator<Entry<K, V>> iterator() {
            return new Iterator<>() {
                private @Nullable Entry<K, V> next = only;

                @Override
                public boolean hasNext() {
                    return next != null;
                }

                @Override
                public Entry<K, V> next() {
                    Entry<K, V> entry = next;
                    if (entry == null) {
                        throw new NoSuchElementException();
                    }
                    next = null;
                    return entry;
                }

                @Override
                public void remove() {
                    only = null;
                }
            };
        }
    }
}
