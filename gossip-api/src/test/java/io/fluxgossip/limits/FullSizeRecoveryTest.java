package io.fluxgossip.limits;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import io.fluxgossip.time.SteppedTime;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/**
 * Takes a large topic with some busy keys through the ordinary events of a cluster. For each event, neither the bytes
 * that one step allocates nor the heap beyond the steady state may grow with the topic. Each kind of topic is measured
 * in a process of its own, at a tenth of the size and at the full size.
 */
@Tag("long")
@Tag("virtual-time")
class FullSizeRecoveryTest {

    private static final int KEYS = SampleSize.of(50_000, 400_000);
    private static final int BUSY_KEYS = 10;

    private static final long MAX_STEP_BYTES = 4_000_000;

    /** One message has up to 2,000 cells, and merging one allocates up to 5 kB. */
    private static final long MAX_MERGING_STEP_BYTES = 12_000_000;

    /** A step may take this much more than twice its bytes at a tenth of the size, where few messages are full. */
    private static final long STEP_SLACK_BYTES = 500_000;

    /**
     * The heap may exceed twice that at a tenth of the size by this much. The superseded writes and the deletes that
     * each of three members remembers have fixed limits, which only the full size reaches.
     */
    private static final long HEAP_SLACK_BYTES = 3 * 1_000_000;

    private static final Duration LIFETIME = ofSeconds(100);
    private static final Duration TOMBSTONE_TTL = ofMinutes(3);
    private static final Mode ASYNC = Mode.async(ofSeconds(1));

    /** The kinds of topic. */
    enum Kind {
        VALUES,
        OWNED,
        COUNTERS,
        SETS
    }

    @ParameterizedTest
    @EnumSource
    void noEventHasAStepOrAHeapThatGrowsWithTheTopic(Kind kind) throws IOException, InterruptedException {
        List<String> options = List.of(
                "-Xmx3g",
                "-Xmn1g",
                "-XX:+UseSerialGC",
                "-XX:MarkSweepDeadRatio=0",
                "-XX:TieredStopAtLevel=1",
                "-Dgossip.thorough=" + Boolean.getBoolean("gossip.thorough"));
        Process process = ChildJvm.of(getClass(), options, kind.name())
                .redirectErrorStream(true)
                .start();
        List<String> output = process.inputReader().lines().toList();
        output.stream().filter(line -> line.startsWith(kind.name())).forEach(System.err::println);

        assertThat(process.waitFor()).as(String.join("\n", output)).isZero();
    }

    public static void main(String[] arguments) {
        Kind kind = Kind.valueOf(arguments[0]);
        Scenario.measure(kind, KEYS / 100); // Loads the classes.
        Map<String, Cost> ofTenth = Scenario.measure(kind, KEYS / 10);
        Map<String, Cost> ofAll = Scenario.measure(kind, KEYS);

        long maxStepBytes = kind == Kind.COUNTERS || kind == Kind.SETS ? MAX_MERGING_STEP_BYTES : MAX_STEP_BYTES;
        SoftAssertions softly = new SoftAssertions();
        ofAll.forEach((event, cost) -> {
            Cost small = ofTenth.getOrDefault(event, new Cost(0, 0));
            System.out.printf("%s, %s: %s, at a tenth %s%n", kind, event, cost, small);
            softly.assertThat(cost.stepBytes)
                    .as("most bytes of a step in: %s", event)
                    .isLessThan(Math.min(maxStepBytes, 2 * small.stepBytes + STEP_SLACK_BYTES));
            softly.assertThat(cost.heapBytes)
                    .as("heap beyond the steady state in: %s", event)
                    .isLessThan(2 * small.heapBytes + HEAP_SLACK_BYTES);
        });
        softly.assertAll();
    }

    /** The most bytes that one step has allocated, and the most live heap beyond the steady state. */
    private record Cost(long stepBytes, long heapBytes) {}

    /** The live heap of the process, and the bytes that the members have charged to their budgets. */
    private record Heap(long live, long charged) {
        /** Entries within the budget do not count, such as absorbed cells while their successors spread. */
        long beyond(Heap steady) {
            return live - steady.live - Math.max(0, charged - steady.charged);
        }
    }

