package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.gossip.Figure;
import io.fluxgossip.benchmarks.gossip.GossipTrial;
import io.fluxgossip.benchmarks.libraries.Library;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Results of {@link GossipTrial} as two Markdown tables: one of the updates, and one of the membership. */
public final class GossipTables {

    private GossipTables() {}

    public static String of(int nodes, Map<Library, Map<Figure, Double>> results) {
        return table(nodes, results, EnumSet.range(Figure.SLOW_MEDIAN, Figure.MISSING)) + "\n"
                + table(nodes, results, EnumSet.range(Figure.START, Figure.FALSE_ALARMS))
                + "\nSee the [method, the settings and what each system promises](#method-of-the-clusters).\n";
    }

    private static Table table(int nodes, Map<Library, Map<Figure, Double>> results, Set<Figure> columns) {
        Table table =
                new Table(Stream.concat(Stream.of("System"), columns.stream().map(figure -> figure.label(nodes)))
                        .toList());
        results.forEach((library, figures) -> {
            List<String> row = new ArrayList<>(List.of("`" + library + "`"));
            columns.forEach(figure -> row.add(cell(figure, figures.getOrDefault(figure, Double.NaN))));
            table.row(row);
        });
        return table;
    }

    private static String cell(Figure figure, double value) {
        if (value == Figure.SATURATED) {
            return "cores saturated";
        }
        if (value == Double.POSITIVE_INFINITY) {
            return switch (figure) {
                case START, CACHED_START -> "not formed in " + GossipTrial.START_TIMEOUT.toSeconds() + " s";
                case CRASH_SUSPECTED, CRASH, PAUSE_SUSPECTED, PAUSE ->
                    "over " + GossipTrial.MEMBERS_TIMEOUT.toSeconds();
                default -> "not delivered to all";
            };
        }
        return figure == Figure.FALSE_ALARMS && !Double.isNaN(value)
                ? NumberText.count((long) value)
                : NumberText.measured(value);
    }
}
