package io.fluxgossip.benchmarks.released;

import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.jvm.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs {@link Workload} with the last release and with this build in turn, each time in a new JVM.
 *
 * <p>Both run with the dependencies of this build. The rest of the class path changes the scheduling, and with it the
 * bytes of a burst that overwrites keys by up to a third.
 *
 * @param release the folder with the jars of the release
 */
public record ReleaseRuns(Path release, Consumer<String> progress) {

    private static final int TURNS = 5;

    /** Share by which a cost may grow before it is reported. */
    private static final double TOLERANCE = 0.1;

    /** One cost in both versions. */
    public record Row(Cost cost, Spread released, Spread today) {

        /** Returns the median of this build divided by that of the release. */
        public double times() {
            return today.median() / released.median();
        }

        public boolean isWorse() {
            return times() > 1 + TOLERANCE;
        }
    }

    public List<Row> measure() throws IOException {
        Jvm today = new Jvm(Workload.class);
        Jvm released =
                today.preferring(release.resolve("gossip-api.jar")).preferring(release.resolve("gossip-rsocket.jar"));
        Map<Jvm, Turns<Cost>> turns = Turns.measure(List.of(released, today), TURNS, (jvm, turn) -> {
            progress.accept("turn " + turn + "/" + TURNS + ", " + (jvm.equals(today) ? "this build" : "last release"));
            Map<Cost, Double> costs = jvm.figures(Cost.class, List.of(), Duration.ofMinutes(2), progress);
            if (costs.size() < Cost.values().length) {
                throw new IOException("the workload ended after " + costs.size() + " of its figures");
            }
            return costs;
        });
        return Stream.of(Cost.values())
                .map(cost -> new Row(
                        cost,
                        Turns.of(turns, released).spread(cost),
                        Turns.of(turns, today).spread(cost)))
                .toList();
    }
}
