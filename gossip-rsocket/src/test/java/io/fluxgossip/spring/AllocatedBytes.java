package io.fluxgossip.spring;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Counts what code allocates on the calling thread. */
public final class AllocatedBytes {

    private static final int RUNS = 10_000;

    private AllocatedBytes() {}

    /** Returns the mean of many runs, without the first one. */
    public static long perRun(Runnable code) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        code.run();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int run = 0; run < RUNS; run++) {
            code.run();
        }
        return (threads.getCurrentThreadAllocatedBytes() - before) / RUNS;
    }
}
