package io.fluxgossip.storm;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * One randomized run on a topic that forgets its deletes within seconds, with partitions, crashes, restarts by wrong
 * clocks, replacements and interrupted joins. At least two instances, the <i>core</i>, stay connected, and a delete
 * counts once they have all applied it. After each repair of the network, a deleted value must be on no instance, and
 * each other value that a running instance has shown must be on all.
 */
public final class DeleteStorm implements LongConsumer {

    private static final int STEPS = 50;
    private static final int MAX_INSTANCES = 7;

    /** The checks of this storm, each of which has to run. */
    enum Check {
        DELETED_VALUE,
        KEPT_VALUE
    }

    private enum Kind {
        PLAIN,
        EXPIRING,
        OWNED
    }

    private enum Fate {
        KEPT,
        /** A delete has been written, but has not reached the whole core. */
        UNKNOWN,
        DELETED
    }

    /** What the storm knows of one key. */
    private static final class Key {
        final Kind kind;
        final Set<GossipNode> shownBy = new HashSet<>();
        final GossipNode firstWriter;
        Fate fate = Fate.KEPT;

        /** A value that the core has not received may be older than a delete, and is then not covered by it. */
        boolean isWrittenOutsideTheCore;

        Key(Kind kind, GossipNode firstWriter) {
            this.kind = kind;
            this.firstWriter = firstWriter;
        }
    }

    @Override
    public void accept(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        MemoryStorage disks = new MemoryStorage(seed);
        try (SimulatedCluster cluster = SimulatedCluster.of(4, seed, node -> node.storage(disks))) {
            new Run(cluster.latency(ofMillis(1), ofMillis(20)), disks, random).run();
        }
    }

    private static final class Run {
        private final SimulatedCluster cluster;
        private final MemoryStorage disks;
        private final SplittableRandom random;
        private final Duration interval;
        private final TopicSpec<String, String> spec;

        private final Map<String, Topic<String, String>> running = new TreeMap<>();
        private final List<String> core = new ArrayList<>();
        private final List<List<String>> cutOff = new ArrayList<>();
        private final Deque<String> crashed = new ArrayDeque<>();
        private final Map<String, Key> keys = new LinkedHashMap<>();
        private final List<String> trace = new ArrayList<>();
        private int instanceCount = 4;
        private int serial;

        Run(SimulatedCluster cluster, MemoryStorage disks, SplittableRandom random) {
            this.cluster = cluster;
            this.disks = disks;
            this.random = random;
            interval = ofSeconds(List.of(0, 0, 0, 1, 20).get(random.nextInt(5)));
            TopicSpec<String, String> inMemory = TopicSpec.of("t", Codec.utf8(), Codec.utf8())
                    .maxTombstones(16 << random.nextInt(4))
                    .mode(interval.isZero() ? Mode.sync() : Mode.async(interval));
            spec = random.nextInt(3) == 0 ? inMemory.durable() : inMemory;
            for (String name : List.of("n1", "n2", "n3", "n4")) {
                running.put(name, cluster.node(name).topic(spec));
                core.add(name);
            }
        }

        void run() {
            pass(ofSeconds(30));
            for (int i = 0; i < STEPS; i++) {
                step();
                pass(ofMillis(random.nextInt(3) == 0 ? random.nextInt(50) : random.nextInt(20_000)));
            }
            healAndCheck();
        }

        private void step() {
            String any = anyOf(List.copyOf(running.keySet()));
            switch (random.nextInt(20)) {
                case 0, 1, 2 -> writeNewKeys(any);
                case 3, 4 -> overwrite(any);
                case 5, 6, 7 -> delete(anyOf(core));
                case 8, 9, 10 -> forgetDeletes(random.nextInt(4) == 0 ? any : anyOf(core));
                case 11, 12 -> cutOff(anyOf(core));
                case 13, 14 -> crash(any);
                case 15 -> restart();
                case 16 -> replace(anyOf(core));
                case 17 -> joinBesideCutOff();
                case 18 -> pass(ofSeconds(random.nextInt(900)));
                default -> healAndCheck();
            }
        }

