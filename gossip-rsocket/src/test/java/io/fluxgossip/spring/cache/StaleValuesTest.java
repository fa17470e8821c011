package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;

/**
 * Loads, commits and evictions of three instances in any order: no cache serves a value whose load began before an
 * eviction that has arrived there. {@code -Dgossip.interleavings=100000} tries more of them.
 */
@Tag("long")
@Tag("virtual-time")
class StaleValuesTest {

    private static final int INTERLEAVINGS = Integer.getInteger("gossip.interleavings", SampleSize.of(2_000, 5_000));
    private static final int STEPS = 40;
    private static final List<String> KEYS = List.of("tea", "milk");

    /** One cluster for many interleavings, each with keys of its own. */
    private static final class Shop {
        private final SplittableRandom random;
        private final SimulatedCluster cluster;
        private final List<Instance> instances = new ArrayList<>();

        /** The prices in the database. They only rise. */
        private final Map<String, Integer> database = new HashMap<>();

        private int clears;

        Shop(long seed) {
            random = new SplittableRandom(seed);
            cluster = SimulatedCluster.of(3, seed);
            cluster.nodes().forEach(node -> instances.add(new Instance(node)));
        }

        /** An instance of the application. */
        private static final class Instance {
            private final Cache cache;
            private final List<Load> loads = new ArrayList<>();

            Instance(GossipNode node) {
                cache = Objects.requireNonNull(
                        GossipCacheManager.overCaffeine(node, "", List.of()).getCache("prices"));
            }
        }

        /** A value that was read from the database, and is not in the cache yet. */
        private record Load(String key, int price, @Nullable CompletableFuture<Integer> promised) {}

        private void step(String key) {
            Instance one = instances.get(random.nextInt(instances.size()));
            switch (random.nextInt(8)) {
                case 0 -> {
                    database.merge(key, 1, Integer::sum);
                    one.cache.evict(key);
                }
                case 1 -> missAndLoad(one, key);
                case 2 -> retrieve(one, key);
                case 3, 4 -> finish(one);
                case 5 -> cluster.advance(Duration.ofMillis(random.nextInt(3)));
                case 6 -> {
                    if (random.nextInt(50) == 0) {
                        clears++;
                        database.merge(key, 1, Integer::sum);
                        one.cache.clear();
                    }
                }
                default -> {
                    // Otherwise this call would wait for a load that this thread has to finish.
                    if (one.loads.stream().allMatch(load -> load.promised == null)) {
                        one.cache.get(key, () -> price(key));
                    }
                }
            }
        }

        private int price(String key) {
            return database.getOrDefault(key, 0);
        }

        private void missAndLoad(Instance one, String key) {
            if (one.cache.get(key) == null) {
                one.loads.add(new Load(key, price(key), null));
            }
        }

        private void retrieve(Instance one, String key) {
            if (random.nextBoolean() && one.cache.retrieve(key) == null) {
                one.loads.add(new Load(key, price(key), null));
            } else {
                CompletableFuture<Integer> read = one.cache.retrieve(key, () -> {
                    CompletableFuture<Integer> promised = new CompletableFuture<>();
                    one.loads.add(new Load(key, price(key), promised));
                    return promised;
                });
                assertThat(read).isNotNull();
            }
        }

        private void finish(Instance one) {
            if (!one.loads.isEmpty()) {
                Load load = one.loads.remove(random.nextInt(one.loads.size()));
                if (load.promised == null) {
                    one.cache.put(load.key, load.price);
                } else {
                    load.promised.complete(load.price);
                }
            }
        }

        /**
         * Lets all loads and evictions finish. Returns a description of a stale cached price, or null if there is none.
         */
        @Nullable
        String problem(String key) {
            while (instances.stream().anyMatch(one -> !one.loads.isEmpty())) {
                instances.forEach(this::finish);
            }
            cluster.advance(Duration.ofMillis(20));
            for (Instance one : instances) {
                Cache.ValueWrapper held = one.cache.get(key);
                if (held != null && !Integer.valueOf(price(key)).equals(held.get())) {
                    return key + " is " + held.get() + " and costs " + price(key) + ", after " + clears + " clears";
                }
            }
            return null;
        }

        List<String> problems(int interleavings) {
            List<String> found = new ArrayList<>();
            for (int i = 0; i < interleavings; i++) {
                String key = KEYS.get(random.nextInt(KEYS.size())) + i;
                for (int step = 0; step < STEPS; step++) {
                    step(key);
                }
                String problem = problem(key);
                if (problem != null) {
                    found.add(problem);
                }
            }
            cluster.close();
            return found;
        }
    }

    @Test
    void noValueIsServedThatWasLoadedBeforeAnEviction() {
        int shops = 10;
        assertThat(LongStream.range(0, shops)
                        .parallel()
                        .mapToObj(seed -> new Shop(seed).problems(INTERLEAVINGS / shops))
                        .flatMap(List::stream))
                .isEmpty();
    }
}
