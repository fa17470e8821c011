package io.fluxgossip.benchmarks.processes;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The times of the updates of the current {@link Step}, in a file that all processes of a trial map into memory. So a
 * node does no work when its times are read. Row 0 has the writes, and row {@code 1 + n} the arrivals at node n.
 *
 * <p>Times are {@link System#nanoTime}, which all processes of a machine share on Linux, macOS and Windows. A time of 0
 * means that the update was not written or has not arrived.
 */
final class Timestamps {

    static final int WRITES = 0;

    /** Largest number of updates in a step. */
    private static final int CAPACITY = 600_000;

    /** The number of the first update of the step, followed by the rows. */
    private final LongBuffer memory;

    Timestamps(Path file, int nodes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long bytes = (long) Long.BYTES * index(arrivalsAt(nodes), 0);
            memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        }
    }

    static int arrivalsAt(int node) {
        return 1 + node;
    }

    /** Clears all times, and starts a step with the update of this number. */
    void reset(int first) {
        memory.put(0, first);
        for (int index = 1; index < memory.capacity(); index++) {
            memory.put(index, 0);
        }
    }

    /** Records a time, unless the update belongs to an earlier step. */
    void set(int row, int number, long nanos) {
        int update = number - (int) memory.get(0);
        if (update >= 0) {
            memory.put(index(row, update), nanos);
        }
    }

    /** Copies the times of the first {@code count} updates of the step. */
    long[] row(int row, int count) {
        long[] times = new long[count];
        memory.get(index(row, 0), times);
        return times;
    }

    private static int index(int row, int update) {
        return 1 + row * CAPACITY + update;
    }
}
