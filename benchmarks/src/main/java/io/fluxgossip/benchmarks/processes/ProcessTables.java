package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.charts.LogChart;
import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.processes.ProcessRuns.Result;
import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Results of processes as Markdown tables and a picture. A library or a row without any figure is left out. */
public final class ProcessTables {

    /** Blue, orange, green, pink and grey. They are distinct with red-green colour blindness, on white and on black. */
    private static final List<String> COLOURS = List.of("#3584c6", "#d68a1c", "#3a9e88", "#c474a4", "#8a8a8a");

    private ProcessTables() {}

    public static String of(List<Result> results) {
        return results.stream()
                .map(result -> curve(result) + "\n" + figures(result, result.nodes() + " processes") + "\n"
                        + losses(result) + "\n")
                .collect(Collectors.joining("\n"));
    }

    /** Returns the table of kinds that have no load curve. */
    public static String situations(Result result) {
        return figures(result, "Situation") + "\n" + losses(result) + "\n";
    }

    /** Draws the load curves as SVG. A curve ends at the first load at which the median is that of an overload. */
    public static String picture(Result result) {
        LogChart chart = LogChart.logLog(
                "offered load, updates per second",
                "median delay until the last subscriber, ms; bands show the range; 1,000 means overloaded");
        for (Library library : measured(result)) {
            List<LogChart.Point> points = new ArrayList<>();
            for (int load : LoadCurve.LOADS) {
                Spread millis = result.of(Kind.STATE, library).spread(Figures.medianAt(load));
                if (!millis.isEmpty() && points.stream().allMatch(point -> point.y() < LoadCurve.OVERLOADED_MILLIS)) {
                    points.add(new LogChart.Point(load, millis.median(), millis.min(), millis.max()));
                }
            }
            chart.line(library.name(), COLOURS.get(result.libraries().indexOf(library) % COLOURS.size()), points);
        }
        return chart.svg();
    }

    private static List<Library> measured(Result result) {
        return result.libraries().stream()
                .filter(library -> result.kinds().keySet().stream()
                        .flatMap(kind -> result.of(kind, library).figures().stream())
                        .anyMatch(turn -> !turn.isEmpty()))
                .toList();
    }

    private static List<String> cells(String first, List<Library> columns, Function<Library, String> cell) {
        List<String> cells = new ArrayList<>(List.of(first));
        columns.forEach(library -> cells.add(cell.apply(library)));
        return cells;
    }

    private static boolean isMeasured(Result result, Kind kind, Figure figure) {
        return result.libraries().stream()
                .anyMatch(library -> !result.of(kind, library).spread(figure).isEmpty());
    }

    private static Table curve(Result result) {
        Table table = new Table(cells("Offered updates/s", measured(result), library -> "`" + library + "`, ms"));
        for (int load : LoadCurve.LOADS) {
            Figure figure = Figures.medianAt(load);
            if (isMeasured(result, Kind.STATE, figure)) {
                table.row(cells(
                        NumberText.count(load),
                        measured(result),
                        library -> delay(result.of(Kind.STATE, library).spread(figure))));
            }
        }
        return table;
    }

    private static String delay(Spread millis) {
        return millis.min() >= LoadCurve.OVERLOADED_MILLIS
                ? "overloaded"
                : NumberText.spread(
                        millis, each -> each >= LoadCurve.OVERLOADED_MILLIS ? "overloaded" : NumberText.measured(each));
    }

    /** Returns the comparison, and below it a table of the figures that no other library has. */
    private static String figures(Result result, String firstHeading) {
        // The variant with inline subscribers appears only in the load curve.
        List<Library> columns = measured(result).stream()
                .filter(library -> !library.equals(Library.INLINE))
                .toList();
        boolean compares = columns.contains(Library.FLUX) && columns.size() > 1;
        List<String> headings = cells(firstHeading, columns, library -> "`" + library + "`");
        headings.addAll(compares ? List.of("`flux` / best other") : List.of());
        Table table = new Table(headings);
        Table alone = new Table("Without a comparison", "`flux`");
        for (Kind kind : Kind.values()) {
            for (Figure figure : Figures.COMPARED) {
                List<Library> having = columns.stream()
                        .filter(library ->
                                !result.of(kind, library).spread(figure).isEmpty())
                        .toList();
                if (compares && having.equals(List.of(Library.FLUX))) {
                    alone.row(
                            kind.label + ": " + figure,
                            NumberText.spread(result.of(kind, Library.FLUX).spread(figure)));
                } else if (!having.isEmpty()) {
                    List<String> row = cells(
                            kind.label + ": " + figure,
                            columns,
                            library ->
                                    NumberText.spread(result.of(kind, library).spread(figure)));
                    row.addAll(compares ? List.of(comparison(result, kind, figure)) : List.of());
                    table.row(row);
                }
            }
        }
        return alone.hasRows() ? table + "\n" + alone : table.toString();
    }

    /** Formats the ratios from the same turns, with "ahead" or "behind" only if all turns agree. */
    private static String comparison(Result result, Kind kind, Figure figure) {
        Turns flux = result.of(kind, Library.FLUX);
        Spread ratios = result.libraries().stream()
                .filter(library -> !library.isFlux())
                .map(library -> result.of(kind, library))
                .filter(other -> !flux.ratioTo(other, figure).isEmpty())
                .reduce((one, other) -> figure.isBetter(
                                one.spread(figure).median(),
                                other.spread(figure).median())
                        ? one
                        : other)
                .map(best -> flux.ratioTo(best, figure))
                .orElse(new Spread(List.of()));
        boolean isClear = ratios.values().size() > 1 && (ratios.max() < 1 || ratios.min() > 1);
        String verdict = figure.isBetter(ratios.median(), 1) ? " **ahead**" : " **behind**";
        return NumberText.spread(ratios) + (isClear ? verdict : "");
    }

    private static String losses(Result result) {
        StringJoiner text = new StringJoiner(" ").setEmptyValue("No update was lost.");
        result.kinds()
                .forEach((kind, libraries) -> libraries.forEach((library, turns) -> {
                    List<Double> counts = turns.spread(Figures.LOST).values();
                    long lost = counts.stream().mapToLong(Double::longValue).sum();
                    int failed = turns.figures().size() - counts.size();
                    if (lost > 0) {
                        text.add(kind.label + ": `" + library + "` lost " + NumberText.count(lost) + " updates.");
                    }
                    if (failed > 0) {
                        text.add(kind.label + ": `" + library + "` failed in " + failed + " turns.");
                    }
                }));
        return text.toString();
    }
}
