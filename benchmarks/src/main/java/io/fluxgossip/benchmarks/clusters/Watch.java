package io.fluxgossip.benchmarks.clusters;

import io.fluxgossip.benchmarks.libraries.Node.Reader;
import io.fluxgossip.benchmarks.libraries.Node.State;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Polls replicas until a deadline. Results are seconds since the creation of the watch; infinite after a timeout. */
final class Watch {

    private static final long FAST_POLL_NANOS = 30_000;
    private static final long POLL_NANOS = 2_000_000;

    /** Time for which equal replicas must stay unchanged to count as converged. */
    private static final long STABLE_NANOS = 200_000_000;

    private final long begin = System.nanoTime();
    private final Duration timeout;

    Watch(Duration timeout) {
        this.timeout = timeout;
    }

    long remainingNanos() {
        return begin + timeout.toNanos() - System.nanoTime();
    }

    double seconds() {
        return (System.nanoTime() - begin) / 1e9;
    }

    /** Waits until each replica holds one value. */
    double untilSeen(List<State> replicas, String key, String value) {
        return until(replicas, replica -> value.equals(replica.reader().get(key)), FAST_POLL_NANOS);
    }

    /** Waits until each replica holds these values. */
    double untilHeld(List<State> replicas, Map<String, String> expected) {
        return until(replicas, replica -> holds(replica, expected), POLL_NANOS);
    }

    /** Waits until a new replica holds these values. Checks its size first, which disturbs the transfer less. */
    double untilCaughtUp(State joined, Map<String, String> expected) {
        return until(
                List.of(joined), replica -> replica.size() >= expected.size() && holds(replica, expected), POLL_NANOS);
    }

    /** Waits until all replicas hold the same values for these keys, and keep them. */
    double untilConverged(List<State> replicas, Collection<String> keys) {
        do {
            Reader reader = replicas.getFirst().reader();
            Map<String, String> values = new HashMap<>();
            keys.forEach(key -> values.computeIfAbsent(key, reader::get));
            boolean areEqual =
                    values.size() == keys.size() && replicas.stream().allMatch(replica -> holds(replica, values));
            double seconds = seconds();
            LockSupport.parkNanos(areEqual ? STABLE_NANOS : POLL_NANOS);
            if (areEqual && replicas.stream().allMatch(replica -> holds(replica, values))) {
                return seconds;
            }
        } while (remainingNanos() > 0);
        return Double.POSITIVE_INFINITY;
    }

    private static boolean holds(State replica, Map<String, String> expected) {
        Reader reader = replica.reader();
        return expected.entrySet().stream().allMatch(entry -> entry.getValue().equals(reader.get(entry.getKey())));
    }

    /** Pauses are random, because equal ones would round all times up to their multiples. */
    private double until(List<State> replicas, Predicate<State> condition, long pauseNanos) {
        for (State replica : replicas) {
            while (!condition.test(replica)) {
                if (remainingNanos() < 0) {
                    return Double.POSITIVE_INFINITY;
                }
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(2 * pauseNanos));
            }
        }
        return seconds();
    }
}
