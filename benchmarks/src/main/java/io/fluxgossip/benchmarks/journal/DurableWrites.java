package io.fluxgossip.benchmarks.journal;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.libraries.Library;
import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Measures writes of 80 bytes that complete when they are on disk, and those of Redis with {@code appendfsync always}.
 * Each caller waits for its write before it makes the next. Needs Linux, which counts the bytes.
 */
public final class DurableWrites {

    private static final int KEYS = 10_000;
    private static final int MANY = 64;
    private static final String VALUE = "v".repeat(64);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** Writes per second that a holder receives. */
    private static final int HOLDER_RATE = 500;

    /** The result of one load. */
    public record Row(String load, double writesPerSecond, double bytesPerWrite) {}

    private final Duration time;

    /** @param time the length of each measurement, and of the warm-up before it */
    public DurableWrites(Duration time) {
        this.time = time;
    }

    /** Measures each load once. Leaves Redis out if it is not installed. */
    public List<Row> measure(Consumer<String> progress) throws IOException {
        List<Row> rows = new ArrayList<>();
        for (int callers : List.of(1, MANY)) {
            progress.accept(count(callers, "caller"));
            rows.add(ofWriter(callers, 1));
            rows.add(ofWriter(callers, MANY));
            if (Library.redisVersion().isPresent()) {
                rows.add(ofRedis(callers));
            }
        }
        progress.accept("holders");
        rows.add(ofHolder(1));
        rows.add(ofHolder(MANY));
        return rows;
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static TopicSpec<String, String> spec(int number) {
        return TopicSpec.of("t" + number, Codec.utf8(), Codec.utf8());
    }

    private static String key(long write) {
        return "key " + (100_000_000_000L + write % KEYS);
    }

    private static LongFunction<Mono<?>> writerOf(List<Topic<String, String>> topics) {
        return write -> topics.get((int) (write % KEYS % topics.size())).put(key(write), VALUE);
    }

    private Row ofWriter(int callers, int topicCount) throws IOException {
        try (DurableNodes nodes = new DurableNodes()) {
            GossipNode node = nodes.start("writer");
            List<Topic<String, String>> topics = IntStream.range(0, topicCount)
                    .mapToObj(number -> node.topic(spec(number).durable()))
                    .toList();
            return run(
                    count(callers, "caller") + ", " + count(topicCount, "topic"),
                    ProcessHandle.current(),
                    calls(callers, writerOf(topics)));
        }
    }

    /** The writer stores nothing, so all bytes are those of the holder. */
    private Row ofHolder(int topicCount) throws IOException {
        try (DurableNodes nodes = new DurableNodes()) {
            GossipNode writer = nodes.start("writer");
            GossipNode holder = nodes.start("holder");
            List<Topic<String, String>> topics = IntStream.range(0, topicCount)
                    .mapToObj(number -> writer.topic(spec(number)))
                    .toList();
            IntStream.range(0, topicCount)
                    .forEach(number -> holder.topic(spec(number).durable()));
            Flux<?> writes = Flux.interval(Duration.ofSeconds(1).dividedBy(HOLDER_RATE))
                    .onBackpressureDrop()
                    .concatMap(writerOf(topics)::apply);
            return run(
                    "A holder that no confirmation waits for, " + count(topicCount, "topic"),
                    ProcessHandle.current(),
                    writes);
        }
    }

    private Row ofRedis(int callers) throws IOException {
        int port = Ports.free();
        try (DurableNodes files = new DurableNodes();
                RedisClient client = RedisClient.create(RedisURI.create("127.0.0.1", port))) {
            Process server = new ProcessBuilder(
                            "redis-server",
                            "--port",
                            "" + port,
                            "--bind",
                            "127.0.0.1",
                            "--save",
                            "",
                            "--appendonly",
                            "yes",
                            "--appendfsync",
                            "always")
                    .directory(files.directory().toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                RedisAsyncCommands<String, String> redis = Mono.fromCallable(
                                () -> client.connect().async())
                        .retryWhen(Retry.fixedDelay(100, Duration.ofMillis(100))
                                .scheduler(Schedulers.boundedElastic())
                                .filter(RedisConnectionException.class::isInstance))
                        .blockOptional(LIMIT)
                        .orElseThrow();
                return run(
                        count(callers, "caller") + ", Redis",
                        server.toHandle(),
                        calls(callers, write -> Mono.fromCompletionStage(redis.set(key(write), VALUE))));
            } finally {
                server.destroyForcibly().onExit().join();
            }
        }
    }

    private static Flux<?> calls(int callers, LongFunction<Mono<?>> write) {
        AtomicLong writes = new AtomicLong();
        return Flux.range(0, callers)
                .flatMap(
                        caller -> Mono.defer(() -> write.apply(writes.getAndIncrement()))
                                .repeat(),
                        callers);
    }

    private Row run(String load, ProcessHandle storing, Flux<?> writes) throws IOException {
        writes.take(time).blockLast(LIMIT);
        long before = bytesToDisk(storing);
        double count = writes.take(time).count().blockOptional(LIMIT).orElseThrow();
        return new Row(load, count * 1_000 / time.toMillis(), (bytesToDisk(storing) - before) / count);
    }

    private static long bytesToDisk(ProcessHandle process) throws IOException {
        String counter = "write_bytes: ";
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/io")).stream()
                .filter(line -> line.startsWith(counter))
                .mapToLong(line -> Long.parseLong(line.substring(counter.length())))
                .sum();
    }

    /** Formats the rates and bytes of writes that wait for the disk. */
    public static String table(List<Row> rows) {
        Table table = new Table("Durable writes of 80 B", "Writes a second", "Bytes to disk per write");
        rows.forEach(row -> table.row(
                row.load(),
                NumberText.count(Math.round(row.writesPerSecond())),
                NumberText.count(Math.round(row.bytesPerWrite()))));
        return table.toString();
    }
}
