package io.fluxgossip.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.MemoryStorage;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The streams and waits of one topic do not queue up behind the writes that flood another one. */
class QuietTopicTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int FLOOD = 20_000;

    @AutoClose("dispose")
    private final GossipNode node = NodeSpec.of("test", "n")
            .timers(VirtualTimeScheduler.create())
            .delivery(Schedulers.immediate())
            .storage(new MemoryStorage(1))
            .start(new NoNetwork())
            .blockOptional(LIMIT)
            .orElseThrow();

    private final Topic<String, String> flooded = node.topic(TopicSpec.of("flooded", Codec.utf8(), Codec.utf8()));
    private final Topic<String, String> quiet =
            node.topic(TopicSpec.of("quiet", Codec.utf8(), Codec.utf8()).durable(Fsync.eachWrite()));
    private final Version written = Objects.requireNonNull(quiet.put("k", "v").block(LIMIT));
    private final CompletableFuture<Integer> counted = new CompletableFuture<>();

    /** Subscribes while a flood is queued, and returns how much of the flood was applied before the first element. */
    private int writesBeforeFirstElementOf(Mono<?> before, Publisher<?> stream) {
        Mono<Void> flood = Mono.fromRunnable(() -> IntStream.range(0, FLOOD)
                .forEach(key -> flooded.put("k" + key, "v").subscribe()));
        CompletableFuture<@Nullable Integer> applied = flooded.changes(
                        Watch.keys("trigger").updatesOnly())
                .next()
                .doOnNext(change -> before.subscribe())
                .flatMap(change -> flood.then(Flux.from(stream).next()))
                .map(first -> flooded.size() - 1)
                .doOnNext(counted::complete)
                .toFuture();
        flooded.put("trigger", "").block(LIMIT);
        assertThat(applied).succeedsWithin(LIMIT);
        return applied.join();
    }

    private int writesBeforeFirstElementOf(Publisher<?> stream) {
        return writesBeforeFirstElementOf(Mono.empty(), stream);
    }

    @Test
    void newSubscriberDoesNotWait() {
        assertThat(writesBeforeFirstElementOf(quiet.changes())).isLessThan(FLOOD / 4);
    }

    @Test
    void viewDoesNotWait() {
        assertThat(writesBeforeFirstElementOf(quiet.view().states())).isLessThan(FLOOD / 4);
    }

    @Test
    void acknowledgementDoesNotWait() {
        assertThat(writesBeforeFirstElementOf(
                        quiet.whenHeldBy(written, Ack.all().orAlone(), LIMIT)))
                .isLessThan(FLOOD / 4);
    }

    @Test
    void inlineSubscriberReceivesABacklogMeanwhile() {
        IntStream.range(0, 500).forEach(key -> quiet.put("k" + key, "v").subscribe());

        assertThat(writesBeforeFirstElementOf(quiet.changes().skip(499))).isLessThan(FLOOD / 4);
    }

    @Test
    void storedWriteCompletesMeanwhile() {
        Mono<Version> write = quiet.put("k", "w").cache();
        // The result reaches its caller outside the loop, so the flood pauses until that thread has counted.
        flooded.changes(Watch.keys("k" + FLOOD / 8).updatesOnly())
                .subscribe(change -> assertThat(counted).succeedsWithin(LIMIT));

        assertThat(writesBeforeFirstElementOf(write, write)).isLessThan(FLOOD / 4);
    }

    @Test
    void newSubscriberOfTheFloodedTopicFollowsItsWrites() {
        assertThat(writesBeforeFirstElementOf(flooded.changes())).isEqualTo(FLOOD);
    }
}
