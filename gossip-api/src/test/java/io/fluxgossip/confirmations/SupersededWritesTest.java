package io.fluxgossip.confirmations;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/**
 * Writes a key, then a backlog of many messages, then the key again. Watermarks pass the first write long before the
 * second one arrives, and no call may treat that as holding the key.
 */
class SupersededWritesTest {

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).mode(Mode.async(ofSeconds(1)));
    private static final Duration LIMIT = ofSeconds(30);

    private static void eachSeed(Consumer<SimulatedCluster> scenario) {
        for (long seed : TestSeeds.from(1, 10)) {
            try (SimulatedCluster cluster = SimulatedCluster.of(3, seed, node -> node.deltaBytes(4_096))) {
                cluster.latency(ofMillis(2), ofMillis(8));
                cluster.topics(SPEC).get(0).put("flag", "old").block();
                cluster.advance(ofSeconds(10));
                scenario.accept(cluster);
            }
        }
    }

    /** Returns the version of the first write. */
    private static Version writeAroundBacklog(Topic<String, String> topic) {
        Version first = Objects.requireNonNull(topic.put("flag", "first").block());
        backlogThenFlag(topic);
        return first;
    }

    private static void backlogThenFlag(Topic<String, String> topic) {
        for (int i = 0; i < 300; i++) {
            topic.put("k" + i, "x".repeat(200)).block();
        }
        topic.put("flag", "second").block();
    }

    /** Returns the flag of each topic at the moment when a call completes. */
    private static List<String> flagsAfter(SimulatedCluster cluster, Mono<?> call, List<Topic<String, String>> topics) {
        CompletableFuture<@Nullable List<String>> flags = call.then(Mono.fromSupplier(() -> topics.stream()
                        .map(topic -> String.valueOf(topic.get("flag")))
                        .toList()))
                .toFuture();
        cluster.runUntil(flags::isDone);
        return flags.join();
    }

    /** The second node has never received the first write. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void membersConfirmOnlyWhenTheyHoldTheSuccessor(int asking) {
        eachSeed(cluster -> {
            List<Topic<String, String>> topics = cluster.topics(SPEC);
            Version first = writeAroundBacklog(topics.get(0));
            assertThat(flagsAfter(cluster, topics.get(asking).whenHeldBy(first, Ack.all(), LIMIT), topics))
                    .containsOnly("second");
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void explainCompletesWhenAllOthersHoldTheSuccessor(int asking) {
        eachSeed(cluster -> {
            List<Topic<String, String>> topics = cluster.topics(SPEC);
            Version first = writeAroundBacklog(topics.get(0));
            assertThat(flagsAfter(cluster, topics.get(asking).explain(first).then(), topics))
                    .containsOnly("second");
        });
    }

    @Test
    void awaitCompletesWhenTheSuccessorHasArrived() {
        eachSeed(cluster -> {
            List<Topic<String, String>> topics = cluster.topics(SPEC);
            Version first = writeAroundBacklog(topics.get(0));
            assertThat(flagsAfter(cluster, topics.get(1).await(first), topics).get(1))
                    .isEqualTo("second");
        });
    }

    @Test
    void aTopicIsNotReadyWithoutAKeyThatWasWrittenAgainDuringTheFetch() {
        for (int delay = 0; delay < 12; delay++) {
            try (SimulatedCluster cluster = SimulatedCluster.of(2, delay, node -> node.deltaBytes(4_096))) {
                cluster.latency(ofMillis(20));
                Topic<String, String> writer = cluster.node("n1").topic(SPEC);
                writer.put("flag", "first").block();
                cluster.advance(ofSeconds(10));
                Topic<String, String> late = cluster.node("n2").topic(SPEC);
                CompletableFuture<@Nullable Boolean> hasFlag = late.ready()
                        .then(Mono.fromSupplier(() -> late.containsKey("flag")))
                        .toFuture();
                cluster.advance(ofMillis(5L * delay));
                backlogThenFlag(writer);
                cluster.runUntil(hasFlag::isDone);
                assertThat(hasFlag).isCompletedWithValue(true);
            }
        }
    }

    @Test
    void leaveHandsOverAKeyThatAnotherMemberWritesAgain() {
        for (int delay = 0; delay < 12; delay++) {
            try (SimulatedCluster cluster = SimulatedCluster.of(3, delay, node -> node.deltaBytes(4_096))) {
                cluster.latency(ofMillis(20));
                List<Topic<String, String>> topics = cluster.topics(SPEC);
                cluster.advance(ofSeconds(10));
                cluster.partition("n3");
                topics.get(1).put("flag", "first").block();
                cluster.runUntil(() -> topics.get(0).containsKey("flag"));
                cluster.heal();
                cluster.partition("n1");
                backlogThenFlag(topics.get(1));
                cluster.runUntil(() -> topics.get(2).containsKey("k0"));
                cluster.crash("n2");
                cluster.heal();
                assertThat(flagsAfter(cluster, cluster.node("n1").leave(LIMIT), topics))
                        .doesNotContain("null");
            }
        }
    }

    @Test
    void aRefusedSuccessorConfirmsNothing() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, String> writer = cluster.node("n1").topic(SPEC);
            cluster.node("n2").topic(SPEC.maxEntryBytes(64));
            cluster.advance(ofSeconds(5));
            CompletableFuture<@Nullable Version> held =
                    writer.put("flag", "small", Put.heldBy(Ack.all(), LIMIT)).toFuture();
            writer.put("flag", "large".repeat(100)).block();
            cluster.advance(ofSeconds(5));
            assertThat(held).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("n2=FULL");
        }
    }

    @Test
    void anEventIsConfirmedOnlyIfItWasReceived() {
        EventSpec<String> events = TopicSpec.events("e", Codec.utf8()).keep(ofSeconds(5));
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            EventTopic<String> sender = cluster.node("n1").topic(events);
            EventTopic<String> receiver = cluster.node("n2").topic(events.maxEntryBytes(100));
            cluster.advance(ofSeconds(5));
            Map<String, Version> sent = new LinkedHashMap<>();
            sent.put("received and expired", sender.publish("a").block());
            sent.put("refused", sender.publish("b".repeat(200)).block());
            cluster.advance(ofSeconds(1));
            cluster.partition("n2");
            sent.put("expired on the way", sender.publish("c").block());
            cluster.advance(ofSeconds(8));
            cluster.heal();
            cluster.advance(ofSeconds(20));
            sent.put("received", sender.publish("d").block());

            List<String> confirmed = new ArrayList<>();
            List<String> awaited = new ArrayList<>();
            sent.forEach((name, version) -> {
                sender.whenHeldBy(version, Ack.all(), ofSeconds(1))
                        .onErrorComplete()
                        .subscribe(held -> confirmed.add(name));
                receiver.await(version).onErrorComplete().subscribe(held -> awaited.add(name));
            });
            cluster.advance(ofSeconds(2));
            assertThat(List.of(confirmed, awaited)).containsOnly(List.of("received and expired", "received"));
        }
    }
}
