package io.fluxgossip.protocol.context;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** A map from keys to sets of values in the order of their insertion. A key without values is removed. */
public final class SetMultimap<K, V> {

    private final Map<K, Set<V>> sets;

    public SetMultimap() {
        this(new LinkedHashMap<>(2));
    }

    /** Creates a multimap that stores its sets in this empty map, which determines the order of the keys. */
    public SetMultimap(Map<K, Set<V>> sets) {
        this.sets = sets;
    }

    public void add(K key, V value) {
        sets.computeIfAbsent(key, absent -> new LinkedHashSet<>(2)).add(value);
    }

    public void remove(K key, V value) {
        Set<V> values = sets.get(key);
        if (values != null) {
            values.remove(value);
            if (values.isEmpty()) {
                sets.remove(key);
            }
        }
    }

    /** Removes a key, and returns its values. */
    public Set<V> removeAll(K key) {
        return Objects.requireNonNullElse(sets.remove(key), Set.of());
    }

    /** Returns the values of a key, which the caller must not modify. */
    public Set<V> get(K key) {
        return sets.getOrDefault(key, Set.of());
    }

    public Set<K> keys() {
        return sets.keySet();
    }

    public Stream<V> values() {
        return sets.values().stream().flatMap(Set::stream);
    }

    public boolean isEmpty() {
        return sets.isEmpty();
    }
}
