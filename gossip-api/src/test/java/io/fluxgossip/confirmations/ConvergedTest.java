package io.fluxgossip.confirmations;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.Put;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.subscriber.TestSubscriber;

/** Tests what {@code converged} emits, which members it waits for, and what it costs. */
class ConvergedTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(5, 7, node -> node.meters(meters));

    private static <K, V> List<Map<K, V>> follow(Flux<Snapshot<K, V>> states) {
        List<Map<K, V>> seen = new ArrayList<>();
        states.subscribe(state -> seen.add(state.entries()));
        return seen;
    }

    private void writeFor(int seconds, Topic<String, String> topic) {
        for (int i = 0; i < 10 * seconds; i++) {
            topic.put("k" + i % 7, "v" + i).block();
            cluster.advance(ofMillis(100));
        }
    }

    @Test
    void theFirstElementIsABarrierInBothDirectionsAlsoForALaterSubscriber() {
        List<Topic<String, String>> topics = cluster.topics(SPEC.mode(Mode.async(ofSeconds(5))));
        topics.get(0).converged().subscribe();
        cluster.advance(ofSeconds(30));
        topics.get(0).put("mine", "1").block();
        topics.get(4).put("theirs", "2").block();
        List<Map<String, String>> seen = follow(topics.get(0).converged().take(1));
        cluster.runUntil(() -> !seen.isEmpty());
        assertThat(seen).containsExactly(Map.of("mine", "1", "theirs", "2"));
        assertThat(topics).extracting(Topic::snapshot).containsOnly(seen.get(0));
    }

    @Test
    @Tag("long")
    void aLargeTopicThatDiffersEverywhereIsComparedPageByPage() {
        TopicSpec<String, String> slow = SPEC.mode(Mode.async(ofSeconds(5)));
        Topic<String, String> here = cluster.node("n1").topic(slow);
        Topic<String, String> there = cluster.node("n2").topic(slow);
        cluster.advance(ofSeconds(30));
        here.putAll(Flux.range(0, 40_000).map(i -> Map.entry("a" + i, "v"))).block();
        there.putAll(Flux.range(0, 20_000).map(i -> Map.entry("b" + i, "v"))).block();
        List<Map<String, String>> seen = follow(here.converged(Ack.holders()));
        cluster.runUntil(() -> !seen.isEmpty());
        assertThat(List.of(seen.get(0).size(), there.size())).containsOnly(60_000);

        here.putAll(Flux.range(0, 39_000).map(i -> Map.entry("c" + i, "v"))).block();
        cluster.runUntil(() -> seen.get(seen.size() - 1).size() == 99_000);
        assertThat(there.size()).isEqualTo(99_000);
    }

    @Test
    void expiredAndHiddenValuesLeaveConvergedState() {
        List<Topic<String, String>> topics = cluster.topics(SPEC);
        List<Map<String, String>> seen = follow(topics.get(0).converged());
        topics.get(1).put("timed", "v", Put.expiring(ofSeconds(10))).block();
        topics.get(1).put("owned", "v", Put.owned()).block();
        cluster.advance(ofSeconds(20));
        cluster.crash("n2");
        topics.get(0).put("pinned while the owner is awaited", "v").block();
        cluster.advance(ofMinutes(1));
        assertThat(seen)
                .containsExactly(
                        Map.of("timed", "v", "owned", "v"),
                        Map.of("owned", "v"),
                        Map.of("pinned while the owner is awaited", "v"));
    }

    @Test
    void ackSelectsMembersThatMustConfirm() {
        Topic<String, String> topic = cluster.node("n1").topic(SPEC);
        cluster.node("n2").topic(SPEC);
        cluster.node("n3").topic(SPEC);
        CompletableFuture<@Nullable Version> held =
                topic.put("a", "1", Put.heldBy(Ack.holders(), ofSeconds(1))).toFuture();
        List<List<Map<String, String>>> met = Stream.of(
                        Ack.holders(),
                        Ack.of(3),
                        Ack.members(member -> member.name().equals("n2")))
                .map(ack -> follow(topic.converged(ack)))
                .toList();
        List<List<Map<String, String>>> waiting = Stream.of(
                        Ack.all(),
                        Ack.of(4),
                        Ack.members(member -> member.name().equals("n5")))
                .map(ack -> follow(topic.converged(ack)))
                .toList();
        cluster.advance(ofMinutes(SampleSize.of(3, 10)));
        assertThat(held).isCompleted();
        assertThat(met).containsOnly(List.of(Map.of("a", "1")));
        assertThat(waiting).containsOnly(List.of());

        cluster.topics(SPEC);
        cluster.advance(ofSeconds(2));
        assertThat(waiting).containsOnly(List.of(Map.of("a", "1")));
    }

    @Test
    void aPredicateThatThrowsEndsTheStream() {
        CompletableFuture<?> first = cluster.topics(SPEC)
                .get(0)
                .converged(Ack.members(member -> {
                    throw new IllegalStateException("no zone");
                }))
                .next()
                .toFuture();
        cluster.advance(ofSeconds(1));
        assertThat(first).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("no zone");
    }

    @Test
    void aStateThatAMemberHasRefusedIsNotEmitted() {
        Topic<String, String> topic = cluster.node("n1").topic(SPEC);
        cluster.node("n2").topic(SPEC.maxEntryBytes(64));
        topic.put("k", "large".repeat(100)).block();
        List<Map<String, String>> seen = follow(topic.converged(Ack.holders()));
        cluster.advance(ofMinutes(1));
        assertThat(seen).isEmpty();
        topic.put("k", "small").block();
        cluster.advance(ofSeconds(1));
        assertThat(seen).last().isEqualTo(Map.of("k", "small"));
    }

    @Test
    void counterConvergesDuringContinuousIncrements() {
        List<CounterTopic<String>> counters = cluster.topics(TopicSpec.counter("c", Codec.utf8()));
        List<Long> seen = new ArrayList<>();
        List<Long> ahead = new ArrayList<>();
        counters.get(0)
                .converged()
                .map(state -> state.entries().getOrDefault("hits", 0L))
                .filter(count -> count > 0)
                .subscribe(count -> {
                    seen.add(count);
                    counters.forEach(counter -> ahead.add(counter.snapshot().getOrDefault("hits", 0L) - count));
                });
        for (int i = 0; i < 500; i++) {
            counters.get(i % 5).add("hits", 1).block();
            cluster.advance(ofMillis(10));
        }
        cluster.advance(ofSeconds(1));
        assertThat(seen).hasSizeGreaterThan(30).isSorted().endsWith(500L);
        assertThat(ahead).allMatch(difference -> difference >= 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowSubscriberGetsTheNewestStateOnly(boolean converged) {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        List<Map<String, String>> seen = new ArrayList<>();
        TestSubscriber<Snapshot<String, String>> subscription =
                TestSubscriber.builder().initialRequest(0).build();
        (converged ? topic.converged() : topic.states())
                .doOnNext(state -> seen.add(state.entries()))
                .subscribe(subscription);
        writeFor(10, topic);
        cluster.advance(ofSeconds(1));
        subscription.request(100);
        cluster.advance(ofSeconds(1));
        assertThat(seen).containsExactly(topic.snapshot());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyChangedEntriesAreDecoded(boolean converged) {
        AtomicInteger decodes = new AtomicInteger();
        Codec<String> counting = new Codecs.Functions<>("counting", Bytes::utf8, bytes -> {
            decodes.incrementAndGet();
            return bytes.toUtf8();
        });
        Topic<String, String> topic =
                cluster.topics(TopicSpec.of("t", counting, counting)).get(0);
        topic.putAll(Flux.range(0, 2_000).map(i -> Map.entry("k" + i, "v"))).block();
        List<Map<String, String>> seen = follow(converged ? topic.converged() : topic.states());
        cluster.advance(ofSeconds(5));
        decodes.set(0);
        topic.put("k7", "new").block();
        cluster.advance(ofSeconds(5));
        assertThat(decodes).hasValue(1);
        assertThat(seen).extracting(state -> state.get("k7")).containsExactly("v", "new");
    }

    @Test
    void statesTrackRemovalOfArrayKeysAndKeysWithTwoEncodings() {
        Topic<byte[], String> arrays = cluster.node("n1").topic(TopicSpec.of("t", Codec.bytes(), Codec.utf8()));
        Codec<String> trimmed = new Codecs.Functions<>(
                "trimmed", Bytes::utf8, bytes -> bytes.toUtf8().strip());
        Topic<String, String> texts = cluster.node("n2").topic(TopicSpec.of("t", trimmed, Codec.utf8()));
        List<Map<byte[], String>> ofArrays = follow(arrays.states());
        List<Map<String, String>> ofTexts = follow(texts.states());
        for (Mono<Version> write :
                List.of(texts.put("k", "1"), texts.put("k ", "2"), texts.remove("k "), texts.remove("k"))) {
            write.block();
            cluster.advance(ofSeconds(1));
            assertThat(ofArrays.get(ofArrays.size() - 1)).hasSize(arrays.size());
        }
        assertThat(ofTexts).extracting(state -> state.get("k")).endsWith("1", "2", "1", null);
    }

    /** Returns the number of announcements sent during a phase, which includes receipts and receipt requests. */
    private double noticesDuring(Runnable phase) {
        DoubleSupplier sent = () -> meters.get(GossipMeter.ANNOUNCEMENTS_SENT.meterName()).functionCounters().stream()
                .mapToDouble(FunctionCounter::count)
                .sum();
        double before = sent.getAsDouble();
        phase.run();
        return sent.getAsDouble() - before;
    }

    @Test
    void nothingIsSentOnceTheStateIsConfirmedOrWithoutSubscribers() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        Runnable writes = () -> {
            writeFor(5, topic);
            cluster.advance(ofSeconds(10));
        };
        cluster.advance(ofSeconds(10));
        double withoutSubscriber = noticesDuring(writes);
        Disposable.Composite subscribers =
                Disposables.composite(topic.converged().subscribe());
        cluster.advance(ofSeconds(1));
        double withOne = noticesDuring(writes);
        assertThat(withOne).isGreaterThan(withoutSubscriber);
        assertThat(noticesDuring(() -> cluster.advance(ofMinutes(SampleSize.of(3, 10)))))
                .isZero();

        IntStream.range(0, 100).forEach(i -> subscribers.add(topic.converged().subscribe()));
        cluster.advance(ofSeconds(1));
        assertThat(noticesDuring(writes)).isEqualTo(withOne);
        subscribers.dispose();
        assertThat(noticesDuring(writes)).isEqualTo(withoutSubscriber);
    }

    private double gaugeMillis() {
        return meters.get(GossipMeter.BEHIND).tag("node", "n1").gauge().value();
    }

    @Test
    void behindIsAtLeastTheRealLagAndSmallInAHealthyCluster() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        AtomicLong behind = new AtomicLong();
        topic.agreement().subscribe(now -> behind.set(now.behind().toMillis()));
        writeFor(10, topic);
        assertThat(behind).hasValueLessThan(300);
        cluster.pause("n5", ofSeconds(9));
        writeFor(5, topic);
        assertThat(behind).hasValueBetween(4_900, 5_300);
        cluster.advance(ofSeconds(3));
        assertThat(behind).hasValueGreaterThanOrEqualTo(7_000);
        assertThat(gaugeMillis()).isBetween(8_000.0, 8_300.0);
        cluster.advance(ofSeconds(30));
        assertThat(behind).hasValue(0);
        assertThat(gaugeMillis()).isZero();
    }

    @Test
    void theGaugeShowsHowLongConvergedHasBeenWaiting() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        topic.converged().subscribe();
        cluster.advance(ofSeconds(5));
        cluster.pause("n5", ofSeconds(6));
        writeFor(5, topic);
        assertThat(gaugeMillis()).isEqualTo(5_000);
        cluster.advance(ofSeconds(5));
        assertThat(gaugeMillis()).isZero();
    }

    @Test
    void holdersAckSurvivesMemberCrashButFailsIfAllOthersCrash() {
        try (SimulatedCluster three = SimulatedCluster.of(3, 1)) {
            Topic<String, String> writer = three.node("n1").topic(TestNodes.SPEC);
            three.node("n2").topic(TestNodes.SPEC);
            three.advance(ofSeconds(5));
            Mono<Version> write = writer.put("k", "v", Put.heldBy(Ack.holders(), ofSeconds(60)));
            three.crash("n3");
            three.await(write);
            three.crash("n2");
            CompletableFuture<@Nullable Version> alone = write.toFuture();
            three.runUntil(alone::isDone);
            assertThat(alone).isCompletedExceptionally();
        }
    }

    @Test
    void newSubscriberWakesNoOther() {
        AtomicInteger tasks = new AtomicInteger();
        Scheduler counting = Schedulers.fromExecutor(task -> {
            tasks.incrementAndGet();
            task.run();
        });
        try (SimulatedCluster alone = SimulatedCluster.of(1, 1, node -> node.delivery(counting))) {
            Flux<?> converged = alone.node("n1").topic(TestNodes.SPEC).converged();
            AtomicInteger states = new AtomicInteger();
            IntStream.range(0, 300).forEach(client -> converged.subscribe(state -> states.incrementAndGet()));
            alone.advance(Duration.ofSeconds(1));
            tasks.set(0);

            converged.subscribe(state -> states.incrementAndGet());
            alone.advance(Duration.ofSeconds(1));

            assertThat(states).hasValue(301);
            assertThat(tasks).hasValueLessThan(30);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stateThatIsReplacedDuringALongWaitIsNotEmitted(boolean isFirstElement) {
        List<Topic<String, String>> copies = cluster.topics(SPEC);
        cluster.advance(Duration.ofSeconds(5));
        List<String> emitted = new ArrayList<>();
        Flux<String> results =
                copies.get(0).converged().mapNotNull(state -> state.get("cup")).doOnNext(emitted::add);
        if (isFirstElement) {
            copies.get(1).put("cup", "1-0").block();
            // The member answers the catch-up, and then stands still.
            cluster.hooks().onMessage((from, _, message) -> {
                if (from.equals("n5")
                        && message instanceof Message.ReceiptAnswer
                        && cluster.time().toSeconds() < 6) {
                    cluster.pause("n5", Duration.ofSeconds(4));
                }
            });
            results.subscribe();
        } else {
            results.subscribe();
            cluster.advance(Duration.ofSeconds(1));
            cluster.cutSilently(List.of("n5"), List.of("n1", "n2", "n3", "n4"));
            copies.get(1).put("cup", "1-0").block();
        }
        cluster.advance(Duration.ofSeconds(1));
        assertThat(emitted).isEmpty();

        copies.get(1).put("cup", "1-1").block();
        cluster.advance(Duration.ofMinutes(1));

        assertThat(emitted).containsOnly("1-1");
    }
}
