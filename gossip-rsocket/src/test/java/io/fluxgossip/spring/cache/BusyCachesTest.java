package io.fluxgossip.spring.cache;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import reactor.core.publisher.Flux;

/** Evictions under load, with full heap budgets, across cuts, and at a shutdown. */
class BusyCachesTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1).latency(ofMillis(1));

    private final Map<String, GossipCacheManager> managers = new HashMap<>();

    /** Starts caches on n1 and on a second node, n2. */
    private GossipNode start(UnaryOperator<NodeSpec> ofSecond) {
        GossipNode second = cluster.add("n2", ofSecond);
        cluster.nodes()
                .forEach(node ->
                        managers.put(node.id().name(), new GossipCacheManager(new ConcurrentMapCacheManager(), node)));
        cluster.advance(ofSeconds(15));
        return second;
    }

    private Cache cache(String node, String name) {
        return Objects.requireNonNull(Objects.requireNonNull(managers.get(node)).getCache(name));
    }

    private static Topic<String, String> fill(GossipNode node, String name) {
        Topic<String, String> topic = node.topic(TopicSpec.of(name, Codec.utf8(), Codec.utf8()));
        Flux.range(0, 100_000)
                .concatMap(i -> topic.put("session-" + i, ""))
                .onErrorComplete(WriteRefusedException.class)
                .blockLast();
        return topic;
    }

    private void evictForSeconds(String node, int seconds) {
        for (int i = 0; i < 100 * seconds; i++) {
            cache(node, "users").evict(i);
            cluster.advance(ofMillis(10));
        }
    }

    @Test
    @Tag("slow")
    void steadyEvictionsLeaveOtherEntriesInTheCache() {
        start(node -> node);
        cache("n2", "orders").put("popular", "order");

        for (int first = 0; first < 120_000; first += 1_000) {
            cache("n2", "orders").put(first + 999, "old");
            IntStream.range(first, first + 1_000).forEach(cache("n1", "orders")::evict);
            cluster.advance(ofSeconds(1));

            assertThat(cache("n2", "orders").get(first + 999)).isNull();
        }

        assertThat(cache("n2", "orders").get("popular")).isNotNull();
    }

    @Test
    @Tag("slow")
    void burstNeitherDelaysNorWidensLaterEvictions() {
        start(node -> node.heapBudget(60_000_000));
        cache("n1", "articles").put("popular", "article");
        cache("n1", "articles").put(149_999, "old");
        cache("n1", "rights").put("ann", "admin");
        cache("n1", "rights").put("bob", "admin");

        IntStream.range(0, 150_000).forEach(cache("n2", "articles")::evict);
        cache("n2", "rights").evict("ann");
        cluster.advance(ofSeconds(1));

        assertThat(cache("n1", "articles").get(149_999)).isNull();
        assertThat(cache("n1", "rights").get("ann")).isNull();
        assertThat(cache("n1", "articles").get("popular")).isNotNull();
        assertThat(cache("n1", "rights").get("bob")).isNotNull();
    }

    @Test
    void burstBeyondTheBudgetClearsItsCacheAndLeavesRoomForOtherEvents() {
        GossipNode small = start(node -> node.heapBudget(1_000_000));
        cache("n1", "articles").put(99_999, "old");
        cache("n1", "rights").put("ann", "admin");

        IntStream.range(0, 100_000).forEach(cache("n2", "articles")::evict);
        var published = small.topic(TopicSpec.events("orders", Codec.utf8()))
                .publishAll(Flux.range(0, 500).map(String::valueOf))
                .toFuture();
        cluster.advance(ofSeconds(1));

        assertThat(published).isCompleted();
        assertThat(cache("n1", "articles").get(99_999)).isNull();
        assertThat(cache("n1", "rights").get("ann")).isNotNull();
    }

    @Test
    @Tag("slow")
    void instanceWithAFullBudgetReceivesAndSendsEvictions() {
        fill(start(node -> node.heapBudget(2_000_000)), "sessions");
        evictForSeconds("n1", 5);
        cache("n2", "rights").put("ann", "admin");
        cache("n1", "rights").put("bob", "admin");

        try (LogLines log = LogLines.ofAll()) {
            cache("n1", "rights").evict("ann");
            cache("n2", "rights").evict("bob");
            evictForSeconds("n1", 1);

            assertThat(log.count("evictions from the caches [rights] clear all entries", "heapBudget"))
                    .isOne();
        }
        assertThat(cache("n2", "rights").get("ann")).isNull();
        assertThat(cache("n1", "rights").get("bob")).isNull();
    }

    @Test
    void evictionThatFindsNoRoomAtAllArrivesWhenThereIsSome() {
        GossipNode full = start(node -> node.heapBudget(100_000));
        Topic<String, String> large = fill(full, "sessions");
        IntStream.range(0, 40).forEach(i -> fill(full, "small-" + i));
        cache("n1", "rights").put("ann", "admin");

        cache("n2", "rights").evict("ann");
        cluster.advance(ofSeconds(100));
        assertThat(cache("n1", "rights").get("ann")).as("without room").isNotNull();
        cluster.runUntil(large.leave().onErrorComplete().toFuture()::isDone);
        cluster.advance(ofSeconds(2));

        assertThat(cache("n1", "rights").get("ann")).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 120})
    void instanceThatWasCutOffAppliesEvictionsOrClearsItsCaches(int seconds) {
        start(node -> node);
        cache("n2", "rights").put("ann", "admin");
        cache("n2", "prices").put("tea", "2.50");

        cluster.partition("n2");
        cache("n1", "rights").evict("ann");
        cluster.advance(ofSeconds(seconds));
        cluster.heal();
        cluster.runUntil(() -> cache("n2", "rights").get("ann") == null);

        assertThat(cache("n2", "prices").get("tea") == null).isEqualTo(seconds > 30);
    }

    @Test
    void unreadableEventClearsAllCaches() {
        start(node -> node);
        cache("n2", "rights").put("ann", "admin");

        cluster.add("newer").topic(Evictions.EVICTIONS).publish("{}").block();
        cluster.advance(ofSeconds(15));

        assertThat(cache("n2", "rights").get("ann")).isNull();
    }

    @Test
    void instanceWhoseStreamsAreCompletedStillAppliesEvictions() {
        start(node -> node).completeStreams();
        cluster.advance(ofSeconds(1));
        cache("n2", "rights").put("ann", "admin");

        cache("n1", "rights").evict("ann");
        cluster.advance(ofMillis(10));

        assertThat(cache("n2", "rights").get("ann")).isNull();
    }

    @Test
    void collectedEvictionsAreSentBeforeTheNodeLeaves() {
        GossipNode job = start(node -> node);
        cluster.latency(ofMillis(0));
        cache("n1", "articles").put(1_099, "old");

        IntStream.range(0, 1_100).forEach(cache("n2", "articles")::evict);
        cluster.runUntil(job.leave().toFuture()::isDone);
        cluster.advance(ofSeconds(1));

        assertThat(cache("n1", "articles").get(1_099)).isNull();
    }

    @Test
    void evictionAfterTheEndOfTheNodeIsLogged() {
        start(node -> node).dispose();

        try (LogLines log = LogLines.ofAll()) {
            cache("n2", "rights").evict("ann");
            cluster.advance(ofSeconds(1));

            assertThat(log.count("evictions from the caches [rights] do not reach the other instances"))
                    .isOne();
        }
    }

    @Test
    void observerSendsAndReceivesEvictions() {
        start(NodeSpec::observer);
        cache("n1", "rights").put("ann", "admin");
        cache("n2", "rights").put("bob", "admin");

        cache("n2", "rights").evict("ann");
        cache("n1", "rights").evict("bob");
        cluster.advance(ofSeconds(2));

        assertThat(cache("n1", "rights").get("ann")).isNull();
        assertThat(cache("n2", "rights").get("bob")).isNull();
    }
}
