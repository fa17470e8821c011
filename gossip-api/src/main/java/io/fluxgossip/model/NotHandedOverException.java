package io.fluxgossip.model;

/**
 * Thrown by {@code leave} or {@code close} if the node has left before all other members held what it
 * held.
 */
public final class NotHandedOverException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** @param missing which members lack how much */
    public NotHandedOverException(NodeId node, String missing) {
        super(node + " has left before all others held what it held: " + missing);
    }

    /** Returns false, since the node is closed. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
