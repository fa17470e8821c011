package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.edge.EdgeRuns;
import io.fluxgossip.benchmarks.edge.EdgeTrial.Contender;
import io.fluxgossip.benchmarks.edge.EdgeTrial.Slices;
import io.fluxgossip.benchmarks.edge.Load;
import io.fluxgossip.benchmarks.jvm.Spread;

/** Results of two nodes, compared with RSocket and TCP, as Markdown tables. */
public final class EdgeTables {

    private static final String BURSTS = """
            | a burst of | two nodes | RSocket fire-and-forget | plain TCP | nodes / RSocket | nodes / TCP |
            |---|---:|---:|---:|---:|---:|
            """;

    private static final String SINGLES = """
            | | two nodes | RSocket fire-and-forget | plain TCP | nodes / RSocket | nodes / TCP |
            |---|---:|---:|---:|---:|---:|
            """;

    private static final String TLS = """

            | two nodes with mutual TLS | | compared with two without |
            |---|---:|---:|
            """;

    private EdgeTables() {}

    public static String of(EdgeRuns.Result result) {
        StringBuilder text = new StringBuilder(BURSTS);
        result.bursts().forEach((load, slices) -> text.append(burst(load, slices)));
        text.append("\nUpdates per second. Medians of all JVMs; in brackets the lowest and the highest ratio.\n\n")
                .append(SINGLES);
        text.append(single(result.singles())).append(TLS);
        result.bursts().forEach((load, slices) -> text.append(encrypted(load, slices)));
        return text.append(encrypted(result.singles()))
                .append("| full handshakes in sequence | ")
                .append(NumberText.number(new Spread(result.handshakes()).median()))
                .append("/s | |\n")
                .toString();
    }

    /** Formats the bursts alone. */
    static String bursts(EdgeRuns.Result result) {
        StringBuilder text = new StringBuilder("""
                | Burst between two nodes | Updates | With mutual TLS | Plain RSocket | Nodes / RSocket |
                |---|---:|---:|---:|---:|
                """);
        result.bursts()
                .forEach((load, slices) -> text.append("| " + name(load) + " | " + rate(load, slices, Contender.NODES)
                        + " | " + rate(load, slices, Contender.TLS) + " | " + rate(load, slices, Contender.RSOCKET)
                        + " | " + ratio(slices.speedUpOver(Contender.RSOCKET)) + " |\n"));
        return text.toString();
    }

    private static String encrypted(Load load, Slices slices) {
        return "| " + name(load) + " | " + rate(load, slices, Contender.TLS) + " | "
                + ratio(slices.slowDownFrom(Contender.TLS)) + " |\n";
    }

    private static String encrypted(Slices singles) {
        return "| time until an update of 64 B is received, median | " + micros(singles, Contender.TLS) + " | "
                + ratio(singles.speedUpOver(Contender.TLS)) + " |\n";
    }

    private static String burst(Load load, Slices slices) {
        return "| " + name(load) + " | " + rate(load, slices, Contender.NODES) + " | "
                + rate(load, slices, Contender.RSOCKET) + " | " + rate(load, slices, Contender.TCP) + " | "
                + ratio(slices.speedUpOver(Contender.RSOCKET)) + " | " + ratio(slices.speedUpOver(Contender.TCP))
                + " |\n";
    }

    private static String ratio(Spread spread) {
        return NumberText.spread(spread);
    }

    private static String name(Load load) {
        return NumberText.number(load.updates()) + " x " + size(load) + ", "
                + (load.isDistinct() ? "each with its own key" : NumberText.number(load.keys()) + " keys");
    }

    /** The size of a value, as text. */
    private static String size(Load load) {
        return load.valueBytes() == 64 ? "64 B" : "1 KiB";
    }

    private static String rate(Load load, Slices slices, Contender contender) {
        return NumberText.measured(load.updates() / slices.median(contender)) + "/s";
    }

    private static String single(Slices slices) {
        return "| time until an update of 64 B is received, median | " + micros(slices, Contender.NODES) + " | "
                + micros(slices, Contender.RSOCKET) + " | " + micros(slices, Contender.TCP) + " | "
                + ratio(slices.slowDownFrom(Contender.RSOCKET)) + " | " + ratio(slices.slowDownFrom(Contender.TCP))
                + " |\n";
    }

    private static String micros(Slices slices, Contender contender) {
        return NumberText.number(slices.median(contender) * 1e6) + " µs";
    }
}
