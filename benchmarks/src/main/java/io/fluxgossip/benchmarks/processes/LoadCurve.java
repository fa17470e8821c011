package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.jvm.Figure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;

/** The median delay of updates as a function of the offered load. */
public final class LoadCurve {

    /** Offered loads, in updates per second. */
    public static final List<Integer> LOADS = List.of(500, 5_000, 20_000, 50_000, 75_000, 100_000);

    /** Median delay from which a library counts as overloaded. Longer delays are recorded as this value. */
    public static final double OVERLOADED_MILLIS = 1_000;

    private LoadCurve() {}

    /**
     * Raises the load until the library is overloaded. Higher loads count as overloaded without being tried, so that
     * the result at a high load does not come from the good turns only.
     *
     * @param medianMillis offers one load and returns the median delay
     */
    static Map<Figure, Double> measure(IntToDoubleFunction medianMillis) {
        Map<Figure, Double> curve = new LinkedHashMap<>();
        double millis = 0;
        for (int load : LOADS) {
            if (millis < OVERLOADED_MILLIS) {
                millis = Math.min(medianMillis.applyAsDouble(load), OVERLOADED_MILLIS);
            }
            curve.put(Figures.medianAt(load), millis);
        }
        return curve;
    }
}
