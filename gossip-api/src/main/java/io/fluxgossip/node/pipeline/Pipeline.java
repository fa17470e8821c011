package io.fluxgossip.node.pipeline;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.connection.Connections;
import io.fluxgossip.node.connection.ExchangeObserver;
import io.fluxgossip.node.connection.Session;
import io.fluxgossip.node.loop.DroppedErrors;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.WaitingCalls;
import io.fluxgossip.node.settings.Telemetry;
import io.fluxgossip.protocol.AllWritten;
import io.fluxgossip.protocol.Answered;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.Written;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.transport.Transport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The path of an update through a node. This file reads from top to bottom:
 *
 * <pre>
 *   writes of the application ─┐           ┌─ fire-and-forget     pushes, in sync mode
 *                              ├─► core ─►─┼─ request-response    exchanges, in both modes
 *   frames of peers ───────────┘           ├─ request-stream      state that does not fit into a response
 *                                          └─ change streams      subscribers of this node
 * </pre>
 *
 * <p>Invariant: the core sees one input at a time, and the effects of an input are performed before the next one. The
 * {@link Loop} ensures that without a thread of its own, so an input runs on the thread that brought it. An update
 * changes threads only on its way out: to the event loop of the sockets, and to the threads of subscribers.
 */
public final class Pipeline implements Effect.Handler {

    /** Time after which a peer that has not sent the next piece of a stream is given up. */
    private static final Duration PIECE_TIMEOUT = Duration.ofSeconds(10);

    private final Loop loop;
    private final GossipCore core;
    private final Connections connections;
    private final Transport.Traffic traffic;
    private final Telemetry telemetry;
    private final ExchangeObserver exchanges;

    /** The receiver of the updates of each open topic. Used within the loop. */
    private final Map<String, Consumer<List<Update>>> outlets = new HashMap<>();

    private Effect.@Nullable Listener listener;

    /** Creates a pipeline without topics. It takes inputs after {@link #begin}. */
    public Pipeline(
            Loop loop,
            GossipCore core,
            Connections connections,
            Transport.Traffic traffic,
            Telemetry telemetry,
            ExchangeObserver exchanges) {
        this.loop = loop;
        this.core = core;
        this.connections = connections;
        this.traffic = traffic;
        this.telemetry = telemetry;
        this.exchanges = exchanges;
    }

    /** Performs the effects of all inputs from here on, and passes the reports among them to the listener. */
    public void begin(Effect.Listener reports) {
        listener = reports;
        loop.carryOutBy(this);
    }

    // In: writes of the application

    /**
     * Creates the inlet of a topic that is about to be opened.
     *
     * @param stored completes when the journal has the writes so far; null if the topic is not durable
     */
    public Inlet inlet(String topic, @Nullable Supplier<Mono<Void>> stored) {
        return new Inlet(topic, stored);
    }

    /** Takes the calls of the application for one topic, from any thread, until the topic or the node is closed. */
    public final class Inlet {

        private final String topic;
        private final @Nullable Supplier<Mono<Void>> stored;

        /** Bounds the writes that wait for the journal. */
        private final WaitingCalls unstored = new WaitingCalls();

        /** Completes when the topic has been read from its journal; null if calls need not wait. */
        private volatile @Nullable Mono<Void> opening;

        private volatile boolean closed;

        private Inlet(String topic, @Nullable Supplier<Mono<Void>> stored) {
            this.topic = topic;
            this.stored = stored;
        }

        /** Applies one write, and emits its version. */
        public Mono<Version> write(PendingWrite pending) {
            Bytes value = pending.value();
            int places = WaitingCalls.placesFor((long) pending.key().size() + (value == null ? 0 : value.size()));
            return observe(value == null ? "gossip.remove" : "gossip.put", write(() -> apply(pending), places));
        }

        /**
         * Applies a write that depends on what the topic holds when its turn comes.
         *
         * @param pending called within the loop; returns null if there is nothing to write, and no version is emitted
         * @param bytes size of the key and value that wait
         */
        public Mono<Version> write(Supplier<@Nullable PendingWrite> pending, int bytes) {
            Callable<Optional<Version>> input =
                    () -> Optional.ofNullable(pending.get()).map(this::apply);
            return observe(
                    "gossip.put", write(input, WaitingCalls.placesFor(bytes)).flatMap(Mono::justOrEmpty));
        }

