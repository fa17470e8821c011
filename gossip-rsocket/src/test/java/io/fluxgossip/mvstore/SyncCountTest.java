package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.storage.Storage;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keeping the file small costs few syncs besides those that a topic's {@link Fsync} asks for. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class SyncCountTest implements RecordingFiles.Listener {

    private static final int SECONDS = SampleSize.of(30, 60);

    private int syncs;

    @TempDir
    private Path folder = Path.of("replaced");

    @Override
    public void beforeWrite(RecordingFiles.Write write) {}

    @Override
    public void onDisk(Path file) {
        syncs++;
    }

    @ParameterizedTest
    @CsvSource({"5000, 100, 2000, 60", "10, 20000, 50, 60", "20, 50000, 5, 60", "10, 100, 1000, 2", "1000, 70, 1, 2"})
    void neverSyncsLessThanOnceASecond(int keys, int bytes, int perSecond, int maxSyncs) {
        assertThat(syncsInAMinute(Fsync.never(), keys, bytes, perSecond)).isLessThanOrEqualTo(maxSyncs);
    }

    @ParameterizedTest
    @CsvSource({"5000, 100, 2000, 90", "10, 20000, 50, 95", "20, 50000, 5, 95", "200, 50000, 20, 170", "1000, 70, 1, 62"
    })
    void defaultSettingSyncsLittleMoreThanOnceASecond(int keys, int bytes, int perSecond, int maxSyncs) {
        assertThat(syncsInAMinute(Fsync.every(Duration.ofSeconds(1)), keys, bytes, perSecond))
                .isBetween(60, maxSyncs);
    }

    private int syncsInAMinute(Fsync fsync, int keys, int bytes, int perSecond) {
        SplittableRandom random = new SplittableRandom(1);
        Storage storage = new InlineStorage(RecordingFiles.in(folder, this));
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1, node -> node.storage(storage))) {
            Topic<String, byte[]> topic = cluster.node("n1")
                    .topic(TopicSpec.of("t", Codec.utf8(), Codec.bytes()).durable(fsync));
            cluster.advance(Duration.ofSeconds(2));
            syncs = 0;
            for (int second = 0; second < SECONDS; second++) {
                for (int i = 0; i < perSecond; i++) {
                    byte[] value = new byte[bytes];
                    random.nextBytes(value);
                    topic.put("key-" + random.nextInt(keys), value).subscribe();
                }
                cluster.advance(Duration.ofSeconds(1));
            }
            System.out.println(
                    fsync + ", " + keys + " keys of " + bytes + " bytes: " + syncs + " syncs in " + SECONDS + " s");
            return syncs * 60 / SECONDS;
        }
    }
}
