package io.fluxgossip.model;

/**
 * Thrown if too many calls wait for the node and the calling thread must not block. Nothing was written, and the same
 * call may succeed later.
 */
public final class OverloadedException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with this message. */
    public OverloadedException(String message) {
        super(message);
    }

    @Override
    public boolean isTransient() {
        return true;
    }
}
