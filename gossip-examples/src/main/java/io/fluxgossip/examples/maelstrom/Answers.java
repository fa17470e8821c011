package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.model.GossipException;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.transport.Transport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Answers the requests that a peer sends over one connection. */
final class Answers {

    private final Outbox outbox;
    private final Scheduler timers;
    private final Transport.Traffic traffic;

    /** Answers that have more pieces to send, by the number of the request. */
    private final Map<Long, Pieces> open = new ConcurrentHashMap<>();

    Answers(Outbox outbox, Scheduler timers, Transport.Traffic traffic) {
        this.outbox = outbox;
        this.timers = timers;
        this.traffic = traffic;
    }

    void answer(Letter question, Frame frame, Transport.Inbound node) {
        if (frame instanceof Frame.Tell(Message.Exchange exchange)) {
            node.exchange(exchange)
                    .<Frame>map(Frame.Tell::new)
                    .onErrorResume(fault -> Mono.just(refusal(fault)))
                    .subscribe(answer -> outbox.answer(question, answer));
        } else if (frame instanceof Frame.Tell(Message.Request request)) {
            inPieces(question, node.pieces(request));
        } else {
            refuse(question, "a " + frame.getClass().getSimpleName() + " is not expected there");
        }
    }

    private void inPieces(Letter question, Flux<? extends Message> pieces) {
        Flux<Frame> frames = pieces.<Frame>map(Frame.Tell::new).onErrorResume(fault -> Mono.just(refusal(fault)));
        Pieces begun = Pieces.of(frames, outbox, timers, () -> open.remove(question.number()));
        open.put(question.number(), begun);
        begun.next(question);
    }

    /** Sends the next piece of an answer, or the end marker if the answer is complete or has timed out. */
    void more(Letter question) {
        Pieces pieces = open.get(question.moreOf());
        if (pieces == null) {
            outbox.answerThatAllIsSent(question);
        } else {
            pieces.next(question);
        }
    }

    void refuse(Letter question, String reason) {
        traffic.refused(reason + " (from " + question.src() + ")");
        outbox.answer(question, new Frame.Refusal(reason));
    }

    /** Turns an error into a refusal. Only the message of a {@link GossipException} is disclosed to the peer. */
    private static Frame refusal(Throwable fault) {
        return new Frame.Refusal(
                fault instanceof GossipException known ? known.getMessage() : "an error of the answering node");
    }

    /** Cancels all unfinished answers, because the connection is closed. */
    void end() {
        open.values().forEach(Pieces::cancel);
    }
}
