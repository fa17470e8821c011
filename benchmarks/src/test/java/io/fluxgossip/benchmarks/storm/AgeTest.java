package io.fluxgossip.benchmarks.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.benchmarks.storm.AgeingCluster.Cost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the costs of a cluster level off. Half of each run takes more than the day for which senders are kept.
 */
@Tag("virtual-time")
class AgeTest {

    private final Path directory;

    AgeTest(@TempDir Path directory) {
        this.directory = directory;
    }

    /** Simulates more than two days, which takes a slow core longer than the usual limit for a test that hangs. */
    @Test
    @Tag("slow")
    @Timeout(600)
    void costsAfter120ReplacementsAreThoseAfter60() throws IOException {
        assertLevelsOff(120, Duration.ofMinutes(27));
    }

    @Test
    @Tag("long")
    @EnabledIfSystemProperty(named = "gossip.thorough", matches = "true")
    void costsAfter1000ReplacementsAreThoseAfter500() throws IOException {
        assertLevelsOff(1_000, Duration.ofMinutes(4));
    }

    /** Such a node remembers up to 16,384 departed ones, so that their old writes cannot return. */
    @Test
    @Tag("long")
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

    private void assertLevelsOff(int replacements, Duration pause) throws IOException {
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
