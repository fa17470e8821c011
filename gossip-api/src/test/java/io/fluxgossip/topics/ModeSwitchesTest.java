package io.fluxgossip.topics;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** The later of a local switch and a switch of the cluster applies, and a reset returns to the spec. */
class ModeSwitchesTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final Mode OF_CLUSTER = Mode.async(ofSeconds(5));
    private static final Mode OWN = Mode.async(ofSeconds(7));

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 7);

    private final Topic<String, String> first = cluster.topics(SPEC).get(0);

    @BeforeEach
    void switchTheCluster() {
        first.switchTo(OF_CLUSTER, Scope.CLUSTER).block();
        cluster.advance(ofMinutes(1));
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

    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    void topicOfANewNodeHasTheSwitchWhenItIsReady(int oneWayMillis) {
        cluster.latency(ofMillis(oneWayMillis));
        for (int number = 0; number < 10; number++) {
            Topic<String, String> topic = cluster.add("new" + number).topic(SPEC);
            assertThat(modeWhenReady(topic)).isEqualTo(OF_CLUSTER);
        }
    }

    private Mode modeWhenReady(Topic<String, String> topic) {
        return Objects.requireNonNull(cluster.await(topic.ready().then(Mono.fromSupplier(topic::mode))));
    }

    @Test
    void topicThatIsOpenedDuringAPartitionHasTheSwitchWhenItIsReady() {
        TopicSpec<String, String> other = TopicSpec.of("other", Codec.utf8(), Codec.utf8());
        cluster.partition("n3");
        cluster.advance(ofSeconds(30));
        cluster.node("n1").topic(other).switchTo(OF_CLUSTER, Scope.CLUSTER).block();
        Topic<String, String> topic = cluster.node("n3").topic(other);

        cluster.heal();

        assertThat(modeWhenReady(topic)).isEqualTo(OF_CLUSTER);
    }

    @Test
    void fetchedTopicIsReadyAtOnceOnANodeThatIsCutOff() {
        Topic<String, String> topic = cluster.topics(TopicSpec.of("other", Codec.utf8(), Codec.utf8()))
                .get(2);
        cluster.advance(ofSeconds(20));
        cluster.partition("n3");
        cluster.advance(ofSeconds(10));

        assertThat(cluster.runUntil(topic.ready().toFuture()::isDone)).isLessThanOrEqualTo(ofMillis(10));
    }

    @Test
    void topicThatIsOpenedAgainKeepsItsSwitch() {
        cluster.topics(SPEC).forEach(topic -> cluster.runUntil(topic.leave().toFuture()::isDone));

        assertThat(modeWhenReady(cluster.node("n1").topic(SPEC))).isEqualTo(OF_CLUSTER);
    }

    @Test
    @Tag("slow")
    void switchOfMoreThanTenThousandTopicsIsRefusedAndChangesNothing() {
        try (SimulatedCluster alone = SimulatedCluster.of(1, 1)) {
            for (int number = 0; number < 10_000; number++) {
                Topic<String, String> room =
                        alone.node("n1").topic(TopicSpec.of("room/" + number, Codec.utf8(), Codec.utf8()));
                room.switchTo(OF_CLUSTER, Scope.CLUSTER).block();
                alone.runUntil(room.leave().toFuture()::isDone);
            }
            Topic<String, String> topic = alone.node("n1").topic(SPEC);

            for (Mono<Mode> call : List.of(topic.switchTo(OF_CLUSTER, Scope.CLUSTER), topic.resetMode(Scope.CLUSTER))) {
                assertThatThrownBy(call::block)
                        .isInstanceOf(WriteRefusedException.class)
                        .hasMessageContainingAll("$modes", "10000");
            }
            assertThat(topic.switchTo(OWN, Scope.LOCAL).block()).isEqualTo(Mode.sync());
        }
    }
}
