package io.fluxgossip.benchmarks.edge;

import io.fluxgossip.benchmarks.edge.EdgeTrial.Slices;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Measures two nodes and their lower bounds for each load, in this JVM. */
public final class EdgeRuns {

    /**
     * The size of a measurement.
     *
     * @param updates the number of 64 B updates in a burst; bursts of 1 KiB have a fifth as many, and at least 1,000
     * @param turns the number of measured bursts of each load
     * @param singles the number of measured single updates
     */
    public record Size(int updates, int turns, int singles) {
        public static final Size FULL = new Size(100_000, 12, 400);
    }

    private static final int HOT_KEYS = 1_000;
    static final Load ONE = new Load(1, 1, 64);

    private final Size size;
    private final Consumer<String> progress;

    public EdgeRuns(Size size, Consumer<String> progress) {
        this.size = size;
        this.progress = progress;
    }

    /**
     * The times of bursts, by load, and of single updates.
     *
     * @param handshakes full TLS handshakes per second
     */
    public record Result(Map<Load, Slices> bursts, Slices singles, List<Double> handshakes) {}

    private List<Load> loads() {
        int small = size.updates();
        int large = Math.max(1_000, size.updates() / 5);
        return List.of(
                new Load(small, small, 64),
                new Load(small, Math.min(HOT_KEYS, small / 2), 64),
                new Load(large, large, 1_024),
                new Load(large, Math.min(HOT_KEYS, large / 2), 1_024));
    }

    /** Measures only the bursts, and leaves out plain TCP. */
    public Result measureBursts() throws TimeoutException {
        try (EdgeTrial trial = new EdgeTrial(/* withTcp= */ false)) {
            return new Result(bursts(trial), Slices.none(), List.of());
        }
    }

    private Map<Load, Slices> bursts(EdgeTrial trial) throws TimeoutException {
        progress.accept("edge: warming up");
        for (Load load : loads()) {
            trial.warmUp(load, size.turns());
        }
        Map<Load, Slices> bursts = new LinkedHashMap<>();
        for (Load load : loads()) {
            progress.accept("edge: " + load);
            bursts.put(load, trial.bursts(load, size.turns()));
        }
        return bursts;
    }

    public Result measure() throws TimeoutException {
        try (EdgeTrial trial = new EdgeTrial(/* withTcp= */ true)) {
            Map<Load, Slices> bursts = bursts(trial);
            progress.accept("edge: one at a time");
            Slices singles = trial.singles(ONE, size.singles());
            progress.accept("edge: handshakes");
            return new Result(bursts, singles, List.of(trial.handshakes(size.turns())));
        }
    }
}
