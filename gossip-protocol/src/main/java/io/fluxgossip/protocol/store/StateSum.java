package io.fluxgossip.protocol.store;

import io.fluxgossip.protocol.message.DigestRequest;

/**
 * A 32-bit checksum of the versions that a node holds of a topic, by which peers detect a divergence. On the wire it is
 * an {@code int} in which 0 stands for {@link #WITHHELD}.
 */
public record StateSum(int wire) {

    /**
     * Sent by a node that lacks a write which it has refused, usually because it is full. Its checksum would always
     * differ from its peers'.
     */
    public static final StateSum WITHHELD = new StateSum(0);

    /** Returns the sum of a state with this hash. */
    public static StateSum of(long stateHash) {
        int lowerBits = (int) stateHash;
        return new StateSum(lowerBits == 0 ? 1 : lowerBits);
    }

    /** Returns the sum that comes with a complete digest. There 0 is also the hash of an empty state. */
    public static StateSum of(DigestRequest.Full request) {
        return request.state() == 0 && !request.digest().isEmpty() ? WITHHELD : of(request.state());
    }

    /** Returns whether the node has refused entries, and so has sent no sum. */
    public boolean isWithheld() {
        return wire == 0;
    }
}
