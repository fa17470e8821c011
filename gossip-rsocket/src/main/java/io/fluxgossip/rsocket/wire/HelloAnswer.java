package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.protocol.message.Hello;

/**
 * Extracts the hello of a peer, which states its cluster and its name, from the frame with which the peer answers the
 * hello of this node. Any transport that uses these frames can use it. Throws a {@link ConnectionRefusedException} with
 * the reason if either node refuses the other, or if the frame is not a welcome.
 *
 * @param own the hello that this node has sent
 * @hidden
 */
public record HelloAnswer(Hello own) implements Frame.Cases<Hello> {

    @Override
    public Hello welcome(Frame.Welcome welcome) {
        own.refuses(welcome.hello()).ifPresent(refused -> {
            throw refused;
        });
        return welcome.hello();
    }

    @Override
    public Hello refusal(Frame.Refusal refusal) {
        throw refusal.byPeer();
    }

    @Override
    public Hello tell(Frame.Tell message) {
        throw new ConnectionRefusedException("it answered the hello with an unexpected type of message");
    }

    @Override
    public Hello challenge(Frame.Challenge challenge) {
        throw new ConnectionRefusedException("it answered the hello with a challenge");
    }

    @Override
    public Hello proof(Frame.Proof proof) {
        throw new ConnectionRefusedException("it answered the hello with a proof");
    }

    @Override
    public Hello greeting(Frame.Greeting greeting) {
        throw new ConnectionRefusedException("it answered the hello with another hello");
    }

    @Override
    public Hello unknown(Frame.Unknown unknown) {
        throw new ConnectionRefusedException("it answered the hello with a message of type " + unknown.fieldNumber()
                + ", which this version does not know");
    }
}
