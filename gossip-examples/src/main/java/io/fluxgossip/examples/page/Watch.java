package io.fluxgossip.examples.page;

import io.fluxgossip.Change;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.Event;
import io.fluxgossip.EventTopic;
import io.fluxgossip.Explanation;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.examples.page.Arrivals.Sighting;
import io.fluxgossip.examples.page.Frame.NodeView;
import io.fluxgossip.examples.page.Frame.TopicView;
import io.fluxgossip.examples.page.Frame.WriteView;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Observes the nodes of this process through their API. Other members are known from the first of these nodes. */
public final class Watch {

    /** Number of values of the counter in a timestamp, which distinguishes events within a millisecond. */
    private static final long MAX_COUNTER = 1L << Version.COUNTER_BITS;

    private final List<Watched> topics;
    private final ObservedNetwork network;
    private final Readings readings;
    private final Map<String, GossipNode> nodes = new ConcurrentSkipListMap<>(Watch::byNumber);
    private final Arrivals arrivals = new Arrivals(this::namesUp);

    private final Holders holders = new Holders(Mono.fromSupplier(this::first));

    /** The topics of the node that was added last, by name. */
    private final Map<String, ReplicatedTopic> openTopics = new ConcurrentHashMap<>();

    /** The key that {@link #show} has chosen, by topic. */
    private final Map<String, String> chosen = new ConcurrentHashMap<>();

    /** The write with the highest version, by topic. */
    private final Map<String, Sighting> lastWrites = new ConcurrentHashMap<>();

    /**
     * Creates a watch without nodes.
     *
     * @param topics the topics to observe on each node
     * @param network the network between the nodes
     * @param meters the registry with the meters of all observed nodes
     */
    public Watch(List<Watched> topics, ObservedNetwork network, MeterRegistry meters) {
        this.topics = List.copyOf(topics);
        this.network = network;
        this.readings = new Readings(meters);
    }

    /** Orders names so that {@code node-10} follows {@code node-9}. */
    private static int byNumber(String one, String other) {
        int byLength = Integer.compare(one.length(), other.length());
        return byLength != 0 ? byLength : one.compareTo(other);
    }

    /** Starts to observe a node. It replaces an earlier node of the same name. */
    public void add(GossipNode node) {
        String name = node.id().name();
        arrivals.started(name);
        nodes.put(name, node);
        topics.forEach(topic -> follow(topic.on().apply(node), name));
    }

    @SuppressWarnings("unchecked") // keys and events of topics that are watched are text
    private void follow(ReplicatedTopic topic, String node) {
        openTopics.put(topic.name(), topic);
        if (topic instanceof ReadableTopic<?, ?> readable) {
            ((ReadableTopic<String, ?>) readable)
                    .changes()
                    .<Change<String, ?>>map(change -> change)
                    .subscribe(new ChangeRecorder(node, topic));
        } else if (topic instanceof EventTopic<?> events) {
            events.events().ofType(Event.Received.class).subscribe(event -> note(node, topic.name(), event));
        }
    }

    private void note(String node, String topic, Event.Received<?> event) {
        String payload = ShortText.comparable(event.payload());
        arrivals.note(new Sighting(node, topic, "event " + event.number(), payload, versionOf(event)), true);
    }

    /** Derives a version from the sender, time and number of an event, which are the same on all nodes. */
    private static Version versionOf(Event.Received<?> event) {
        return new Version(
                event.time().toEpochMilli() << Version.COUNTER_BITS | event.number() % MAX_COUNTER, event.sender());
    }

    /**
     * Displays the values of this key, and measures its next write regardless of sampling.
     *
     * @param added what that write adds to a counter; null for other writes
     */
    public void await(String topic, String key, @Nullable String added) {
        show(topic, key);
        arrivals.await(topic, key, added);
    }

    /** Measures the next write of this key, without changing which key is displayed. */
    public void follow(String topic, String key) {
        arrivals.await(topic, key, null);
    }

    /** Shows the values of this key. Otherwise those of the key that was last written are shown. */
    public void show(String topic, String key) {
        chosen.put(topic, key);
    }

    /** Returns the key whose values are shown, by topic. */
    private Map<String, String> shownKeys() {
        Map<String, String> keys = new HashMap<>();
        lastWrites.forEach((topic, write) -> keys.put(topic, write.key()));
        keys.putAll(chosen);
        return keys;
    }

    private Set<String> namesUp() {
        return nodes.values().stream()
                .filter(node -> !node.isDisposed())
                .map(node -> node.id().name())
                .collect(Collectors.toSet());
    }

