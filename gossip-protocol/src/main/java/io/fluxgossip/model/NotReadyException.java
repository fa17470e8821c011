package io.fluxgossip.model;

import java.time.Duration;

/**
 * Thrown if a write that depends on what the members hold, such as a conditional one, has waited too long for the topic
 * to be ready. That write was not made, and the same call may succeed later.
 */
public final class NotReadyException extends GossipException {

    private static final long serialVersionUID = 1L;

    /** @param health of the node, with the reasons */
    public NotReadyException(String topic, Duration after, String health) {
        super("topic '" + topic + "' is not ready after " + after.toSeconds()
                + " s, so a write that depends on what the members hold was not made. The node is "
                + health);
    }

    /**
     * Creates the error for a write on a strict node that is held back, or to a topic that cannot be read from the
     * disk.
     */
    public NotReadyException(String reason) {
        super("nothing was written, since " + reason);
    }

    @Override
    public boolean isTransient() {
        return true;
    }
}
