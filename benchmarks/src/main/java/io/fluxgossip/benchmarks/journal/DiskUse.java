package io.fluxgossip.benchmarks.journal;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.AwaitedStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * The largest size of a journal's file, and the bytes written to it, for steady writes in virtual time.
 *
 * @param writtenPerByte bytes that the process has written for each byte of keys and values; NaN except on Linux
 */
record DiskUse(double fileMegabytes, double writtenPerByte) {

    private static final int KEY_BYTES = 16;
    private static final Path COUNTERS = Path.of("/proc/self/io");

    /** Fills a topic that is synced each second, and then overwrites random keys. */
    static DiskUse measure(int keys, int entryBytes, int writesPerSecond, int seconds) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        try (DurableNodes files = new DurableNodes();
                SimulatedCluster cluster =
                        SimulatedCluster.of(1, 1, node -> node.storage(AwaitedStorage.of(files.storageOf("n1"))))) {
            Topic<String, byte[]> topic = cluster.node("n1")
                    .topic(TopicSpec.of("t", Codec.utf8(), Codec.bytes()).durable(DurableNodes.BATCHED));
            IntConsumer write = key -> {
                byte[] value = new byte[entryBytes - KEY_BYTES];
                random.nextBytes(value);
                topic.put("key " + (100_000_000_000L + key), value).subscribe();
            };
            IntStream.range(0, keys).forEach(write);
            cluster.advance(Duration.ofSeconds(2));
            double before = writtenBytes();
            long largest = 0;
            for (int second = 0; second < seconds; second++) {
                random.ints(writesPerSecond, 0, keys).forEach(write);
                cluster.advance(Duration.ofSeconds(1));
                largest = Math.max(largest, files.fileBytes("n1"));
            }
            return new DiskUse(largest / 1e6, (writtenBytes() - before) / entryBytes / writesPerSecond / seconds);
        }
    }

    private static double writtenBytes() throws IOException {
        List<String> lines = Files.isReadable(COUNTERS) ? Files.readAllLines(COUNTERS) : List.of();
        return lines.stream()
                .filter(line -> line.startsWith("wchar:"))
                .mapToDouble(line -> Double.parseDouble(line.substring("wchar:".length())))
                .findFirst()
                .orElse(Double.NaN);
    }
}
