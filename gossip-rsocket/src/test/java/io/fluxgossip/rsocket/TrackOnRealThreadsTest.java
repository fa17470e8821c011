package io.fluxgossip.rsocket;

import static io.fluxgossip.rsocket.Cluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.OverloadedException;
import io.fluxgossip.storm.SampleSize;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Whenever another thread cancels {@code track}, neither an entry nor an object of the subscription stays. */
@Tag("slow")
class TrackOnRealThreadsTest {

    private static final int VISITS = 20_000;
    private static final int RANDOM_VISITS = SampleSize.of(5_000, VISITS);

    @AutoClose
    private final Cluster cluster = new Cluster();

    private final SplittableRandom random = new SplittableRandom(TestSeeds.one());

    /** The encoded value and the stream of each subscription. */
    private final Queue<WeakReference<Object>> objects = new ConcurrentLinkedQueue<>();

    private final AtomicInteger begun = new AtomicInteger();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final TopicSpec<String, String> spec = TopicSpec.of("visitors", Codec.utf8(), new Codec<String>() {
        @Override
        public Bytes encode(String value) {
            return watched(Bytes.utf8(value));
        }

        @Override
        public String decode(Bytes bytes) {
            return bytes.toUtf8();
        }
    });

    private <T> T watched(T object) {
        objects.add(new WeakReference<>(object));
        return object;
    }

    private Flux<?> visit(Topic<String, String> topic, int key) {
        Flux<?> during = watched(Flux.never().doOnSubscribe(subscription -> begun.incrementAndGet()));
        return topic.track("k" + key, "v", Duration.ofMillis(random.nextInt(2) * 50L), during)
                .onErrorComplete(OverloadedException.class)
                .doOnError(failures::add);
    }

    /** Subscribes and cancels on different threads. Some visits share a key. */
    private Mono<Void> cancelledVisits(Topic<String, String> topic, int count) {
        return Flux.range(0, count)
                .flatMap(
                        number -> visit(topic, random.nextInt(VISITS))
                                .subscribeOn(Schedulers.parallel())
                                .takeUntilOther(
                                        Mono.delay(Duration.ofNanos(random.nextInt(1_000_000)), Schedulers.single())),
                        16)
                .then();
    }

    private void expectNothingLeft(GossipNode... nodes) {
        for (GossipNode node : nodes) {
            node.topic(spec).remove("after the queued calls").block(LIMIT);
            Await.until("no visitor is online", () -> node.topic(spec).size() == 0);
        }
        Await.until(() -> objects.size() + " objects are collected", LIMIT, () -> {
            System.gc();
            objects.removeIf(object -> object.refersTo(null));
            return objects.isEmpty();
        });
        assertThat(failures).isEmpty();
    }

    @Test
    void randomCancellationsLeaveNothing() {
        GossipNode other = cluster.start("other");
        GossipNode node = cluster.start("node");
        other.topic(spec);

        cancelledVisits(node.topic(spec), RANDOM_VISITS).block(LIMIT);

        assertThat(begun).hasPositiveValue();
        expectNothingLeft(node, other);
    }

    /** More visitors end than calls may wait, and as many new ones are queued or refused. */
    @Test
    void cancellationsOnAStalledNodeLeaveNothing() {
        GossipNode node = cluster.start("node");
        Topic<String, String> topic = node.topic(spec);
        Disposable.Composite online = Disposables.composite();
        IntStream.range(VISITS, 2 * VISITS)
                .forEach(key -> online.add(visit(topic, key).subscribe()));
        Await.until("all are online", () -> begun.get() == VISITS);

        BusyLoop.runWithin(node, () -> {
            Thread cancelling = new Thread(() -> cancelledVisits(topic, VISITS)
                    .doOnTerminate(online::dispose)
                    .block(LIMIT));
            cancelling.start();
            while (cancelling.isAlive()) {
                // The loop may be run by a thread that must not block.
            }
        });

        expectNothingLeft(node);
    }

    @Test
    void cancellationsBeforeAndDuringTheCheckOfAStrictNodeLeaveNothing() {
        GossipNode other = cluster.start("other");
        other.topic(spec);
        Sinks.One<List<Address>> seeds = Sinks.one();
        GossipNode node = cluster.start(
                "node",
                settings -> settings.node(NodeSpec::strict)
                        .seeds(() -> seeds.asMono().flux()));
        Topic<String, String> topic = node.topic(spec);
        Disposable.Composite staying =
                Disposables.composite(visit(topic, VISITS).subscribe());
        assertThat(begun).hasValue(0);
        cancelledVisits(topic, RANDOM_VISITS / 2).block(LIMIT);

        seeds.tryEmitValue(List.of(other.address())).orThrow();
        cancelledVisits(topic, RANDOM_VISITS / 2).then(topic.ready()).block(LIMIT);

        Await.until(
                "the visitor who has stayed is online", () -> other.topic(spec).containsKey("k" + VISITS));
        staying.dispose();
        expectNothingLeft(node, other);
    }
}
