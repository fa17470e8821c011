package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.stream.ChangeFeed.View;
import io.fluxgossip.protocol.context.Update;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import reactor.core.publisher.Flux;

/**
 * Change feeds for parts of a topic: certain keys, or a prefix. Subscribers of the same part share a feed, which exists
 * as long as one of them is subscribed.
 */
public final class PartialFeeds {

    private final Supplier<Iterator<Bytes>> keys;
    private final Function<Supplier<Iterator<Bytes>>, ChangeFeed<Bytes, Entry>> feedOf;

    /** Written with the lock; read by anyone, as the next two. */
    private final Map<Part, Shared> feeds = new ConcurrentHashMap<>();

    /** The feeds of {@link Part.Keys} by each of these keys. */
    private final Map<Bytes, Set<Shared>> byKey = new ConcurrentHashMap<>();

    /** How many feeds there are of prefixes with each length, in bytes. */
    private final NavigableMap<Integer, Integer> prefixLengths = new ConcurrentSkipListMap<>();

    private volatile boolean ended;

    /** Some keys, or all that begin so. */
    public sealed interface Part {
        /** These keys. */
        record Keys(Set<Bytes> keys) implements Part {}

        /** All keys that begin with these bytes. */
        record Prefix(Bytes prefix) implements Part {}
    }

    /** A feed, and how many use it. */
    private static final class Shared {
        private final ChangeFeed<Bytes, Entry> feed;
        private int users;

        Shared(ChangeFeed<Bytes, Entry> feed) {
            this.feed = feed;
        }
    }

    /**
     * Without any feed yet.
     *
     * @param keys all keys of the topic
     * @param feedOf makes the feed of some keys
     */
    public PartialFeeds(
            Supplier<Iterator<Bytes>> keys, Function<Supplier<Iterator<Bytes>>, ChangeFeed<Bytes, Entry>> feedOf) {
        this.keys = keys;
        this.feedOf = feedOf;
    }

    public <T> Flux<T> flux(Part part, View<Bytes, Entry, T> view) {
        return Flux.using(() -> join(part), shared -> shared.feed.flux(view), shared -> leave(part, shared));
    }

    private synchronized Shared join(Part part) {
        Shared shared = feeds.get(part);
        if (shared == null) {
            shared = new Shared(feedOf.apply(() -> keysIn(part)));
            feeds.put(part, shared);
            index(part, shared);
        }
        shared.users++;
        if (ended) {
            shared.feed.end();
        }
        return shared;
    }

    private synchronized void leave(Part part, Shared shared) {
        shared.users--;
        if (shared.users == 0) {
            feeds.remove(part);
            removeFromIndex(part, shared);
        }
    }

    private void index(Part part, Shared shared) {
        if (part instanceof Part.Keys some) {
            some.keys()
                    .forEach(key -> byKey.computeIfAbsent(key, first -> ConcurrentHashMap.newKeySet())
                            .add(shared));
        } else if (part instanceof Part.Prefix beginning) {
            prefixLengths.merge(beginning.prefix().size(), 1, Integer::sum);
        }
    }

    private void removeFromIndex(Part part, Shared shared) {
        if (part instanceof Part.Keys some) {
            some.keys()
                    .forEach(key -> byKey.computeIfPresent(key, (same, feedsOfKey) -> {
                        feedsOfKey.remove(shared);
                        return feedsOfKey.isEmpty() ? null : feedsOfKey;
                    }));
        } else if (part instanceof Part.Prefix beginning) {
            prefixLengths.computeIfPresent(beginning.prefix().size(), (length, count) -> count == 1 ? null : count - 1);
        }
    }

    private Iterator<Bytes> keysIn(Part part) {
        if (part instanceof Part.Prefix beginning) {
            Iterable<Bytes> all = keys::get;
            return StreamSupport.stream(all.spliterator(), false)
                    .filter(key -> key.startsWith(beginning.prefix()))
                    .iterator();
        }
        return ((Part.Keys) part).keys().iterator();
    }

    /**
     * By one thread at a time: this key has changed in the store. The cost does not depend on how many parts without
     * this key are watched.
     */
    public void changed(Update update) {
        if (feeds.isEmpty()) {
            return;
        }
        Bytes key = update.key();
        byKey.getOrDefault(key, Set.of()).forEach(shared -> changed(shared, update));
        for (int length : prefixLengths.headMap(key.size(), true).keySet()) {
            Shared shared = feeds.get(new Part.Prefix(key.first(length)));
            if (shared != null) {
                changed(shared, update);
            }
        }
    }

    private static void changed(Shared shared, Update update) {
        shared.feed.changed(List.of(update), Update::key, ChangeStreams::shownBefore);
    }

    int subscribers() {
        return feeds().mapToInt(feed -> feed.subscribers().size()).sum();
    }

    private Stream<ChangeFeed<Bytes, Entry>> feeds() {
        return feeds.values().stream().map(shared -> shared.feed);
    }

    synchronized void end() {
        ended = true;
        feeds().toList().forEach(ChangeFeed::end);
    }
}
