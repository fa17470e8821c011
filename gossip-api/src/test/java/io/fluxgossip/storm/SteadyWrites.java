package io.fluxgossip.storm;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/** Keeps nodes writing to a topic, each to keys of its own, and remembers which writes have completed. */
public final class SteadyWrites {

    public static final TopicSpec<String, byte[]> SPEC = TopicSpec.of("busy", Codec.utf8(), Codec.bytes());

    private static final int KEYS_PER_NODE = 400;

    /** A value of this size for each key of a node fills several messages. */
    private static final byte[] VALUE = new byte[500];

    private final SimulatedCluster cluster;
    private final TopicSpec<String, byte[]> spec;
    private final Map<NodeId, Map<String, Version>> completed = new HashMap<>();
    private final Disposable.Composite writers = Disposables.composite();

    public SteadyWrites(SimulatedCluster cluster, TopicSpec<String, byte[]> spec) {
        this.cluster = cluster;
        this.spec = spec;
    }

    /** Writes each key of the node at once. */
    public void writeBacklog(GossipNode node) {
        write(node, Flux.range(0, KEYS_PER_NODE));
    }

    /** Writes one key of the node after the other, until {@link #stop} is called or the node refuses. */
    public void start(GossipNode node, Duration period) {
        write(node, Flux.interval(period, cluster.scheduler()).onBackpressureDrop());
    }

    private void write(GossipNode node, Flux<? extends Number> numbers) {
        Topic<String, byte[]> topic = node.topic(spec);
        Map<String, Version> own = completed.computeIfAbsent(node.id(), absent -> new HashMap<>());
        writers.add(numbers.map(number -> node.id().name() + "-" + number.longValue() % KEYS_PER_NODE)
                .concatMap(key -> topic.put(key, VALUE).doOnNext(version -> own.put(key, version)))
                .onErrorComplete(GossipException.class)
                .subscribe());
    }

    public void stop() {
        writers.dispose();
    }

    /** Returns the last completed write of a node to each key. */
    public Map<String, Version> completedOn(GossipNode node) {
        return completed.getOrDefault(node.id(), Map.of());
    }

    public static Map<String, Version> versionsIn(Topic<String, ?> topic) {
        return topic.keys().stream()
                .collect(Collectors.toMap(
                        key -> key,
                        key -> Objects.requireNonNull(topic.entry(key)).version()));
    }

    /** Counts the writes for which a topic shows neither that version nor a newer one. */
    public static long countLacking(Topic<String, ?> topic, Map<String, Version> writes) {
        Map<String, Version> held = versionsIn(topic);
        return writes.entrySet().stream()
                .filter(write -> {
                    Version version = held.get(write.getKey());
                    return version == null || version.compareTo(write.getValue()) < 0;
                })
                .count();
    }
}
