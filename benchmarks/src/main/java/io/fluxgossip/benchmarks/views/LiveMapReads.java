package io.fluxgossip.benchmarks.views;

import io.fluxgossip.Codec;
import io.fluxgossip.LiveMap;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.libraries.Node;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares the time of {@link LiveMap#get} with that of a {@link ConcurrentHashMap} with the same rows, in turn. */
public final class LiveMapReads {

    private static final int READS = 5_000_000;
    private static final int WARM_UP_TURNS = 3;
    private static final int TURNS = 7;

    private LiveMapReads() {}

    /** Returns the ratios of the times. Keys are read in a random order. */
    public static Spread measure(int rows) {
        List<String> keys =
                IntStream.range(0, rows).mapToObj(number -> "key-" + number).collect(Collectors.toList());
        Map<String, String> plain = new ConcurrentHashMap<>();
        keys.forEach(key -> plain.put(key, "value"));
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> topic = cluster.node("n1")
                    .topic(TopicSpec.of("rows", Codec.utf8(), Codec.utf8()).maxKeys(rows));
            CompletableFuture<@Nullable LiveMap<String, String>> kept =
                    topic.putAll(plain).then(topic.view().keep()).toFuture();
            cluster.runUntil(kept::isDone);
            // A request brings a key that is equal to the stored one, not the same object.
            keys.replaceAll(key -> String.valueOf(key.toCharArray()));
            Collections.shuffle(keys, new Random(1));
            List<Double> ratios = new ArrayList<>();
            for (int turn = 0; turn < WARM_UP_TURNS + TURNS; turn++) {
                ratios.add(nanos(keys, kept.join()::get) / nanos(keys, plain::get));
            }
            return new Spread(ratios.subList(WARM_UP_TURNS, ratios.size()));
        }
    }

    private static double nanos(List<String> keys, Node.Reader map) {
        long start = System.nanoTime();
        for (int i = 0; i < READS; i++) {
            Objects.requireNonNull(map.get(keys.get(i % keys.size())));
        }
        return (double) (System.nanoTime() - start);
    }
}
