package io.fluxgossip.spring.cache;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.NodeInternals;
import io.fluxgossip.spring.TestTransactions;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.Exemption;
import io.fluxgossip.storm.StormSeeds;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Instances read and change a database through their caches, during cuts, pauses, restarts, bursts and transactions.
 * After the faults have ended, each cached value equals the one in the database. No entry expires during a run.
 */
@Tag("storm")
@Tag("long")
@Tag("virtual-time")
class EvictionStormTest {

    private static final int SEEDS = 10;
    private static final int ROUNDS = 6;
    private static final int STEPS = 120;
    private static final int KEYS = 30;
    private static final List<String> TABLES = List.of("prices", "rights", "orders");

    private enum Check {
        VALUE_AFTER_FAULTS,
        VALUE_WITHOUT_FAULTS
    }

    @Test
    void noStaleValueStaysWithDefaultSettings() {
        runStorms(node -> node);
    }

    @Test
    void noStaleValueStaysIfBurstsExceedTheHeapBudget() {
        runStorms(node -> node.heapBudget(500_000));
    }

    private static void runStorms(UnaryOperator<NodeSpec> settings) {
        StormSeeds.each("storm of evictions", SEEDS, List.of(Check.values()), seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            try (SimulatedCluster cluster = SimulatedCluster.of(random.nextInt(2, 6), random.nextLong(), settings)) {
                new Storm(cluster.latency(ofMillis(1), ofMillis(5)), random).run();
            }
        });
    }

    private record Row(String table, int key) {}

    /** One run of an application, with the loads that have read the database and not yet filled the cache. */
    private static final class Instance {
        private final GossipNode node;
        private final GossipCacheManager caches;
        private final List<Runnable> loads = new ArrayList<>();

        private final Set<NodeId> met = new HashSet<>();

        /** The rows that this instance has changed. */
        private final Set<Row> changed = new HashSet<>();

        /** The rows that an instance has changed which has crashed before this one met it. */
        private final Set<Row> changedByStrangers = new HashSet<>();

        Instance(GossipNode node) {
            node.members()
                    .contextWrite(NodeInternals.LASTING)
                    .subscribe(event -> met.add(event.member().id()));
            this.node = node;
            this.caches = GossipCacheManager.overCaffeine(node, "", List.of());
        }

        String name() {
            return node.id().name();
        }

        Cache cacheOf(Row row) {
            return Objects.requireNonNull(caches.getCache(row.table()));
        }
    }

    private static final class Storm {
        private final SimulatedCluster cluster;
        private final SplittableRandom random;
        private final List<Instance> instances = new ArrayList<>();
        private final Map<Row, Integer> database = new HashMap<>();

        /** Whether this round has had a fault, after which a leave may be unable to hand its evictions over. */
        private boolean hasFault;

        private int checkedValues;

        Storm(SimulatedCluster cluster, SplittableRandom random) {
            this.cluster = cluster;
            this.random = random;
            cluster.nodes().forEach(node -> instances.add(new Instance(node)));
        }

        void run() {
            cluster.advance(ofSeconds(15));
            for (int round = 0; round < ROUNDS; round++) {
                instances.forEach(this::readAll);
                boolean allowsFaults = random.nextInt(3) > 0;
                for (int step = 0; step < STEPS; step++) {
                    step(allowsFaults);
                }
                settle();
                instances.forEach(this::check);
                hasFault = false;
            }
            instances.forEach(this::readAll);
            cluster.advance(ofSeconds(60));
            checkedValues = 0;
            instances.forEach(this::check);
            assertThat(checkedValues)
                    .as("values that stay cached in a quiet cluster")
                    .isEqualTo(instances.size() * TABLES.size() * KEYS);
        }

        private <T> T any(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }

        private void step(boolean allowsFaults) {
            Instance one = any(instances);
            Row row = new Row(any(TABLES), random.nextInt(KEYS));
            int choice = random.nextInt(100);
            if (choice < 30) {
                beginLoad(one, row);
            } else if (choice < 50) {
                finishLoads(one);
            } else if (choice < 65) {
                update(one, row);
            } else if (choice < 72) {
                updateInTransaction(one, row);
            } else if (choice < 74) {
                burst(one, row);
            } else if (choice < 76) {
                restart(one);
            } else if (choice < 77) {
                one.node.completeStreams();
            } else if (choice < 82 && allowsFaults) {
                fault(one);
            } else {
                cluster.advance(ofMillis(random.nextInt(any(List.of(3, 3, 30, 1_000, 20_000)))));
            }
        }

        private int stored(Row row) {
            return database.getOrDefault(row, 0);
        }

        private void readAll(Instance one) {
            rows().forEach(row -> one.cacheOf(row).get(row.key(), () -> stored(row)));
        }

        private void beginLoad(Instance one, Row row) {
            Cache cache = one.cacheOf(row);
            if (cache.get(row.key()) == null) {
                int value = stored(row);
                one.loads.add(() -> cache.put(row.key(), value));
            }
        }

        private static void finishLoads(Instance one) {
            one.loads.forEach(Runnable::run);
            one.loads.clear();
        }

        private void update(Instance one, Row row) {
            database.merge(row, 1, Integer::sum);
            evict(one, row);
        }

        private void evict(Instance one, Row row) {
            one.changed.add(row);
            if (random.nextInt(100) == 0) {
                one.cacheOf(row).clear();
            } else {
                one.cacheOf(row).evict(row.key());
            }
        }

        /** The eviction precedes the commit, and all instances load the old row in between. */
        private void updateInTransaction(Instance one, Row row) {
            Runnable commit = () -> {
                cluster.advance(ofMillis(random.nextInt(30)));
                instances.forEach(reader -> beginLoad(reader, row));
                finishLoads(any(instances));
                database.merge(row, 1, Integer::sum);
            };
            new TransactionTemplate(new TestTransactions.Transactions(commit))
                    .executeWithoutResult(transaction -> evict(one, row));
        }

        /** Evicts keys that no instance holds, and ends with one that they may hold. */
        private void burst(Instance one, Row row) {
            Cache cache = one.cacheOf(row);
            for (int key = KEYS + random.nextInt(any(List.of(1_500, 15_000))); key >= KEYS; key--) {
                cache.evict(key);
            }
            update(one, row);
        }

        private void restart(Instance one) {
            List<Instance> unaware = instances.stream()
                    .filter(other -> !other.equals(one) && !other.met.contains(one.node.id()))
                    .toList();
            if (hasFault || random.nextBoolean()) {
                cluster.crash(one.name());
                unaware.forEach(other -> other.changedByStrangers.addAll(one.changed));
                hasFault = true;
            } else {
                cluster.runUntil(one.node.leave().toFuture()::isDone);
            }
            instances.set(instances.indexOf(one), new Instance(cluster.restart(one.name())));
        }

        private void fault(Instance one) {
            hasFault = true;
            Instance other = instances.get((instances.indexOf(one) + 1) % instances.size());
            switch (random.nextInt(5)) {
                case 0 -> cluster.partition(one.name());
                case 1 -> cluster.cut(one.name(), other.name());
                case 2 -> cluster.cutSilently(one.name(), other.name());
                case 3 -> cluster.pause(one.name(), ofMillis(random.nextInt(1, 50_000)));
                default -> cluster.heal();
            }
        }

        private void settle() {
            cluster.heal();
            cluster.advance(ofSeconds(hasFault ? 150 : 20));
            for (Instance one : instances) {
                finishLoads(one);
            }
        }

        private void check(Instance one) {
            for (Row row : rows()) {
                Map<?, ?> cache = ((com.github.benmanes.caffeine.cache.Cache<?, ?>)
                                one.cacheOf(row).getNativeCache())
                        .asMap();
                Object cached = cache.get(row.key());
                if (cached == null) {
                    continue;
                }
                checkedValues++;
                Coverage.count(hasFault ? Check.VALUE_AFTER_FAULTS : Check.VALUE_WITHOUT_FAULTS);
                if (!cached.equals(stored(row))) {
                    assertThat(Exemption.EVICTOR_WAS_NEVER_MET.appliesIf(one.changedByStrangers.contains(row)))
                            .as("%s is stale on %s after %s", row, one.name(), cluster.time())
                            .isTrue();
                    cache.remove(row.key());
                }
            }
            one.changedByStrangers.clear();
        }

        private static List<Row> rows() {
            List<Row> rows = new ArrayList<>();
            for (String table : TABLES) {
                for (int key = 0; key < KEYS; key++) {
                    rows.add(new Row(table, key));
                }
            }
            return rows;
        }
    }
}
