package io.fluxgossip.storm;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.merging.MergedReads;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Nodes write to merging topics while others crash, restart, leave and are partitioned, and the cells of departed nodes
 * are compacted. The values read are compared with the causal history of all writes.
 */
@Tag("storm")
class MergingStormTest {

    private static final int SEEDS = 100;

    @Test
    void counterNeitherLosesNorDuplicatesIncrements() {
        StormSeeds.each("storm of counters", SEEDS, seed -> run(new Counters(seed)));
    }

    @Test
    void setContainsAddedElementsWithoutCausallyLaterRemove() {
        StormSeeds.each("storm of sets", SEEDS, seed -> run(new Sets(seed)));
    }

    @Test
    void siblingsAreWritesThatWereNotSuperseded() {
        StormSeeds.each("storm of siblings", SEEDS, seed -> run(new Siblings(seed)));
    }

    @Test
    void mergedValueCombinesWritesThatWereNotSuperseded() {
        StormSeeds.each("storm of merged values", SEEDS, seed -> run(new Merged(seed)));
    }

    static void run(Storm<?> storm) {
        try (storm) {
            storm.run();
        }
    }

    /** One random run with faults. Subclasses supply the writes and the checks. */
    abstract static class Storm<T extends ReadableTopic<String, ?>> implements AutoCloseable {

        /** Maximum milliseconds between two observations. Obsolete cells are kept for longer than this. */
        private static final int MAX_UNOBSERVED_MILLIS = 10_000;

        final SplittableRandom random;
        final int keys;
        private final SimulatedCluster cluster;
        private final MergingSpec<T> spec;
        private final int nodes;
        private final Set<String> down = new TreeSet<>();
        private int writes;

        Storm(long seed, MergingSpec<T> kind) {
            random = new SplittableRandom(seed);
            nodes = random.nextInt(2, 7);
            keys = random.nextInt(1, 4);
            cluster = SimulatedCluster.of(
                    nodes, seed, node -> node.detection(Detection.probing().every(Duration.ofSeconds(1))));
            Duration interval = Duration.ofMillis(random.nextInt(100, 800));
            spec = kind.mode(
                            random.nextBoolean()
                                    ? Mode.async(interval)
                                    : Mode.sync().repairEvery(interval))
                    .reconciliation(
                            switch (random.nextInt(4)) {
                                case 0 -> Reconciliation.handshake();
                                case 1 -> Reconciliation.sketch();
                                case 2 -> Reconciliation.perPeer();
                                default -> Reconciliation.auto();
                            });
            cluster.topics(spec);
            cluster.latency(Duration.ofMillis(1), Duration.ofMillis(random.nextInt(1, 60)));
            cluster.loss(random.nextInt(3) == 0 ? random.nextDouble() * 0.3 : 0);
        }

        /** Makes a random write to this topic. */
        abstract void write(T topic, String key, int number);

        /** Observes the topics of the running nodes. Called after each step. */
        abstract void observe(Map<String, T> running);

        /** Checks the final state, after the cluster has converged. */
        abstract void check(Map<String, T> running);

        final Duration now() {
            return cluster.time();
        }

        final String key() {
            return "k" + random.nextInt(keys);
        }

        private T topic(String name) {
            return cluster.node(name).topic(spec);
        }

        private Map<String, T> runningTopics() {
            Map<String, T> running = new TreeMap<>();
            for (int i = 1; i <= nodes; i++) {
                if (!down.contains("n" + i)) {
                    running.put("n" + i, topic("n" + i));
                }
            }
            return running;
        }

        void run() {
            for (int i = random.nextInt(20, 70); i > 0; i--) {
                int maxMillis = random.nextInt(20) == 0 ? 60_000 : random.nextInt(6) == 0 ? 5_000 : 300;
                advance(random.nextInt(maxMillis));
                String name = "n" + random.nextInt(1, nodes + 1);
                if (!down.contains(name)) {
                    for (int many = random.nextInt(4); many > 0; many--) {
                        write(topic(name), key(), writes++);
                    }
                }
                observe(runningTopics());
                act(random.nextInt(100), "n" + random.nextInt(1, nodes + 1));
                observe(runningTopics());
            }
            cluster.heal();
            cluster.loss(0);
            List.copyOf(down).forEach(this::start);
            advance(1_000 * random.nextInt(20, 100));
            cluster.runUntilConverged();
            observe(runningTopics());
            check(runningTopics());
        }

