package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Health;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.storage.Storage;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file stays near the size of its data, and a node gets out of a disk that it has filled. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class FileSizeTest implements RecordingFiles.Listener {

    private static final TopicSpec<String, byte[]> SPEC =
            TopicSpec.of("t", Codec.utf8(), Codec.bytes()).durable(Fsync.every(Duration.ofSeconds(1)));

    private final SplittableRandom random = new SplittableRandom(1);
    private long volume = Long.MAX_VALUE;
    private long largest;
    private long written;
    private int syncs;

    @TempDir
    private Path folder = Path.of("replaced");

    @Override
    public void beforeWrite(RecordingFiles.Write write) throws IOException {
        long end = write.position() + write.bytes().remaining();
        if (end > volume) {
            throw new IOException("No space left on device");
        }
        largest = Math.max(largest, end);
        written += write.bytes().remaining();
    }

    @Override
    public void onDisk(Path file) {
        syncs++;
    }

    private SimulatedCluster start() {
        Storage storage = new InlineStorage(RecordingFiles.in(folder, this));
        return SimulatedCluster.of(1, 1, node -> node.storage(storage));
    }

    private void put(Topic<String, byte[]> topic, int key, int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        topic.put("key-" + key, value).subscribe();
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1000, 70, 1, 4000, 12000, true",
        "1, 1000, 70, 1, 2700, 8000, false",
        "1, 10000, 1500, 200, 80, 150, true",
        "1, 10000, 1500, 200, 80, 150, false",
        "1, 3000, 1500, 1, 1700, 5000, true",
        "40, 10, 1000, 40, 50, 150, true",
        "1, 20, 50000, 5, 35, 100, true"
    })
    void fileTakesAboutThreeTimesItsDataPlusThreeMegabytes(
            int topicCount, int keys, int bytes, int perSecond, int seconds, int thoroughSeconds, boolean isForced) {
        try (SimulatedCluster cluster = start()) {
            List<Topic<String, byte[]>> topics = IntStream.range(0, topicCount)
                    .mapToObj(i -> cluster.node("n1")
                            .topic(TopicSpec.of("t" + i, Codec.utf8(), Codec.bytes())
                                    .durable(isForced ? Fsync.every(Duration.ofSeconds(1)) : Fsync.never())))
                    .toList();
            topics.forEach(topic -> IntStream.range(0, keys).forEach(key -> put(topic, key, bytes)));
            for (int second = 0; second < SampleSize.of(seconds, thoroughSeconds); second++) {
                for (int i = 0; i < perSecond; i++) {
                    put(topics.get(i % topicCount), random.nextInt(keys), bytes);
                }
                cluster.advance(Duration.ofSeconds(1));
            }
        }

        long limit = 3L * topicCount * keys * (bytes + 30) + (3 << 20);
        assertThat(written).as("bytes written, so that space had to be reused").isGreaterThan(limit);
        assertThat(largest).isLessThan(limit);
    }

    @Test
    void fileFitsTheRecommendedVolumeIfEachWriteIsSynced() {
        try (SimulatedCluster cluster = start()) {
            Topic<String, byte[]> topic = cluster.node("n1").topic(SPEC.durable());
            for (int i = 0; i < SampleSize.of(4_000, 8_000); i++) {
                put(topic, i % 2_000, 1_000);
                cluster.advance(Duration.ofMillis(10));
            }
        }

        long limit = 4L * 2_000 * 1_030 + 10_000_000;
        assertThat(written).as("bytes written, so that space had to be reused").isGreaterThan(limit);
        assertThat(largest).isLessThan(limit);
    }

    @Test
    void rewritesOfManySmallTopicsForceTheFileAboutTwiceForEachWrite() {
        try (SimulatedCluster cluster = start()) {
            List<Topic<String, byte[]>> topics = IntStream.range(0, 200)
                    .mapToObj(i -> cluster.node("n1")
                            .topic(TopicSpec.of("t" + i, Codec.utf8(), Codec.bytes())
                                    .durable()))
                    .toList();
            for (int i = 0; i < 1_000; i++) {
                put(topics.get(i % topics.size()), 1, 10_000);
                cluster.advance(Duration.ofMillis(100));
            }
        }

        assertThat(syncs).isLessThan(2_500);
    }

    @Test
    void manyExpiriesDoNotMakeEachWriteRewriteTheJournal() {
        try (SimulatedCluster cluster = start()) {
            Topic<String, byte[]> topic = cluster.node("n1").topic(SPEC);
            for (int i = 0; i < 100_000; i++) {
                topic.put("session-" + i, new byte[4], Put.expiring(Duration.ofSeconds(5)))
                        .subscribe();
            }
            cluster.advance(Duration.ofMinutes(2));
            written = 0;

            for (int i = 0; i < 20; i++) {
                put(topic, 1, 10);
                cluster.advance(Duration.ofSeconds(1));
            }

            assertThat(written).isLessThan(4_000_000);
        }
    }

    @Test
    void nodeKeepsItsDataOnAFullDiskAndResumesWhenItFitsAgain() {
        volume = 10 << 20;
        try (SimulatedCluster cluster = start()) {
            Topic<String, byte[]> topic = cluster.node("n1").topic(SPEC);
            for (int i = 0; i < 10_000; i++) {
                put(topic, i % 4_000, 1_000);
                cluster.advance(Duration.ofMillis(10));
            }
            assertThat(cluster.node("n1").currentHealth().state()).isEqualTo(Health.State.DEGRADED);
            cluster.crash("n1");
            Topic<String, byte[]> restored = cluster.restart("n1").topic(SPEC);
            assertThat(restored.size()).isEqualTo(4_000);

            IntStream.range(1_500, 4_000)
                    .forEach(key -> restored.remove("key-" + key).subscribe());
            cluster.advance(Duration.ofSeconds(20));

            assertThat(cluster.node("n1").currentHealth().state()).isEqualTo(Health.State.UP);
            cluster.crash("n1");
            assertThat(cluster.restart("n1").topic(SPEC).size()).isEqualTo(1_500);
        }
    }
}
