package io.fluxgossip.benchmarks.journal;

import com.sun.management.OperatingSystemMXBean;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.benchmarks.jvm.FigureLine;
import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Turns;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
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

    /** A result of one turn. */
    public enum Figure {
        MANY_KEYS("Write rate to %,d keys, relative to no journal"),
        FILE_OPEN("File size / data after many overwrites, running"),
        FILE_CLOSED("File size / data after closing"),
        READING("CPU time to read the file, s"),
        CATCHING_UP("Overhead of catching up on 1,000 entries, KiB"),
        RESTART("Sent per pair when all 5 nodes restart, KiB"),
        SMALL_FILE("80 kB of data, one write of 80 B a second: largest file, MB"),
        SMALL_WRITTEN("80 kB of data: bytes written per byte of updates"),
        LARGE_FILE("15 MB of data, 200 writes of 1.5 kB a second: largest file, MB"),
        LARGE_WRITTEN("15 MB of data: bytes written per byte of updates");

        private final String label;

        Figure(String label) {
            this.label = label;
        }

        public String label(int entries) {
            return String.format(Locale.ROOT, label, entries / 10);
        }
    }

    private final int entries;
    private int rounds;

    private JournalCosts(int entries) {
        this.entries = entries;
    }

    /** Runs each turn in a new JVM. A turn with a million entries takes about a minute. */
    public static Turns<Figure> measure(int entries, int turns, Consumer<String> progress) throws IOException {
        Jvm jvm = new Jvm(JournalCosts.class, "6g");
        List<Map<Figure, Double>> results = new ArrayList<>();
        for (int turn = 1; turn <= turns; turn++) {
            progress.accept("journal: turn " + turn + " of " + turns);
            Map<Figure, Double> figures =
                    jvm.figures(Figure.class, List.of("" + entries), Duration.ofMinutes(10), progress);
            if (figures.size() < Figure.values().length) {
                throw new IOException("a turn of journal ended after " + figures.size() + " of its figures");
            }
            results.add(figures);
        }
        return new Turns<>(results);
    }

    /** Measures one turn. The argument is the number of entries. */
    public static void main(String[] args) throws IOException {
        JournalCosts costs = new JournalCosts(Integer.parseInt(args[0]));
        costs.writing();
        costs.reading();
        costs.restartOfAll();
        print(DiskUse.measure(1_000, ENTRY_BYTES, 1, 7_200), Figure.SMALL_FILE, Figure.SMALL_WRITTEN);
        print(DiskUse.measure(10_000, 1_500, 200, 300), Figure.LARGE_FILE, Figure.LARGE_WRITTEN);
        System.exit(0);
    }

    private static void print(DiskUse use, Figure file, Figure written) {
        FigureLine.print(file, use.fileMegabytes());
        FigureLine.print(written, use.writtenPerByte());
    }

    private void writing() throws IOException {
        int many = entries / 10;
        try (DurableNodes nodes = new DurableNodes()) {
            GossipNode node = nodes.start("a");
            nodes.start("b").topic(DurableNodes.PLAIN);
            FigureLine.print(Figure.MANY_KEYS, relativeRate(node, many));
            FigureLine.print(Figure.FILE_OPEN, (double) nodes.fileBytes("a") / many / ENTRY_BYTES);
            nodes.stopAll();
            FigureLine.print(Figure.FILE_CLOSED, (double) nodes.fileBytes("a") / many / ENTRY_BYTES);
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
            FigureLine.print(Figure.READING, processSeconds() - before);
            nodes.awaitEqual(entries);
            FigureLine.print(Figure.CATCHING_UP, (nodes.sentBytes() - sent - (double) MISSED * ENTRY_BYTES) / 1_024);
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
            FigureLine.print(Figure.RESTART, (nodes.sentBytes() - sent) / 1_024.0 / pairs);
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
