package io.fluxgossip.benchmarks.events;

import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.libraries.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Measures events of 64 B in one cluster. The first node sends, and each node has one subscriber. */
public final class EventTrial {

    /** A result of a trial. */
    public enum Figure {
        /** Median time until the last subscriber has an event, in milliseconds. */
        MILLIS,
        /** Events per second until each subscriber has a whole burst; 0 if an event was lost. */
        RATE
    }

    /** Number of the first event. All numbers have 8 digits, so the padding completes each event to 64 B. */
    private static final int FIRST = 10_000_000;

    private static final String PADDING = "x".repeat(56);
    private static final int SINGLES = 400;
    private static final int BURST = 100_000;
    private static final long LONGEST_PAUSE_NANOS = 3_000_000;
    private static final Duration WARM_UP = Duration.ofSeconds(8);
    private static final Duration FORMATION_TIMEOUT = Duration.ofSeconds(60);

    /** Time without an arrival after which missing events count as lost. */
    private static final Duration SILENCE = Duration.ofSeconds(20);

    /** The sum of the numbers of the awaited events that each node has received. */
    private final List<AtomicLong> sums = new ArrayList<>();

    /** Number of the first awaited event. Earlier ones that arrive late are ignored. */
    private volatile int awaited = FIRST;

    private int next = FIRST;

    private EventTrial() {}

    /** Measures libraries in turn. For each trial, the command {@code event-trial} runs in a new JVM. */
    public static Map<Library, Turns<Figure>> inTurn(
            List<Library> libraries, int nodes, int turns, Jvm jvm, Consumer<String> progress) throws IOException {
        return Turns.measure(libraries, turns, (library, turn) -> {
            progress.accept("events: " + nodes + " nodes, run " + turn + " of " + turns + ", " + library);
            List<String> arguments = List.of("event-trial", "--peer=" + library, "--nodes=" + nodes);
            return jvm.figures(Figure.class, arguments, Duration.ofMinutes(10), progress);
        });
    }

    /** Measures a library once, in this JVM. */
    public static Map<Figure, Double> measure(Library library, int size) throws Exception {
        EventTrial trial = new EventTrial();
        List<Node> nodes = new ArrayList<>();
        List<Node.Events> topics = new ArrayList<>();
        int port = Ports.free();
        try {
            for (int number = 0; number < size; number++) {
                nodes.add(library.starter().start(number, port));
                topics.add(nodes.get(number).events(trial.newSubscriber()));
            }
            return trial.measure(topics.getFirst());
        } finally {
            Node.closeAll(nodes);
        }
    }

    private Consumer<String> newSubscriber() {
        AtomicLong sum = new AtomicLong();
        sums.add(sum);
        return event -> {
            int number = Integer.parseInt(event, 0, 8, 10);
            sum.addAndGet(number >= awaited ? number : 0);
        };
    }

    private Map<Figure, Double> measure(Node.Events topic) throws Exception {
        long deadline = System.nanoTime() + FORMATION_TIMEOUT.toNanos();
        while (Double.isInfinite(send(topic, 1, Duration.ofMillis(500)))) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("not all subscribers receive events after " + FORMATION_TIMEOUT);
            }
        }
        deadline = System.nanoTime() + WARM_UP.toNanos();
        while (System.nanoTime() < deadline) {
            send(topic, 1, SILENCE);
        }
        send(topic, BURST / 10, SILENCE);
        List<Double> millis = new ArrayList<>();
        deadline = System.nanoTime() + SILENCE.toNanos();
        while (millis.size() < SINGLES && System.nanoTime() < deadline) {
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(LONGEST_PAUSE_NANOS));
            millis.add(1e3 * send(topic, 1, SILENCE));
        }
        return Map.of(Figure.MILLIS, new Spread(millis).median(), Figure.RATE, BURST / send(topic, BURST, SILENCE));
    }

    /** Returns the seconds until each subscriber has these events; infinite if one is missing after the silence. */
    private double send(Node.Events topic, int count, Duration silence) throws Exception {
        int first = next;
        next += count;
        awaited = first;
        sums.forEach(sum -> sum.set(0));
        long expected = count * (2L * first + count - 1) / 2;
        long begin = System.nanoTime();
        if (count == 1) {
            topic.publish(first + PADDING);
        } else {
            topic.publishAll(() -> IntStream.range(first, first + count)
                    .mapToObj(number -> number + PADDING)
                    .iterator());
        }
        for (AtomicLong sum : sums) {
            long lastArrival = System.nanoTime();
            for (long seen = sum.get(); seen != expected; seen = sum.get()) {
                if (System.nanoTime() - lastArrival > silence.toNanos()) {
                    return Double.POSITIVE_INFINITY;
                }
                LockSupport.parkNanos(count == 1 ? 1_000 : 100_000);
                lastArrival = sum.get() == seen ? lastArrival : System.nanoTime();
            }
        }
        return (System.nanoTime() - begin) / 1e9;
    }
}
