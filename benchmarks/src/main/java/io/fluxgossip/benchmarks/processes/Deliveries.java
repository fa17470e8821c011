package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.jvm.Spread;
import java.util.ArrayList;
import java.util.List;

/** When some updates were written, and when they had reached all subscribers. An update is either timed or lost. */
final class Deliveries {

    private final List<Double> millis = new ArrayList<>();
    private final int count;
    private final long firstNanos;
    private long lastNanos;

    /**
     * Combines the times of all processes, in nanoseconds.
     *
     * @param received for each receiving process; 0 where an update has not arrived
     * @throws IllegalStateException if an update arrived before it was written
     */
    Deliveries(List<Long> written, List<List<Long>> received) {
        count = written.size();
        firstNanos = written.get(0);
        lastNanos = firstNanos;
        for (int update = 0; update < count; update++) {
            long last = Long.MIN_VALUE;
            boolean isLost = false;
            for (List<Long> times : received) {
                long time = times.get(update);
                if (time != 0 && time < written.get(update)) {
                    throw new IllegalStateException(
                            "an update arrived before it was written, so the processes have no common clock");
                }
                isLost |= time == 0;
                last = Math.max(last, time);
            }
            if (!isLost) {
                millis.add((last - written.get(update)) / 1e6);
                lastNanos = Math.max(lastNanos, last);
            }
        }
    }

    /** Returns the times of the updates that reached all subscribers. */
    Spread millis() {
        return new Spread(millis);
    }

    int lost() {
        return count - millis.size();
    }

    /** Returns the rate from the first write to the last arrival, however low; NaN if an update was lost. */
    double perSecond() {
        return lost() > 0 ? Double.NaN : count / ((lastNanos - firstNanos) / 1e9);
    }
}
