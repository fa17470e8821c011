package io.fluxgossip.rsocket;

import io.fluxgossip.model.Address;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.transport.Handshake;
import io.fluxgossip.transport.TokenBucket;
import io.fluxgossip.transport.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.rsocket.DuplexConnection;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.Connection;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * One connection over RSocket, from the hello to its end: {@link #send} is fire-and-forget, {@link #exchange}
 * request-response, and {@link #pieces} request-stream.
 *
 * <p>Invariant: messages are encoded and written on the event loop, in the order of the calls, and the node is asked
 * for the next push only while the socket has room.
 */
final class SocketLink implements Transport.Connection, FrameFilter.Peer, MemoryBudget.Holder {

    /** Messages travel in frames of at most this size; a part of the protocol, so that both sides agree. */
    static final int FRAGMENT_BYTES = 64 << 10;

    /** No frame is larger: a fragment, and what RSocket puts around it. */
    static final int MAX_FRAME_BYTES = FRAGMENT_BYTES + 1_024;

    private static final Duration FINISH = Duration.ofSeconds(5);

    private static final Logger LOG = Loggers.getLogger(SocketLink.class);

    private final HelloHandshake introduction;
    private final Transport.Host host;
    private final Connection socket;
    private final boolean outbound;
    private final Frames frames;
    private final WriteReadiness gate;
    private final Backpressure backpressure;
    private final FrameFilter intake;
    private final Scheduler eventLoop;
    private final Requests requests;
    private final TokenBucket rate;
    private final FramedSocket framed;
    private final Responder responder;
    private final Handshake handshake = new Handshake();
    private final Refusals refusals;

    private volatile @Nullable RSocket rsocket;

    /** The place where the peer waits until its hello is accepted. */
    private volatile Disposable place = Disposables.disposed();

    /**
     * Adds the handlers of the protocol to an open socket.
     *
     * @param rate of the peer's address
     */
    SocketLink(ConnectionContext shared, TokenBucket rate, Connection socket, boolean outbound) {
        this.host = shared.host();
        this.socket = socket;
        this.outbound = outbound;
        RSocketSpec spec = shared.spec();
        LinkTraffic traffic = new LinkTraffic(host.traffic(), this);
        this.frames = new Frames(socket.channel().alloc(), traffic, shared.origins(), spec.maxMessageBytes());
        this.introduction = new HelloHandshake(shared, frames, socket);
        this.eventLoop = Schedulers.fromExecutor(socket.channel().eventLoop());
        this.gate = new WriteReadiness(socket, handshake::ready);
        this.backpressure = new Backpressure(socket.channel());
        this.rate = rate;
        this.requests = new Requests(spec, traffic::refused, this::expel);
        this.intake = new FrameFilter(spec, shared.memory(), this);
        socket.addHandlerLast(FrameCutter.of(socket.channel(), intake::maxFrameBytes))
                .addHandlerLast(intake)
                .addHandlerLast(gate);
        this.framed = new FramedSocket(
                socket,
                outbound,
                new KeepAlive(spec, socket, outbound, this::close),
                () -> shared.memory().queued(this));
        this.refusals = new Refusals(this, framed, host.traffic());
        this.responder = new Responder(this, frames, spec, traffic);
        shared.encryption().guard(socket, outbound, refusals::refuse);
    }

    // MemoryBudget.Holder

    @Override
    public long queuedBytes() {
        return framed.queuedBytes();
    }

    @Override
    public long heldBytes() {
        return intake.unfinishedBytes() + framed.queuedBytes();
    }

    @Override
    public void drop(String reason) {
        refusals.drop(reason);
    }

    // For the listener and the responder

    DuplexConnection framed() {
        return framed;
    }

    Responder responder() {
        return responder;
    }

    Backpressure backpressure() {
        return backpressure;
    }

    /** Returns the counter of the open requests of the peer. */
    Requests requests() {
        return requests;
    }

    /** Whether one more request from the peer's address is answered now. */
    boolean isWithinRate() {
        return rate.take(System.nanoTime());
    }

    /** The receiver of the peer's messages; null before both have said hello. */
    Transport.@Nullable Inbound inbound() {
        return handshake.inbound();
    }

    // Hello

    /** On the side that listens: takes the RSocket that a peer has set up, and returns its responder. */
    Responder accepted(RSocket requester) {
        rsocket = requester;
        return responder;
    }

    /** On the side that dialled: exchanges hellos, and emits this connection when the peer has accepted. */
    Mono<Transport.Connection> sayHello(RSocket requester) {
        rsocket = requester;
        return introduction
                .introduceTo(requester)
                .onErrorResume(this::explained)
                .doOnError(
                        ConnectionRefusedException.class,
                        refused -> host.traffic().refused("connection to " + this + ": " + refused.getMessage()))
                .map(theirs -> {
                    established(theirs);
                    return this;
                });
    }

    /** Finds the cause of a failure. A TLS or socket error is known one task after RSocket has failed. */
    private Mono<Hello> explained(Throwable failure) {
        return Mono.defer(() -> Mono.<Hello>error(refusals.causeOf(failure))).subscribeOn(eventLoop);
    }

    /** Closes the connection, since the side that dialled has refused the identity of this node. */
    void refusedByPeer(String reason) {
        refusals.hear(reason);
        close(reason);
    }

    /**
     * On the side that listens: answers one step of the handshake. The node is informed of the connection when the
     * welcome has been sent.
     */
    Mono<Payload> introduced(Frame.Step step) {
        Frame answer = introduction.answerTo(step);
        if (answer instanceof Frame.Refusal no) {
            refusals.refuse(no.reason());
        }
        Mono<Payload> said = say(answer);
        return step instanceof Frame.Greeting greeting && answer instanceof Frame.Welcome
                ? said.doAfterTerminate(() -> established(greeting.hello()))
                : said;
    }

    private void established(Hello hello) {
        handshake.done(hello, this, host);
        place.dispose();
        introduction.ended(this);
    }

    /**
     * Emits a frame when the socket has room. It is encoded only on demand, since the buffer of a waiting frame would
     * leak if the connection closed.
     */
    Mono<Payload> say(Frame frame) {
        return gate.room().thenReturn(frame).map(frames::write);
    }

    /** Sets the place among the unfinished handshakes. It is released after the hello, or when the socket closes. */
    void waitsAt(Disposable where) {
        place = where;
        socket.onDispose(where);
    }

    void closeUnlessGreeted(String reason) {
        if (!isGreeted()) {
            expel(reason);
        }
    }

    // Intake.Peer

    @Override
    public boolean isGreeted() {
        return handshake.inbound() != null;
    }

    @Override
    public void hear(ByteBuf message) {
        responder.hear(message);
    }

    @Override
    public int lastOwnStream() {
        return framed.lastOwnStream();
    }

    @Override
    public boolean isReading() {
        return socket.channel().isWritable();
    }

    @Override
    public void closes(String reason) {
        refusals.hear(reason);
    }

    @Override
    public boolean isExpelled() {
        return refusals.isExpelled();
    }

    @Override
    public void refuse(String reason) {
        refusals.refuse(reason);
        close(reason);
    }

    @Override
    public void expel(String reason) {
        refusals.expel(reason);
    }

    Connection socket() {
        return socket;
    }

    /** Where the peer can be dialled; empty if it has not said hello, or has no address. */
    Optional<Address> peerAddress() {
        Hello known = handshake.peerIfKnown();
        if (known == null) {
            return Optional.empty();
        }
        if (outbound && socket.channel().remoteAddress() instanceof InetSocketAddress dialled) {
            return Optional.of(new Address(dialled.getAddress().getHostAddress(), dialled.getPort()));
        }
        return Optional.of(known.speaker().address())
                .filter(address -> !address.isEmpty())
                .map(Address::parse);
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

    @Override
    public void send(Message.Notice notice) {
        gate.write(() -> write(notice));
    }

    /** Runs on the event loop, so that messages keep their order and callers of the node do not encode them. */
    private void write(Message.Notice notice) {
        try {
            Payload payload = frames.writeWithinLimit(notice);
            if (payload != null) {
                requester()
                        .fireAndForget(payload)
                        .subscribe(null, failure -> LOG.debug("a message to {} was lost: {}", this, failure));
            }
        } catch (Throwable fault) {
            LOG.error("closing {}: a message could not be written", this, fault);
            close("a message could not be written");
        }
    }

    /** The event loop of the socket. */
    Scheduler eventLoop() {
        return eventLoop;
    }

    @Override
    public Mono<Message.Answer> exchange(Message.Exchange exchange) {
        return Mono.defer(() -> requester().requestResponse(frames.write(new Frame.Tell(exchange))))
                .subscribeOn(eventLoop)
                .map(payload -> frames.read(payload, Message.Answer.class));
    }

    @Override
    public Flux<Message.Piece> pieces(Message.Request request) {
        return Flux.defer(() -> requester().requestStream(frames.write(new Frame.Tell(request))))
                .subscribeOn(eventLoop, false)
                .map(payload -> frames.read(payload, Message.Piece.class));
    }

    private RSocket requester() {
        return Objects.requireNonNull(rsocket, "the peer has not set up the connection");
    }

    @Override
    public void close(String reason) {
        LOG.debug("closing {}: {}", this, reason);
        socket.dispose();
    }

    /** Closes the connection when its frames are written, or after five seconds if the peer does not read them. */
    @Override
    public void finish(String reason) {
        LOG.debug("finishing {}: {}", this, reason);
        Channel channel = socket.channel();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> socket.dispose());
        Mono.delay(FINISH).takeUntilOther(socket.onDispose()).subscribe(late -> socket.dispose(), gone -> {});
    }

    @Override
    public Mono<Void> onClose() {
        return socket.onDispose();
    }

    @Override
    public String toString() {
        Hello known = handshake.peerIfKnown();
        return (known == null ? "an unknown node" : known.node().toString())
                + (outbound ? " dialled at " : " calling from ")
                + socket.channel().remoteAddress();
    }
}
