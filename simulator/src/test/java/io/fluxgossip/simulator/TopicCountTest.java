package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The cost of an operation on one topic does not depend on the number of open topics. */
class TopicCountTest {

    private static final int MANY = 4_000;

    /** Limit on the bytes that a node allocates to open one topic, including its share of common structures. */
    private static final long MAX_BYTES_PER_TOPIC = 60_000;

    private final Requests requests = new Requests();
    private final Simulation simulation = new Simulation(1).observe(requests);
    private final List<SimulatedNode> nodes = simulation.startAll(List.of("a", "b", "c"));

    /** Counts the digest requests in all exchanges. */
    private static final class Requests implements Observer {
        int count;

        @Override
        public void sent(NodeView from, NodeId to, Message message) {
            count += message instanceof Message.Exchange exchange
                    ? exchange.requests().size()
                    : 0;
        }
    }

    static List<Mode> modes() {
        return List.of(Mode.sync(), Mode.async(Duration.ofSeconds(1)));
    }

    private static String name(int i) {
        return "topic " + i;
    }

    private void open(Mode mode, int from, int to) {
        IntStream.range(from, to).forEach(i -> {
            nodes.forEach(node -> node.open(TopicConfig.of(name(i)).withMode(mode)));
            simulation.advance(Duration.ofMillis(1));
        });
    }

    /** Visiting all other topics whenever one is opened would allocate 1.1 MB per topic at 3,000 topics. */
    @ParameterizedTest
    @MethodSource("modes")
    @Tag("long")
    void openingATopicAmongThousandsAllocatesBoundedMemory(Mode mode) {
        simulation.advance(Duration.ofSeconds(5));
        open(mode, 0, MANY - 1_000);
        long before = Allocations.soFar();
        open(mode, MANY - 1_000, MANY);
        assertThat((Allocations.soFar() - before) / 1_000 / nodes.size()).isLessThan(MAX_BYTES_PER_TOPIC);
    }

    /** A change in one topic must not make the nodes compare all topics one by one. */
    @Test
    void writeToOneOfThousandsOfTopicsCausesFewRequests() {
        open(Mode.async(Duration.ofSeconds(1)), 0, MANY);
        simulation.advance(Duration.ofSeconds(30));
        requests.count = 0;
        nodes.get(0).put(name(7), "k", "v");
        simulation.advance(Duration.ofSeconds(5));
        assertThat(nodes).allSatisfy(node -> assertThat(node.state(name(7))).containsKey("k"));
        assertThat(requests.count).isLessThan(MANY / 20);
    }

    @Test
    @Tag("long")
    void modeSwitchOfOneOfThousandsOfTopicsCausesFewRequests() {
        open(Mode.async(Duration.ofSeconds(1)), 0, MANY);
        nodes.get(0).switchTo(name(1), Mode.sync(), Scope.CLUSTER);
        simulation.advance(Duration.ofSeconds(30));
        requests.count = 0;
        nodes.get(0).switchTo(name(2), Mode.sync(), Scope.CLUSTER);
        simulation.advance(Duration.ofSeconds(5));
        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.core().mode(name(2))).isEqualTo(Mode.sync()));
        assertThat(requests.count).isLessThan(MANY / 20);
    }
}
