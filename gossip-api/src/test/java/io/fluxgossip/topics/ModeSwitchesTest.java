package io.fluxgossip.topics;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The later of a local switch and a switch of the cluster applies, and a reset returns to the spec. */
class ModeSwitchesTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final Mode OF_CLUSTER = Mode.async(ofSeconds(5));
    private static final Mode OWN = Mode.async(ofSeconds(7));

    private final SimulatedCluster cluster = SimulatedCluster.of(3, 7);
    private final Topic<String, String> first = cluster.topics(SPEC).get(0);

    @BeforeEach
    void switchTheCluster() {
        first.switchTo(OF_CLUSTER, Scope.CLUSTER).block();
        cluster.advance(ofMinutes(1));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Topic<String, String> redeploy(String name, TopicSpec<String, String> spec) {
        cluster.crash(name);
        return cluster.restart(name).topic(spec);
    }

    @Test
    void onlyALaterSwitchOfTheClusterEndsALocalOne() {
        Topic<String, String> restarted = redeploy("n3", SPEC);
        restarted.switchTo(OWN, Scope.LOCAL).block();
        cluster.advance(ofMinutes(1));
        assertThat(restarted.mode()).isEqualTo(OWN);

        first.switchTo(OF_CLUSTER, Scope.CLUSTER).block();
        cluster.advance(ofMinutes(1));
        assertThat(restarted.mode()).isEqualTo(OF_CLUSTER);
    }

    @Test
    void afterAResetOfTheClusterEachNodeFollowsItsOwnSpec() {
        Topic<String, String> before = redeploy("n2", SPEC.mode(OWN));
        cluster.advance(ofMinutes(1));
        assertThat(before.mode()).isEqualTo(OF_CLUSTER);

        assertThat(first.resetMode(Scope.CLUSTER).block()).isEqualTo(OF_CLUSTER);
        Topic<String, String> after = redeploy("n3", SPEC.mode(OWN));
        cluster.advance(ofMinutes(1));
        assertThat(List.of(first.mode(), before.mode(), after.mode())).containsExactly(Mode.sync(), OWN, OWN);
    }

    @Test
    void localResetDoesNotAffectOtherNodes() {
        first.resetMode(Scope.LOCAL).block();
        cluster.advance(ofMinutes(1));
        assertThat(cluster.topics(SPEC)).extracting(Topic::mode).containsExactly(Mode.sync(), OF_CLUSTER, OF_CLUSTER);
    }

    @Test
    void deletesOutlastAWindowThatIsLongerThanTheirTtl() {
        TopicSpec<String, String> spec = TestNodes.SPEC
                .mode(Mode.sync(Duration.ofSeconds(30)).repairEvery(Duration.ofMinutes(10)))
                .tombstoneTtl(Duration.ofSeconds(10));
        try (SimulatedCluster three = SimulatedCluster.of(3, 1)) {
            List<Topic<String, String>> copies = three.topics(spec);
            copies.get(0).put("k", "v").block();
            three.runUntilConverged();

            copies.get(1).remove("k").block();
            three.advance(Duration.ofSeconds(31));

            assertThat(copies).extracting(Topic::size).containsOnly(0);
        }
    }
}
