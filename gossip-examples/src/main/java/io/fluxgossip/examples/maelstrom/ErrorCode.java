package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.model.GossipException;

/** The error codes of Maelstrom that this node sends to clients. */
enum ErrorCode {
    /** The type of the request is not supported. */
    NOT_SUPPORTED(10),
    /** The request had no effect, and may succeed if it is retried. */
    TEMPORARILY_UNAVAILABLE(11),
    /** The request is invalid, and had no effect. */
    MALFORMED_REQUEST(12),
    /** The request failed, but may have had an effect. */
    CRASH(13),
    /** The request failed, and had no effect. */
    ABORT(14);

    private final int number;

    ErrorCode(int number) {
        this.number = number;
    }

    /** Returns the code that the client receives for a failure. */
    static ErrorCode of(Throwable failure) {
        if (failure instanceof RequestRefusedException refused) {
            return refused.code();
        }
        if (failure instanceof GossipException known) {
            return known.isTransient() ? TEMPORARILY_UNAVAILABLE : ABORT;
        }
        return CRASH;
    }

    int number() {
        return number;
    }
}
