package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.protocol.message.Hello;

/** Reads the frame with which a peer answers the hello of this node. Any transport with these frames can use it. */
public final class HelloAnswer {

    private HelloAnswer() {}

    /**
     * Returns the hello of the peer, which states its cluster and its name.
     *
     * @param own the hello that this node has sent
     * @throws ConnectionRefusedException if either node refuses the other, or if the frame is not a welcome
     */
    public static Hello read(Frame answer, Hello own) {
        return switch (answer) {
            case Frame.Welcome(Hello peer, Bytes _) -> {
                own.refuses(peer).ifPresent(refused -> {
                    throw refused;
                });
                yield peer;
            }
            case Frame.Refusal refusal -> throw refusal.byPeer();
            case Frame.Tell _ -> throw answeredWith("an unexpected type of message");
            case Frame.Challenge _ -> throw answeredWith("a challenge");
            case Frame.Proof _ -> throw answeredWith("a proof");
            case Frame.Greeting _ -> throw answeredWith("another hello");
            case Frame.Unknown unknown ->
                throw answeredWith("a message of type " + unknown.fieldNumber() + ", which this version does not know");
        };
    }

    private static ConnectionRefusedException answeredWith(String frame) {
        return new ConnectionRefusedException("it answered the hello with " + frame);
    }
}
