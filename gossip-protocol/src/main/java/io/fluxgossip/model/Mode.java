package io.fluxgossip.model;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The way in which updates of a topic travel to other nodes: pushed at once, or found by comparison at an interval. In
 * no mode does a write wait for other nodes, {@link #sync()} included: {@code Topic.whenHeldBy} and {@code Put.heldBy}
 * do. Nodes with different modes exchange all updates as well.
 */
public sealed interface Mode {

    /**
     * Interval of the exchanges that repair lost pushes in sync and adaptive mode: 1 s.
     */
    Duration DEFAULT_INTERVAL = Duration.ofSeconds(1);

    /** Longest time for which changes are gathered: 1 minute. */
    Duration MAX_WINDOW = Duration.ofMinutes(1);

    /** Time between two exchanges that a node starts, 1 ms to 1 day. */
    Duration interval();

    /** Whether updates are pushed. */
    boolean pushes();

    /** Fixed time for which each node gathers changes before it pushes them; zero in the other modes. */
    default Duration window() {
        return Duration.ZERO;
    }

    /** Selects the peers to push to while this mode lasts. Empty means the setting of the topic. */
    default Optional<Dissemination> dissemination() {
        return Optional.empty();
    }

    /**
     * Pushes each update at once, and repairs lost pushes by an exchange every second. A write completes when this node
     * has applied it; it does not wait for other nodes.
     */
    static Sync sync() {
        return sync(Duration.ZERO);
    }

    /**
     * Pushes the changes of a window together: fewer messages, but up to a window more latency at each node on the way.
     */
    static Sync sync(Duration window) {
        return new Sync(DEFAULT_INTERVAL, window, Optional.empty());
    }

    /**
     * Pushes each update at once while the connections keep up. When they are busy, the node gathers its writes, for up
     * to {@code worstLatency}, and for less time again when they are free. An exchange every second repairs lost
     * pushes.
     */
    static Adaptive adaptive(Duration worstLatency) {
        return new Adaptive(DEFAULT_INTERVAL, worstLatency, Optional.empty());
    }

    /** Compares this node with one peer in each interval and exchanges what differs. Pushes nothing. */
    static Async async(Duration interval) {
        return new Async(interval);
    }

    /**
     * The mode that pushes updates at once, or after a fixed window.
     *
     * @param interval time between two exchanges that repair lost pushes, 1 ms to 1 day
     * @param window time for which changes are gathered, 0 to {@link #MAX_WINDOW}, in steps of a millisecond
     * @param dissemination selects the peers to push to; empty means the setting of the topic
     */
    record Sync(Duration interval, Duration window, Optional<Dissemination> dissemination) implements Mode {

        public Sync {
            checkInterval(interval);
            Objects.requireNonNull(dissemination, "dissemination");
            if (window.isNegative() || window.compareTo(MAX_WINDOW) > 0) {
                throw new IllegalArgumentException(
                        "window must be 0 to " + MAX_WINDOW + ", was " + window + "; typical values are 0 to 200 ms");
            }
        }

        /** Returns a copy with this interval between repairs. */
        public Sync repairEvery(Duration interval) {
            return new Sync(interval, window, dissemination);
        }

        /** Returns a copy that selects the peers to push to in this way, instead of the setting of the topic. */
        public Sync by(Dissemination dissemination) {
            return new Sync(interval, window, Optional.of(dissemination));
        }

        @Override
        public boolean pushes() {
            return true;
        }

        @Override
        public String toString() {
            return "sync" + detailsOf(this, window);
        }
    }

    /**
     * The mode that pushes updates at once, and gathers them when the network does not keep up. The window is doubled
     * when connections are busy, and reduced by a quarter when they are not. This follows the congestion control of TCP
     * (Chiu and Jain, <i>Analysis of the Increase and Decrease Algorithms for Congestion Avoidance</i>, 1989).
     *
     * @param interval time between two exchanges that repair lost pushes, 1 ms to 1 day
     * @param worstLatency longest time for which a node gathers its own writes, 1 ms to {@link #MAX_WINDOW}. Updates
     *     that it forwards are not gathered, so that latencies do not add up
     * @param dissemination selects the peers to push to; empty means the setting of the topic
     */
    record Adaptive(Duration interval, Duration worstLatency, Optional<Dissemination> dissemination) implements Mode {

        public Adaptive {
            checkInterval(interval);
            Objects.requireNonNull(dissemination, "dissemination");
            if (worstLatency.compareTo(Duration.ofMillis(1)) < 0 || worstLatency.compareTo(MAX_WINDOW) > 0) {
                throw new IllegalArgumentException("worstLatency must be at least 1 ms and at most " + MAX_WINDOW
                        + ", was " + worstLatency + "; typical values are 100 ms to 1 s");
            }
        }

        /** Returns a copy with this interval between repairs. */
        public Adaptive repairEvery(Duration interval) {
            return new Adaptive(interval, worstLatency, dissemination);
        }

        /** Returns a copy that selects the peers to push to in this way, instead of the setting of the topic. */
        public Adaptive by(Dissemination dissemination) {
            return new Adaptive(interval, worstLatency, Optional.of(dissemination));
        }

        @Override
        public boolean pushes() {
            return true;
        }

        @Override
        public String toString() {
            return "adaptive" + detailsOf(this, worstLatency);
        }
    }

    /**
     * The mode that only compares nodes at an interval.
     *
     * @param interval time between two exchanges that a node starts, 1 ms to 1 day
     */
    record Async(Duration interval) implements Mode {
        public Async {
            checkInterval(interval);
        }

        @Override
        public boolean pushes() {
            return false;
        }

        @Override
        public String toString() {
            return "async(" + shortTextOf(interval) + ")";
        }
    }

    /**
     * Reads what {@code toString} writes, such as {@code sync}, {@code async(5s)} or {@code adaptive(500ms, repair
     * every 5s, by tree)}. {@code async} alone has the default interval.
     *
     * @throws IllegalArgumentException if the text is no mode
     */
    static Mode parse(String text) {
        String time = "\\d{1,9}(?:ms|s|m)";
        Matcher parts = Pattern.compile("(sync|async|adaptive)(?:\\((?:(" + time + ")(?:, )?)?(?:repair every (" + time
                        + ")(?:, )?)?(?:by (.+))?\\))?")
                .matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "mode must be like sync, sync(100ms), async(5s) or adaptive(500ms), was '" + text + "'");
        }
        Optional<Duration> first = Optional.ofNullable(parts.group(2)).map(Mode::durationOf);
        Duration repair =
                Optional.ofNullable(parts.group(3)).map(Mode::durationOf).orElse(DEFAULT_INTERVAL);
        Optional<Dissemination> by = Optional.ofNullable(parts.group(4)).map(Dissemination::parse);
        if (parts.group(1).equals("async") && (parts.group(3) != null || by.isPresent())) {
            throw new IllegalArgumentException("async has only an interval, was '" + text + "'");
        }
        return switch (parts.group(1)) {
            case "sync" -> new Sync(repair, first.orElse(Duration.ZERO), by);
            case "adaptive" -> new Adaptive(repair, first.orElse(Duration.ZERO), by);
            default -> new Async(first.orElse(DEFAULT_INTERVAL));
        };
    }

    private static Duration durationOf(String shortText) {
        return shortText.endsWith("ms")
                ? Duration.ofMillis(Long.parseLong(shortText.replace("ms", "")))
                : Duration.parse("PT" + shortText);
    }

    /** Returns, for example, {@code 100ms}, {@code 90s} or {@code 10m}, as the command line does. */
    private static String shortTextOf(Duration time) {
        long millis = time.toMillis();
        if (millis % 1_000 != 0) {
            return millis + "ms";
        }
        return millis % 60_000 == 0 ? time.toMinutes() + "m" : time.toSeconds() + "s";
    }

    /** Returns the settings of a pushing mode in parentheses; nothing if all of them are the defaults. */
    private static String detailsOf(Mode mode, Duration window) {
        StringJoiner details = new StringJoiner(", ", "(", ")").setEmptyValue("");
        if (!window.isZero()) {
            details.add(shortTextOf(window));
        }
        if (!mode.interval().equals(DEFAULT_INTERVAL)) {
            details.add("repair every " + shortTextOf(mode.interval()));
        }
        mode.dissemination().ifPresent(by -> details.add("by " + by));
        return details.toString();
    }

    private static void checkInterval(Duration interval) {
        if (interval.compareTo(Duration.ofMillis(1)) < 0 || interval.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("interval must be at least 1 ms and at most 1 day, was " + interval
                    + "; typical values are 100 ms to 1 s");
        }
    }
}
