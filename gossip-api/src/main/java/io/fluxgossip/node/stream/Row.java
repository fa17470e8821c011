package io.fluxgossip.node.stream;

import io.fluxgossip.node.stream.EncodedValue.Use;

/**
 * A row of {@link Rows} whose value may be encoded. Operators pass it on as it is, and decode the value only if they
 * need it.
 */
public final class Row<K, V> {

    private final K key;

    /** The value, or an {@link EncodedValue}. */
    private final Object held;

    private Row(K key, Object held) {
        this.key = key;
        this.held = held;
    }

    @SuppressWarnings("unchecked") // a tree has only the keys of its rows
    static <K, V> Row<K, V> of(Object key, Object held) {
        return new Row<>((K) key, held);
    }

    public K key() {
        return key;
    }

    Object held() {
        return held;
    }

    /** Returns the value for a function that needs it once. Each call may return another object. */
    public V peek() {
        return EncodedValue.valueOf(held, Use.PASSING);
    }

    /** Returns the object that all callers get for as long as one of them keeps it. */
    public V value() {
        return EncodedValue.valueOf(held, Use.SHARED);
    }
}
