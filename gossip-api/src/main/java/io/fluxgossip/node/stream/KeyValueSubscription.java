package io.fluxgossip.node.stream;

import io.fluxgossip.Topic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.protocol.store.Store;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;

/**
 * The subscription of one subscriber of {@link Topic#value}. It emits the current value of one key, and then the
 * newest value after each change. An empty {@link Optional} means that the key has no readable value. The
 * first element is empty only when the topic is ready, since other members may hold a value until then.
 */
final class KeyValueSubscription<K, V> extends ConflatedSubscription<Optional<V>> {

    private final Bytes key;
    private final Store store;
    private final EntryCodec<K, V> codec;
    private final BooleanSupplier isReady;

    /** The entry that was read from the store last; null at first, and if the key had none. */
    private @Nullable Entry lastEntry;

    /** Whether the last emitted element was empty. */
    private boolean wasAbsent;

    KeyValueSubscription(
            CoreSubscriber<? super Optional<V>> subscriber,
            Subscribers source,
            Bytes key,
            Store store,
            EntryCodec<K, V> codec,
            BooleanSupplier isReady) {
        super(subscriber, source);
        this.key = key;
        this.store = store;
        this.codec = codec;
        this.isReady = isReady;
    }

    /** Returns null if the entry is unchanged, or if the key had no value before and still has none. */
    @Override
    @Nullable
    @SuppressWarnings("NullableOptional") // null is no event, empty is an absence
    public Optional<V> next() {
        boolean mayBeAbsent = lastEntry != null || isReady.getAsBoolean(); // asked first, as the value may be arriving
        Entry entry = store.get(key);
        if (!mayBeAbsent && (entry == null || !entry.isShown())) {
            return null;
        }
        if (entry != null && lastEntry != null && isUnchanged(entry, lastEntry)) {
            return null;
        }
        lastEntry = entry;
        Optional<V> value = valueOf(entry);
        boolean isRepeatedAbsence = value.isEmpty() && wasAbsent;
        wasAbsent = value.isEmpty();
        return isRepeatedAbsence ? null : value;
    }

    /**
     * Compares the values as well as the versions. In a merging topic a value can change without a new write, when one
     * of the entries that it was merged from expires.
     */
    private static boolean isUnchanged(Entry entry, Entry last) {
        return entry.isSameWriteAs(last)
                && entry.isShown() == last.isShown()
                && Objects.equals(entry.value(), last.value());
    }

    private Optional<V> valueOf(@Nullable Entry entry) {
        return entry == null || !entry.isShown()
                ? Optional.empty()
                : Optional.ofNullable(codec.decodeValueIfReadable(entry));
    }
}
