package io.fluxgossip.benchmarks.journal;

import com.sun.management.OperatingSystemMXBean;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.benchmarks.jvm.Figure;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;

/** Measures a durable topic with entries of 80 bytes: writing it, reading it at a start, and catching up. */
public final class JournalCosts {

    private static final double NANOS = 1e9;
    private static final int ENTRY_BYTES = 80;
    private static final int MISSED = 1_000;
    private static final int NODES = 5;
    private static final Duration LOAD = Duration.ofMillis(1_500);

    /** Pause that lets the journal be written, which happens once a second. */
    private static final Duration REST = Duration.ofMillis(1_500);

    private static final Figure MANY_KEYS = new Figure("Write rate to a tenth of the keys, relative to no journal");
    private static final Figure FILE_OPEN = new Figure("File size / data after many overwrites, running");
    private static final Figure FILE_CLOSED = new Figure("File size / data after closing");
    private static final Figure READING = new Figure("CPU time to read the file, s");
    private static final Figure CATCHING_UP = new Figure("Overhead of catching up on 1,000 entries, KiB");
    private static final Figure RESTART = new Figure("Sent per pair when all 5 nodes restart, KiB");
    private static final Figure SMALL_FILE = new Figure("80 kB of data, one write of 80 B a second: largest file, MB");
    private static final Figure SMALL_WRITTEN = new Figure("80 kB of data: bytes written per byte of updates");
    private static final Figure LARGE_FILE =
            new Figure("15 MB of data, 200 writes of 1.5 kB a second: largest file, MB");
    private static final Figure LARGE_WRITTEN = new Figure("15 MB of data: bytes written per byte of updates");

    private final int entries;
    private int rounds;

    private JournalCosts(int entries) {
        this.entries = entries;
    }

    /** Arguments: any name, and the number of entries. A million take about a minute. */
    public static void main(String[] args) throws IOException {
        JournalCosts costs = new JournalCosts(Integer.parseInt(args[1]));
        costs.writing();
        costs.reading();
        costs.restartOfAll();
        print(DiskUse.measure(1_000, ENTRY_BYTES, 1, 7_200), SMALL_FILE, SMALL_WRITTEN);
        print(DiskUse.measure(10_000, 1_500, 200, 300), LARGE_FILE, LARGE_WRITTEN);
        System.exit(0);
    }

    private static void print(DiskUse use, Figure file, Figure written) {
        file.print(use.fileMegabytes());
        written.print(use.writtenPerByte());
    }

    private void writing() throws IOException {
        int many = entries / 10;
        try (DurableNodes nodes = new DurableNodes()) {
            GossipNode node = nodes.start("a");
            nodes.start("b").topic(DurableNodes.PLAIN);
            MANY_KEYS.print(relativeRate(node, many));
            FILE_OPEN.print((double) nodes.fileBytes("a") / many / ENTRY_BYTES);
            nodes.stopAll();
            FILE_CLOSED.print((double) nodes.fileBytes("a") / many / ENTRY_BYTES);
        }
    }

    /** Returns the write rate with a journal divided by that without, after warming up both. */
    private double relativeRate(GossipNode node, int keys) {
        writesPerSecond(node.topic(DurableNodes.PLAIN), keys);
        writesPerSecond(node.topic(DurableNodes.DURABLE), keys);
        double plain = writesPerSecond(node.topic(DurableNodes.PLAIN), keys);
        return writesPerSecond(node.topic(DurableNodes.DURABLE), keys) / plain;
    }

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
            DurableNodes.write(first.topic(DurableNodes.DURABLE), entries, 0);
            rest();
            GossipNode second = nodes.start("b");
            nodes.awaitEqual(entries);
            nodes.stop(second);
            DurableNodes.write(first.topic(DurableNodes.DURABLE), MISSED, 1);
            long sent = nodes.sentBytes();
            double before = processSeconds();
            nodes.start("b");
            READING.print(processSeconds() - before);
            nodes.awaitEqual(entries);
            CATCHING_UP.print((nodes.sentBytes() - sent - (double) MISSED * ENTRY_BYTES) / 1_024);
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
            Flux.fromIterable(startAll(nodes)).flatMap(GossipNode::ready).blockLast(REST.multipliedBy(10));
            nodes.awaitEqual(some);
            int pairs = NODES * (NODES - 1) / 2;
            RESTART.print((nodes.sentBytes() - sent) / 1_024.0 / pairs);
        }
    }

    private static List<GossipNode> startAll(DurableNodes nodes) {
        return IntStream.range(0, NODES)
                .mapToObj(number -> nodes.start("n" + number))
                .toList();
    }

    private static void rest() {
        Flux.interval(REST).blockFirst();
    }

    private static double processSeconds() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime() / NANOS;
    }
}
