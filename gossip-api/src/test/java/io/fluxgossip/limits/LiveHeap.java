package io.fluxgossip.limits;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.ObjectName;

/** Measures the heap of this process after a collection. */
final class LiveHeap {

    private LiveHeap() {}

    /**
     * Returns the size of all live objects. The used heap is too coarse for small ones, since ZGC counts whole pages.
     */
    static long bytes() {
        return totalOfHistogram(2);
    }

    static long objects() {
        return totalOfHistogram(1);
    }

    private static long totalOfHistogram(int column) {
        try {
            String histogram = ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {null},
                            new String[] {String[].class.getName()})
                    .toString();
            return Long.parseLong(
                    histogram.substring(histogram.lastIndexOf("Total")).split("\\s+", -1)[column]);
        } catch (JMException unavailable) {
            throw new IllegalStateException(unavailable);
        }
    }

    /** Returns the bytes that the collector counts as used, with its rounding. */
    static long used() {
        System.gc();
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
