package io.fluxgossip.benchmarks.gossip;

/** A result of a {@link GossipTrial}. A time is infinite if its wait has timed out. */
public enum Figure {
    SLOW_MEDIAN("1/s: median, ms"),
    BUSY_MEDIAN("RATE/s: median, ms"),
    BUSY_LONGEST("RATE/s: longest, ms"),
    BUSY_CPU("RATE/s: CPU, %"),
    BYTES("RATE/s: bytes per update and node"),
    MISSING("Missing deliveries, %"),
    START("Cold start, s"),
    CACHED_START("With an AOT cache, s"),
    IDLE_BYTES("Idle bytes per node and second"),
    IDLE_CPU("Idle CPU, %"),
    CRASH_SUSPECTED("Crash: suspected, s"),
    CRASH("Crash: removed, s"),
    PAUSE_SUSPECTED("Pause: suspected, s"),
    PAUSE("Pause: removed, s"),
    FALSE_ALARMS("False alarms");

    /** Stands for a time that is withheld because the cores were saturated. */
    public static final double SATURATED = Double.NEGATIVE_INFINITY;

    private final String label;

    Figure(String label) {
        this.label = label;
    }

    /** Returns the heading of this figure's column, which names the rate of writes in a cluster of this size. */
    public String label(int nodes) {
        return label.replace("RATE", Integer.toString(GossipTrial.busyRate(nodes)));
    }
}
