package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.steps.StepTrial.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Results of steps as a Markdown table, with a column for each library. */
public final class StepTable {

    private StepTable() {}

    public static String of(Map<Library, Turns<Figure>> results) {
        List<String> headings = new ArrayList<>(List.of("Step"));
        results.keySet().forEach(library -> headings.add("`" + library + "`"));
        Table table = new Table(headings);
        for (Figure figure : Figure.values()) {
            List<String> row = new ArrayList<>(List.of(figure.label()));
            results.values().forEach(turns -> row.add(NumberText.spread(turns.spread(figure))));
            table.row(row);
        }
        return table.toString();
    }
}
