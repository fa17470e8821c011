package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.KeyChange;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

/**
 * The {@link ChangeLog}s for parts of one topic: for a set of keys, or for a key prefix. With them, a subscriber
 * that watches a few keys is not woken by changes of other keys. Subscribers of the same part share a log, which
 * exists as long as one of them is subscribed.
 *
 * <p>Two indexes lead from a changed key to its logs. One maps keys to logs. The other lists the lengths of all
 * watched prefixes: the changed key is cut to each of these lengths, and the log of that prefix is notified if there
 * is one. The maps are modified under the lock of this object, and read without it.
 */
public final class PartialLogs {

    private final Function<Part, PartLog> logFactory;

    private final Map<Part, SharedLog> logs = new ConcurrentHashMap<>();

    /** The logs of {@link Part.Keys} by each of these keys. */
    private final Map<Bytes, Set<SharedLog>> logsByKey = new ConcurrentHashMap<>();

    /** The number of logs of {@link Part.Prefix} for each length of a prefix, in bytes. */
    private final NavigableMap<Integer, Integer> logCountByPrefixLength = new ConcurrentSkipListMap<>();

    private volatile boolean ended;

    /** A selection of the encoded keys of a topic. */
    public sealed interface Part {
        /** These keys. */
        record Keys(Set<Bytes> keys) implements Part {}

        /** All keys that begin with these bytes. */
        record Prefix(Bytes prefix) implements Part {}
    }

    /**
     * The log of a part.
     *
     * @param onChange receives each change of the part before the log does
     */
    public record PartLog(ChangeLog<Bytes, Entry> log, Consumer<KeyChange<Bytes, Entry>> onChange) {}

    /** A log with the number of its subscribers. */
    private static final class SharedLog {
        private final ChangeLog<Bytes, Entry> log;
        private final Consumer<KeyChange<Bytes, Entry>> onChange;
        private int referenceCount;

        SharedLog(PartLog created) {
            this.log = created.log;
            this.onChange = created.onChange;
        }

        void append(LoggedChange<Bytes, Entry> logged) {
            onChange.accept(logged.change());
            log.append(logged);
        }
    }

    public PartialLogs(Function<Part, PartLog> logFactory) {
        this.logFactory = logFactory;
    }

    /** Emits the changes of a part of the topic. */
    public <T> Flux<T> flux(Part part, Function<ChangeLog<Bytes, Entry>, Flux<T>> stream) {
        return Flux.using(() -> acquire(part), shared -> stream.apply(shared.log), shared -> release(part, shared));
    }

    private synchronized SharedLog acquire(Part part) {
        SharedLog shared = logs.get(part);
        if (shared == null) {
            shared = new SharedLog(logFactory.apply(part));
            logs.put(part, shared);
            addToIndex(part, shared);
        }
        shared.referenceCount++;
        if (ended) {
            shared.log.subscribers().completeStreams();
        }
        return shared;
    }

    private synchronized void release(Part part, SharedLog shared) {
        shared.referenceCount--;
        if (shared.referenceCount == 0) {
            logs.remove(part);
            removeFromIndex(part, shared);
        }
    }

    private void addToIndex(Part part, SharedLog shared) {
        switch (part) {
            case Part.Keys(Set<Bytes> keys) ->
                keys.forEach(key -> logsByKey
                        .computeIfAbsent(key, _ -> ConcurrentHashMap.newKeySet())
                        .add(shared));
            case Part.Prefix(Bytes prefix) -> logCountByPrefixLength.merge(prefix.size(), 1, Integer::sum);
        }
    }

    private void removeFromIndex(Part part, SharedLog shared) {
        switch (part) {
            case Part.Keys(Set<Bytes> keys) ->
                keys.forEach(key -> logsByKey.computeIfPresent(key, (_, logsOfKey) -> {
                    logsOfKey.remove(shared);
                    return logsOfKey.isEmpty() ? null : logsOfKey;
                }));
            case Part.Prefix(Bytes prefix) ->
                logCountByPrefixLength.computeIfPresent(prefix.size(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    /**
     * Appends a change to the logs of its key. Called by one thread at a time, after the store has changed. The
     * cost grows with the number of different prefix lengths, but not with the number of other logs.
     */
    public void append(LoggedChange<Bytes, Entry> logged) {
        if (logs.isEmpty()) {
            return;
        }
        Bytes key = logged.change().key();
        logsByKey.getOrDefault(key, Set.of()).forEach(shared -> shared.append(logged));
        for (int length : logCountByPrefixLength.headMap(key.size(), true).keySet()) {
            SharedLog shared = logs.get(new Part.Prefix(key.first(length)));
            if (shared != null) {
                shared.append(logged);
            }
        }
    }

    boolean isEmpty() {
        return logs.isEmpty();
    }

    int subscriberCount() {
        return logs().mapToInt(log -> log.subscribers().size()).sum();
    }

    private Stream<ChangeLog<Bytes, Entry>> logs() {
        return logs.values().stream().map(shared -> shared.log);
    }

    void notifyAllChanged() {
        logs().forEach(log -> log.subscribers().notifyChanged());
    }

    /** Completes the streams of all logs, also of those that are created later. */
    synchronized void completeStreams() {
        ended = true;
        logs().toList().forEach(log -> log.subscribers().completeStreams());
    }
}
