package io.fluxgossip.examples;

import static io.fluxgossip.examples.FeatureFlags.FLAGS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Held;
import io.fluxgossip.Topic;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** Shows how a user tests code that is built on topics: with a simulated cluster, faults and virtual time. */
class FeatureFlagsTest {

    @Test
    void thePageAboutTestingShowsTheCodeThatCompiles() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/fluxgossip/examples/FeatureFlagsTest.java"));
        String page = Files.readString(Path.of("../docs/testing.md"));
        String fromCluster = page.substring(page.indexOf("try (SimulatedCluster cluster"));
        String shown = fromCluster.substring(0, fromCluster.indexOf("```"));
        assertThat(withoutSpacing(source)).contains(withoutSpacing(shown));
    }

    @Test
    void aFlagSurvivesAPartitionAndARestart() {
        try (SimulatedCluster cluster = SimulatedCluster.of(5, 42)) {
            List<Topic<String, Boolean>> flags = cluster.topics(FLAGS);
            cluster.latency(Duration.ofMillis(5), Duration.ofMillis(50)).loss(0.1);
            cluster.partition("n4", "n5");
            flags.get(0).put("dark-mode", true).block();
            cluster.heal();
            cluster.runUntilConverged();
            assertThat(flags.get(4).get("dark-mode")).isTrue();

            cluster.crash("n1");
            Topic<String, Boolean> restarted = cluster.restart("n1").topic(FLAGS);
            cluster.runUntil(() -> restarted.containsKey("dark-mode"));
        }
    }

    private static String withoutSpacing(String code) {
        return code.replaceAll("\\s+", "");
    }

    @Test
    void flagChangeReachesOtherInstanceAfterPartitionHeals() {
        try (SimulatedCluster cluster = SimulatedCluster.of(5, 42)) {
            List<FeatureFlags> flags = cluster.topics(FeatureFlags.FLAGS).stream()
                    .map(FeatureFlags::new)
                    .toList();
            cluster.latency(Duration.ofMillis(5), Duration.ofMillis(50)).loss(0.1);

            StepVerifier.create(flags.get(4).flag("dark-mode", false))
                    .then(() -> cluster.advance(Duration.ofSeconds(1)))
                    .expectNext(false)
                    .then(() -> flags.get(0).set("dark-mode", true).block())
                    .then(cluster::runUntilConverged)
                    .expectNext(true)
                    .then(() -> cluster.partition("n4", "n5"))
                    .then(() -> flags.get(0).set("dark-mode", false).block())
                    .then(() -> cluster.advance(Duration.ofMinutes(1)))
                    .then(cluster::heal)
                    .then(cluster::runUntilConverged)
                    .expectNext(false)
                    .thenCancel()
                    .verify(Duration.ofSeconds(30));
        }
    }

    @Test
    void rolloutWaitsForAllMembersAndNamesMissingOnes() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 42)) {
            FeatureFlags flags =
                    new FeatureFlags(cluster.topics(FeatureFlags.FLAGS).get(0));
            cluster.runUntilConverged();
            CompletableFuture<@Nullable Held> all =
                    flags.rollOut("dark-mode", true, Duration.ofSeconds(2)).toFuture();
            cluster.advance(Duration.ofSeconds(2));
            assertThat(all.join().by()).containsExactlyInAnyOrder("n1", "n2", "n3");
            cluster.partition("n3");
            CompletableFuture<@Nullable Held> some =
                    flags.rollOut("dark-mode", false, Duration.ofSeconds(2)).toFuture();
            cluster.advance(Duration.ofSeconds(2));
            assertThatThrownBy(some::join)
                    .hasMessageContaining("not held by all members")
                    .hasMessageContaining("n3=");
        }
    }

    @Test
    void aFlagHasItsDefaultUntilItIsSetAndAgainWhenItIsReset() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 42)) {
            FeatureFlags here = new FeatureFlags(cluster.node("n1").topic(FeatureFlags.FLAGS));
            FeatureFlags there = new FeatureFlags(cluster.node("n2").topic(FeatureFlags.FLAGS));
            List<Boolean> seen = new ArrayList<>();
            here.flag("checkout", true).subscribe(seen::add);
            cluster.advance(Duration.ofSeconds(1));
            there.set("checkout", false).block();
            cluster.advance(Duration.ofSeconds(1));
            there.set("dark-mode", true).block();
            cluster.advance(Duration.ofSeconds(1));
            there.reset("checkout").block();
            cluster.advance(Duration.ofSeconds(1));
            assertThat(seen).containsExactly(true, false, true);
        }
    }

    @Test
    void aServiceThatIsStartedAgainHasItsFlagsBack() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 42)) {
            new FeatureFlags(cluster.topics(FeatureFlags.FLAGS).get(0))
                    .set("dark-mode", true)
                    .block();
            cluster.runUntilConverged();
            cluster.crash("n3");
            cluster.advance(Duration.ofMinutes(1));

            FeatureFlags again = new FeatureFlags(cluster.restart("n3").topic(FeatureFlags.FLAGS));
            cluster.runUntilConverged();
            List<Boolean> seen = new ArrayList<>();
            again.flag("dark-mode", false).subscribe(seen::add);
            cluster.advance(Duration.ofSeconds(1));
            assertThat(seen).containsExactly(true);
        }
    }
}
