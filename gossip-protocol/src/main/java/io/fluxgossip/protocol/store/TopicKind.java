package io.fluxgossip.protocol.store;

/** The kind of entries in a {@link Replica}. */
public enum TopicKind {
    /** One value for each key. */
    VALUES,
    /** One cell for each key and writer. A cell can make those of other writers unnecessary. */
    MERGING,
    /** Events, which expire without a trace. */
    EVENTS
}
