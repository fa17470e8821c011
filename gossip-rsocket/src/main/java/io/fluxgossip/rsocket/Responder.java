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
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The RSocket responder of one connection: decodes the requests of the peer, and passes them to the node.
 *
 * <ul>
 *   <li>Fire-and-forget carries pushes and other messages without an answer (notices).
 *   <li>Request-response carries the steps of the handshake and, once the connection is established, exchanges.
 *   <li>Request-stream carries requests that are answered in pieces: the state of a topic, or a sketch of it.
 * </ul>
 *
 * <p>A malformed or unexpected frame is counted as refused, and answered with the reason if its interaction has a
 * response. So is a request beyond the rate limit of the peer's address. The connection stays open.
 */
final class Responder implements RSocket {

    /** The connection on which the requests arrive. */
    interface Link {
        /** Returns the node's receiver for the peer's messages; null until the connection is established. */
        Transport.@Nullable Inbound inbound();

        boolean isOutbound();

        Backpressure backpressure();

        /** Counts one request against the rate limit of the peer's address, and returns whether it may be answered. */
        boolean tryAcquireRequest();

        /** Emits the payload of a response when the socket has room. */
        Mono<Payload> respond(Frame frame);

        /**
         * Answers one step of the handshake. After the last answer has been sent, the connection is passed to the node.
         */
        Mono<Payload> answerHandshakeStep(Frame.Step step);

        /** Closes an inbound connection whose peer has refused the proof or the identity of this node. */
        void onRefusedByPeer(String reason);
    }

    private final Link link;
    private final PayloadCodec codec;
    private final Bounds bounds;
    private final RefusalHandler refusals;

    Responder(Link link, PayloadCodec codec, RSocketSpec spec, RefusalHandler refusals) {
        this.bounds = spec.bounds();
        this.link = link;
        this.codec = codec;
        this.refusals = refusals;
    }

    @Override
    public Mono<Void> fireAndForget(Payload payload) {
        try {
            receiveNotice(payload.sliceData());
            return Mono.empty();
        } finally {
            payload.release();
        }
    }

    /** Decodes and delivers a fire-and-forget message. The caller releases the buffer. */
    void receiveNotice(ByteBuf message) {
        try {
            int bytes = message.readableBytes();
            deliverNotice(codec.read(message), bytes);
        } catch (MalformedFrameException malformed) {
            // The codec has counted the refusal, and the peer expects no answer.
        }
    }

    /**
     * Passes a notice to the node. The only other valid frame is the refusal with which a peer that has opened the
     * connection rejects the proof or the identity of this node.
     */
    private void deliverNotice(Frame frame, int bytes) {
        Transport.Inbound node = link.inbound();
        switch (frame) {
            case Frame.Tell(Message.Notice notice)
            when node != null -> node.receive(notice, link.backpressure().onPushQueued(bytes));
            case Frame.Refusal refusal when !link.isOutbound() -> link.onRefusedByPeer(refusal.reason());
            default -> refusals.refuseMessage(describeUnexpected(frame));
        }
    }

    @Override
    public Mono<Payload> requestResponse(Payload payload) {
        try {
            return answer(codec.read(payload));
        } catch (MalformedFrameException malformed) {
            return link.respond(new Frame.Refusal(malformed.getMessage()));
        }
    }

    private Mono<Payload> answer(Frame frame) {
        Transport.Inbound node = link.inbound();
        if (frame instanceof Frame.Step step && node == null && !link.isOutbound()) {
            return link.answerHandshakeStep(step);
        }
        if (frame instanceof Frame.Tell(Message.Exchange exchange) && node != null) {
            return link.tryAcquireRequest()
                    ? node.exchange(exchange).flatMap(this::respondWith).onErrorResume(this::refuseAfterFailure)
                    : refuseOverRateLimit();
        }
        refusals.refuseMessage(describeUnexpected(frame));
        return link.respond(new Frame.Refusal(describeUnexpected(frame)));
    }

    @Override
    public Flux<Payload> requestStream(Payload payload) {
        try {
            return answerInPieces(codec.read(payload));
        } catch (MalformedFrameException malformed) {
            return link.respond(new Frame.Refusal(malformed.getMessage())).flux();
        }
    }

    /** Streams the answer to a request. The node creates each piece only when the previous one has been sent. */
    private Flux<Payload> answerInPieces(Frame frame) {
        Transport.Inbound node = link.inbound();
        if (frame instanceof Frame.Tell(Message.Request request) && node != null) {
            return link.tryAcquireRequest()
                    ? node.pieces(request).concatMap(this::respondWith, 0).onErrorResume(this::refuseAfterFailure)
                    : refuseOverRateLimit().flux();
        }
        refusals.refuseMessage(describeUnexpected(frame));
        return link.respond(new Frame.Refusal(describeUnexpected(frame))).flux();
    }

    private Mono<Payload> respondWith(Message message) {
        return link.respond(new Frame.Tell(message));
    }

    private Mono<Payload> refuseOverRateLimit() {
        String reason = bounds.exceeded(Bound.REQUESTS_PER_SECOND);
        refusals.refuseMessage(reason);
        return link.respond(new Frame.Refusal(reason));
    }

    /**
     * Answers with a refusal after the node has failed to answer. Only the message of a {@link GossipException} is
     * revealed to the peer.
     */
    private Mono<Payload> refuseAfterFailure(Throwable failure) {
        return link.respond(new Frame.Refusal(
                failure instanceof GossipException known ? known.getMessage() : "an error of the answering node"));
    }

    /** Returns the reason for refusing a well-formed frame that is not allowed here. */
    private String describeUnexpected(Frame frame) {
        if (link.inbound() == null) {
            return "the first thing to say is hello";
        }
        if (frame instanceof Frame.Unknown unknown) {
            return "a message of kind " + unknown.fieldNumber() + " is unknown to this version";
        }
        return "this kind of message does not belong in this interaction; docs/internals/wire.md lists them";
    }
}
