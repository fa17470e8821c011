package io.fluxgossip.benchmarks.endurance;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.Heap;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import io.fluxgossip.rsocket.RSocketGossip;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Three nodes that write as fast as they can, each with a subscriber that stores all changes. Reports memory and delay
 * over time. At the end all replicas and subscribers must have the last value of each key.
 */
public final class Endurance {

    private static final int NODES = 3;
    private static final int PARTS = 10;
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long PROBE_NANOS = 20_000_000;
    private static final TopicSpec<String, String> SPEC = TopicSpec.of("endurance", Codec.utf8(), Codec.utf8());

    private final Duration time;
    private final Consumer<String> progress;
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final List<GossipNode> nodes = new ArrayList<>();
    private final List<Map<String, String>> subscriberValues = new ArrayList<>();

    /** @param progress receives a line after each tenth of the time */
    public Endurance(Duration time, Consumer<String> progress) {
        this.time = time;
        this.progress = progress;
    }

    /**
     * The figures of one tenth of the time.
     *
     * @param rate updates per second, of all nodes together
     * @param heapBytes the reachable heap at its end
     * @param directBytes the direct memory of Netty at its end
     * @param p50 the median milliseconds from a write until a subscriber on another node receives it
     * @param p99 the 99th percentile of the same delays
     */
    public record Part(Duration until, double rate, long heapBytes, long directBytes, double p50, double p99) {}

    /**
     * The figures of the whole run, and its failures.
     *
     * @param refused the number of frames, segments and pushes that nodes have refused
     * @param lost the number of keys whose last value is missing at a replica or a subscriber 30 seconds after the
     *     writes
     */
    public record Result(List<Part> parts, long refused, long lost) {}

    public Result measure() throws InterruptedException, ExecutionException {
        try {
            List<Topic<String, String>> topics = start();
            List<Writer> writers = new ArrayList<>();
            topics.forEach(topic -> writers.add(new Writer("writer " + writers.size(), topic)));
            List<Part> parts = new ArrayList<>();
            try (Latencies latencies = new Latencies(topics.getFirst(), topics.subList(1, NODES))) {
                writers.forEach(Writer::start);
                for (int part = 1; part <= PARTS; part++) {
                    parts.add(part(time.multipliedBy(part).dividedBy(PARTS), writers, latencies));
                    progress.accept("endurance " + part + "/" + PARTS + ": " + parts.get(part - 1));
                }
            } finally {
                for (Writer writer : writers) {
                    writer.end();
                }
            }
            return new Result(parts, refused(), lost(topics, writers));
        } finally {
            nodes.forEach(GossipNode::dispose);
        }
    }

    private List<Topic<String, String>> start() {
        List<Topic<String, String>> topics = new ArrayList<>();
        for (int number = 0; number < NODES; number++) {
            String[] seeds = nodes.stream()
                    .limit(1)
                    .map(node -> node.address().toString())
                    .toArray(String[]::new);
            GossipNode node = RSocketGossip.cluster("endurance")
                    .name("node-" + number)
                    .seeds(Seeds.fixed(seeds))
                    .node(spec -> spec.meters(meters))
                    .startNow(LIMIT);
            nodes.add(node);
            Topic<String, String> topic = node.topic(SPEC);
            Map<String, String> values = new ConcurrentHashMap<>();
            topic.changes().subscribe(change -> {
                if (change instanceof Change.Put<String, String> put) {
                    values.put(put.key(), put.value());
                }
            });
            topics.add(topic);
            subscriberValues.add(values);
        }
        return topics;
    }

    /** Measures one part. First discards the delays caused by the garbage collection after the previous part. */
    private Part part(Duration until, List<Writer> writers, Latencies latencies) {
        latencies.take();
        long before = written(writers);
        long begin = System.nanoTime();
        long end = begin + time.dividedBy(PARTS).toNanos();
        while (System.nanoTime() < end) {
            latencies.send();
            LockSupport.parkNanos(PROBE_NANOS);
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        double rate = (written(writers) - before) / seconds;
        Spread millis = latencies.take();
        return new Part(until, rate, Heap.reachableBytes(), directBytes(), millis.median(), millis.percentile(99));
    }

    private static long written(List<Writer> writers) {
        return writers.stream().mapToLong(Writer::written).sum();
    }

    private static long directBytes() {
        return ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider known
                ? known.metric().usedDirectMemory()
                : 0;
    }

    private long refused() {
        return (long) Stream.of(GossipMeter.REFUSED, GossipMeter.RUNS_REFUSED)
                .flatMap(meter -> meters.find(meter.meterName()).functionCounters().stream())
                .mapToDouble(FunctionCounter::count)
                .sum();
    }

    private long lost(List<Topic<String, String>> topics, List<Writer> writers) {
        Map<String, String> last = new HashMap<>();
        writers.forEach(writer -> last.putAll(writer.last()));
        long deadline = System.nanoTime() + LIMIT.toNanos();
        long lost = missing(topics, last);
        while (lost > 0 && System.nanoTime() < deadline) {
            LockSupport.parkNanos(PROBE_NANOS);
            lost = missing(topics, last);
        }
        return lost;
    }

    private long missing(List<Topic<String, String>> topics, Map<String, String> last) {
        return last.entrySet().stream()
                .filter(entry ->
                        !topics.stream().allMatch(topic -> entry.getValue().equals(topic.get(entry.getKey())))
                                || !subscriberValues.stream()
                                        .allMatch(values -> entry.getValue().equals(values.get(entry.getKey()))))
                .count();
    }

    /** Returns a table with one row for each tenth of the time. */
    public static String table(Result result) {
        Table table = new Table("until", "updates", "heap", "direct memory", "seen, p50", "p99");
        result.parts()
                .forEach(part -> table.row(
                        part.until().toSeconds() + " s",
                        NumberText.number(part.rate()) + "/s",
                        NumberText.bytes((double) part.heapBytes()),
                        NumberText.bytes((double) part.directBytes()),
                        NumberText.number(part.p50()) + " ms",
                        NumberText.number(part.p99()) + " ms"));
        return table + "\nRefused: " + NumberText.count(result.refused()) + ". Lost: " + NumberText.count(result.lost())
                + ".\n";
    }
}
