package io.fluxgossip.views;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.Diff;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.testing.SimulatedCluster;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.test.subscriber.TestSubscriber;

/** Which values a view keeps decoded, how often it decodes, and what a stalled subscriber retains. */
class ViewMemoryTest {

    /** More rows than stay decoded because they are recent. */
    private static final int ROWS = 3_000;

    /** Neither it nor its part has {@code equals}. */
    private static final class Order {
        final int number;
        final Object part = new Object();

        Order(int number) {
            this.number = number;
        }
    }

    private final AtomicInteger decodes = new AtomicInteger();
    private Runnable onDecode = () -> {};

    private final TopicSpec<String, Order> spec = TopicSpec.of("orders", Codec.utf8(), new Codec<>() {
        @Override
        public Bytes encode(Order order) {
            return Bytes.utf8("" + order.number);
        }

        @Override
        public Order decode(Bytes bytes) {
            decodes.incrementAndGet();
            onDecode.run();
            return new Order(Integer.parseInt(bytes.toUtf8()));
        }
    });

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private final Topic<String, Order> orders = filled(cluster.node("n1"));

    private Topic<String, Order> filled(GossipNode node) {
        Topic<String, Order> topic = node.topic(spec);
        topic.putAll(Flux.range(0, ROWS).map(number -> Map.entry("o" + number, new Order(number))))
                .block(ofSeconds(30));
        return topic;
    }

    private <T> TestSubscriber<T> subscribe(Flux<T> stream, long demand) {
        TestSubscriber<T> subscriber = stream.subscribeWith(
                TestSubscriber.builder().initialRequest(demand).build());
        cluster.advance(ofSeconds(1));
        return subscriber;
    }

    private void put(String key, int number) {
        orders.put(key, new Order(number)).block();
        cluster.advance(ofMillis(1));
    }

    @Test
    void aggregatesSubtractTheObjectsThatTheyAddedAlsoAfterACollection() {
        Set<Order> added = Collections.newSetFromMap(new IdentityHashMap<>());
        View<String, Integer> counts = orders.view()
                .filter((_, order) -> order.number % 2 == 0)
                .aggregate(
                        (_, _) -> "all",
                        0,
                        (sum, order) -> sum + (added.add(order) ? 1 : 0),
                        (sum, order) -> sum - (added.remove(order) ? 1 : 0));
        View<Integer, List<Object>> parts = orders.view()
                .aggregate(
                        (_, order) -> order.number / 4,
                        List.of(),
                        (all, order) -> Stream.concat(all.stream(), Stream.of(order.part))
                                .toList(),
                        (all, order) -> all.stream()
                                .filter(part -> !part.equals(order.part))
                                .toList());
        TestSubscriber<Optional<Integer>> count = subscribe(counts.value("all"), Long.MAX_VALUE);
        TestSubscriber<Map<Integer, List<Object>>> listed = subscribe(parts.states(), Long.MAX_VALUE);

        System.gc();
        orders.write(
                        Map.of(),
                        Set.copyOf(orders.keys().stream()
                                .filter(key -> key.matches(".*[01]"))
                                .toList()))
                .block();
        cluster.advance(ofSeconds(1));

        assertThat(count.getReceivedOnNext().getLast()).contains(ROWS / 2 - ROWS / 10);
        assertThat(listed.getReceivedOnNext().getLast().values().stream()
                        .mapToInt(List::size)
                        .sum())
                .isEqualTo(ROWS - ROWS / 5);
    }

