package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.jvm.Heap;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.libraries.Node;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The process of one node, with a subscriber. Each answer on stdout is {@code =} and a number. The first one is the
 * time that it has needed to join, in nanoseconds. For a line {@code FIRST COUNT RATE THREADS} on stdin it writes a
 * {@link Step}, and answers with the time at which the step began. It answers {@link #HEAP} with its used heap in
 * bytes, and {@link #READ} with the CPU time of a million reads in nanoseconds. It exits when stdin ends.
 */
final class Member {

    /** Number of the first update of a trial. With 8 digits and the padding, a value has 64 B, or 1 kB in a stall. */
    static final int FIRST_UPDATE = 10_000_000;

    static final String HEAP = "heap";
    static final String READ = "read";

    /** Reads each key once, for reads that take a round trip. */
    static final String READ_ONCE = "read once";

    /** Number of keys that a node of {@link Kind#JOIN} fetches. */
    private static final int KEYS_OF_JOIN = 100_000;

    /** Time that the writing threads get to start before the first update is due. */
    private static final long LEAD_NANOS = 2_000_000;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Timestamps timestamps;
    private final Writer writer;
    private final String padding;
    private Node.Reader reader = key -> null;

    private interface Writer {
        void write(String key, String value) throws Exception;
    }

    private Member(Node node, Kind kind, Timestamps timestamps, int number, int nodes) throws Exception {
        this.timestamps = timestamps;
        this.padding = " " + "x".repeat(kind == Kind.STALL ? 991 : 55);
        IntConsumer onArrived = update -> timestamps.set(Timestamps.arrivalsAt(number), update, System.nanoTime());
        IntConsumer onConfirmed = update -> {
            long now = System.nanoTime();
            for (int other = 1; other < nodes; other++) {
                timestamps.set(Timestamps.arrivalsAt(other), update, now);
            }
        };
        writer = switch (kind) {
            case STATE, FIRST_UPDATES, STALL, EIGHT_NODES, TLS, READS, START, CACHED_START ->
                watching(node.stateWithChanges(), onArrived);
            case JSON_READS, LIVE_MAP_READS -> watching(node.jsonState(kind == Kind.LIVE_MAP_READS), onArrived);
            case DECODED_READS -> {
                Node.State state = node.state();
                Writer ofState = watching(state, onArrived);
                reader = state.decodedReader();
                yield ofState;
            }
            case REMOTE_READS -> {
                Writer ofState = watching(node.stateWithChanges(), onArrived);
                reader = node.remoteReader();
                yield ofState;
            }
            case JOIN, CACHED_JOIN -> filled(node.state(), number == 0);
            case EVENTS, SUSTAINED -> {
                Node.Events events = node.events(value -> onArrived.accept(numberOf(value)));
                yield (key, value) -> events.publish(value);
            }
            case COUNTERS -> counting(node, onArrived);
            case CONFIRMED, RARELY_CONFIRMED -> {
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

    private Writer watching(Node.State state, IntConsumer onArrived) {
        state.subscribe(value -> onArrived.accept(numberOf(value)));
        reader = state.reader();
        return state::put;
    }

    private static int numberOf(String value) {
        return Integer.parseInt(value, 0, value.indexOf(' '), 10);
    }

    private static String keyOf(int update) {
        return "key-" + update % Step.KEYS;
    }

    /** Returns when the map has all keys, which the first node writes and the other one fetches. */
    private Writer filled(Node.State state, boolean isFirst) throws Exception {
        if (isFirst) {
            state.load(IntStream.range(0, KEYS_OF_JOIN)
                    .boxed()
                    .collect(Collectors.toMap(key -> "key-" + key, key -> (FIRST_UPDATE + key) + padding)));
        }
        while (state.size() < KEYS_OF_JOIN) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        return state::put;
    }

    /** Reads all keys in each round, in an order that is not that of their writes. */
    private long readNanos(int rounds) {
        List<String> keys = IntStream.range(0, Step.KEYS)
                .mapToObj(index -> keyOf(31 * index))
                .toList();
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int round = 0; round < rounds; round++) {
            for (String key : keys) {
                Objects.requireNonNull(reader.get(key), key);
            }
        }
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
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
            Library library = Library.named(args[0]);
            Kind kind = Kind.valueOf(args[1]);
            long start = System.nanoTime();
            Library.Starter starter =
                    kind == Kind.TLS ? library.starterWithTls().orElseThrow() : library.starter();
            Node node = starter.start(number, Integer.parseInt(args[4]));
            Member member = new Member(node, kind, timestamps, number, Integer.parseInt(args[3]));
            System.out.println("=" + (System.nanoTime() - start));
            member.serve();
        } catch (Exception failure) {
            System.out.println(failure);
        } finally {
            ProcessHandle.current().children().forEach(ProcessHandle::destroy);
            // The threads of a library would keep the process alive.
            Runtime.getRuntime().halt(0);
        }
    }

    private void serve() throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            long answer = switch (line) {
                case HEAP -> Heap.reachableBytes();
                case READ -> readNanos(100);
                case READ_ONCE -> readNanos(1);
                default ->
                    write(Stream.of(line.split(" ", -1))
                            .mapToInt(Integer::parseInt)
                            .toArray());
            };
            System.out.println("=" + answer);
        }
    }

    /** Writes a step, and returns the time at which it began. */
    private long write(int[] numbers) throws Exception {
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
        return begin;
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
        String value = number + padding;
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
