package io.fluxgossip.model;

/**
 * Thrown if the node has been closed. Nothing was written, unless the call was waiting for acknowledgements, or was a
 * {@code putAll} under way.
 */
public final class NodeClosedException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception for the node with this name. */
    public NodeClosedException(String node) {
        super("node " + node + " is closed");
    }

    @Override
    public boolean isTransient() {
        return false;
    }
}
