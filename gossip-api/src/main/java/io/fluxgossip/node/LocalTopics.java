package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.access.Access;
import io.fluxgossip.access.SpecParts;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.node.join.Handover;
import io.fluxgossip.node.join.Readiness;
import io.fluxgossip.node.join.ReadyGate;
import io.fluxgossip.node.journal.JournalContent;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.settings.NodeSettings;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.message.Hello;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/** The open topics of a node, by name. */
public final class LocalTopics {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final Loop loop;
    private final GossipCore core;
    private final Meters meters;
    private final NodeSettings settings;
    private final Readiness readiness;
    private final Handover handover;
    private final Supplier<Health> health;
    private final Map<String, LocalTopic<?, ?>> topics = new ConcurrentHashMap<>();
    private final TopicParts parts;
    private final DurableTopics durable;

    LocalTopics(
            TopicParts parts, Readiness readiness, Handover handover, Supplier<Health> health, DurableTopics durable) {
        this.loop = parts.loop();
        this.core = parts.core();
        this.meters = parts.meters();
        this.settings = parts.settings();
        this.readiness = readiness;
        this.handover = handover;
        this.health = health;
        this.parts = parts;
        this.durable = durable;
    }

    /** See {@link GossipNode#topic}. */
    @SuppressWarnings("unchecked") // the spec is equal, so its codecs are
    public <K, V> LocalTopic<K, V> open(TopicSpec<K, V> wanted) {
        if (loop.isClosed()) {
            throw new NodeClosedException(loop.id().toString());
        }
        checkEntriesFit(wanted);
        LocalTopic<?, ?> topic = topics.get(wanted.name());
        if (topic == null) {
            LocalTopic<K, V> created = create(wanted);
            topic = Objects.requireNonNullElse(topics.putIfAbsent(wanted.name(), created), created);
        }
        if (!topic.spec().equals(wanted)) {
            throw new IllegalArgumentException("topic '" + wanted.name() + "' is already open as " + topic.spec()
                    + ", asked for " + wanted + "; they differ in " + difference(wanted, topic.spec()));
        }
        if (topic.isClosed()) {
            throw new TopicClosedException(wanted.name());
        }
        begin(topic);
        awaitContent(topic);
        if (loop.isClosed()) {
            topic.gate().close(new NodeClosedException(loop.id().toString()));
            topic.end();
        }
        return (LocalTopic<K, V>) topic;
    }

    private static String difference(TopicSpec<?, ?> one, TopicSpec<?, ?> other) {
        SpecParts<?, ?> parts = Access.parts(one, SpecParts.class);
        return one.config().equals(other.config())
                ? parts.difference(Access.parts(other, SpecParts.class))
                : "their settings";
    }

    private void checkEntriesFit(TopicSpec<?, ?> wanted) {
        int maxMessageBytes = settings.maxMessageBytes();
        int maxEntryBytes = wanted.config().limits().maxEntryBytes();
        if (maxEntryBytes > maxMessageBytes - Hello.ENVELOPE_BYTES) {
            throw new IllegalArgumentException("maxEntryBytes of topic '" + wanted.name() + "' is " + maxEntryBytes
                    + ", and the transport carries messages of " + maxMessageBytes
                    + " bytes (maxMessageBytes), " + Hello.ENVELOPE_BYTES + " of them beside an entry");
        }
    }

    private <K, V> LocalTopic<K, V> create(TopicSpec<K, V> wanted) {
        JournalContent content = durable.contentOf(wanted.config());
        ReadyGate gate = new ReadyGate(loop, wanted.name(), health, () -> readiness.ask(wanted.name()));
        return parts.topic(wanted, content, gate, durable.whenKept(wanted.config()), leave(wanted.name()));
    }

