package io.fluxgossip.benchmarks.journal;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.storage.Storage;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Nodes of this process with a durable topic, each with a file in a temporary directory. */
final class DurableNodes implements AutoCloseable {

    private static final int MAX_KEYS = 4_000_000;

    static final Fsync BATCHED = Fsync.every(Duration.ofSeconds(1));

    static final TopicSpec<String, String> PLAIN =
            TopicSpec.of("plain", Codec.utf8(), Codec.utf8()).maxKeys(MAX_KEYS).maxBytes(Long.MAX_VALUE);

    static final TopicSpec<String, String> DURABLE = TopicSpec.of("durable", Codec.utf8(), Codec.utf8())
            .maxKeys(MAX_KEYS)
            .maxBytes(Long.MAX_VALUE)
            .durable(BATCHED);

    /** Random bytes that make a value of 64 characters in Base64, so that the file cannot compress it much. */
    private static final int VALUE_BYTES = 48;

    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final Path directory;
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final List<GossipNode> nodes = new CopyOnWriteArrayList<>();

    DurableNodes() throws IOException {
        directory = Files.createTempDirectory("journals");
    }

    /** Starts a node, and opens its durable topic. The node has read its file when this method returns. */
    GossipNode start(String name) {
        String[] seeds =
                nodes.stream().limit(1).map(first -> first.address().toString()).toArray(String[]::new);
        GossipNode node = RSocketGossip.cluster("journals")
                .name(name)
                .seeds(Seeds.fixed(seeds))
                .node(spec -> spec.storage(storageOf(name)).meters(registry))
                .startNow(LIMIT);
        nodes.add(node);
        node.topic(DURABLE);
        return node;
    }

    /** Closes all nodes at the same time, and waits until they have stopped. */
    void stopAll() {
        nodes.forEach(GossipNode::dispose);
        Flux.fromIterable(nodes).flatMap(GossipNode::onDispose).blockLast(LIMIT);
        nodes.clear();
    }

    void stop(GossipNode node) {
        node.dispose();
        node.onDispose().block(LIMIT);
        nodes.remove(node);
    }

    /** Writes entries of 80 bytes. Each round writes different values to the same keys. */
    static void write(Topic<String, String> topic, int entries, int round) {
        SplittableRandom random = new SplittableRandom(round);
        topic.putAll(Flux.range(0, entries)
                        .map(number -> Map.entry("key " + (100_000_000_000L + number), value(random))))
                .block(LIMIT);
    }

    private static String value(SplittableRandom random) {
        byte[] bytes = new byte[VALUE_BYTES];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Waits until the durable topic is equal on all nodes, and has this many keys. */
    void awaitEqual(int keys) {
        Flux.interval(Duration.ofMillis(20))
                .onBackpressureDrop()
                .concatMap(tick -> areEqual(keys))
                .filter(equal -> equal)
                .blockFirst(LIMIT);
    }

    private Mono<Boolean> areEqual(int keys) {
        return Flux.fromIterable(nodes)
                .flatMap(GossipNode::fingerprints)
                .flatMap(prints -> Mono.justOrEmpty(prints.get(DURABLE.name())))
                .distinct()
                .count()
                .map(states -> states == 1
                        && nodes.stream().allMatch(node -> node.topic(DURABLE).size() == keys));
    }

    /** Returns the bytes that all nodes have sent so far, including nodes that have stopped. */
    long sentBytes() {
        return (long) registry.find(GossipMeter.BYTES_SENT.meterName()).functionCounters().stream()
                .mapToDouble(FunctionCounter::count)
                .sum();
    }

    long fileBytes(String name) throws IOException {
        return Files.size(directory.resolve(name).resolve(name + ".mv"));
    }

    Path directory() {
        return directory;
    }

    /** Each node needs a directory of its own. */
    Storage storageOf(String name) {
        return MvStorage.in(directory.resolve(name));
    }

    @Override
    public void close() throws IOException {
        stopAll();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
