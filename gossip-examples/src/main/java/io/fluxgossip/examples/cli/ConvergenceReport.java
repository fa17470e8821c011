package io.fluxgossip.examples.cli;

import io.fluxgossip.simulator.Convergence;
import io.fluxgossip.simulator.Convergence.Spread;
import io.fluxgossip.simulator.LogisticModel;
import io.fluxgossip.simulator.LogisticModel.Point;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** The default output of {@code simulate}: a text chart of the measured curve and the model, and a table. */
final class ConvergenceReport {

    private static final int HEIGHT = 16;
    private static final int WIDTH = 64;

    private ConvergenceReport() {}

    static String of(String title, Convergence convergence, LogisticModel model) {
        return title + "\n\n" + picture(convergence.curve(), model.curve()) + "\n" + figures(convergence);
    }

    /** Plots the measured and the modelled coverage (y axis) over time (x axis). */
    private static String picture(List<Point> measured, List<Point> model) {
        double last = Math.max(end(measured), end(model));
        StringBuilder out = new StringBuilder();
        for (int row = HEIGHT; row >= 0; row--) {
            StringBuilder line = new StringBuilder(row % 4 == 0 ? format("%4d %% |", 100 * row / HEIGHT) : "       |");
            for (int column = 0; column <= WIDTH; column++) {
                double millis = last * column / WIDTH;
                boolean isMeasured = rowOf(measured, millis) == row;
                boolean isModel = rowOf(model, millis) == row;
                line.append(isMeasured && isModel ? '#' : isMeasured ? '*' : isModel ? '.' : ' ');
            }
            out.append(line.toString().stripTrailing()).append('\n');
        }
        String end = format("%,.0f ms", last);
        return out.append("       +")
                .append("-".repeat(WIDTH))
                .append('\n')
                .append("        0")
                .append(" ".repeat(Math.max(1, WIDTH - 1 - end.length())))
                .append(end)
                .append("\n        * measured   . model   # both\n")
                .toString();
    }

    private static double end(List<Point> curve) {
        return curve.getLast().millis();
    }

    /** Returns the row of the last point at or before this time, without interpolation. */
    private static int rowOf(List<Point> curve, double millis) {
        double coverage = 0;
        for (Point point : curve) {
            if (point.millis() > millis) {
                break;
            }
            coverage = point.coverage();
        }
        return (int) Math.round(coverage * HEIGHT);
    }

    private static String figures(Convergence convergence) {
        return format("%-28s %12s %12s %12s %12s %12s%n", "", "mean", "p50", "p90", "p99", "max")
                + row("last node, ms", convergence.time())
                + row("last node, rounds", convergence.rounds())
                + row("reached nodes, mean, ms", convergence.meanReception())
                + row("any reached node, ms", convergence.receptions())
                + row("hops of the farthest reached", convergence.hops())
                + format("%nruns in which all got it    %12.1f %%%n", 100 * convergence.complete())
                + format("nodes never reached         %12.3f %%%n", 100 * convergence.residue())
                + format("entries sent, a run         %,12.1f%n", convergence.payloads())
                + format("entries known already       %,12.1f%n", convergence.duplicates())
                + format("redundancy                  %12.2f%n%n", convergence.redundancy())
                + format("messages, an update         %,12.2f%n%n", convergence.messagesPerUpdate())
                + format("%-20s %16s %16s%n", "messages, a run", "count", "bytes")
                + convergence.messages().entrySet().stream()
                        .map(kind -> format(
                                "%-20s %,16.1f %,16.0f%n",
                                kind.getKey(),
                                kind.getValue(),
                                convergence.bytes().getOrDefault(kind.getKey(), 0.0)))
                        .collect(Collectors.joining());
    }

    private static String row(String what, Spread spread) {
        String cells = DoubleStream.of(spread.mean(), spread.p50(), spread.p90(), spread.p99(), spread.max())
                .mapToObj(ConvergenceReport::cell)
                .collect(Collectors.joining(" "));
        return format("%-28s %s%n", what, cells);
    }

    private static String cell(double figure) {
        return figure == Convergence.NOT_REACHED ? format("%12s", "not reached") : format("%,12.2f", figure);
    }

    private static String format(String format, Object... arguments) {
        return String.format(Locale.ROOT, format, arguments);
    }
}
