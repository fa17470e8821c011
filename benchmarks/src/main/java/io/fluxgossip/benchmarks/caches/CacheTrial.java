package io.fluxgossip.benchmarks.caches;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Loopback;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.libraries.CacheLibrary;
import io.fluxgossip.benchmarks.libraries.NearCache;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * Measures three instances with a cache each. The first one changes values at a fixed rate, and the others read. Each
 * group of figures has a phase of its own, so that loads add neither to the bytes nor to the delay. A phase begins
 * with all keys cached, and its first fifth is not measured.
 */
public final class CacheTrial {

    /** Share of the reads that load their value, in percent. */
    private static final Figure MISSES = new Figure("Misses, %");

    /** Share of the reads that return a value which has been changed, in percent. */
    private static final Figure STALE_READS = new Figure("Stale reads, %");

    /** Median time from the begin of a change until a reader no longer returns the old value, in milliseconds. */
    private static final Figure MILLIS = new Figure("Median delay, ms");

    /** The 99th percentile of that time. */
    private static final Figure P99_MILLIS = new Figure("99th percentile, ms");

    /** Bytes on the loopback interface for each change, with the headers of TCP. */
    private static final Figure BYTES = new Figure("Bytes per eviction");

    /** Changes per second in the slowest phase. */
    private static final Figure RATE = new Figure("Evictions per second");

    /** Length of a phase. There are as many keys as it has changes. */
    private static final int PHASE_SECONDS = 10;

    private static final int INSTANCES = 3;
    private static final int READS_PER_CHANGE = 20;

    /** The delay is measured for one in this many changes. A prime number does not keep step with batches. */
    private static final int PROBE_DISTANCE = 13;

    private static final long POLL_NANOS = 50_000;

    /** Longest time for which a reader may return an old value. Hazelcast sends an incomplete batch after 10 s. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(60);

    private final NearCache writer;
    private final List<NearCache> readers;
    private final long nanosPerChange;
    private final int keys;
    private final int unmeasured;

    /** The number of changes of each key, which is also its value. */
    private final int[] versions;

    private final Map<Figure, Double> figures = new LinkedHashMap<>();
    private long staleReads;

    /** A change that a reader has not applied yet. */
    private record Probe(NearCache reader, String key, String value, long beginNanos) {}

    private CacheTrial(List<NearCache> instances, int rate, int keys) {
        this.writer = instances.getFirst();
        this.readers = instances.subList(1, instances.size());
        this.nanosPerChange = 1_000_000_000L / rate;
        this.keys = keys;
        this.unmeasured = keys / 5;
        this.versions = new int[keys];
    }

    /** Arguments: the library, and the number of changes per second. */
    public static void main(String[] args) throws IOException {
        int rate = Integer.parseInt(args[1]);
        measure(CacheLibrary.valueOf(args[0]), rate, rate * PHASE_SECONDS).forEach(Figure::print);
        System.exit(0);
    }

    private static Map<Figure, Double> measure(CacheLibrary library, int rate, int keys) throws IOException {
        Map<String, String> database = new ConcurrentHashMap<>();
        List<NearCache> instances = new ArrayList<>();
        int port = Ports.free();
        try {
            for (int number = 0; number < INSTANCES; number++) {
                instances.add(library.start(number, port, database));
            }
            return new CacheTrial(instances, rate, keys).measure();
        } finally {
            instances.forEach(NearCache::close);
        }
    }

    private Map<Figure, Double> measure() {
        for (int key = 0; key < keys; key++) {
            change(key);
        }
        measureHits();
        measureBytes();
        measureDelay();
        return figures;
    }

    private static String nameOf(int key) {
        return "order-" + (100_000 + key);
    }

    private void change(int key) {
        versions[key]++;
        writer.change(nameOf(key), String.valueOf(versions[key]));
    }

    private boolean readsCurrentValue(NearCache reader, int key) {
        return String.valueOf(versions[key]).equals(reader.get(nameOf(key)));
    }

