package io.fluxgossip.node.stream;

import io.fluxgossip.Change;
import io.fluxgossip.Topic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.protocol.store.Store;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;

/** A subscription to {@link Topic#changes()}. */
final class Changes<K, V> extends KeyedSubscription<Bytes, Entry, Change<K, V>> {

    private final Store store;
    private final EntryCodec<K, V> codec;
    private final Predicate<Version> dropped;

    /**
     * One subscriber.
     *
     * @param dropped whether a value has ended because of a delete that the other nodes have forgotten
     * @param beginning of a subscriber that does not receive the present values; null for others
     */
    Changes(
            CoreSubscriber<? super Change<K, V>> subscriber,
            ChangeFeed<Bytes, Entry> feed,
            Store store,
            EntryCodec<K, V> codec,
            Predicate<Version> dropped,
            @Nullable StartingState<Bytes, Entry> beginning) {
        super(subscriber, feed, beginning);
        this.dropped = dropped;
        this.store = store;
        this.codec = codec;
    }

    /** Returns null if the key cannot be decoded, or if only the lifetime of the value has changed. */
    @Override
    @Nullable
    public Change<K, V> event(Bytes bytes, @Nullable Entry before, @Nullable Entry now) {
        if (before != null && now != null && before.isSameWriteAs(now) && Objects.equals(before.value(), now.value())) {
            return null;
        }
        K key = codec.keyIfReadable(bytes);
        if (key == null) {
            return null;
        }
        V previous = before == null ? null : codec.valueIfReadable(before);
        if (now != null) {
            return put(key, previous, before, now);
        }
        return before == null ? null : removed(key, previous, before);
    }

    private Change<K, V> put(K key, @Nullable V previous, @Nullable Entry before, Entry now) {
        V value = codec.valueIfReadable(now);
        return value != null
                ? new Change.Put<>(key, value, previous, now.version(), isConcurrent(before, now))
                : new Change.Unreadable<>(key, Objects.requireNonNull(now.value()), previous, now.version());
    }

    private static boolean isConcurrent(@Nullable Entry before, Entry now) {
        return before != null && !before.isSameWriteAs(now) && now.isConcurrentWith(before);
    }

    /** With the version of the delete, unless that is forgotten or replaced by now. */
    private Change<K, V> removed(K key, @Nullable V previous, Entry before) {
        Entry now = store.get(before.key());
        Entry end = now != null && !now.isShown() ? now : before;
        return new Change.Removed<>(key, previous, end.version(), causeOf(end, before));
    }

    private Change.Cause causeOf(Entry end, Entry before) {
        if (dropped.test(before.version())) {
            return Change.Cause.DROPPED;
        }
        Lease lease = end.lease();
        if (lease == null) {
            return Change.Cause.DELETED;
        }
        return lease.orphaned() || !lease.isTimed() ? Change.Cause.OWNER_GONE : Change.Cause.EXPIRED;
    }

    @Override
    public Change<K, V> caughtUp() {
        return new Change.CaughtUp<>();
    }
}