    /** A topic on one node, and the write to one of its keys. */
    private record Copy(ReadableTopic<String, ?> topic, Function<String, Mono<?>> write) {}

    private static final class Scenario {
        private final Kind kind;
        private final int keys;
        private final boolean expires;
        private final SimulatedCluster cluster = SimulatedCluster.of(3, 1).latency(ofMillis(25));
        private final Map<String, Copy> copies = new TreeMap<>();
        private final Map<String, Cost> costs = new LinkedHashMap<>();
        private final Random random = new Random(1);
        private final List<Heap> samples = new ArrayList<>();

        private long allocatedAtStep;
        private long mostStepBytes;

        private long sketches;
        private boolean isHeapDue;

        private Scenario(Kind kind, int keys, boolean expires) {
            this.kind = kind;
            this.keys = keys;
            this.expires = expires;
        }

        static Map<String, Cost> measure(Kind kind, int keys) {
            Map<String, Cost> costs = new Scenario(kind, keys, /* expires= */ false).run(Scenario::changeMembers);
            costs.putAll(new Scenario(kind, keys, /* expires= */ true).run(Scenario::expireAndPurge));
            return costs;
        }

        private Map<String, Cost> run(Consumer<Scenario> events) {
            try (cluster) {
                cluster.hooks().onMessage((from, to, message) -> {
                    // Both ends of a sketch hold all that they need for it when its second piece is sent.
                    if (message instanceof Message.StateSymbols symbols && symbols.from() == 1) {
                        isHeapDue = sketches++ < 2;
                    }
                });
                List.of("n1", "n2", "n3").forEach(this::open);
                cluster.advance(ofSeconds(12));
                for (int key = 0; key < keys; key++) {
                    copy("n1").write.apply("item-" + key).block();
                    if (key % 2_000 == 0) {
                        cluster.advance(ofMillis(10));
                    }
                }
                cluster.runUntilConverged();
                events.accept(this);
                return costs;
            }
        }

        private void changeMembers() {
            runFor(ofSeconds(5));
            event("a switch of the mode", () -> {
                copy("n1").topic.switchTo(Mode.sync(), Scope.CLUSTER).subscribe();
                runFor(ofSeconds(5));
                copy("n1").topic.switchTo(ASYNC, Scope.CLUSTER).subscribe();
                runFor(ofSeconds(5));
            });
            event("an observer", () -> {
                cluster.add("observer", NodeSpec::observer);
                ReadableTopic<String, ?> observed = openOn(cluster.node("observer")).topic;
                runUntil(() -> observed.size() >= keys / 2);
                isHeapDue = true;
                runUntil(() -> observed.size() >= keys);
            });
            forget("observer", ofSeconds(15));
            event("joins", () -> {
                for (String name : List.of("n4", "n5")) {
                    cluster.add(name);
                    open(name);
                }
                runUntil(() -> copy("n5").topic.size() >= keys / 2);
                isHeapDue = true;
                runUntil(() -> copies.values().stream().allMatch(copy -> copy.topic.size() >= keys));
                runFor(ofSeconds(5));
            });
            event("a leave", () -> {
                copies.remove("n5");
                runUntil(cluster.node("n5").leave().toFuture()::isDone);
                runFor(ofSeconds(5));
            });
            forget("n5", ofSeconds(15));
            event("a crash", () -> {
                copies.remove("n4");
                cluster.crash("n4");
                runFor(ofSeconds(25));
                assertThat(sketches).as("audits").isPositive();
            });
            forget("n4", ofSeconds(15));
            event("a healed partition", () -> {
                cluster.partition("n3");
                runFor(ofSeconds(30));
                cluster.heal();
                runFor(ofSeconds(25));
            });
            copies.remove("n1");
            forget("n1", Duration.ZERO);
            event("a lost writer", () -> runFor(ofSeconds(60)));
            event("a join after that", () -> {
                open("n1");
                runFor(ofSeconds(15));
            });
            assertThat(copies.values())
                    .allSatisfy(
                            copy -> assertThat(copy.topic.containsKey("item-7")).isEqualTo(kind != Kind.OWNED));
        }