    /** Waits until each reader has cached the current value of each key. */
    private void fillCaches() {
        long beginNanos = System.nanoTime();
        for (int key = 0; key < keys; key++) {
            for (NearCache reader : readers) {
                while (!readsCurrentValue(reader, key)) {
                    requireInTime(beginNanos);
                    LockSupport.parkNanos(nanosPerChange);
                }
            }
        }
    }

    private static void requireInTime(long beginNanos) {
        if (System.nanoTime() - beginNanos > MAX_DELAY.toNanos()) {
            throw new IllegalStateException("a reader returns an old value after " + MAX_DELAY);
        }
    }

    /** Runs steps at the rate of the changes, as many as there are keys. */
    private void runPhase(IntConsumer step) {
        long beginNanos = System.nanoTime();
        for (int number = 0; number < keys; number++) {
            LockSupport.parkNanos(beginNanos + number * nanosPerChange - System.nanoTime());
            step.accept(number);
        }
        figures.merge(RATE, keys * 1e9 / (System.nanoTime() - beginNanos), Math::min);
    }

    private long misses() {
        return readers.stream().mapToLong(NearCache::misses).sum();
    }

    /** Changes and reads choose their keys at random, so about one read in 21 has to load. */
    private void measureHits() {
        fillCaches();
        SplittableRandom random = new SplittableRandom(1);
        List<Long> missesAtBegin = new ArrayList<>();
        runPhase(number -> {
            if (number == unmeasured) {
                missesAtBegin.add(misses());
                staleReads = 0;
            }
            change(random.nextInt(keys));
            for (NearCache reader : readers) {
                for (int read = 0; read < READS_PER_CHANGE; read++) {
                    staleReads += readsCurrentValue(reader, random.nextInt(keys)) ? 0 : 1;
                }
            }
        });
        double reads = (double) (keys - unmeasured) * readers.size() * READS_PER_CHANGE;
        figures.put(MISSES, 100 * (misses() - missesAtBegin.get(0)) / reads);
        figures.put(STALE_READS, 100 * staleReads / reads);
    }

    private void measureBytes() {
        fillCaches();
        List<Loopback> readings = new ArrayList<>();
        runPhase(key -> {
            Loopback reading = key == unmeasured || key == keys - 1 ? Loopback.now() : null;
            if (reading != null) {
                readings.add(reading);
            }
            change(key);
        });
        if (readings.size() == 2) {
            figures.put(BYTES, (double) readings.get(1).since(readings.get(0)).bytes() / (keys - 1 - unmeasured));
        }
    }

    /** The last changes are not probed, since they may stay in an incomplete batch when the phase ends. */
    private void measureDelay() {
        fillCaches();
        Queue<Probe> probes = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> phase = CompletableFuture.runAsync(() -> runPhase(key -> {
            if (key >= unmeasured && key < keys - unmeasured / 2 && key % PROBE_DISTANCE == 0) {
                String value = String.valueOf(versions[key] + 1);
                readers.forEach(reader -> probes.add(new Probe(reader, nameOf(key), value, System.nanoTime())));
            }
            change(key);
        }));
        List<Double> millis = new ArrayList<>();
        while (!phase.isDone() || !probes.isEmpty()) {
            poll(probes, millis);
            LockSupport.parkNanos(POLL_NANOS);
        }
        phase.join();
        figures.put(MILLIS, new Spread(millis).median());
        figures.put(P99_MILLIS, new Spread(millis).percentile(99));
    }

    /** A delay ends when the read begins that returns the new value, so it does not include that load. */
    private static void poll(Queue<Probe> probes, List<Double> millis) {
        for (Iterator<Probe> waiting = probes.iterator(); waiting.hasNext(); ) {
            Probe probe = waiting.next();
            requireInTime(probe.beginNanos());
            long readNanos = System.nanoTime();
            if (probe.value().equals(probe.reader().get(probe.key()))) {
                millis.add((readNanos - probe.beginNanos()) / 1e6);
                waiting.remove();
            }
        }
    }
}
