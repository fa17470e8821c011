package io.fluxgossip.node.stream;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.Watch;
import io.fluxgossip.internal.WatchParts;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.stream.PartialLogs.Part;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Store;
import io.fluxgossip.protocol.table.StoreSnapshot;
import io.fluxgossip.protocol.table.TrieSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * Implements the streams {@link Topic#changes()}, {@link Topic#changes(Watch)} and {@link Topic#value} for one
 * topic. Each subscriber is attached where only the keys that it watches wake it:
 *
 * <ul>
 *   <li>a subscriber of all keys to the {@link ChangeLog} of the whole topic;
 *   <li>a subscriber of a set of keys, or of a prefix, to one of the {@link PartialLogs};
 *   <li>a subscriber of one key's value to {@link SubscribersByKey}.
 * </ul>
 *
 * <p>An entry is <i>visible</i> if readers see a value: it is no tombstone, and its owner has not gone.
 */
public final class ChangeStreams<K, V> {

    private static final int MAX_RECENT_REMOVALS = 1_024;

    private final Store store;
    private final EntryCodec<K, V> codec;
    private final Executor afterWrites;
    private final Runnable awaitReadiness;
    private final LogBudget budget;
    private final ChangeLog<Bytes, Entry> allKeys;
    private final PartialLogs partialLogs = new PartialLogs(this::logOf);
    private final SubscribersByKey valueSubscribers;

    /** The tasks of logs that wait until the store has been loaded; null from then on. Used within the loop. */
    private @Nullable List<Runnable> untilOpened = new ArrayList<>();

    /**
     * The versions of the latest values that were <i>dropped</i>: removed because the other members had deleted them
     * and purged the tombstones. Subscribers receive this as the cause of the removal.
     */
    private final Set<Version> droppedVersions = recentRemovals();

    /**
     * The hashes of the latest keys that have lost their value by a delete. Once the tombstone has lost its key,
     * nothing else tells a subscriber that a value with an owner or a lifetime has not ended by itself.
     */
    private final Set<Long> deletedKeys = recentRemovals();

    /** Whether a value with an owner or a lifetime has changed. Until then no subscriber needs {@link #deletedKeys}. */
    private boolean hasChangedLease;

    /** Whether the topic holds what the members held, so that a missing key is known to have no value. */
    private volatile boolean isReady;

    /**
     * @param afterWrites runs a task within the loop, after the queued writes to the topic
     * @param awaitReadiness announces a subscriber that waits for {@link #onReady}
     */
    public ChangeStreams(
            Store store, EntryCodec<K, V> codec, LogBudget budget, Executor afterWrites, Runnable awaitReadiness) {
        this.awaitReadiness = awaitReadiness;
        this.store = store;
        this.codec = codec;
        this.budget = budget;
        this.afterWrites = afterWrites;
        this.allKeys = logOf(store::snapshot);
        this.valueSubscribers = new SubscribersByKey(budget.delivery());
    }

    private ChangeLog<Bytes, Entry> logOf(Supplier<StoreSnapshot<Bytes, Entry>> snapshots) {
        return new ChangeLog<>(
                new ChangeLog.Source<>(store::get, Entry::isShown, snapshots), budget, this::runWhenOpened);
    }

    private PartialLogs.PartLog logOf(Part part) {
        if (part instanceof Part.Keys keySet) {
            return new PartialLogs.PartLog(logOf(() -> snapshotOf(keySet.keys())), change -> {});
        }
        PrefixEntries entries = new PrefixEntries(store, ((Part.Prefix) part).prefix(), budget);
        return new PartialLogs.PartLog(logOf(entries::snapshot), entries::apply);
    }

    /** Copies the entries of some keys. */
    private StoreSnapshot<Bytes, Entry> snapshotOf(Set<Bytes> keys) {
        List<Entry> held =
                keys.stream().map(store::get).filter(Objects::nonNull).toList();
        return TrieSnapshot.of(held.stream(), Entry::key);
    }

    private void runWhenOpened(Runnable task) {
        afterWrites.execute(() -> {
            if (untilOpened == null) {
                task.run();
            } else {
                untilOpened.add(task);
            }
        });
    }

    /** Serves the subscribers that have waited for the topic. Its entries were loaded without changes. */
    public void onOpened() {
        List<Runnable> waiting = untilOpened;
        untilOpened = null;
        if (waiting != null) {
            waiting.forEach(budget.delivery()::runInLoop);
            valueSubscribers.notifyAllChanged();
        }
    }

    /** Serves the subscribers that wait for an absence or a {@link Change.CaughtUp}. */
    public void onReady() {
        isReady = true;
        allKeys.subscribers().notifyChanged();
        partialLogs.notifyAllChanged();
        valueSubscribers.notifyAllChanged();
    }

    /** Returns the entry of a key if it is visible; null otherwise. */
    public @Nullable Entry visibleEntry(Bytes key) {
        Entry entry = store.get(key);
        return entry == null || !entry.isShown() ? null : entry;
    }

    public Flux<Change<K, V>> changes() {
        return changesOf(allKeys, key -> true, /* updatesOnly= */ false);
    }

    /**
     * Emits the encoded keys whose visible entry changes after the subscription. Each element has all that have changed
     * since the previous one, up to a limit.
     */
    public Flux<List<Bytes>> changedKeys(int maxCount) {
        return allKeys.subscribers().flux(subscriber -> new ChangedKeys(subscriber, allKeys, maxCount));
    }

    private static final class ChangedKeys extends KeyedSubscription<Bytes, Entry, List<Bytes>> {
        private final int maxCount;

        ChangedKeys(CoreSubscriber<? super List<Bytes>> subscriber, ChangeLog<Bytes, Entry> log, int maxCount) {
            super(subscriber, log, /* updatesOnly= */ true);
            this.maxCount = maxCount;
        }

        @Override
        public List<Bytes> toElement(Bytes key, @Nullable Entry before, @Nullable Entry current) {
            return List.of(key);
        }

        @Override
        public @Nullable List<Bytes> next() {
            List<Bytes> keys = Stream.<@Nullable List<Bytes>>generate(super::next)
                    .takeWhile(Objects::nonNull)
                    .limit(maxCount)
                    .flatMap(List::stream)
                    .toList();
            return keys.isEmpty() ? null : keys;
        }
    }

    private Flux<Change<K, V>> changesOf(
            ChangeLog<Bytes, Entry> log, Predicate<? super K> isWanted, boolean updatesOnly) {
        Flux<Change<K, V>> changes = log.subscribers()
                .flux(subscriber -> new ChangesSubscription<>(
                        subscriber,
                        log,
                        store,
                        codec,
                        droppedVersions::contains,
                        key -> deletedKeys.contains(key.longHash()),
                        isWanted,
                        () -> isReady,
                        updatesOnly));
        return updatesOnly || isReady ? changes : changes.doFirst(awaitReadiness);
    }

    private static <T> Set<T> recentRemovals() {
        return Collections.synchronizedSet(Collections.newSetFromMap(new RecentMap<>(MAX_RECENT_REMOVALS)));
    }

    /** Emits the changes of the keys that a watch selects; see {@link Topic#changes(Watch)}. */
    public Flux<Change<K, V>> changes(Watch<K> selected) {
        WatchParts<K> watch = selected.parts();

        return Flux.defer(() -> partOf(watch)
                .map(part -> partialLogs.flux(part, log -> changesOf(log, watch.isWanted(), watch.updatesOnly())))
                .orElseGet(() -> changesOf(allKeys, watch.isWanted(), watch.updatesOnly())));
    }

    /**
     * Returns the part of the topic that a watch selects, in terms of encoded keys. Empty if the watch cannot be
     * expressed that way, so that the changes of all keys have to be decoded and filtered.
     */
    @SuppressWarnings("ReferenceEquality") // a built-in codec is recognized by its identity
    private Optional<Part> partOf(WatchParts<K> watch) {
        if (!watch.keys().isEmpty()) {
            return Optional.of(
                    new Part.Keys(watch.keys().stream().map(codec::encodeKey).collect(Collectors.toUnmodifiableSet())));
        }
        boolean hasUtf8Keys = codec.parts().keys() == Codec.utf8();
        return hasUtf8Keys ? watch.prefix().map(Bytes::utf8).map(Part.Prefix::new) : Optional.empty();
    }

    public Flux<Optional<V>> value(K key) {
        return Flux.defer(() -> {
            Bytes bytes = codec.encodeKey(key);
            awaitReadiness.run();
            return valueSubscribers.flux(
                    bytes,
                    (subscriber, source) ->
                            new KeyValueSubscription<>(subscriber, source, bytes, store, codec, () -> isReady));
        });
    }

    private void noteRemoval(Update update) {
        Entry previous = update.previous();
        Entry entry = update.entry();
        if (previous == null || !previous.isShown()) {
            return;
        }
        hasChangedLease |= previous.lease() != null;
        if (!hasChangedLease || (entry != null && entry.isShown())) {
            return;
        }
        if (entry == null || entry.lease() == null) {
            deletedKeys.add(update.key().longHash());
        } else {
            deletedKeys.remove(update.key().longHash());
        }
    }

    /** Notifies the subscribers of the changed keys. Called within the loop, when the store contains the changes. */
    public void changed(List<? extends KeyChange<Bytes, Entry>> changes) {
        for (int i = 0; i < changes.size(); i++) {
            KeyChange<Bytes, Entry> change = changes.get(i);
            if (change instanceof Update update && update.dropped()) {
                droppedVersions.add(Objects.requireNonNull(update.previous()).version());
            }
            if (!allKeys.isUnused() || !partialLogs.isEmpty()) {
                if (change instanceof Update update) {
                    noteRemoval(update);
                }
                LoggedChange<Bytes, Entry> logged = new LoggedChange<>(change);
                allKeys.appendSilently(logged);
                partialLogs.append(logged);
            }
            valueSubscribers.notifyChanged(change.key());
        }
        allKeys.wakeSubscribers();
    }

    /** Completes all streams, after their subscribers have received the remaining changes. */
    public void completeStreams() {
        afterWrites.execute(this::onOpened);
        allKeys.subscribers().completeStreams();
        partialLogs.completeStreams();
        valueSubscribers.completeStreams();
    }

    public int subscriberCount() {
        return allKeys.subscribers().size() + partialLogs.subscriberCount() + valueSubscribers.size();
    }

    /** Returns the number of changes that the subscribers of the whole topic have skipped; see {@link ChangeLog}. */
    public long conflatedCount() {
        return allKeys.conflatedCount();
    }
}
