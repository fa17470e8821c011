package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.model.Address;
import io.fluxgossip.testing.FaultyNetwork;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Starts 32 real nodes at once with default settings. {@code -Dgossip.nodes=128} starts more. */
@Tag("long")
class ManyNodesTest implements SampledLeaks {

    private static final int NODES = Integer.getInteger("gossip.nodes", 32);
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final Cluster cluster = new Cluster();

    private final FaultyNetwork network = new FaultyNetwork();
    private final Queue<MemberEvent> failures = new ConcurrentLinkedQueue<>();
    private final long begunNanos = System.nanoTime();

    private List<GossipNode> startAll(int count) {
        String seed = "127.0.0.1:" + FreePorts.next();
        return Flux.range(0, count)
                .flatMapSequential(number -> start(number, seed), count)
                .doOnNext(cluster::own)
                .collectList()
                .blockOptional(LIMIT)
                .orElseThrow();
    }

    private Mono<GossipNode> start(int number, String seed) {
        return RSocketGossip.cluster("test")
                .name("n" + number)
                .seeds(Seeds.fixed(seed))
                .socket(socket -> number == 0 ? socket.withBind(Address.parse(seed)) : socket)
                .transport(network::over)
                .start()
                .doOnNext(node -> node.members()
                        .filter(MemberEvent.Failed.class::isInstance)
                        .subscribe(failures::add));
    }

    private void printProgress(String what) {
        System.err.printf(
                Locale.ROOT, "%d nodes, after %.1f s: %s%n", NODES, (System.nanoTime() - begunNanos) / 1e9, what);
    }

    @Test
    void nodesFormClusterReplicateWriteAndDetectFailure() {
        List<GossipNode> nodes = startAll(NODES);
        printProgress("all are started");
        Await.until(
                "all know each other",
                LIMIT,
                () -> nodes.stream().allMatch(node -> node.currentMembers().size() == NODES - 1));
        printProgress("all know each other, " + failures.size() + " were taken to have failed");
        assertThat(failures).hasSizeLessThanOrEqualTo(1);

        List<Topic<String, String>> topics =
                nodes.stream().map(node -> node.topic(SPEC)).toList();
        topics.get(0).put("k", "v").block(LIMIT);
        Await.until("a write is everywhere", LIMIT, () -> topics.stream().allMatch(topic -> topic.containsKey("k")));
        printProgress("a write is everywhere");

        failures.clear();
        network.pause("n1");
        Await.until(
                "all others notice that one is gone",
                LIMIT,
                () -> nodes.stream()
                        .filter(node -> !node.equals(nodes.get(1)))
                        .allMatch(node -> node.currentMembers().size() == NODES - 2));
        printProgress("all others have noticed that one is gone");
    }

    /** Takes two minutes, since the connections of the start close only after a minute without use. */
    @Test
    @EnabledIfSystemProperty(named = "gossip.thorough", matches = "true")
    void fiftyNodesKeepAsManyConnectionsAsInTheSimulation() {
        Duration settled = Duration.ofMinutes(2);
        startAll(50).forEach(node -> node.topic(SPEC));
        Mono.delay(settled).block(LIMIT);
        int real = network.links().size();
        try (SimulatedCluster simulated = SimulatedCluster.of(50, 1)) {
            simulated.topics(SPEC);
            simulated.advance(settled);
            int expected = simulated.nodes().stream()
                    .mapToInt(node -> simulated.counts(node.id().name()).connections())
                    .sum();
            System.err.println("ends of connections among 50 nodes: " + real + ", simulated " + expected);
            assertThat(real).isCloseTo(expected, withinPercentage(20));
        }
    }
}
