package io.fluxgossip.model.internal;

import java.time.Duration;

/**
 * Limits the durations that users pass, such as {@code ChronoUnit.FOREVER.getDuration()}, so that converting them does
 * not overflow.
 *
 * <p>Not for applications: it is public because other packages of the library use it.
 */
public final class Durations {

    /** The longest supported duration, about 273 years. In nanoseconds it still fits into a {@code long}. */
    public static final Duration LONGEST = Duration.ofDays(100_000);

    private Durations() {}

    /** Returns the duration, limited to the range from minus {@link #LONGEST} to {@link #LONGEST}. */
    public static Duration bounded(Duration duration) {
        if (duration.compareTo(LONGEST) > 0) {
            return LONGEST;
        }
        return duration.compareTo(LONGEST.negated()) < 0 ? LONGEST.negated() : duration;
    }
}
