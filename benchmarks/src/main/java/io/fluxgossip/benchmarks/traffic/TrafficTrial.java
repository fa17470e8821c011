package io.fluxgossip.benchmarks.traffic;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Heap;
import io.fluxgossip.benchmarks.jvm.Loopback;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.libraries.Node;
import io.fluxgossip.benchmarks.libraries.Node.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** Measures the heap and the bytes of five nodes in this JVM. These counts depend little on the machine. */
public final class TrafficTrial {

    private static final Figure UPDATE_BYTES = new Figure("Bytes per update and replica");
    private static final Figure IDLE_BYTES = new Figure("Idle bytes per node and second");
    private static final Figure HEAP = new Figure("Heap per empty node, MB");

    private static final int NODES = 5;
    private static final int FIRST_UPDATES = 10;
    private static final int UPDATES = 60;
    private static final int FORMATION_ATTEMPTS = 9;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration UPDATES_LIMIT = Duration.ofSeconds(4);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(5);
    private static final Duration SETTLING = Duration.ofMillis(9_500);
    private static final Duration IDLE = Duration.ofSeconds(8);
    private static final long POLL_NANOS = 30_000;

    private final List<State> replicas = new ArrayList<>();
    private long written;

    private TrafficTrial() {}

    /** The argument is the library. */
    public static void main(String[] args) throws Exception {
        List<Node> nodes = new ArrayList<>();
        TrafficTrial trial = new TrafficTrial();
        long heapBefore = Heap.reachableBytes();
        int port = Ports.free();
        try {
            for (int number = 0; number < NODES; number++) {
                nodes.add(Library.named(args[0]).starter().start(number, port));
                trial.replicas.add(nodes.getLast().state());
            }
            trial.measure(heapBefore);
        } finally {
            Node.closeAll(nodes);
        }
        System.exit(0);
    }

    private void measure(long heapBefore) throws Exception {
        awaitCluster();
        long heap = Heap.reachableBytes() - heapBefore;
        writeInRotation(FIRST_UPDATES);
        Thread.sleep(SETTLING);
        long beforeIdle = sentBytes();
        Thread.sleep(IDLE);
        long afterIdle = sentBytes();
        int updates = writeInRotation(UPDATES);
        UPDATE_BYTES.print((double) (sentBytes() - afterIdle) / updates / (NODES - 1));
        IDLE_BYTES.print((double) (afterIdle - beforeIdle) / NODES / IDLE.toSeconds());
        HEAP.print(heap / 1e6 / NODES);
    }

    private static long sentBytes() {
        return Objects.requireNonNull(Loopback.now(), "this system does not count the bytes on loopback")
                .bytes();
    }

    /** Returns when all nodes have received a write of each node. */
    private void awaitCluster() throws Exception {
        int failures = 0;
        for (int node = 0; node < NODES; node++) {
            while (!writeUntilHeld(node, "hello-" + node)) {
                if (++failures == FORMATION_ATTEMPTS) {
                    throw new IllegalStateException("the nodes have not formed a cluster");
                }
            }
        }
    }

    /** Writes one update at a time, with keys of 16 B. Returns their number, which is lower for a slow library. */
    private int writeInRotation(int atMost) throws Exception {
        long beginNanos = System.nanoTime();
        int count = 0;
        while (count < atMost && System.nanoTime() - beginNanos < UPDATES_LIMIT.toNanos()) {
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(LONGEST_PAUSE.toNanos()));
            if (!writeUntilHeld(count % NODES, String.format(Locale.ROOT, "key-%012d", count))) {
                throw new IllegalStateException("an update has not reached all nodes after " + TIMEOUT);
            }
            count++;
        }
        return count;
    }

    /** Writes a value of 64 B that sorts after all earlier ones, and returns whether all nodes hold it in time. */
    private boolean writeUntilHeld(int node, String key) throws Exception {
        String value = String.format(Locale.ROOT, "%012d:", written++) + "x".repeat(51);
        long beginNanos = System.nanoTime();
        replicas.get(node).put(key, value);
        for (State replica : replicas) {
            while (!value.equals(replica.reader().get(key))) {
                if (System.nanoTime() - beginNanos > TIMEOUT.toNanos()) {
                    return false;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        return true;
    }
}
