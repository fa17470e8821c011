package io.fluxgossip.protocol.link;

/**
 * The exchanges with one peer, as the {@link ConnectionPool} and the push strategies see them. The package {@code
 * exchange}, which lies above this one, implements it.
 */
public interface Conversation {

    /** Returns whether an exchange with the peer is in progress, so that no other one can start. */
    boolean isAwaitingAnswer();

    /** Returns whether no request is in progress or waiting, so that the connection can be closed without loss. */
    boolean isQuiet();

    /** Drops the requests for a topic that was closed. */
    void forget(String topic);

    /** Called when the connection is removed from the pool. */
    void close();
}
