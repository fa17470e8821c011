package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Diff;
import io.fluxgossip.GossipNode;
import io.fluxgossip.LiveMap;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.ViewIndex;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs the applications of docs/streams.md. {@link DocsTest} checks that the page shows this code. */
class ComposingStreamsTest {

    private record User(String room) {}

    private record Order(String customer) {}

    private record Instance(boolean healthy) {}

    private record Position(String symbol, long shares) {
        long worthAt(long price) {
            return shares * price;
        }
    }

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    private final Topic<String, Long> prices = topic("prices", Long.class);

    private <V> Topic<String, V> topic(String name, Class<V> type) {
        return cluster.topics(TopicSpec.of(name, Codec.utf8(), Codec.json(type)))
                .get(0);
    }

    /** Returns what a stream emits while these writes are made, one per second. */
    private <T> List<T> during(Flux<T> stream, Mono<?>... writes) {
        List<T> seen = new ArrayList<>();
        Disposable subscription = stream.subscribe(seen::add);
        cluster.advance(ofSeconds(1));
        for (Mono<?> write : writes) {
            write.block();
            cluster.advance(ofSeconds(1));
        }
        subscription.dispose();
        return seen;
    }

    @Test
    void countByTracksUsersPerRoom() {
        Topic<String, User> presence = topic("presence", User.class);
        // docs begin
        View<String, Long> perRoom = presence.view().countBy((connection, user) -> user.room());
        Flux<Long> inLobby = perRoom.value("lobby").map(count -> count.orElse(0L));
        // docs end
        assertThat(during(
                        inLobby,
                        presence.put("a", new User("lobby")),
                        presence.put("b", new User("lobby")),
                        presence.put("a", new User("bar")),
                        presence.remove("b")))
                .containsExactly(0L, 1L, 2L, 1L, 0L);
    }

    @Test
    void filterTracksHealthyInstances() {
        Topic<String, Instance> registry = topic("registry", Instance.class);
        // docs begin
        View<String, Instance> healthy = registry.view().filter((id, instance) -> instance.healthy());
        Flux<Set<String>> targets = healthy.states().map(Map::keySet);
        // docs end
        assertThat(during(targets, registry.put("a", new Instance(true)), registry.put("a", new Instance(false))))
                .containsExactly(Set.of(), Set.of("a"), Set.of());
    }

    @Test
    void joinTracksWorthOfPositions() {
        Topic<String, Position> positions = topic("positions", Position.class);
        // docs begin
        View<String, Long> worth = positions.view().join(prices.view(), (id, p) -> p.symbol(), Position::worthAt);
        View<String, Long> total = worth.aggregate((id, cents) -> "all", 0L, Long::sum, (sum, cents) -> sum - cents);
        // docs end
        assertThat(during(
                        total.value("all").map(sum -> sum.orElse(0L)),
                        positions.putAll(Map.of("a", new Position("tea", 2), "b", new Position("tea", 3))),
                        prices.put("tea", 10L),
                        prices.put("tea", 20L),
                        positions.put("b", new Position("rum", 3))))
                .containsExactly(0L, 50L, 100L, 40L);
    }

    @Test
    void topTracksTenHighestScores() {
        Topic<String, Long> scores = topic("scores", Long.class);
        scores.putAll(Flux.range(1, 20).map(i -> Map.entry("p" + i, (long) i))).block();
        // docs begin
        Comparator<Map.Entry<String, Long>> highestFirst = Map.Entry.comparingByValue(Comparator.reverseOrder());
        Flux<List<Map.Entry<String, Long>>> best = scores.view().top(10, highestFirst);
        // docs end
        assertThat(during(best, scores.put("p1", 2L), scores.remove("p20")))
                .extracting(list -> list.get(0).getKey() + " to " + list.get(9).getKey())
                .containsExactly("p20 to p11", "p19 to p10");
    }

    @Test
    void aLiveMapFollowsTheLayersOfAConfiguration() {
        Topic<String, String> defaults = topic("defaults", String.class);
        Topic<String, String> region = topic("region", String.class);
        // docs begin
        View<String, String> config = defaults.view().overlay(region.view());
        Mono<LiveMap<String, String>> kept = config.keep();
        // docs end
        LiveMap<String, String> map = during(
                        kept.flux(), defaults.putAll(Map.of("a", "1", "b", "1")), region.put("b", "2"))
                .get(0);
        assertThat(map.rows()).isEqualTo(Map.of("a", "1", "b", "2"));
    }

    @Test
    void diffsKeepClientTableUpToDate() {
        Topic<String, Order> orders = topic("orders", Order.class);
        // docs begin
        ViewIndex<String, String, Order> byCustomer = orders.view().indexBy((id, order) -> order.customer());
        Flux<Diff<String, Order>> updates = byCustomer.get("c-17").diffs(Duration.ofMillis(100));
        // docs end
        Map<String, Order> table = new HashMap<>();
        during(updates, orders.put("o-1", new Order("c-17")), orders.put("o-2", new Order("c-17")))
                .forEach(diff -> diff.applyTo(table));
        orders.put("o-2", new Order("c-18")).block();
        during(updates).forEach(diff -> diff.applyTo(table));
        assertThat(table).containsOnlyKeys("o-1");
    }

    @Test
    void mirrorFollowsDatabaseTable() {
        Map<String, Long> database = new HashMap<>(Map.of("tea", 1L, "rum", 2L));
        GossipNode node = cluster.node("n1");
        Mono<Map<String, Long>> loadPrices = Mono.just(database);
        Flux<Long> polls = Mono.delay(ofMillis(300), cluster.scheduler()).repeat();
        Flux<Map<String, Long>> tables = polls.onBackpressureDrop().concatMap(poll -> loadPrices);
        Disposable mirroring = node.singleton("prices")
                .run(stop -> prices.mirrorMaps(tables.takeUntilOther(stop)))
                .subscribe();
        assertThat(during(prices.changes(), Mono.fromRunnable(() -> database.remove("rum"))))
                .extracting(change -> change.getClass().getSimpleName())
                .containsExactly("CaughtUp", "Put", "Put", "Removed");
        mirroring.dispose();
    }
}
