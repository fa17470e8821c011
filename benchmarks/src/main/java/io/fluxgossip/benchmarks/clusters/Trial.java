package io.fluxgossip.benchmarks.clusters;

import io.fluxgossip.benchmarks.jvm.Heap;
import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Loopback;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.libraries.Node;
import io.fluxgossip.benchmarks.libraries.Node.State;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjDoubleConsumer;
import org.jspecify.annotations.Nullable;

/** Measures one cluster in this JVM. It reads the replicas instead of relying on the library's acknowledgements. */
public final class Trial {

    private static final Duration FORMATION_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration FORMATION_RETRY = Duration.ofSeconds(10);
    private static final Duration SETTLING = Duration.ofMillis(1_500);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(5);
    private static final int KEYS = 1_000;
    private static final int PROCESS_KEYS = 100_000;
    private static final int LOAD_BATCH = 1_000;
    private static final String PADDING = "x".repeat(1_024);

    /** Line that a joining process prints when it holds all keys. */
    private static final String READY = "ready";

    private final Library library;
    private final int size;
    private final Course course;
    private final Jvm jvm;
    private final ObjDoubleConsumer<Figure> figures;
    private final List<Node> nodes = new ArrayList<>();
    private final List<State> replicas = new ArrayList<>();
    private int port;
    private long written;

    /**
     * Prepares a trial with {@code size} nodes.
     *
     * @param jvm starts the program whose command {@code member} calls {@link #joinAsProcess}
     * @param figures receives each figure as soon as it is measured
     */
    public Trial(Library library, int size, Course course, Jvm jvm, ObjDoubleConsumer<Figure> figures) {
        this.library = library;
        this.size = size;
        this.course = course;
        this.jvm = jvm;
        this.figures = figures;
    }

    /** Runs the trial; with {@code all}, also measures a stalled subscriber and joining nodes. */
    public void measure(boolean all) throws Exception {
        long heap = Heap.reachableBytes();
        int threads = ManagementFactory.getThreadMXBean().getThreadCount();
        try {
            restart();
            figures.accept(Figure.HEAP, (double) (Heap.reachableBytes() - heap) / size);
            figures.accept(
                    Figure.THREADS,
                    (double) (ManagementFactory.getThreadMXBean().getThreadCount() - threads) / size);
            List<Double> first = singles(course.first, course.timeout, Duration.ZERO);
            figures.accept(Figure.FIRST_P50, first.get(first.size() / 2));
            restartUnlessEqual(burst(course.warmUpBurst, 1, 64, size));
            measureIdle();
            measureSingles();
            if (course.burst > 0) {
                measureBurst(1, Figure.ONE_RATE, Figure.ONE_BYTES, Figure.ONE_PACKETS);
                measureBurst(size, Figure.ALL_RATE, Figure.ALL_BYTES, Figure.ALL_PACKETS);
            }
            if (all && course != Course.TURN) {
                restartUnlessEqual(measureStall());
            }
            for (int keys : all ? course.joins() : List.<Integer>of()) {
                figures.accept(Figure.valueOf("JOIN_" + keys), join(keys));
            }
            if (all && library.spansProcesses()) {
                figures.accept(Figure.PROCESS, joinFromProcess(PROCESS_KEYS));
            }
        } finally {
            Node.closeAll(nodes);
        }
    }

    /** Starts a new cluster, and returns when all nodes have received a write of each node. */
    private void restart() throws Exception {
        Node.closeAll(nodes);
        nodes.clear();
        replicas.clear();
        port = Ports.free();
        while (nodes.size() < size) {
            addNode();
        }
        Watch formation = new Watch(FORMATION_TIMEOUT);
        while (formation.remainingNanos() > 0) {
            Map<String, String> hellos = new LinkedHashMap<>();
            for (int node = 0; node < size; node++) {
                String value = nextValue(64);
                hellos.put("hello-" + node, value);
                replicas.get(node).put("hello-" + node, value);
            }
            if (Double.isFinite(new Watch(FORMATION_RETRY).untilHeld(replicas, hellos))) {
                return;
            }
        }
        throw new IllegalStateException("no cluster of " + size + " nodes within " + FORMATION_TIMEOUT);
    }

