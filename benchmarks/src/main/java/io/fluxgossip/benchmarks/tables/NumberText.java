package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.jvm.Spread;
import java.util.Locale;

/** Formats figures for people, with three digits and a unit. */
final class NumberText {

    private NumberText() {}

    /** With three digits, and a comma at each thousand. */
    static String number(double number) {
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
    static String measured(double number) {
        if (number < 0) {
            throw new IllegalArgumentException("a measurement is negative, " + number + "; no table was written");
        }
        return Double.isNaN(number) ? "-" : number(number);
    }

    /** Formats the median; a dash if there is none, or its error exceeds it. */
    static String median(Spread spread) {
        measured(spread.least());
        return spread.isReliable() ? number(spread.median()) : "-";
    }

    /** Formats the {@link #median} with the lowest and the highest value. */
    static String spread(Spread spread) {
        return median(spread) + (spread.isReliable() ? " " + range(spread) : "");
    }

    private static String range(Spread spread) {
        return "(" + number(spread.least()) + " to " + number(spread.most()) + ")";
    }

    static String bytes(double bytes) {
        double size = Math.abs(bytes);
        if (size < 999.5) {
            return number(bytes) + " B";
        }
        return size < 999_500 ? number(bytes / 1e3) + " kB" : number(bytes / 1e6) + " MB";
    }
}
