package io.fluxgossip.transport.internal;

import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.transport.Transport;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Answers a visitor, which is not a member: sends the time, and nothing about the cluster. */
final class VisitorResponder implements Transport.Inbound {

    @Override
    public void receive(Message.Notice notice, Runnable taken) {
        taken.run(); // A visitor has nothing to say.
    }

    @Override
    public Mono<Message.Answer> exchange(Message.Exchange exchange) {
        return Mono.fromSupplier(() ->
                new Message.Answer(List.of(), false, List.of(), PiggybackedUpdates.NONE, System.currentTimeMillis()));
    }

    @Override
    public Flux<Message.Piece> pieces(Message.Request request) {
        return Flux.error(() -> new ConnectionRefusedException("only members can read topics"));
    }

    @Override
    public void receiving() {}

    @Override
    public void ready() {
        // Nothing waits for a visitor.
    }
}