        /** Advances time in steps so short that no cell can appear and be removed between two observations. */
        private void advance(int millis) {
            for (int left = millis; left > 0; left -= MAX_UNOBSERVED_MILLIS) {
                cluster.advance(Duration.ofMillis(Math.min(left, MAX_UNOBSERVED_MILLIS)));
                observe(runningTopics());
            }
        }

        private void act(int dice, String name) {
            if (dice < 10) {
                if (down.size() < nodes - 1 && down.add(name)) {
                    cluster.crash(name);
                }
            } else if (dice < 30) {
                start(name);
            } else if (dice < 36) {
                cluster.partition(name);
            } else if (dice < 45) {
                cluster.heal();
            } else if (dice < 50 && !down.contains(name)) {
                cluster.pause(name, Duration.ofMillis(random.nextInt(8_000)));
            } else if (dice < 54 && down.size() < nodes - 1 && down.add(name)) {
                GossipNode node = cluster.node(name);
                node.leave().subscribe();
                cluster.runUntil(node::isDisposed);
            }
        }

        private void start(String name) {
            if (down.remove(name)) {
                cluster.restart(name);
                topic(name);
            }
        }

        static void verify(boolean holds, Supplier<String> otherwise) {
            if (!holds) {
                throw new AssertionError(otherwise.get());
            }
        }

        @Override
        public void close() {
            cluster.close();
        }
    }

    /**
     * A storm of counters. Each write adds a different power of four, so the base-4 digits of a sum show which writes
     * it contains, and a write that was applied twice shows as the digit 2.
     */
    static final class Counters extends Storm<CounterTopic<String>> {
        private static final int MAX_WRITES_PER_KEY = 31;

        private final Map<String, Integer> added = new HashMap<>();

        /** For each key, the writes that at least one running node has applied. */
        private final Map<String, Long> known = new HashMap<>();

        /** The last value read, by node and key. */
        private final Map<String, Long> read = new HashMap<>();

        Counters(long seed) {
            super(seed, TopicSpec.counter("t", Codec.utf8()));
        }

        @Override
        void write(CounterTopic<String> topic, String key, int number) {
            int before = added.getOrDefault(key, 0);
            if (before < MAX_WRITES_PER_KEY) {
                added.put(key, before + 1);
                topic.add(key, 1L << (2 * before)).subscribe();
            }
        }

        @Override
        void observe(Map<String, CounterTopic<String>> running) {
            for (int i = 0; i < keys; i++) {
                String key = "k" + i;
                long all = 0;
                long possible = ((1L << (2 * added.getOrDefault(key, 0))) - 1) & 0x5555555555555555L;
                for (Map.Entry<String, CounterTopic<String>> one : running.entrySet()) {
                    long now = one.getValue().get(key);
                    String place = one.getKey() + " " + key + " " + System.identityHashCode(replicaOf(one.getValue()));
                    long before = Objects.requireNonNullElse(read.put(place, now), 0L);
                    verify(
                            (now & ~possible) == 0,
                            () -> "counted twice at " + place + ": " + Long.toString(now, 4) + " after "
                                    + Long.toString(before, 4));
                    long forgotten = before & ~now;
                    verify(
                            forgotten == 0 || isBehindAnotherNode(one.getValue(), running),
                            () -> "forgotten at " + place + ": " + Long.toString(now, 4) + " after "
                                    + Long.toString(before, 4));
                    read.put(place, now | forgotten);
                    all |= now;
                }
                known.put(key, all);
            }
        }

        /**
         * Whether this node lacks writes of another one. When an amount moves to another cell, its removal from the old
         * cell may arrive before the new cell does.
         */
        private static boolean isBehindAnotherNode(
                CounterTopic<String> topic, Map<String, CounterTopic<String>> running) {
            return running.values().stream()
                    .anyMatch(other -> !replicaOf(topic)
                            .originsBehind(replicaOf(other).digest())
                            .watermarks()
                            .isEmpty());
        }

        @Override
        void check(Map<String, CounterTopic<String>> running) {
            running.forEach((name, topic) -> {
                for (int i = 0; i < keys; i++) {
                    String key = "k" + i;
                    long now = topic.get(key);
                    verify(
                            now == known.getOrDefault(key, 0L),
                            () -> name + " has " + Long.toString(now, 4) + " of " + key + ", all together "
                                    + Long.toString(known.getOrDefault(key, 0L), 4));
                }
            });
        }
    }

    private static Replica replicaOf(ReadableTopic<?, ?> topic) {
        return ((MergedReads<?, ?>) topic).topic().replica();
    }

    /**
     * A write and its causal past.
     *
     * @param cell the key of its entry
     * @param value null for a removal
     * @param past the numbers of the writes that its writer knew, directly or transitively
     */
    private record Write(
            int number,
            Version version,
            Bytes cell,
            String slot,
            @Nullable String value,
            BitSet past,
            Duration time) {}

