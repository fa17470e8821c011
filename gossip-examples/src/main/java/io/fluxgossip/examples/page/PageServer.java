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
 * does not read gets the newest state when it reads again. Every request needs the token in {@link #url}.
 */
public final class PageServer implements AutoCloseable {

    private static final Duration FRAME_INTERVAL = Duration.ofMillis(200);
    private static final Duration START = Duration.ofSeconds(10);
    private static final int MAX_ACTION_CHARACTERS = 64 << 10;
    private static final JsonMapper JSON = new JsonMapper();

    private final AccessCheck access;
    private final Watch watch;
    private final @Nullable Controls controls;
    private final Flux<String> frames;
    private final Sinks.Empty<Void> closed = Sinks.empty();
    private final DisposableServer server;

    /** Open connections. They are closed with the server, or browsers would keep sending requests over them. */
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    /** The parts of a page with which its users start work in this process. */
    private record Controls(Actor actor, Simulations simulations) {}

    /**
     * Starts a server whose page only shows the nodes.
     *
     * @throws IllegalArgumentException if the address cannot be bound
     */
    public static PageServer readOnly(Address address, Watch watch) {
        return new PageServer(address, watch, null);
    }

    /**
     * Starts a server whose page also has actions and a simulator. Closing the server closes the actor.
     *
     * @throws IllegalArgumentException if the address cannot be bound
     */
    public static PageServer withControls(Address address, Watch watch, Actor actor, Simulator simulator) {
        return new PageServer(address, watch, new Controls(actor, new Simulations(simulator)));
    }

    private PageServer(Address address, Watch watch, @Nullable Controls controls) {
        this.access = new AccessCheck(address.host());
        this.watch = watch;
        this.controls = controls;
        this.frames = Flux.interval(Duration.ZERO, FRAME_INTERVAL)
                .onBackpressureDrop()
                .concatMap(tick -> watch.look(controls != null), 1)
                .map(frame -> toJson(frame, controls))
                .distinctUntilChanged()
                .replay(1)
                .refCount();
        HttpServerRoutes routes = routes();
        try {
            server = HttpServer.create()
                    .host(address.host())
                    .port(address.port())
                    .channelGroup(connections)
                    .handle((request, response) -> routes.apply(request, PageFiles.secured(response)))
                    .bindNow(START);
        } catch (RuntimeException failure) {
            throw new IllegalArgumentException("cannot serve the page at " + address + ": " + reason(failure), failure);
        }
    }

    private static String toJson(Frame frame, @Nullable Controls controls) {
        ObjectNode json = JSON.valueToTree(frame);
        return JSON.writeValueAsString(
                controls == null ? json : json.putPOJO("uses", controls.actor().results(frame)));
    }

    private static String reason(RuntimeException failure) {
        Throwable cause = failure.getCause();
        return String.valueOf(cause == null ? failure.getMessage() : cause.getMessage());
    }

    /** Returns the URL of the page. It contains the token, which is new for each server. */
    public String url() {
        Address bound = new Address(server.host(), server.port());
        return "http://" + (bound.isUnspecified() ? new Address("localhost", bound.port()) : bound) + access.root();
    }

    /** Ends the event streams of all browsers, and stops the server. */
    @Override
    public void close() {
        closed.tryEmitEmpty();
        if (controls != null) {
            controls.simulations().close();
            controls.actor().close();
        }
        server.disposeNow();
        connections.close().awaitUninterruptibly(START.toMillis());
    }

    /** Returns the routes, of which the first that matches applies. */
    private HttpServerRoutes routes() {
        HttpServerRoutes routes = HttpServerRoutes.newRoutes();
        String root = access.root();
        routes.route(request -> !access.refusalOf(request).isEmpty(), this::refuse)
                .head(root + "/", (request, response) -> response.send())
                .get(root + "/", (request, response) -> file("index.html", response))
                .get(root, (request, response) -> response.sendRedirect(root + "/"))
                .get(root + "/frames", (request, response) -> events(response, frames.map(Events::of)))
                .get(root + "/nodes/{name}", this::closeup);
        if (controls != null) {
            Actor actor = controls.actor();
            Simulations simulations = controls.simulations();
            routes.post(root + "/actions", (request, response) -> act(actor, request, response))
                    .get(
                            root + "/simulation",
                            (request, response) -> events(response, simulations.run(Query.of(request.uri()))));
        }
        return routes.get(
                root + "/{file}", (request, response) -> file(String.valueOf(request.param("file")), response));
    }

    private Publisher<Void> refuse(HttpServerRequest request, HttpServerResponse response) {
        return sendText(response, HttpResponseStatus.FORBIDDEN, access.refusalOf(request));
    }

    private Publisher<Void> file(String name, HttpServerResponse response) {
        return PageFiles.send(name, controls != null, response);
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

    private static Publisher<Void> act(Actor actor, HttpServerRequest request, HttpServerResponse response) {
        return request.receive()
                .aggregate()
                .asString()
                .defaultIfEmpty("")
                .flatMap(text -> Mono.fromCallable(() -> act(actor, text)).subscribeOn(Schedulers.boundedElastic()))
                .flatMap(done -> Mono.from(sendText(response, HttpResponseStatus.OK, done)))
                .onErrorResume(failure -> Mono.from(sendFailure(response, failure)));
    }

    private static Publisher<Void> sendFailure(HttpServerResponse response, Throwable failure) {
        return failure instanceof IllegalArgumentException
                ? sendText(response, HttpResponseStatus.BAD_REQUEST, String.valueOf(failure.getMessage()))
                : sendText(response, HttpResponseStatus.INTERNAL_SERVER_ERROR, "the action failed: " + failure);
    }

    private static String act(Actor actor, String text) {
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
