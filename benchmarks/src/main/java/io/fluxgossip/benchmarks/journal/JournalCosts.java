package io.fluxgossip.benchmarks.journal;

import com.sun.management.OperatingSystemMXBean;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.benchmarks.jvm.Heap;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;

/** Nodes with a durable topic of entries of 80 bytes: writing it, reading it at the start, and fetching the rest. */
public final class JournalCosts {

    private static final double NANOS = 1e9;
    private static final int ENTRY_BYTES = 80;
    private static final int TURNS = 5;
    private static final int WARM_UPS = 1;
    private static final int FEW = 1_000;
    private static final int MISSED = 1_000;
    private static final int NODES = 5;
    private static final Duration LOAD = Duration.ofMillis(1_500);
    private static final Duration REST = Duration.ofMillis(1_500);

    private final int entries;
    private final Consumer<String> progress;
    private int rounds;
    private final List<Row> rows = new ArrayList<>();

    /** One figure. */
    public record Row(String what, String figure) {}

    /** @param entries that a node holds */
    public JournalCosts(int entries, Consumer<String> progress) {
        this.entries = entries;
        this.progress = progress;
    }

    /** Takes some minutes with a million entries, and 4 GB of heap. */
    public List<Row> measure() throws IOException {
        writing();
        reading();
        restartOfAll();
        return rows;
    }

    private void say(String what, String format, Object... figures) {
        rows.add(new Row(what, String.format(Locale.ROOT, format, figures)));
        progress.accept("journal: " + what + ": " + rows.get(rows.size() - 1).figure());
    }

    private void writing() throws IOException {
        int many = entries / 10;
        try (DurableNodes nodes = new DurableNodes()) {
            GossipNode node = nodes.start("a");
            nodes.start("b").topic(DurableNodes.PLAIN);
            for (int keys : new int[] {FEW, many}) {
                double[] ratios = new double[TURNS];
                for (int turn = -WARM_UPS; turn < TURNS; turn++) {
                    double plain = writesPerSecond(node.topic(DurableNodes.PLAIN), keys);
                    double durable = writesPerSecond(node.topic(DurableNodes.DURABLE), keys);
                    if (turn >= 0) {
                        ratios[turn] = durable / plain;
                    }
                }
                Arrays.sort(ratios);
                say(
                        String.format(
                                Locale.ROOT,
                                "writes per second to %,d keys, relative to a topic without a journal",
                                keys),
                        "%.2f (%.2f to %.2f)",
                        ratios[TURNS / 2],
                        ratios[0],
                        ratios[TURNS - 1]);
            }
            double running = (double) nodes.fileBytes("a") / many / ENTRY_BYTES;
            nodes.stopAll();
            say(
                    "size of the file relative to the data, after many writes of each key",
                    "%.1f while the node runs, %.1f after closing",
                    running,
                    (double) nodes.fileBytes("a") / many / ENTRY_BYTES);
        }
    }

    /** For some seconds, in which the journal is told several times. */
    private double writesPerSecond(Topic<String, String> topic, int keys) {
        long begin = System.nanoTime();
        long written = 0;
        while (System.nanoTime() - begin < LOAD.toNanos()) {
            DurableNodes.write(topic, keys, ++rounds);
            written += keys;
        }
        double took = (System.nanoTime() - begin) / NANOS;
        rest();
        return written / took;
    }

    private void reading() throws IOException {
        try (DurableNodes nodes = new DurableNodes()) {
            GossipNode first = nodes.start("a");
            long empty = Heap.reachableBytes();
            DurableNodes.write(first.topic(DurableNodes.PLAIN), entries, 0);
            long plain = Heap.reachableBytes() - empty;
            DurableNodes.write(first.topic(DurableNodes.DURABLE), entries, 0);
            rest();
            long durable = Heap.reachableBytes() - empty - plain;
            // A journal cannot save heap, so a negative difference is smaller than the error of the measurement.
            if (durable >= plain) {
                say("additional heap per entry", "%.1f B", (double) (durable - plain) / entries);
            }
            first.topic(DurableNodes.PLAIN).leave().block(REST.multipliedBy(10));
            GossipNode second = nodes.start("b");
            nodes.awaitEqual(entries);
            nodes.stop(second);
            DurableNodes.write(first.topic(DurableNodes.DURABLE), MISSED, 1);
            long sent = nodes.sentBytes();
            double before = processSeconds();
            nodes.start("b");
            say(
                    String.format(Locale.ROOT, "CPU time until %,d entries are read", entries),
                    "%.1f s",
                    processSeconds() - before);
            nodes.awaitEqual(entries);
            say(
                    "sent to catch up after " + MISSED + " missed entries, without the entries",
                    "%.1f KiB",
                    (nodes.sentBytes() - sent - (double) MISSED * ENTRY_BYTES) / 1_024);
        }
    }

    private void restartOfAll() throws IOException {
        int some = entries / 10;
        try (DurableNodes nodes = new DurableNodes()) {
            startAll(nodes);
            DurableNodes.write(nodes.start("z").topic(DurableNodes.DURABLE), some, 0);
            nodes.awaitEqual(some);
            nodes.stopAll();
            long sent = nodes.sentBytes();
            List<GossipNode> all = startAll(nodes);
            Flux.fromIterable(all).flatMap(GossipNode::ready).blockLast(REST.multipliedBy(10));
            nodes.awaitEqual(some);
            int pairs = NODES * (NODES - 1) / 2;
            say(
                    "sent per pair of nodes when all " + NODES + " restart",
                    "%.2f KiB",
                    (nodes.sentBytes() - sent) / 1_024.0 / pairs);
        }
    }

    private static List<GossipNode> startAll(DurableNodes nodes) {
        List<GossipNode> all = new ArrayList<>();
        for (int number = 0; number < NODES; number++) {
            all.add(nodes.start("n" + number));
        }
        return all;
    }

    /** The journal is told once a second. */
    private static void rest() {
        Flux.interval(REST).blockFirst();
    }

    private static double processSeconds() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime() / NANOS;
    }
}
