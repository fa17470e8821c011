package io.fluxgossip.benchmarks.scale;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.Supplier;

/** Measures the CPU time and allocations of this thread, which exclude other processes and garbage collection. */
final class Work {

    private static final double NANOS_PER_MILLI = 1e6;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private long longest;
    private long nanos;
    private long bytes;

    /** The longest and the total CPU time, and the allocated bytes, since the last call of {@link #take}. */
    record Total(double longestMillis, double millis, long bytes) {}

    <T> T measure(Supplier<T> piece) {
        long allocated = threads.getCurrentThreadAllocatedBytes();
        long begin = threads.getCurrentThreadCpuTime();
        T result = piece.get();
        long took = threads.getCurrentThreadCpuTime() - begin;
        longest = Math.max(longest, took);
        nanos += took;
        bytes += threads.getCurrentThreadAllocatedBytes() - allocated;
        return result;
    }

    void measure(Runnable piece) {
        measure(() -> {
            piece.run();
            return true;
        });
    }

    Total take() {
        Total total = new Total(longest / NANOS_PER_MILLI, nanos / NANOS_PER_MILLI, bytes);
        longest = 0;
        nanos = 0;
        bytes = 0;
        return total;
    }
}
