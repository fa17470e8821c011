package io.fluxgossip.compatibility.mixed;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** A {@link TopicNode} of the version whose class loader has loaded this class.  */
public final class LibraryTopicNode implements TopicNode {

    private static final MergingSpec<CounterTopic<String>> COUNTERS =
            TopicSpec.counter("counters", Codec.utf8()).expiring(Duration.ofSeconds(20));

    private final GossipNode node;
    private final Map<Long, Version> versions = new HashMap<>();
    private final Map<String, Long> memberSince = new HashMap<>();
    private TopicSpec<String, String> spec;

    /** Starts a node whose messages are small, so that a short backlog takes several. */
    public LibraryTopicNode(
            String name, String[] seeds, Wire wire, Scheduler time, Long randomSeed, Boolean isSync, Integer maxLinks) {
        boolean isObserver = name.startsWith(OBSERVER);
        NodeSpec settings = NodeSpec.of("mixed", name).deltaBytes(4_096).maxLinks(maxLinks);
        if (name.startsWith(READER) || name.startsWith(WRITER)) {
            settings = settings.rights(Rights.readOnly(other -> other.startsWith(READER)));
        }
        node = LibraryMember.start(isObserver ? settings.observer() : settings, name, seeds, wire, time, randomSeed);
        spec = TopicSpec.of("t", Codec.utf8(), Codec.utf8())
                .mode(isSync ? Mode.sync() : Mode.async(Duration.ofSeconds(1)));
        spec = isObserver ? spec.tombstoneTtl(Duration.ofSeconds(2)).maxTombstones(1) : spec;
        node.topic(TopicSpec.of("of all", Codec.utf8(), Codec.utf8()));
        node.members()
                .subscribe(event -> memberSince.compute(
                        event.member().id().toString(),
                        (id, since) -> event.member().isPresent()
                                ? Objects.requireNonNullElse(since, time.now(TimeUnit.MILLISECONDS))
                                : null));
    }

    private static Ack ack(String name) {
        return name.equals("all") ? Ack.all() : Ack.holders();
    }

    @Override
    public String id() {
        return node.id().toString();
    }

    @Override
    public Set<String> members() {
        return node.currentMembers().stream()
                .map(member -> member.id().toString())
                .collect(Collectors.toSet());
    }

    @Override
    public Set<String> membersSince(long millis) {
        return members().stream()
                .filter(id -> memberSince.getOrDefault(id, Long.MAX_VALUE) < millis)
                .collect(Collectors.toSet());
    }

    @Override
    public void open(int maxKeys) {
        spec = spec.maxKeys(maxKeys);
        node.topic(spec);
    }

    @Override
    public void close(Runnable closed) {
        node.topic(spec).leave().onErrorComplete().subscribe(null, null, closed);
    }

    @Override
    public long write(String key, String value) {
        Topic<String, String> topic = node.topic(spec);
        Mono<Version> put = key.startsWith(OWNED) ? topic.put(key, value, Put.owned()) : topic.put(key, value);
        return (value.isEmpty() ? topic.remove(key) : put)
                .doOnNext(version -> versions.put(version.timestamp(), version))
                .map(Version::timestamp)
                .onErrorComplete(WriteRefusedException.class)
                .blockOptional(Duration.ofSeconds(1))
                .orElse(0L);
    }

    @Override
    public void putAll(Map<String, String> rows) {
        node.topic(spec).putAll(rows).block(Duration.ofSeconds(1));
    }

    @Override
    public void whenHeld(long timestamp, String ack, Consumer<Set<String>> confirmed) {
        node.topic(spec)
                .whenHeldBy(Objects.requireNonNull(versions.get(timestamp)), ack(ack), Duration.ofSeconds(20))
                .onErrorComplete(GossipException.class)
                .subscribe(held -> confirmed.accept(held.by()));
    }

    @Override
    public Runnable converged(String ack, Consumer<Map<String, String>> subscriber) {
        return node.topic(spec)
                .converged(ack(ack))
                .onErrorComplete(NodeClosedException.class)
                .subscribe(state -> subscriber.accept(state.entries()))::dispose;
    }

    @Override
    public boolean contains(String key) {
        return node.topic(spec).get(key) != null;
    }

    @Override
    public Map<String, String> values() {
        return node.topic(spec).snapshot();
    }

    @Override
    public void count(String key, long amount) {
        node.topic(COUNTERS).add(key, amount).block(Duration.ofSeconds(1));
    }

    @Override
    public Map<String, Long> counters() {
        return node.topic(COUNTERS).snapshot();
    }

    @Override
    public void runWork(BiFunction<String, Mono<Void>, Mono<?>> work) {
        node.singleton("job").run(stop -> work.apply("singleton", stop)).subscribe();
        node.shards("rows")
                .run(node.topic(spec).view(), (key, value, stop) -> work.apply(key, stop))
                .subscribe();
    }

    @Override
    public void leave() {
        node.leave().onErrorComplete().subscribe();
    }

    @Override
    public void stop() {
        node.dispose();
    }
}
