package io.fluxgossip.compatibility.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.compatibility.Baseline;
import io.fluxgossip.compatibility.NeedsBaselines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Storms over real frames, in which nodes of all baselines and of this build form one cluster. {@code
 * -Dgossip.seeds=1000} runs more seeds, {@code -Dgossip.seed=7} one.
 */
class MixedStormTest {

    private static final int LANES = Runtime.getRuntime().availableProcessors();
    private static final boolean IS_THOROUGH = Boolean.getBoolean("gossip.thorough");

    /** Runs one seed, and returns the violations. */
    private interface Storm {
        List<String> run(long seed, List<VersionLoader> baselines, VersionLoader today);
    }

    @Test
    @NeedsBaselines
    @Tag("mixed")
    void nodesOfAllVersionsEndEqual() {
        check(
                IS_THOROUGH ? 60 : 30,
                Baseline.inMixedClusters(),
                (seed, baselines, today) -> new MixedStorm(seed, baselines, today).run());
    }

    @Test
    @NeedsBaselines
    @Tag("mixed")
    void confirmationsAreTrueAmongAllVersions() {
        check(
                IS_THOROUGH ? 120 : 60,
                Baseline.inMixedClusters(),
                (seed, baselines, today) -> new ConvergedStorm(seed, baselines, today).run());
    }

    @Test
    @Tag("long")
    void confirmationsAreTrueAmongNodesOfThisBuild() {
        check(4, List.of(), (seed, baselines, today) -> new ConvergedStorm(seed, baselines, today).run());
    }

    /** In this seed, the values of one owner are gone for good, and the other owner cannot be connected to. */
    @Test
    @NeedsBaselines
    @Tag("mixed")
    void droppedValuesOfTwoOwnersAreFetchedFromOnePeer() {
        Storm storm = (seed, baselines, today) -> new ConvergedStorm(seed, baselines, today).run();
        // The seed chooses versions from this list, so another list would give another run.
        List<Baseline> firstFour = Baseline.all().subList(0, 4);
        assertThat(violations(LongStream.of(814), firstFour, storm)).isEmpty();
    }

    private static void check(long inBuilds, List<Baseline> baselines, Storm storm) {
        Long single = Long.getLong("gossip.seed");
        long first = single == null ? 0 : single;
        long end = single == null ? Long.getLong("gossip.seeds", inBuilds) : single + 1;
        assertThat(IntStream.range(0, LANES)
                        .parallel()
                        .mapToObj(lane -> violations(
                                LongStream.range(first, end).filter(seed -> seed % LANES == lane), baselines, storm))
                        .flatMap(List::stream)
                        .toList())
                .isEmpty();
    }

    /** Runs the seeds one after the other, with classes of their own. */
    private static List<String> violations(LongStream seeds, List<Baseline> versions, Storm storm) {
        List<VersionLoader> baselines = versions.stream().map(VersionLoader::of).toList();
        try (VersionLoader today = VersionLoader.ofThisBuild()) {
            List<String> violations = seeds.mapToObj(seed -> reported(seed, storm.run(seed, baselines, today)))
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

    /** Shows the progress of a long run, and its violations at once. */
    private static List<String> reported(long seed, List<String> violations) {
        violations.forEach(System.err::println);
        if (seed % 500 == 499) {
            System.err.println("seed " + seed + " is done");
        }
        return violations;
    }
}
