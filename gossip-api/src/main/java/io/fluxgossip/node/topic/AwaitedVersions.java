package io.fluxgossip.node.topic;

import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Calls that wait until a write has arrived at this node, or its watermark has passed the write. Used within the loop.
 */
public final class AwaitedVersions {

    private final Loop loop;
    private final GossipCore core;

    /** The waiting calls, by timestamp, for each history. */
    private final Map<History, TreeMap<Long, List<MonoSink<Boolean>>>> waiting = new HashMap<>();

    private record History(String topic, Replica replica, NodeId origin) {
        /** Whether this write has arrived, or the watermark has passed it. */
        boolean hasReached(long timestamp) {
            return replica.watermark(origin) >= timestamp || replica.knows(new Version(timestamp, origin));
        }
    }

    public AwaitedVersions(Loop loop, GossipCore core) {
        this.loop = loop;
        this.core = core;
    }

    /**
     * Emits within the loop whether the write itself has arrived. If not, it was superseded, and its successor may be
     * missing.
     */
    Mono<Boolean> await(String topic, Replica replica, Version version) {
        History history = new History(topic, replica, version.origin());
        return Mono.create(sink -> {
            sink.onCancel(() -> loop.run(() -> forget(history, version, sink)));
            loop.run(() -> add(history, version, sink));
        });
    }

    private void add(History history, Version version, MonoSink<Boolean> sink) {
        if (history.hasReached(version.timestamp())) {
            sink.success(hasArrived(history, version));
        } else if (loop.isClosed()) {
            sink.error(new NodeClosedException(loop.id().toString()));
        } else {
            waiting.computeIfAbsent(history, unknown -> new TreeMap<>())
                    .computeIfAbsent(version.timestamp(), unknown -> new ArrayList<>())
                    .add(sink);
        }
    }

    private boolean hasArrived(History history, Version version) {
        Replica replica = history.replica();
        return version.origin().equals(replica.writer())
                || (!replica.holdsEvents() && replica.held().keyOf(version).isPresent())
                || (core.isOpen(history.topic()) && core.holds(history.topic(), version));
    }

    private void forget(History history, Version version, MonoSink<Boolean> sink) {
        TreeMap<Long, List<MonoSink<Boolean>>> sinks = waiting.getOrDefault(history, new TreeMap<>());
        sinks.getOrDefault(version.timestamp(), new ArrayList<>()).remove(sink);
        sinks.values().removeIf(List::isEmpty);
        waiting.values().removeIf(Map::isEmpty);
    }

    /** After inputs: ends the calls whose write has been reached, the oldest of each history first. */
    public void review() {
        if (waiting.isEmpty()) {
            return;
        }
        Iterator<Map.Entry<History, TreeMap<Long, List<MonoSink<Boolean>>>>> all =
                waiting.entrySet().iterator();
        while (all.hasNext()) {
            Map.Entry<History, TreeMap<Long, List<MonoSink<Boolean>>>> next = all.next();
            TreeMap<Long, List<MonoSink<Boolean>>> sinks = next.getValue();
            while (!sinks.isEmpty() && next.getKey().hasReached(sinks.firstKey())) {
                Version version = new Version(sinks.firstKey(), next.getKey().origin());
                sinks.pollFirstEntry().getValue().forEach(sink -> sink.success(hasArrived(next.getKey(), version)));
            }
            if (sinks.isEmpty()) {
                all.remove();
            }
        }
    }

    /** The node is closed. */
    public void end() {
        List<MonoSink<Boolean>> left = waiting.values().stream()
                .flatMap(sinks -> sinks.values().stream())
                .flatMap(List::stream)
                .toList();
        waiting.clear();
        left.forEach(sink -> sink.error(new NodeClosedException(loop.id().toString())));
    }
}
