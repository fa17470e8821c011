package io.fluxgossip.benchmarks.views;

import com.hazelcast.config.Config;
import com.hazelcast.config.QueryCacheConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.map.QueryCache;
import com.hazelcast.query.Predicates;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Ports;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.libraries.HazelcastNode;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Changes per second through a filter, until its result shows them: a view and Hazelcast's query cache in turn. */
public final class FilterRates {

    private static final Figure RATE = new Figure("changes per second");
    private static final int WARM_UP_TURNS = 2;
    private static final int TURNS = 5;
    private static final int BATCH = 1_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** The rates when {@code batch} rows are written with one call. */
    public record Row(int batch, Spread ours, Spread hazelcast, Spread ratio) {}

    /** A map, and the number of its rows that have passed the filter. */
    private record Filtered(
            BiConsumer<String, String> put, Consumer<Map<String, String>> putAll, IntSupplier matching) {}

    private FilterRates() {}

    /** Measures both libraries with this many keys, a multiple of 1,000. */
    public static List<Row> measure(int keys) {
        QueryCacheConfig whole = new QueryCacheConfig("up");
        whole.getEvictionConfig().setSize(2 * keys); // by default it keeps 10,000 rows only
        Config config = HazelcastNode.config(0, Ports.free());
        config.getMapConfig("rows").addQueryCacheConfig(whole);

        HazelcastInstance member = Hazelcast.newHazelcastInstance(config);
        try (GossipNode node = RSocketGossip.cluster("benchmark").startNow(LIMIT)) {
            Topic<String, String> topic = node.topic(TopicSpec.of("rows", Codec.utf8(), Codec.utf8()));
            AtomicInteger matching = new AtomicInteger();
            topic.view()
                    .filter((key, value) -> value.equals("up"))
                    .states()
                    .subscribe(rows -> matching.set(rows.size()));
            Filtered ours = new Filtered(
                    (key, value) -> topic.put(key, value).block(LIMIT),
                    rows -> topic.putAll(rows).block(LIMIT),
                    matching::get);
            IMap<String, String> map = member.getMap("rows");
            QueryCache<String, String> cache = map.getQueryCache("up", Predicates.equal("this", "up"), true);
            // With setAll, rows that stop matching stay in the cache.
            Filtered theirs = new Filtered(map::set, map::putAll, cache::size);
            return List.of(inTurn(ours, theirs, keys, 1), inTurn(ours, theirs, keys, BATCH));
        } finally {
            member.getLifecycleService().terminate();
        }
    }

    private static Row inTurn(Filtered ours, Filtered theirs, int keys, int batch) {
        Turns.Trial<Filtered, RuntimeException> trial = (map, turn) -> Map.of(RATE, rate(map, keys, batch));
        Turns.measure(List.of(ours, theirs), WARM_UP_TURNS, trial);
        Map<Filtered, Turns> turns = Turns.measure(List.of(ours, theirs), TURNS, trial);
        Turns flux = Turns.of(turns, ours);
        Turns hazelcast = Turns.of(turns, theirs);
        return new Row(batch, flux.spread(RATE), hazelcast.spread(RATE), flux.ratioTo(hazelcast, RATE));
    }

    /** Each key is written once in a pass, so no change can be skipped. */
    private static double rate(Filtered map, int keys, int batch) {
        long begun = System.nanoTime();
        for (String value : List.of("up", "down")) {
            for (int first = 0; first < keys; first += batch) {
                if (batch == 1) {
                    map.put().accept("k" + first, value);
                } else {
                    map.putAll()
                            .accept(IntStream.range(first, first + batch)
                                    .boxed()
                                    .collect(Collectors.toMap(key -> "k" + key, key -> value)));
                }
            }
            while (map.matching().getAsInt() != (value.equals("up") ? keys : 0)) {
                if (System.nanoTime() - begun > LIMIT.toNanos()) {
                    throw new IllegalStateException("the filter has not shown all changes within " + LIMIT);
                }
                LockSupport.parkNanos(200_000);
            }
        }
        return 2e9 * keys / (double) (System.nanoTime() - begun);
    }
}
