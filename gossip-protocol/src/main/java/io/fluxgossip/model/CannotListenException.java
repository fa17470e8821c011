package io.fluxgossip.model;

/**
 * Thrown if a node cannot listen on its address: it is in use, does not belong to this machine, or cannot be resolved.
 * Nothing was started.
 */
public final class CannotListenException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception for this address. */
    public CannotListenException(Address address, Throwable cause) {
        super("cannot listen at " + address + ": " + reasonOf(cause) + "; the node was not started", cause);
    }

    /** The address may become free. */
    @Override
    public boolean isTransient() {
        return true;
    }
}
