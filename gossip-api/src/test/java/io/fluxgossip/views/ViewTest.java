package io.fluxgossip.views;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.Diff;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Merges;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests when views compute, how they end, and what {@code mirror} writes. {@code ViewStormTest} checks their results.
 */
class ViewTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    private final Topic<String, String> topic = cluster.node("n1").topic(SPEC);

    /** Collects elements, the message of an error, and "complete". */
    private List<Object> follow(Flux<?> stream) {
        List<Object> seen = new ArrayList<>();
        stream.subscribe(
                seen::add, failure -> seen.add(String.valueOf(failure.getMessage())), () -> seen.add("complete"));
        cluster.advance(ofSeconds(2));
        return seen;
    }

    private void put(String key, String value) {
        topic.put(key, value).block();
        cluster.advance(ofSeconds(1));
    }

    @Test
    void nothingIsEmittedBeforeTheTopicIsReady() {
        put("k", "v");
        cluster.latency(ofMillis(100));
        assertThat(follow(cluster.node("n2").topic(SPEC).view().states())).containsExactly(Map.of("k", "v"));
    }

    @Test
    void aViewIsComputedOnceForAllSubscribersAndNotWithoutAny() {
        AtomicInteger calls = new AtomicInteger();
        View<String, String> view = topic.view().filter((key, value) -> calls.incrementAndGet() > 0);
        put("a", "1");
        assertThat(calls).hasValue(0);
        Disposable.Composite all = Disposables.composite();
        for (int i = 0; i < 100; i++) {
            all.add(view.states().subscribe());
            all.add(view.countBy((key, value) -> value).diffs(ofMillis(10)).subscribe());
        }
        put("b", "2");
        put("b", "2");
        assertThat(calls).hasValue(2);
        all.dispose();
        put("c", "3");
        assertThat(calls).hasValue(2);
        assertThat(((LocalTopic<?, ?>) topic).subscriberCount()).isZero();
    }

    @Test
    void throwingFunctionFailsOnlyItsViewAndDerivedViews() {
        View<String, Integer> numbers = topic.view().mapValues((key, value) -> Integer.valueOf(value));
        List<Object> below = follow(numbers.countBy((key, value) -> value).states());
        List<Object> other = follow(topic.view().value("price"));
        put("price", "high");
        put("price", "7");
        assertThat(below).last().asString().contains("View.mapValues", "key 'price'", "NumberFormatException");
        assertThat(other).last().isEqualTo(Optional.of("7"));
        assertThat(follow(numbers.states())).containsExactly(Map.of("price", 7));
    }

    @Test
    void aFunctionThatBlocksDoesNotHoldUpWrites() {
        try (GossipNode node = TestNodes.start(Schedulers.boundedElastic())) {
            Topic<String, String> real = node.topic(SPEC);
            Topic<String, String> audit = node.topic(TopicSpec.of("audit", Codec.utf8(), Codec.utf8()));
            real.put("k", "v").block(ofSeconds(30));
            View<String, String> writing =
                    real.view().filter((key, value) -> audit.put(key, value).block(ofSeconds(30)) != null);
            assertThat(writing.states().blockFirst(ofSeconds(30)))
                    .isEqualTo(audit.snapshot())
                    .hasSize(1);
        }
    }

    @Test
    void diffsAreBatchedAndFlushedBeforeCompletion() {
        put("gone", "v");
        List<Object> seen = follow(topic.view().diffs(ofSeconds(10)));
        put("a", "1");
        put("a", "2");
        topic.remove("gone").block();
        cluster.advance(ofSeconds(10));
        put("b", "3");
        topic.leave().subscribe();
        cluster.advance(ofSeconds(1));
        assertThat(seen)
                .containsExactly(
                        new Diff<>(true, Map.of("gone", "v"), Set.of()),
                        new Diff<>(false, Map.of("a", "2"), Set.of("gone")),
                        new Diff<>(false, Map.of("b", "3"), Set.of()),
                        "complete");
    }

    @Test
    void aDiffIsPlainJson() {
        Diff<String, Integer> diff = new Diff<>(false, Map.of("tea", 3), Set.of("rum"));
        String json = JsonMapper.shared().writeValueAsString(diff);
        assertThat(json).isEqualTo("{\"reset\":false,\"put\":{\"tea\":3},\"removed\":[\"rum\"]}");
        assertThat(JsonMapper.shared().readValue(json, new TypeReference<Diff<String, Integer>>() {}))
                .isEqualTo(diff);
    }

    @Test
    void mergingTopicsHaveViewsAlsoAcrossNodes() {
        CounterTopic<String> hits = cluster.node("n1").topic(TopicSpec.counter("hits", Codec.utf8()));
        SetTopic<String, String> tags = cluster.node("n2").topic(TopicSpec.set("tags", Codec.utf8(), Codec.utf8()));
        SiblingsTopic<String, String> carts =
                cluster.node("n1").topic(TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8()));
        MergingTopic<String, String> best = cluster.node("n1")
                .topic(TopicSpec.of("best", Codec.utf8(), Codec.utf8()).merging(Merges.max()));
        List<Object> seen = follow(hits.view()
                .join(tags.view(), (key, count) -> key, (count, set) -> count + " " + set)
                .join(carts.view(), (key, text) -> key, (text, cart) -> text + cart)
                .join(best.view(), (key, text) -> key, String::concat)
                .states());
        Flux.concat(hits.add("k", 2), hits.add("k", 3), tags.add("k", "x"), carts.put("k", "y"), best.merge("k", "z"))
                .blockLast();
        cluster.advance(ofSeconds(1));
        tags.remove("k", "x").block();
        cluster.advance(ofSeconds(1));
        assertThat(seen).containsExactly(Map.of(), Map.of("k", "5 [x][y]z"), Map.of());
    }

    @Test
    void aConvergedViewShowsWhatTheMembersHaveConfirmed() {
        cluster.topics(SPEC);
        List<Object> seen = follow(topic.convergedView(Ack.holders())
                .countBy((key, value) -> value)
                .states());
        cluster.pause("n2", ofSeconds(3));
        put("k", "v");
        assertThat(seen).containsExactly(Map.of());
        cluster.advance(ofSeconds(3));
        assertThat(seen).containsExactly(Map.of(), Map.of("v", 1L));
    }

    @Test
    void aMirrorWritesOnlyWhatDiffersFromTheStateOfTheCluster() {
        topic.putAll(Map.of("same", "1", "changed", "1", "gone", "1")).block();
        List<Object> changes = follow(topic.changes(Watch.prefix("").updatesOnly()));
        Map<String, String> table = Map.of("same", "1", "changed", "2", "new", "1");
        cluster.node("n2")
                .topic(SPEC.maxKeys(3))
                .mirrorMaps(Flux.just(table, table))
                .block();
        cluster.advance(ofSeconds(1));
        assertThat(topic.snapshot()).isEqualTo(table);
        assertThat(changes).hasSize(3);
    }

    @Test
    void aMirrorCorrectsEarlierWritesThatArriveLateAndKeepsLaterOnes() {
        Topic<String, String> other = cluster.node("n2").topic(SPEC);
        Map<String, String> table = Map.of("changed", "1", "deleted", "1");
        topic.putAll(table).block();
        follow(topic.ready().flux());
        cluster.partition("n2");
        other.putAll(Map.of("changed", "2", "added", "2")).block();
        other.remove("deleted").block();
        cluster.advance(ofSeconds(1));
        follow(topic.mirrorMaps(Flux.just(table).concatWith(Mono.never())).flux());

        cluster.heal();
        cluster.advance(ofSeconds(30));
        assertThat(List.of(topic.snapshot(), other.snapshot())).containsOnly(table);

        other.put("later", "3").block();
        cluster.advance(ofSeconds(2));
        assertThat(topic.get("later")).isEqualTo("3");
    }

    @Test
    void aMirrorFollowsAViewAndFailsWhenItsTopicIsClosed() {
        Topic<String, String> copy = cluster.node("n2").topic(TopicSpec.of("copy", Codec.utf8(), Codec.utf8()));
        List<Object> end = follow(copy.mirror(
                        topic.view().filter((key, value) -> value.equals("up")).diffs(ofMillis(100)))
                .flux());
        put("a", "up");
        put("b", "up");
        put("a", "down");
        assertThat(copy.snapshot()).containsOnlyKeys("b");
        copy.leave().subscribe();
        cluster.advance(ofSeconds(2));
        assertThat(end).singleElement().asString().contains("'copy'");
        assertThat(((LocalTopic<?, ?>) topic).subscriberCount()).isZero();
    }

    @Test
    void aLaterSubscriberOfAConvergedViewStartsWithTheWritesOfAllMembers() {
        try (SimulatedCluster three = SimulatedCluster.of(3, 1)) {
            List<Topic<String, String>> all = three.topics(TestNodes.SPEC);
            three.latency(Duration.ofMillis(5), Duration.ofMillis(20));
            View<String, String> view = all.get(0).convergedView(Ack.holders());
            view.states().subscribe();
            three.advance(Duration.ofSeconds(5));
            for (int i = 0; i < 6; i++) {
                CompletableFuture<@Nullable Map<String, String>> first = all.get(i % 3)
                        .put("k", "v" + i)
                        .then(view.states().next())
                        .toFuture();
                three.runUntil(first::isDone);
                assertThat(first).isCompletedWithValue(Map.of("k", "v" + i));
            }
            CompletableFuture<@Nullable Map<String, String>> withoutAWrite =
                    view.states().next().toFuture();
            three.runUntil(withoutAWrite::isDone);
            assertThat(withoutAWrite).isCompletedWithValue(Map.of("k", "v5"));
        }
    }
}
