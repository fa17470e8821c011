package io.fluxgossip.rsocket;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.mvstore.JournalDump;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.storm.SampleSize;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests what remains when a node closes during writes or startup, or drops a topic. */
class ClosingTest {
    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).durable(Fsync.eachWrite());

    private static GossipNode start(Path directory) {
        return RSocketGossip.cluster("shop")
                .name("a")
                .node(spec -> spec.storage(MvStorage.in(directory)))
                .startNow(Cluster.LIMIT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void exactlyTheWritesThatCompletedAreStoredAndStreamed(boolean closesNode, @TempDir Path all) {
        for (int round = 0; round < SampleSize.of(2, 5); round++) {
            Path directory = all.resolve("round" + round);
            Set<String> completed = ConcurrentHashMap.newKeySet();
            try (GossipNode node = start(directory)) {
                Topic<String, String> topic = node.topic(SPEC);
                CompletableFuture<?> streamed = topic.changes()
                        .ofType(Change.Put.class)
                        .map(put -> put.key())
                        .collect(Collectors.toSet())
                        .toFuture();
                CompletableFuture<?> writers = Flux.range(0, 16)
                        .flatMap(writer -> Flux.range(0, 100_000)
                                .map(i -> writer + "/" + i)
                                .concatMap(key -> topic.put(key, "v").thenReturn(key))
                                .doOnNext(completed::add)
                                .onErrorComplete(NodeClosedException.class)
                                .onErrorComplete(TopicClosedException.class))
                        .then()
                        .toFuture();
                Await.until("some writes", () -> completed.size() > 50);
                if (closesNode) {
                    node.dispose();
                } else {
                    topic.leave().block(Cluster.LIMIT);
                }
                assertThat(writers).succeedsWithin(Cluster.LIMIT);
                assertThat(streamed).succeedsWithin(Cluster.LIMIT).isEqualTo(completed);
            }
            try (GossipNode again = start(directory)) {
                assertThat(again.topic(SPEC).keys()).isEqualTo(completed);
            }
        }
    }

    @Test
    void aTopicThatWasLeftAndDroppedTakesNoMemory(@TempDir Path directory) {
        try (GossipNode first = start(directory)) {
            first.topic(SPEC).put("k", "v").block(Cluster.LIMIT);
        }
        try (GossipNode node = start(directory)) {
            WeakReference<?> content = new WeakReference<>(((LocalTopic<?, ?>) node.topic(SPEC)).replica());
            node.topic(SPEC).leave().then(node.dropTopic("t")).block(Cluster.LIMIT);
            Await.until("the content is collected", ofSeconds(20), () -> {
                System.gc();
                return content.get() == null;
            });
        }
    }

    @Test
    @Tag("slow")
    void aStartThatIsCancelledAtAnyMomentLeavesNoNode() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        for (int i = 0; i < 300; i++) {
            try {
                RSocketGossip.cluster("shop")
                        .meters(meters)
                        .startNow(Duration.ofNanos(10_000L * i))
                        .dispose();
            } catch (IllegalStateException late) {
                assertThat(late).hasMessageContaining("Timeout");
            }
        }
        Await.until(
                "all nodes have closed and removed their meters",
                () -> meters.getMeters().isEmpty());
    }

    /** A final subscriber whose disposal reaches the start only after the node was emitted. */
    private record LateCanceller(CompletableFuture<Subscription> subscribed, CompletableFuture<GossipNode> emitted)
            implements CoreSubscriber<GossipNode>, Disposable {
        @Override
        public void onSubscribe(Subscription subscription) {
            subscribed.complete(subscription);
            subscription.request(1);
        }

        @Override
        public void onNext(GossipNode node) {
            emitted.complete(node);
        }

        @Override
        public void onError(Throwable failure) {
            emitted.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {}

        @Override
        public void dispose() {
            subscribed.join().cancel();
        }
    }

    @Test
    void aFinalSubscriberThatCancelsWhileTheNodeIsEmittedLeavesNoNode() {
        CompletableFuture<Subscription> subscribed = new CompletableFuture<>();
        CompletableFuture<GossipNode> emitted = new CompletableFuture<>();
        LateCanceller subscriber = new LateCanceller(subscribed, emitted);
        RSocketGossip.cluster("shop").start().subscribe(subscriber);
        assertThat(emitted).succeedsWithin(Cluster.LIMIT);

        subscriber.dispose();

        assertThat(emitted.join().isDisposed()).isTrue();
    }

    @Test
    void closeOnAnInterruptedThreadStoresAllWritesAndKeepsTheFlag(@TempDir Path directory) {
        TopicSpec<String, String> spec = SPEC.durable(Fsync.every(Duration.ofMinutes(1)));
        GossipNode node = start(directory);
        node.topic(spec)
                .putAll(Flux.range(0, 1_000).map(key -> Map.entry("k" + key, "v")))
                .block(Cluster.LIMIT);

        Thread.currentThread().interrupt();
        node.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(JournalDump.read(directory.resolve("a.mv")).values()).hasSize(1_000);
    }

    @Test
    void dropBesideAnOpeningFailsOrComesFirst(@TempDir Path directory) {
        List<TopicSpec<String, String>> rooms = IntStream.range(0, SampleSize.of(9, 30))
                .mapToObj(room ->
                        TopicSpec.of("room" + room, Codec.utf8(), Codec.utf8()).durable())
                .toList();
        Map<TopicSpec<String, String>, Set<String>> expected = new HashMap<>();
        try (GossipNode node = start(directory)) {
            rooms.forEach(room -> node.topic(room).put("old", "v").block(Cluster.LIMIT));
        }
        try (GossipNode node = start(directory)) {
            for (TopicSpec<String, String> room : rooms) {
                Mono<Boolean> drop = node.dropTopic(room.name())
                        .thenReturn(true)
                        .onErrorReturn(IllegalArgumentException.class, false)
                        .cache();
                Runnable dropAndOpen = () -> {
                    drop.subscribe();
                    node.topic(room);
                };
                switch (expected.size() % 3) {
                    case 0 -> dropAndOpen.run();
                    case 1 -> BusyLoop.runWithin(node, dropAndOpen);
                    default -> drop.subscribeOn(Schedulers.parallel()).subscribe();
                }
                node.topic(room).put("new", "v").block(Cluster.LIMIT);
                expected.put(
                        room, drop.blockOptional(Cluster.LIMIT).orElseThrow() ? Set.of("new") : Set.of("old", "new"));
                assertThat(node.topic(room).keys()).isEqualTo(expected.get(room));
            }
        }
        try (GossipNode node = start(directory)) {
            expected.forEach((room, keys) -> assertThat(node.topic(room).keys()).isEqualTo(keys));
        }
    }
}
