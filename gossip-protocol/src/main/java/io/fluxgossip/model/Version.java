package io.fluxgossip.model;

import io.fluxgossip.model.internal.Names;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a write by its timestamp and the node that wrote.
 *
 * <p>Only {@code origin} extends its own history, so versions of one origin are totally ordered; across origins the
 * higher timestamp wins and the origin breaks ties (last writer wins).
 *
 * @param timestamp hybrid logical clock: 48 bits of milliseconds since the epoch, 16 bits of counter; positive
 *     (Kulkarni et al., <i>Logical Physical Clocks</i>, OPODIS 2014)
 * @param origin the node that made the write
 */
public record Version(long timestamp, NodeId origin) implements Comparable<Version> {

    /** Bits of the timestamp below the milliseconds. */
    public static final int COUNTER_BITS = 16;

    private static final Pattern TEXT = Pattern.compile("(\\d{1,15})\\.(\\d{1,5})/([^\\n]{1,255})@(\\d{1,19})");

    public Version {
        check(timestamp, origin);
    }

    static void check(long timestamp, NodeId origin) {
        Objects.requireNonNull(origin, "origin");
        if (timestamp <= 0) {
            throw new IllegalArgumentException("timestamp must be positive, was " + timestamp);
        }
    }

    /**
     * Reads the text that {@link #toString} has returned, so that a cookie or a header can carry a write to another
     * instance, which passes it to {@code await}. The text contains the name of a node.
     *
     * @throws IllegalArgumentException if the text is no version
     */
    public static Version parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (parts.matches()) {
            long millis = Long.parseLong(parts.group(1));
            long counter = Long.parseLong(parts.group(2));
            if (millis <= millis(Long.MAX_VALUE) && counter < 1 << COUNTER_BITS) {
                return new Version(
                        millis << COUNTER_BITS | counter, new NodeId(parts.group(3), Long.parseLong(parts.group(4))));
            }
        }
        throw new IllegalArgumentException("a version must have the form millis.counter/name@generation, was '"
                + Names.onOneLine(text.substring(0, Math.min(text.length(), 80))) + "'");
    }

    /** The physical part of the timestamp: milliseconds since the epoch. */
    public long millis() {
        return millis(timestamp);
    }

    static long millis(long timestamp) {
        return timestamp >>> COUNTER_BITS;
    }

    @Override
    public int compareTo(Version other) {
        return compare(timestamp, origin, other.timestamp, other.origin);
    }

    static int compare(long timestamp, NodeId origin, long otherTimestamp, NodeId otherOrigin) {
        int byTime = Long.compare(timestamp, otherTimestamp);
        return byTime != 0 ? byTime : origin.compareTo(otherOrigin);
    }

    @Override
    public String toString() {
        return millis() + "." + (timestamp & ((1L << COUNTER_BITS) - 1)) + "/" + origin;
    }
}
