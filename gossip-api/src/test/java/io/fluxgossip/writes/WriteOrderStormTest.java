package io.fluxgossip.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.Seeds;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteConflictException;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.StormSeeds;
import io.fluxgossip.testing.MemoryStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * One thread, or one pipeline that changes threads, makes random writes of every kind without waiting for any, while
 * they are delayed. Then the node ends. The store must hold what the same writes give one after the other.
 */
@Tag("storm")
@Tag("real-time")
class WriteOrderStormTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int WRITES = 60;

    private static final TopicSpec<String, String> VALUES =
            TopicSpec.of("values", Codec.utf8(), Codec.utf8()).durable();
    private static final MergingSpec<CounterTopic<String>> COUNTS =
            TopicSpec.counter("counts", Codec.utf8()).durable();
    private static final MergingSpec<SetTopic<String, String>> SETS =
            TopicSpec.set("sets", Codec.utf8(), Codec.utf8()).durable();
    private static final MergingSpec<SiblingsTopic<String, String>> SIBLINGS =
            TopicSpec.siblings("siblings", Codec.utf8(), Codec.utf8()).durable();
    private static final EventSpec<Integer> EVENTS = TopicSpec.events("events", Codec.json(Integer.class));

    /** The reason for which the writes are queued. */
    enum Delay {
        /** An inline subscriber occupies the loop. */
        BUSY_LOOP,
        /** The node is strict and has not found its cluster. Conditional writes would wait for more than the check. */
        PENDING_CHECK,
        /** The writes to a strict node come from changing threads. */
        PENDING_CHECK_AND_CHANGING_THREADS
    }

    /** The call that follows the last write. */
    enum End {
        CLOSE,
        LEAVE,
        LEAVE_TOPICS
    }

    private enum Check {
        VALUES,
        COUNT,
        SET,
        SIBLINGS,
        EVENTS
    }

    static Stream<Arguments> delaysAndEnds() {
        return Stream.of(Delay.values())
                .flatMap(delay -> Stream.of(End.values()).map(end -> Arguments.of(delay, end)));
    }

    @ParameterizedTest
    @MethodSource("delaysAndEnds")
    void writesAreStoredInTheirOrder(Delay delay, End end) {
        StormSeeds.each("order of writes", 250, List.of(Check.values()), seed -> new Run(delay, seed).check(end));
    }

    /** The node cannot advance its timers, so it gives up the handover after a second of real time. */
    @Test
    @Tag("slow")
    void closeAppliesAWriteThatWaitsForASlowThread() {
        AtomicLong delayMillis = new AtomicLong(1_500);
        Executor late = task -> CompletableFuture.delayedExecutor(delayMillis.get(), TimeUnit.MILLISECONDS)
                .execute(task);
        GossipNode node = NodeSpec.of("test", "n")
                .strict()
                .seeds(Seeds.fixed("elsewhere:1"))
                .timers(VirtualTimeScheduler.create())
                .storage(new MemoryStorage(1))
                .delivery(Schedulers.fromExecutor(late))
                .start(new NoNetwork())
                .blockOptional(LIMIT)
                .orElseThrow();
        Topic<String, String> topic = node.topic(VALUES);
        CompletableFuture<?> write = topic.put("k", "accepted").toFuture();
        topic.changes().contextWrite(GossipNode.INLINE).ofType(Change.Put.class).subscribe(_ -> delayMillis.set(0));
        assertThat(topic.get("k")).as("the write waits for the check").isNull();

        node.close();

        assertThat(write).succeedsWithin(LIMIT);
        assertThat(topic.get("k")).isEqualTo("accepted");
    }

    private static final class Run {
        private final MemoryStorage disk = new MemoryStorage(1);
        private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
        private final Delay delay;
        private final Random random;
        private final GossipNode node;

        // What the writes give one after the other
        private final Map<String, String> values = new HashMap<>();
        private final Map<String, String> siblings = new HashMap<>();
        private final Set<String> elements = new HashSet<>();
        private final List<Integer> published = new ArrayList<>();
        private long count;

        private final List<CompletableFuture<?>> results = new ArrayList<>();
        private CompletableFuture<?> closed = CompletableFuture.completedFuture(true);

        Run(Delay delay, long seed) {
            this.delay = delay;
            this.random = new Random(seed);
            this.node = start(
                    spec -> delay == Delay.BUSY_LOOP ? spec : spec.strict().seeds(Seeds.fixed("elsewhere:1")));
        }

        private GossipNode start(UnaryOperator<NodeSpec> settings) {
            return settings.apply(NodeSpec.of("test", "n").storage(disk).timers(time))
                    .start(new NoNetwork())
                    .blockOptional(LIMIT)
                    .orElseThrow();
        }

        void check(End end) {
            SetTopic<String, String> sets = node.topic(SETS);
            SiblingsTopic<String, String> lists = node.topic(SIBLINGS);
            List<ReplicatedTopic> topics =
                    List.of(node.topic(VALUES), node.topic(COUNTS), sets, lists, node.topic(EVENTS));
            CompletableFuture<@Nullable List<Integer>> received =
                    node.topic(EVENTS).payloads().collectList().toFuture();
            Runnable writeAndEnd = () -> {
                writeAll();
                switch (end) {
                    case CLOSE -> close();
                    case LEAVE -> node.leave().subscribe();
                    case LEAVE_TOPICS -> topics.forEach(topic -> topic.leave().subscribe());
                }
            };
            if (delay == Delay.BUSY_LOOP) {
                node.ready().block(LIMIT);
                whileBusy(writeAndEnd);
            } else {
                writeAndEnd.run();
            }

            assertThat(results).allSatisfy(result -> assertThat(result).succeedsWithin(LIMIT));
            // The last write may be a removal, which has no result among these.
            Await.until(
                    "the removals are applied",
                    () -> lists.keys().equals(siblings.keySet())
                            && sets.elements("k").equals(elements));
            node.dispose();
            node.onDispose().block(LIMIT);
            assertThat(closed).succeedsWithin(LIMIT);
            assertThat(received).succeedsWithin(LIMIT).isEqualTo(published);
            checkStored();
            Coverage.countIf(!values.isEmpty(), Check.VALUES);
            Coverage.countIf(count > 0, Check.COUNT);
            Coverage.countIf(!elements.isEmpty(), Check.SET);
            Coverage.countIf(!siblings.isEmpty(), Check.SIBLINGS);
            Coverage.countIf(!published.isEmpty(), Check.EVENTS);
        }

        /** Outside the loop, the call blocks until the node is disposed, since the node waits for its cluster. */
        private void close() {
            if (delay == Delay.BUSY_LOOP) {
                node.close();
            } else {
                closed = CompletableFuture.runAsync(node::close, Thread::startVirtualThread);
            }
        }

        private void whileBusy(Runnable work) {
            Topic<String, String> trigger = node.topic(TestNodes.SPEC);
            CompletableFuture<?> done = trigger.changes(Watch.<String>all().updatesOnly())
                    .next()
                    .doOnNext(change -> work.run())
                    .contextWrite(GossipNode.INLINE)
                    .toFuture();
            trigger.put("k", "").subscribe();
            assertThat(done).succeedsWithin(LIMIT);
        }

        private void checkStored() {
            try (GossipNode restarted = start(spec -> spec)) {
                assertThat(restarted.topic(VALUES).snapshot()).isEqualTo(values);
                assertThat(restarted.topic(COUNTS).get("k")).isEqualTo(count);
                assertThat(restarted.topic(SETS).elements("k")).isEqualTo(elements);
                Map<String, String> stored = new HashMap<>();
                restarted.topic(SIBLINGS).snapshot().forEach((key, list) -> stored.put(key, String.join("|", list)));
                assertThat(stored).isEqualTo(siblings);
            }
        }

        private void writeAll() {
            if (delay == Delay.PENDING_CHECK_AND_CHANGING_THREADS) {
                List<Scheduler> threads =
                        List.of(Schedulers.parallel(), Schedulers.single(), Schedulers.boundedElastic());
                Flux.range(0, WRITES)
                        .concatMap(number -> Mono.fromRunnable(() -> write(number))
                                .subscribeOn(threads.get(random.nextInt(threads.size()))))
                        .blockLast(LIMIT);
            } else {
                IntStream.range(0, WRITES).forEach(this::write);
            }
        }

        private void write(int number) {
            String key = "k" + random.nextInt(2);
            String value = " " + number;
            Mono<?> write = switch (random.nextInt(delay == Delay.BUSY_LOOP ? 8 : 5)) {
                case 0 -> plainWrite(key, value);
                case 1 -> batch(value);
                case 2 -> toCounterOrSet(key, number);
                case 3 -> toSiblings(key, value);
                case 4 -> event(number);
                default -> conditionalWrite(key, value);
            };
            results.add(write.toFuture());
        }

        private Mono<?> plainWrite(String key, String value) {
            Topic<String, String> topic = node.topic(VALUES);
            if (random.nextInt(3) == 0) {
                values.remove(key);
                return topic.remove(key);
            }
            values.put(key, value);
            return random.nextBoolean()
                    ? topic.put(key, value)
                    : topic.put(key, value, Put.expiring(Duration.ofDays(1)));
        }

        /**
         * A batch may overtake a repeated update, so it has a key that only plain writes share. On a busy loop any
         * write may come between two batches, so there it has one entry.
         */
        private Mono<?> batch(String value) {
            if (random.nextBoolean()) {
                return plainWrite("batched", value);
            }
            Map<String, String> entries = new LinkedHashMap<>();
            IntStream.range(1, batchSize()).forEach(i -> entries.put("entry" + i, value));
            entries.put("batched", value);
            values.putAll(entries);
            return node.topic(VALUES).putAll(entries);
        }

        private int batchSize() {
            return delay != Delay.BUSY_LOOP && random.nextInt(4) == 0 ? 600 : 1;
        }

        private Mono<?> conditionalWrite(String key, String value) {
            Topic<String, String> topic = node.topic(VALUES);
            Version ofNoWrite = new Version(1, node.id());
            return switch (random.nextInt(5)) {
                case 0 -> {
                    Optional<String> present = Optional.ofNullable(values.putIfAbsent(key, value));
                    yield topic.putIfAbsent(key, value)
                            .singleOptional()
                            .doOnNext(emitted -> assertThat(emitted).isEqualTo(present));
                }
                case 1 -> topic.put(key, value, Put.ifVersion(ofNoWrite)).onErrorComplete(WriteConflictException.class);
                case 2 -> topic.remove(key, ofNoWrite).onErrorComplete(WriteConflictException.class);
                default -> {
                    values.merge(key, value, String::concat);
                    yield topic.update(key, old -> Objects.requireNonNullElse(old, "") + value);
                }
            };
        }

        /**
         * A removal applies in its turn, but completes only when the topic is ready, which it never is during the
         * check.
         */
        private Mono<?> withoutWaitForReadiness(Mono<?> removal) {
            return delay == Delay.BUSY_LOOP ? removal : Mono.fromRunnable(removal.onErrorComplete()::subscribe);
        }

        private Mono<?> toCounterOrSet(String element, int number) {
            return switch (random.nextInt(3)) {
                case 0 -> {
                    count += number;
                    yield node.topic(COUNTS).add("k", number);
                }
                case 1 -> {
                    elements.add(element);
                    yield node.topic(SETS).add("k", element);
                }
                default -> {
                    elements.remove(element);
                    yield withoutWaitForReadiness(node.topic(SETS).remove("k", element));
                }
            };
        }

        /** An update that is repeated keeps its place only among the calls of its own thread. */
        private Mono<?> toSiblings(String key, String value) {
            SiblingsTopic<String, String> topic = node.topic(SIBLINGS);
            return switch (random.nextInt(delay == Delay.PENDING_CHECK_AND_CHANGING_THREADS ? 2 : 3)) {
                case 0 -> {
                    siblings.put(key, value);
                    yield topic.put(key, value);
                }
                case 1 -> {
                    siblings.remove(key);
                    yield withoutWaitForReadiness(topic.remove(key));
                }
                default -> {
                    siblings.merge(key, value, String::concat);
                    yield topic.update(key, old -> String.join("|", old) + value);
                }
            };
        }

        private Mono<?> event(int number) {
            if (random.nextInt(3) == 0) {
                int size = batchSize();
                published.addAll(Collections.nCopies(size, number));
                return node.topic(EVENTS).publishAll(Flux.just(number).repeat(size - 1));
            }
            published.add(number);
            return node.topic(EVENTS).publish(number);
        }
    }
}
