package io.fluxgossip.compatibility.mixed;

import io.fluxgossip.compatibility.mixed.Wire.Kind;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.transport.Transport;
import io.fluxgossip.transport.internal.Handshake;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;

/** A node's end of a connection over the {@link Wire}. */
final class FrameConnection implements Transport.Connection, Wire.Pipe {

    private static final byte[] NOTHING = {};

    private final FrameTransport transport;

    /** Completes the dial of this node; null if the other node has dialled. */
    private final @Nullable MonoSink<Transport.Connection> dialling;

    private final Handshake handshake = new Handshake();
    private final Sinks.One<Void> closed = Sinks.one();
    private final Map<Integer, MonoSink<Message.Answer>> pendingExchanges = new HashMap<>();
    private final Map<Integer, FluxSink<Message.Piece>> downloads = new HashMap<>();
    private final Map<Integer, Upload> uploads = new HashMap<>();
    private Wire.@Nullable Pipe pipeToPeer;
    private int streams;
    private boolean isWelcomed;
    private boolean isClosed;

    FrameConnection(FrameTransport transport, @Nullable MonoSink<Transport.Connection> dialling) {
        this.transport = transport;
        this.dialling = dialling;
    }

    /** Sets the pipe to the other node. Called once. */
    void begin(Wire.Pipe toPeer) {
        pipeToPeer = toPeer;
        transport.opened(this);
    }

    private Wire.Pipe pipeToPeer() {
        return Objects.requireNonNull(pipeToPeer, "a connection begins with the way to the peer");
    }

    void sendHello() {
        pipeToPeer().carry(Kind.HELLO, 0, transport.bytes(new Frame.Greeting(transport.hello())));
    }

    private void sendMessage(Kind kind, int stream, Message message) {
        pipeToPeer().carry(kind, stream, transport.bytes(new Frame.Tell(message)));
    }

    private void signal(Kind kind, int stream) {
        pipeToPeer().carry(kind, stream, NOTHING);
    }

    // Outbound

    @Override
    public Hello peer() {
        return handshake.peer();
    }

    @Override
    public boolean isOutbound() {
        return dialling != null;
    }

    @Override
    public void send(Message.Notice notice) {
        sendMessage(Kind.NOTICE, 0, notice);
        handshake.ready();
    }

    @Override
    public Mono<Message.Answer> exchange(Message.Exchange exchange) {
        return Mono.create(sink -> {
            pendingExchanges.put(++streams, sink);
            sendMessage(Kind.QUESTION, streams, exchange);
        });
    }

    @Override
    public Flux<Message.Piece> pieces(Message.Request request) {
        return Flux.create(sink -> {
            int stream = ++streams;
            downloads.put(stream, sink);
            sendMessage(Kind.DOWNLOAD, stream, request);
            sink.onRequest(more -> pipeToPeer()
                    .carry(
                            Kind.DEMAND,
                            stream,
                            ByteBuffer.allocate(Long.BYTES).putLong(more).array()));
            sink.onCancel(() -> {
                downloads.remove(stream);
                signal(Kind.CANCEL, stream);
            });
        });
    }

    @Override
    public void close(String reason) {
        pipeToPeer().close();
        close();
    }

    @Override
    public void finish(String reason) {
        close(reason);
    }

    @Override
    public Mono<Void> onClose() {
        return closed.asMono();
    }

    // Inbound

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            transport.closed(this);
            if (dialling != null && !isWelcomed) {
                dialling.error(new ConnectException("nobody answers"));
            }
            closed.tryEmitEmpty();
        }
    }

    @Override
    public void carry(Kind kind, int stream, byte[] frame) {
        if (isClosed) {
            return;
        }
        switch (kind) {
            case HELLO -> greeted((Frame.Greeting) transport.frame(frame));
            case WELCOME -> welcomed(transport.frame(frame));
            case NOTICE -> inbound().receive(message(frame, Message.Notice.class), () -> {});
            case QUESTION ->
                inbound()
                        .exchange(message(frame, Message.Exchange.class))
                        .subscribe(
                                answer -> sendMessage(Kind.ANSWER, stream, answer),
                                failure -> signal(Kind.FAILURE, stream));
            case DOWNLOAD -> {
                Upload upload = new Upload(stream);
                uploads.put(stream, upload);
                inbound().pieces(message(frame, Message.Request.class)).subscribe(upload);
            }
            case DEMAND ->
                Optional.ofNullable(uploads.get(stream))
                        .ifPresent(
                                upload -> upload.request(ByteBuffer.wrap(frame).getLong()));
            case CANCEL -> Optional.ofNullable(uploads.remove(stream)).ifPresent(BaseSubscriber::cancel);
            case ANSWER, PIECE, END, FAILURE -> answered(kind, stream, frame);
        }
    }

    private Transport.Inbound inbound() {
        return Objects.requireNonNull(handshake.inbound(), "the first frame is a hello");
    }

    private <M extends Message> M message(byte[] frame, Class<M> kind) {
        return kind.cast(((Frame.Tell) transport.frame(frame)).message());
    }

    private void greeted(Frame.Greeting greeting) {
        Optional<String> refusal = transport.refusalOf(greeting.hello());
        Frame reply = refusal.<Frame>map(Frame.Refusal::new).orElseGet(() -> new Frame.Welcome(transport.hello()));
        pipeToPeer().carry(Kind.WELCOME, 0, transport.bytes(reply));
        if (refusal.isPresent()) {
            close();
        } else {
            handshake.done(greeting.hello(), this, transport.host());
        }
    }

    private void welcomed(Frame reply) {
        MonoSink<Transport.Connection> waiting = Objects.requireNonNull(dialling, "only who dials is welcomed");
        if (reply instanceof Frame.Welcome welcome
                && transport.refusalOf(welcome.hello()).isEmpty()) {
            isWelcomed = true;
            handshake.done(welcome.hello(), this, transport.host());
            waiting.success(this);
        } else {
            waiting.error(ConnectionRefusedException.byPeer(reply.toString()));
            close("refused");
        }
    }

    private void answered(Kind kind, int stream, byte[] frame) {
        MonoSink<Message.Answer> question = pendingExchanges.remove(stream);
        FluxSink<Message.Piece> download = kind == Kind.PIECE ? downloads.get(stream) : downloads.remove(stream);
        if (question != null && kind == Kind.ANSWER) {
            question.success(message(frame, Message.Answer.class));
        } else if (question != null) {
            question.error(new IllegalStateException("the peer has not answered"));
        } else if (download != null && kind == Kind.PIECE) {
            download.next(message(frame, Message.Piece.class));
        } else if (download != null && kind == Kind.END) {
            download.complete();
        } else if (download != null) {
            download.error(new IllegalStateException("the peer has ended the download"));
        }
    }

    /** Sends the pieces that the other node asks for. */
    private final class Upload extends BaseSubscriber<Message.Piece> {

        private final int stream;

        Upload(int stream) {
            this.stream = stream;
        }

        /** Requests nothing, since the other node signals its demand. */
        @Override
        protected void hookOnSubscribe(Subscription subscription) {}

        @Override
        protected void hookOnNext(Message.Piece piece) {
            sendMessage(Kind.PIECE, stream, piece);
        }

        @Override
        protected void hookOnComplete() {
            uploads.remove(stream);
            signal(Kind.END, stream);
        }

        @Override
        protected void hookOnError(Throwable failure) {
            uploads.remove(stream);
            signal(Kind.FAILURE, stream);
        }
    }

    @Override
    public String toString() {
        return transport.address().host() + (isOutbound() ? " to " : " from ") + handshake.peerIfKnown();
    }
}
