package io.fluxgossip.benchmarks.ledger;

/** How the cuts and crashes of an event appear to the other nodes. */
public enum Cuts {

    /** Connections break and dials fail at once. A crash is the end of a process. */
    BREAKING,

    /** Packets are dropped, so connections and dials time out. A crash is the loss of a machine. */
    SILENT
}