        private <T> T anyOf(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private Topic<String, String> topic(String name) {
            return Objects.requireNonNull(running.get(name));
        }

        private void log(String step) {
            trace.add(cluster.time().toSeconds() + " s: " + step);
        }

        private void pass(Duration time) {
            cluster.advance(time);
            running.forEach((name, topic) -> keys.forEach((key, state) -> {
                if (topic.containsKey(key)) {
                    state.shownBy.add(cluster.node(name));
                }
            }));
        }

        private void passAfterSpreading(Duration time) {
            pass(time.plus(interval.multipliedBy(5)));
        }

        // Writes

        private void writeNewKeys(String name) {
            log(name + " writes from k" + keys.size());
            for (int i = 0; i < 5; i++) {
                for (Kind kind : Kind.values()) {
                    String key = "k" + keys.size();
                    keys.put(key, new Key(kind, cluster.node(name)));
                    write(name, key, kind);
                }
            }
        }

        private void write(String name, String key, Kind kind) {
            Put options = switch (kind) {
                case PLAIN -> Put.plain();
                case EXPIRING -> Put.expiring(ofDays(2));
                case OWNED -> Put.owned();
            };
            cluster.await(topic(name).put(key, "v" + serial++ + "x".repeat(random.nextInt(400)), options));
        }

        private void overwrite(String name) {
            log(name + " overwrites");
            keys.forEach((key, state) -> {
                boolean mayWrite = state.kind != Kind.OWNED || state.firstWriter.equals(cluster.node(name));
                if (mayWrite && state.fate == Fate.KEPT && topic(name).containsKey(key) && random.nextInt(5) == 0) {
                    state.isWrittenOutsideTheCore |= !core.contains(name);
                    write(name, key, state.kind);
                }
            });
        }

        private void delete(String name) {
            passAfterSpreading(ofSeconds(5));
            Map<String, Key> chosen = new LinkedHashMap<>();
            keys.forEach((key, state) -> {
                boolean isInCore =
                        core.stream().allMatch(member -> topic(member).containsKey(key));
                if (state.fate == Fate.KEPT && isInCore && !state.isWrittenOutsideTheCore && random.nextInt(5) == 0) {
                    chosen.put(key, state);
                }
            });
            log(name + " deletes " + chosen.keySet());
            chosen.keySet().forEach(key -> cluster.await(topic(name).remove(key)));
            passAfterSpreading(ofSeconds(5));
            chosen.forEach((key, state) -> {
                boolean isApplied =
                        core.stream().noneMatch(member -> topic(member).containsKey(key));
                state.fate = isApplied ? Fate.DELETED : Fate.UNKNOWN;
            });
        }

        /**
         * Writes more short-lived keys than the topic remembers, at times also more than a node remembers for itself.
         */
        private void forgetDeletes(String name) {
            int count = random.nextInt(4) == 0 ? 4_500 : 200;
            boolean expires = random.nextBoolean();
            log(name + " writes " + count + " short-lived keys");
            for (int i = 1; i <= count; i++) {
                String key = "short" + serial++;
                Topic<String, String> topic = topic(name);
                if (expires) {
                    topic.put(key, "", Put.expiring(ofSeconds(2))).subscribe();
                } else {
                    topic.put(key, "").then(topic.remove(key)).subscribe();
                }
                if (i % 100 == 0) {
                    cluster.advance(ofMillis(200));
                }
            }
        }

        // Faults

        private void cutOff(String name) {
            if (core.size() > 2) {
                core.remove(name);
                if (cutOff.isEmpty() || random.nextBoolean()) {
                    cutOff.add(new ArrayList<>());
                }
                cutOff.get(cutOff.size() - 1).add(name);
                applyPartition();
            }
        }

        private void applyPartition() {
            log("core " + core + ", cut off " + cutOff);
            List<List<String>> groups = new ArrayList<>(cutOff);
            groups.add(core);
            cluster.heal();
            if (groups.size() > 1) {
                cluster.partition(groups);
            }
        }

        private void crash(String name) {
            if (core.size() > 2 || !core.contains(name)) {
                if (core.contains(name) && random.nextInt(3) == 0) {
                    log("the clock of " + name + " is behind");
                    cluster.setClock(name, ofDays(-3));
                    pass(ofMinutes(2));
                    write(name, "clock" + serial, Kind.PLAIN);
                    pass(ofSeconds(5));
                }
                stop(name, /* leaves= */ false);
                crashed.add(name);
            }
        }

        private void stop(String name, boolean leaves) {
            log(name + (leaves ? " leaves" : " crashes"));
            if (leaves) {
                cluster.await(cluster.node(name).leave().onErrorComplete());
            } else {
                cluster.crash(name);
                disks.crash(name);
            }
            running.remove(name);
            core.remove(name);
            cutOff.forEach(group -> group.remove(name));
            cutOff.removeIf(List::isEmpty);
        }

        private void restart() {
            String name = crashed.poll();
            if (name != null) {
                GossipNode node = cluster.restart(name);
                boolean isClockAhead = random.nextInt(3) == 0;
                if (isClockAhead) {
                    log("the clock of " + name + " is ahead");
                    cluster.setClock(name, ofDays(3));
                }
                open(node, core);
                passAfterSpreading(ofSeconds(45));
                cluster.setClock(name, Duration.ZERO);
            }
        }

        private String open(GossipNode node, List<String> group) {
            String name = node.id().name();
            running.put(name, node.topic(spec));
            group.add(name);
            applyPartition();
            return name;
        }

        private void replace(String name) {
            open(cluster.add("n" + ++instanceCount), core);
            passAfterSpreading(ofSeconds(10 + random.nextInt(80)));
            stop(name, /* leaves= */ random.nextInt(3) > 0);
        }

        /** Half of these joins lose their source while they fetch. */
        private void joinBesideCutOff() {
            if (cutOff.isEmpty() || running.size() >= MAX_INSTANCES) {
                return;
            }
            List<String> group = anyOf(cutOff);
            String source = group.get(0);
            String joined = open(cluster.add("n" + ++instanceCount), group);
            if (random.nextBoolean()) {
                cluster.bandwidth(joined, 10_000);
                pass(ofMillis(random.nextInt(4_000)));
                stop(source, /* leaves= */ false);
                cluster.bandwidth(joined, 100_000_000);
            }
        }

        // The check

        private void healAndCheck() {
            cutOff.forEach(core::addAll);
            cutOff.clear();
            applyPartition();
            pass(ofMinutes(6).plus(interval.multipliedBy(30)));
            List<GossipNode> nodes = core.stream().map(cluster::node).toList();
            keys.forEach((key, state) -> {
                List<String> holders = core.stream()
                        .filter(name -> topic(name).containsKey(key))
                        .toList();
                if (state.fate == Fate.DELETED) {
                    Coverage.count(Check.DELETED_VALUE);
                    assertThat(holders)
                            .as(() -> describe("deleted", key, state))
                            .isEmpty();
                } else if (state.fate == Fate.KEPT) {
                    Coverage.countIf(!holders.isEmpty(), Check.KEPT_VALUE);
                    assertThat(holders.equals(core) || mayBeMissing(state, nodes))
                            .as(() -> holders + " are " + describe("kept", key, state))
                            .isTrue();
                }
                state.isWrittenOutsideTheCore = false;
            });
        }

        private static boolean mayBeMissing(Key key, List<GossipNode> nodes) {
            return Exemption.OWNER_HAS_ENDED.appliesIf(key.kind == Kind.OWNED && !nodes.contains(key.firstWriter))
                    || Exemption.WRITE_ENDED_WITH_ITS_HOLDERS.appliesIf(Collections.disjoint(key.shownBy, nodes));
        }

        private String describe(String fate, String key, Key state) {
            return "the holders of the " + fate + " key " + key + ", " + state.kind + ", durable "
                    + spec.config().isDurable() + ", interval " + interval + ", after:\n" + String.join("\n", trace);
        }
    }
}
