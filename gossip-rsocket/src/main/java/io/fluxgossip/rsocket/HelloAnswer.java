package io.fluxgossip.rsocket;

import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.rsocket.wire.Frame;

/**
 * Reads the hello of a peer from its answer, for any transport that uses these frames. Throws a {@link
 * ConnectionRefusedException} with the reason if either side refuses the other.
 *
 * <p>Not for applications.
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
    public Hello tell(Frame.Tell tell) {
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
