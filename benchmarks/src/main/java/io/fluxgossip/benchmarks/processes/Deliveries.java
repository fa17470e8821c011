package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.jvm.Spread;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The outcome of a {@link Step}. Each update has reached all subscribers, is lost, or was not written in time. */
final class Deliveries {

    private static final long NEVER = Long.MAX_VALUE;

    private final Step step;
    private final long begin;
    private final long[] written;

    /** The time at which each update had reached all subscribers. */
    private final long[] delivered;

    /**
     * Combines the {@link Timestamps} of all processes. A value that was replaced before it arrived at a node counts as
     * arrived together with its successor.
     *
     * @param begin the time at which the first update was due
     * @param keys distance between an update and the one that replaces it; at least the count if none is replaced
     * @throws IllegalStateException if an update arrived before it was written
     */
    Deliveries(Step step, long begin, int keys, long[] written, List<long[]> arrivals) {
        this.step = step;
        this.begin = begin;
        this.written = written;
        delivered = new long[written.length];
        Arrays.fill(delivered, Long.MIN_VALUE);
        for (long[] ofNode : arrivals) {
            long[] times = ofNode.clone();
            for (int update = times.length - 1; update >= 0; update--) {
                if (times[update] == 0) {
                    times[update] = keys < times.length - update ? times[update + keys] : NEVER;
                } else if (times[update] < written[update]) {
                    throw new IllegalStateException(
                            "an update arrived before it was written, so the processes have no common clock");
                }
                delivered[update] = Math.max(delivered[update], times[update]);
            }
        }
    }

    private IntStream writtenUpdates() {
        return IntStream.range(0, written.length).filter(update -> written[update] != 0);
    }

    /** Returns the number of updates that were not written within the time limit of the step. */
    int unwritten() {
        return written.length - (int) writtenUpdates().count();
    }

    /** Returns the delays of the updates that have reached all subscribers. */
    Spread millis() {
        return millisFrom(0);
    }

    /** Works as {@link #millis}, without the updates before this one. */
    Spread millisFrom(int first) {
        return new Spread(writtenUpdates()
                .filter(update -> update >= first && delivered[update] != NEVER)
                .mapToObj(update -> (delivered[update] - startOf(update)) / 1e6)
                .toList());
    }

    private long startOf(int update) {
        return step.countsFromDueTime() ? begin + step.dueNanos(update) : written[update];
    }

    /** Returns the median delay of all offered updates. One that is lost or was not written has an infinite delay. */
    double offeredMedianMillis() {
        List<Double> millis = millis().values();
        return written.length / 2 < millis.size() ? millis.get(written.length / 2) : Double.POSITIVE_INFINITY;
    }

    /** Returns the share of the offered updates that were written before that time, in percent. */
    double percentWrittenBefore(long nanos) {
        return 100.0
                * writtenUpdates().filter(update -> written[update] < nanos).count()
                / written.length;
    }

    int lost() {
        return (int)
                writtenUpdates().filter(update -> delivered[update] == NEVER).count();
    }

    /** Returns the rate of the written updates, from the first write to the last arrival; NaN if one was lost. */
    double perSecond() {
        long first = LongStream.of(written).filter(time -> time != 0).min().orElse(begin);
        long last =
                writtenUpdates().mapToLong(update -> delivered[update]).max().orElse(NEVER);
        return last == NEVER ? Double.NaN : writtenUpdates().count() / ((last - first) / 1e9);
    }
}
