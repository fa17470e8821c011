package io.fluxgossip.benchmarks.gossip;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The figures of {@link GossipTrial}, and their two Markdown tables: one of the updates, and one of the membership. */
public final class GossipTables {

    static final Figure SLOW_MEDIAN = new Figure("1/s: median, ms");
    static final Figure BUSY_MEDIAN = new Figure("RATE/s: median, ms");
    static final Figure BUSY_LONGEST = new Figure("RATE/s: longest, ms");
    static final Figure BUSY_CPU = new Figure("RATE/s: CPU, %");
    static final Figure BYTES = new Figure("RATE/s: bytes per update and node");
    static final Figure MISSING = new Figure("Missing deliveries, %");
    static final Figure START = new Figure("Cold start, s");
    static final Figure CACHED_START = new Figure("With an AOT cache, s");
    static final Figure IDLE_BYTES = new Figure("Idle bytes per node and second");
    static final Figure IDLE_CPU = new Figure("Idle CPU, %");
    static final Figure CRASH_SUSPECTED = new Figure("Crash: suspected, s");
    static final Figure CRASH = new Figure("Crash: removed, s");
    static final Figure PAUSE_SUSPECTED = new Figure("Pause: suspected, s");
    static final Figure PAUSE = new Figure("Pause: removed, s");
    static final Figure FALSE_ALARMS = new Figure("False alarms");

    /**
     * Stands for a time that is withheld because the cores were saturated. Another time is infinite after a timeout.
     */
    static final double SATURATED = Double.NEGATIVE_INFINITY;

    private static final List<Figure> OF_UPDATES =
            List.of(SLOW_MEDIAN, BUSY_MEDIAN, BUSY_LONGEST, BUSY_CPU, BYTES, MISSING);
    private static final List<Figure> OF_MEMBERS = List.of(
            START, CACHED_START, IDLE_BYTES, IDLE_CPU, CRASH_SUSPECTED, CRASH, PAUSE_SUSPECTED, PAUSE, FALSE_ALARMS);

    private GossipTables() {}

    public static String of(int nodes, Map<String, Turns> results) {
        return table(nodes, results, OF_UPDATES) + "\n"
                + table(nodes, results, OF_MEMBERS)
                + "\nSee the [method, the settings and what each system promises](#method-of-the-clusters).\n";
    }

    private static Table table(int nodes, Map<String, Turns> results, List<Figure> columns) {
        Table table = new Table(Stream.concat(
                        Stream.of("System"),
                        columns.stream()
                                .map(figure -> figure.label().replace("RATE", "" + GossipTrial.busyRate(nodes))))
                .toList());
        results.forEach((library, turns) -> {
            List<String> row = new ArrayList<>(List.of("`" + library + "`"));
            columns.forEach(figure ->
                    row.add(cell(figure, turns.figures().getFirst().getOrDefault(figure, Double.NaN))));
            table.row(row);
        });
        return table;
    }

    private static String cell(Figure figure, double value) {
        if (value == SATURATED) {
            return "cores saturated";
        }
        if (value == Double.POSITIVE_INFINITY) {
            if (OF_UPDATES.contains(figure)) {
                return "not delivered to all";
            }
            return figure.equals(START) || figure.equals(CACHED_START)
                    ? "not formed in " + GossipTrial.START_TIMEOUT.toSeconds() + " s"
                    : "over " + GossipTrial.MEMBERS_TIMEOUT.toSeconds();
        }
        return figure.equals(FALSE_ALARMS) && !Double.isNaN(value)
                ? NumberText.count((long) value)
                : NumberText.measured(value);
    }
}
