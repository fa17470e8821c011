package io.fluxgossip.model;

/**
 * Thrown by {@code leave} or {@code close} if a node has left the cluster, or a topic, before all other members held
 * what it held.
 */
public final class NotHandedOverException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** @param missing which members lack how much */
    public NotHandedOverException(NodeId node, String missing) {
        super(node + " has not completed its handover: " + missing);
    }

    /** Returns false, since the node or the topic is closed. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
