package io.fluxgossip.model;

/**
 * Thrown if the topic has been closed on this node. Nothing was written, unless the call was waiting for
 * acknowledgements, or was a {@code putAll} under way.
 */
public final class TopicClosedException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception for the topic with this name. */
    public TopicClosedException(String topic) {
        super("topic '" + topic + "' is closed on this node; it can be opened again when leave() has completed");
    }

    @Override
    public boolean isTransient() {
        return false;
    }
}
