package io.fluxgossip.spring.cache;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import reactor.core.publisher.Flux;

/** Counts the writes that evictions cause among 16 instances. */
class EvictionCostsTest {

    private final SimulatedCluster cluster = SimulatedCluster.of(16, 1, node -> node.detection(Detection.patient()))
            .latency(ofMillis(1), ofMillis(3));
    private final List<Cache> caches = cluster.nodes().stream()
            .map(node -> new GossipCacheManager(new ConcurrentMapCacheManager(), node))
            .map(manager -> Objects.requireNonNull(manager.getCache("prices")))
            .toList();
    private final Set<Version> writes = new HashSet<>();

    @BeforeEach
    void countWrites() {
        Flux.fromIterable(cluster.topics(TopicSpec.of("evicted", Codec.utf8(), Codec.utf8())))
                .flatMap(Topic::changes)
                .ofType(Change.Put.class)
                .contextWrite(GossipNode.INLINE)
                .subscribe(put -> writes.add(put.version()));
        cluster.advance(ofSeconds(5));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    @Tag("slow")
    void evictionAfterTheEndOfEarlierOnesIsOneWrite() {
        for (Cache cache : caches) {
            writes.clear();
            cache.evict("tea");
            cluster.advance(ofMinutes(11));

            assertThat(writes).hasSize(1);
        }
    }

    @Test
    void clearingOnAllInstancesAtOnceTakesFewWrites() {
        for (int round = 0; round < 3; round++) {
            writes.clear();
            caches.forEach(Cache::clear);
            caches.forEach(cache -> cache.get("tea", () -> "loaded before the others have cleared"));
            cluster.advance(ofSeconds(10));

            assertThat(writes.size()).isBetween(16, 249);
            assertThat(caches).allMatch(cache -> cache.get("tea") == null);
        }
    }
}
