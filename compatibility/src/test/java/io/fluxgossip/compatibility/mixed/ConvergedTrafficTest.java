package io.fluxgossip.compatibility.mixed;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * The bytes of frames that converged state adds among many nodes; {@code -Dgossip.nodes=500} sets their number. It
 * prints the figures of benchmarks/results/costs.md.
 */
@Tag("long")
@Tag("virtual-time")
class ConvergedTrafficTest {

    private static final int NODES = Integer.getInteger("gossip.nodes", 50);
    private static final int SECONDS = 10;

    /** The default from 160 nodes on. Smaller clusters have fewer, so that most of their members are not connected. */
    private static final int MAX_LINKS = Math.min(16, NODES / 10);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final VirtualWire wire = new VirtualWire(time, new SplittableRandom(1));
    private final List<TopicNode> nodes = new ArrayList<>();
    private final Map<TopicNode, Long> lastElementMillis = new HashMap<>();
    private long silenceMillis;
    private int writes;

    private void subscribe(TopicNode node) {
        node.converged("all", state -> {
            recordSilence(node);
            lastElementMillis.put(node, time.now(TimeUnit.MILLISECONDS));
        });
    }

    private void recordSilence(TopicNode node) {
        long now = time.now(TimeUnit.MILLISECONDS);
        silenceMillis = Math.max(silenceMillis, now - lastElementMillis.getOrDefault(node, now));
    }

    /** Writes ten times a second, from all nodes in turn, and returns the bytes per second sent in the cluster. */
    private long bytesPerSecond(String subscribers) {
        long before = wire.bytes();
        silenceMillis = 0;
        int mostConnections = 0;
        for (int i = 0; i < 10 * SECONDS; i++) {
            nodes.get(writes % NODES).write("k" + i, "v" + writes++);
            time.advanceTimeBy(ofMillis(100));
            mostConnections = Math.max(mostConnections, wire.connections());
        }
        long rate = (wire.bytes() - before) / SECONDS;
        lastElementMillis.keySet().forEach(this::recordSilence);
        System.out.printf(
                "%s: %d B/s, longest silence %d ms, %d connections, %d nodes have an element%n",
                subscribers, rate, silenceMillis, mostConnections, lastElementMillis.size());
        assertThat(mostConnections).as("kept and temporary").isLessThanOrEqualTo(2 * MAX_LINKS * NODES);
        return rate;
    }

    @Test
    void subscribersOnAllNodesCostAtMostThreeTimesAsMuchAsOne() throws IOException {
        try (VersionLoader today = VersionLoader.ofThisBuild()) {
            time.advanceTimeTo(Instant.parse("2026-01-01T00:00:00Z"));
            for (int i = 0; i < NODES; i++) {
                nodes.add(today.startTopicNode(
                        "n" + i, i == 0 ? List.of() : List.of("n0"), wire, time, i, true, MAX_LINKS));
                nodes.get(i).open();
            }
            time.advanceTimeBy(ofSeconds(20));
            wire.closeConnections(); // Joining has connected most pairs, which would make relays unnecessary.
            time.advanceTimeBy(ofSeconds(70)); // In the first minute the nodes still spread news about members.
            bytesPerSecond("while the tree forms");
            long without = bytesPerSecond("no subscriber");
            subscribe(nodes.get(0));
            bytesPerSecond("while one node subscribes");
            long withOne = bytesPerSecond("one subscribing node");
            assertThat(withOne - without).isLessThan(NODES * Math.max(1_000L, 20L * NODES));

            nodes.subList(1, NODES).forEach(this::subscribe);
            bytesPerSecond("while all nodes subscribe at once");
            for (int window = 0; window < NODES / 200; window++) {
                bytesPerSecond("while the last nodes get their first element");
            }
            assertThat(lastElementMillis).hasSize(NODES);
            assertThat(bytesPerSecond("all nodes have subscribed")).isLessThanOrEqualTo(3 * withOne);
            assertThat(silenceMillis).isLessThanOrEqualTo(2_500L * Math.max(200, NODES) / 200);
            nodes.forEach(TopicNode::stop);
        }
    }
}
