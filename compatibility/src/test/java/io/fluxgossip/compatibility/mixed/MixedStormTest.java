package io.fluxgossip.compatibility.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.compatibility.NeedsRelease;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.storm.StormSeeds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Storms over real frames, in which nodes of the release and of this build form one cluster. */
@NeedsRelease
@Tag("mixed")
class MixedStormTest {

    /** The classes of both versions. A loader counts the generations of its nodes, so each thread has its own. */
    private record Versions(VersionLoader release, VersionLoader today) {
        static Versions load() {
            return new Versions(VersionLoader.ofRelease(), VersionLoader.ofThisBuild());
        }
    }

    private final Map<Thread, Versions> byThread = new ConcurrentHashMap<>();

    private Versions versions() {
        return byThread.computeIfAbsent(Thread.currentThread(), _ -> Versions.load());
    }

    @AfterEach
    void closeLoaders() throws IOException {
        for (Versions versions : byThread.values()) {
            versions.release().close();
            versions.today().close();
        }
    }

    @Test
    void nodesOfBothVersionsEndEqual() {
        StormSeeds.each(
                "storm of two versions",
                SampleSize.of(30, 60),
                List.of(MixedStorm.Check.values()),
                seed -> assertThat(new MixedStorm(
                                        seed, versions().release(), versions().today())
                                .run())
                        .isEmpty());
    }

    @Test
    void confirmationsAreTrueAmongBothVersions() {
        StormSeeds.each(
                "storm of confirmations",
                SampleSize.of(60, 120),
                List.of(ConvergedStorm.Check.values()),
                this::runConvergedStorm);
    }

    /** In this seed, the values of one owner are gone for good, and the other owner cannot be connected to. */
    @Test
    void droppedValuesOfTwoOwnersAreFetchedFromOnePeer() {
        runConvergedStorm(814);
    }

    private void runConvergedStorm(long seed) {
        assertThat(new ConvergedStorm(seed, versions().release(), versions().today()).run())
                .isEmpty();
    }
}
