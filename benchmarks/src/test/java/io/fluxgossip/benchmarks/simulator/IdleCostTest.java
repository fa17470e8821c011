package io.fluxgossip.benchmarks.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.UnprovenRanges;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulator.NodeView;
import io.fluxgossip.simulator.Observer;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that exchanges between equal nodes take only a few bytes on the wire, regardless of the size of the state. */
@Tag("long")
@Tag("virtual-time")
class IdleCostTest {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Time after which most pairs of peers have met. The first exchange of a pair also carries member states. */
    private static final Duration MOST_HAVE_MET = Duration.ofSeconds(250);

    private final MaxSizeObserver largest = new MaxSizeObserver();
    private final Simulation simulation =
            new Simulation(3).membership(Detection.probing()).observe(largest);

    @ParameterizedTest
    @CsvSource({
        "2, 1, 0, 2",
        "2, 1, 1000000, 2",
        "2, 20, 100, 2",
        "3, 5, 1000, 1000",
        "100, 1, 100, 100",
        "100, 5, 1, 1"
    })
    void anIdleExchangeTakesAtMost64BytesEachWay(int nodes, int topics, int keysOfEach, int origins) {
        List<TopicConfig> configs = topics(topics, keysOfEach + origins);
        List<SimulatedNode> started = simulation.startAll(
                IntStream.range(0, nodes).mapToObj(i -> "n" + i).toList(), configs.toArray(TopicConfig[]::new));
        simulation.advance(Duration.ofSeconds(10));
        for (TopicConfig topic : configs) {
            started.get(0).deliver(new Message.Push(topic.name(), writesOf(origins)), started.get(1));
            // Otherwise no node could prove these old writes, and each would ask each peer once.
            UnprovenRanges ranges = started.get(0).replica(topic.name()).unprovenRanges();
            ranges.narrow(ranges.all(), Delta.EMPTY);
            for (int i = 0; i < keysOfEach; i++) {
                started.get(i % nodes).put(topic.name(), "k" + i, "v");
            }
        }
        simulation.advance(MOST_HAVE_MET);
        assertThat(configs).as("all hold the same").allMatch(topic -> simulation.isEqual(topic.name()));
        assertThat(started.get(nodes - 1).replica("topic-0").digest().watermarks())
                .hasSizeGreaterThanOrEqualTo(origins);
        largest.reset();
        simulation.advance(Duration.ofSeconds(30));
        assertThat(largest.exchanges).isGreaterThan(20L * nodes);
        assertThat(largest.introductions).as("first meetings").isLessThan(largest.exchanges / 10);
        assertThat(largest.question).as("bytes of a question").isPositive().isLessThanOrEqualTo(64);
        assertThat(largest.answer).as("bytes of an answer").isPositive().isLessThanOrEqualTo(64);
    }

    /** Returns one write from each of this many departed origins. */
    private static Delta writesOf(int origins) {
        List<Segment> segments = IntStream.range(0, origins)
                .mapToObj(i -> new NodeId("origin-" + i, 1))
                .sorted()
                .map(origin -> new Segment(
                        origin,
                        0,
                        1,
                        List.of(new Entry(Bytes.utf8(origin.name()), Bytes.EMPTY, new Version(1, origin)))))
                .toList();
        return new Delta(segments);
    }

    private static List<TopicConfig> topics(int count, int keysOfEach) {
        return IntStream.range(0, count)
                .mapToObj(i -> TopicConfig.of("topic-" + i)
                        .withMode(Mode.async(INTERVAL))
                        .withLimits(Limits.DEFAULT.withMaxKeys(keysOfEach)))
                .toList();
    }

    /** Records the sizes of the largest exchange and the largest answer since the last reset. */
    private static final class MaxSizeObserver implements Observer {
        private int question;
        private int answer;
        private long exchanges;
        private long introductions;

        @Override
        public void sent(NodeView from, NodeId to, Message message) {
            if (message instanceof Message.Exchange exchange) {
                exchanges++;
                boolean introduces = !exchange.memberUpdates().news().isEmpty();
                introductions += introduces ? 1 : 0;
                question = introduces ? question : Math.max(question, WireSize.bytesOf(message));
            } else if (message instanceof Message.Answer) {
                answer = Math.max(answer, WireSize.bytesOf(message));
            }
        }

        void reset() {
            question = 0;
            answer = 0;
            exchanges = 0;
            introductions = 0;
        }
    }
}
