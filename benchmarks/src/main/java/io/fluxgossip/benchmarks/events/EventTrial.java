package io.fluxgossip.benchmarks.events;

import io.fluxgossip.benchmarks.jvm.Spread;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;

/** Measures one cluster. The first node sends, and each node has one subscriber. */
public final class EventTrial {

    private static final int PAYLOAD_BYTES = 64;
    private static final int SINGLES = 400;
    private static final int BURST = 100_000;
    private static final Duration WARM_UP = Duration.ofSeconds(8);
    private static final Duration LONGEST = Duration.ofSeconds(20);
    private static final Duration FORMATION = Duration.ofSeconds(60);
    private static final long LONGEST_PAUSE_NANOS = 3_000_000;

    private final EventPeer peer;
    private final int nodes;

    /** The number of the last event that the subscriber of each node received. */
    private final AtomicIntegerArray last;

    /** How many events each subscriber received since the beginning of a burst, and the sum of their numbers. */
    private final AtomicLongArray count;

    private final AtomicLongArray sum;
    private int number;

    public EventTrial(EventPeer peer, int nodes) {
        this.peer = peer;
        this.nodes = nodes;
        this.last = new AtomicIntegerArray(nodes);
        this.count = new AtomicLongArray(nodes);
        this.sum = new AtomicLongArray(nodes);
    }

    /**
     * The result of a trial.
     *
     * @param millis until the last subscriber had an event, the median
     * @param rate events per second until each subscriber had all of a burst; 0 if an event was lost, which
     *     means that it was still missing after 20 s without any arrival
     */
    public record Result(double millis, double rate) {}

    /** Starts the cluster, and measures it when all subscribers receive events. */
    public Result measure() throws Exception {
        EventCluster cluster = peer.cluster().call();
        try {
            for (int node = 0; node < nodes; node++) {
                int subscriber = node;
                cluster.start(payload -> receive(subscriber, payload));
            }
            long deadline = System.nanoTime() + FORMATION.toNanos();
            while (!isReceivedByAll(cluster, Duration.ofMillis(500))) {
                if (System.nanoTime() > deadline) {
                    throw new IllegalStateException("not all subscribers receive events after " + FORMATION);
                }
            }
            warmUp(cluster);
            burst(cluster, BURST / 10);
            double millis = new Spread(singles(cluster, SINGLES, LONGEST)).median();
            return new Result(millis, burst(cluster, BURST));
        } finally {
            cluster.close();
        }
    }

    private void receive(int node, byte[] payload) {
        int received = ByteBuffer.wrap(payload).getInt();
        sum.addAndGet(node, received);
        count.incrementAndGet(node);
        last.set(node, received);
    }

    private static byte[] payload(int number) {
        return ByteBuffer.allocate(PAYLOAD_BYTES).putInt(number).array();
    }

    private boolean isReceivedByAll(EventCluster cluster, Duration atMost) throws Exception {
        long deadline = System.nanoTime() + atMost.toNanos();
        int sent = ++number;
        cluster.send(payload(sent));
        for (int node = 0; node < nodes; ) {
            if (last.get(node) == sent) {
                node++;
            } else if (System.nanoTime() > deadline) {
                return false;
            } else {
                Thread.onSpinWait();
                LockSupport.parkNanos(1_000);
            }
        }
        return true;
    }

    /** Without pauses, so that what an event runs through is compiled. */
    private void warmUp(EventCluster cluster) throws Exception {
        long end = System.nanoTime() + WARM_UP.toNanos();
        while (System.nanoTime() < end && isReceivedByAll(cluster, LONGEST)) {
            number++;
        }
    }

    /** Sends one event after the other; returns the milliseconds until the last subscriber had each of them. */
    private List<Double> singles(EventCluster cluster, int count, Duration atMost) throws Exception {
        List<Double> millis = new ArrayList<>();
        long deadline = System.nanoTime() + atMost.toNanos();
        while (millis.size() < count && System.nanoTime() < deadline) {
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(LONGEST_PAUSE_NANOS));
            long begin = System.nanoTime();
            boolean isReceived = isReceivedByAll(cluster, LONGEST);
            millis.add(isReceived ? (System.nanoTime() - begin) / 1e6 : Double.POSITIVE_INFINITY);
        }
        return millis;
    }

    private double burst(EventCluster cluster, int events) throws Exception {
        int first = number + 1;
        number += events;
        for (int node = 0; node < nodes; node++) {
            count.set(node, 0);
            sum.set(node, 0);
        }
        long begin = System.nanoTime();
        cluster.sendAll(events, offset -> payload(first + offset));
        long deadline = System.nanoTime() + LONGEST.toNanos();
        long arrived = 0;
        long expected = (long) events * (2L * first + events - 1) / 2;
        for (int node = 0; node < nodes; ) {
            if (count.get(node) == events && sum.get(node) == expected) {
                node++;
            } else if (count.get(node) != arrived) {
                arrived = count.get(node);
                deadline = System.nanoTime() + LONGEST.toNanos();
                LockSupport.parkNanos(100_000);
            } else if (System.nanoTime() > deadline) {
                return 0;
            } else {
                LockSupport.parkNanos(100_000);
            }
        }
        return events / ((System.nanoTime() - begin) / 1e9);
    }
}
