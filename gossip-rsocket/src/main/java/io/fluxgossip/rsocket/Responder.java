package io.fluxgossip.rsocket;

import io.fluxgossip.model.GossipException;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.bounds.Bounds;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.MalformedFrameException;
import io.fluxgossip.transport.Transport;
import io.fluxgossip.transport.internal.TokenBucket;
import io.netty.buffer.ByteBuf;
import io.rsocket.Payload;
import io.rsocket.RSocket;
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

    private final SocketLink link;
    private final PayloadCodec codec;
    private final Bounds bounds;
    private final RefusalHandler refusals;
    private final Backpressure backpressure;

    /** Limits the requests per second. All connections with the same remote address share it. */
    private final TokenBucket rateLimit;

    Responder(SocketLink link, PayloadCodec codec, Bounds bounds, RefusalHandler refusals, TokenBucket rateLimit) {
        this.link = link;
        this.codec = codec;
        this.bounds = bounds;
        this.refusals = refusals;
        this.backpressure = new Backpressure(link.socket().channel());
        this.rateLimit = rateLimit;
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
            when node != null -> node.receive(notice, backpressure.onPushQueued(bytes));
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
            return rateLimit.take(System.nanoTime())
                    ? node.exchange(exchange).flatMap(this::respondWith).onErrorResume(this::refuseAfterFailure)
                    : refuse(bounds.exceeded(Bound.REQUESTS_PER_SECOND));
        }
        return refuse(describeUnexpected(frame));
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
            return rateLimit.take(System.nanoTime())
                    ? node.pieces(request).concatMap(this::respondWith, 0).onErrorResume(this::refuseAfterFailure)
                    : refuse(bounds.exceeded(Bound.REQUESTS_PER_SECOND)).flux();
        }
        return refuse(describeUnexpected(frame)).flux();
    }

    private Mono<Payload> respondWith(Message message) {
        return link.respond(new Frame.Tell(message));
    }

    private Mono<Payload> refuse(String reason) {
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
