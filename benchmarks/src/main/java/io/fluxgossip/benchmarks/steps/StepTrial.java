package io.fluxgossip.benchmarks.steps;

import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.libraries.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Measures one writer and two readers. A step has arrived when the subscribers of both readers have received each of
 * its values. No key is written again before that, so no value can be skipped.
 */
public final class StepTrial {

    /** A result of a trial: the median delay of one step at a time, or the steps per second with many under way. */
    public enum Figure {
        SINGLE_MILLIS("1 key: delay, ms", 1, 64, 1),
        SINGLE_RATE("1 key: steps a second", 1, 64, 1_000),
        SMALL_MILLIS("10 keys: delay, ms", 10, 64, 1),
        SMALL_RATE("10 keys: steps a second", 10, 64, 200),
        LARGE_MILLIS("1,000 keys: delay, ms", 1_000, 64, 1),
        LARGE_RATE("1,000 keys: steps a second", 1_000, 64, 4),
        BULKY_MILLIS("1 key of 50 kB: delay, ms", 1, 50_000, 1),
        BULKY_RATE("1 key of 50 kB: steps a second", 1, 50_000, 16);

        private final String label;
        private final int keys;
        private final int valueBytes;
        private final int stepsUnderWay;

        Figure(String label, int keys, int valueBytes, int stepsUnderWay) {
            this.label = label;
            this.keys = keys;
            this.valueBytes = valueBytes;
            this.stepsUnderWay = stepsUnderWay;
        }

        public String label() {
            return label;
        }
    }

    /** Number of times that all loads run before the measured time, so that the JIT compilers have seen them all. */
    private static final int WARM_UPS = 3;

    private static final int READERS = 2;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Consumer<Map<String, String>> writer;

    /** One for each reader, with a permit for each value that it has received. */
    private final List<Semaphore> arrivals;

    private long written;

    private StepTrial(Consumer<Map<String, String>> writer, List<Semaphore> arrivals) {
        this.writer = writer;
        this.arrivals = arrivals;
    }

    /** Measures libraries in turn. For each trial, the command {@code step-trial} runs in a new JVM. */
    public static Map<Library, Turns<Figure>> inTurn(int turns, Jvm jvm, Consumer<String> progress) throws IOException {
        List<Library> libraries = Library.allNamed("flux", "flux ordered", "flux key", "redis").stream()
                .filter(library -> !library.isRedis() || Library.redisVersion().isPresent())
                .toList();
        return Turns.measure(libraries, turns, (library, turn) -> {
            progress.accept("steps: run " + turn + " of " + turns + ", " + library);
            return jvm.figures(Figure.class, List.of("step-trial", library.name()), Duration.ofMinutes(5), progress);
        });
    }

    /**
     * Measures a library once, in this JVM.
     *
     * @param time the length of each load
     */
    public static Map<Figure, Double> measure(Library library, Duration time) throws Exception {
        List<Node> nodes = new ArrayList<>();
        int port = Ports.free();
        try {
            for (int number = 0; number <= READERS; number++) {
                nodes.add(library.starter().start(number, port));
            }
            List<Semaphore> arrivals = new ArrayList<>();
            for (Node reader : nodes.subList(1, nodes.size())) {
                Semaphore arrived = new Semaphore(0);
                reader.onStepValue(_ -> arrived.release());
                arrivals.add(arrived);
            }
            return new StepTrial(nodes.getFirst().stepWriter(), arrivals).measure(time);
        } finally {
            Node.closeAll(nodes);
        }
    }

    private Map<Figure, Double> measure(Duration time) throws InterruptedException {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        for (int round = 0; round <= WARM_UPS; round++) {
            for (Figure figure : Figure.values()) {
                figures.put(figure, run(figure, round < WARM_UPS ? time.dividedBy(2) : time));
            }
        }
        return figures;
    }

    private double run(Figure load, Duration time) throws InterruptedException {
        String filling = "v".repeat(load.valueBytes);
        List<Double> millis = new ArrayList<>();
        long beginNanos = System.nanoTime();
        int steps = 0;
        int underWay = 0;
        while (System.nanoTime() - beginNanos < time.toNanos()) {
            Map<String, String> step = stepOf(load, steps++, filling);
            long writeNanos = System.nanoTime();
            writer.accept(step);
            if (++underWay == load.stepsUnderWay) {
                await(load.keys);
                underWay--;
                millis.add((System.nanoTime() - writeNanos) / 1e6);
            }
        }
        await(underWay * load.keys);
        return load.stepsUnderWay == 1 ? new Spread(millis).median() : steps * 1e9 / (System.nanoTime() - beginNanos);
    }

    private Map<String, String> stepOf(Figure load, int number, String filling) {
        String stamp = Long.toString(written++);
        String value = stamp + filling.substring(stamp.length());
        int firstKey = number % (2 * load.stepsUnderWay) * load.keys;
        Map<String, String> step = HashMap.newHashMap(load.keys);
        for (int key = firstKey; key < firstKey + load.keys; key++) {
            step.put("key-" + (100_000 + key), value);
        }
        return step;
    }

    private void await(int values) throws InterruptedException {
        for (Semaphore arrived : arrivals) {
            if (!arrived.tryAcquire(values, LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("a step has not reached all readers after " + LIMIT);
            }
        }
    }
}