    /** Opens the topic in the core before its first write, also when another thread was faster. */
    private void begin(LocalTopic<?, ?> topic) {
        JournalContent content = topic.content();
        if (content == null || content.isWhole()) {
            loop.submit(() -> beginNow(topic));
        } else {
            topic.inlet()
                    .waitFor(content.whenWhole().then(Mono.fromRunnable(() -> loop.submit(() -> beginNow(topic)))));
        }
    }

    private void beginNow(LocalTopic<?, ?> topic) {
        if (!core.isOpen(topic.name()) && topics.get(topic.name()) == topic) {
            durable.open(topic.spec().config(), topic.content());
            boolean holdsCells = Access.parts(topic.spec(), SpecParts.class).merging() != null;
            topic.replica().chargeTo(settings.memory(), holdsCells);
            parts.pipeline().attach(topic.name(), updates -> {
                durable.changed(topic.name(), updates);
                topic.changed(updates);
            });
            loop.carryOut(core.open(loop.now(), topic.spec().config(), topic.replica()));
            durable.opened(topic.spec().config(), topic.content());
            if (topic.replica().holdsEvents()) {
                topic.events().opened(core.senders(topic.name()));
            }
            topic.opened(core.mode(topic.name()), core.duplicateShare(topic.name()));
            meters.watch(topic);
            readiness.opened(topic.name(), topic.replica(), topic::becomeReady);
        }
    }

    /** What a topic has on the disk is there when it is returned, unless the calling thread must not wait for that. */
    private void awaitContent(LocalTopic<?, ?> topic) {
        JournalContent content = topic.content();
        if (content != null && !content.isWhole()) {
            loop.await(content.whenWhole(), Long.MAX_VALUE);
        }
    }

    /** See {@link Topic#leave}; its calls have ended. */
    private Mono<Void> leave(String topic) {
        return handover.of(topic)
                .doOnNext(missing -> LOG.warn(
                        "{}: topic '{}' is closed before all members hold its entries: {}",
                        loop.id().name(),
                        topic,
                        missing))
                .then(loop.callForSubscriber(() -> {
                    close(topic);
                    return true;
                }))
                .onErrorResume(NodeClosedException.class, closed -> Mono.empty())
                .then();
    }

    private void close(String name) {
        LocalTopic<?, ?> topic = topics.get(name);
        if (topic != null) {
            loop.carryOut(core.close(loop.now(), name));
            parts.pipeline().detach(name);
            durable.closed(name, topic.replica().writer());
            readiness.closed(name);
            topic.replica().releaseBudget();
            meters.forget(topic);
            topics.remove(name);
            topic.close();
        }
    }

    /** See {@link GossipNode#ready}. */
    Mono<Void> ready() {
        return Mono.defer(
                () -> Mono.when(topics.values().stream().map(LocalTopic::ready).toList()));
    }

    /** See {@link GossipNode#fingerprints}. */
    Mono<Map<String, Fingerprint>> fingerprints() {
        return loop.call(() -> {
            Map<String, Fingerprint> held = new TreeMap<>();
            core.topics().forEach(topic -> held.put(topic, core.replica(topic).fingerprint()));
            return Collections.unmodifiableMap(held);
        });
    }

    /** Nothing for a built-in topic. */
    void with(String name, Consumer<LocalTopic<?, ?>> action) {
        LocalTopic<?, ?> topic = topics.get(name);
        if (topic != null) {
            action.accept(topic);
        }
    }

    /** The node is closed: callers that wait for a topic to be ready get an error. */
    void close() {
        topics.values().forEach(topic -> topic.replica().releaseBudget());
        topics.values()
                .forEach(topic -> topic.abort(new NodeClosedException(loop.id().toString())));
    }

    /** See {@link GossipNode#storedTopics}. */
    Set<String> stored() {
        return durable.stored();
    }

    /** See {@link GossipNode#dropTopic}. */
    Mono<Void> drop(String topic) {
        return durable.drop(topic);
    }

    /** Subscribers get what is there, and complete. */
    void end() {
        topics.values().forEach(LocalTopic::end);
    }
}
