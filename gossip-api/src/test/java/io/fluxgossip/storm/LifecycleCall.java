package io.fluxgossip.storm;

import io.fluxgossip.Ack;
import io.fluxgossip.Put;
import io.fluxgossip.Watch;
import io.fluxgossip.model.Scope;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The calls of the public API, each with its arguments and the check of its guarantee. */
@SuppressWarnings("ImmutableEnumChecker") // the functions have no state
enum LifecycleCall {
    ID(by -> by.node().id()),
    ADDRESS(by -> by.node().address()),
    TOPIC(by -> by.node().topic(by.self().spec())),
    STORED_TOPICS(by -> by.node().storedTopics()),
    DROP_TOPIC(false, by -> by.checks().dropped(by.self())),
    NODE_READY(false, by -> by.checks().ready(by.self(), by.node().ready())),
    FINGERPRINTS(false, by -> by.node().fingerprints()),
    CURRENT_MEMBERS(by -> by.node().currentMembers()),
    MEMBERS(false, by -> by.node().members()),
    HEALTH(false, by -> by.node().health()),
    CURRENT_HEALTH(by -> by.node().currentHealth()),
    TAG(false, by -> by.node().tag(Map.of("zone", by.value()))),
    ON_DISPOSE(false, by -> by.node().onDispose()),

    PUT(false, Caller::put),
    PUT_EXPIRING(false, by -> by.topic().put(by.leased(), by.value(), Put.expiring(LifecycleChecks.LEASE))),
    PUT_OWNED(false, by -> by.topic().put("owned by " + by.self().name(), by.value(), Put.owned())),
    PUT_IF_ABSENT(false, by -> by.checks().absent(by.self(), by.defaultKey())),
    PUT_IF_VERSION(false, by -> by.topic().put("shared", by.value(), Put.ifVersion(by.version()))),
    UPDATE(
            false,
            by -> by.topic().update("counter", value -> String.valueOf(value).length() + by.value())),
    UPDATE_EXPIRING(false, Caller::prolong),
    PUT_ALL(false, by -> by.topic().putAll(Flux.just(Map.entry("a", by.value()), Map.entry("b", by.value())))),
    REMOVE(false, by -> by.topic().remove("a")),
    REMOVE_VERSION(false, by -> by.topic().remove("shared", by.version())),

    NAME(by -> by.topic().name()),
    GET(by -> String.valueOf(by.topic().get("shared"))),
    CONTAINS_KEY(by -> by.topic().containsKey("shared")),
    SIZE(by -> by.topic().size()),
    KEYS(by -> by.topic().keys()),
    SNAPSHOT(by -> by.topic().snapshot()),
    MODE(by -> by.topic().mode()),

    READY(false, by -> by.checks().ready(by.self(), by.topic().ready())),
    AWAIT(false, by -> by.topic().await(by.version())),
    HELD_BY_ALL(false, by -> by.checks().held(by.self(), by.written(), Ack.all())),
    HELD_BY_HOLDERS(false, by -> by.checks().held(by.self(), by.written(), Ack.holders())),
    HELD_BY_TWO(false, by -> by.checks().held(by.self(), by.written(), Ack.of(2))),
    HELD_BY_NOBODY(false, by -> by.checks().heldByNoMember(by.self(), by.version())),
    EXPLAIN(false, by -> by.checks().explained(by.self(), by.written())),
    CHANGES(false, by -> by.checks().changes(by.self())),
    UPDATES(
            false,
            by -> by.checks()
                    .updates(
                            by.self(),
                            by.topic()
                                    .changes(Watch.<String>matching(key -> true).updatesOnly()))),
    CONFLICTS(false, by -> by.topic().conflicts()),
    VALUE(false, by -> by.checks().value(by.self())),
    STATES(false, by -> by.topic().states()),
    AGREEMENT(false, by -> by.checks().agreement(by.self(), by.topic().agreement())),
    CONVERGED(false, by -> by.checks().converged(by.self(), by.topic().converged())),
    MODES(false, by -> by.topic().modes()),
    WINDOWS(false, by -> by.topic().windows()),
    SWITCH_TO(false, by -> by.topic().switchTo(by.mode(), by.random().nextBoolean() ? Scope.LOCAL : Scope.CLUSTER)),
    PUT_IN_OTHER_TOPIC(false, by -> by.side().flatMap(topic -> by.checks().opened(by.self(), topic))),
    LEAVE_TOPIC(false, by -> by.side().flatMap(topic -> by.checks().closed(by.self(), topic))),

    // Calls that end the node or its streams

    COMPLETE_STREAMS(true, by -> done(by.node(), node -> node.completeStreams())),
    LEAVE(true, Caller::leaveAndRetry),
    LEAVE_WITHIN(true, by -> by.checks().handedOver(by.self(), by.node().leave(by.timeout()))),
    DISPOSE(true, by -> done(by.node(), node -> node.dispose())),
    CLOSE(true, by -> by.checks().closedNode(by.self(), done(by.node(), node -> node.close())));

    private final boolean ends;
    private final boolean immediate;
    private final Function<Caller, Publisher<?>> call;

    /** Creates a synchronous call. */
    LifecycleCall(Function<Caller, Object> call) {
        this.ends = false;
        this.immediate = true;
        this.call = by -> Mono.fromSupplier(() -> call.apply(by));
    }

    LifecycleCall(boolean ends, Function<Caller, Publisher<?>> call) {
        this.ends = ends;
        this.immediate = false;
        this.call = call;
    }

    private static <T> Mono<Void> done(T with, Consumer<T> call) {
        return Mono.fromRunnable(() -> call.accept(with));
    }

    Publisher<?> by(Caller caller) {
        return Flux.defer(() -> call.apply(caller));
    }

    /** Returns whether the call ends the node or its streams. */
    boolean ends() {
        return ends;
    }

    /** Returns whether the call is synchronous, and so cannot be cancelled. */
    boolean isImmediate() {
        return immediate || this == COMPLETE_STREAMS || this == DISPOSE || this == CLOSE;
    }
}
