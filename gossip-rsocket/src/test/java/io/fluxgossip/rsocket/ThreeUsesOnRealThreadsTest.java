package io.fluxgossip.rsocket;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.Scope;
import io.fluxgossip.storm.SampleSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Threads write, read views, switch the mode and wait for converged states, while the nodes are replaced one by one
 * and are sometimes busy. Each key has one writer, and its values rise. The seed decides the calls, and the machine
 * their interleaving.
 */
@Tag("slow")
class ThreeUsesOnRealThreadsTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long SEED = TestSeeds.one();
    private static final int REPLACEMENTS = SampleSize.of(3, 6);
    private static final int STEPS = 60;
    private static final TopicSpec<String, Long> SPEC = TopicSpec.of("numbers", Codec.utf8(), Codec.json(Long.class));
    private static final List<Mode> MODES = List.of(Mode.sync(), Mode.sync(ofMillis(20)), Mode.async(ofMillis(100)));

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<GossipNode> started = new ArrayList<>();

    /** The instances that are ready, and have not begun to leave. */
    private final List<Instance> serving = new CopyOnWriteArrayList<>();

    /** The last value of each key whose write has completed. */
    private final Map<String, Long> written = new ConcurrentHashMap<>();

    private final Map<String, Queue<String>> histories = new ConcurrentHashMap<>();
    private final Queue<Throwable> faultsOfStreams = new ConcurrentLinkedQueue<>();

    private enum Step {
        WRITE_AND_READ_VIEW,
        WRITE_AND_AWAIT_ELSEWHERE,
        UPDATE_AND_CONVERGE,
        SWITCH_MODE,
        OCCUPY_LOOP
    }

    /** A node with its standing subscribers. */
    private final class Instance {
        private final GossipNode node;
        private final Topic<String, Long> topic;
        private final View<String, Long> view;
        private final Map<String, Long> fromDiffs = new ConcurrentHashMap<>();
        private volatile Map<String, Long> converged = Map.of();

        Instance(GossipNode node) {
            this.node = node;
            topic = node.topic(SPEC);
            view = topic.view().filter((key, value) -> value > 0);
        }

        void subscribe() {
            view.diffs(ofMillis(5)).subscribe(diff -> diff.applyTo(fromDiffs), faultsOfStreams::add);
            topic.converged(Ack.holders())
                    .subscribe(
                            state -> {
                                converged.forEach((key, earlier) ->
                                        expectAtLeast(key, earlier, state.get(key), "a later converged state"));
                                converged = state.entries();
                            },
                            faultsOfStreams::add);
        }

        @Nullable
        Long inView(String key) {
            return Objects.requireNonNull(view.value(key).blockFirst(LIMIT)).orElse(null);
        }

        void expectAtLeast(String key, long expected, @Nullable Long seen, String place) {
            assertThat(seen)
                    .withFailMessage(() -> "seed %d: %s of %s has %s=%s instead of %d, after%n%s"
                            .formatted(
                                    SEED,
                                    place,
                                    node.id().name(),
                                    key,
                                    seen,
                                    expected,
                                    String.join("\n", historyOf(key))))
                    .isGreaterThanOrEqualTo(expected);
        }
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        started.forEach(GossipNode::close);
    }

    private Queue<String> historyOf(String key) {
        return histories.computeIfAbsent(key, first -> new ConcurrentLinkedQueue<>());
    }

    @Test
    void viewsModesAndConvergedStatesAreRightThroughARollingReplacement() {
        System.err.println("three uses on real threads: seed " + SEED);
        SplittableRandom random = new SplittableRandom(SEED);
        IntStream.range(0, 3).forEach(number -> start());

        for (int round = 0; round < REPLACEMENTS; round++) {
            Instance old = serving.remove(0);
            List<Instance> staying = List.copyOf(serving);
            List<CompletableFuture<?>> callers = new ArrayList<>();
            for (int thread = 0; thread < 4; thread++) {
                Instance instance = staying.get(thread % staying.size());
                String key = "key" + thread;
                SplittableRandom own = random.split();
                callers.add(CompletableFuture.runAsync(
                        () -> IntStream.range(0, STEPS).forEach(step -> step(instance, staying, key, own)), threads));
            }
            start();
            leaveWhileWriting(old, random.nextInt(200));
            callers.forEach(caller -> assertThat(caller).succeedsWithin(LIMIT));
            checkAtRest();
        }
    }

    private void start() {
        GossipNode node = RSocketGossip.cluster("shop")
                .name("n" + started.size())
                .seeds(Seeds.fixed(
                        serving.stream().map(other -> other.node.address()).toArray(Address[]::new)))
                .startNow(LIMIT);
        started.add(node);
        Map<String, Long> before = Map.copyOf(written);
        Instance instance = new Instance(node);
        node.ready().block(LIMIT);
        before.forEach((key, value) -> instance.expectAtLeast(key, value, instance.inView(key), "the first view"));
        instance.subscribe();
        serving.add(instance);
    }

    private void step(Instance here, List<Instance> staying, String key, SplittableRandom random) {
        Step step = Step.values()[random.nextInt(Step.values().length)];
        long next = written.getOrDefault(key, 0L) + 1;
        historyOf(key).add(here.node.id().name() + " " + step + " with " + next + " in " + here.topic.mode());
        switch (step) {
            case WRITE_AND_READ_VIEW -> {
                here.topic.put(key, next).block(LIMIT);
                written.put(key, next);
                here.expectAtLeast(key, next, here.inView(key), "the writer's view");
            }
            case WRITE_AND_AWAIT_ELSEWHERE -> {
                Instance other = staying.get(random.nextInt(staying.size()));
                here.topic.put(key, next).flatMap(other.topic::await).block(LIMIT);
                written.put(key, next);
                other.expectAtLeast(key, next, other.inView(key), "the view after await");
            }
            case UPDATE_AND_CONVERGE -> {
                here.topic.update(key, held -> held == null ? 1 : held + 1).block(LIMIT);
                written.put(key, next);
                Snapshot<String, Long> state = Objects.requireNonNull(
                        here.topic.converged(Ack.holders()).blockFirst(LIMIT));
                here.expectAtLeast(key, next, state.get(key), "the converged state");
                staying.forEach(other -> state.entries()
                        .forEach((any, value) ->
                                other.expectAtLeast(any, value, other.topic.get(any), "the topic after converged")));
            }
            case SWITCH_MODE ->
                here.topic
                        .switchTo(MODES.get(random.nextInt(MODES.size())), Scope.CLUSTER)
                        .block(LIMIT);
            case OCCUPY_LOOP -> BusyLoop.occupy(here.node, random.nextInt(10));
        }
    }

    /** Each write that completes on a leaving node must outlive it. */
    private void leaveWhileWriting(Instance old, int writesBefore) {
        String key = "last of " + old.node.id().name();
        Mono<Void> leave = old.node.leave().subscribeOn(Schedulers.boundedElastic());
        Flux.range(1, 2_000)
                .concatMap(value -> old.topic.put(key, (long) value).thenReturn(value))
                .doOnNext(value -> written.put(key, (long) value))
                .filter(value -> value == writesBefore + 1)
                .doOnNext(value -> historyOf(key).add("leave() after " + value))
                .onErrorComplete(NodeClosedException.class)
                .flatMap(value -> leave)
                .blockLast(LIMIT);
    }

    private void checkAtRest() {
        Flux.interval(ofMillis(5))
                .onBackpressureDrop()
                .take(LIMIT)
                .any(tick -> serving.stream().allMatch(this::isAtRest))
                .block();
        assertThat(faultsOfStreams).isEmpty();
        for (Instance instance : serving) {
            written.forEach((key, value) -> {
                instance.expectAtLeast(key, value, instance.fromDiffs.get(key), "the sum of the diffs");
                instance.expectAtLeast(key, value, instance.converged.get(key), "the last converged state");
            });
            assertThat(instance.topic.snapshot()).isEqualTo(written);
            assertThat(instance.topic.mode()).isEqualTo(serving.get(0).topic.mode());
        }
    }

    private boolean isAtRest(Instance instance) {
        return instance.fromDiffs.equals(written)
                && instance.converged.equals(written)
                && instance.topic.mode().equals(serving.get(0).topic.mode());
    }

    @Test
    void viewHasTheKeyThatChangesHasEmitted() {
        start();
        Instance only = serving.get(0);
        int count = SampleSize.of(600, 2_000);
        CompletableFuture<@Nullable List<String>> missing = only.topic
                .changes(Watch.prefix("new"))
                .ofType(Change.Put.class)
                .map(put -> (String) put.key())
                .take(count)
                .filterWhen(key -> only.view.value(key).next().map(Optional::isEmpty))
                .collectList()
                .toFuture();

        for (long batch = 1; batch <= count; batch++) {
            long value = batch;
            only.topic
                    .putAll(Flux.range(0, 100).map(i -> Map.entry(i == 0 ? "new" + value : "other" + i, value)))
                    .block(LIMIT);
        }

        assertThat(missing).succeedsWithin(LIMIT).isEqualTo(List.of());
    }
}
