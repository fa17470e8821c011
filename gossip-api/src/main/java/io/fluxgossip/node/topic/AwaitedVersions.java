package io.fluxgossip.node.topic;

import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.store.Replica;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * The calls that wait until a write of a given version has reached this node; the first step of {@code Topic.await}. A
 * node has one instance for all topics.
 *
 * <p>A write is <i>reached</i> when this node knows it, or the watermark of its history has passed it. The watermark is
 * the timestamp up to which this node knows all writes of a history. A reached write need not have arrived: it may have
 * been superseded before it was sent. The caller learns which is the case, and {@link WriteReceipts} then waits for the
 * newer write.
 */
public final class AwaitedVersions {

    private final Loop loop;
    private final GossipCore core;

    /** The waiting calls of each history, by the timestamp of the write that they wait for. */
    private final Map<History, TreeMap<Long, Set<MonoSink<Boolean>>>> waiting = new HashMap<>();

    /** Identifies the writes of one origin to one topic. A topic that is opened again has another replica. */
    private record History(String topic, Replica replica, NodeId origin) {
        boolean hasReached(long timestamp) {
            return replica.watermark(origin) >= timestamp || replica.containsVersion(new Version(timestamp, origin));
        }
    }

    public AwaitedVersions(Loop loop, GossipCore core) {
        this.loop = loop;
        this.core = core;
    }

    /**
     * Emits within the loop when a write is reached, and fails if the node is closed before. Any thread may subscribe.
     *
     * @return true if the write itself has arrived; false if it was superseded, in which case this node may still lack
     *     the newer write
     */
    Mono<Boolean> await(String topic, Replica replica, Version version) {
        History history = new History(topic, replica, version.origin());
        return Mono.create(sink -> {
            sink.onCancel(() -> loop.run(() -> unregister(history, version, sink)));
            loop.run(() -> register(history, version, sink));
        });
    }

    private void register(History history, Version version, MonoSink<Boolean> sink) {
        assert loop.isWithin();
        if (history.hasReached(version.timestamp())) {
            sink.success(hasArrived(history, version));
        } else if (loop.isClosed()) {
            sink.error(new NodeClosedException(loop.id().toString()));
        } else {
            waiting.computeIfAbsent(history, absent -> new TreeMap<>())
                    .computeIfAbsent(version.timestamp(), absent -> new LinkedHashSet<>())
                    .add(sink);
            loop.submitInput(
                    now -> core.isOpen(history.topic()) ? core.fetch(now, history.topic(), version) : List.of());
        }
    }

    /** Returns whether this node has made the write, holds exactly that write, or has received it as an event. */
    private boolean hasArrived(History history, Version version) {
        Replica replica = history.replica();
        boolean isOwnWrite = version.origin().equals(replica.writer());
        if (isOwnWrite) {
            return true;
        }
        boolean isInReplica = !replica.holdsEvents()
                && replica.heldWrites().keyHashOf(version).isPresent();
        return isInReplica || (core.isOpen(history.topic()) && core.holds(history.topic(), version));
    }

    private void unregister(History history, Version version, MonoSink<Boolean> sink) {
        assert loop.isWithin();
        waiting.computeIfPresent(history, (same, byTimestamp) -> {
            byTimestamp.computeIfPresent(
                    version.timestamp(), (timestamp, sinks) -> sinks.remove(sink) && sinks.isEmpty() ? null : sinks);
            return byTimestamp.isEmpty() ? null : byTimestamp;
        });
    }

    /**
     * Completes the calls whose write is reached, for each history in the order of timestamps and up to the first write
     * that is not reached. Called after each turn of the loop.
     */
    public void completeReached() {
        assert loop.isWithin();
        if (waiting.isEmpty()) {
            return;
        }
        Iterator<Map.Entry<History, TreeMap<Long, Set<MonoSink<Boolean>>>>> histories =
                waiting.entrySet().iterator();
        while (histories.hasNext()) {
            Map.Entry<History, TreeMap<Long, Set<MonoSink<Boolean>>>> next = histories.next();
            History history = next.getKey();
            TreeMap<Long, Set<MonoSink<Boolean>>> sinks = next.getValue();
            while (!sinks.isEmpty() && history.hasReached(sinks.firstKey())) {
                Version version = new Version(sinks.firstKey(), history.origin());
                sinks.pollFirstEntry().getValue().forEach(sink -> sink.success(hasArrived(history, version)));
            }
            if (sinks.isEmpty()) {
                histories.remove();
            }
        }
    }

    /** Fails all waiting calls, because the node is closed. */
    public void close() {
        assert loop.isWithin();
        List<MonoSink<Boolean>> remaining = waiting.values().stream()
                .flatMap(sinks -> sinks.values().stream())
                .flatMap(Set::stream)
                .toList();
        waiting.clear();
        remaining.forEach(sink -> sink.error(new NodeClosedException(loop.id().toString())));
    }
}
