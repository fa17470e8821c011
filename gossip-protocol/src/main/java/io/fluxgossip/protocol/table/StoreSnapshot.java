package io.fluxgossip.protocol.table;

import io.fluxgossip.protocol.context.KeyChange;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map with the content of a key-value store. It shares unchanged parts with the store and with the maps
 * that are derived from it, and retains no value that it does not contain. Any thread may read it.
 *
 * <p>Two snapshots of one store are compared without visiting the parts that they share. A comparison may also report
 * a key whose two values are equal, but different objects.
 */
public interface StoreSnapshot<K, V> {

    /** Returns the value of a key; null if it has none. */
    @Nullable
    V get(K key);

    /** Returns a snapshot of the same store without any key. */
    StoreSnapshot<K, V> cleared();

    /** Returns a snapshot in which a key has this value, or is removed if the value is null. */
    default StoreSnapshot<K, V> with(K key, @Nullable V value) {
        return with(key, value, cleared());
    }

    /** Works like {@link #with(Object, Object)}, and shares the parts that become equal with a similar snapshot. */
    StoreSnapshot<K, V> with(K key, @Nullable V value, StoreSnapshot<K, V> similar);

    /**
     * Returns the next key that differs in a newer snapshot; null if there is none. All snapshots of a store have
     * their keys in the same order.
     *
     * @param after the key after which the search begins; null to begin with the first one
     */
    @Nullable
    KeyChange<K, V> nextDifference(StoreSnapshot<K, V> newer, @Nullable K after);

    /** Passes each key that differs in a newer snapshot to the action, in no particular order. */
    void forEachDifference(StoreSnapshot<K, V> newer, HashTrie.ChangeConsumer<K, V> action);

    /** Estimates the bytes, without values, that the store copies for this snapshot in this many further changes. */
    default long bytesCopiedBy(long changes) {
        return 0;
    }
}