        private void expireAndPurge() {
            event("mass expiry", () -> runUntil(() -> copy("n3").topic.size() <= BUSY_KEYS));
            event("a purge", () -> runFor(TOMBSTONE_TTL.plusSeconds(20)));
            assertThat(Internals.replicaOf(copy("n3").topic).tombstones()).isLessThan(10 * BUSY_KEYS);
        }

        private Copy copy(String name) {
            return Objects.requireNonNull(copies.get(name));
        }

        private void open(String name) {
            copies.put(name, openOn(cluster.node(name)));
        }

        /** Replaces a node with one that has no topic, since the cluster refers to the last run of each. */
        private void forget(String name, Duration pause) {
            if (!cluster.node(name).isDisposed()) {
                cluster.crash(name);
            }
            cluster.restart(name);
            cluster.advance(pause);
        }

        private Copy openOn(GossipNode node) {
            return switch (kind) {
                case VALUES, OWNED -> {
                    Topic<String, String> topic = node.topic(tuned(TopicSpec.of("t", Codec.utf8(), Codec.utf8())));
                    yield new Copy(topic, key -> put(topic, key));
                }
                case COUNTERS -> {
                    CounterTopic<String> topic = node.topic(merging(TopicSpec.counter("t", Codec.utf8())));
                    yield new Copy(topic, key -> topic.add(key, 1));
                }
                case SETS -> {
                    SetTopic<String, String> topic =
                            node.topic(merging(TopicSpec.set("t", Codec.utf8(), Codec.utf8())));
                    yield new Copy(topic, key -> topic.add(key, "element"));
                }
            };
        }

        private Mono<?> put(Topic<String, String> topic, String key) {
            if (kind == Kind.OWNED) {
                return topic.put(key, "12.50", expires ? Put.owned().expiring(LIFETIME) : Put.owned());
            }
            return expires ? topic.put(key, "12.50", Put.expiring(LIFETIME)) : topic.put(key, "12.50");
        }

        private <T> MergingSpec<T> merging(MergingSpec<T> spec) {
            return tuned(expires ? spec.expiring(LIFETIME) : spec);
        }

        private static <S extends TopicSettings<S>> S tuned(S spec) {
            return spec.maxKeys(4 * KEYS).tombstoneTtl(TOMBSTONE_TTL).mode(ASYNC);
        }

        /** The steady state is that before or after the event, whichever is larger. */
        private void event(String name, Runnable action) {
            Heap before = heap();
            mostStepBytes = 0;
            sketches = 0;
            samples.clear();
            action.run();
            Heap after = heap();
            Heap steady = new Heap(Math.max(before.live, after.live), Math.max(before.charged, after.charged));
            long peak = samples.stream()
                    .mapToLong(sample -> sample.beyond(steady))
                    .max()
                    .orElse(0);
            costs.put(name, new Cost(mostStepBytes, Math.max(0, peak)));
        }

        private Heap heap() {
            long charged = copies.values().stream()
                    .mapToLong(copy -> Internals.replicaOf(copy.topic)
                            .capacity()
                            .occupancy()
                            .heapBytes())
                    .sum();
            System.gc();
            return new Heap(
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(), charged);
        }

        private void runUntil(BooleanSupplier condition) {
            Duration end = cluster.time().plusMinutes(3);
            while (!condition.getAsBoolean()) {
                assertThat(cluster.time()).isLessThan(end);
                runFor(ofMillis(100));
            }
        }

        /** Advances the time step by step, while the members write a busy key every 10 ms. */
        private void runFor(Duration time) {
            for (long millis = 0; millis < time.toMillis(); millis += 10) {
                List<Copy> writers = List.copyOf(copies.values());
                allocatedAtStep = Allocations.soFar();
                writers.get(random.nextInt(writers.size()))
                        .write
                        .apply("busy-" + random.nextInt(BUSY_KEYS))
                        .subscribe();
                ((SteppedTime) cluster.scheduler()).runUntil(this::endStep, ofMillis(10));
                if (cluster.time().toMillis() % 20_000 < 10) {
                    isHeapDue = true;
                }
            }
        }

        private boolean endStep() {
            mostStepBytes = Math.max(mostStepBytes, Allocations.soFar() - allocatedAtStep);
            if (isHeapDue) {
                isHeapDue = false;
                samples.add(heap());
            }
            allocatedAtStep = Allocations.soFar();
            return false;
        }
    }
}
