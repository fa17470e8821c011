package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.benchmarks.jvm.RetainedHeap;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A {@link Use} for 150 s, in the middle of which three nodes are replaced. Each node has a fast subscriber, a slow one
 * that takes ten elements a second, and stalled ones: of all keys, and of each busy key.
 */
final class UseScenario {

    private static final int TICKS_PER_SECOND = 100;
    private static final int REPLACED_NODES = 3;
    private static final Duration SLOW_ELEMENT = Duration.ofMillis(100);

    private final MeteredCluster cluster;
    private final Use use;
    private final TopicSpec<String, Sample> state;
    private final EventSpec<Sample> events;
    private final Staleness ofFast;
    private final Staleness ofSlow;
    private final Copies copies = new Copies();

    /** The nodes that serve the application. A replacement takes the place of its predecessor. */
    private final List<GossipNode> instances = new ArrayList<>();

    private final Map<GossipNode, Disposable> subscriptions = new HashMap<>();
    private long writes;
    private int busyWrites;
    private int quietWrites;

    private UseScenario(MeteredCluster cluster, Use use, Mode mode) {
        this.cluster = cluster;
        this.use = use;
        this.state = TopicSpec.of("state", Codec.utf8(), Sample.CODEC).mode(mode);
        this.events = TopicSpec.events("events", Sample.CODEC).mode(mode);
        this.ofFast = new Staleness(cluster::seconds);
        this.ofSlow = new Staleness(cluster::seconds);
    }

    static Consumer<MeteredCluster> of(Use use, Mode mode) {
        return cluster -> new UseScenario(cluster, use, mode).run();
    }

    private void run() {
        cluster.settle(this::open);
        instances.addAll(cluster.nodes());
        IntStream.range(0, use.keys()).forEach(this::write);
        cluster.run(20);
        cluster.begin();
        instances.forEach(this::subscribe);
        cluster.run(1);
        copies.reset();
        cluster.onMessage(copies);

        writeFor(60);
        IntStream.range(0, REPLACED_NODES).forEach(this::replace);
        writeFor(60);

        cluster.record("staleness-seconds", ofFast.longestSeconds());
        cluster.record("staleness-seconds-of-slow", ofSlow.longestSeconds());
        cluster.record("copies", copies.ofCluster());
        cluster.end();
        recordHeap();
    }

    private ReplicatedTopic open(GossipNode node) {
        return use.kind() == Use.Kind.EVENTS ? node.topic(events) : node.topic(state);
    }

    private void replace(int place) {
        GossipNode next = cluster.addOne();
        writeFor(5);
        subscribe(next);
        GossipNode old = instances.set(place, next);
        if (use.kind() == Use.Kind.OWNED) {
            IntStream.range(0, use.keys())
                    .filter(key -> writerOf(key).equals(next))
                    .forEach(this::write);
        }
        Objects.requireNonNull(subscriptions.remove(old)).dispose();
        old.leave().subscribe();
        writeFor(5);
    }

    /** Compares the oldest node with a new one that has the same data and no subscribers. */
    private void recordHeap() {
        GossipNode fresh = cluster.addOne();
        cluster.run(10);
        long bytes = RetainedHeap.bytesOf(cluster.nodes().getFirst());
        cluster.record("heap-relative-to-new-node", (double) bytes / RetainedHeap.bytesOf(fresh));
    }

    // Writes

    private void writeFor(int seconds) {
        for (int tick = 0; tick < seconds * TICKS_PER_SECOND; tick++) {
            if (tick % (TICKS_PER_SECOND / use.busyPerSecond()) == 0) {
                write(busyWrites++ % Use.BUSY_KEYS);
            }
            if (tick % (TICKS_PER_SECOND / use.quietPerSecond()) == 0) {
                write(Use.BUSY_KEYS + quietWrites++ % (use.keys() - Use.BUSY_KEYS));
            }
            cluster.run(1.0 / TICKS_PER_SECOND);
        }
    }

    private GossipNode writerOf(int key) {
        return instances.get(use.kind() == Use.Kind.ONE_WRITER ? 0 : key % instances.size());
    }

    private void write(int key) {
        Sample sample = new Sample("key-" + key, ++writes, use.valueBytes());
        ofFast.written(sample.key(), sample.number());
        ofSlow.written(sample.key(), sample.number());
        GossipNode writer = writerOf(key);
        switch (use.kind()) {
            case ONE_WRITER -> writer.topic(state).put(sample.key(), sample).subscribe();
            case OWNED ->
                writer.topic(state).put(sample.key(), sample, Put.owned()).subscribe();
            case EVENTS -> writer.topic(events).publish(sample).subscribe();
        }
    }

    // Subscribers

    private void subscribe(GossipNode node) {
        Flux<Sample> all = samples(node, Watch.all());
        long earlierWrites = writes;
        Flux<Sample> fast = all.doOnNext(sample -> copies.onNewEntry(node, sample));
        // The existing values pass at once, since their time would hide all others.
        Flux<Sample> slow =
                all.delayUntil(sample -> sample.number() <= earlierWrites ? Mono.empty() : cluster.delay(SLOW_ELEMENT));
        Disposable.Composite ofNode =
                Disposables.composite(measure(fast, ofFast), measure(slow, ofSlow), stall(all, earlierWrites));
        for (int key = 0; key < Use.BUSY_KEYS; key++) {
            ofNode.add(stall(samples(node, Watch.keys("key-" + key)), earlierWrites));
        }
        subscriptions.put(node, ofNode);
    }

    private Flux<Sample> samples(GossipNode node, Watch<String> watch) {
        return use.kind() == Use.Kind.EVENTS
                ? node.topic(events).payloads()
                : Sample.putBy(node.topic(state).changes(watch));
    }

    private Disposable measure(Flux<Sample> samples, Staleness staleness) {
        Staleness.Subscriber subscriber = use.kind() == Use.Kind.EVENTS
                ? staleness.subscriberOfUpdates(key -> true)
                : staleness.subscriber(key -> true);
        return samples.doOnCancel(subscriber::cancel)
                .subscribe(sample -> subscriber.shows(sample.key(), sample.number()));
    }

    /** Reads the existing values, and stops reading at the first later one. */
    private static Disposable stall(Flux<Sample> samples, long earlierWrites) {
        return samples.concatMap(sample -> sample.number() <= earlierWrites ? Mono.empty() : Mono.never())
                .subscribe();
    }
}
