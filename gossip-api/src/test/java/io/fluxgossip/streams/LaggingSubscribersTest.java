package io.fluxgossip.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Subscribers of every kind of topic that fall further behind than the log reaches, or whose threads are lost. */
class LaggingSubscribersTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Applies the changes that it requests to a map, and checks that each begins with the value that it has. */
    private static final class Replayer<V> extends BaseSubscriber<Change<String, V>> {
        final Map<String, V> values = new HashMap<>();
        final List<Change<String, V>> inconsistent = new ArrayList<>();

        @Override
        protected void hookOnSubscribe(Subscription subscription) {}

        @Override
        protected void hookOnNext(Change<String, V> change) {
            boolean isConsistent = true;
            if (change instanceof Change.Put<String, V> put) {
                isConsistent = Objects.equals(put.previous(), values.put(put.key(), put.value()));
            } else if (change instanceof Change.Removed<String, V> removed) {
                isConsistent = Objects.equals(removed.previous(), values.remove(removed.key()));
            }
            if (!isConsistent) {
                inconsistent.add(change);
            }
        }
    }

    /** Subscribers arrive and request a little at random moments, while 60,000 writes go on. */
    private static <V> void check(
            SimulatedCluster cluster, ReadableTopic<String, V> topic, String prefix, IntConsumer write) {
        SplittableRandom random = new SplittableRandom(1);
        List<Replayer<V>> subscribers = new ArrayList<>();
        for (int i = 0; i < 60_000; i++) {
            write.accept(random.nextInt(100_000));
            if (i % 3_000 == 0) {
                subscribers.add(new Replayer<>());
                (prefix.isEmpty() ? topic.changes() : topic.changes(Watch.prefix(prefix)))
                        .subscribe(subscribers.get(subscribers.size() - 1));
            }
            if (i % 1_000 == 0) {
                subscribers.get(random.nextInt(subscribers.size())).request(1L << random.nextInt(13));
                cluster.advance(Duration.ofMillis(1));
            }
        }
        subscribers.forEach(BaseSubscriber::requestUnbounded);
        cluster.advance(Duration.ofMillis(1));
        Map<String, V> expected = new HashMap<>(topic.snapshot());
        expected.keySet().removeIf(key -> !key.startsWith(prefix));
        assertThat(expected).isNotEmpty();
        assertThat(subscribers).allSatisfy(subscriber -> {
            assertThat(subscriber.inconsistent).isEmpty();
            assertThat(subscriber.values).isEqualTo(expected);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "k1"})
    void subscribersOfValuesEndWithTheCurrentState(String prefix) {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> topic = cluster.topics(TestNodes.SPEC).get(0);
            check(cluster, topic, prefix, dice -> {
                String key = "k" + dice % 2_000;
                (dice % 7 == 0 ? topic.remove(key) : topic.put(key, "v" + dice)).subscribe();
            });
        }
    }

    @Test
    @Tag("slow")
    void subscribersOfCountersEndWithTheCurrentState() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            CounterTopic<String> topic =
                    cluster.topics(TopicSpec.counter("hits", Codec.utf8())).get(0);
            check(
                    cluster,
                    topic,
                    "",
                    dice -> topic.add("k" + dice % 500, dice % 3 - 1).subscribe());
        }
    }

    @Test
    void subscriberWhoseDeliveryIsQueuedGoesOnWhenItsSchedulerIsDisposed() throws InterruptedException {
        Scheduler scheduler = Schedulers.newSingle("application");
        try (GossipNode node = NodeSpec.of("test", "n")
                .delivery(scheduler)
                .start(new NoNetwork())
                .blockOptional(LIMIT)
                .orElseThrow()) {
            Topic<String, String> topic = node.topic(TestNodes.SPEC);
            Semaphore busy = new Semaphore(0);
            scheduler.schedule(busy::acquireUninterruptibly);
            CountDownLatch received = new CountDownLatch(1);
            topic.changes().ofType(Change.Put.class).subscribe(put -> received.countDown());
            topic.put("k", "v").block(LIMIT);

            scheduler.dispose();
            busy.release();
            assertThat(received.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void writeThatIsCancelledInOnSubscribeIsAppliedAfterwardsAndEmitsNothing() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> topic = cluster.topics(TestNodes.SPEC).get(0);
            List<Object> seen = new ArrayList<>();
            topic.put("k", "v").subscribe(new BaseSubscriber<Version>() {
                @Override
                protected void hookOnSubscribe(Subscription subscription) {
                    seen.add(topic.containsKey("k"));
                    cancel();
                }

                @Override
                protected void hookOnNext(Version version) {
                    seen.add(version);
                }
            });
            assertThat(seen).containsExactly(false);
            assertThat(topic.get("k")).isEqualTo("v");
        }
    }

    @Test
    void stalledWatchersLeaveTheOrderOfAReaderOfAnotherTopic() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> watched = cluster.topics(TestNodes.SPEC).get(0);
            Topic<String, String> read = cluster.node("n1").topic(TopicSpec.of("read", Codec.utf8(), Codec.utf8()));
            IntStream.range(0, 1_000)
                    .forEach(key ->
                            watched.changes(Watch.keys("k" + key).updatesOnly()).subscribe(new Replayer<>()));
            List<Integer> order = new ArrayList<>();
            read.changes(Watch.<String>all().updatesOnly())
                    .subscribe(change -> order.add(Integer.valueOf(((Change.Put<String, String>) change).key())));

            for (int i = 1; i <= 20_000; i++) {
                watched.put("k" + i % 1_000, "v").subscribe();
                read.put(String.valueOf(i), "v").subscribe();
                if (i % 50 == 0) {
                    cluster.advance(Duration.ofMillis(1));
                }
            }

            assertThat(order).hasSize(20_000).isSorted();
        }
    }

    @Test
    void stalledSubscriberOfUpdatesGetsTheValuesOfItsSubscriptionAsPrevious() {
        try (SimulatedCluster alone = SimulatedCluster.of(1, 1)) {
            Topic<String, String> documents = alone.node("n1").topic(TopicSpec.of("d", Codec.utf8(), Codec.utf8()));
            IntConsumer refresh = round -> IntStream.range(0, 1_000)
                    .forEach(key ->
                            documents.put("k" + key, round + "x".repeat(5_000)).subscribe());
            refresh.accept(0);
            Sinks.Empty<Void> stall = Sinks.empty();
            List<String> replaced = new ArrayList<>();
            documents
                    .changes(Watch.<String>all().updatesOnly())
                    .concatMap(change -> stall.asMono().thenReturn(change), 0)
                    .map(change -> (Change.Put<String, String>) change)
                    .subscribe(put -> replaced.add(String.valueOf(put.previous())
                                    .charAt(0) + " by " + put.value().charAt(0)));

            IntStream.rangeClosed(1, 4).forEach(refresh);
            alone.advance(Duration.ofSeconds(1));
            stall.emitEmpty(Sinks.EmitFailureHandler.FAIL_FAST);
            alone.advance(Duration.ofSeconds(1));

            assertThat(replaced).hasSize(1_000).containsOnly("0 by 4");
        }
    }
}
