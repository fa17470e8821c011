package io.fluxgossip.benchmarks.released;

/** A cost that {@link Workload} measures. */
public enum Cost {
    START_CPU("CPU time to start five nodes, in a new JVM", "ms"),
    FIRST_CPU("CPU time of one of the first 1,000 updates, on all nodes", "µs"),
    SINGLE_CPU("CPU time of an update after warm-up, on all nodes", "µs"),
    SINGLE_ALLOCATED("allocated for a single update", "B"),
    SINGLE_PACKETS("packets sent for a single update", ""),
    BURST_CPU("CPU time of an update in a burst that overwrites 1,000 keys", "µs"),
    BURST_ALLOCATED("allocated for an update in a burst that overwrites 1,000 keys", "B"),
    BURST_BYTES("bytes sent for an update in a burst that overwrites 1,000 keys", "B"),
    WIDE_BURST_CPU("CPU time of an update in a burst that writes each key once", "µs"),
    WIDE_BURST_ALLOCATED("allocated for an update in a burst that writes each key once", "B"),
    WIDE_BURST_BYTES("bytes sent for an update in a burst that writes each key once", "B"),
    IDLE_CPU("CPU time of five idle nodes per second", "ms"),
    IDLE_PACKETS("packets that they send per second", "");

    private final String text;
    private final String unit;

    Cost(String text, String unit) {
        this.text = text;
        this.unit = unit;
    }

    /** Returns the label in the table. */
    public String text() {
        return text;
    }

    /** Returns the unit, which is empty for counts. */
    public String unit() {
        return unit;
    }
}
