package io.fluxgossip.benchmarks.ledger;

/**
 * The data and the writes of one of the uses that the README names. {@link UseScenario} runs it.
 *
 * @param busyPerSecond writes to the first {@value #BUSY_KEYS} keys together
 * @param quietPerSecond writes to the other keys together, which take turns
 */
record Use(Kind kind, int keys, int valueBytes, int busyPerSecond, int quietPerSecond) {

    static final int BUSY_KEYS = 2;

    static final Use PRESENCE = new Use(Kind.OWNED, 200, 100, 20, 2);
    static final Use FLAGS = new Use(Kind.ONE_WRITER, 50, 200, 2, 1);
    static final Use REGISTRY = new Use(Kind.OWNED, 120, 500, 2, 4);
    static final Use PRICES = new Use(Kind.ONE_WRITER, 200, 1_000, 50, 2);
    static final Use INVALIDATION = new Use(Kind.EVENTS, 100, 40, 4, 2);

    /** Which nodes write, and how. */
    enum Kind {
        /** One node writes all keys. */
        ONE_WRITER,

        /** Each node owns a share of the keys, which its replacement takes over. */
        OWNED,

        /** Each node publishes events about a share of the keys. */
        EVENTS
    }
}
