package io.fluxgossip.model;

import java.util.Objects;

/** Thrown if a peer refuses the connection, this node refuses the peer, or the peer is not a Flux Gossip node. */
public final class ConnectionRefusedException extends GossipException {

    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final boolean isByPeer;

    /** The reason why two nodes do not connect. */
    public enum Reason {
        /** The address is the dialling node's own. */
        SELF,
        /** The nodes belong to different clusters. */
        CLUSTER,
        /** The versions of their protocols are too far apart. */
        PROTOCOL,
        /** A node does not admit the other: because of its cluster key, its certificate or its rights. */
        NOT_ADMITTED,
        /** Anything else, which the message explains: a limit was reached, or something else than a node answers. */
        OTHER
    }

    /** Creates the exception for a peer that this node refuses, with {@link Reason#OTHER}. */
    public ConnectionRefusedException(String message) {
        this(Reason.OTHER, message);
    }

    /** Creates the exception for a peer that this node refuses. */
    public ConnectionRefusedException(Reason reason, String message) {
        this(reason, message, false);
    }

    private ConnectionRefusedException(Reason reason, String message, boolean isByPeer) {
        super(message);
        this.reason = Objects.requireNonNull(reason, "reason");
        this.isByPeer = isByPeer;
    }

    /** Creates the exception for a peer that refuses this node, with {@link Reason#OTHER}. */
    public static ConnectionRefusedException byPeer(String message) {
        return byPeer(Reason.OTHER, message);
    }

    /** Creates the exception for a peer that refuses this node. */
    public static ConnectionRefusedException byPeer(Reason reason, String message) {
        return new ConnectionRefusedException(reason, "refused by the peer: " + message, true);
    }

    /** Returns the reason why the nodes do not connect. */
    public Reason reason() {
        return reason;
    }

    /** Whether the peer refuses this node; otherwise this node refuses the peer. */
    public boolean isByPeer() {
        return isByPeer;
    }

    @Override
    public boolean isTransient() {
        return false;
    }
}
