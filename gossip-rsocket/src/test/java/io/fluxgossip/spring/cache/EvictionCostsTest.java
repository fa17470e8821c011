package io.fluxgossip.spring.cache;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.EventTopic;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;

/** Counts the events that evictions cause. */
class EvictionCostsTest {

    private static List<Cache> prices(SimulatedCluster cluster) {
        List<Cache> caches = cluster.nodes().stream()
                .map(node -> new GossipCacheManager(new ConcurrentMapCacheManager(), node))
                .map(manager -> Objects.requireNonNull(manager.getCache("prices")))
                .toList();
        cluster.advance(ofSeconds(5));
        return caches;
    }

    @Test
    void clearingOnAllInstancesAtOnceTakesOneEventForEach() {
        try (SimulatedCluster cluster = SimulatedCluster.of(16, 1).latency(ofMillis(1), ofMillis(3))) {
            List<Cache> caches = prices(cluster);

            caches.forEach(Cache::clear);
            caches.forEach(cache -> cache.get("tea", () -> "loaded before the others have cleared"));
            cluster.advance(ofSeconds(10));

            assertThat(cluster.topics(Evictions.EVICTIONS)).allMatch(topic -> topic.size() == 16);
            assertThat(caches).allMatch(cache -> cache.get("tea") == null);
        }
    }

    @Test
    void onlyTheCrashOfAMemberWithCachesClearsThem() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Cache cache = prices(cluster).getFirst();
            cache.put("tea", "2.50");
            for (Consumer<String> start : List.<Consumer<String>>of(cluster::add, cluster::restart)) {
                start.accept("job");
                cluster.advance(ofSeconds(5));
                cluster.crash("job");
                cluster.runUntil(() -> cluster.node("n1").currentMembers().size() == 1);
            }
            assertThat(cache.get("tea")).isNotNull();

            cluster.crash("n2");
            cluster.advance(ofSeconds(30));

            assertThat(cache.get("tea")).isNull();
        }
    }

    @Test
    void sustainedEvictionsTakeAHundredEventsASecond() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            List<Cache> caches = prices(cluster);
            EventTopic<String> events = cluster.node("n2").topic(Evictions.EVICTIONS);

            for (int millis = 0; millis < 5_000; millis++) {
                caches.get(1).put(millis, "old");
                caches.get(0).evict(millis);
                cluster.advance(ofMillis(1));
                assertThat(caches.get(1).get(millis - 12))
                        .as("collected for 10 ms at most")
                        .isNull();
            }

            assertThat(events.size()).isBetween(1_490, 1_510);
        }
    }
}
