package io.fluxgossip;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.simulation.Seeds;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Machines fail one by one and all at once, with what their disks had not written yet, and start again in any order;
 * disks are slow, or full; networks are cut. When all are back they hold the same, no write is lost that was kept, and
 * nothing that somebody saw and deleted is there again.
 */
@Tag("storm")
class DurableStormTest {

    private static final int SEEDS = 300;

    @Test
    void nothingThatWasKeptIsLostAndNothingDeletedComesBack() {
        Seeds.each("storm of disks", SEEDS, seed -> {
            try (Run run = new Run(seed)) {
                run.run();
            }
        });
    }

    /**
     * A write that was acknowledged.
     *
     * @param value null if it is a delete
     * @param seen what its writer had seen of the key
     */
    private record Write(
            String node,
            Version version,
            String key,
            @Nullable String value,
            @Nullable String seen,
            Duration at) {}

    private static final class Run implements AutoCloseable {
        private final SplittableRandom random;
        private final MemoryStorage storage;
        private final SimulatedCluster cluster;
        private final TopicSpec<String, String> spec;
        private final Fsync fsync;
        private final int keys;

        /** Whether deletes are forgotten before all have heard of them: what those had replaced may come back then. */
        private final boolean forgets;

        private final int nodes;

        private final Set<String> down = new TreeSet<>();

        /** How often the machine of each node has failed. */
        private final Map<String, Integer> lives = new HashMap<>();

        private final List<Write> acknowledged = new ArrayList<>();

        /** Those that may have gone with their node: written since its last batch. */
        private final Set<Write> uncertain = new HashSet<>();

        /** The keys of deletes that nobody has acknowledged, and that may be there nevertheless. */
        private final List<String> unacknowledgedDeletes = new ArrayList<>();

        private int values;

        Run(long seed) {
            random = new SplittableRandom(seed);
            storage = new MemoryStorage(seed);
            nodes = random.nextInt(1, 5);
            keys = random.nextInt(1, 7);
            Detection detection = Detection.probing().every(Duration.ofMillis(300));
            cluster = SimulatedCluster.of(
                    nodes, seed, node -> node.storage(storage).detection(detection));
            fsync = random.nextBoolean()
                    ? Fsync.eachWrite()
                    : Fsync.every(Duration.ofMillis(random.nextInt(50, 2_000)));
            Duration interval = Duration.ofMillis(random.nextInt(100, 800));
            Duration ttl = random.nextBoolean() ? Duration.ofDays(1) : Duration.ofSeconds(random.nextInt(2, 40));
            int tombstones = random.nextInt(4) == 0 ? random.nextInt(1, 4) : 1_000;
            forgets = tombstones < 1_000 || ttl.toDays() < 1;
            spec = TopicSpec.of("t", Codec.utf8(), Codec.utf8())
                    .mode(
                            random.nextBoolean()
                                    ? Mode.async(interval)
                                    : Mode.sync().repairEvery(interval))
                    .tombstoneTtl(ttl)
                    .maxTombstones(tombstones)
                    .durable(fsync);
            cluster.topics(spec);
            cluster.loss(random.nextInt(3) == 0 ? random.nextDouble() * 0.3 : 0);
        }

        private String any() {
            return "n" + random.nextInt(1, nodes + 1);
        }

        private Topic<String, String> topic(String name) {
            return cluster.node(name).topic(spec);
        }

        void run() {
            for (int i = random.nextInt(20, 70); i > 0; i--) {
                int most = random.nextInt(50) == 0 ? 250_000 : random.nextInt(12) == 0 ? 20_000 : 300;
                cluster.advance(Duration.ofMillis(random.nextLong(5) * random.nextInt(1, most)));
                for (int many = random.nextInt(6) == 0 ? random.nextInt(12) : 1; many > 0; many--) {
                    write(any());
                }
                act(random.nextInt(100), any());
            }
            cluster.heal();
            cluster.loss(0);
            for (int i = 1; i <= nodes; i++) {
                storage.full("n" + i, false);
                start("n" + i);
            }
            cluster.advance(Duration.ofSeconds(20));
            cluster.runUntilConverged();
            check(topic("n1").snapshot());
        }

