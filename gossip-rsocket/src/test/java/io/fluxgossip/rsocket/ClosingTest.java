package io.fluxgossip.rsocket;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.node.topic.LocalTopic;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Tests what remains when a node closes during writes or startup, and how it handles a truncated file. */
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
        for (int round = 0; round < 5; round++) {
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
                Cluster.await("some writes", () -> completed.size() > 50);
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
            Cluster.await("the content is collected", ofSeconds(20), () -> {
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
        Cluster.await(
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
    void aTruncatedFileIsKeptAndReported(@TempDir Path all) throws IOException {
        try (GossipNode node = start(all)) {
            Flux.range(0, 100)
                    .concatMap(i -> node.topic(SPEC).put("k" + i, "v".repeat(600)))
                    .blockLast(Cluster.LIMIT);
        }
        byte[] whole = Files.readAllBytes(all.resolve("a.mv"));
        for (int length : new int[] {100, 8_192, 12_288, whole.length / 2, whole.length - 4_096, whole.length - 1}) {
            Path directory = Files.createTempDirectory(all, "cut");
            byte[] cut = Arrays.copyOf(whole, length);
            Files.write(directory.resolve("a.mv"), cut);
            start(directory).close();
            try (Stream<Path> found = Files.list(directory)) {
                assertThat(found.filter(file -> file.toString().contains(".damaged-")))
                        .as("cut to %d bytes", length)
                        .singleElement()
                        .satisfies(kept -> assertThat(kept).hasBinaryContent(cut));
            }
        }
    }
}
