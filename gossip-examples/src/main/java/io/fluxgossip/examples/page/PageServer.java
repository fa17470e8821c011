package io.fluxgossip.examples.page;

import io.fluxgossip.model.Address;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.http.server.HttpServerRoutes;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves the page: its state as server-sent events, at most five times a second, and actions as JSON. A browser that
 * does not read gets the newest state when it reads again.
 */
public final class PageServer implements AutoCloseable {

    private static final Duration FRAME_INTERVAL = Duration.ofMillis(200);
    private static final Duration START = Duration.ofSeconds(10);
    private static final int MAX_ACTION_CHARACTERS = 64 << 10;
    private static final JsonMapper JSON = new JsonMapper();

    private final AccessCheck access;
    private final Watch watch;
    private final Simulations simulations;
    private final @Nullable Actor actor;
    private final Flux<String> frames;
    private final Sinks.Empty<Void> closed = Sinks.empty();
    private final DisposableServer server;

    /** Open connections. They are closed with the server, or browsers would keep sending requests over them. */
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    /**
     * Starts the server.
     *
     * @param actor null for a read-only page
     * @throws IllegalArgumentException if the address cannot be bound
     */
    public PageServer(Address address, Watch watch, @Nullable Actor actor, Simulator simulator) {
        this.access = new AccessCheck(address.host());
        this.watch = watch;
        this.simulations = new Simulations(simulator);
        this.actor = actor;
        this.frames = Flux.interval(Duration.ZERO, FRAME_INTERVAL)
                .onBackpressureDrop()
                .concatMap(tick -> watch.look(actor != null), 1)
                .map(frame -> toJson(frame, actor))
                .distinctUntilChanged()
                .replay(1)
                .refCount();
        try {
            server = HttpServer.create()
                    .host(address.host())
                    .port(address.port())
                    .channelGroup(connections)
                    .route(this::routes)
                    .bindNow(START);
        } catch (RuntimeException failure) {
            throw new IllegalArgumentException("cannot serve the page at " + address + ": " + reason(failure), failure);
        }
    }

    private static String toJson(Frame frame, @Nullable Actor actor) {
        ObjectNode json = JSON.valueToTree(frame);
        return JSON.writeValueAsString(actor == null ? json : json.putPOJO("uses", actor.results()));
    }

    private static String reason(RuntimeException failure) {
        Throwable cause = failure.getCause();
        return String.valueOf(cause == null ? failure.getMessage() : cause.getMessage());
    }

    /** Returns the URL of the page. */
    public String url() {
        Address bound = new Address(server.host(), server.port());
        return "http://" + (bound.isUnspecified() ? new Address("localhost", bound.port()) : bound);
    }

    /** Ends the event streams of all browsers, and stops the server. */
    @Override
    public void close() {
        closed.tryEmitEmpty();
        simulations.close();
        if (actor != null) {
            actor.close();
        }
        server.disposeNow();
        connections.close().awaitUninterruptibly(START.toMillis());
    }

    private void routes(HttpServerRoutes routes) {
        routes.head("/", guarded((request, response) -> response.send()))
                .get("/", guarded((request, response) -> PageFiles.send("index.html", access.token(), response)))
                .get("/frames", guarded((request, response) -> events(response, frames.map(Events::of))))
                .get(
                        "/simulation",
                        guarded((request, response) -> events(response, simulations.run(Query.of(request.uri())))))
                .get("/nodes/{name}", guarded(this::closeup))
                .post("/actions", guarded(this::act))
                .get(
                        "/{file}",
                        guarded((request, response) ->
                                PageFiles.send(String.valueOf(request.param("file")), access.token(), response)));
    }

    /** Wraps a handler so that requests that fail the access check get status 403. */
    private BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> guarded(
            BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> answer) {
        return (request, response) -> {
            String refusal = access.refusalOf(request);
            return refusal.isEmpty()
                    ? answer.apply(request, PageFiles.secured(response))
                    : sendText(response, HttpResponseStatus.FORBIDDEN, refusal);
        };
    }

    private Publisher<Void> events(HttpServerResponse response, Flux<String> events) {
        Flux<ByteBuf> sent = events.takeUntilOther(closed.asMono())
                .onBackpressureLatest()
                .map(event -> Unpooled.wrappedBuffer(event.getBytes(StandardCharsets.UTF_8)));
        // Without the header, an nginx in front would hold the events back.
        return response.header("X-Accel-Buffering", "no").sse().send(sent, event -> true);
    }

    private Publisher<Void> closeup(HttpServerRequest request, HttpServerResponse response) {
        String name = String.valueOf(request.param("name"));
        String topic = Query.of(request.uri()).getOrDefault("topic", "");
        return watch.closeup(name, topic)
                .map(JSON::writeValueAsString)
                .flatMap(closeup -> Mono.from(response.header("Content-Type", "application/json")
                                .sendString(Mono.just(closeup)))
                        .thenReturn(true))
                .switchIfEmpty(Mono.defer(
                        () -> Mono.from(sendText(response, HttpResponseStatus.NOT_FOUND, name + " is not up here"))
                                .thenReturn(false)))
                .then();
    }

    // Actions

    private Publisher<Void> act(HttpServerRequest request, HttpServerResponse response) {
        return request.receive()
                .aggregate()
                .asString()
                .defaultIfEmpty("")
                .flatMap(text -> Mono.fromCallable(() -> act(text)).subscribeOn(Schedulers.boundedElastic()))
                .flatMap(done -> Mono.from(sendText(response, HttpResponseStatus.OK, done)))
                .onErrorResume(
                        IllegalArgumentException.class,
                        wrong -> Mono.from(sendText(
                                response, HttpResponseStatus.BAD_REQUEST, String.valueOf(wrong.getMessage()))));
    }

    private String act(String text) {
        if (actor == null) {
            throw new IllegalArgumentException("this page only shows the cluster");
        }
        if (text.length() > MAX_ACTION_CHARACTERS) {
            throw new IllegalArgumentException("an action can have at most " + MAX_ACTION_CHARACTERS + " characters");
        }
        try {
            return actor.act(JSON.readValue(text, new TypeReference<Map<String, String>>() {}));
        } catch (JacksonException wrong) {
            throw new IllegalArgumentException("an action must be a JSON object whose values are strings", wrong);
        }
    }

    private static Publisher<Void> sendText(HttpServerResponse response, HttpResponseStatus status, String text) {
        return response.status(status)
                .header("Content-Type", "text/plain; charset=utf-8")
                .sendString(Mono.just(text));
    }
}
