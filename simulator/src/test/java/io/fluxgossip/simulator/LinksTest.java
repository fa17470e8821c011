package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Topology;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.storm.SampleSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which connections nodes open, keep and close. */
class LinksTest {

    private static final String TOPIC = "t";

    private final List<Effect.Unreached> unreached = new ArrayList<>();
    private final Simulation simulation = new Simulation(1).observe(new Observer() {
        @Override
        public void unreached(NodeView node, Effect.Unreached effect) {
            unreached.add(effect);
        }
    });

    private List<SimulatedNode> start(int nodes, Mode mode, Dissemination dissemination) {
        TopicConfig topic = TopicConfig.of(TOPIC).withMode(mode).withDissemination(dissemination);
        simulation.connectingTakes(Duration.ofMillis(3));
        return simulation.startAll(NodeNames.of(nodes), topic);
    }

    private static final Mode.Sync QUIET = Mode.sync().repairEvery(Duration.ofDays(1));

    @Test
    void onlyNeighboursAreConnected() {
        List<SimulatedNode> nodes = start(100, QUIET, Dissemination.flood(Topology.ring()));
        simulation.advance(Duration.ofMinutes(2));
        assertThat(nodes).allMatch(node -> node.connections() == 2);
    }

    @Test
    void idleConnectionsToFormerNeighboursAreClosed() {
        List<SimulatedNode> nodes = start(30, QUIET, Dissemination.flood(Topology.ring()));
        nodes.get(0).switchTo(TOPIC, QUIET.by(Dissemination.direct()), Scope.LOCAL);
        simulation.advance(Duration.ofSeconds(1));
        assertThat(nodes.get(0).connections()).isEqualTo(16 + 1);
        nodes.get(0).switchTo(TOPIC, QUIET, Scope.LOCAL);
        simulation.advance(Duration.ofMinutes(2));
        assertThat(nodes.get(0).connections()).isEqualTo(2);
    }

    /** The writer keeps 16 connections, and opens up to 16 more at a time until their pushes are sent. */
    @Test
    void directPushToManyPeersOpensFewConnectionsAtATime() {
        List<SimulatedNode> nodes = start(200, QUIET, Dissemination.direct());
        simulation.advance(Duration.ofSeconds(5));
        SimulatedNode writer = nodes.get(7);
        int max = 0;
        writer.put(TOPIC, "k", "v");
        for (int i = 0; i < 1_000; i++) {
            simulation.advance(Duration.ofMillis(1));
            max = Math.max(max, writer.connections());
        }
        assertThat(simulation.isEqual(TOPIC)).isTrue();
        assertThat(max).as("16 kept by it, 16 by others, 16 for a moment").isBetween(17, 48);
    }

    @Test
    void anAsyncTopicKeepsNoConnectionsButThoseInUse() {
        List<SimulatedNode> nodes = start(100, Mode.async(Duration.ofMinutes(5)), Dissemination.auto());
        nodes.get(0).put(TOPIC, "k", "v");
        simulation.advance(Duration.ofMinutes(90));
        assertThat(simulation.isEqual(TOPIC)).isTrue();
        assertThat(nodes.stream().mapToInt(SimulatedNode::connections).sum()).isLessThan(100);
    }

    /** Rounds use existing connections, and only occasionally open a new one. */
    @ParameterizedTest
    @ValueSource(ints = {24, 40, 128})
    @Tag("long")
    void anIdleClusterHardlyOpensConnections(int nodes) {
        assumeTrue(nodes <= SampleSize.of(40, 128));
        simulation.membership(Detection.probing());
        List<SimulatedNode> idle = start(nodes, Mode.sync(), Dissemination.auto());
        simulation.advance(Duration.ofMinutes(3));
        long before = opened(idle);
        simulation.advance(Duration.ofMinutes(5));
        double perSecondAndNode = (opened(idle) - before) / 300.0 / nodes;
        System.err.printf("%d idle nodes: %.3f connections a second and node%n", nodes, perSecondAndNode);
        assertThat(perSecondAndNode).isLessThanOrEqualTo(0.1);
    }

    @Test
    void idleNodesAlsoExchangeWithNonNeighbours() {
        Set<List<NodeId>> compared = new HashSet<>();
        start(8, Mode.sync(), Dissemination.flood(Topology.ring()));
        simulation.advance(Duration.ofMinutes(3));
        simulation.observe(new Observer() {
            @Override
            public void sent(NodeView from, NodeId to, Message message) {
                if (message instanceof Message.Exchange) {
                    compared.add(List.of(from.id(), to));
                }
            }
        });
        simulation.advance(Duration.ofMinutes(15));
        assertThat(compared).hasSize(8 * 7);
    }

    private static long opened(List<SimulatedNode> nodes) {
        return nodes.stream()
                .mapToLong(node -> node.core().counters().get(Counter.CONNECTIONS_OPENED))
                .sum();
    }

    @Test
    void disconnectedTopologyIsReportedAndBridgedByRepair() {
        Topology ranges = Topology.of(Map.of(
                "n00000",
                List.of("n00001"),
                "n00001",
                List.of("n00000"),
                "n00002",
                List.of("n00003"),
                "n00003",
                List.of("n00002")));
        List<SimulatedNode> nodes = start(4, Mode.sync(), Dissemination.flood(ranges));
        nodes.get(0).put(TOPIC, "k", "v");
        simulation.advance(Duration.ofSeconds(10));
        assertThat(unreached)
                .contains(new Effect.Unreached(TOPIC, 2, "n00002"), new Effect.Unreached(TOPIC, 2, "n00000"));
        assertThat(simulation.isEqual(TOPIC)).isTrue();
        unreached.clear();
        simulation.crash("n00002");
        simulation.crash("n00003");
        simulation.advance(Duration.ofSeconds(5));
        assertThat(unreached).contains(new Effect.Unreached(TOPIC, 0, ""));
    }

    @Test
    void peersAreReconnectedAfterAPartitionHeals() {
        List<SimulatedNode> nodes = start(5, QUIET, Dissemination.direct());
        simulation.advance(Duration.ofSeconds(1));
        simulation.partition(List.of(List.of("n00000")));
        simulation.advance(Duration.ofSeconds(5));
        assertThat(nodes.get(0).connections()).isZero();
        nodes.get(0).put(TOPIC, "k", "v");
        simulation.heal();
        simulation.advance(Duration.ofSeconds(3));
        assertThat(nodes.get(0).connections()).isEqualTo(4);
        assertThat(simulation.isEqual(TOPIC)).isTrue();
    }
}
