package io.fluxgossip.benchmarks.ledger;

import static io.fluxgossip.benchmarks.ledger.FeatureCluster.key;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Merges;
import io.fluxgossip.Put;
import io.fluxgossip.SetTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.benchmarks.ledger.FeatureCluster.Cost;
import io.fluxgossip.benchmarks.ledger.FeatureCluster.Order;
import io.fluxgossip.spring.cache.GossipCacheManager;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The scenarios of the {@link FeatureLedger}. The first node writes, and the second one subscribes. */
final class Features {

    private static final int ROWS = 200;

    private static final Comparator<Map.Entry<String, Order>> BY_CENTS =
            Comparator.comparingLong(row -> row.getValue().cents());

    private Features() {}

    static List<Feature> all() {
        return Stream.of(calls(), streams(), views(), subscribers(), merging(), topics(), work(), caches())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Feature> calls() {
        return List.of(
                call("put", (orders, row) -> orders.put(key(row), Order.of(row, 1))),
                call("put-owned", (orders, row) -> orders.put(key(row), Order.of(row, 1), Put.owned())),
                call(
                        "put-expiring",
                        (orders, row) -> orders.put(key(row), Order.of(row, 1), Put.expiring(ofMinutes(5)))),
                call(
                        "put-held-by",
                        (orders, row) ->
                                orders.put(key(row), Order.of(row, 1), Put.heldBy(Ack.holders(), ofSeconds(5)))),
                call("update", (orders, row) -> orders.update(key(row), order -> Order.of(row, 1))),
                call("remove", (orders, row) -> orders.remove(key(row))),
                call("get", (orders, row) -> Mono.justOrEmpty(orders.get(key(row)))),
                call("first-value", (orders, row) -> orders.value(key(row)).next()),
                call(
                        "first-of-prefix",
                        (orders, row) -> orders.changes(Watch.prefix(key(row))).next()),
                call(
                        "put-then-converged",
                        (orders, row) -> orders.put(key(row), Order.of(row, 1))
                                .then(orders.converged(Ack.holders()).next())),
                new Feature("put-all-per-row/rows", ROWS, (cluster, rows) -> {
                    cluster.orders(0);
                    return cluster.costOf(rows, () -> cluster.orders(rows));
                }),
                new Feature("join-per-row/rows", ROWS, (cluster, rows) -> {
                    cluster.orders(rows);
                    GossipNode added = cluster.simulation().add("added");
                    return cluster.costOf(
                            rows,
                            () -> cluster.run(added.topic(FeatureCluster.ORDERS).ready()));
                }),
                new Feature("publish/kept-events", ROWS, Features::publish));
    }

    /** One call for a row of a topic. */
    private static Feature call(String name, BiFunction<Topic<String, Order>, Integer, Mono<?>> call) {
        return new Feature(name + "/rows", ROWS, (cluster, rows) -> {
            Topic<String, Order> orders = cluster.orders(rows).get(0);
            return cluster.costOfEach(row -> cluster.run(call.apply(orders, row)));
        });
    }

    private static Cost publish(FeatureCluster cluster, int kept) {
        List<EventTopic<String>> topics = cluster.simulation().topics(TopicSpec.events("events", Codec.utf8()));
        topics.get(1).events().subscribe();
        cluster.run(topics.get(0).publishAll(Flux.range(0, kept).map(FeatureCluster::key)));
        return cluster.costOfEach(number -> cluster.run(topics.get(0).publish(key(number))));
    }

    private static List<Feature> streams() {
        return List.of(
                stream("changes", Topic::changes),
                stream("states", Topic::states),
                stream("converged", orders -> orders.converged(Ack.holders())),
                stream("agreement", Topic::agreement),
                stream("stale-after", orders -> orders.staleAfter(ofSeconds(10), Ack.holders())));
    }

    private static List<Feature> views() {
        return List.of(
                stream(
                        "view-filter",
                        orders -> orders.view()
                                .filter((id, order) -> order.cents() % 2 == 0)
                                .states()),
                stream(
                        "view-count-by",
                        orders -> orders.view()
                                .countBy((id, order) -> order.state())
                                .states()),
                stream(
                        "view-group-by",
                        orders -> orders.view()
                                .groupBy((id, order) -> order.state())
                                .diffs(Duration.ZERO)),
                stream(
                        "view-index-by",
                        orders -> orders.view()
                                .indexBy((id, order) -> order.state())
                                .get("state-0")
                                .states()),
                stream("view-join", Features::joinWithCustomers),
                stream("view-top", orders -> orders.view().top(10, BY_CENTS)),
                stream("view-keep", orders -> orders.view().keep().flux()),
                stream(
                        "view-converged",
                        orders -> orders.convergedView(Ack.holders()).diffs(Duration.ZERO)));
    }

    private static Flux<?> joinWithCustomers(Topic<String, Order> orders) {
        return orders.view()
                .join(
                        orders.view().countBy((id, order) -> order.customer()),
                        (id, order) -> order.customer(),
                        (order, count) -> order.cents() * count)
                .states();
    }

    /** One changed row, while another node has a subscriber. */
    private static Feature stream(String name, Function<Topic<String, Order>, Flux<?>> stream) {
        return new Feature(name + "/rows", ROWS, (cluster, rows) -> {
            List<Topic<String, Order>> topics = cluster.orders(rows);
            stream.apply(topics.get(1)).subscribe();
            return costOfEachPut(cluster, topics.get(0));
        });
    }

    private static Cost costOfEachPut(FeatureCluster cluster, Topic<String, Order> orders) {
        return cluster.costOfEach(row -> cluster.run(orders.put(key(row), Order.of(row, 1))));
    }

    private static List<Feature> subscribers() {
        return List.of(
                subscribers("value", (orders, row) -> orders.value(key(row))),
                subscribers("prefix", (orders, row) -> orders.changes(Watch.prefix(key(row)))),
                subscribers("matching", (orders, row) -> orders.changes(Watch.matching(key(row)::equals))),
                subscribers("states", (orders, row) -> orders.states()),
                subscribers("converged", (orders, row) -> orders.converged(Ack.holders())),
                subscribers("view-value", (orders, row) -> orders.view().value(key(row))),
                subscribers("view-states", (orders, row) -> orders.view().states()));
    }

    /** One changed row, while another node has many subscribers. */
    private static Feature subscribers(String name, BiFunction<Topic<String, Order>, Integer, Flux<?>> stream) {
        return new Feature(name + "/subscribers", 2, (cluster, count) -> {
            List<Topic<String, Order>> topics = cluster.orders(ROWS);
            IntStream.range(0, count)
                    .forEach(row -> stream.apply(topics.get(1), row).subscribe());
            return costOfEachPut(cluster, topics.get(0));
        });
    }

    private static List<Feature> merging() {
        return List.of(
                new Feature(
                        "set-of-text/elements",
                        50,
                        (cluster, size) -> set(cluster, size, Codec.utf8(), FeatureCluster::key)),
                new Feature(
                        "set-of-records/elements",
                        50,
                        (cluster, size) -> set(cluster, size, Codec.json(Order.class), number -> Order.of(number, 0))),
                new Feature("contains-in-set-of-sets/elements", 50, Features::containsAmongElementsWithSets),
                new Feature("counter/keys", ROWS, (cluster, keys) -> {
                    List<CounterTopic<String>> counters =
                            cluster.simulation().topics(TopicSpec.counter("counts", Codec.utf8()));
                    return costOfEachWrite(
                            cluster, keys, (node, key) -> counters.get(node).add(key, 1));
                }),
                new Feature("siblings/keys", ROWS, (cluster, keys) -> {
                    var topics =
                            cluster.simulation().topics(TopicSpec.siblings("siblings", Codec.utf8(), Codec.utf8()));
                    return costOfEachWrite(
                            cluster, keys, (node, key) -> topics.get(node).put(key, "of " + node));
                }),
                new Feature("merge/keys", ROWS, (cluster, keys) -> {
                    var topics = cluster.simulation()
                            .topics(TopicSpec.of("max", Codec.utf8(), Codec.json(Integer.class))
                                    .merging(Merges.max()));
                    return costOfEachWrite(
                            cluster, keys, (node, key) -> topics.get(node).merge(key, node));
                }));
    }

    /** An addition and a removal in one set, whose size a view on another node shows. */
    private static <E> Cost set(FeatureCluster cluster, int size, Codec<E> codec, IntFunction<E> element) {
        List<SetTopic<String, E>> sets = cluster.simulation().topics(TopicSpec.set("sets", Codec.utf8(), codec));
        cluster.run(Flux.range(0, size)
                .concatMap(number -> sets.get(0).add("set", element.apply(number)))
                .then());
        sets.get(1).view().mapValues((key, set) -> set.size()).states().subscribe();
        return cluster.costOfEach(number -> {
            cluster.run(sets.get(0).add("set", element.apply(size + number)));
            cluster.run(sets.get(0).remove("set", element.apply(number)));
        });
    }

    /** An element whose bytes would depend on the order of its set. */
    record Grant(String user, Set<String> roles) {

        static Grant of(int number) {
            return new Grant(key(number), Set.of("read", "write"));
        }
    }

    /** The lookups of an element that is in the set, and of one that is not. */
    private static Cost containsAmongElementsWithSets(FeatureCluster cluster, int size) {
        SetTopic<String, Grant> grants = cluster.simulation()
                .topics(TopicSpec.set("grants", Codec.utf8(), Codec.json(Grant.class)))
                .getFirst();
        cluster.run(Flux.range(0, size)
                .concatMap(number -> grants.add("set", Grant.of(number)))
                .then());
        return cluster.costOfEach(number -> {
            grants.contains("set", Grant.of(number % size));
            grants.contains("set", Grant.of(size + number));
        });
    }

    /** A write by the second node to a key that the first one has written. */
    private static Cost costOfEachWrite(FeatureCluster cluster, int keys, BiFunction<Integer, String, Mono<?>> write) {
        cluster.run(Flux.range(0, keys)
                .concatMap(number -> write.apply(0, key(number)))
                .then());
        return cluster.costOfEach(number -> cluster.run(write.apply(1, key(number))));
    }

    private static List<Feature> topics() {
        return List.of(
                new Feature(
                        "open-per-topic/topics",
                        10,
                        (cluster, count) -> cluster.costOf(count, () -> open(cluster, count))),
                new Feature("put/topics", 10, (cluster, count) -> costOfEachPut(cluster, open(cluster, count))),
                new Feature(
                        "durable-put/topics",
                        10,
                        (cluster, count) -> costOfEachPut(cluster, open(cluster, count, TopicSpec::durable))),
                new Feature("durable-stop-per-topic/topics", 10, (cluster, count) -> {
                    open(cluster, count, TopicSpec::durable);
                    return cluster.costOf(count, cluster.nodes().getLast()::close);
                }),
                new Feature("durable-start-per-topic/topics", 10, Features::restartFromDisk),
                new Feature("idle-second/topics", 10, (cluster, count) -> {
                    open(cluster, count);
                    return cluster.costOfEach(number -> cluster.simulation().advance(ofSeconds(1)));
                }),
                new Feature("leave-per-topic/topics", 10, (cluster, count) -> {
                    List<Topic<String, String>> topics = open(cluster, count);
                    return cluster.costOf(
                            count,
                            () -> cluster.run(
                                    Mono.when(topics.stream().map(Topic::leave).toList())));
                }));
    }

    private static Cost costOfEachPut(FeatureCluster cluster, List<Topic<String, String>> topics) {
        return cluster.costOfEach(
                number -> cluster.run(topics.get(number % topics.size()).put("key", key(number))));
    }

    private static Cost restartFromDisk(FeatureCluster cluster, int count) {
        open(cluster, count, TopicSpec::durable);
        cluster.simulation().crash("n3");
        return cluster.costOf(count, () -> {
            GossipNode restarted = cluster.simulation().restart("n3");
            cluster.run(Flux.range(0, count)
                    .flatMap(number -> restarted.topic(specOf(number).durable()).ready(), count)
                    .then());
        });
    }

    private static TopicSpec<String, String> specOf(int number) {
        return TopicSpec.of(key(number), Codec.utf8(), Codec.utf8());
    }

    private static List<Topic<String, String>> open(FeatureCluster cluster, int count) {
        return open(cluster, count, UnaryOperator.identity());
    }

    /** Opens topics with one entry on all nodes, and returns those of the first node. */
    private static List<Topic<String, String>> open(
            FeatureCluster cluster, int count, UnaryOperator<TopicSpec<String, String>> options) {
        List<Topic<String, String>> topics = IntStream.range(0, count)
                .mapToObj(number -> cluster.simulation()
                        .topics(options.apply(specOf(number)))
                        .get(0))
                .toList();
        cluster.run(Flux.fromIterable(topics)
                .flatMap(topic -> topic.put("key", "value"))
                .then());
        cluster.settle();
        return topics;
    }

    private static List<Feature> work() {
        return List.of(
                new Feature("shards-add-row/jobs", 50, (cluster, jobs) -> {
                    List<Topic<String, Order>> topics = cluster.orders(jobs);
                    for (int node = 0; node < topics.size(); node++) {
                        cluster.nodes()
                                .get(node)
                                .shards("jobs")
                                .run(topics.get(node).view(), (id, order, stop) -> stop)
                                .subscribe();
                    }
                    return cluster.costOfEach(
                            number -> cluster.run(topics.get(0).put(key(jobs + number), Order.of(number, 0))));
                }),
                new Feature("idle-second/singletons", 2, (cluster, count) -> {
                    for (GossipNode node : cluster.nodes()) {
                        IntStream.range(0, count)
                                .forEach(number -> node.singleton(key(number))
                                        .run(stop -> stop)
                                        .subscribe());
                    }
                    return cluster.costOfEach(number -> cluster.simulation().advance(ofSeconds(1)));
                }));
    }

    private static List<Feature> caches() {
        return List.of(
                new Feature("cache-hit/keys", ROWS, (cluster, keys) -> {
                    Cache cache = filledCaches(cluster, keys).get(0);
                    return cluster.costOfEach(number -> cache.get(key(number)));
                }),
                new Feature(
                        "cache-evict/keys",
                        ROWS,
                        (cluster, keys) -> costOfEachEviction(
                                cluster, filledCaches(cluster, keys).get(0))),
                new Feature("cache-evict/earlier-evictions", 1_000, (cluster, earlier) -> {
                    Cache cache = filledCaches(cluster, ROWS).get(0);
                    IntStream.range(0, earlier).forEach(cache::evict);
                    return costOfEachEviction(cluster, cache);
                }),
                new Feature("cache-burst-per-key/keys", 1_000, (cluster, keys) -> {
                    Cache cache = filledCaches(cluster, ROWS).get(0);
                    return cluster.costOf(keys, () -> {
                        IntStream.range(0, keys).forEach(number -> cache.evict(key(number)));
                        cluster.simulation().advance(ofSeconds(1));
                    });
                }),
                new Feature("cache-clear-on-all/keys", ROWS, (cluster, keys) -> {
                    List<Cache> caches = filledCaches(cluster, keys);
                    return cluster.costOfEach(number -> {
                        caches.forEach(Cache::clear);
                        cluster.simulation().advance(ofMillis(5));
                    });
                }));
    }

    private static Cost costOfEachEviction(FeatureCluster cluster, Cache cache) {
        return cluster.costOfEach(number -> cluster.run(Mono.fromRunnable(() -> cache.evict(key(number)))));
    }

    private static List<Cache> filledCaches(FeatureCluster cluster, int keys) {
        List<Cache> caches = cluster.nodes().stream()
                .map(node -> new GossipCacheManager(new ConcurrentMapCacheManager(), node))
                .map(manager -> Objects.requireNonNull(manager.getCache("orders")))
                .toList();
        caches.forEach(cache -> IntStream.range(0, keys).forEach(number -> cache.put(key(number), "value")));
        cluster.settle();
        return caches;
    }
}