        /** Applies one batch of a publisher, up to the first write that is refused. The batch bounds what waits. */
        public Mono<Integer> writeAll(List<PendingWrite> batch) {
            return write(() -> applyAllOrFail(batch), 0);
        }

        private <T> Mono<T> write(Callable<T> input, int places) {
            Mono<T> applied = call(input, places);
            Supplier<Mono<Void>> journal = stored;
            return journal == null
                    ? applied
                    : unstored.during(applied.delayUntil(result -> journal.get()), places, loop::mayBlock, topic);
        }

        /** Runs an input of this topic within the loop. See {@link Loop#update(Callable, int)}. */
        public <T> Mono<T> call(Callable<T> input, int places) {
            Mono<T> call = loop.update(() -> unlessClosed(input), places);
            Mono<Void> first = opening;
            return first == null ? call : first.publishOn(loop.delivery()).then(call);
        }

        private <T> T unlessClosed(Callable<T> input) throws Exception {
            if (closed) {
                throw new TopicClosedException(topic);
            }
            loop.checkWritable();
            return input.call();
        }

        private Version apply(PendingWrite pending) {
            Written written = core.write(loop.now(), topic, pending);
            loop.carryOut(written.effects());
            return written.entry().version();
        }

        /** Applies writes up to the first one that is refused. Called within the loop. */
        public AllWritten applyAll(List<PendingWrite> batch) {
            AllWritten written = core.write(loop.now(), topic, batch);
            loop.carryOut(written.effects());
            return written;
        }

        private int applyAllOrFail(List<PendingWrite> batch) {
            AllWritten written = applyAll(batch);
            if (written.refusal() != null) {
                throw written.refusal().ofEntry(batch.get(written.count()).key());
            }
            return written.count();
        }

        /** Runs an input that no caller waits for, unless the topic is closed. */
        public void input(LongFunction<List<Effect>> input) {
            loop.input(now -> closed ? List.of() : input.apply(now));
        }

        /** Adds an observation to a call, if the application has a registry for them. */
        public <T> Mono<T> observe(String operation, Mono<T> call) {
            return telemetry.observe(operation, topic, call);
        }

        /** Delays calls from here on until {@code opened} completes. */
        public void waitFor(Mono<Void> opened) {
            Mono<Void> once = opened.doFinally(end -> opening = null).cache();
            opening = once;
            once.subscribe();
        }

        /** Fails calls from here on with a {@link TopicClosedException}, also if the topic is opened again. */
        public void close() {
            closed = true;
        }

        public boolean isClosed() {
            return closed;
        }
    }

    // In: frames of peers, on the thread of their connection

    /** Adds a connection that is up, and returns the receiver of its frames. */
    public Transport.Inbound connected(Transport.Connection connection) {
        return new Frames(connections.connected(connection));
    }

    /** Messages of a connection that has been replaced are still applied and answered. */
    private final class Frames implements Transport.Inbound {

        private final Session session;

        Frames(Session session) {
            this.session = session;
        }

        /** Fire-and-forget: a push, or another message without an answer. */
        @Override
        public void receive(Message.Notice notice, Runnable taken) {
            loop.update(now -> {
                session.heard(now);
                taken.run();
                if (!(notice instanceof Message.Push)) {
                    loop.requestReview();
                }
                return core.receive(now, session.peer(), notice);
            });
        }

        /** Request-response: the digests of the peer, answered with the entries that it lacks. */
        @Override
        public Mono<Message.Answer> exchange(Message.Exchange exchange) {
            return session.admit(loop.internalCall(() -> answer(exchange))).singleOrEmpty();
        }

        private Message.Answer answer(Message.Exchange exchange) {
            Answered answered = core.answer(loop.now(), session.peer(), exchange);
            loop.carryOut(answered.effects());
            exchanges.asked(session.peer(), exchange, answered.answer());
            return answered.answer();
        }

        /** Request-stream: each piece is read from the store when the peer demands it. */
        @Override
        public Flux<Message.Piece> pieces(Message.Request request) {
            return session.admit(loop.internalCall(() -> core.pieces(session.peer(), request))
                    .flatMapMany(reader -> loop.internalCall(() -> reader.next(loop.now()))
                            .repeat()
                            .takeUntil(Message.Piece::last)));
        }

