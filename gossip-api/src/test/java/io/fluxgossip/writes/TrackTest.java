package io.fluxgossip.writes;

import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;
import reactor.util.context.Context;

/** {@code track} keeps an owned value for as long as a stream runs, and for a grace period after it. */
class TrackTest {

    private static final Duration GRACE = ofSeconds(10);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    private final GossipNode node = cluster.node("n1");
    private final Topic<String, String> here = node.topic(SPEC);
    private final Topic<String, String> there = cluster.node("n2").topic(SPEC);
    private final TestPublisher<String> during = TestPublisher.create();

    private CompletableFuture<?> track(Topic<String, String> topic, String value) {
        CompletableFuture<?> end = topic.track("k", value, GRACE, during).then().toFuture();
        cluster.advance(ofSeconds(1));
        return end;
    }

    private void expectGracePeriod(String value) {
        cluster.advance(GRACE.minusSeconds(1));
        assertThat(there.get("k")).isEqualTo(value);
        assertThat(there.entry("k")).returns(false, Entry::isOwned);
        cluster.advance(ofSeconds(2));
        assertThat(there.keys()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_COMPLETE", "ON_ERROR", "CANCEL"})
    void valueIsWrittenOnceAndExpiresAfterAnyEndOfTheStream(SignalType signal) {
        CompletableFuture<?> end = track(here, "v");
        Entry written = here.entry("k");
        cluster.advance(ofMinutes(1));
        assertThat(there.entry("k")).isEqualTo(written).returns(true, Entry::isOwned);

        switch (signal) {
            case ON_COMPLETE -> during.complete();
            case ON_ERROR -> during.error(new IllegalStateException());
            default -> end.cancel(false);
        }

        expectGracePeriod("v");
        assertThat(end).isDone();
        assertThat(end.isCompletedExceptionally()).isEqualTo(signal != SignalType.ON_COMPLETE);
        during.assertNoSubscribers();
    }

    @Test
    void eachSubscriptionWritesBeforeItsStreamAndAGraceOfZeroRemoves() {
        Flux<String> tracked = here.track("k", "v", Duration.ZERO, Mono.defer(() -> Mono.justOrEmpty(here.get("k"))));

        assertThat(tracked.repeat(1).collectList().block()).containsExactly("v", "v");
        assertThat(here.keys()).isEmpty();
    }

    @Test
    void demandAndContextReachTheStream() {
        Flux<String> withContext = Flux.deferContextual(context -> during.flux().map(context::get));

        StepVerifier.create(here.track("k", "v", GRACE, withContext).contextWrite(Context.of("user", "u")), 2)
                .then(() -> during.assertMinRequested(2).assertMaxRequested(2).next("user"))
                .expectNext("u")
                .thenCancel()
                .verify(GRACE);
    }

    @Test
    void refusedWriteFailsWithoutTheStreamAndLeavesTheEarlierSubscription() {
        Disposable earlier = here.track("k", "v", GRACE, Mono.never()).subscribe();

        assertThatThrownBy(track(here, "x".repeat(70_000))::join).hasCauseInstanceOf(WriteRefusedException.class);

        during.assertWasNotSubscribed();
        earlier.dispose();
        expectGracePeriod("v");
    }

    @ParameterizedTest
    @ValueSource(strings = {"maxKeys", "maxBytes", "heapBudget"})
    void valuesEndOnAFullNode(String limit) {
        TopicSpec<String, String> spec =
                SPEC.maxKeys(limit.equals("maxKeys") ? 10 : 1_000).maxBytes(limit.equals("maxBytes") ? 100 : 100_000);
        Topic<String, String> full =
                cluster.add("full", small -> small.heapBudget(20_000)).topic(spec);
        List<CompletableFuture<Void>> visits = IntStream.range(0, 200)
                .mapToObj(
                        key -> full.track("k" + key, "v", GRACE, during).then().toFuture())
                .toList();
        assertThat(visits.get(0)).isNotDone();
        assertThat(visits.get(199)).isCompletedExceptionally();

        during.complete();
        cluster.advance(GRACE.plusSeconds(1));

        assertThat(full.keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void thousandsOfVisitorsOnTenNodesAppearAndEndEverywhere(boolean pushes) {
        int visitors = SampleSize.of(3_000, 10_000);
        Duration spreading = pushes ? ofSeconds(1) : ofMinutes(8);
        try (SimulatedCluster ten = SimulatedCluster.of(10, 1)) {
            List<Topic<String, String>> topics = ten.topics(SPEC.mode(pushes ? Mode.sync() : Mode.async(ofMinutes(1))));
            ten.advance(ofSeconds(5));
            for (int visitor = 0; visitor < visitors; visitor++) {
                topics.get(visitor % 10)
                        .track("k" + visitor, "v", GRACE, Mono.never())
                        .subscribe();
            }
            ten.advance(spreading);
            assertThat(topics).map(Topic::size).containsOnly(visitors);

            ten.nodes().forEach(GossipNode::completeStreams);
            ten.advance(GRACE.plus(spreading));

            assertThat(topics).map(Topic::size).containsOnly(0);
        }
    }

    @Test
    void streamDoesNotWaitForTheDisk() {
        MemoryStorage disk = new MemoryStorage(1);
        Topic<String, String> durable =
                cluster.add("durable", spec -> spec.storage(disk)).topic(SPEC.durable(Fsync.eachWrite()));
        disk.latency("durable", ofSeconds(5), cluster.scheduler());

        assertThat(track(durable, "v")).isNotDone();

        during.assertSubscribers(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "track", "track on another node", "remove"})
    void laterWriteWinsAndOutlivesTheEnd(String write) {
        CompletableFuture<?> first = track(here, "first");
        switch (write) {
            case "put" -> here.put("k", "later").block();
            case "remove" -> here.remove("k").block();
            default ->
                (write.equals("track") ? here : there)
                        .track("k", "later", GRACE, during)
                        .subscribe();
        }
        cluster.advance(ofSeconds(1));
        Entry later = here.entry("k");

        first.cancel(false);

        assertThat(here.entry("k")).isEqualTo(later);
        cluster.advance(ofMinutes(1));
        assertThat(there.get("k")).isEqualTo(write.equals("remove") ? null : "later");
    }

    @ParameterizedTest
    @CsvSource({
        "n1, 10, sync, 1000",
        "n1, 0, sync, 1000",
        "n2, 10, sync, 1000",
        "n2, 0, sync, 1000",
        "n2, 0, sync, 0",
        "n2, 0, async(1m), 200000",
        "n2, 10, async(1m), 200000"
    })
    void olderSubscriptionTakesItsKeyBackWithoutAGap(String newerOn, int graceSeconds, String mode, int laterMillis) {
        cluster.latency(ofMillis(5));
        cluster.await(here.switchTo(Mode.parse(mode), Scope.CLUSTER));
        cluster.advance(ofSeconds(5));
        Duration grace = ofSeconds(graceSeconds);
        Disposable older = here.track("k", "older", grace, Flux.never()).subscribe();
        cluster.advance(ofMillis(laterMillis));
        Disposable newer = (newerOn.equals("n1") ? here : there)
                .track("k", "newer", grace, Flux.never())
                .subscribe();
        cluster.advance(ofSeconds(1));
        List<Optional<String>> shown = new ArrayList<>();
        Stream.of(here, there).forEach(topic -> topic.value("k").subscribe(shown::add));

        newer.dispose();
        cluster.advance(ofMinutes(6));
        assertThat(shown).doesNotContain(Optional.empty());
        assertThat(there.get("k")).isEqualTo("older");

        older.dispose();
        cluster.advance(ofMinutes(6));
        assertThat(there.keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "sync(100ms)", "async(1s)"})
    void keyStaysWhenOneOfTwoSimultaneousSubscriptionsEndsAtOnce(String mode) {
        cluster.latency(ofMillis(1), ofMillis(20));
        cluster.await(here.switchTo(Mode.parse(mode), Scope.CLUSTER));
        cluster.advance(ofSeconds(5));
        SplittableRandom random = new SplittableRandom(TestSeeds.one());

        for (int user = 0; user < 100; user++) {
            here.track("u" + user, "online", ofSeconds(10), Flux.never()).subscribe();
            cluster.advance(ofMillis(random.nextInt(1, 30)));
            Disposable brief = there.track("u" + user, "online", ofSeconds(10), Flux.never())
                    .subscribe();
            cluster.advance(ofMillis(random.nextInt(30)));
            brief.dispose();
        }
        cluster.advance(ofMinutes(1));

        assertThat(there.keys()).hasSize(100);
    }

    @ParameterizedTest
    @CsvSource({"online, 3600000", "banned, 3599003", "banned, 10000"})
    void putOfANodeThatHasMissedTheTrackedValueIsNotUndone(String value, long ttlMillis) {
        cluster.advance(ofSeconds(5));
        cluster.latency(ofMillis(200));
        here.track("k", "online", ofSeconds(10), Flux.never()).subscribe();
        cluster.advance(ofMillis(100));
        assertThat(there.keys()).isEmpty();

        Version put = there.put("k", value, Put.expiring(ofMillis(ttlMillis))).block();
        cluster.advance(ofSeconds(5));

        assertThat(Objects.requireNonNull(here.entry("k")).version()).isEqualTo(put);
    }

    @Test
    void olderSubscriptionTakesItsKeyBackFromANodeThatHasCrashed() {
        var _ = track(here, "older");
        var _ = track(there, "newer");
        assertThat(here.get("k")).isEqualTo("newer");

        cluster.crash("n2");
        cluster.advance(ofSeconds(30));

        assertThat(here.get("k")).isEqualTo("older");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writeOnTheNodeOfTheNewerSubscriptionIsNotUndone(boolean removes) {
        var _ = track(here, "online");
        CompletableFuture<?> newer = track(there, "online");

        (removes ? there.remove("k") : there.put("k", "banned", Put.expiring(ofMinutes(1)))).block();
        cluster.advance(ofSeconds(1));
        newer.cancel(false);
        cluster.advance(ofSeconds(30));

        assertThat(here.get("k")).isEqualTo(removes ? null : "banned");
        cluster.advance(ofMinutes(1));
        assertThat(here.keys()).isEmpty();
    }

    @Test
    void valueThatThisNodeHasChangedButStillOwnsEndsWithTheStream() {
        CompletableFuture<?> end = track(here, "v");
        here.put("k", "changed", Put.owned()).block();

        end.cancel(false);

        expectGracePeriod("changed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void completeStreamsBeforeALeaveCancelsTheStreamAndGivesTheGrace(boolean pushes) {
        here.switchTo(pushes ? Mode.sync() : Mode.async(ofMinutes(1)), Scope.CLUSTER)
                .block();
        CompletableFuture<?> end = track(here, "v");

        node.completeStreams();
        assertThat(here.entry("k")).returns(false, Entry::isOwned);
        node.leave().subscribe();

        expectGracePeriod("v");
        assertThat(end).isCompleted();
        during.assertCancelled();
    }

    @Test
    void streamWithElementsLeftAndNoDemandCompletesWithTheOthers() {
        StepVerifier.create(here.track("k", "v", GRACE, Flux.range(0, 10)), 0)
                .then(node::completeStreams)
                .then(() -> cluster.advance(ofSeconds(1)))
                .expectComplete()
                .verify(GRACE);

        assertThat(track(here, "late")).isCompleted();
        assertThat(here.get("k")).isEqualTo("v");
        during.assertNoSubscribers();
    }

    @Test
    void valueOfAClosedTopicStaysUntilTheNodeEnds() {
        CompletableFuture<?> end = track(here, "v");

        here.leave().subscribe();
        cluster.advance(ofMinutes(1));

        assertThat(end).isCompleted();
        assertThat(there.get("k")).isEqualTo("v");
        assertThatThrownBy(track(here, "late")::join).hasCauseInstanceOf(TopicClosedException.class);
        cluster.runUntil(node.leave().toFuture()::isDone);
        assertThat(there.keys()).isEmpty();
    }

    @Test
    void topicThatIsHeldBackRefusesTheWrite() {
        here.putAll(Flux.range(0, 20).map(key -> Map.entry("k" + key, "no number")))
                .block();
        cluster.advance(ofSeconds(5));
        Topic<String, Integer> numbers = cluster.add("wrong", NodeSpec::strict)
                .topic(TopicSpec.of(SPEC.name(), Codec.utf8(), Codec.json(Integer.class)));

        assertThatThrownBy(() -> numbers.track("k", 1, GRACE, during).blockLast(GRACE))
                .isInstanceOf(NotReadyException.class);
        during.assertWasNotSubscribed();
    }

    @Test
    @SuppressWarnings("NullAway") // the faults under test
    void badArgumentsAreNamed() {
        assertThatThrownBy(() -> here.track("k", "v", ofSeconds(-1), during))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("grace must be zero or more, was PT-1S");
        assertThatThrownBy(() -> here.track(null, "v", GRACE, during)).hasMessage("key");
        assertThatThrownBy(() -> here.track("k", null, GRACE, during)).hasMessage("value");
        assertThatThrownBy(() -> here.track("k", "v", null, during)).hasMessage("grace");
        assertThatThrownBy(() -> here.track("k", "v", GRACE, null)).hasMessage("during");
    }

    @Test
    void endlessGraceKeepsTheValue() {
        here.track("k", "v", ChronoUnit.FOREVER.getDuration(), Mono.empty()).blockLast();
        cluster.advance(ofMinutes(1));

        assertThat(there.get("k")).isEqualTo("v");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void putOverTrackedValuesWarnsOnceAndUpdateKeepsTheOwner(boolean isPut) {
        Topic<String, String> cursors = node.topic(TopicSpec.of("cursors-" + isPut, Codec.utf8(), Codec.utf8()));
        try (LogLines log = new LogLines()) {
            for (String key : List.of("a", "b")) {
                Mono<?> move = isPut ? cursors.put(key, "moved") : cursors.update(key, old -> "moved");
                cursors.track(key, "start", GRACE, move).subscribe();
            }
            cluster.advance(ofSeconds(5));
            assertThat(cursors.snapshot().values()).containsExactly("moved", "moved");
            cluster.advance(GRACE);

            assertThat(cursors.size()).isEqualTo(isPut ? 2 : 0);
            assertThat(log.count("tracked value of topic '" + cursors.name(), "update"))
                    .isEqualTo(isPut ? 1 : 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void putOfAnyNodeWarnsWhileTheStreamIsOpen(String writer) {
        TopicSpec<String, String> spec = TopicSpec.of("cursors-" + writer, Codec.utf8(), Codec.utf8());
        Topic<String, String> writing = cluster.node(writer).topic(spec);
        try (LogLines log = new LogLines()) {
            writing.put("a", "earlier").block();
            cluster.advance(ofSeconds(1));
            node.topic(spec).track("a", "start", GRACE, Flux.never()).subscribe();
            cluster.advance(ofSeconds(1));
            writing.put("untracked", "v")
                    .then(writing.put("a", "v", Put.expiring(GRACE)))
                    .block();
            cluster.advance(ofSeconds(1));
            assertThat(log.count("tracked value of topic '" + spec.name())).isZero();

            writing.putAll(Map.of("a", "moved")).block();
            cluster.advance(ofSeconds(1));

            assertThat(log.count("tracked value of topic '" + spec.name())).isEqualTo(1);
        }
    }
}
