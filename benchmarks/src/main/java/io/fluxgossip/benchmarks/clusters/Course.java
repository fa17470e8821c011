package io.fluxgossip.benchmarks.clusters;

import java.time.Duration;
import java.util.List;

/** The length of each phase of a {@link Trial}. */
public enum Course {
    FULL(1_500, 10_000, 300, 5_000, 5_000, 20_000, 10_000, 8_000),
    QUICK(1_500, 10_000, 60, 4_000, 2_000, 20_000, 10_000, 8_000),
    /** Only the figures that a {@link Comparison} uses. */
    TURN(1_500, 10_000, 300, 4_000, 5_000, 20_000, 5_000, 200),
    /** Only heap and traffic, which need no warm-up. */
    TRAFFIC(10, 0, 60, 4_000, 0, 0, 10_000, 8_000);

    /** Number of single updates that are measured directly after the start, before the JIT compiler has run. */
    final int first;

    /** Time for which single updates are written before the measured ones. */
    final Duration warmUp;

    /** Largest number of measured single updates, and the time after which no further one is written. */
    final int singles;

    final Duration singlesLimit;

    /** Number of updates in the burst that warms up, and in each measured burst; 0 for no bursts. */
    final int warmUpBurst;

    final int burst;

    /** Time within which replicas must become equal. */
    final Duration timeout;

    /** Time for which idle traffic is counted. */
    final Duration idle;

    /** Times are in milliseconds. */
    Course(int first, int warmUp, int singles, int singlesLimit, int warmUpBurst, int burst, int timeout, int idle) {
        this.first = first;
        this.warmUp = Duration.ofMillis(warmUp);
        this.singles = singles;
        this.singlesLimit = Duration.ofMillis(singlesLimit);
        this.warmUpBurst = warmUpBurst;
        this.burst = burst;
        this.timeout = Duration.ofMillis(timeout);
        this.idle = Duration.ofMillis(idle);
    }

    /** Returns the numbers of keys at which a node joins in the same JVM. */
    List<Integer> joins() {
        return this == TURN ? List.of() : List.of(1_000, 10_000, 100_000);
    }
}
