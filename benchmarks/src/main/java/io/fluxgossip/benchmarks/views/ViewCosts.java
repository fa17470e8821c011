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
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;

/**
 * Measures what one change costs that affects one row. A simulated node does all of its work on the calling thread. It
 * uses only what the last release has too.
 */
public final class ViewCosts {

    private static final int CHANGES = 5_000;

    /** Number of times that the changes are made. The first time only warms up, and the quickest one is reported. */
    private static final int ROUNDS = 8;

    private static final int GROUPS = 100;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Comparator<Map.Entry<String, Item>> HIGHEST_FIRST =
            Map.Entry.comparingByValue(Comparator.comparingInt(Item::number).reversed());

    /** The pipelines that are measured. Each emits an element for each change. */
    public enum Pipeline {
        DIFFS,
        FILTER,
        MAP_VALUES,
        COUNT_BY,
        AGGREGATE,
        GROUP_BY,
        INDEX_BY,
        OVERLAY,
        JOIN,
        TOP,
        TOP_BY,
        MIRROR
    }

    /** How a value is stored. */
    public enum Encoding {
        /** Only its number, as text. */
        TRIVIAL,
        /** With four lines, in about 200 B. */
        JSON
    }

    /** A part of an item. */
    public record Line(String article, String size, long cents) {}

    /** A value with nested objects. */
    public record Item(int number, List<Line> lines) {}

    /** CPU time, decodes and allocated bytes are per change. */
    public record Row(
            Pipeline pipeline,
            Encoding encoding,
            int keys,
            int subscribers,
            double cpuMicros,
            double decodes,
            double allocated,
            double heapPerRow) {}

    private final SimulatedCluster cluster;
    private final Encoding encoding;
    private final List<Line> lines;
    private final Codec<Item> json = Codec.json(Item.class);
    private long decodes;
    private long elements;
    private int written;

    private final Codec<Item> items = new Codec<>() {
        @Override
        public Bytes encode(Item item) {
            return encoding == Encoding.JSON ? json.encode(item) : Bytes.utf8(Integer.toString(item.number));
        }

        @Override
        public Item decode(Bytes bytes) {
            decodes++;
            return encoding == Encoding.JSON ? json.decode(bytes) : new Item(Integer.parseInt(bytes.toUtf8()), lines);
        }
    };

    private ViewCosts(SimulatedCluster cluster, Encoding encoding) {
        this.cluster = cluster;
        this.encoding = encoding;
        this.lines = Collections.nCopies(encoding == Encoding.JSON ? 4 : 0, new Line("green tea", "M", 250));
    }

    public static Row measure(Pipeline pipeline, Encoding encoding, int keys, int subscribers) {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            return new ViewCosts(cluster, encoding).run(pipeline, keys, subscribers);
        }
    }

    private Topic<String, Item> filled(String name, int keys) {
        Topic<String, Item> topic = cluster.node("n1")
                .topic(TopicSpec.of(name, Codec.utf8(), items)
                        .maxKeys(Math.max(1, keys))
                        .maxBytes(Long.MAX_VALUE));
        topic.putAll(Flux.range(0, keys).map(key -> Map.entry("k" + key, new Item(key, lines))))
                .block();
        return topic;
    }

    private static String groupOf(String key, Item item) {
        return "k" + item.number % GROUPS;
    }

    private Flux<?> streamOf(Pipeline pipeline, View<String, Item> view, int keys) {
        Flux<?> elementsOfView = switch (pipeline) {
            case DIFFS, MIRROR -> view.diffs(Duration.ZERO);
            case FILTER -> view.filter((_, item) -> item.number >= 0).states();
            case MAP_VALUES -> view.mapValues((_, item) -> item.number).states();
            case COUNT_BY -> view.countBy((_, item) -> item.number / GROUPS).states();
            case AGGREGATE ->
                view.aggregate(
                                ViewCosts::groupOf,
                                0L,
                                (sum, item) -> sum + item.number,
                                (sum, item) -> sum - item.number)
                        .states();
            case GROUP_BY -> view.groupBy(ViewCosts::groupOf).states();
            case INDEX_BY -> view.indexBy((_, _) -> "all").get("all").diffs(Duration.ZERO);
            case OVERLAY -> view.overlay(filled("upper", 0).view()).states();
            case JOIN ->
                view.join(
                                filled("right", GROUPS).view(),
                                ViewCosts::groupOf,
                                (item, other) -> item.number + other.number)
                        .states();
            case TOP -> view.top(10, HIGHEST_FIRST);
            case TOP_BY -> view.topBy(ViewCosts::groupOf, 3, HIGHEST_FIRST).states();
        };
        return pipeline == Pipeline.MIRROR
                ? filled("copy", keys)
                        .mirror(counted(view.diffs(Duration.ZERO)))
                        .flux()
                : counted(elementsOfView);
    }

    private <T> Flux<T> counted(Flux<T> stream) {
        return stream.doOnNext(_ -> elements++);
    }

    private Row run(Pipeline pipeline, int keys, int subscribers) {
        Topic<String, Item> topic = filled("rows", keys);
        Flux<?> stream = streamOf(pipeline, topic.view(), keys).onErrorComplete(NodeClosedException.class);
        long without = Heap.reachableBytes();
        for (int i = 0; i < subscribers; i++) {
            stream.subscribe();
        }
        cluster.advance(Duration.ofSeconds(1));
        double heap = (double) (Heap.reachableBytes() - without) / keys;
        int changes = Math.max(20, CHANGES / subscribers);
        change(topic, changes);
        decodes = 0;
        elements = 0;
        long before = THREADS.getCurrentThreadAllocatedBytes();
        long leastNanos = Long.MAX_VALUE;
        for (int round = 1; round < ROUNDS; round++) {
            long startNanos = THREADS.getCurrentThreadCpuTime();
            change(topic, changes);
            leastNanos = Math.min(leastNanos, THREADS.getCurrentThreadCpuTime() - startNanos);
        }
        double allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        double all = (ROUNDS - 1) * changes;
        if (elements != all * subscribers) {
            throw new IllegalStateException(
                    pipeline + " has emitted " + elements + " elements for " + all + " changes");
        }
        return new Row(
                pipeline,
                encoding,
                keys,
                subscribers,
                leastNanos / 1e3 / changes,
                decodes / all,
                allocated / all,
                heap);
    }

    /** Each change moves another row to another group, and to the top. */
    private void change(Topic<String, Item> topic, int changes) {
        for (int i = 0; i < changes; i++) {
            int key = written++ % topic.size();
            topic.put("k" + key, new Item(topic.size() + written + written / topic.size(), lines))
                    .block();
            cluster.advance(Duration.ofMillis(1));
        }
    }
}
