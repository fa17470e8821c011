package io.fluxgossip.storm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.LiveMap;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.Watch;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.subscriber.TestSubscriber;

/** Each element of a random pipeline equals the query computed from scratch on one moment of each topic. */
@Tag("storm")
class ViewStormTest {

    private static final Duration LIMIT = ofSeconds(30);
    private static final Codec<Integer> NUMBERS = new Codecs.Functions<>(
            "numbers", number -> Bytes.utf8("" + number), bytes -> Integer.valueOf(bytes.toUtf8()));
    private static final List<String> TOPICS = List.of("a", "b");

    /** What the second input of the pipelines is. */
    private enum Source {
        TOPIC,
        DIFFS,
        MAPS
    }

    /** The streams of a view, whose elements are checked. */
    private enum Check {
        STATES,
        VALUE,
        TOP,
        DIFFS
    }

    @Test
    void viewsMatchQueryWithDeletesExpiryLostOwnersAndUnreadableValues() {
        StormSeeds.each(
                "storm of views", SampleSize.of(100, 200), List.of(Check.values()), seed -> simulate(seed, 12, 150));
    }

    @Test
    @Tag("long")
    void viewsMatchQueryWithTenThousandGroups() {
        LongStream.rangeClosed(1, 6).parallel().forEach(seed -> simulate(seed, 10_000, 20));
    }

    @Test
    void viewsMatchQueryOnRealThreads() {
        StormSeeds.each("storm of views on threads", 300, List.of(Check.values()), seed -> {
            GossipNode node = TestNodes.start(Schedulers.boundedElastic());
            Run run = new Run(seed, node, 8);
            for (int step = 0; step < 80; step++) {
                Topic<String, Integer> topic = run.topics.get(run.random.nextInt(2));
                (run.random.nextInt(4) == 0
                                ? topic.remove(run.anyKey())
                                : topic.put(run.anyKey(), run.random.nextInt(30)))
                        .block(LIMIT);
                run.recordMoments();
                run.changeSubscribers(Duration.ZERO);
            }
            run.readers.forEach(Reader::awaitNewest);
            node.dispose();
            run.readers.forEach(Reader::check);
        });
    }

