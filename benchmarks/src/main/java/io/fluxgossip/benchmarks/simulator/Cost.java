package io.fluxgossip.benchmarks.simulator;

/**
 * The cost of a scenario.
 *
 * @param messages messages of all kinds per update, minus those that an idle cluster sends in the same time
 * @param payloads copies of the entry that are sent per update
 * @param bytes encoded bytes per update, minus those that an idle cluster sends in the same time
 * @param digestBytes bytes per update in answers that report a difference, each with a digest of all writers
 * @param median median milliseconds from a write to its arrival at another node
 * @param worst milliseconds of the slowest arrival
 * @param repaired share of the arrivals by repair instead of a push, 0 to 1
 * @param worstRepaired whether the slowest arrival was by repair
 * @param endless whether the measurement stopped while an update still caused traffic; the costs are then lower bounds
 * @param idle messages that a node sends per second while nothing is written
 */
public record Cost(
        Scenario scenario,
        double messages,
        double payloads,
        double bytes,
        double digestBytes,
        long median,
        long worst,
        double repaired,
        boolean worstRepaired,
        boolean endless,
        double idle) {}
