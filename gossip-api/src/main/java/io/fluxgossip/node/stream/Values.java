package io.fluxgossip.node.stream;

import io.fluxgossip.Topic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.protocol.store.Store;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;

/** A subscription to {@link Topic#value}. */
final class Values<K, V> extends ConflatedSubscription<Optional<V>> {

    private final Bytes key;
    private final Store store;
    private final EntryCodec<K, V> codec;

    /** The write whose value, or end, was emitted last; null at first, and if there was no write. */
    private @Nullable Entry told;

    private boolean toldAbsence;

    Values(
            CoreSubscriber<? super Optional<V>> subscriber,
            Subscribers source,
            Bytes key,
            Store store,
            EntryCodec<K, V> codec) {
        super(subscriber, source);
        this.key = key;
        this.store = store;
        this.codec = codec;
    }

    /** Two absences are one. */
    @Override
    @Nullable
    @SuppressWarnings("NullableOptional") // null is no event, empty is an absence
    public Optional<V> next() {
        Entry entry = store.get(key);
        if (entry != null && told != null && isKnown(entry, told)) {
            return null;
        }
        told = entry;
        Optional<V> now = valueOf(entry);
        boolean isKnownAbsence = now.isEmpty() && toldAbsence;
        toldAbsence = now.isEmpty();
        return isKnownAbsence ? null : now;
    }

    /** A merged value may change without another write, when one that it was made of is over. */
    private static boolean isKnown(Entry entry, Entry told) {
        return entry.isSameWriteAs(told)
                && entry.isShown() == told.isShown()
                && Objects.equals(entry.value(), told.value());
    }

    private Optional<V> valueOf(@Nullable Entry entry) {
        return entry == null || !entry.isShown() ? Optional.empty() : Optional.ofNullable(codec.valueIfReadable(entry));
    }
}
