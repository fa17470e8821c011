package io.fluxgossip.rsocket;

import io.fluxgossip.model.Address;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.transport.Transport;
import io.fluxgossip.transport.internal.Handshake;
import io.fluxgossip.transport.internal.TokenBucket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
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
 * One RSocket connection to a peer, from the open socket to its close. It maps the node's messages to RSocket's
 * interactions: {@link #send} is fire-and-forget, {@link #exchange} request-response, and {@link #pieces}
 * request-stream. It also creates and connects the handlers of the socket:
 *
 * <pre>
 * incoming: socket, TLS, FrameDecoder, FrameFilter, RSocket, Responder, node
 * outgoing: node, WriteReadiness, PayloadCodec, RSocket, FramedSocket, TLS, socket
 * </pre>
 *
 * <p>A connection begins with a {@linkplain HelloHandshake handshake}, in which each node introduces itself with a
 * <i>hello</i>. When both hellos are accepted, the connection is <i>established</i>, and only then passed to the node.
 *
 * <p>Invariant: messages are encoded and written on the event loop, in the order of the calls, and the node is asked
 * for the next push only while the socket has room.
 */
final class SocketLink implements Transport.Connection, FrameFilter.Peer, MemoryBudget.Holder {

    /** Longest time that {@link #finish} waits for the peer to read. */
    private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger LOG = Loggers.getLogger(SocketLink.class);

    /** Exchanges the messages of the handshake. */
    private final HelloHandshake helloHandshake;

    private final Transport.Host host;
    private final Connection socket;
    private final boolean outbound;
    private final long startNanos;
    private final PayloadCodec codec;
    private final WriteReadiness writeReadiness;
    private final FrameFilter frameFilter;
    private final Scheduler eventLoop;
    private final RequestLimiter requestLimiter;
    private final FramedSocket framed;
    private final Responder responder;

    /** Holds the result of the handshake: the peer's hello, and the node's receiver for this connection. */
    private final Handshake handshakeState = new Handshake();

    private final RefusalHandler refusals;

    /** Sends the requests of this node; null until RSocket has set up the connection. */
    private volatile @Nullable RSocket rsocket;

    /** Frees this connection's slot among the inbound connections that wait for a hello. */
    private volatile Disposable newcomerSlot = Disposables.disposed();

    /**
     * Adds the handlers of the protocol to an open socket.
     *
     * @param outbound whether this node has opened the connection
     * @param startNanos when the dial began, or the socket was accepted
     */
    SocketLink(ConnectionContext context, TokenBucket rateLimit, Connection socket, boolean outbound, long startNanos) {
        RSocketSpec spec = context.spec();
        MemoryBudget memory = context.memory();
        this.host = context.host();
        this.socket = socket;
        this.outbound = outbound;
        this.startNanos = startNanos;
        this.eventLoop = Schedulers.fromExecutor(socket.channel().eventLoop());
        this.writeReadiness = new WriteReadiness(socket, handshakeState::ready);
        this.frameFilter = new FrameFilter(spec, memory, this);
        socket.addHandlerLast(FrameDecoder.of(socket.channel(), frameFilter::maxFrameBytes, this::onPartReceived))
                .addHandlerLast(frameFilter)
                .addHandlerLast(writeReadiness);
        this.framed = new FramedSocket(
                socket, outbound, new KeepAlive(spec, socket, outbound, this::close), () -> memory.onDataQueued(this));
        this.refusals = new RefusalHandler(this, framed, host.traffic());
        this.codec = new PayloadCodec(context, socket.channel().alloc(), refusals);
        this.helloHandshake = new HelloHandshake(context, codec, socket);
        this.requestLimiter = new RequestLimiter(spec, refusals);
        this.responder = new Responder(this, codec, spec.bounds(), refusals, rateLimit);
        context.encryption().installHandlers(socket, outbound, refusals::refuse);
    }

    // MemoryBudget.Holder

    @Override
    public long queuedBytes() {
        return framed.queuedBytes();
    }

    @Override
    public long heldBytes() {
        return frameFilter.unfinishedBytes() + framed.queuedBytes();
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

    /** Returns the counter of the open requests of the peer. */
    RequestLimiter requestLimiter() {
        return requestLimiter;
    }

    /** Returns the node's receiver for the peer's messages; null until the connection is established. */
    Transport.@Nullable Inbound inbound() {
        return handshakeState.inbound();
    }

    private void onPartReceived() {
        Transport.Inbound node = handshakeState.inbound();
        if (node != null) {
            node.receiving();
        }
    }

    // Handshake

    /** On an inbound connection: stores the RSocket that the peer has set up, and returns the responder for it. */
    Responder onSetup(RSocket requester) {
        rsocket = requester;
        return responder;
    }

    /** On an outbound connection: performs the handshake, and emits this connection when it is established. */
    Mono<Transport.Connection> initiateHandshake(RSocket requester) {
        rsocket = requester;
        return helloHandshake
                .initiate(requester)
                .onErrorResume(this::failWithCause)
                .doOnError(
                        failure -> failure instanceof ConnectionRefusedException refused && isFault(refused.reason()),
                        refused -> host.traffic().refused("connection to " + this + ": " + refused.getMessage()))
                .map(peerHello -> {
                    onEstablished(peerHello);
                    return this;
                });
    }

    /**
     * Fails with the real cause of a failed handshake. The cause is read in a later task of the event loop, since a TLS
     * or socket error is recorded one task after RSocket has failed.
     */
    private Mono<Hello> failWithCause(Throwable failure) {
        return Mono.defer(() -> Mono.<Hello>error(refusals.causeOf(failure))).subscribeOn(eventLoop);
    }

    /** Closes an inbound connection whose peer has refused the proof or the identity of this node. */
    void onRefusedByPeer(String reason) {
        refusals.onRefusedByPeer(reason);
        close(reason);
    }

    /** Answers one step of the handshake. When the last answer is sent, the connection is passed to the node. */
    Mono<Payload> answerHandshakeStep(Frame.Step step) {
        Frame answer = helloHandshake.answerTo(step);
        if (answer instanceof Frame.Refusal refusal && isFault(refusal.kind())) {
            refusals.refuse(refusal.reason());
        }
        Mono<Payload> response = respond(answer);
        return step instanceof Frame.Greeting greeting && answer instanceof Frame.Welcome
                ? response.doAfterTerminate(() -> onEstablished(greeting.hello()))
                : response;
    }

    /** A healthy node reaches itself through a seed that is a host name, a load balancer or a translated address. */
    private static boolean isFault(ConnectionRefusedException.Reason reason) {
        return reason != ConnectionRefusedException.Reason.SELF;
    }

    private void onEstablished(Hello hello) {
        handshakeState.done(hello, this, host);
        newcomerSlot.dispose();
        PacketLossDetector.watch(socket, host.id(), this);
    }

    /**
     * Emits the payload of a response when the socket has room. The frame is encoded only on demand, since the buffer
     * of a waiting payload would leak if the connection closed.
     */
    Mono<Payload> respond(Frame frame) {
        return writeReadiness.whenWritable().thenReturn(frame).map(codec::write);
    }

    /** Sets the slot that an inbound connection occupies until it is established or closed. */
    void setNewcomerSlot(Disposable slot) {
        newcomerSlot = slot;
        socket.onDispose(slot);
    }

    void expelUnlessEstablished(String reason) {
        if (!isEstablished()) {
            expel(reason);
        }
    }

    // FrameFilter.Peer

    @Override
    public boolean isEstablished() {
        return handshakeState.inbound() != null;
    }

    @Override
    public void receiveNotice(ByteBuf message) {
        responder.receiveNotice(message);
    }

    @Override
    public int lastOwnStream() {
        return framed.lastOwnStream();
    }

    @Override
    public boolean isWritable() {
        return socket.channel().isWritable();
    }

    @Override
    public void onConnectionError(String reason) {
        refusals.onRefusedByPeer(reason);
    }

    @Override
    public boolean isExpelled() {
        return refusals.isExpelled();
    }

    @Override
    public void expel(String reason) {
        refusals.expel(reason);
    }

    boolean isKeyWithdrawn() {
        return helloHandshake.isKeyWithdrawn();
    }

    Connection socket() {
        return socket;
    }

    /**
     * Returns the address at which the peer can be dialled again: the remote address of an outbound connection, and
     * otherwise the one in the peer's hello. Empty before that hello, or if the hello has no address.
     */
    Optional<Address> peerAddress() {
        Hello peerHello = handshakeState.peerIfKnown();
        if (peerHello == null) {
            return Optional.empty();
        }
        if (outbound && socket.channel().remoteAddress() instanceof InetSocketAddress dialled) {
            return Optional.of(new Address(dialled.getAddress().getHostAddress(), dialled.getPort()));
        }
        return Optional.of(peerHello.speaker().address())
                .filter(address -> !address.isEmpty())
                .map(Address::parse);
    }

    // Transport.Connection

    @Override
    public Hello peer() {
        return handshakeState.peer();
    }

    @Override
    public boolean isOutbound() {
        return outbound;
    }

    @Override
    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    @Override
    public void send(Message.Notice notice) {
        writeReadiness.write(() -> write(notice), notice instanceof Message.Push push ? push.delta() : Delta.EMPTY);
    }

    /** Runs on the event loop, so that messages keep their order and callers of the node do not encode them. */
    private void write(Message.Notice notice) {
        try {
            Payload payload = codec.write(new Frame.Tell(notice));
            requester()
                    .fireAndForget(payload)
                    .subscribe(null, failure -> LOG.debug("a message to {} was lost: {}", this, failure));
        } catch (PayloadCodec.TooLargeException tooLarge) {
            // The codec has counted the refusal, and an exchange repairs the loss later.
        } catch (Throwable failure) {
            LOG.error("closing {}: a message could not be written", this, failure);
            close("a message could not be written");
        }
    }

    Scheduler eventLoop() {
        return eventLoop;
    }

    @Override
    public Mono<Message.Answer> exchange(Message.Exchange exchange) {
        return Mono.defer(() -> requester().requestResponse(codec.write(new Frame.Tell(exchange))))
                .subscribeOn(eventLoop)
                .map(payload -> codec.read(payload, Message.Answer.class));
    }

    @Override
    public Flux<Message.Piece> pieces(Message.Request request) {
        return Flux.defer(() -> requester().requestStream(codec.write(new Frame.Tell(request))))
                .subscribeOn(eventLoop, false)
                .map(payload -> codec.read(payload, Message.Piece.class));
    }

    private RSocket requester() {
        return Objects.requireNonNull(rsocket, "the peer has not set up the connection");
    }

    @Override
    public void close(String reason) {
        LOG.debug("closing {}: {}", this, reason);
        socket.dispose();
    }

    /** Closes the socket without the closing message of TLS, which a peer could delay by not reading. */
    void abort(String reason) {
        LOG.debug("aborting {}: {}", this, reason);
        ChannelHandlerContext first = socket.channel().pipeline().firstContext();
        if (first != null) {
            first.close().addListener(closed -> socket.dispose());
        }
    }

    /** Closes the connection when its frames are written, or after five seconds if the peer does not read them. */
    @Override
    public void finish(String reason) {
        LOG.debug("finishing {}: {}", this, reason);
        Channel channel = socket.channel();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> socket.dispose());
        Mono.delay(FINISH_TIMEOUT)
                .takeUntilOther(socket.onDispose())
                .subscribe(timedOut -> socket.dispose(), closed -> {});
    }

    @Override
    public Mono<Void> onClose() {
        return socket.onDispose();
    }

    @Override
    public String toString() {
        Hello peerHello = handshakeState.peerIfKnown();
        return (peerHello == null ? "an unknown node" : peerHello.node().toString())
                + (outbound ? " dialled at " : " calling from ")
                + socket.channel().remoteAddress();
    }
}
