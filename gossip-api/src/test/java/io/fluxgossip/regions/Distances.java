package io.fluxgossip.regions;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Lays out the nodes of a simulated cluster. */
final class Distances {

    /** The latency that makes a round trip of 600 ms with the default one. */
    static final Duration FARTHEST = ofMillis(299);

    private Distances() {}

    /** Returns the names of the nodes in one of three regions. Region 0 has {@code n3}, {@code n6} and so on. */
    static List<String> region(int region, int nodes) {
        return IntStream.rangeClosed(1, nodes)
                .filter(number -> number % 3 == region)
                .mapToObj(number -> "n" + number)
                .toList();
    }

    /** Returns a cluster in three regions that are 600 ms apart. Further nodes are in region 0. */
    static SimulatedCluster threeRegions(int nodes, String... further) {
        List<String> first =
                Stream.concat(region(0, nodes).stream(), Stream.of(further)).toList();
        return SimulatedCluster.of(nodes, TestSeeds.one())
                .latency(first, region(1, nodes), FARTHEST)
                .latency(first, region(2, nodes), FARTHEST)
                .latency(region(1, nodes), region(2, nodes), FARTHEST);
    }

    /** Gives a new node one member as its only seed. */
    static UnaryOperator<NodeSpec> through(GossipNode seed) {
        return node -> node.seeds(Seeds.fixed(seed.address()));
    }

    /** Writes a new key at an interval, until the node closes. */
    static void keepWriting(SimulatedCluster cluster, Topic<String, String> topic, Duration interval) {
        Flux.interval(interval, cluster.scheduler())
                .concatMap(tick -> topic.put("k" + tick, "v"))
                .subscribe(null, closed -> {});
    }

    static Duration timeOf(SimulatedCluster cluster, Mono<?> call) {
        CompletableFuture<?> result = call.toFuture();
        Duration time = cluster.runUntil(result::isDone);
        assertThat(result).isCompleted();
        return time;
    }
}
