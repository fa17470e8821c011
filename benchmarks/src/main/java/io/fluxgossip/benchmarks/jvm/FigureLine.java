package io.fluxgossip.benchmarks.jvm;

import java.util.Map;

/** The line {@code NAME=value} on stdout, by which a JVM reports a figure to its parent process. */
public final class FigureLine {

    private FigureLine() {}

    public static void print(Enum<?> figure, double value) {
        System.out.println(figure.name() + "=" + value);
    }

    /** Adds the figure in a line to a map. Ignores other lines, such as the log of a library. */
    public static <F extends Enum<F>> void read(String line, Class<F> type, Map<F, Double> figures) {
        for (F figure : type.getEnumConstants()) {
            if (line.startsWith(figure.name() + "=")) {
                figures.put(figure, Double.valueOf(line.substring(line.indexOf('=') + 1)));
            }
        }
    }
}
