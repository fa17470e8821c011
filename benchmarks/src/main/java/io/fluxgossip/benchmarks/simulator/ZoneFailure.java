package io.fluxgossip.benchmarks.simulator;

import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulator.NodeView;
import io.fluxgossip.simulator.Observer;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster in three zones, of which one fails at once. Measures how long the other nodes take until all of them know
 * that all nodes of the zone have failed, and how many bytes each of them sends until then.
 */
public final class ZoneFailure implements Observer {

    private static final int ZONES = 3;
    private static final long SEED = 1;

    /** The part of the network in which an unreachable zone is. */
    private static final int CUT_OFF = 1;

    private static final Duration REST = Duration.ofMinutes(1);
    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration LIMIT = Duration.ofMinutes(30);

    private final int nodes;
    private final Simulation simulation;

    /** Bytes that each node outside of the zone has sent since that failed. */
    private final Map<NodeId, Long> sent = new HashMap<>();

    /** Number of pairs of a node outside of the zone and a failed node that it still considers present. */
    private long unnoticed;

    /** How a zone fails. */
    public enum Kind {
        /** All processes end, and their machines refuse connections. */
        PROCESSES_END,
        /** The network drops all messages from and to the zone. */
        UNREACHABLE
    }

    /**
     * The result of one failure.
     *
     * @param failed the number of nodes in the failed zone
     * @param agreed the time until all other nodes had declared them failed
     * @param bytes the bytes that each of the other nodes sent until then
     */
    public record Row(int nodes, Kind kind, int failed, Duration agreed, LongSummaryStatistics bytes) {}

    private ZoneFailure(int nodes) {
        this.nodes = nodes;
        this.simulation = new Simulation(SEED).membership(Detection.probing()).observe(this);
        simulation.network().latency(Duration.ofMillis(1), Duration.ofMillis(10));
    }

    /** Both kinds of failure with each of these numbers of nodes. */
    public static List<Row> measure(List<Integer> sizes) {
        return sizes.stream()
                .flatMap(nodes -> Stream.of(Kind.values()).map(kind -> measure(nodes, kind)))
                .toList();
    }

    /** One kind of failure in one cluster. */
    public static Row measure(int nodes, Kind kind) {
        return new ZoneFailure(nodes).measure(kind);
    }

    private Row measure(Kind kind) {
        List<SimulatedNode> all = IntStream.range(0, nodes)
                .mapToObj(number -> simulation.start("n" + number))
                .toList();
        await(() -> all.stream().allMatch(node -> present(node) == nodes), "not all nodes have met");
        simulation.advance(REST);
        List<SimulatedNode> zone = all.subList(0, nodes / ZONES);
        List<SimulatedNode> others = all.subList(nodes / ZONES, nodes);
        others.forEach(node -> sent.put(node.id(), 0L));
        unnoticed = (long) zone.size() * others.size();
        Duration begin = simulation.time();
        zone.forEach(node -> fail(node, kind));
        await(() -> unnoticed == 0, "not all nodes have noticed the failure");
        Duration agreed = simulation.time().minus(begin);
        if (!others.stream().allMatch(node -> present(node) == others.size())) {
            throw new IllegalStateException("a node outside of the zone counts as failed");
        }
        return new Row(
                nodes,
                kind,
                zone.size(),
                agreed,
                sent.values().stream().mapToLong(Long::longValue).summaryStatistics());
    }

    private void fail(SimulatedNode node, Kind kind) {
        String name = node.id().name();
        if (kind == Kind.PROCESSES_END) {
            simulation.crash(name);
        } else {
            simulation.network().assign(name, CUT_OFF);
            simulation.fail(name);
        }
    }

    private void await(BooleanSupplier condition, String otherwise) {
        Duration begin = simulation.time();
        while (!condition.getAsBoolean()) {
            if (simulation.time().minus(begin).compareTo(LIMIT) > 0) {
                throw new IllegalStateException(otherwise + " after " + LIMIT);
            }
            simulation.advance(STEP);
        }
    }

    private static int present(SimulatedNode node) {
        return (int) node.core().memberStates().values().stream()
                .filter(MemberState::isPresent)
                .count();
    }

    @Override
    public void sent(NodeView from, NodeId to, Message message) {
        sent.computeIfPresent(from.id(), (node, bytes) -> bytes + WireSize.bytesOf(message));
    }

    @Override
    public void memberChanged(NodeView node, Effect.MemberChanged changed) {
        boolean isWatched =
                sent.containsKey(node.id()) && !sent.containsKey(changed.now().member());
        boolean wasPresent = changed.before() != null && changed.before().isPresent();
        if (isWatched && wasPresent != changed.now().isPresent()) {
            unnoticed += wasPresent ? -1 : 1;
        }
    }

    public static Table table(List<Row> rows) {
        Table table = new Table(
                "one of three zones fails at once",
                "nodes",
                "in that zone",
                "all others know after",
                "each of them has sent",
                "at most");
        rows.forEach(row -> table.row(
                row.kind() == Kind.PROCESSES_END ? "its processes end" : "it is unreachable",
                NumberText.count(row.nodes()),
                NumberText.count(row.failed()),
                NumberText.fixed(1, row.agreed().toMillis() / 1e3) + " s",
                NumberText.bytes(row.bytes().getAverage()),
                NumberText.bytes((double) row.bytes().getMax())));
        return table;
    }
}