    /** Records the changes of one topic on one node. */
    private final class ChangeRecorder extends BaseSubscriber<Change<String, ?>> {
        private final String node;
        private final ReplicatedTopic topic;

        /** False while the subscriber receives the initial entries, which are not new writes. */
        private boolean caughtUp;

        ChangeRecorder(String node, ReplicatedTopic topic) {
            this.node = node;
            this.topic = topic;
        }

        @Override
        protected void hookOnNext(Change<String, ?> change) {
            if (change instanceof Change.Put<String, ?> put) {
                note(put.key(), ShortText.comparable(put.value()), put.version());
            } else if (change instanceof Change.Removed<String, ?> removed) {
                note(removed.key(), null, removed.version());
            } else {
                caughtUp = true;
            }
        }

        private void note(String key, @Nullable String value, Version version) {
            Sighting seen = new Sighting(node, topic.name(), key, value, version);
            boolean isFollowed = arrivals.note(seen, caughtUp);
            if (isFollowed && merges(topic)) {
                arrivals.noteAll(topic.name(), version, receivers(topic.name(), version));
            }
            Sighting last =
                    lastWrites.merge(topic.name(), seen, BinaryOperator.maxBy(Comparator.comparing(Sighting::version)));
            String chosenKey = chosen.get(topic.name());
            if (chosenKey == null ? version.equals(last.version()) : chosenKey.equals(key)) {
                holders.written(topic, version);
            }
        }

        /** The node has left. */
        @Override
        protected void hookOnError(Throwable closed) {
            cancel();
        }
    }

    private static boolean merges(@Nullable ReplicatedTopic topic) {
        return topic instanceof CounterTopic || topic instanceof SetTopic;
    }

    /**
     * Emits the name of each node when it holds a write. The changes of a counter or set do not show that: they have
     * the version of the newest write of the key, also when an older one arrives.
     */
    private Flux<String> receivers(String topic, Version version) {
        return Flux.fromIterable(nodes.values())
                .flatMap(
                        node -> watched(topic)
                                .flatMap(watched -> watched.on().apply(node).await(version))
                                .map(held -> node.id().name())
                                .onErrorComplete(GossipException.class),
                        Integer.MAX_VALUE);
    }

    /** Emits the observed topic with this name, if there is one. */
    private Mono<Watched> watched(String name) {
        return Flux.fromIterable(topics)
                .filter(topic -> topic.name().equals(name))
                .next();
    }

    /** Returns the milliseconds since this watch was created, by the clock that times the writes. */
    double millis() {
        return arrivals.millis();
    }

    /** Emits the current frame. {@code open} says whether the page offers actions. */
    Mono<Frame> look(boolean open) {
        Map<String, String> keys = shownKeys(); // Values and captions have to be about the same key.
        return Flux.fromIterable(nodes.values())
                .flatMapSequential(node -> view(node, keys))
                .collectList()
                .map(views ->
                        frame(open, Stream.concat(views.stream(), others()).toList(), keys));
    }

    private Frame frame(boolean open, List<NodeView> views, Map<String, String> keys) {
        List<WriteView> writes = arrivals.last(); // read first, so that the links include their pushes
        return new Frame(
                open, views, network.links(), topics(views, keys), writes, readings.traffic(), network.conditions());
    }

    private Mono<NodeView> view(GossipNode node, Map<String, String> shownKeys) {
        return node.fingerprints()
                .map(prints -> new NodeView(
                        node.id().name(),
                        true,
                        node.currentHealth().state().toString().toLowerCase(Locale.ROOT),
                        node.address().toString(),
                        texts(prints),
                        keys(node),
                        modes(node),
                        values(node, shownKeys),
                        null,
                        Map.of(),
                        node.currentHealth().reasons()))
                .onErrorReturn(NodeView.ofOther(node.id().name(), "gone", "", null, Map.of()));
    }

    private static Map<String, String> texts(Map<String, Fingerprint> prints) {
        Map<String, String> texts = new HashMap<>();
        prints.forEach((topic, print) -> texts.put(topic, Long.toHexString(print.state())));
        return texts;
    }

    private Map<String, Integer> keys(GossipNode node) {
        Map<String, Integer> keys = new HashMap<>();
        topics.forEach(topic -> keys.put(topic.name(), topic.on().apply(node).size()));
        return keys;
    }

    private Map<String, String> modes(GossipNode node) {
        Map<String, String> modes = new HashMap<>();
        topics.forEach(topic -> modes.put(topic.name(), mode(topic.on().apply(node))));
        return modes;
    }

