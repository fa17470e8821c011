package io.fluxgossip.benchmarks.views;

import com.sun.management.ThreadMXBean;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.benchmarks.jvm.Heap;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import reactor.core.publisher.Flux;

/** Counts what one change costs that affects one row. A simulated node does all of its work on the calling thread. */
public final class ViewCosts {

    private static final int CHANGES = 5_000;
    private static final int GROUPS = 1_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The pipelines that are measured. Each emits an element for each change. */
    public enum Pipeline {
        FILTER,
        COUNT_BY,
        GROUP_BY,
        JOIN,
        TOP,
        DIFFS,
        MIRROR
    }

    /** Decodes and allocated bytes are per change. */
    public record Row(
            Pipeline pipeline, int keys, int subscribers, double decodes, double allocated, double heapPerRow) {}

    private long decodes;
    private long elements;

    private final Codec<Integer> numbers = new Codec<>() {
        @Override
        public Bytes encode(Integer number) {
            return Bytes.utf8(number.toString());
        }

        @Override
        public Integer decode(Bytes bytes) {
            decodes++;
            return Integer.valueOf(bytes.toUtf8());
        }
    };

    private ViewCosts() {}

    public static Row measure(Pipeline pipeline, int keys, int subscribers) {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            return new ViewCosts().run(cluster, pipeline, keys, subscribers);
        }
    }

    private Topic<Integer, Integer> filled(SimulatedCluster cluster, String name, int keys) {
        Topic<Integer, Integer> topic =
                cluster.node("n1").topic(TopicSpec.of(name, numbers, numbers).maxKeys(keys));
        topic.putAll(Flux.range(0, keys).map(key -> Map.entry(key, key))).block();
        return topic;
    }

    private Flux<?> streamOf(SimulatedCluster cluster, Pipeline pipeline, View<Integer, Integer> view, int keys) {
        return switch (pipeline) {
            case FILTER -> counted(view.filter((key, value) -> value >= 0).states());
            case COUNT_BY ->
                counted(view.countBy((key, value) -> value % GROUPS).states());
            case GROUP_BY ->
                counted(view.groupBy((key, value) -> value % GROUPS).states());
            case JOIN ->
                counted(view.join(filled(cluster, "right", GROUPS).view(), (key, value) -> value % GROUPS, Integer::sum)
                        .states());
            case TOP -> counted(view.top(10, Map.Entry.comparingByValue(Comparator.reverseOrder())));
            case DIFFS -> counted(view.diffs(Duration.ZERO));
            case MIRROR ->
                filled(cluster, "copy", keys)
                        .mirror(counted(view.diffs(Duration.ZERO)))
                        .flux();
        };
    }

    private <T> Flux<T> counted(Flux<T> stream) {
        return stream.doOnNext(element -> elements++);
    }

    private Row run(SimulatedCluster cluster, Pipeline pipeline, int keys, int subscribers) {
        Topic<Integer, Integer> topic = filled(cluster, "rows", keys);
        Flux<?> stream = streamOf(cluster, pipeline, topic.view(), keys).onErrorComplete(NodeClosedException.class);
        long without = Heap.reachableBytes();
        for (int i = 0; i < subscribers; i++) {
            stream.subscribe();
        }
        cluster.advance(Duration.ofSeconds(1));
        double heap = (double) (Heap.reachableBytes() - without) / keys;
        int changes = Math.max(100, CHANGES / subscribers);
        change(cluster, topic, 0, changes);
        decodes = 0;
        elements = 0;
        long before = THREADS.getCurrentThreadAllocatedBytes();
        change(cluster, topic, changes, 2 * changes);
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        if (elements != (long) changes * subscribers) {
            throw new IllegalStateException(
                    pipeline + " has emitted " + elements + " elements for " + changes + " changes");
        }
        return new Row(pipeline, keys, subscribers, (double) decodes / changes, (double) allocated / changes, heap);
    }

    /** Each change moves another row to the next group, and to the top. */
    private static void change(SimulatedCluster cluster, Topic<Integer, Integer> topic, int from, int to) {
        for (int key = from; key < to; key++) {
            topic.put(key, topic.size() + key + 1).block();
            cluster.advance(Duration.ofMillis(1));
        }
    }
}
