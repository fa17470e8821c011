package io.fluxgossip.streams;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Checks that a node still answers calls after its streams are completed, as a server needs during shutdown. */
class CompleteStreamsTest {

    @Test
    void streamsCompleteAndCallsAreAnswered() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 5)) {
            GossipNode node = cluster.nodes().get(0);
            List<Topic<String, String>> words = cluster.topics(TopicSpec.of("words", Codec.utf8(), Codec.utf8()));
            Topic<String, String> here = words.get(0);
            Topic<String, String> there = words.get(1);
            List<String> completed = new ArrayList<>();
            List<Object> late = new ArrayList<>();
            Flux<?> streams = Flux.merge(
                    here.changes(),
                    here.value("k"),
                    here.states(),
                    here.modes(),
                    here.windows(),
                    here.agreement(),
                    here.converged(),
                    node.members(),
                    node.health());
            streams.subscribe(element -> {}, failure -> completed.add("failed"), () -> completed.add("streams"));
            cluster.runUntilConverged();
            assertThat(completed).isEmpty();

            node.completeStreams();
            there.put("k", "v").block();
            cluster.runUntilConverged();
            here.put("l", "w").block();
            here.value("k").subscribe(late::add, failure -> late.add("failed"), () -> late.add("end"));
            cluster.runUntilConverged();

            assertThat(completed).containsExactly("streams");
            assertThat(Stream.of(here.get("k"), there.get("l"))).containsExactly("v", "w");
            assertThat(late).containsExactly(Optional.of("v"), "end");
        }
    }

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    static Stream<Named<Function<Topic<String, String>, Mono<?>>>> barriers() {
        return Stream.of(
                Named.of("converged", topic -> topic.converged().next()),
                Named.of(
                        "convergedView",
                        topic -> topic.convergedView(Ack.all()).states().next()),
                Named.of(
                        "a key of convergedView",
                        topic -> topic.convergedView(Ack.all()).value("k").next()),
                Named.of(
                        "a view joined with convergedView",
                        topic -> topic.view()
                                .join(topic.convergedView(Ack.all()), (key, value) -> key, (value, same) -> same)
                                .states()
                                .next()),
                Named.of("heldBy", topic -> topic.put("k", "v", Put.heldBy(Ack.all(), ofMinutes(1)))));
    }

    @ParameterizedTest
    @MethodSource("barriers")
    void barrierWaitsForMembersAfterStreamsHaveCompleted(Function<Topic<String, String>, Mono<?>> barrier) {
        for (int run = 0;
                run < SampleSize.of(6, 20);
                run++) { // The order in which subscribers are woken differs between runs.
            passAfterStreamsHaveCompleted(barrier);
        }
    }

    private static void passAfterStreamsHaveCompleted(Function<Topic<String, String>, Mono<?>> barrier) {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            Topic<String, String> topic = cluster.topics(SPEC).get(0);
            cluster.runUntilConverged();
            cluster.partition("n3");
            CompletableFuture<?> before =
                    topic.put("k", "v").then(barrier.apply(topic)).toFuture();
            cluster.advance(ofSeconds(1));
            cluster.node("n1").completeStreams();
            cluster.advance(ofSeconds(1));
            CompletableFuture<?> after =
                    topic.put("k", "v").then(barrier.apply(topic)).toFuture();
            cluster.advance(ofSeconds(1));
            assertThat(List.of(before, after)).noneMatch(CompletableFuture::isDone);

            cluster.heal();
            cluster.advance(ofSeconds(10));
            assertThat(List.of(before, after)).allMatch(result -> result.getNow(null) != null);
        }
    }

    @ParameterizedTest
    @MethodSource("barriers")
    void barrierFailsWhenTheNodeOrTheTopicIsClosed(Function<Topic<String, String>, Mono<?>> barrier) {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<Topic<String, String>> topics = cluster.topics(SPEC);
            cluster.runUntilConverged();
            cluster.node("n3").topic(SPEC).leave().subscribe();
            cluster.advance(ofSeconds(5));
            cluster.partition("n1");
            CompletableFuture<?> waiting = barrier.apply(topics.get(0)).toFuture();
            cluster.advance(ofSeconds(1));
            cluster.node("n1").dispose();
            cluster.advance(ofSeconds(1));
            CompletableFuture<?> afterNode = barrier.apply(topics.get(0)).toFuture();
            CompletableFuture<?> afterTopic = barrier.apply(topics.get(2)).toFuture();
            cluster.advance(ofSeconds(1));

            assertThat(List.of(waiting, afterNode, afterTopic)).allMatch(CompletableFuture::isCompletedExceptionally);
        }
    }

    @Test
    void mirrorWritesUntilTheNodeIsClosed() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, String> topic = cluster.topics(SPEC).get(0);
            Sinks.Many<Map<String, String>> source = Sinks.many().unicast().onBackpressureBuffer();
            CompletableFuture<@Nullable Void> mirror =
                    topic.mirrorMaps(source.asFlux()).toFuture();
            cluster.runUntilConverged();

            cluster.node("n1").completeStreams();
            cluster.advance(ofSeconds(1));
            source.tryEmitNext(Map.of("k", "v")).orThrow();
            cluster.advance(ofSeconds(1));
            assertThat(topic.get("k")).isEqualTo("v");
            assertThat(mirror).isNotDone();

            cluster.node("n1").close();
            cluster.advance(ofSeconds(1));
            assertThat(mirror).isCompletedExceptionally();
        }
    }

    @Test
    void slowStreamsEndWithWhatHadChangedWhilePeersGoOnWriting() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            List<Topic<String, String>> topics = cluster.topics(SPEC);
            List<EventTopic<String>> events = cluster.topics(TopicSpec.events("e", Codec.utf8()));
            Topic<String, String> topic = topics.get(1);
            List<CompletableFuture<String>> outputs = Stream.<Flux<?>>of(
                            topic.changes(),
                            topic.changes(Watch.prefix("k")),
                            topic.changes(Watch.keys("k1", "k2")),
                            topic.value("k1"),
                            topic.states(),
                            topic.view().states(),
                            topic.view().diffs(Duration.ofMillis(1)),
                            events.get(1).payloads())
                    .map(stream -> stream.delayElements(Duration.ofMillis(100), cluster.scheduler())
                            .map(String::valueOf)
                            .collect(Collectors.joining())
                            .toFuture())
                    .toList();

            for (int tick = 0; tick < 150; tick++) {
                String value = (tick < 40 ? "early" : "late") + tick;
                topics.get(0).putAll(Map.of("k1", value, "k2", value)).block();
                events.get(0).publish(value).block();
                cluster.advance(Duration.ofMillis(50));
                if (tick == 40) {
                    cluster.node("n2").completeStreams();
                }
            }

            assertThat(outputs)
                    .allSatisfy(
                            output -> assertThat(output.getNow("still open")).contains("late"));
        }
    }

    @ParameterizedTest
    @MethodSource("barriers")
    void barrierFailsIfTheTopicWasNeverReady(Function<Topic<String, String>, Mono<?>> barrier) {
        assertThat(callsOnUnreadyTopicsThatClose(barrier)).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void readyFailsAndViewsCompleteIfTheTopicWasNeverReady() {
        assertThat(callsOnUnreadyTopicsThatClose(Topic::ready)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(callsOnUnreadyTopicsThatClose(
                        topic -> Flux.merge(topic.view().states(), topic.view().value("k"))
                                .next()))
                .allMatch(call -> call.isDone() && call.join() == null);
    }

    /** Makes a call before and after the closing of a node, and of a topic, each with and without an earlier call. */
    private static List<CompletableFuture<?>> callsOnUnreadyTopicsThatClose(
            Function<Topic<String, String>, Mono<?>> call) {
        try (SimulatedCluster cluster = SimulatedCluster.of(4, 1)) {
            cluster.advance(ofSeconds(5));
            cluster.loss(0.999_999);
            List<Topic<String, String>> topics = cluster.topics(SPEC);
            List<CompletableFuture<?>> calls = new ArrayList<>();
            Stream.of(0, 2)
                    .forEach(index -> calls.add(call.apply(topics.get(index)).toFuture()));
            cluster.node("n1").dispose();
            cluster.node("n2").dispose();
            topics.subList(2, 4)
                    .forEach(topic -> topic.leave().onErrorComplete().subscribe());
            cluster.advance(ofSeconds(30));
            topics.forEach(topic -> calls.add(call.apply(topic).toFuture()));
            cluster.advance(ofSeconds(1));
            assertThat(calls).allMatch(CompletableFuture::isDone);
            return calls;
        }
    }
}
