package io.fluxgossip.benchmarks.libraries;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.Certificates;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/** A node of Flux Gossip. */
final class FluxNode implements Node {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final GossipNode node;
    private TopicSpec<String, String> spec;
    private ContextView subscriberContext = Context.empty();

    FluxNode(int number, int port, UnaryOperator<NodeSpec> tuning) {
        this(RSocketGossip.cluster(NAME), number, port, tuning);
    }

    /** Starts a node with the default settings and mutual TLS. */
    static FluxNode withTls(int number, int port) {
        RSocketGossip secured = RSocketGossip.cluster(NAME).tls(new Certificates().tls("node-" + number));
        return new FluxNode(secured, number, port, node -> node);
    }

    /** Starts a node with the default settings and a cluster key. */
    static FluxNode withKey(int number, int port) {
        RSocketGossip secured = RSocketGossip.cluster(NAME).secret(Keyring.of("the cluster key of a benchmark"));
        return new FluxNode(secured, number, port, node -> node);
    }

    /** Starts a node with the default settings, whose subscribers of changes run inline. */
    static FluxNode withInlineSubscribers(int number, int port) {
        FluxNode inline = new FluxNode(number, port, node -> node);
        inline.subscriberContext = GossipNode.INLINE;
        return inline;
    }

    /** Starts a node with the default settings, whose topic is ordered. */
    static FluxNode ordered(int number, int port) {
        FluxNode ordered = new FluxNode(number, port, node -> node);
        ordered.spec = ordered.spec.ordered();
        return ordered;
    }

    private FluxNode(RSocketGossip cluster, int number, int port, UnaryOperator<NodeSpec> tuning) {
        spec = TopicSpec.of(NAME, Codec.utf8(), Codec.utf8()).maxKeys(1_000_000);
        node = cluster.name("node-" + number)
                .bind("127.0.0.1", number == 0 ? port : 0)
                .seeds(number == 0 ? Seeds.none() : Seeds.fixed("127.0.0.1:" + port))
                .node(tuning)
                .startNow(TIMEOUT);
    }

    @Override
    public State state() {
        return state(false);
    }

    @Override
    public State confirmedState() {
        return state(true);
    }

    @Override
    public ObjLongConsumer<String> counters(LongConsumer subscriber) {
        CounterTopic<String> topic = node.topic(TopicSpec.counter(NAME, Codec.utf8()));
        onPut(topic.changes(), subscriber::accept);
        return (key, delta) -> topic.add(key, delta).subscribe();
    }

    @Override
    public void onConverged(Consumer<Reader> subscriber) {
        node.topic(spec).converged().subscribe(state -> subscriber.accept(state.entries()::get));
    }

    @Override
    public Consumer<Map<String, String>> stepWriter() {
        Topic<String, String> topic = node.topic(spec);
        return step -> {
            if (step.size() == 1) {
                step.forEach((key, value) -> topic.put(key, value).subscribe());
            } else {
                topic.putAll(step).subscribe();
            }
        };
    }

    /** A value of 116 B of JSON. */
    record Quote(String text, String currency, long bid, long ask) {}

    @Override
    public State jsonState(boolean keepsDecoded) {
        Topic<String, Quote> topic = node.topic(TopicSpec.of(NAME, Codec.utf8(), Codec.json(Quote.class)));
        Function<String, @Nullable Quote> quotes =
                keepsDecoded ? topic.view().keep().blockOptional(TIMEOUT).orElseThrow()::get : topic::get;
        return new State() {
            @Override
            public void put(String key, String value) {
                topic.put(key, new Quote(value, "EUR", 10_250, 10_260)).subscribe();
            }

            @Override
            public Reader reader() {
                return key -> Objects.requireNonNull(quotes.apply(key), key).text();
            }

            @Override
            public int size() {
                return topic.size();
            }

            @Override
            public void subscribe(Consumer<String> subscriber) {
                onPut(topic.changes(), quote -> subscriber.accept(quote.text()));
            }
        };
    }

    private State state(boolean waitsForAll) {
        Topic<String, String> topic = node.topic(spec);
        return new State() {
            @Override
            public void put(String key, String value) {
                if (waitsForAll) {
                    topic.put(key, value, Put.heldBy(Ack.all(), TIMEOUT)).block();
                } else {
                    topic.put(key, value).subscribe();
                }
            }

            @Override
            public void load(Map<String, String> entries) {
                topic.putAll(Flux.fromIterable(entries.entrySet())).block(TIMEOUT);
            }

            @Override
            public Reader reader() {
                return topic::get;
            }

            @Override
            public Reader decodedReader() {
                return topic.view().keep().blockOptional(TIMEOUT).orElseThrow()::get;
            }

            @Override
            public int size() {
                return topic.size();
            }

            @Override
            public void subscribe(Consumer<String> subscriber) {
                onPut(topic.changes(), subscriber);
            }
        };
    }

    private <V> void onPut(Flux<Change<String, V>> changes, Consumer<V> subscriber) {
        changes.contextWrite(subscriberContext).subscribe(change -> {
            if (change instanceof Change.Put<String, V> put) {
                subscriber.accept(put.value());
            }
        });
    }

    @Override
    public Events events(Consumer<String> subscriber) {
        EventTopic<String> topic = node.topic(TopicSpec.events(NAME, Codec.utf8()));
        topic.payloads().subscribe(subscriber);
        return event -> topic.publish(event).subscribe();
    }

    @Override
    public void awaitReady() {
        node.ready().block(TIMEOUT);
    }

    @Override
    public int memberCount() {
        return node.currentMembers().size() + 1;
    }

    @Override
    public OptionalInt unsuspectedCount() {
        long others = node.currentMembers().stream()
                .filter(member -> member.state() == MemberStatus.ALIVE)
                .count();
        return OptionalInt.of((int) others + 1);
    }

    @Override
    public void close() {
        node.dispose();
    }
}
