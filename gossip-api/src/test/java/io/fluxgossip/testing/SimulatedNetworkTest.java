package io.fluxgossip.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.Member;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Detection;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.testing.SimulatedCluster.Counts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The network of the test kit cuts pairs of nodes, with and without errors, and counts what each node sends. */
class SimulatedNetworkTest {

    private static final Duration MOMENT = Duration.ofMillis(10);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());

    /** Returns a settled cluster in which each node has the topic open. */
    private static SimulatedCluster settled(int nodes) {
        return settle(SimulatedCluster.of(nodes, 1));
    }

    private static SimulatedCluster settle(SimulatedCluster cluster) {
        cluster.topics(FLAGS);
        cluster.advance(Duration.ofSeconds(15));
        return cluster;
    }

    private static Topic<String, String> flags(SimulatedCluster cluster, String name) {
        return cluster.node(name).topic(FLAGS);
    }

    /** Writes a key that has the name of its writer. */
    private static void write(SimulatedCluster cluster, String name) {
        Objects.requireNonNull(flags(cluster, name).put(name, "value").block(SECOND));
    }

    private static int connections(SimulatedCluster cluster, String name) {
        return cluster.counts(name).connections();
    }

    @Test
    void cutPairLosesItsConnectionAndStillConvergesThroughAThirdNode() {
        try (SimulatedCluster cluster = settled(3)) {
            cluster.cut(List.of("n1"), List.of("n2"));
            cluster.advance(SECOND.minus(MOMENT));
            assertThat(connections(cluster, "n1")).isEqualTo(2);
            cluster.advance(Duration.ofSeconds(30));
            assertThat(List.of("n1", "n2", "n3"))
                    .map(name -> connections(cluster, name))
                    .containsExactly(1, 1, 2);
            assertThat(cluster.counts("n1").failedDials()).isPositive();
            assertThat(cluster.counts("n3").failedDials()).isZero();

            write(cluster, "n1");
            cluster.runUntilConverged();
            assertThat(cluster.node("n2").currentMembers()).hasSize(2);

            cluster.heal();
            cluster.runUntil(() -> connections(cluster, "n1") == 2);
        }
    }

    @Test
    void cutOfOneDirectionBreaksOnlyTheEndOfTheSender() {
        try (SimulatedCluster cluster = settled(2)) {
            cluster.cut("n1", "n2");
            write(cluster, "n1");
            write(cluster, "n2");
            cluster.advance(SECOND.plus(MOMENT));
            assertThat(flags(cluster, "n1").containsKey("n2")).isTrue();
            assertThat(flags(cluster, "n2").containsKey("n1")).isFalse();
            assertThat(connections(cluster, "n1")).isZero();
            assertThat(connections(cluster, "n2")).isOne();

            cluster.heal();
            cluster.advance(Duration.ofMillis(1));
            assertThat(connections(cluster, "n2"))
                    .as("the half-open end is reset")
                    .isZero();
            cluster.runUntilConverged();
        }
    }

    @Test
    void silentCutOfOneDirectionDelaysItsMessagesUntilHealing() {
        try (SimulatedCluster cluster = settled(2)) {
            long dials = cluster.counts("n1").dials() + cluster.counts("n2").dials();
            cluster.cutSilently("n1", "n2");
            write(cluster, "n1");
            write(cluster, "n2");
            cluster.advance(Duration.ofSeconds(2));
            assertThat(flags(cluster, "n1").containsKey("n2")).isTrue();
            assertThat(flags(cluster, "n2").containsKey("n1")).isFalse();

            cluster.heal();
            cluster.advance(Duration.ofMillis(1));
            assertThat(flags(cluster, "n2").containsKey("n1")).isTrue();
            cluster.advance(Duration.ofMinutes(2));
            assertThat(cluster.counts("n1").dials() + cluster.counts("n2").dials())
                    .as("the connection outlives the timeout of the healed cut")
                    .isEqualTo(dials);
        }
    }

    @Test
    void silentlyCutConnectionClosesAfterTheKeepAliveTimeout() {
        try (SimulatedCluster cluster =
                settle(SimulatedCluster.of(2, 1, node -> node.detection(Detection.patient())))) {
            cluster.cutSilently(List.of("n1"), List.of("n2"));
            assertThat(cluster.runUntil(() -> connections(cluster, "n1") == 0)).isEqualTo(Duration.ofSeconds(90));
            assertThat(connections(cluster, "n2")).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void dialTimesOutIfEitherDirectionIsSilentlyCut(boolean isOutgoing) {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            cluster.add("n2");
            cluster.cutSilently(isOutgoing ? "n2" : "n1", isOutgoing ? "n1" : "n2");
            assertThat(cluster.runUntil(() -> cluster.counts("n2").failedDials() > 0))
                    .isEqualTo(Duration.ofSeconds(10).plus(MOMENT));
            assertThat(cluster.counts("n2")).isEqualTo(new Counts(0, 0, 1, 0));
        }
    }

    @Test
    void waitingDialSucceedsAtItsNextRetransmissionAfterHealing() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            cluster.add("n2");
            cluster.cutSilently("n2", "n1");
            cluster.advance(Duration.ofSeconds(4));
            cluster.heal();
            assertThat(cluster.runUntil(() -> connections(cluster, "n2") == 1))
                    .isEqualTo(Duration.ofSeconds(3).plus(MOMENT));
            assertThat(cluster.counts("n2").failedDials()).isZero();
        }
    }

    @Test
    void waitingDialOfAClosedNodeOpensNoConnection() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            cluster.add("n2");
            cluster.cutSilently("n2", "n1");
            cluster.advance(MOMENT);
            cluster.node("n2").dispose();
            cluster.heal();
            cluster.advance(Duration.ofSeconds(10));
            assertThat(cluster.counts("n2").dials()).isZero();
        }
    }

    @Test
    void crashBehindASilentCutIsNoticedOnlyAfterHealing() {
        try (SimulatedCluster cluster = settled(2)) {
            cluster.cutSilently(List.of("n1"), List.of("n2"));
            write(cluster, "n2");
            cluster.crash("n2");
            cluster.advance(Duration.ofSeconds(2));
            assertThat(connections(cluster, "n1")).isOne();

            cluster.heal();
            cluster.advance(MOMENT);
            assertThat(connections(cluster, "n1")).isZero();
            assertThat(flags(cluster, "n1").size()).isZero();
        }
    }

    @Test
    void newPartitionKeepsEarlierCuts() {
        try (SimulatedCluster cluster = settled(3)) {
            cluster.cut(List.of("n1"), List.of("n2"));
            cluster.partition("n3");
            cluster.advance(Duration.ofSeconds(5));
            assertThat(connections(cluster, "n1")).isZero();
        }
    }

    @Test
    void invalidCutIsRefusedAndChangesNothing() {
        try (SimulatedCluster cluster = settled(2)) {
            assertThatThrownBy(() -> cluster.cut(List.of("n1"), List.of("n2", "n9")))
                    .hasMessageContaining("no node is called 'n9'");
            assertThatThrownBy(() -> cluster.cutSilently("n1", "n1")).hasMessageContaining("'n1' is on both sides");
            assertThatThrownBy(() -> cluster.counts("n9")).hasMessageContaining("no node is called 'n9'");
            write(cluster, "n1");
            assertThat(cluster.runUntilConverged()).isEqualTo(MOMENT);
        }
    }

    @Test
    void dialCountsForTheDiallerAndItsConnectionForBothNodes() {
        try (SimulatedCluster cluster = settled(2)) {
            Counts seed = cluster.counts("n1");
            Counts joiner = cluster.counts("n2");
            assertThat(seed).isEqualTo(new Counts(seed.messages(), 0, 0, 1));
            assertThat(joiner).isEqualTo(new Counts(joiner.messages(), 1, 0, 1));

            write(cluster, "n1");
            cluster.advance(Duration.ofMillis(1));
            assertThat(cluster.counts("n1").messages()).isEqualTo(seed.messages() + 1);

            cluster.crash("n2");
            assertThat(connections(cluster, "n2")).isZero();
            cluster.restart("n2", node -> node.seeds(Seeds.none()));
            assertThat(cluster.counts("n2")).isEqualTo(new Counts(0, 0, 0, 0));
        }
    }

    @Test
    void settingsOfARestartApplyToThatRunOnly() {
        try (SimulatedCluster cluster = settled(2)) {
            assertThatThrownBy(() -> cluster.restart("n2", node -> node)).hasMessageContaining("n2 is up");
            cluster.crash("n2");
            cluster.restart("n2", node -> node.tags(Map.of("version", "2")));
            cluster.advance(Duration.ofSeconds(5));
            assertThat(cluster.node("n1").currentMembers()).map(Member::tags).containsExactly(Map.of("version", "2"));

            cluster.crash("n2");
            cluster.restart("n2");
            cluster.advance(Duration.ofSeconds(5));
            assertThat(cluster.node("n1").currentMembers()).map(Member::tags).containsExactly(Map.of());
        }
    }

    @Test
    void tallyHasEachCountedMessageByKindAndSender() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            MessageTally tally = new MessageTally(message -> 7);
            cluster.hooks().onMessage(tally);
            for (int i = 0; i < 20_000; i++) {
                Objects.requireNonNull(
                        flags(cluster, "n1").put("key" + i, "value").block(SECOND));
            }
            cluster.add("n2").topic(FLAGS);
            cluster.runUntilConverged();
            write(cluster, "n2");
            cluster.advance(SECOND);

            long all = cluster.counts("n1").messages() + cluster.counts("n2").messages();
            assertThat(tally.messages(Message.class)).isEqualTo(all);
            assertThat(tally.bytes(Message.class)).isEqualTo(7 * all);
            assertThat(tally.bytesSentBy("n2"))
                    .isEqualTo(7 * cluster.counts("n2").messages());
            assertThat(List.of(
                            Message.Push.class,
                            Message.Exchange.class,
                            Message.Answer.class,
                            Message.Request.class,
                            Message.Piece.class))
                    .allSatisfy(kind -> assertThat(tally.messages(kind)).isBetween(1L, all - 1));

            tally.reset();
            assertThat(tally.messages(Message.class) + tally.bytesSentBy("n2")).isZero();
        }
    }

    @Test
    void endedProcessClosesItsConnectionsAtOnceAndSendsNothing() {
        try (SimulatedCluster cluster = settled(3)) {
            long sent = cluster.counts("n3").messages();
            cluster.hooks().endProcess("n3");
            cluster.advance(Duration.ofMillis(1));
            assertThat(connections(cluster, "n1")).isOne();

            cluster.runUntil(() -> cluster.node("n1").currentMembers().size() == 1);
            assertThat(cluster.counts("n1").failedDials()).isPositive();
            assertThat(cluster.counts("n3").messages()).isEqualTo(sent);
            assertThat(cluster.nodes()).hasSize(2);
        }
    }

    @Test
    void droppedConnectionStaysOpenAndSilentUntilANewOneReplacesIt() {
        try (SimulatedCluster cluster = settled(2)) {
            long dials = cluster.counts("n1").dials() + cluster.counts("n2").dials();
            cluster.hooks().dropConnections("n1", "n2");
            cluster.heal();
            write(cluster, "n1");
            cluster.advance(SECOND);
            assertThat(connections(cluster, "n1")).isOne();
            assertThat(flags(cluster, "n2").containsKey("n1")).isFalse();

            cluster.runUntil(() -> flags(cluster, "n2").containsKey("n1"));
            assertThat(cluster.counts("n1").dials() + cluster.counts("n2").dials())
                    .isGreaterThan(dials);
        }
    }
}
