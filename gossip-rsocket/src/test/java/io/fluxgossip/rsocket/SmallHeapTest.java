package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.ChildJvm;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A node joins a cluster that holds more than fits into its heap. Each topic alone would fit. */
@Tag("long")
class SmallHeapTest {

    private static final int KEYS_OF_A_TOPIC = 4_000;
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final String VALUE = "x".repeat(3_000);

    @Test
    void refusesWritesAndContinuesToWork(@TempDir Path folder) throws IOException {
        Path log = folder.resolve("small.log");
        try (Cluster cluster = new Cluster()) {
            GossipNode large = cluster.start("large");
            for (Topic<String, String> topic : SmallHeapNode.topics(large)) {
                Flux.range(0, KEYS_OF_A_TOPIC)
                        .concatMap(i -> topic.put("k" + i, VALUE))
                        .blockLast(Cluster.LIMIT);
            }
            Process small = start(large, log);
            try (BufferedReader out = small.inputReader();
                    BufferedWriter in = small.outputWriter()) {
                Mono.fromSupplier(() -> ask(in, out))
                        .subscribeOn(Schedulers.boundedElastic())
                        .filter(answer -> answer.startsWith("MAX_BYTES")
                                && answer.contains("heap of this process is nearly full"))
                        .repeatWhenEmpty(empty -> empty.delayElements(PAUSE))
                        .block(Cluster.LIMIT);
                assertThat(ask(in, out)).startsWith("MAX_BYTES");
            } finally {
                small.destroyForcibly();
            }
        }
        assertThat(log).content().doesNotContain("OutOfMemoryError");
    }

    private static Process start(GossipNode seed, Path log) throws IOException {
        Files.createFile(log);
        return ChildJvm.of(
                        SmallHeapNode.class, List.of("-Xmx64m"), seed.address().toString())
                .redirectError(log.toFile())
                .start();
    }

    private static String ask(BufferedWriter in, BufferedReader out) {
        try {
            in.newLine();
            in.flush();
            String answer = out.readLine();
            assertThat(answer).as("the process has ended").isNotNull();
            return answer;
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }
}