        /** The socket has room. The core sends one push at a time, so updates for a slow peer are conflated. */
        @Override
        public void ready() {
            loop.update(now -> session.isCurrent() ? core.ready(now, session.peer()) : List.of());
        }
    }

    // Out: the effects of the core, within the loop

    /** Fire-and-forget. */
    @Override
    public void send(Effect.Send send) {
        connections.with(send.peer(), session -> session.connection().send(send.message()));
    }

    /** Request-response: the answer, or its absence, is the next input. */
    @Override
    public void ask(Effect.Ask ask) {
        long askedMillis = loop.now();
        connections.with(
                ask.peer(),
                session -> session.exchange(ask.message(), Duration.ofMillis(ask.timeoutMillis()))
                        .subscribe(
                                answer -> {
                                    receive(session, answer);
                                    loop.submit(
                                            () -> exchanges.answered(ask.peer(), askedMillis, ask.message(), answer));
                                },
                                failure -> input(session, now -> core.unanswered(now, ask.peer()))));
    }

    /** Request-stream. */
    @Override
    public void stream(Effect.Stream stream) {
        connections.with(
                stream.peer(),
                session -> session.connection()
                        .pieces(stream.message())
                        .timeout(PIECE_TIMEOUT, loop.timers())
                        .contextWrite(DroppedErrors.aboutErrorsThatNobodyWaitsFor())
                        .subscribe(new Download(session, stream.message())));
    }

    /** Requests the next piece when the previous one is applied, as long as the core wants more. */
    private final class Download extends BaseSubscriber<Message.Piece> {

        private final Session session;
        private final Message.Request request;

        Download(Session session, Message.Request request) {
            this.session = session;
            this.request = request;
        }

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            subscription.request(1);
        }

        @Override
        protected void hookOnNext(Message.Piece piece) {
            if (!piece.topic().equals(request.topic())) {
                traffic.refused("a piece of topic '" + piece.topic() + "' where one of '" + request.topic()
                        + "' was asked for, from " + session.peer());
                cancel();
                hookOnComplete();
                return;
            }
            receive(session, piece);
            loop.submit(() -> {
                if (core.wants(session.peer(), request)) {
                    request(1);
                } else {
                    cancel();
                }
            });
        }

        @Override
        protected void hookOnError(Throwable brokeOff) {
            hookOnComplete();
        }

        /** The core requests the rest later, if the last piece has not arrived. */
        @Override
        protected void hookOnComplete() {
            input(session, now -> core.streamEnded(now, session.peer(), request));
        }
    }

    private void receive(Session session, Message.News response) {
        session.heard(loop.now());
        input(session, now -> core.receive(now, session.peer(), response));
    }

    /** Runs the result of a request, unless its connection has been replaced. */
    private void input(Session session, LongFunction<List<Effect>> input) {
        loop.input(now -> session.isCurrent() ? input.apply(now) : List.of());
    }

    /** Change streams and journal. The store shows the updates already. */
    @Override
    public void changed(Effect.Changed changed) {
        Consumer<List<Update>> outlet = outlets.get(changed.topic());
        if (outlet != null) {
            outlet.accept(changed.updates());
        }
    }

    /** Passes the updates of a topic to this outlet from here on. Called within the loop. */
    public void attach(String topic, Consumer<List<Update>> outlet) {
        outlets.put(topic, outlet);
    }

    /** Removes the outlet of a topic that is closed. Called within the loop. */
    public void detach(String topic) {
        outlets.remove(topic);
    }

    // Out: effects that carry no update

    @Override
    public void connect(Effect.Connect connect) {
        connections.open(connect.peer(), connect.address());
    }

    @Override
    public void disconnect(Effect.Disconnect disconnect) {
        connections.release(disconnect.peer());
    }

    @Override
    public void arm(Effect.Arm arm) {
        loop.later(() -> loop.input(now -> core.fired(now, arm.timer())), arm.delayMillis());
    }

    @Override
    public void report(Effect.Report report) {
        loop.requestReview();
        report.passTo(Objects.requireNonNull(listener, "begin sets it before the first input"));
    }
}
