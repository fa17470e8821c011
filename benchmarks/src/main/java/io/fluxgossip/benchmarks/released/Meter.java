package io.fluxgossip.benchmarks.released;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.fluxgossip.benchmarks.jvm.Loopback;
import java.lang.management.ManagementFactory;
import java.util.Arrays;

/**
 * The CPU time, allocations and loopback traffic of this process so far.
 *
 * @param allocated the bytes allocated by all threads that are still alive
 */
record Meter(long cpuNanos, long allocated, long bytes, long packets) {

    private static final OperatingSystemMXBean SYSTEM =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    static Meter now() {
        long allocated = Arrays.stream(THREADS.getThreadAllocatedBytes(THREADS.getAllThreadIds()))
                .filter(bytes -> bytes > 0)
                .sum();
        Loopback sent = Loopback.now();
        return new Meter(
                SYSTEM.getProcessCpuTime(),
                allocated,
                sent == null ? 0 : sent.bytes(),
                sent == null ? 0 : sent.packets());
    }

    Meter since(Meter before) {
        return new Meter(
                cpuNanos - before.cpuNanos,
                allocated - before.allocated,
                bytes - before.bytes,
                packets - before.packets);
    }
}
