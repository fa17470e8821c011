package io.fluxgossip.node.stream;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.Watch;
import io.fluxgossip.access.WatchParts;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.loop.Delivery;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.stream.PartialFeeds.Part;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Store;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Implements the streams {@link Topic#changes()}, {@link Topic#changes(Watch)} and {@link Topic#value} for one
 * topic. Each subscriber is attached where only the keys that it watches wake it:
 *
 * <ul>
 *   <li>a subscriber of all keys to the {@link ChangeFeed} of the whole topic;
 *   <li>a subscriber of a set of keys, or of a prefix, to one of the {@link PartialFeeds};
 *   <li>a subscriber of one key's value to {@link SubscribersByKey}.
 * </ul>
 *
 * <p>An entry is <i>visible</i> if readers see a value: it is no tombstone, and its owner has not gone.
 */
public final class ChangeStreams<K, V> {

    private static final int MAX_DROPPED_VERSIONS = 1_024;

    private static final Function<Update, Bytes> KEY = Update::key;
    private static final ChangeFeed.PreviousValue<Update, Entry> PREVIOUS_VISIBLE = ChangeStreams::previousVisibleEntry;

    private final Store store;
    private final EntryCodec<K, V> codec;
    private final ChangeFeed<Bytes, Entry> allKeysFeed;
    private final PartialFeeds partialFeeds;
    private final Consumer<Runnable> runInLoop;
    private final SubscribersByKey valueSubscribers;

    /** Number of updates-only subscribers, in all feeds, whose {@link StartingState} is not settled yet. */
    private final AtomicInteger startingSubscriberCount = new AtomicInteger();

    /**
     * The versions of the latest values that were <i>dropped</i>: removed because the other members had deleted them
     * and purged the tombstones. Subscribers receive this as the cause of the removal.
     */
    private final Set<Version> droppedVersions =
            Collections.synchronizedSet(Collections.newSetFromMap(new RecentMap<>(MAX_DROPPED_VERSIONS)));

    public ChangeStreams(Store store, EntryCodec<K, V> codec, Loop loop) {
        Delivery delivery = loop.delivery();
        this.runInLoop = loop::run;
        this.store = store;
        this.codec = codec;
        Function<Supplier<Iterator<Bytes>>, ChangeFeed<Bytes, Entry>> feedFactory =
                feedKeys -> new ChangeFeed<>(delivery, feedKeys, this::visibleEntry, startingSubscriberCount);
        this.allKeysFeed = feedFactory.apply(store::keys);
        this.partialFeeds = new PartialFeeds(store::keys, feedFactory);
        this.valueSubscribers = new SubscribersByKey(delivery);
    }

    /** Returns the entry of a key if it is visible; null otherwise. */
    public @Nullable Entry visibleEntry(Bytes key) {
        Entry entry = store.get(key);
        return entry == null || !entry.isShown() ? null : entry;
    }

    public Flux<Change<K, V>> changes() {
        return allKeysFeed.flux(subscriptionFactory(/* updatesOnly= */ false));
    }

    /** Emits the encoded keys whose visible entry changes after the subscription. */
    public Flux<Bytes> changedKeys() {
        return allKeysFeed.flux((subscriber, feed) ->
                new KeyedSubscription<Bytes, Entry, Bytes>(subscriber, feed, new StartingState<>(runInLoop)) {
                    @Override
                    public Bytes toElement(Bytes key, @Nullable Entry before, @Nullable Entry current) {
                        return key;
                    }
                });
    }

    /** @param updatesOnly whether the subscriber skips the entries that exist when it subscribes */
    private ChangeFeed.SubscriptionFactory<Bytes, Entry, Change<K, V>> subscriptionFactory(boolean updatesOnly) {
        return (subscriber, feed) -> new ChangesSubscription<>(
                subscriber,
                feed,
                store,
                codec,
                droppedVersions::contains,
                updatesOnly ? new StartingState<>(runInLoop) : null);
    }

    /** Emits the changes of the keys that a watch selects; see {@link Topic#changes(Watch)}. */
    public Flux<Change<K, V>> changes(Watch<K> selected) {
        WatchParts<K> watch = WatchParts.of(selected);
        ChangeFeed.SubscriptionFactory<Bytes, Entry, Change<K, V>> factory = subscriptionFactory(watch.updatesOnly());
        return Flux.defer(() -> partOf(watch)
                        .map(part -> partialFeeds.flux(part, factory))
                        .orElseGet(() -> allKeysFeed.flux(factory)))
                .filter(change -> isWanted(watch, change));
    }

    /**
     * Returns the part of the topic that a watch selects, in terms of encoded keys. Empty if the watch cannot be
     * expressed that way, so that the changes of all keys have to be decoded and filtered.
     */
    private Optional<Part> partOf(WatchParts<K> watch) {
        if (!watch.keys().isEmpty()) {
            return Optional.of(
                    new Part.Keys(watch.keys().stream().map(codec::encodeKey).collect(Collectors.toUnmodifiableSet())));
        }
        boolean hasUtf8Keys = codec.parts().keys() == Codec.utf8();
        return hasUtf8Keys ? watch.prefix().map(Bytes::utf8).map(Part.Prefix::new) : Optional.empty();
    }

    /** Returns whether a watch selects the key of a change. The caught-up marker has no key, and always passes. */
    private static <K> boolean isWanted(WatchParts<K> watch, Change<K, ?> change) {
        if (change instanceof Change.Put<K, ?> put) {
            return watch.isWanted().test(put.key());
        }
        if (change instanceof Change.Removed<K, ?> removed) {
            return watch.isWanted().test(removed.key());
        }
        return !(change instanceof Change.Unreadable<K, ?> unreadable)
                || watch.isWanted().test(unreadable.key());
    }

    public Flux<Optional<V>> value(K key) {
        return Flux.defer(() -> {
            Bytes bytes = codec.encodeKey(key);
            return valueSubscribers.flux(
                    bytes, (subscriber, source) -> new KeyValueSubscription<>(subscriber, source, bytes, store, codec));
        });
    }

    /** Notifies the subscribers of the updated keys. Called when the store contains the updates. */
    public void changed(List<Update> updates) {
        for (int i = 0; i < updates.size(); i++) {
            Update update = updates.get(i);
            Entry previous = update.previous();
            if (update.dropped() && previous != null) {
                droppedVersions.add(previous.version());
            }
        }
        allKeysFeed.changed(updates, KEY, PREVIOUS_VISIBLE);
        for (int i = 0; i < updates.size(); i++) {
            Update update = updates.get(i);
            partialFeeds.changed(update);
            valueSubscribers.notifyChanged(update.key());
        }
    }

    /** Returns the entry that an update has replaced if it was visible; null otherwise. */
    static @Nullable Entry previousVisibleEntry(Update update) {
        Entry previous = update.previous();
        return previous == null || !previous.isShown() ? null : previous;
    }

    /** Returns whether a subscriber needs the previous entries in the updates that are passed to {@link #changed}. */
    public boolean needsPreviousValues() {
        return startingSubscriberCount.get() > 0;
    }

    /** Completes all streams, after their subscribers have received the remaining changes. */
    public void completeStreams() {
        allKeysFeed.completeStreams();
        partialFeeds.completeStreams();
        valueSubscribers.completeStreams();
    }

    public int subscriberCount() {
        return allKeysFeed.subscribers().size() + partialFeeds.subscriberCount() + valueSubscribers.size();
    }

    /** Returns the number of changes that the subscribers of the whole topic have skipped; see {@link ChangeFeed}. */
    public long conflatedCount() {
        return allKeysFeed.conflatedCount();
    }
}
