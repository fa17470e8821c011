package io.fluxgossip.rsocket;

import static io.fluxgossip.rsocket.Cluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers on virtual threads, as in a web server that starts one for each request. */
class VirtualThreadsTest {

    private static final int CALLERS = 10_000;
    private static final TopicSpec<String, String> SPEC = TopicSpec.of("requests", Codec.utf8(), Codec.utf8());

    /** Only the last write is awaited, so the earlier ones keep their order although they are queued. */
    private static List<Version> writeThreeTimes(Topic<String, String> topic, String key) {
        CompletableFuture<@Nullable Version> first = topic.put(key, "a").toFuture();
        CompletableFuture<@Nullable Version> second =
                topic.put(key + "/other", "x").toFuture();
        Version third = topic.update(key, old -> old + "b").block(LIMIT);
        return List.of(
                Objects.requireNonNull(first.join()),
                Objects.requireNonNull(second.join()),
                Objects.requireNonNull(third));
    }

    @Test
    @Tag("slow")
    void tenThousandCallersBlockAtOnceAndKeepTheOrderOfTheirWrites() throws InterruptedException {
        try (Cluster cluster = new Cluster();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Topic<String, String> writer = cluster.start("a").topic(SPEC);
            Topic<String, String> reader = cluster.start("b").topic(SPEC);
            writer.ready().then(reader.ready()).block(LIMIT);
            CountDownLatch allStarted = new CountDownLatch(CALLERS);
            List<Callable<List<Version>>> callers = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                String key = "caller-" + i;
                callers.add(() -> {
                    allStarted.countDown();
                    assertThat(allStarted.await(LIMIT.toSeconds(), TimeUnit.SECONDS))
                            .isTrue();
                    List<Version> versions = writeThreeTimes(writer, key);
                    reader.await(versions.getLast()).block(LIMIT);
                    return versions;
                });
            }

            List<Future<List<Version>>> results = threads.invokeAll(callers, LIMIT.toSeconds(), TimeUnit.SECONDS);

            assertThat(results)
                    .map(Future::get)
                    .allSatisfy(versions ->
                            assertThat(versions).isSortedAccordingTo(Comparator.comparingLong(Version::timestamp)));
            assertThat(reader.snapshot().values()).hasSize(2 * CALLERS).containsOnly("ab", "x");
        }
    }
}
