package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.simulator.ModeCosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The costs of the modes as Markdown tables, each with a row for each load and a column for each mode. */
public final class ModeTable {

    private ModeTable() {}

    /** Formats the results of each load, which are in the order of {@link ModeCosts#MODES}. */
    public static String of(Map<ModeCosts.Load, List<ModeCosts.Result>> results) {
        return "Bytes that a node sends per second:\n\n" + table(results, result -> NumberText.bytes(result.bytes()))
                + "\nMessages that a node sends per second:\n\n"
                + table(results, result -> NumberText.number(result.messages()))
                + "\nMedian delay until another node has a write or a newer value of its key, in ms:\n\n"
                + table(results, result -> NumberText.count(Math.round(result.delayMillis())));
    }

    private static Table table(
            Map<ModeCosts.Load, List<ModeCosts.Result>> results, Function<ModeCosts.Result, String> figure) {
        List<String> headings = new ArrayList<>(List.of("Nodes", "Writers", "Writes/s", "Keys"));
        ModeCosts.MODES.forEach(mode -> headings.add(mode.getKey()));
        Table table = new Table(headings);
        results.forEach((load, ofModes) -> table.row(Stream.concat(
                        IntStream.of(load.nodes(), load.writers(), load.rate(), load.keys())
                                .mapToObj(NumberText::count),
                        ofModes.stream().map(figure))
                .toList()));
        return table;
    }
}
