package io.fluxgossip.model;

import java.time.Duration;

/**
 * Keeps durations that users give within what can be counted, such as {@code ChronoUnit.FOREVER.getDuration()}.
 *
 * <p>Not for applications: it is public because other packages of the library use it.
 */
public final class Durations {

    /** Some 273 years: a time in nanoseconds that long still fits into 64 bits. */
    public static final Duration LONGEST = Duration.ofDays(100_000);

    private Durations() {}

    /** The same duration, or the longest one that is supported; negative ones likewise. */
    public static Duration bounded(Duration duration) {
        if (duration.compareTo(LONGEST) > 0) {
            return LONGEST;
        }
        return duration.compareTo(LONGEST.negated()) < 0 ? LONGEST.negated() : duration;
    }
}
