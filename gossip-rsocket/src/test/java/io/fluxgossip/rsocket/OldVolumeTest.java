package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node warns when it brings a volume that is older than {@code tombstoneTtl} into a running cluster. */
class OldVolumeTest {

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("tokens", Codec.utf8(), Codec.utf8()).durable().tombstoneTtl(Duration.ofHours(2));

    @ParameterizedTest
    @CsvSource({"0, 3, true, 1", "0, 1, true, 0", "3, 0, true, 0", "0, 3, false, 0"})
    void onlyAnOldVolumeInARunningClusterIsReported(
            int hoursIdle, int hoursStopped, boolean isClusterRunning, int warnings) {
        MemoryStorage disks = new MemoryStorage(1);
        try (LogLines log = new LogLines();
                SimulatedCluster cluster = SimulatedCluster.of(2, 1, node -> node.storage(disks))) {
            cluster.topics(SPEC).get(0).put("token", "valid").subscribe();
            cluster.advance(Duration.ofHours(hoursIdle).plusSeconds(5));
            cluster.crash("n2");
            if (!isClusterRunning) {
                cluster.crash("n1");
            }
            cluster.advance(Duration.ofHours(hoursStopped));

            Topic<String, String> restored = cluster.restart("n2").topic(SPEC);
            cluster.advance(Duration.ofMinutes(1));

            assertThat(log.count("n2", "tombstoneTtl", "tokens")).isEqualTo(warnings);
            assertThat(restored.get("token")).isEqualTo("valid");
        }
    }
}
