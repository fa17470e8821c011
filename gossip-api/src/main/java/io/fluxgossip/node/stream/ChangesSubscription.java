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
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;

/**
 * The subscription of one subscriber of {@link Topic#changes()}. {@link KeyedSubscription} finds the keys whose
 * entry differs from the one that the subscriber received last, and this class decodes each difference into a
 * {@link Change}.
 */
final class ChangesSubscription<K, V> extends KeyedSubscription<Bytes, Entry, Change<K, V>> {

    private final Store store;
    private final EntryCodec<K, V> codec;
    private final Predicate<Version> isDropped;
    private final Predicate<Bytes> isDeleted;
    private final Predicate<? super K> isWanted;
    private final BooleanSupplier isReady;

    /**
     * Creates the subscription.
     *
     * @param isDropped tests whether the value with a version was removed because the other members had deleted it and
     *     purged the tombstone
     * @param isDeleted tests whether a key has lately lost its value by a delete
     * @param isWanted selects the keys, before any value is decoded
     * @param isReady tests whether the topic is ready
     * @param updatesOnly whether the subscriber skips the existing entries
     */
    ChangesSubscription(
            CoreSubscriber<? super Change<K, V>> subscriber,
            ChangeLog<Bytes, Entry> log,
            Store store,
            EntryCodec<K, V> codec,
            Predicate<Version> isDropped,
            Predicate<Bytes> isDeleted,
            Predicate<? super K> isWanted,
            BooleanSupplier isReady,
            boolean updatesOnly) {
        super(subscriber, log, updatesOnly);
        this.isDropped = isDropped;
        this.isDeleted = isDeleted;
        this.isWanted = isWanted;
        this.isReady = isReady;
        this.store = store;
        this.codec = codec;
    }

    /** Returns null if the key cannot be decoded or is not wanted, or if only the lifetime of the value has changed. */
    @Override
    @Nullable
    public Change<K, V> toElement(Bytes encodedKey, @Nullable Entry before, @Nullable Entry current) {
        boolean isValueUnchanged = before != null
                && current != null
                && before.isSameWriteAs(current)
                && Objects.equals(before.value(), current.value());
        if (isValueUnchanged) {
            return null;
        }
        K key = codec.decodeKeyIfReadable(encodedKey);
        if (key == null || !isWanted.test(key)) {
            return null;
        }
        V previous = before == null ? null : codec.decodeValueIfReadable(before);
        if (current != null) {
            return toPut(key, previous, before, current);
        }
        return before == null ? null : toRemoved(key, previous, before);
    }

    private Change<K, V> toPut(K key, @Nullable V previous, @Nullable Entry before, Entry current) {
        V value = codec.decodeValueIfReadable(current);
        return value != null
                ? new Change.Put<>(key, value, previous, current.version(), isConcurrent(before, current))
                : new Change.Unreadable<>(key, Objects.requireNonNull(current.value()), previous, current.version());
    }

    /** Returns whether the writer of the current entry did not know the one that it replaces. */
    private static boolean isConcurrent(@Nullable Entry before, Entry current) {
        return before != null && !before.isSameWriteAs(current) && current.isConcurrentWith(before);
    }

    /**
     * Creates the change for a key that has lost its value. Its version and cause are those of the tombstone or ended
     * entry in the store. If that has been purged or overwritten meanwhile, they are derived from the removed entry.
     */
    private Change<K, V> toRemoved(K key, @Nullable V previous, Entry before) {
        Entry stored = store.get(before.key());
        Entry last = stored != null && !stored.isShown() ? stored : before;
        return new Change.Removed<>(key, previous, last.version(), causeOf(last, before));
    }

    private Change.Cause causeOf(Entry last, Entry before) {
        if (isDropped.test(before.version())) {
            return Change.Cause.DROPPED;
        }
        Lease lease = last.lease();
        if (lease == null || (last.isShown() && isDeleted.test(last.key()))) {
            return Change.Cause.DELETED;
        }
        boolean isOwnerGone =
                lease.owned() && (lease.hidden() || !lease.isTimed()); // without a time to live it cannot expire
        return isOwnerGone ? Change.Cause.OWNER_GONE : Change.Cause.EXPIRED;
    }

    @Override
    protected boolean isSourceReady() {
        return isReady.getAsBoolean();
    }

    @Override
    public Change<K, V> caughtUpElement() {
        return new Change.CaughtUp<>();
    }
}
