package io.fluxgossip.examples.cli;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.Map;

/**
 * Load and memory of this JVM. Nodes that share the JVM share the figures.
 *
 * @param load share of all processors that this process used lately, 0 to 1; negative if unknown
 * @param heapBytes heap in use, garbage included
 * @param collections the number of garbage collections since the JVM started
 */
record ProcessStats(double load, long heapBytes, long collections) {

    private static final OperatingSystemMXBean SYSTEM =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    static ProcessStats measure() {
        return new ProcessStats(
                SYSTEM.getProcessCpuLoad(),
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(),
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                        .sum());
    }

    /** Milliseconds since this JVM was started. */
    static long uptimeMillis() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }

    /** Returns the figures as entries of a topic, with the name of a node as the prefix of each key. */
    Map<String, String> entries(String node) {
        return Map.of(
                node + ".load", String.format(Locale.ROOT, "%.3f", load),
                node + ".heap", Long.toString(heapBytes),
                node + ".gc", Long.toString(collections));
    }
}
