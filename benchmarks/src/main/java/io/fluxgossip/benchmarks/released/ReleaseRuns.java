package io.fluxgossip.benchmarks.released;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.jvm.Runner;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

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

    private static final String RELEASE = "last release";
    private static final String TODAY = "this build";

    /** Returns a table of the costs, and lists those that have grown. */
    public String measure() throws IOException {
        Jvm today = new Jvm(Workload.class);
        Jvm released =
                today.preferring(release.resolve("gossip-api.jar")).preferring(release.resolve("gossip-rsocket.jar"));
        Map<String, Turns> results = new Runner(TURNS, progress)
                .measure(List.of(RELEASE, TODAY), name -> name.equals(TODAY) ? today : released);
        Turns before = Turns.of(results, RELEASE);
        StringBuilder grown = new StringBuilder();
        for (Figure cost : before.measured().toList()) {
            double times = Turns.of(results, TODAY).spread(cost).median()
                    / before.spread(cost).median();
            if (times > 1 + TOLERANCE || Double.isNaN(times)) {
                grown.append("- " + cost + ": " + NumberText.measured(times) + " times\n");
            }
        }
        return Table.byFigure("Cost", results)
                + (grown.isEmpty()
                        ? "\nNothing has grown by more than 10 %.\n"
                        : "\nGrown by more than 10 %:\n\n" + grown);
    }
}
