package io.fluxgossip.model;

/**
 * Thrown if a codec fails to write or read a key or value. A write that fails with it has no effect. Streams go on and
 * report {@code Change.Unreadable}, unless the topic has {@code failOnUnreadable()}.
 */
public final class CodecException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with the failure of the codec as its cause. */
    public CodecException(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public boolean isTransient() {
        return false;
    }
}