    /** A storm of topics in which a write supersedes the writes that its writer knows. */
    abstract static class Registers<T extends ReadableTopic<String, ?>> extends Storm<T> {
        private final List<Write> history = new ArrayList<>();

        /**
         * The numbers of the writes that have reached another node. Such a write may have superseded others even if all
         * nodes that held it have crashed by the end.
         */
        private final BitSet replicated = new BitSet();

        /** The numbers of the writes that each replica holds or has held. */
        private final Map<Replica, BitSet> held = new HashMap<>();

        /** For each slot, when the last removal was called that did not complete at once. */
        private final Map<String, Duration> waitingRemovals = new HashMap<>();

        Registers(long seed, MergingSpec<T> spec) {
            super(seed, spec);
        }

        final void recordWrite(T topic, String slot, @Nullable String value, Mono<Version> write) {
            BitSet past = new BitSet();
            for (Write earlier : history) {
                if (earlier.slot().equals(slot) && holds(replicaOf(topic), earlier)) {
                    past.set(earlier.number());
                    past.or(earlier.past());
                }
            }
            Duration called = now();
            Disposable call = write.onErrorComplete(NotReadyException.class).subscribe(version -> {
                Entry cell = replicaOf(topic).find(version);
                if (cell != null || value != null) { // A removal that has waited may have been replaced meanwhile.
                    Bytes cellKey = Objects.requireNonNull(cell).key();
                    history.add(new Write(history.size(), version, cellKey, slot, value, past, now()));
                }
            });
            if (value == null && (!call.isDisposed() || !now().equals(called))) {
                waitingRemovals.put(slot, called);
            }
        }

        /**
         * Records which nodes hold each write or its successor. A watermark that covers the write is not enough: a
         * writer that has overwritten a cell no longer sends the earlier write, and may then crash. The watermark
         * suffices only while some running node holds the write.
         */
        @Override
        void observe(Map<String, T> running) {
            List<Replica> replicas =
                    running.values().stream().map(MergingStormTest::replicaOf).toList();
            for (Write write : history) {
                boolean isThere = replicas.stream().anyMatch(replica -> holds(replica, write));
                for (Replica replica : replicas) {
                    if (holds(replica, write) || (isThere && knows(replica, write))) {
                        heldBy(replica).set(write.number());
                        if (!replica.writer().equals(write.version().origin())) {
                            replicated.set(write.number());
                        }
                    }
                }
            }
        }

        private BitSet heldBy(Replica replica) {
            return held.computeIfAbsent(replica, unknown -> new BitSet());
        }

        private boolean holds(Replica replica, Write write) {
            return heldBy(replica).get(write.number()) || isInItsCell(replica, write, true);
        }

        private static boolean knows(Replica replica, Write write) {
            Version version = write.version();
            return replica.watermark(version.origin()) >= version.timestamp() && !isInItsCell(replica, write, false);
        }

        /**
         * Whether the cell holds an entry of the same origin: this write or a later one if {@code orLater}, otherwise
         * an earlier one.
         */
        private static boolean isInItsCell(Replica replica, Write write, boolean orLater) {
            Entry now = replica.get(write.cell());
            return now != null
                    && now.origin().equals(write.version().origin())
                    && now.timestamp() >= write.version().timestamp() == orLater;
        }

        private boolean isHeld(Map<String, T> running, Write write) {
            return running.values().stream().anyMatch(topic -> holds(replicaOf(topic), write));
        }

        /**
         * Returns the values that a slot must have in the end: those that are held, and that no held or replicated
         * write has superseded.
         */
        final Set<String> requiredValues(Map<String, T> running, String slot) {
            return maximal(
                    slot,
                    write -> isHeld(running, write) && !mayBeRemovedAtReadiness(write),
                    write -> isHeld(running, write) || wasReplicated(write));
        }

        /** "A remove before the topic is ready applies at once and again when it is ready". */
        private boolean mayBeRemovedAtReadiness(Write write) {
            Duration removed = waitingRemovals.get(write.slot());
            return removed != null && write.time().compareTo(removed.plusSeconds(2)) <= 0;
        }

        /**
         * Returns the values that a slot may have in the end: those that are held or were replicated, and that no held
         * write has superseded.
         */
        final Set<String> allowedValues(Map<String, T> running, String slot) {
            return maximal(
                    slot, write -> isHeld(running, write) || wasReplicated(write), write -> isHeld(running, write));
        }

