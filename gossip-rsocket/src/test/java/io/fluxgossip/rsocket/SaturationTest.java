package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.storm.SampleSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Overloads three processes with 256 MB of heap with writes for 40 s, and then kills one of them. */
@Tag("long")
class SaturationTest {
    private static final List<String> NAMES = List.of("a", "b", "c");

    /**
     * Maximum age of a lost write: twice the interval of {@code durable()}, as docs/durability.md allows,
     * plus a stall of the machine.
     */
    private static final long MAX_LOST_MILLIS = 2_500;

    private final List<Process> processes = new ArrayList<>();

    /** The time at which each line was printed. Lines are prefixed with the name of their process. */
    private final Map<String, Long> lines = new ConcurrentHashMap<>();

    @AfterEach
    void kill() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    private static long now() {
        return System.nanoTime() / 1_000_000;
    }

    private void start(String name, Path directory) throws IOException {
        ProcessBuilder jvm = ChildJvm.of(
                SaturatedNode.class, List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError"), name, directory.toString());
        jvm.command().addAll(after("a address ").keySet());
        Process process = jvm.redirectErrorStream(true).start();
        processes.add(process);
        Flux.fromStream(process.inputReader().lines())
                .subscribeOn(Schedulers.boundedElastic())
                .onErrorComplete(UncheckedIOException.class)
                .subscribe(line -> lines.putIfAbsent(name + " " + line, now()));
        Await.until(name + " listens", () -> !after(name + " address ").isEmpty());
    }

    private Map<String, Long> after(String prefix) {
        return lines.entrySet().stream()
                .filter(line -> line.getKey().startsWith(prefix))
                .collect(Collectors.toMap(line -> line.getKey().substring(prefix.length()), Map.Entry::getValue));
    }

    @Test
    void aQuietTopicIsStoredAndReplicatedAndNoMemberFails(@TempDir Path directory) throws IOException {
        for (String name : NAMES) {
            start(name, directory.resolve(name));
        }
        Mono.delay(Duration.ofSeconds(SampleSize.of(40, 60))).block(Duration.ofMinutes(2));
        assertThat(lines.keySet()).noneMatch(line -> line.contains("OutOfMemoryError") || line.matches(". failed ."));
        assertThat(processes).allMatch(Process::isAlive);
        long killed = now();
        Map<String, Long> written = after("c written ");
        processes.get(2).destroyForcibly().onExit().join();
        Await.until("c has failed", () -> lines.containsKey("a failed c") && lines.containsKey("b failed c"));
        assertThat(lines).doesNotContainKeys("a failed b", "b failed a");
        kill();
        long slowest = written.entrySet().stream()
                .mapToLong(write -> lines.getOrDefault("a seen " + write.getKey(), killed) - write.getValue())
                .max()
                .orElseThrow();
        try (GossipNode again = SaturatedNode.start("c", directory.resolve("c"))) {
            Set<String> stored = again.topic(SaturatedNode.QUIET).keys();
            long oldestLost = written.entrySet().stream()
                    .filter(write -> !stored.contains(write.getKey()))
                    .mapToLong(write -> killed - write.getValue())
                    .max()
                    .orElse(0);
            System.err.println(written.size() + " quiet writes; slowest replication " + slowest
                    + " ms; oldest lost write " + oldestLost + " ms");
            assertThat(written).hasSizeGreaterThan(60);
            assertThat(slowest).isLessThan(20_000);
            assertThat(oldestLost).isLessThanOrEqualTo(MAX_LOST_MILLIS);
        }
    }
}
