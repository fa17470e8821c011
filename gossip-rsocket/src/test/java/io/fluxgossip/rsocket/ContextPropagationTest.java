package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import brave.Tracing;
import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.Put;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.Seeds;
import io.fluxgossip.SetTopic;
import io.fluxgossip.Shards;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Singleton;
import io.fluxgossip.To;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.Watch;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import io.micrometer.context.ContextRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** With automatic context propagation, each signal of each method of the API has its subscriber's thread-locals. */
class ContextPropagationTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final ThreadLocal<String> TRACE = new ThreadLocal<>();
    private static final Set<String> ENDING = Set.of("leave", "dropTopic");
    private static final Codec<String> TEXT = Codec.utf8();
    private static final TopicSpec<String, String> VALUES = TopicSpec.of("values", TEXT, TEXT);

    private final Set<String> called = new TreeSet<>();
    private final Set<String> answered = ConcurrentHashMap.newKeySet();
    private final Set<String> wrong = ConcurrentHashMap.newKeySet();
    private final Map<Class<?>, Object> arguments = new HashMap<>();

    @BeforeEach
    void propagateContext() {
        ContextRegistry.getInstance().registerThreadLocalAccessor("trace", TRACE);
        Hooks.enableAutomaticContextPropagation();
    }

    @AfterEach
    void stopPropagation() {
        Hooks.disableAutomaticContextPropagation();
        ContextRegistry.getInstance().removeThreadLocalAccessor("trace");
    }

    private static Map<Class<?>, Object> topicsOf(GossipNode node) {
        return Map.of(
                Topic.class, node.topic(VALUES),
                CounterTopic.class, node.topic(TopicSpec.counter("counters", TEXT)),
                SetTopic.class, node.topic(TopicSpec.set("sets", TEXT, TEXT)),
                SiblingsTopic.class, node.topic(TopicSpec.siblings("siblings", TEXT, TEXT)),
                MergingTopic.class,
                        node.topic(TopicSpec.of("merged", TEXT, TEXT).merging((one, other) -> one)),
                EventTopic.class, node.topic(TopicSpec.events("events", TEXT)));
    }

    private Object argument(Method method, Class<?> type) {
        if (type == Function.class) {
            return method.getName().equals("run") ? Function.identity() : (Function<Object, String>) old -> "v";
        }
        return Objects.requireNonNull(arguments.get(type), type::getName);
    }

    /** Subscribes to the result of each selected method. A call that fails has a signal as well. */
    private void callAll(Class<?> type, Object subject, Predicate<String> names) {
        for (Method method : type.getMethods()) {
            if (Publisher.class.isAssignableFrom(method.getReturnType()) && names.test(method.getName())) {
                Object[] values = Stream.of(method.getParameterTypes())
                        .map(parameter -> argument(method, parameter))
                        .toArray();
                String name = type.getSimpleName() + ": " + method;
                called.add(name);
                Mono.fromCallable(() -> (Publisher<?>) method.invoke(subject, values))
                        .flatMapMany(Function.identity())
                        .doOnEach(signal -> {
                            answered.add(name);
                            if (!name.equals(TRACE.get())) {
                                wrong.add(name);
                            }
                        })
                        .contextWrite(Context.of("trace", name))
                        .onErrorComplete()
                        .subscribe();
            }
        }
    }

    @Test
    void noMethodLosesTheThreadLocalsOfItsSubscriber() {
        try (GossipNode other = RSocketGossip.cluster("shop").startNow(LIMIT);
                GossipNode node = RSocketGossip.cluster("shop")
                        .seeds(Seeds.fixed(other.address()))
                        .startNow(LIMIT)) {
            Map<Class<?>, Object> remote = topicsOf(other);
            Map<Class<?>, Object> subjects = new HashMap<>(topicsOf(node));
            View<String, String> view = node.topic(VALUES).view();
            subjects.putAll(
                    Map.of(View.class, view, Singleton.class, node.singleton("one"), Shards.class, node.shards("all")));
            arguments.putAll(Map.of(
                    Object.class,
                    "k",
                    String.class,
                    "unknown",
                    int.class,
                    1,
                    long.class,
                    1L,
                    Duration.class,
                    LIMIT,
                    Map.class,
                    Map.of("k", "v"),
                    Publisher.class,
                    Mono.empty(),
                    Comparator.class,
                    Map.Entry.comparingByKey(),
                    View.class,
                    view,
                    Shards.Work.class,
                    (Shards.Work<?, ?>) (key, value, stop) -> stop));
            arguments.putAll(Map.of(
                    Put.class, Put.heldBy(Ack.holders(), LIMIT),
                    Ack.class, Ack.holders(),
                    Set.class, Set.of("gone"),
                    Watch.class, Watch.all(),
                    Mode.class, Mode.sync(),
                    Scope.class, Scope.CLUSTER,
                    To.class, To.all()));

            // The first round waits for the join, and the later ones meet a loop that is busy or idle.
            for (int round = 0; round < 5; round++) {
                arguments.put(
                        Version.class, other.topic(VALUES).put("k", "v" + round).block(LIMIT));
                callAll(GossipNode.class, node, name -> !ENDING.contains(name));
                subjects.forEach((type, subject) -> callAll(type, subject, name -> !ENDING.contains(name)));
                remote.forEach((type, subject) -> callAll(type, subject, Set.of("put", "add", "publish")::contains));
                Flux.fromIterable(List.copyOf(topicsOf(node).values()))
                        .cast(ReplicatedTopic.class)
                        .flatMap(ReplicatedTopic::ready)
                        .then(node.topic(VALUES).put("k", "v", Put.heldBy(Ack.holders(), LIMIT)))
                        .block(LIMIT);
            }
            subjects.forEach((type, subject) -> callAll(type, subject, ENDING::contains));
            callAll(GossipNode.class, node, ENDING::contains);
            node.onDispose().block(LIMIT);
            Flux.interval(Duration.ofMillis(10))
                    .takeUntil(tick -> answered.containsAll(called))
                    .take(LIMIT)
                    .blockLast();
        }

        assertThat(answered).containsAll(called).hasSizeGreaterThan(100);
        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void spansOfARealTracerHaveTheirRequestAsParent(boolean isAutomatic) {
        if (!isAutomatic) {
            Hooks.disableAutomaticContextPropagation();
        }
        List<TraceContext> spans = new CopyOnWriteArrayList<>();
        ObservationRegistry registry = ObservationRegistry.create();
        try (Tracing tracing = Tracing.newBuilder().build();
                GossipNode node = RSocketGossip.cluster("shop")
                        .node(spec -> spec.observations(registry))
                        .startNow(LIMIT)) {
            BraveTracer tracer =
                    new BraveTracer(tracing.tracer(), new BraveCurrentTraceContext(tracing.currentTraceContext()));
            registry.observationConfig().observationHandler(new DefaultTracingObservationHandler(tracer) {
                @Override
                public void onStop(Observation.Context context) {
                    spans.add(getRequiredSpan(context).context());
                }
            });
            Topic<String, String> topic = node.topic(VALUES);
            Observation request = Observation.start("request", registry);

            topic.put("k", "v")
                    .then(topic.remove("k"))
                    .then(topic.ready())
                    .contextWrite(Context.of(ObservationThreadLocalAccessor.KEY, request))
                    .block(LIMIT);
            request.stop();
        }

        assertThat(spans).hasSize(4);
        assertThat(spans.subList(0, 3)).allMatch(span -> spans.get(3).spanId().equals(span.parentId()));
    }
}
