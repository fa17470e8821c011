package io.fluxgossip.benchmarks.jmh;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import reactor.core.Disposable;

/** A put to a topic of a complete node, until each subscriber has received the change. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@State(Scope.Benchmark)
public class ChangesBenchmark {

    private static final Duration START = Duration.ofSeconds(30);
    private static final TopicSpec<String, String> SPEC = TopicSpec.of("topic", Codec.utf8(), Codec.utf8());

    /** Number of subscribers. */
    @Param({"1", "10", "100"})
    public int subscribers;

    private final AtomicLong received = new AtomicLong();
    private final List<Disposable> subscriptions = new ArrayList<>();
    private @Nullable GossipNode node;
    private @Nullable Topic<String, String> topic;
    private long awaited;

    /** Starts the node, and waits until each subscriber has caught up. */
    @Setup
    public void start() {
        GossipNode started = RSocketGossip.cluster("benchmark").startNow(START);
        Topic<String, String> opened = started.topic(SPEC);
        for (int i = 0; i < subscribers; i++) {
            subscriptions.add(opened.changes().subscribe(change -> received.incrementAndGet()));
        }
        node = started;
        topic = opened;
        awaited = subscribers;
        await();
    }

    /** Cancels the subscriptions, and closes the node. */
    @TearDown
    public void stop() {
        subscriptions.forEach(Disposable::dispose);
        if (node != null) {
            node.dispose();
        }
    }

    private void await() {
        while (received.get() < awaited) {
            Thread.onSpinWait();
        }
    }

    /** Writes once, and waits until all subscribers have received the change. */
    @Benchmark
    public void putUntilAllAreTold() {
        awaited += subscribers;
        if (topic != null) {
            topic.put("key", "value").subscribe();
        }
        await();
    }
}