    private Map<String, String> values(GossipNode node, Map<String, String> shownKeys) {
        Map<String, String> values = new HashMap<>();
        for (Watched topic : topics) {
            String key = shownKeys.get(topic.name());
            if (key != null && topic.on().apply(node) instanceof ReadableTopic<?, ?> readable) {
                Object value = valueOf(readable, key);
                if (value != null) {
                    values.put(topic.name(), ShortText.comparable(value));
                }
            }
        }
        return values;
    }

    @SuppressWarnings("unchecked") // keys of topics that are watched are text
    private static @Nullable Object valueOf(ReadableTopic<?, ?> topic, String key) {
        return ((ReadableTopic<String, ?>) topic).get(key);
    }

    /** Members that run in other processes. */
    private Stream<NodeView> others() {
        GossipNode first = first();
        if (first == null) {
            return Stream.empty();
        }
        List<Member> others = first.currentMembers().stream()
                .filter(member -> !nodes.containsKey(member.name()))
                .toList();
        if (!others.isEmpty()) {
            holders.ask(others);
        }
        return others.stream().map(this::view);
    }

    private NodeView view(Member member) {
        return NodeView.ofOther(
                member.name(),
                stateOf(member),
                member.address(),
                holders.topicsOf(member.name()),
                holders.of(member.name()));
    }

    private static String stateOf(Member member) {
        return member.state().toString().toLowerCase(Locale.ROOT);
    }

    private List<TopicView> topics(List<NodeView> views, Map<String, String> shownKeys) {
        return topics.stream()
                .map(topic -> view(topic.name(), views, shownKeys.get(topic.name())))
                .toList();
    }

    private TopicView view(String name, List<NodeView> views, @Nullable String shownKey) {
        ReplicatedTopic opened = openTopics.get(name);
        boolean hasOthers = views.stream().anyMatch(node -> !nodes.containsKey(node.name()));
        return new TopicView(
                name,
                commonMode(name, views),
                readings.mean(GossipMeter.WINDOW, name),
                readings.mean(GossipMeter.DUPLICATES, name),
                arrivals.percentile(name, 0.5),
                arrivals.percentile(name, 0.99),
                shownKey,
                merges(opened),
                opened != null && hasOthers ? holders.agreement(opened) : null);
    }

    private static @Nullable String commonMode(String topic, List<NodeView> views) {
        return views.stream()
                .map(node -> node.modes().get(topic))
                .filter(Objects::nonNull)
                .reduce((one, other) -> one.equals(other) ? one : "mixed")
                .orElse(null);
    }

    private static String mode(ReplicatedTopic topic) {
        return topic.mode().pushes() ? "sync" : "async";
    }

    /** Emits the details of a node in this process, without entries for an unknown topic. Empty if it is not up. */
    Mono<NodeDetails> closeup(String name, String topic) {
        return up(name).flatMap(node -> watched(topic)
                .flatMap(watched -> missing(watched, name)
                        .defaultIfEmpty("")
                        .map(missing -> NodeDetails.of(node, watched.on().apply(node), readings, missing)))
                .switchIfEmpty(Mono.fromSupplier(() -> NodeDetails.of(node, null, readings, ""))));
    }

    private Mono<GossipNode> up(String name) {
        return Mono.justOrEmpty(nodes.get(name)).filter(node -> !node.isDisposed());
    }

    /** Asks the writer why a recent write has not reached a node, and emits the reason as a sentence. */
    private Mono<String> missing(Watched topic, String name) {
        return Mono.justOrEmpty(arrivals.missingAt(topic.name(), name))
                .flatMap(lacking -> up(lacking.write().writer())
                        .flatMapMany(writer -> topic.on().apply(writer) instanceof ReadableTopic<?, ?> readable
                                ? readable.explain(lacking.version())
                                : Flux.empty())
                        .next()
                        .flatMapIterable(Explanation::members)
                        .filter(member -> member.name().equals(name) && member.receipt() != Receipt.HELD)
                        .next()
                        .map(member ->
                                "It lacks " + ShortText.of(lacking.write().key()) + " of "
                                        + lacking.write().writer() + ": "
                                        + member.receipt()
                                                .name()
                                                .toLowerCase(Locale.ROOT)
                                                .replace('_', ' ')));
    }

    private @Nullable GossipNode first() {
        return nodes.values().stream()
                .filter(node -> !node.isDisposed())
                .findFirst()
                .orElse(null);
    }
}
