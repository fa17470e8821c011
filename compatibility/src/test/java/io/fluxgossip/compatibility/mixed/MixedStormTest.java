package io.fluxgossip.compatibility.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.compatibility.Baseline;
import io.fluxgossip.compatibility.Build;
import io.fluxgossip.compatibility.NeedsBaselines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Nodes of all baselines and of this build form one cluster, through losses, partitions, crashes, and restarts with
 * another version. {@code -Dgossip.seeds=1000} runs more seeds, {@code -Dgossip.seed=7} one.
 */
@NeedsBaselines
class MixedStormTest {

    private static final long SEEDS = Long.getLong("gossip.seeds", 60);
    private static final int LANES = Runtime.getRuntime().availableProcessors();

    @Test
    void nodesOfAllVersionsEndEqual() {
        Long single = Long.getLong("gossip.seed");
        if (single != null) {
            assertThat(violations(LongStream.of(single))).isEmpty();
            return;
        }
        assertThat(IntStream.range(0, LANES)
                        .parallel()
                        .mapToObj(lane -> violations(LongStream.range(0, SEEDS).filter(seed -> seed % LANES == lane)))
                        .flatMap(List::stream))
                .isEmpty();
    }

    /** Runs the seeds one after the other, with classes of their own. */
    private static List<String> violations(LongStream seeds) {
        List<VersionLoader> baselines = Baseline.all().stream()
                .map(baseline ->
                        new VersionLoader(baseline.file("gossip-api.jar"), baseline.file("gossip-rsocket.jar")))
                .toList();
        try (VersionLoader today = new VersionLoader(Build.jar("gossip-api"), Build.jar("gossip-rsocket"))) {
            List<String> violations = seeds.mapToObj(seed -> new MixedStorm(seed, baselines, today).run())
                    .flatMap(List::stream)
                    .toList();
            for (VersionLoader baseline : baselines) {
                baseline.close();
            }
            return violations;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
