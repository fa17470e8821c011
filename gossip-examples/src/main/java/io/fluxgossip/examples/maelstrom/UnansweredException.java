package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.model.GossipException;

/** A message to a peer that was not sent, or got no valid answer. */
final class UnansweredException extends GossipException {

    private static final long serialVersionUID = 1L;

    UnansweredException(String message) {
        super(message);
    }

    /** Returns true, since a retry may succeed. */
    @Override
    public boolean isTransient() {
        return true;
    }
}
