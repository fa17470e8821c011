package io.fluxgossip.rsocket;

import io.fluxgossip.model.GossipException;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.bounds.Bounds;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.MalformedFrameException;
import io.fluxgossip.transport.Transport;
import io.netty.buffer.ByteBuf;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Passes the frames of a peer to the node. An invalid or unexpected frame is counted and refused with a reason, and the
 * connection stays open.
 */
final class Responder implements RSocket {

    private final SocketLink link;
    private final Frames frames;
    private final Bounds bounds;
    private final Transport.Traffic traffic;

    Responder(SocketLink link, Frames frames, RSocketSpec spec, Transport.Traffic traffic) {
        this.bounds = spec.bounds();
        this.link = link;
        this.frames = frames;
        this.traffic = traffic;
    }

    @Override
    public Mono<Void> fireAndForget(Payload payload) {
        try {
            hear(payload.sliceData());
            return Mono.empty();
        } finally {
            payload.release();
        }
    }

    /** A message that needs no answer; the caller releases it. */
    void hear(ByteBuf message) {
        try {
            int bytes = message.readableBytes();
            heard(frames.read(message), bytes);
        } catch (MalformedFrameException counted) {
            // Nobody waits for an answer.
        }
    }

    private void heard(Frame frame, int bytes) {
        Transport.Inbound node = link.inbound();
        if (frame instanceof Frame.Tell tell && tell.message() instanceof Message.Notice notice && node != null) {
            node.receive(notice, link.backpressure().waits(bytes));
        } else if (frame instanceof Frame.Refusal refusal && !link.isOutbound()) {
            link.refusedByPeer(refusal.reason());
        } else {
            traffic.refused(unexpected(frame));
        }
    }

    @Override
    public Mono<Payload> requestResponse(Payload payload) {
        try {
            return answer(frames.read(payload));
        } catch (MalformedFrameException counted) {
            return link.say(new Frame.Refusal(counted.getMessage()));
        }
    }

    private Mono<Payload> answer(Frame frame) {
        Transport.Inbound node = link.inbound();
        if (frame instanceof Frame.Step step && node == null && !link.isOutbound()) {
            return link.introduced(step);
        }
        if (frame instanceof Frame.Tell tell && tell.message() instanceof Message.Exchange exchange && node != null) {
            return link.isWithinRate()
                    ? node.exchange(exchange).flatMap(this::tell).onErrorResume(this::fault)
                    : tooMany();
        }
        traffic.refused(unexpected(frame));
        return link.say(new Frame.Refusal(unexpected(frame)));
    }

    @Override
    public Flux<Payload> requestStream(Payload payload) {
        try {
            return pieces(frames.read(payload));
        } catch (MalformedFrameException counted) {
            return link.say(new Frame.Refusal(counted.getMessage())).flux();
        }
    }

    /** Each piece is asked for when the one before is on its way. */
    private Flux<Payload> pieces(Frame frame) {
        Transport.Inbound node = link.inbound();
        if (frame instanceof Frame.Tell tell && tell.message() instanceof Message.Request request && node != null) {
            return link.isWithinRate()
                    ? node.pieces(request).concatMap(this::tell, 0).onErrorResume(this::fault)
                    : tooMany().flux();
        }
        traffic.refused(unexpected(frame));
        return link.say(new Frame.Refusal(unexpected(frame))).flux();
    }

    private Mono<Payload> tell(Message message) {
        return link.say(new Frame.Tell(message));
    }

    private Mono<Payload> tooMany() {
        String reason = bounds.exceeded(Bound.REQUESTS_PER_SECOND);
        traffic.refused(reason);
        return link.say(new Frame.Refusal(reason));
    }

    /** The refusal that a peer sees of a fault here. */
    private Mono<Payload> fault(Throwable fault) {
        return link.say(new Frame.Refusal(
                fault instanceof GossipException known ? known.getMessage() : "an error of the answering node"));
    }

    private String unexpected(Frame frame) {
        if (link.inbound() == null) {
            return "the first thing to say is hello";
        }
        if (frame instanceof Frame.Unknown unknown) {
            return "a message of kind " + unknown.fieldNumber() + " is unknown to this version";
        }
        return "this kind of message does not belong in this interaction; docs/wire.md lists them";
    }
}
