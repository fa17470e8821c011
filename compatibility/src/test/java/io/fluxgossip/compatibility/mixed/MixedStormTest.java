package io.fluxgossip.compatibility.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.compatibility.NeedsRelease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Storms over real frames, in which nodes of the release and of this build form one cluster. {@code
 * -Dgossip.seeds=1000} runs more seeds, {@code -Dgossip.seed=7} one.
 */
@NeedsRelease
@Tag("mixed")
class MixedStormTest {

    private static final int LANES = Runtime.getRuntime().availableProcessors();
    private static final boolean IS_THOROUGH = Boolean.getBoolean("gossip.thorough");

    /** Runs one seed, and returns the violations. */
    private interface Storm {
        List<String> run(long seed, VersionLoader release, VersionLoader today);
    }

    @Test
    void nodesOfBothVersionsEndEqual() {
        check(IS_THOROUGH ? 60 : 30, (seed, release, today) -> new MixedStorm(seed, release, today).run());
    }

    @Test
    void confirmationsAreTrueAmongBothVersions() {
        check(IS_THOROUGH ? 120 : 60, MixedStormTest::runConvergedStorm);
    }

    /** In this seed, the values of one owner are gone for good, and the other owner cannot be connected to. */
    @Test
    void droppedValuesOfTwoOwnersAreFetchedFromOnePeer() {
        assertThat(violations(LongStream.of(814), MixedStormTest::runConvergedStorm))
                .isEmpty();
    }

    private static List<String> runConvergedStorm(long seed, VersionLoader release, VersionLoader today) {
        return new ConvergedStorm(seed, release, today).run();
    }

    private static void check(long inBuilds, Storm storm) {
        Long single = Long.getLong("gossip.seed");
        long first = single == null ? 0 : single;
        long end = single == null ? Long.getLong("gossip.seeds", inBuilds) : single + 1;
        assertThat(IntStream.range(0, LANES)
                        .parallel()
                        .mapToObj(lane ->
                                violations(LongStream.range(first, end).filter(seed -> seed % LANES == lane), storm))
                        .flatMap(List::stream)
                        .toList())
                .isEmpty();
    }

    /** Runs the seeds one after the other, with classes of their own. */
    private static List<String> violations(LongStream seeds, Storm storm) {
        try (VersionLoader release = VersionLoader.ofRelease();
                VersionLoader today = VersionLoader.ofThisBuild()) {
            return seeds.mapToObj(seed -> reported(seed, storm.run(seed, release, today)))
                    .flatMap(List::stream)
                    .toList();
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
