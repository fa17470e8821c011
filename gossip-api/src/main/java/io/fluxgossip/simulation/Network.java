package io.fluxgossip.simulation;

import io.fluxgossip.model.internal.Durations;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The settings of a virtual network: latency, loss and partitions. They can change at any time, and apply to messages
 * that are sent afterwards.
 *
 * <p>Lost messages do not close connections. Messages can overtake each other if latencies differ.
 */
public final class Network {

    private final RandomGenerator random;

    private long minLatencyMicros = 1_000;
    private long maxLatencyMicros = 1_000;
    private double loss;
    private double duplication;
    private final Map<String, Integer> slowdown = new TreeMap<>();
    private final Map<String, Integer> parts = new TreeMap<>();
    private final Set<Way> cuts = new HashSet<>();

    private record Way(String from, String to) {}

    /** One in which nothing is lost and everything takes a millisecond; all chance comes from this generator. */
    public Network(RandomGenerator random) {
        this.random = random;
    }

    /** One way; the default is 1 ms. */
    public Network latency(Duration fixed) {
        return latency(fixed, fixed);
    }

    /** One way, uniform between the two; both in steps of a microsecond. */
    public Network latency(Duration atLeast, Duration atMost) {
        if (atLeast.isNegative() || atMost.compareTo(atLeast) < 0) {
            throw new IllegalArgumentException("latency must be 0 or more, was " + atLeast + " to " + atMost);
        }
        minLatencyMicros = Durations.bounded(atLeast).toNanos() / 1_000;
        maxLatencyMicros = Durations.bounded(atMost).toNanos() / 1_000;
        return this;
    }

    /** Chance that a message is lost, 0 to 1; the default is 0. */
    public Network loss(double chance) {
        loss = checked("loss", chance);
        return this;
    }

    /** Chance that a message arrives twice, 0 to 1; the default is 0. */
    public Network duplication(double chance) {
        duplication = checked("duplication", chance);
        return this;
    }

    private static double checked(String name, double chance) {
        if (!(chance >= 0 && chance <= 1)) {
            throw new IllegalArgumentException(name + " must be 0 to 1, was " + chance);
        }
        return chance;
    }

    /** All that goes to and from this node takes so many times as long; 1 is as usual. */
    public Network slow(String node, int times) {
        if (times < 1) {
            throw new IllegalArgumentException("a link takes 1 or more times as long, was " + times);
        }
        slowdown.put(node, times);
        return this;
    }

    /** Puts a node into a part of the network; nodes reach only those in the same part. All begin in part 0. */
    public void assign(String node, int part) {
        parts.put(node, part);
    }

    /** Cuts one way between two nodes: what the first one sends is lost, what the other one sends arrives. */
    public void cut(String from, String to) {
        cuts.add(new Way(from, to));
    }

    /** All nodes are in one part again, and no way is cut. */
    public void heal() {
        parts.clear();
        cuts.clear();
    }

    public int partOf(String node) {
        return parts.isEmpty() ? 0 : parts.getOrDefault(node, 0);
    }

    /** Whether both are in the same part, and the way is not cut. */
    public boolean reaches(String from, String to) {
        return partOf(from) == partOf(to) && (cuts.isEmpty() || !cuts.contains(new Way(from, to)));
    }

    /** Whether each reaches the other one, as a connection needs it. */
    public boolean connects(String one, String other) {
        return reaches(one, other) && reaches(other, one);
    }

    /** How long the next message between these two takes. */
    public long drawLatencyMicros(String from, String to) {
        int times = slowdown.isEmpty() ? 1 : Math.max(slowdownOf(from), slowdownOf(to));
        return times * drawLatencyMicros();
    }

    private int slowdownOf(String node) {
        return slowdown.getOrDefault(node, 1);
    }

    private long drawLatencyMicros() {
        return minLatencyMicros == maxLatencyMicros
                ? minLatencyMicros
                : random.nextLong(minLatencyMicros, maxLatencyMicros + 1);
    }

    public long maxLatencyMicros() {
        return maxLatencyMicros;
    }

    /** Whether the next message is lost. */
    public boolean drawLoss() {
        return loss > 0 && random.nextDouble() < loss;
    }

    public boolean drawDuplication() {
        return duplication > 0 && random.nextDouble() < duplication;
    }
}
