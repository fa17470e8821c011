package io.fluxgossip.benchmarks.steps;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.libraries.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures one writer and two readers. A step has arrived when the subscribers of both readers have received each of
 * its values. No key is written again before that, so no value can be skipped.
 */
public final class StepTrial {

    /** One step at a time gives a median delay, and many under way give the steps per second. */
    private record Load(String name, int keys, int valueBytes, int stepsUnderWay) {

        Figure figure() {
            return new Figure(name + (stepsUnderWay == 1 ? ": delay, ms" : ": steps a second"));
        }
    }

    private static final List<Load> LOADS = List.of(
            new Load("1 key", 1, 64, 1),
            new Load("1 key", 1, 64, 1_000),
            new Load("10 keys", 10, 64, 1),
            new Load("10 keys", 10, 64, 200),
            new Load("1,000 keys", 1_000, 64, 1),
            new Load("1,000 keys", 1_000, 64, 4),
            new Load("1 key of 50 kB", 1, 50_000, 1),
            new Load("1 key of 50 kB", 1, 50_000, 16));

    private static final Duration LOAD_TIME = Duration.ofSeconds(1);

    /** Number of times that all loads run before the measured time, so that the JIT compilers have seen them all. */
    private static final int WARM_UPS = 10;

    private static final int READERS = 2;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Consumer<Map<String, String>> writer;

    /**
     * A permit for each value that a reader has received, by the slot that the value's step has among those under way.
     */
    private final List<Semaphore> arrivals =
            Stream.generate(() -> new Semaphore(0)).limit(1_000).toList();

    private long written;

    private StepTrial(List<Node> nodes) throws Exception {
        for (Node reader : nodes.subList(1, nodes.size())) {
            reader.onStepValue(value ->
                    arrivals.get(Integer.parseInt(value, 0, 4, 10) - 1_000).release());
        }
        this.writer = nodes.getFirst().stepWriter();
    }

    /** The argument is the library. */
    public static void main(String[] args) throws Exception {
        List<Node> nodes = new ArrayList<>();
        int port = Ports.free();
        try {
            for (int number = 0; number <= READERS; number++) {
                nodes.add(Library.named(args[0]).starter().start(number, port));
            }
            new StepTrial(nodes).measure();
        } finally {
            Node.closeAll(nodes);
        }
        System.exit(0);
    }

    private void measure() throws InterruptedException {
        for (int round = 0; round < WARM_UPS; round++) {
            for (Load load : LOADS) {
                run(load, LOAD_TIME.dividedBy(2));
            }
        }
        for (Load load : LOADS) {
            load.figure().print(run(load, LOAD_TIME));
        }
    }

    private double run(Load load, Duration time) throws InterruptedException {
        String filling = "v".repeat(load.valueBytes);
        List<Double> millis = new ArrayList<>();
        long beginNanos = System.nanoTime();
        int steps = 0;
        int arrived = 0;
        while (System.nanoTime() - beginNanos < time.toNanos()) {
            Map<String, String> step = stepOf(load, steps++ % load.stepsUnderWay, filling);
            long writeNanos = System.nanoTime();
            writer.accept(step);
            if (steps - arrived == load.stepsUnderWay) {
                await(load, arrived++);
                millis.add((System.nanoTime() - writeNanos) / 1e6);
            }
        }
        while (arrived < steps) {
            await(load, arrived++);
        }
        return load.stepsUnderWay == 1 ? new Spread(millis).median() : steps * 1e9 / (System.nanoTime() - beginNanos);
    }

    /** Each value begins with its slot in four digits. */
    private Map<String, String> stepOf(Load load, int slot, String filling) {
        String stamp = (1_000 + slot) + ":" + written++;
        String value = stamp + filling.substring(stamp.length());
        Map<String, String> step = HashMap.newHashMap(load.keys);
        for (int key = slot * load.keys; key < (slot + 1) * load.keys; key++) {
            step.put("key-" + (100_000 + key), value);
        }
        return step;
    }

    private void await(Load load, int step) throws InterruptedException {
        Semaphore slot = arrivals.get(step % load.stepsUnderWay);
        if (!slot.tryAcquire(READERS * load.keys, LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("a step has not reached all readers after " + LIMIT);
        }
    }
}
