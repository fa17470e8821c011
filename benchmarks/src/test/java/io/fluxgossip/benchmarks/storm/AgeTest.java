package io.fluxgossip.benchmarks.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.benchmarks.storm.AgeingCluster.Cost;
import io.fluxgossip.storm.SampleSize;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the costs of a cluster level off. Half of each run takes more than the day for which senders are kept.
 */
@Tag("long")
@Tag("virtual-time")
class AgeTest {

    private final Path directory;

    AgeTest(@TempDir Path directory) {
        this.directory = directory;
    }

    /** Such a node remembers up to 16,384 departed ones, so that their old writes cannot return. */
    @Test
    @EnabledIfSystemProperty(named = "gossip.thorough", matches = "true")
    void nodeThatIsNeverRestartedGrowsByLessThan3KilobytesForEachNodeThatDeparts() throws IOException {
        try (AgeingCluster cluster = new AgeingCluster(directory, Duration.ofMinutes(4), Integer.MAX_VALUE)) {
            Map<Cost, Double> halfway = cluster.costsAfter(500);
            Map<Cost, Double> old = cluster.costsAfter(1_000);

            System.out.println("after 500 replacements: " + halfway + "; after 1,000: " + old);
            // An instance and an observer depart in each replacement.
            assertThat(old.get(Cost.HEAP)).isLessThan(halfway.getOrDefault(Cost.HEAP, 0.0) + 2 * 500 * 3_000);
        }
    }

    @Test
    void costsAfterAllReplacementsAreThoseAfterHalfOfThem() throws IOException {
        int replacements = SampleSize.of(120, 1_000);
        Duration pause = Duration.ofMinutes(SampleSize.of(27, 4));
        try (AgeingCluster cluster = new AgeingCluster(directory, pause, 20)) {
            Map<Cost, Double> young = cluster.costsAfter(6);
            Map<Cost, Double> halfway = cluster.costsAfter(replacements / 2);
            Map<Cost, Double> old = cluster.costsAfter(replacements);

            old.forEach((cost, value) -> System.out.printf(
                    Locale.ROOT,
                    "%s after %d replacements: %.0f; %.2f times that after half of them,"
                            + " %.2f times that of a new cluster%n",
                    cost,
                    replacements,
                    value,
                    value / halfway.getOrDefault(cost, 0.0),
                    value / young.getOrDefault(cost, 0.0)));
            assertThat(old)
                    .allSatisfy((cost, value) -> assertThat(value)
                            .as(cost.name())
                            .isLessThanOrEqualTo(limitOf(cost, halfway.getOrDefault(cost, 0.0), replacements / 2)));
        }
    }

    /** New nodes inherit the departed writers of each topic, up to a limit that these runs do not reach. */
    private static double limitOf(Cost cost, double earlier, int replacements) {
        return switch (cost) {
            case HEAP -> 1.02 * earlier + 4_000 * replacements;
            case BYTES_OF_JOIN -> 1.02 * earlier + 300 * replacements;
            default -> 1.1 * earlier;
        };
    }
}