    private State addNode() throws Exception {
        Node node = library.starter().start(nodes.size(), port);
        nodes.add(node);
        replicas.add(node.state());
        return replicas.getLast();
    }

    /** Replaces the cluster after a burst that has timed out, because its backlog would distort the next phase. */
    private void restartUnlessEqual(double burstSeconds) throws Exception {
        if (Double.isInfinite(burstSeconds)) {
            restart();
        }
    }

    /** Waits for the traffic of the previous phase to end. */
    private void settle() {
        LockSupport.parkNanos(Math.min(SETTLING.toNanos(), course.idle.toNanos()));
    }

    private void measureIdle() {
        settle();
        LockSupport.parkNanos(course.idle.toNanos());
        Loopback before = Loopback.now();
        LockSupport.parkNanos(course.idle.toNanos());
        reportTraffic(before, size * course.idle.toNanos() / 1e9, Figure.IDLE_BYTES, Figure.IDLE_PACKETS);
    }

    private void reportTraffic(@Nullable Loopback before, double divisor, Figure bytes, Figure packets) {
        Loopback now = Loopback.now();
        if (now != null && before != null) {
            figures.accept(bytes, now.since(before).bytes() / divisor);
            figures.accept(packets, now.since(before).packets() / divisor);
        }
    }

    private void measureSingles() throws Exception {
        singles(Integer.MAX_VALUE, course.warmUp, Duration.ZERO);
        Loopback before = Loopback.now();
        List<Double> millis = singles(course.singles, course.singlesLimit, LONGEST_PAUSE);
        int updates = millis.size();
        reportTraffic(before, (double) updates * (size - 1), Figure.SINGLE_BYTES, Figure.SINGLE_PACKETS);
        figures.accept(Figure.SEEN_UPDATES, updates);
        figures.accept(Figure.SEEN_P50, millis.get(updates / 2));
        figures.accept(Figure.SEEN_P99, millis.get((int) (updates * 0.99)));
    }

