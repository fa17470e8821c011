package io.fluxgossip.benchmarks.jvm;

import java.util.Map;

/**
 * One quantity that a trial measures. A trial in another JVM reports it to its parent as a line on stdout.
 *
 * @param label the heading in a table, with the unit
 * @param isRate whether a higher value is better; set only where libraries are ranked
 */
public record Figure(String label, boolean isRate) {

    private static final String LINE_START = "figure: ";

    public Figure(String label) {
        this(label, false);
    }

    public void print(double value) {
        System.out.println(LINE_START + label + "=" + value);
    }

    /** Adds the figure in a line to a map. Ignores other lines, such as the log of a library. */
    public static void read(String line, Map<Figure, Double> figures) {
        if (line.startsWith(LINE_START)) {
            int end = line.lastIndexOf('=');
            figures.put(new Figure(line.substring(LINE_START.length(), end)), Double.valueOf(line.substring(end + 1)));
        }
    }

    /** Returns whether the first of two values is the better one. */
    public boolean isBetter(double one, double other) {
        return isRate ? one > other : one < other;
    }

    @Override
    public String toString() {
        return label;
    }
}
