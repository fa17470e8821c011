package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.transport.Transport;
import io.fluxgossip.transport.internal.Handshake;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * A connection between two nodes. Maelstrom has no connections, so it is only a name that both nodes put into their
 * messages.
 */
final class MaelstromLink implements Transport.Connection {

    private final String name;
    private final String dest;
    private final boolean outbound;
    private final Switchboard switchboard;
    private final Answers answers;
    private final Sinks.One<Void> closed = Sinks.one();

    private final Handshake handshake = new Handshake();

    MaelstromLink(String name, String dest, boolean outbound, Switchboard switchboard, Answers answers) {
        this.name = name;
        this.dest = dest;
        this.outbound = outbound;
        this.switchboard = switchboard;
        this.answers = answers;
    }

    String name() {
        return name;
    }

    /** The name of the node at the other end. */
    String dest() {
        return dest;
    }

    /** Completes the handshake, after both nodes have sent their hello. */
    MaelstromLink established(Hello hello, Transport.Host host) {
        handshake.done(hello, this, host);
        return this;
    }

    // Incoming messages

    /** Handles a letter from the peer. Answers go to {@link Questions} instead. */
    void receive(Letter letter) {
        switch (letter.kind()) {
            case NOTICE -> onNotice(letter);
            case QUESTION -> onRequest(letter);
            case MORE -> answers.more(letter);
            case CLOSE -> end();
            case ANSWER -> throw new IllegalArgumentException("unexpected message: answer without a request");
        }
    }

    private void onNotice(Letter letter) {
        Frame frame = switchboard.frames().read(letter);
        Transport.Inbound node = handshake.inbound();
        if (node == null || !(frame instanceof Frame.Tell(Message.Notice notice))) {
            throw new UnansweredException("a " + frame.getClass().getSimpleName() + " is not expected on " + this);
        }
        node.receive(notice, () -> {});
    }

    private void onRequest(Letter letter) {
        Transport.Inbound node = handshake.inbound();
        if (node == null) {
            answers.refuse(letter, "the first thing to say is hello");
        } else {
            answers.answer(letter, switchboard.frames().read(letter), node);
        }
    }

    // Transport.Connection

    @Override
    public Hello peer() {
        return handshake.peer();
    }

    @Override
    public boolean isOutbound() {
        return outbound;
    }

    /** Writes the message before returning, so the connection is immediately ready for the next one. */
    @Override
    public void send(Message.Notice notice) {
        switchboard.outbox().sendNotice(dest, name, notice);
        handshake.ready();
    }

    @Override
    public Mono<Message.Answer> exchange(Message.Exchange exchange) {
        return ask(new Frame.Tell(exchange)).map(answer -> message(answer, Message.Answer.class));
    }

    @Override
    public Flux<Message.Piece> pieces(Message.Request request) {
        return askInPieces(new Frame.Tell(request))
                .map(piece -> message(piece, Message.Piece.class))
                .takeUntil(Message.Piece::last);
    }

    /** Emits the answer, or fails if there is none. */
    Mono<Frame> ask(Frame question) {
        return request(number -> switchboard.outbox().ask(dest, name, number, question))
                .map(switchboard.frames()::read);
    }

    /**
     * Emits the pieces of an answer. Requests each after the previous one has arrived, so at most one is in transit.
     */
    private Flux<Frame> askInPieces(Frame question) {
        return Flux.defer(() -> {
            AtomicLong first = new AtomicLong();
            Mono<Letter> begin = request(number -> {
                first.set(number);
                switchboard.outbox().ask(dest, name, number, question);
            });
            Mono<Letter> next = request(number -> switchboard.outbox().askForMore(dest, name, number, first.get()));
            return begin.concatWith(next.repeat())
                    .takeWhile(piece -> !piece.frame().isEmpty())
                    .map(switchboard.frames()::read);
        });
    }

    private Mono<Letter> request(LongConsumer send) {
        return switchboard
                .questions()
                .ask(dest, send)
                .takeUntilOther(closed.asMono())
                .switchIfEmpty(Mono.error(() -> new UnansweredException(this + " was closed")));
    }

    private static <M extends Message> M message(Frame answer, Class<M> kind) {
        if (answer instanceof Frame.Tell tell && kind.isInstance(tell.message())) {
            return kind.cast(tell.message());
        }
        throw new UnansweredException(
                answer instanceof Frame.Refusal refusal
                        ? "the peer refused: " + refusal.reason()
                        : "it answered with an unexpected type of frame");
    }

    /** Closes at once, since there are no buffered messages to flush. */
    @Override
    public void finish(String reason) {
        close(reason);
    }

    @Override
    public void close(String reason) {
        if (end()) {
            switchboard.outbox().close(dest, name);
        }
    }

    /** Closes this end without notifying the peer, and returns whether it was open. */
    private boolean end() {
        boolean wasOpen = closed.tryEmitEmpty().isSuccess();
        if (wasOpen) {
            switchboard.ended(this);
            answers.end();
        }
        return wasOpen;
    }

    @Override
    public Mono<Void> onClose() {
        return closed.asMono();
    }

    @Override
    public String toString() {
        return "the link " + name + " with " + dest;
    }
}