        private void act(int dice, String name) {
            if (dice < 18) {
                crash(name);
            } else if (dice < 48) {
                start(name);
            } else if (dice < 52) {
                for (int i = 1; i <= nodes; i++) {
                    crash("n" + i);
                }
            } else if (dice < 58) {
                storage.latency(name, Duration.ofMillis(random.nextInt(200)), cluster.scheduler());
            } else if (dice < 64) {
                storage.full(name, fsync.isEachWrite() && random.nextBoolean());
            } else if (dice < 70) {
                cluster.partition(name);
            } else if (dice < 76) {
                cluster.heal();
            }
        }

        private void write(String name) {
            if (down.contains(name)) {
                return;
            }
            Topic<String, String> topic = topic(name);
            String key = "k" + random.nextInt(keys);
            String value = random.nextInt(3) == 0 ? null : "v" + values++;
            String seen = isCovered(topic, key) ? topic.get(key) : null;
            int life = lives.getOrDefault(name, 0);
            if (value == null) {
                unacknowledgedDeletes.add(key);
            }
            (value == null ? topic.remove(key) : topic.put(key, value))
                    .subscribe(
                            version -> {
                                if (lives.getOrDefault(name, 0) != life) {
                                    return; // a machine that has failed tells nobody anything
                                }
                                acknowledged.add(new Write(name, version, key, value, seen, cluster.time()));
                                if (value == null) {
                                    unacknowledgedDeletes.remove(key);
                                }
                            },
                            failure -> {});
        }

        /** What a node knows beyond a gap alone may come like any other write when its delete is forgotten. */
        private static boolean isCovered(Topic<String, String> topic, String key) {
            Replica replica = ((LocalTopic<?, ?>) topic).replica();
            Entry held = replica.get(Bytes.utf8(key));
            return held != null && replica.watermark(held.origin()) >= held.timestamp();
        }

        private void crash(String name) {
            if (down.add(name)) {
                lives.merge(name, 1, Integer::sum);
                storage.crash(name);
                cluster.crash(name);
                if (!fsync.isEachWrite()) {
                    Duration kept = cluster.time().minus(fsync.interval()).minusMillis(800);
                    acknowledged.stream()
                            .filter(write ->
                                    write.node().equals(name) && write.at().compareTo(kept) > 0)
                            .forEach(uncertain::add);
                }
            }
        }

        private void start(String name) {
            if (down.remove(name)) {
                cluster.restart(name);
                topic(name);
            }
        }

        /** Of each key. */
        private void check(Map<String, String> held) {
            for (int i = 0; i < keys; i++) {
                String key = "k" + i;
                String value = held.get(key);
                Write last = acknowledged.stream()
                        .filter(write -> write.key().equals(key) && !uncertain.contains(write))
                        .max(Comparator.comparing(Write::version))
                        .orElse(null);
                Write shown = acknowledged.stream()
                        .filter(write -> value != null && Objects.equals(write.value(), value))
                        .findFirst()
                        .orElse(null);
                if (last != null && last.value() != null && value == null && !mayBeDeleted(last)) {
                    throw new AssertionError("a write is lost: " + last);
                }
                boolean isOlder =
                        last != null && shown != null && shown.version().compareTo(last.version()) < 0;
                if (isOlder && !forgets) {
                    throw new AssertionError(
                            "an older write has come back: " + shown + ", " + last + " " + spec.config());
                }
                if (last != null && last.value() == null && value != null && value.equals(last.seen())) {
                    throw new AssertionError("what was deleted is there again: " + value + ", " + last);
                }
            }
        }

        /** By a write that was not acknowledged, or is not kept for certain, and is there nevertheless. */
        private boolean mayBeDeleted(Write write) {
            return uncertain.stream()
                            .anyMatch(other -> other.key().equals(write.key())
                                    && other.value() == null
                                    && other.version().compareTo(write.version()) > 0)
                    || unacknowledgedDeletes.contains(write.key());
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
