package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.jvm.Spread;
import java.util.Locale;
import java.util.function.DoubleFunction;

/** Formats figures with three significant digits. */
public final class NumberText {

    /** Content of a cell that has no figure. */
    public static final String MISSING = "not measured";

    private NumberText() {}

    /** Formats a number with a comma between thousands. */
    public static String number(double number) {
        double size = Math.abs(number);
        return String.format(Locale.ROOT, size < 9.995 ? "%.2f" : size < 99.95 ? "%.1f" : "%,.0f", rounded(number));
    }

    private static double rounded(double number) {
        double size = Math.abs(number);
        if (size < 999.5 || Double.isInfinite(number)) {
            return number;
        }
        double step = Math.pow(10, Math.floor(Math.log10(size)) - 2);
        return Math.round(number / step) * step;
    }

    /**
     * Formats a time, or another figure that cannot be negative.
     *
     * @throws IllegalArgumentException if it is negative, which shows that the measurement is wrong
     */
    public static String measured(double number) {
        if (number < 0) {
            throw new IllegalArgumentException("a measurement is negative, " + number + "; no table was written");
        }
        return Double.isNaN(number) ? MISSING : number(number);
    }

    /** Formats the median, followed by the lowest and the highest value in brackets if there are several values. */
    public static String spread(Spread spread) {
        return spread(spread, NumberText::measured);
    }

    public static String spread(Spread spread, DoubleFunction<String> format) {
        if (spread.isEmpty()) {
            return MISSING;
        }
        String median = format.apply(spread.median());
        return spread.values().size() == 1
                ? median
                : median + " (" + format.apply(spread.min()) + " to " + format.apply(spread.max()) + ")";
    }

    /** Formats a number with so many decimal places. */
    public static String fixed(int places, double number) {
        return String.format(Locale.ROOT, "%,." + places + "f", number);
    }

    /** Formats a count exactly. */
    public static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    public static String bytes(double bytes) {
        double size = Math.abs(bytes);
        if (size < 999.5) {
            return number(bytes) + " B";
        }
        return size < 999_500 ? number(bytes / 1e3) + " kB" : number(bytes / 1e6) + " MB";
    }
}