    /** Writes on the nodes in rotation, and waits for each update. Returns the delays in milliseconds, sorted. */
    private List<Double> singles(int count, Duration limit, Duration longestPause) throws Exception {
        Watch phase = new Watch(limit);
        List<Double> millis = new ArrayList<>();
        while (millis.size() < count && phase.remainingNanos() > 0) {
            String key = key(millis.size() % KEYS);
            String value = nextValue(64);
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(longestPause.toNanos() + 1));
            Watch watch = new Watch(course.timeout);
            replicas.get(millis.size() % size).put(key, value);
            millis.add(1e3 * watch.untilSeen(replicas, key, value));
        }
        millis.sort(null);
        return millis;
    }

    private void measureBurst(int writers, Figure rate, Figure bytes, Figure packets) throws Exception {
        settle();
        int updates = course.burst / writers * writers;
        Loopback before = Loopback.now();
        double seconds = burst(updates, writers, 64, size);
        figures.accept(rate, updates / seconds);
        reportTraffic(before, (double) updates * (size - 1), bytes, packets);
        restartUnlessEqual(seconds);
    }

    /** Writes on the first nodes concurrently. Returns the seconds until the first {@code readers} nodes are equal. */
    private double burst(int updates, int writers, int valueBytes, int readers) throws Exception {
        List<Callable<State>> tasks = new ArrayList<>();
        Map<String, String> last = new LinkedHashMap<>();
        for (State writer : replicas.subList(0, writers)) {
            List<Map.Entry<String, String>> entries = new ArrayList<>();
            while (entries.size() < updates / writers) {
                entries.add(Map.entry(key(entries.size() % KEYS), nextValue(valueBytes)));
            }
            entries.forEach(entry -> last.put(entry.getKey(), entry.getValue()));
            tasks.add(() -> {
                writer.putAll(entries);
                return writer;
            });
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            Watch watch = new Watch(course.timeout);
            for (Future<State> task : threads.invokeAll(tasks, watch.remainingNanos(), TimeUnit.NANOSECONDS)) {
                if (task.isCancelled()) {
                    return Double.POSITIVE_INFINITY;
                }
                task.get();
            }
            List<State> read = replicas.subList(0, readers);
            return writers == 1 ? watch.untilHeld(read, last) : watch.untilConverged(read, last.keySet());
        } finally {
            threads.shutdownNow();
        }
    }

    /** Stalls a subscriber on the last node, which may then lag. Values of 1 KiB make a backlog visible in the heap. */
    private double measureStall() throws Exception {
        burst(KEYS, 1, 1_024, size);
        settle();
        long heap = Heap.reachableBytes();
        Runnable release = replicas.get(size - 1).stall();
        try {
            double seconds = burst(course.burst, 1, 1_024, size - 1);
            figures.accept(Figure.STALL_HEAP, (double) (Heap.reachableBytes() - heap));
            figures.accept(Figure.STALL_RATE, course.burst / seconds);
            return seconds;
        } finally {
            release.run();
        }
    }

    /** Returns the seconds until a new node holds this many keys; NaN if the cluster could not be filled in time. */
    private double join(int keys) throws Exception {
        Map<String, String> held = fill(keys);
        Watch watch = new Watch(course.timeout);
        return held == null ? Double.NaN : watch.untilCaughtUp(addNode(), held);
    }

    /** Returns the time of {@link #join} for a node in a new process, including the start of its JVM. */
    private double joinFromProcess(int keys) throws Exception {
        if (fill(keys) == null) {
            return Double.NaN;
        }
        List<String> arguments = List.of(
                "member",
                "--peer=" + library,
                "--port=" + port,
                "--before=" + nodes.size(),
                "--keys=" + replicas.getFirst().size());
        Duration timeout = course.timeout.multipliedBy(2);
        Watch watch = new Watch(timeout);
        double[] seconds = {Double.POSITIVE_INFINITY};
        Jvm.succeeds(
                jvm.start(arguments), timeout, line -> seconds[0] = line.equals(READY) ? watch.seconds() : seconds[0]);
        return seconds[0];
    }

    /** Joins the cluster of a trial in another process, reports when this many keys are held, and leaves. */
    public static void joinAsProcess(Library library, int number, int port, int keys) throws Exception {
        Node node = library.starter().start(number, port);
        State replica = node.state();
        while (replica.size() < keys) {
            LockSupport.parkNanos(1_000_000);
        }
        System.out.println(READY);
        node.close();
    }

    /** Writes this many keys and returns their entries; null unless the original nodes hold them in time. */
    private @Nullable Map<String, String> fill(int keys) throws Exception {
        Map<String, String> all = new LinkedHashMap<>();
        Watch watch = new Watch(course.timeout);
        while (all.size() < keys && watch.remainingNanos() > 0) {
            Map<String, String> batch = new LinkedHashMap<>();
            while (batch.size() < LOAD_BATCH) {
                batch.put(key(all.size() + batch.size()), nextValue(64));
            }
            replicas.getFirst().load(batch);
            all.putAll(batch);
        }
        return all.size() >= keys && Double.isFinite(watch.untilHeld(replicas.subList(0, size), all)) ? all : null;
    }

    /** Returns a key of 16 bytes. */
    private static String key(int number) {
        return String.format(Locale.ROOT, "key-%012d", number);
    }

    /** Returns a value that sorts after all earlier ones. */
    private String nextValue(int bytes) {
        String head = String.format(Locale.ROOT, "%012d:", written++);
        return head + PADDING.substring(0, bytes - head.length());
    }
}