        private boolean wasReplicated(Write write) {
            return replicated.get(write.number());
        }

        /**
         * Returns the values of those {@code candidates} that are not in the causal past of any of the
         * {@code successors}.
         */
        private Set<String> maximal(String slot, Predicate<Write> candidates, Predicate<Write> successors) {
            List<Write> ofSlot =
                    history.stream().filter(write -> write.slot().equals(slot)).toList();
            List<Write> later = ofSlot.stream().filter(successors).toList();
            return ofSlot.stream()
                    .filter(candidates)
                    .filter(write ->
                            later.stream().noneMatch(other -> other.past().get(write.number())))
                    .flatMap(write -> Stream.ofNullable(write.value()))
                    .collect(Collectors.toSet());
        }
    }

    /** A storm that adds and removes set elements. */
    static final class Sets extends Registers<SetTopic<String, String>> {
        private static final int ELEMENTS = 3;

        Sets(long seed) {
            super(seed, TopicSpec.set("t", Codec.utf8(), Codec.utf8()));
        }

        @Override
        void write(SetTopic<String, String> topic, String key, int number) {
            String element = "e" + random.nextInt(ELEMENTS);
            if (random.nextInt(5) < 3) {
                recordWrite(topic, key + element, "there", topic.add(key, element));
            } else {
                recordWrite(topic, key + element, null, topic.remove(key, element));
            }
        }

        @Override
        void check(Map<String, SetTopic<String, String>> running) {
            for (int i = 0; i < keys * ELEMENTS; i++) {
                String key = "k" + i / ELEMENTS;
                String element = "e" + i % ELEMENTS;
                boolean must = !requiredValues(running, key + element).isEmpty();
                boolean may = !allowedValues(running, key + element).isEmpty();
                running.forEach((name, topic) -> verify(
                        topic.contains(key, element) ? may : !must,
                        () -> name + " has " + topic.elements(key) + " in " + key + ", wrong is " + element));
            }
        }
    }

    /** A storm that writes and removes siblings. */
    static final class Siblings extends Registers<SiblingsTopic<String, String>> {

        Siblings(long seed) {
            super(seed, TopicSpec.siblings("t", Codec.utf8(), Codec.utf8()));
        }

        @Override
        void write(SiblingsTopic<String, String> topic, String key, int number) {
            if (random.nextInt(5) < 4) {
                recordWrite(topic, key, "v" + number, topic.put(key, "v" + number));
            } else {
                recordWrite(topic, key, null, topic.remove(key));
            }
        }

        @Override
        void check(Map<String, SiblingsTopic<String, String>> running) {
            for (int i = 0; i < keys; i++) {
                String key = "k" + i;
                Set<String> must = requiredValues(running, key);
                Set<String> may = allowedValues(running, key);
                running.forEach((name, topic) -> {
                    List<String> held = Objects.requireNonNullElse(topic.get(key), List.of());
                    verify(
                            held.containsAll(must) && may.containsAll(held),
                            () -> name + " has " + held + " of " + key + ", wanted " + must + " to " + may);
                });
            }
        }
    }

    /** A storm that writes texts, which are merged into the union of their words. */
    static final class Merged extends Registers<MergingTopic<String, String>> {

        Merged(long seed) {
            super(seed, TopicSpec.of("t", Codec.utf8(), Codec.utf8()).merging(Merged::union));
        }

        private static Set<String> words(Stream<String> values) {
            return values.flatMap(value -> Stream.of(value.split(" "))).collect(Collectors.toCollection(TreeSet::new));
        }

        private static String union(String one, String other) {
            return String.join(" ", words(Stream.of(one, other)));
        }

        @Override
        void write(MergingTopic<String, String> topic, String key, int number) {
            if (random.nextBoolean()) {
                String now = topic.get(key);
                String merged = now == null ? "v" + number : union(now, "v" + number);
                recordWrite(topic, key, merged, topic.merge(key, "v" + number));
            } else {
                recordWrite(topic, key, "v" + number, topic.put(key, "v" + number));
            }
        }

        @Override
        void check(Map<String, MergingTopic<String, String>> running) {
            for (int i = 0; i < keys; i++) {
                String key = "k" + i;
                Set<String> must = words(requiredValues(running, key).stream());
                Set<String> may = words(allowedValues(running, key).stream());
                running.forEach((name, topic) -> {
                    Set<String> held = words(Stream.ofNullable(topic.get(key)));
                    verify(
                            held.containsAll(must) && may.containsAll(held),
                            () -> name + " has " + held + " of " + key + ", wanted " + must + " to " + may);
                });
            }
        }
    }
}