    /** The second node writes text, which need not be a number. */
    private static void simulate(long seed, int keys, int steps) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, seed)) {
            Run run = new Run(seed, cluster.node("n1"), keys);
            // A step of virtual time may contain several moments.
            run.topics.forEach(
                    topic -> topic.changes(Watch.prefix("").updatesOnly()).subscribe(change -> run.recordMoments()));
            SplittableRandom random = run.random;
            RandomPipeline kept = run.pipelines.get(random.nextInt(run.pipelines.size()));
            CompletableFuture<LiveMap<String, Integer>> live =
                    kept.view().keep().toFuture();
            for (int step = 0; step < steps; step++) {
                Topic<String, String> topic = cluster.node("n2")
                        .topic(TopicSpec.of(TOPICS.get(random.nextInt(2)), Codec.utf8(), Codec.utf8()));
                String value = "" + random.nextInt(3 * keys);
                switch (random.nextInt(20)) {
                    case 0, 1, 2 -> topic.remove(run.anyKey()).block();
                    case 3, 4 ->
                        topic.put(run.anyKey(), value, Put.expiring(ofMillis(1 + random.nextInt(200))))
                                .block();
                    case 5, 6, 7 -> topic.put(run.anyKey(), value, Put.owned()).block();
                    case 8 -> topic.put(run.anyKey(), "unreadable").block();
                    case 9 -> {
                        cluster.crash("n2");
                        cluster.restart("n2");
                    }
                    default -> topic.put(run.anyKey(), value).block();
                }
                run.changeSubscribers(ofMillis(random.nextInt(30)));
                run.advance(cluster, random.nextInt(3) * 20L);
            }
            run.readers.forEach(reader -> reader.subscriber.request(Long.MAX_VALUE));
            run.advance(cluster, 15_000);
            Map<String, Integer> expected = kept.query()
                    .apply(
                            run.moments.get(0).get(run.newest(0)),
                            run.moments.get(1).get(run.newest(1)));
            assertThat(live.join().rows()).isEqualTo(expected);
            run.drawn.forEach(key -> assertThat(live.join().get(key)).isEqualTo(expected.get(key)));
            run.readers.forEach(reader -> assertThat(reader.hasNewest())
                    .as("the last element of %s", reader.name)
                    .isTrue());
            run.readers.forEach(Reader::check);
        }
    }

    private static final class Run {
        private final SplittableRandom random;
        private final int keys;
        private final Source source;
        private final List<Topic<String, Integer>> topics;
        private final List<RandomPipeline> pipelines;
        private final List<Reader> readers = new ArrayList<>();

        /** All states that each topic has had. */
        private final List<List<Map<String, Integer>>> moments =
                List.of(new CopyOnWriteArrayList<>(), new CopyOnWriteArrayList<>());

        /** The keys that change after the beginning. */
        private final Set<String> drawn = new HashSet<>();

        Run(long seed, GossipNode node, int keys) {
            this.random = new SplittableRandom(seed);
            this.keys = keys;
            this.source = List.of(Source.TOPIC, Source.DIFFS, Source.TOPIC, Source.MAPS)
                    .get(Math.floorMod(seed, 4));
            this.topics = TOPICS.stream()
                    .map(name -> node.topic(TopicSpec.of(name, Codec.utf8(), NUMBERS)))
                    .toList();
            for (int i = 0; i < 2; i++) {
                topics.get(i)
                        .putAll(Flux.range(0, keys).map(key -> Map.entry(RandomPipeline.key(key), key)))
                        .block(LIMIT);
                moments.get(i).add(topics.get(i).snapshot());
            }
            this.pipelines = RandomPipeline.draw(random, topics.get(0).view(), secondView(node), keys);
        }

        /** Half of the runs mix the view of a topic with that of a stream, which follows the second topic. */
        private View<String, Integer> secondView(GossipNode node) {
            View<String, Integer> view = topics.get(1).view();
            return switch (source) {
                case TOPIC -> view;
                case DIFFS -> node.view(view.diffs(Duration.ZERO));
                case MAPS -> node.viewOfMaps(view.states().map(rows -> new HashMap<>(rows)));
            };
        }

        String anyKey() {
            String key = RandomPipeline.key(random.nextInt(keys));
            drawn.add(key);
            return key;
        }

        void advance(SimulatedCluster cluster, long millis) {
            CompletableFuture<Long> over =
                    Mono.delay(ofMillis(millis), cluster.scheduler()).toFuture();
            cluster.runUntil(() -> {
                recordMoments();
                return over.isDone();
            });
        }

        void recordMoments() {
            for (int i = 0; i < 2; i++) {
                Topic<String, Integer> topic = topics.get(i);
                Map<String, Integer> last = moments.get(i).get(newest(i));
                if (drawn.stream().anyMatch(key -> !Objects.equals(last.get(key), readable(topic, key)))) {
                    moments.get(i).add(topic.snapshot());
                }
            }
        }

        private static @Nullable Integer readable(Topic<String, Integer> topic, String key) {
            try {
                return topic.get(key);
            } catch (CodecException unreadable) {
                return null;
            }
        }

        int newest(int topic) {
            return moments.get(topic).size() - 1;
        }

        void changeSubscribers(Duration betweenDiffs) {
            if (readers.size() < 4 || random.nextInt(10) == 0) {
                readers.add(subscribe(pipelines.get(random.nextInt(pipelines.size())), betweenDiffs));
            }
            Reader reader = readers.get(random.nextInt(readers.size()));
            if (random.nextInt(10) == 0) {
                reader.subscriber.cancel();
                readers.remove(reader);
                reader.check();
            } else {
                reader.subscriber.request(1L + random.nextInt(4));
            }
        }

        private Reader subscribe(RandomPipeline pipeline, Duration betweenDiffs) {
            View<String, Integer> view = pipeline.view();
            String key = RandomPipeline.key(random.nextInt(3));
            Comparator<Map.Entry<String, Integer>> order = Map.Entry.comparingByValue();
            Map<String, Integer> copy = new HashMap<>(Map.of("from before the reset", 1));
            return switch (random.nextInt(4)) {
                case 0 ->
                    new Reader(
                            this, pipeline, Check.STATES, view.states().map(rows -> new HashMap<>(rows)), rows -> rows);
                case 1 ->
                    new Reader(
                            this, pipeline, Check.VALUE, view.value(key), rows -> Optional.ofNullable(rows.get(key)));
                case 2 ->
                    new Reader(
                            this,
                            pipeline,
                            Check.TOP,
                            view.top(3, order),
                            rows -> rows.entrySet().stream()
                                    .sorted(order.thenComparing(Map.Entry.comparingByKey()))
                                    .limit(3)
                                    .toList());
                default ->
                    new Reader(
                            this,
                            pipeline,
                            Check.DIFFS,
                            view.diffs(betweenDiffs)
                                    .doOnNext(diff -> diff.applyTo(copy))
                                    .map(diff -> new HashMap<>(copy)),
                            rows -> rows);
            };
        }
    }

    /** An emitted element, with the index of the newest recorded state of each topic at that time. */
    private record Element(Object value, int first, int second) {}

    private static final class Reader {
        private final Run run;
        private final String name;
        private final Check stream;
        private final BiFunction<Integer, Integer, Object> expected;
        private final Element subscription;
        private final TestSubscriber<Element> subscriber =
                TestSubscriber.builder().initialRequest(0).build();

        Reader(
                Run run,
                RandomPipeline pipeline,
                Check stream,
                Flux<?> elements,
                Function<Map<String, Integer>, Object> shown) {
            this.run = run;
            this.stream = stream;
            this.name = pipeline.text() + "." + stream;
            this.expected = (first, second) -> shown.apply(pipeline.query()
                    .apply(run.moments.get(0).get(first), run.moments.get(1).get(second)));
            // The view of a stream is no barrier, so its first element may be of a moment before the subscription.
            this.subscription = new Element("none", run.newest(0), run.source == Source.TOPIC ? run.newest(1) : 0);
            elements.map(value -> new Element(value, run.newest(0), run.newest(1)))
                    .subscribe(subscriber);
        }

        boolean hasNewest() {
            List<Element> received = subscriber.getReceivedOnNext();
            return !received.isEmpty()
                    && received.get(received.size() - 1).value().equals(expected.apply(run.newest(0), run.newest(1)));
        }

        void awaitNewest() {
            subscriber.request(Long.MAX_VALUE);
            Flux.interval(Duration.ZERO, ofMillis(1))
                    .onBackpressureDrop()
                    .filter(tick -> hasNewest())
                    .blockFirst(LIMIT);
        }

        void check() {
            assertThat(subscriber.isTerminatedError()).as(name).isFalse();
            assertThat(subscriber.getProtocolErrors()).as(name).isEmpty();
            Element before = subscription;
            for (Element element : subscriber.getReceivedOnNext()) {
                assertThat(element.value()).as(name).isNotEqualTo(before.value());
                assertThat(isOfOneMoment(element))
                        .as("%s has emitted %s", name, element)
                        .isTrue();
                Coverage.count(stream);
                before = element;
            }
        }

        /** A write may be emitted before the thread that made it has recorded its moment. */
        private boolean isOfOneMoment(Element element) {
            if (element.value().equals(expected.apply(element.first(), element.second()))) {
                return true;
            }
            for (int a = Math.min(element.first() + 1, run.newest(0)); a >= subscription.first(); a--) {
                for (int b = Math.min(element.second() + 1, run.newest(1)); b >= subscription.second(); b--) {
                    if (element.value().equals(expected.apply(a, b))) {
                        return true;
                    }
                }
            }
            return false;
        }
    }
}
