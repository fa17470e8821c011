package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.libraries.Node;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * The process of one node, with a subscriber. It prints {@code =0} when it has joined. For each line {@code FIRST COUNT
 * RATE THREADS} on stdin it writes a {@link Step}, and prints {@code =} and the time at which the step began. It exits
 * when stdin ends.
 */
final class Member {

    /** Number of the first update of a trial. With 8 digits and the padding, a value has 64 B. */
    static final int FIRST_UPDATE = 10_000_000;

    private static final String PADDING = " " + "x".repeat(55);

    /** Time that the writing threads get to start before the first update is due. */
    private static final long LEAD_NANOS = 2_000_000;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Timestamps timestamps;
    private final Writer writer;

    private interface Writer {
        void write(String key, String value) throws Exception;
    }

    private Member(Node node, Kind kind, Timestamps timestamps, int number, int nodes) throws Exception {
        this.timestamps = timestamps;
        IntConsumer onArrived = update -> timestamps.set(Timestamps.arrivalsAt(number), update, System.nanoTime());
        IntConsumer onConfirmed = update -> {
            long now = System.nanoTime();
            for (int other = 1; other < nodes; other++) {
                timestamps.set(Timestamps.arrivalsAt(other), update, now);
            }
        };
        writer = switch (kind) {
            case STATE, FIRST_UPDATES -> {
                Node.State state = node.state();
                state.subscribe(value -> onArrived.accept(numberOf(value)));
                yield state::put;
            }
            case EVENTS -> {
                Node.Events events = node.events(value -> onArrived.accept(numberOf(value)));
                yield (key, value) -> events.publish(value);
            }
            case COUNTERS -> counting(node, onArrived);
            case CONFIRMED -> {
                Node.State state = node.confirmedState();
                yield (key, value) -> {
                    state.put(key, value);
                    onConfirmed.accept(numberOf(value));
                };
            }
            case CONVERGED -> number == 0 ? converging(node, onConfirmed) : node.state()::put;
        };
        node.awaitReady();
    }

    private static int numberOf(String value) {
        return Integer.parseInt(value, 0, value.indexOf(' '), 10);
    }

    private static String keyOf(int update) {
        return "key-" + update % Step.KEYS;
    }

    /** Adds so much that the sum of a counter is the number of the update. */
    private static Writer counting(Node node, IntConsumer onArrived) {
        ObjLongConsumer<String> add = node.counters(sum -> onArrived.accept((int) sum));
        AtomicIntegerArray sums = new AtomicIntegerArray(Step.KEYS);
        return (key, value) -> {
            int update = numberOf(value);
            add.accept(key, update - sums.getAndSet(update % Step.KEYS, update));
        };
    }

    private static Writer converging(Node node, IntConsumer onConfirmed) throws Exception {
        Node.State state = node.state();
        Queue<Integer> waiting = new ConcurrentLinkedQueue<>();
        node.onConverged(converged -> {
            for (Integer update = waiting.peek(); update != null; update = waiting.peek()) {
                String value = converged.get(keyOf(update));
                if (value == null || numberOf(value) < update) {
                    return;
                }
                onConfirmed.accept(waiting.remove());
            }
        });
        return (key, value) -> {
            waiting.add(numberOf(value));
            state.put(key, value);
        };
    }

    /** Arguments: library, kind, number of this node, number of nodes, port of node 0, file of timestamps. */
    public static void main(String[] args) {
        try {
            int number = Integer.parseInt(args[2]);
            Timestamps timestamps = new Timestamps(Path.of(args[5]), Integer.parseInt(args[3]));
            Node node = Library.named(args[0]).starter().start(number, Integer.parseInt(args[4]));
            new Member(node, Kind.valueOf(args[1]), timestamps, number, Integer.parseInt(args[3])).serve();
        } catch (Exception failure) {
            System.out.println(failure);
        } finally {
            // The threads of a library would keep the process alive.
            Runtime.getRuntime().halt(0);
        }
    }

    private void serve() throws Exception {
        System.out.println("=0");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            int[] numbers =
                    Stream.of(line.split(" ", -1)).mapToInt(Integer::parseInt).toArray();
            Step step = new Step(numbers[1], numbers[2], numbers[3]);
            long begin = System.nanoTime() + LEAD_NANOS;
            List<Future<Integer>> shares = new ArrayList<>();
            for (int thread = 0; thread < step.threads(); thread++) {
                int offset = thread;
                shares.add(threads.submit(() -> {
                    write(step, numbers[0], offset, begin);
                    return offset;
                }));
            }
            for (Future<Integer> share : shares) {
                share.get();
            }
            System.out.println("=" + begin);
        }
    }

    /** Writes the share of one thread, each update when it is due, until the time limit of the step. */
    private void write(Step step, int first, int offset, long begin) throws Exception {
        long end = begin + step.limitNanos();
        for (int update = offset; update < step.count(); update += step.threads()) {
            if (!writeWhenDue(first + update, begin + step.dueNanos(update), end)) {
                return;
            }
        }
    }

    private boolean writeWhenDue(int number, long due, long end) throws Exception {
        String key = keyOf(number);
        String value = number + PADDING;
        long now = System.nanoTime();
        for (; now < due; now = System.nanoTime()) {
            LockSupport.parkNanos(due - now);
        }
        if (now <= end) {
            timestamps.set(Timestamps.WRITES, number, now);
            writer.write(key, value);
        }
        return now <= end;
    }
}
