package io.fluxgossip.internal;

import io.fluxgossip.protocol.store.HeapBudget;
import java.lang.management.ManagementFactory;

/** Creates heap budgets that count as this JVM allocates: with its size of references, and its garbage collector. */
public final class JvmHeap {

    private static final long MIB = 1 << 20;

    /** No collector treats a smaller array specially. */
    private static final long MIN_LARGE_BYTES = 256 << 10;

    private JvmHeap() {}

    /** Steps may take half of the heap that the budget leaves, and at most as much as the budget. */
    public static HeapBudget budgetOf(long maxBytes) {
        boolean hasWideReferences = System.getProperty("java.vm.name", "").contains("64-Bit Server VM")
                && System.getProperty("java.vm.compressedOopsMode") == null;
        return new HeapBudget(
                maxBytes,
                Math.clamp((Runtime.getRuntime().maxMemory() - maxBytes) / 2, 0, maxBytes),
                hasWideReferences,
                bytes -> bytes < MIN_LARGE_BYTES ? bytes : LargeArrays.allocatedBytes(bytes));
    }

    /** Loaded for the first large value, since asking for the collector takes some milliseconds. */
    private static final class LargeArrays {

        private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
        private static final boolean IS_G1 = isCollector("G1");
        private static final boolean IS_Z = isCollector("ZGC");

        private static boolean isCollector(String name) {
            return ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .anyMatch(collector -> collector.getName().startsWith(name));
        }

        /**
         * G1 divides the heap into about 2,048 regions, and gives whole ones to an array of half a region or more. ZGC
         * gives whole units of 2 MiB to an array of more than an eighth of its medium page, which is 1/32 of the heap.
         */
        static long allocatedBytes(long bytes) {
            if (IS_G1) {
                long region = Math.clamp(2 * Long.highestOneBit(HEAP_BYTES / 2_048 - 1), MIB, 32 * MIB);
                return bytes < region / 2 ? bytes : roundUp(bytes, region);
            }
            long mediumPage = Math.clamp(Long.highestOneBit(HEAP_BYTES / 32), 2 * MIB, 32 * MIB);
            return IS_Z && bytes > mediumPage / 8 ? roundUp(bytes, 2 * MIB) : bytes;
        }

        private static long roundUp(long bytes, long unit) {
            return Math.ceilDiv(bytes, unit) * unit;
        }
    }
}
