package io.fluxgossip.model;

/**
 * The direction in which an exchange transfers differences, seen from the node that started it (Demers et al., PODC
 * 1987).
 */
public enum Exchanges {
    /**
     * The node sends the entries that the peer lacks. This spreads an update quickly while few nodes hold it, but the
     * last nodes have to wait until a peer selects them.
     */
    PUSH("push"),
    /**
     * The node fetches the entries that it lacks. An update spreads slowly at first, but the last nodes request it
     * themselves.
     */
    PULL("pull"),
    /** Entries are transferred in both directions; the default. */
    PUSH_PULL("push-pull");

    private final String word;

    Exchanges(String word) {
        this.word = word;
    }

    /**
     * Reads what {@code toString} writes: {@code push}, {@code pull} or {@code push-pull}.
     *
     * @throws IllegalArgumentException if it is none of them
     */
    public static Exchanges parse(String text) {
        return DisseminationParser.oneOf("way to exchange", text, values());
    }

    @Override
    public String toString() {
        return word;
    }
}
