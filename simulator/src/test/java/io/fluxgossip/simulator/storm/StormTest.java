package io.fluxgossip.simulator.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.simulator.Invariants;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.storm.StormSeeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random runs hold every invariant, and the same seed gives the same run. */
class StormTest {

    private static final int SEEDS = SampleSize.of(200, 1_000);

    @Test
    @Tag("storm")
    void invariantsHoldUnderFaultsAndReplicasConvergeAfterwards() {
        List<?> checks = Stream.concat(Stream.of(Invariants.Check.values()), Stream.of(CoreStorm.Check.values()))
                .toList();
        StormSeeds.each("storm", SEEDS, checks, new CoreStorm(StormSeeds.trace())::run);
    }

    @Test
    @Tag("long")
    void theSameSeedGivesTheSameTraceInTwoJvms() throws Exception {
        assertThat(traceInAnotherJvm()).isEqualTo(trace()).isEqualTo(traceInAnotherJvm());
    }

    private static String trace() {
        StringBuilder hashes = new StringBuilder();
        for (long seed = 1; seed <= 8; seed++) {
            hashes.append(Long.toHexString(new CoreStorm().run(seed))).append('\n');
        }
        return hashes.toString();
    }

    /** Prints the traces of eight seeds. */
    public static void main(String[] unused) {
        System.out.print(trace());
    }

    private static String traceInAnotherJvm() throws IOException, InterruptedException {
        Process other = ChildJvm.of(StormTest.class, List.of())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String trace = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(other.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return trace;
    }
}
