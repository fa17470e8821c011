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
import reactor.core.scheduler.Scheduler;

/** The streams of changes and values of one topic. */
public final class ChangeStreams<K, V> {

    /** Values that others have deleted and forgotten since, as far as it is remembered. */
    private static final int MAX_DROPPED_VERSIONS = 1_024;

    private static final Function<Update, Bytes> KEY = Update::key;
    private static final ChangeFeed.Previous<Update, Entry> SHOWN_BEFORE = ChangeStreams::shownBefore;

    private final Store store;
    private final EntryCodec<K, V> codec;
    private final ChangeFeed<Bytes, Entry> keys;
    private final PartialFeeds parts;
    private final Consumer<Runnable> inputs;
    private final SubscribersByKey values;

    /** Subscribers that need to know what keys had before they changed. */
    private final AtomicInteger beginners = new AtomicInteger();

    private final Set<Version> dropped =
            Collections.synchronizedSet(Collections.newSetFromMap(new RecentMap<>(MAX_DROPPED_VERSIONS)));

    /** @param isCostly whether it takes long to read the store, so that the loop must not */
    public ChangeStreams(Store store, EntryCodec<K, V> codec, boolean isCostly, Loop loop) {
        Scheduler timers = loop.timers();
        Scheduler delivery = loop.delivery();
        this.inputs = loop::run;
        this.store = store;
        this.codec = codec;
        Function<Supplier<Iterator<Bytes>>, ChangeFeed<Bytes, Entry>> feedOf =
                some -> new ChangeFeed<>(isCostly, timers, delivery, some, this::shown, beginners);
        this.keys = feedOf.apply(store::keys);
        this.parts = new PartialFeeds(store::keys, feedOf);
        this.values = new SubscribersByKey(timers, delivery);
    }

    /** The entry if readers see a value; null otherwise. */
    public @Nullable Entry shown(Bytes key) {
        Entry entry = store.get(key);
        return entry == null || !entry.isShown() ? null : entry;
    }

    public Flux<Change<K, V>> changes() {
        return keys.flux(view(false));
    }

    /** One subscriber's changes, of all keys or of a part. */
    private ChangeFeed.View<Bytes, Entry, Change<K, V>> view(boolean updatesOnly) {
        return (subscriber, feed) -> new Changes<>(
                subscriber, feed, store, codec, dropped::contains, updatesOnly ? new StartingState<>(inputs) : null);
    }

    /** See {@link Topic#changes(Watch)}. */
    public Flux<Change<K, V>> changes(Watch<K> selected) {
        WatchParts<K> watch = WatchParts.of(selected);
        ChangeFeed.View<Bytes, Entry, Change<K, V>> view = view(watch.updatesOnly());
        return Flux.defer(
                        () -> partOf(watch).map(part -> parts.flux(part, view)).orElseGet(() -> keys.flux(view)))
                .filter(change -> isWanted(watch, change));
    }

    /** Empty if each key has to be looked at. */
    private Optional<Part> partOf(WatchParts<K> watch) {
        if (!watch.keys().isEmpty()) {
            return Optional.of(
                    new Part.Keys(watch.keys().stream().map(codec::encodeKey).collect(Collectors.toUnmodifiableSet())));
        }
        return codec.parts().keys() == Codec.utf8()
                ? watch.prefix().map(Bytes::utf8).map(Part.Prefix::new)
                : Optional.empty();
    }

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
            return values.flux(bytes, (subscriber, others) -> new Values<>(subscriber, others, bytes, store, codec));
        });
    }

    /** Notifies the subscribers of these keys. Called within the loop, when the store shows the updates. */
    public void changed(List<Update> updates) {
        for (int i = 0; i < updates.size(); i++) {
            Update update = updates.get(i);
            Entry previous = update.previous();
            if (update.dropped() && previous != null) {
                dropped.add(previous.version());
            }
        }
        keys.changed(updates, KEY, SHOWN_BEFORE);
        for (int i = 0; i < updates.size(); i++) {
            Update update = updates.get(i);
            parts.changed(update);
            values.changed(update.key());
        }
    }

    static @Nullable Entry shownBefore(Update update) {
        Entry previous = update.previous();
        return previous == null || !previous.isShown() ? null : previous;
    }

    /** Whether updates have to say what keys had before. */
    public boolean needsPrevious() {
        return beginners.get() > 0;
    }

    /** Subscribers get what is there, and complete. */
    public void end() {
        keys.end();
        parts.end();
        values.end();
    }

    public int subscribers() {
        return keys.subscribers().size() + parts.subscribers() + values.size();
    }

    public long conflated() {
        return keys.conflated();
    }
}
