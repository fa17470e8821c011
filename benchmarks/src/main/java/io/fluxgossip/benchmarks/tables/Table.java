package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Turns;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A builder of a Markdown table. The first column is aligned left, and the others right. */
public final class Table {

    private final StringBuilder text = new StringBuilder();

    public Table(String... headings) {
        this(List.of(headings));
    }

    public Table(List<String> headings) {
        row(headings);
        text.append("|---|").append("---:|".repeat(headings.size() - 1)).append('\n');
    }

    /** Returns a table with a row for each contender that has any figure, and a column for each figure. */
    public static Table byContender(String heading, Map<String, Turns> results, UnaryOperator<String> rowName) {
        List<Figure> figures = figuresOf(results);
        Table table = new Table(cells(heading, figures.stream().map(Figure::label)));
        results.forEach((name, turns) -> {
            if (turns.measured().findAny().isPresent()) {
                table.row(cells(
                        rowName.apply(name), figures.stream().map(turns::spread).map(NumberText::spread)));
            }
        });
        return table;
    }

    /** Returns a table with a row for each figure, and a column for each contender. */
    public static Table byFigure(String heading, Map<String, Turns> results) {
        Table table = new Table(cells(heading, results.keySet().stream()));
        for (Figure figure : figuresOf(results)) {
            table.row(cells(
                    figure.label(), results.values().stream().map(turns -> NumberText.spread(turns.spread(figure)))));
        }
        return table;
    }

    private static List<Figure> figuresOf(Map<String, Turns> results) {
        return results.values().stream().flatMap(Turns::measured).distinct().toList();
    }

    public static List<String> cells(String first, Stream<String> others) {
        return Stream.concat(Stream.of(first), others).toList();
    }

    public Table row(String... cells) {
        return row(List.of(cells));
    }

    public Table row(List<String> cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
        return this;
    }

    public boolean hasRows() {
        return toString().lines().count() > 2;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
