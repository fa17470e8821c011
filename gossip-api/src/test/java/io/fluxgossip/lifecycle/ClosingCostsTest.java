package io.fluxgossip.lifecycle;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Counts the bytes that leaving topics allocates. */
class ClosingCostsTest {

    @Test
    void leavingManyTopicsAtOnceCostsTheSameForEachAsLeavingFew() {
        bytesForEachOf(20); // loads the classes

        assertThat(bytesForEachOf(200)).isLessThan(2 * bytesForEachOf(20));
    }

    private static long bytesForEachOf(int topics) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1).latency(ofMillis(1))) {
            List<Topic<String, String>> rooms = IntStream.range(0, topics)
                    .mapToObj(i -> cluster.topics(TopicSpec.of("room-" + i, Codec.utf8(), Codec.utf8()))
                            .get(0))
                    .toList();
            rooms.forEach(room -> room.put("title", "chat").block());
            cluster.advance(ofSeconds(15));

            long before = Allocations.soFar();
            CompletableFuture<@Nullable Void> closed =
                    Mono.when(rooms.stream().map(Topic::leave).toList()).toFuture();
            cluster.runUntil(closed::isDone);
            assertThat(closed).isCompleted();
            return (Allocations.soFar() - before) / topics;
        }
    }
}
