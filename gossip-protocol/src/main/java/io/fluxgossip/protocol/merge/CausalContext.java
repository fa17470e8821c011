package io.fluxgossip.protocol.merge;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A causal context (version vector): a set of writes to a merging topic, stored as the last write of each writer. That
 * write stands for all earlier writes of the same writer, too.
 */
final class CausalContext {

    static final CausalContext EMPTY = new CausalContext(new long[0], new long[0]);

    /** The writer IDs in ascending order. */
    private final long[] writers;

    /** The sequence number of the last write of each writer. */
    private final long[] lastNumbers;

    private CausalContext(long[] writers, long[] lastNumbers) {
        this.writers = writers;
        this.lastNumbers = lastNumbers;
    }

    static CausalContext of(Stream<Dot> writes) {
        Map<Long, Long> last = new TreeMap<>();
        writes.forEach(write -> last.merge(write.writer(), write.number(), Math::max));
        return last.isEmpty() ? EMPTY : new CausalContext(toArray(last.keySet()), toArray(last.values()));
    }

    private static long[] toArray(Collection<Long> numbers) {
        return numbers.stream().mapToLong(Long::longValue).toArray();
    }

    /** Whether the context contains this write or a later one of the same writer. */
    boolean covers(Dot write) {
        int index = Arrays.binarySearch(writers, write.writer());
        return index >= 0 && lastNumbers[index] >= write.number();
    }

    int size() {
        return writers.length;
    }

    Stream<Dot> dots() {
        return IntStream.range(0, writers.length).mapToObj(i -> new Dot(writers[i], lastNumbers[i]));
    }
}
