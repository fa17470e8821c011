package io.fluxgossip.protocol.context;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The change of one key of a store, with its values before and afterwards. Null stands for no value. */
public interface KeyChange<K, V> {

    K key();

    @Nullable
    V previous();

    @Nullable
    V entry();

    /**
     * Returns a source of the new value that does not retain the previous one, and does not compute the value yet; null
     * if readers see no value.
     */
    default @Nullable Supplier<V> shownEntry() {
        V value = entry();
        return value == null ? null : () -> value;
    }

    /** Returns the size of the previous value, which this object keeps in memory; 0 if it is negligible. */
    default int retainedBytes() {
        return 0;
    }

    static <K, V> KeyChange<K, V> of(K key, @Nullable V previous, @Nullable V entry) {
        return new Plain<>(key, previous, entry);
    }

    /** A change that no update of a replica stands behind. */
    record Plain<K, V>(
            K key, @Nullable V previous, @Nullable V entry) implements KeyChange<K, V> {}
}