    @Test
    void rowsThatASubscriberReadsKeepTheirObjectsAndAreNotDecodedAgain() {
        TestSubscriber<Map<String, Order>> states = subscribe(orders.view().states(), Long.MAX_VALUE);
        Map<String, Order> first = Map.copyOf(states.getReceivedOnNext().getFirst());
        decodes.set(0);

        put("new", 0);

        assertThat(states.getReceivedOnNext().getLast()).containsAllEntriesOf(first);
        assertThat(decodes).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 100})
    void rankingEqualsTheSortedRowsAndDecodesFewRowsForEachChange(int count) {
        Comparator<Map.Entry<String, Order>> order =
                Map.Entry.comparingByValue(Comparator.comparingInt(row -> row.number));
        TestSubscriber<List<Map.Entry<String, Order>>> top =
                subscribe(orders.view().top(count, order), Long.MAX_VALUE);
        SplittableRandom random = new SplittableRandom(count);
        decodes.set(0);

        for (int change = 0; change < ROWS; change++) {
            List<Map.Entry<String, Order>> best = top.getReceivedOnNext().getLast();
            switch (random.nextInt(3)) {
                case 0 -> orders.remove(best.getFirst().getKey()).block();
                case 1 -> put("o" + random.nextInt(ROWS), best.getLast().getValue().number + random.nextInt(-2, 40));
                default -> put("o" + random.nextInt(ROWS), random.nextInt(2 * ROWS));
            }
            cluster.advance(ofMillis(1));
        }

        assertThat(decodes).hasValueLessThan(8 * ROWS);
        assertThat(top.getReceivedOnNext().getLast())
                .map(Map.Entry::getKey)
                .isEqualTo(orders.snapshot().entrySet().stream()
                        .sorted(order.thenComparing(Map.Entry.comparingByKey()))
                        .limit(count)
                        .map(Map.Entry::getKey)
                        .toList());
    }

    @Test
    void subscriberThatTakesNothingForAMinuteGetsAResetNext() {
        TestSubscriber<Diff<String, Order>> slow = subscribe(orders.view().diffs(ZERO), 1);
        TestSubscriber<Diff<String, Order>> stalled = subscribe(orders.view().diffs(ZERO), 1);
        TestSubscriber<Diff<String, Order>> paused = subscribe(orders.view().diffs(ofMinutes(5)), Long.MAX_VALUE);
        cluster.advance(ofMinutes(2));

        put("o1", -1);
        cluster.advance(ofSeconds(59));
        slow.request(1);
        cluster.advance(ofSeconds(2));
        stalled.request(1);
        cluster.advance(ofMinutes(5));

        assertThat(slow.getReceivedOnNext()).map(Diff::reset).containsExactly(true, false);
        assertThat(paused.getReceivedOnNext()).map(Diff::reset).containsExactly(true, false);
        assertThat(stalled.getReceivedOnNext()).map(Diff::reset).containsExactly(true, true);
        assertThat(stalled.getReceivedOnNext().getLast().put()).hasSize(ROWS);
    }

    @Test
    void subscriberThatNeedsOverAMinuteForAResetCatchesUp() {
        TestSubscriber<Diff<String, Order>> slow = subscribe(orders.view().diffs(ZERO), 1);

        for (int round = 0; round < 3; round++) {
            put("o1", -1 - round);
            cluster.advance(ofSeconds(slow.getReceivedOnNext().getLast().reset() ? 200 : 1));
            slow.request(1);
            cluster.advance(ofMillis(1));
        }

        assertThat(slow.getReceivedOnNext()).map(Diff::reset).containsExactly(true, true, false, false);
    }

    @Test
    void aggregateSubtractsTheObjectThatItAddedDuringACollection() {
        AtomicInteger calls = new AtomicInteger();
        TestSubscriber<Optional<List<Object>>> parts = subscribe(
                orders.view()
                        .filter((_, order) -> order.number < 20)
                        .<String, List<Object>>aggregate(
                                (_, _) -> "all",
                                List.of(),
                                (all, order) -> withAfterACollection(all, order.part, calls.incrementAndGet() <= 6),
                                (all, order) -> all.stream()
                                        .filter(part -> !part.equals(order.part))
                                        .toList())
                        .value("all"),
                Long.MAX_VALUE);

        IntStream.range(1, 20).forEach(number -> put("o" + number, 100));

        assertThat(parts.getReceivedOnNext().getLast().orElseThrow()).hasSize(1);
    }

    private static List<Object> withAfterACollection(List<Object> all, Object part, boolean collects) {
        if (collects) {
            System.gc();
        }
        return Stream.concat(all.stream(), Stream.of(part)).toList();
    }

    @Test
    void manyOperatorsShareTheDecodesOfALargeStep() {
        View<String, Order> view = orders.view();
        IntStream.range(0, 50)
                .forEach(number -> subscribe(
                        view.filter((_, order) -> order.number == -number).states(), Long.MAX_VALUE));
        decodes.set(0);

        orders.putAll(IntStream.range(0, ROWS)
                        .boxed()
                        .collect(Collectors.toMap(number -> "o" + number, number -> new Order(number + 1))))
                .block();
        cluster.advance(ofSeconds(1));

        // Each garbage collection meanwhile costs up to one more decode of each row.
        assertThat(decodes).hasValueBetween(ROWS, 15 * ROWS);
    }

    @Test
    void stalledSubscriberRetainsNoRows() {
        TestSubscriber<WeakReference<Map<String, Order>>> stalled =
                subscribe(orders.view().states().map(WeakReference::new), 1);
        put("o1", -1);

        cluster.advance(ofSeconds(61));

        Await.until("the rows are collected", () -> {
            System.gc();
            return stalled.getReceivedOnNext().getFirst().refersTo(null);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manySubscribersDecodeAStepOnceAndNeedNoThreadWhileTheyWait(boolean isConverged) {
        try (GossipNode node =
                requireNonNull(NodeSpec.of("test", "n").start(new NoNetwork()).block(ofSeconds(30)))) {
            Topic<String, Order> topic = node.topic(spec);
            Flux<Snapshot<String, Order>> states =
                    isConverged ? topic.converged(Ack.holders().orAlone()) : topic.states();
            Set<Integer> started = ConcurrentHashMap.newKeySet();
            Set<Integer> served = ConcurrentHashMap.newKeySet();
            Set<Thread> threads = ConcurrentHashMap.newKeySet();
            for (int client = 0; client < 200; client++) {
                int number = client;
                states.subscribe(state -> {
                    threads.add(Thread.currentThread());
                    (state.size() == 0 ? started : served).add(number);
                });
            }
            Await.until("all have started", () -> started.size() == 200);
            CompletableFuture<Boolean> slowCodec = new CompletableFuture<>();
            onDecode = () -> slowCodec
                    .completeOnTimeout(true, 200, TimeUnit.MILLISECONDS)
                    .join();
            decodes.set(0);

            topic.putAll(Map.of("a", new Order(1), "b", new Order(2))).block(ofSeconds(30));

            Await.until("all are served", () -> served.size() == 200);
            assertThat(decodes).hasValue(2);
            assertThat(threads).hasSizeLessThanOrEqualTo(40);
        }
    }
}
