package io.fluxgossip.rsocket.bounds;

/**
 * A resource limit for peers. If a peer exceeds one, its request or connection is refused with the name of the limit,
 * and counted. Members stay far below all limits. {@link io.fluxgossip.rsocket.RSocketSpec#bound} changes one.
 */
public enum Bound {
    /** Bytes that a peer may send before its first message, the hello, is accepted. */
    HELLO_BYTES(8 << 10, "bytes before the hello"),
    /**
     * Connections on which the peer has not sent its hello. Beyond the limit the oldest one is closed. One address may
     * have a quarter of them.
     */
    NEWCOMERS(1_024, "connections without a hello"),
    /** TLS handshakes in progress that peers have started. Beyond the limit the oldest one is closed. */
    HANDSHAKES(256, "TLS handshakes under way"),
    /** TLS handshakes per second that peers at one address start. */
    HANDSHAKES_PER_SECOND(100, "TLS handshakes a second from one address"),

    /** Bytes of data in a keep-alive frame, which is sent back. */
    KEEP_ALIVE_BYTES(64, "bytes of data in a keep-alive"),
    /** Requests of a peer that are incomplete or not answered, or whose answer the peer has not read. */
    REQUESTS(128, "requests under way"),
    /** Incomplete messages of a peer: fragments are still missing. */
    UNFINISHED(16, "unfinished messages"),
    /** Size of these fragments, as a multiple of the largest message. */
    UNFINISHED_SIZE(2, "messages' worth of unfinished fragments"),
    /** Size of the data that waits until a peer reads it, as a multiple of the largest message. */
    QUEUED_SIZE(4, "messages' worth of data that it does not read"),
    /** Size of the fragments and waiting data of all connections, as a multiple of the largest message. */
    HELD_SIZE(32, "messages' worth of data that all connections hold"),
    /** Requests per second from one address, over all its connections. */
    REQUESTS_PER_SECOND(2_000, "requests a second from one address");

    private final int defaultValue;
    private final String description;

    Bound(int defaultValue, String description) {
        this.defaultValue = defaultValue;
        this.description = description;
    }

    /** Returns the default value. */
    public int standard() {
        return defaultValue;
    }

    /** Returns a description of what is counted, for messages. */
    public String what() {
        return description;
    }
}
