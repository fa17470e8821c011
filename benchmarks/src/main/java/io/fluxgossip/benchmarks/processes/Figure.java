package io.fluxgossip.benchmarks.processes;

/** A result of a trial with processes. Times run from a write until the last subscriber on another node has it. */
public enum Figure {
    /** Median time at 500 updates a second after a warm-up, in milliseconds. */
    MEDIAN,
    /** 99th percentile of those times. */
    P99,
    /** Processor time of all processes per update meanwhile, in milliseconds. */
    CPU,
    /** Median time of the first 500 updates of new processes, at 100 a second, in milliseconds. */
    FIRST_MEDIAN,
    /** 99th percentile of those times. */
    FIRST_P99,
    /** Updates per second in a burst of single writes. Missing if one was lost. */
    BURST,
    /** Resident memory of a receiving process before the burst, in MB. Missing on other systems than Linux. */
    MEMORY,
    /** Updates that did not reach all subscribers, although the trial waited as long as any arrived. */
    LOST;

    /** Returns whether the first of two values is the better one. */
    public boolean isBetter(double one, double other) {
        return this == BURST ? one > other : one < other;
    }
}
