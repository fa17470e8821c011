package io.fluxgossip.model;

/** The method by which an exchange finds the differences between two nodes. */
public enum Reconciliation {
    /** See {@link #handshake()}. */
    HANDSHAKE("handshake"),
    /** See {@link #perPeer()}. */
    PER_PEER("perPeer"),
    /** See {@link #bloom()}. */
    BLOOM("bloom"),
    /** See {@link #sketch()}. */
    SKETCH("sketch"),
    /** See {@link #fullState()}. */
    FULL_STATE("fullState"),
    /** See {@link #auto()}. */
    AUTO("auto");

    private final String word;

    Reconciliation(String word) {
        this.word = word;
    }

    /**
     * Reads what {@code toString} writes: {@code handshake}, {@code perPeer}, {@code bloom}, {@code sketch}, {@code
     * fullState} or {@code auto}.
     *
     * @throws IllegalArgumentException if it is none of them
     */
    public static Reconciliation parse(String text) {
        return DisseminationParser.oneOf("way to reconcile", text, values());
    }

    @Override
    public String toString() {
        return word;
    }

    /**
     * Sends the digest of all origins, then the missing entries in both directions, as Cassandra does (Lakshman and
     * Malik, <i>Cassandra</i>, 2010). It needs few round trips, but sends the digest even if nothing differs.
     */
    public static Reconciliation handshake() {
        return HANDSHAKE;
    }

    /**
     * Sends only the watermarks that have changed since the last exchange on a connection, as CockroachDB does. Both
     * nodes remember a digest for each connection, and start again if those differ.
     */
    public static Reconciliation perPeer() {
        return PER_PEER;
    }

    /**
     * Sends a Bloom filter of the held versions (Bloom, CACM 1970), with 1.25 bytes for each entry. Each round has a
     * new salt, so that false positives do not repeat. Digests are compared when the filter shows no difference.
     */
    public static Reconciliation bloom() {
        return BLOOM;
    }

    /**
     * Sends a fingerprint, and if that differs a rateless sketch of the digest (Yang, Gilad and Alizadeh, <i>Practical
     * Rateless Set Reconciliation</i>, SIGCOMM 2024). Its size depends on the differences, not on the number of
     * writers.
     */
    public static Reconciliation sketch() {
        return SKETCH;
    }

    /** Sends all entries in each exchange. Use it for comparisons, or for a handful of keys. */
    public static Reconciliation fullState() {
        return FULL_STATE;
    }

    /** Sends a fingerprint, and if that differs a digest or a sketch, whichever is smaller. This is the default. */
    public static Reconciliation auto() {
        return AUTO;
    }
}
