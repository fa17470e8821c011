package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Delays in three regions that are 300 ms apart. Each region is a zone, and the topic has 1,000 keys. */
final class Regions {

    private static final Duration ROUND_TRIP = Duration.ofMillis(300);
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final int KEYS = 1_000;

    /** Number of writes for one median of a delay. The nodes take turns to write. */
    private static final int WRITES = 15;

    private final MeteredCluster cluster;
    private final TopicSpec<String, String> spec;

    private Regions(MeteredCluster cluster, Mode mode) {
        this.cluster = cluster;
        this.spec = TopicSpec.of("state", Codec.utf8(), Codec.utf8()).mode(mode);
    }

    static void measure(MeteredCluster cluster, Mode mode) {
        new Regions(cluster, mode).measure();
    }

    private void measure() {
        cluster.useZones(3, /* areNamed= */ true);
        cluster.roundTripBetweenZones(ROUND_TRIP);
        cluster.settle(node -> node.topic(spec));
        cluster.middle()
                .topic(spec)
                .putAll(Flux.range(0, KEYS).map(key -> Map.entry("key-" + key, "v".repeat(64))))
                .subscribe();
        cluster.run(20);
        cluster.begin();

        recordMedian("millis-until-write-arrives", this::writeForAll);
        recordMedian("millis-until-held-by-two", (topic, key) -> writeHeldBy(topic, key, Ack.of(2)));
        recordMedian("millis-until-held-by-all", (topic, key) -> writeHeldBy(topic, key, Ack.holders()));
        recordMedian("millis-until-converged", this::writeUntilConverged);
        cluster.record(
                "millis-until-ready", cluster.millisUntil(endOf(cluster.addOne().ready())));
        cluster.run(20);
        GossipNode leaving = cluster.middle();
        leaving.topic(spec).put("last", "v").subscribe();
        cluster.record("millis-until-left", cluster.millisUntil(endOf(leaving.leave())));
    }

    /** @param write writes a key, and returns the condition that ends the delay */
    private void recordMedian(String figure, BiFunction<Topic<String, String>, String, BooleanSupplier> write) {
        List<GossipNode> nodes = cluster.nodes();
        double[] millis = IntStream.range(0, WRITES)
                .mapToDouble(number -> {
                    cluster.run(5);
                    return cluster.millisUntil(
                            write.apply(nodes.get(number % nodes.size()).topic(spec), figure + number));
                })
                .sorted()
                .toArray();
        cluster.record(figure, millis[WRITES / 2]);
    }

    private BooleanSupplier writeForAll(Topic<String, String> topic, String key) {
        topic.put(key, "v").subscribe();
        return () -> cluster.nodes().stream().allMatch(node -> node.topic(spec).containsKey(key));
    }

    private static BooleanSupplier writeHeldBy(Topic<String, String> topic, String key, Ack ack) {
        return endOf(topic.put(key, "v", Put.heldBy(ack, LIMIT)));
    }

    /** The subscription has had its first state before the write, as that of an application has. */
    private BooleanSupplier writeUntilConverged(Topic<String, String> topic, String key) {
        Flux<Boolean> hasKey = topic.converged(Ack.holders())
                .map(state -> state.entries().containsKey(key))
                .takeUntil(isThere -> isThere)
                .cache();
        cluster.millisUntil(endOf(hasKey.next()));
        topic.put(key, "v").subscribe();
        return endOf(hasKey.then());
    }

    private static BooleanSupplier endOf(Mono<?> call) {
        return call.toFuture()::isDone;
    }
}
