package io.fluxgossip.protocol.table;

import io.fluxgossip.protocol.context.KeyChange;
import org.jspecify.annotations.Nullable;

/**
 * The content of a key-value store at one moment. It shares unchanged parts with the store, and any thread may read it.
 */
public interface StoreSnapshot<K, V> {

    /** Returns a copy of this content. */
    Copy<K, V> copy();

    /** Returns a copy of the same store without any key. */
    Copy<K, V> emptyCopy();

    /**
     * A copy of a store that catches up with later snapshots, in <i>passes</i> over all keys. It skips the parts that
     * it shares with a snapshot, and keeps only those that it has visited. Used by one thread at a time.
     */
    interface Copy<K, V> {

        /**
         * Adopts the next key that differs in a snapshot, and returns its change; null at the end of a pass.
         *
         * @param snapshot of the same store, and not older than any that this copy has seen
         */
        @Nullable
        KeyChange<K, V> adoptNext(StoreSnapshot<K, V> snapshot);

        /** Returns the value of a key. Valid only between two passes. */
        @Nullable
        V get(K key);
    }
}
