package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.storm.SampleSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A divergence of two large replicas is repaired during writes, at a cost proportional to the number of differences.
 */
@Tag("virtual-time")
class RepairCostTest {

    private static final String TOPIC = "t";
    private static final int KEYS = 100_000;
    private static final NodeId GONE = new NodeId("gone", 1);

    private static final int BUSY_KEYS = 100;

    /** The fourth check audits. A round takes up to 1.1 s, and one check may have to wait for the next digest. */
    private static final Duration UNTIL_REPAIR = Duration.ofMillis(5 * 1_100);

    private Simulation simulation = new Simulation(13);
    private Costs costs = new Costs();

    /** Counts the traffic of a repair: symbols of state sketches, and entries that were streamed or requested. */
    private static final class Costs implements Observer {
        int sketches;
        int symbols;
        int writes;

        @Override
        public void streamed(NodeView at, NodeId from, Message.Piece piece) {
            sketches += piece instanceof Message.StateSymbols some && some.from() == 0 ? 1 : 0;
            symbols +=
                    piece instanceof Message.StateSymbols some ? some.symbols().size() : 0;
            writes += piece instanceof Message.State state ? state.delta().entryCount() : 0;
        }

        @Override
        public void answered(NodeView at, NodeId from, Message.Answer answer) {
            for (var response : answer.responses()) {
                writes += response instanceof DigestResponse.Found found
                        ? found.delta().entryCount()
                        : 0;
            }
        }
    }

    /** Starts two nodes with the same digest, the second of which lacks this number of keys. */
    private List<SimulatedNode> startDivergedPair(Reconciliation reconciliation, int keys, int lacking) {
        TopicConfig topic = TopicConfig.of(TOPIC)
                .withMode(Mode.async(Duration.ofSeconds(1)))
                .withLimits(Limits.DEFAULT.withMaxKeys(2 * KEYS))
                .withReconciliation(reconciliation);
        simulation.observe(costs);
        List<SimulatedNode> nodes = simulation.startAll(List.of("a", "b"), topic);
        long first = nodes.get(0).put(TOPIC, "first", "v").timestamp();
        List<Entry> all = new ArrayList<>();
        for (int i = 1; i <= keys; i++) {
            all.add(new Entry(Bytes.utf8("key " + i), Bytes.utf8("v"), new Version(first + i, GONE)));
        }
        Segment whole = new Segment(GONE, 0, first + keys, all);
        Segment part = new Segment(GONE, 0, first + keys, all.subList(lacking, keys));
        nodes.get(0).deliver(new Message.Push(TOPIC, Delta.of(whole)), nodes.get(1));
        nodes.get(1).deliver(new Message.Push(TOPIC, Delta.of(part)), nodes.get(0));
        return nodes;
    }

    private void keepWriting(List<SimulatedNode> nodes, Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 2) {
            nodes.get((int) (millis / 2 % 2)).put(TOPIC, "busy " + millis / 2 % BUSY_KEYS * 2, "v" + millis);
            simulation.advance(Duration.ofMillis(2));
        }
    }

    @ParameterizedTest
    @EnumSource(Reconciliation.class)
    @Tag("long")
    void oneKeyInAHundredThousandIsRepairedWithFewBytesWhileOthersWrite(Reconciliation reconciliation) {
        TestSeeds.each(SampleSize.of(1, 2), random -> expectRepairAfterACrash(random.nextLong(), reconciliation, KEYS));
    }

    @ParameterizedTest
    @EnumSource(Reconciliation.class)
    @Tag("long")
    void oneKeyIsRepairedByTheFirstAuditWithEachSeed(Reconciliation reconciliation) {
        TestSeeds.each(100, random -> expectRepairAfterACrash(random.nextLong(), reconciliation, 2_000));
    }

    private void expectRepairAfterACrash(long seed, Reconciliation reconciliation, int keys) {
        simulation = new Simulation(seed);
        costs = new Costs();
        List<SimulatedNode> nodes = startDivergedPair(reconciliation, keys, 1);
        simulation.start("crashing", TopicConfig.of(TOPIC));
        simulation.crash("crashing");

        keepWriting(nodes, UNTIL_REPAIR);

        assertThat(nodes.get(1).state(TOPIC).get("key 1")).isNotNull();
        // A busy key can have another version on each node, and a difference takes fewer than two symbols.
        assertThat(costs.symbols).isLessThanOrEqualTo(costs.sketches * 2 * (2 * BUSY_KEYS + 1));
        // A node checks at most twice in a round, and sketches at the 2nd, 4th and 8th difference or check.
        assertThat(costs.sketches).isLessThanOrEqualTo(2 * 5);
    }

    @ParameterizedTest
    @EnumSource(value = Reconciliation.class, names = "AUTO")
    void aThousandDifferencesTakeFewSymbolsEach(Reconciliation reconciliation) {
        List<SimulatedNode> nodes = startDivergedPair(reconciliation, KEYS, 1_000);
        keepWriting(nodes, Duration.ofSeconds(20));
        assertThat(nodes.get(1).state(TOPIC)).containsKeys("key 1", "key 1000");
        assertThat(costs.symbols).isLessThan(1_600);
        assertThat(costs.writes).isLessThan(1_100);
    }
}
