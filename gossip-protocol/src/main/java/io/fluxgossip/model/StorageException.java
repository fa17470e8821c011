package io.fluxgossip.model;

/** Thrown if the storage of a node cannot be read or written. */
public final class StorageException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** Creates a permanent failure, which persists until an operator fixes its cause. */
    public StorageException(String message) {
        super(message);
    }

    /** Creates a transient failure, such as a full disk. */
    public StorageException(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public boolean isTransient() {
        return getCause() != null;
    }
}
