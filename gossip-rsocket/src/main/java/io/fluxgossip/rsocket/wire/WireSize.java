package io.fluxgossip.rsocket.wire;

import io.fluxgossip.protocol.message.Message;

/** Computes the size of messages on the network without sending them, for simulations and benchmarks. */
public final class WireSize {

    private WireSize() {}

    /** Returns the size in bytes of the payload that carries this message, without the headers of RSocket and TCP. */
    public static int bytesOf(Message message) {
        return new FrameWriter(new Frame.Tell(message)).size();
    }
}
