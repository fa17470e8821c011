package io.fluxgossip.strict;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.TopicInfo.Kind;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A new version that does not fit the running ones: reported by default, and held back if it is strict. */
@Tag("virtual-time")
class WrongDeploymentTest {

    private static final TopicSpec<String, String> TEXTS = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final TopicSpec<String, Long> NUMBERS = TopicSpec.of("t", Codec.utf8(), Codec.json(Long.class));
    private static final MergingSpec<CounterTopic<String>> COUNTS = TopicSpec.counter("t", Codec.utf8());
    private static final MergingSpec<SetTopic<String, String>> SETS = TopicSpec.set("t", Codec.utf8(), Codec.utf8());
    private static final MergingSpec<SiblingsTopic<String, String>> SIBLINGS =
            TopicSpec.siblings("t", Codec.utf8(), Codec.utf8());
    private static final EventSpec<String> EVENTS =
            TopicSpec.events("t", Codec.utf8()).keep(ofMinutes(10));

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    private Topic<String, String> fill(int readable, int unreadable) {
        cluster.node("n2").topic(TEXTS);
        Topic<String, String> old = cluster.node("n1").topic(TEXTS);
        for (int i = 0; i < readable + unreadable; i++) {
            old.put("k" + i, i < readable ? "1" : "text").block();
        }
        cluster.advance(ofSeconds(5));
        return old;
    }

    private GossipNode start(String name, boolean isStrict) {
        return cluster.add(name, node -> (isStrict ? node.strict() : node).meters(meters));
    }

    private boolean becomesReady(GossipNode node) {
        CompletableFuture<@Nullable Void> ready = node.ready().toFuture();
        cluster.advance(ofSeconds(20));
        return ready.isDone() && !ready.isCompletedExceptionally();
    }

    private static String reasonsOf(GossipNode node) {
        assertThat(node.currentHealth().state()).isEqualTo(Health.State.UP);
        return String.join("; ", node.currentHealth().reasons());
    }

    @Test
    void unreadableValuesOfAPartialTopicAreReportedUntilTheyAreCorrected() {
        Topic<String, String> old = fill(10, 90);
        GossipNode node = start("new", false);
        node.topic(NUMBERS.partial());

        assertThat(becomesReady(node)).isTrue();
        assertThat(reasonsOf(node)).contains("topic 't'", "90 of 100", "cannot be decoded");
        assertThat(meters.get(GossipMeter.UNREADABLE).functionCounter().count()).isEqualTo(90);

        old.keys().forEach(key -> old.put(key, "2").block());
        cluster.advance(ofSeconds(15));
        assertThat(reasonsOf(node)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, true",
        "0, 1, true",
        "0, 2, false",
        "1, 1, true",
        "1, 2, false",
        "2, 2, true",
        "0, 5, false",
        "2, 3, false",
        "3, 3, true",
        "700, 300, true",
        "300, 700, false"
    })
    void nodeIsHeldBackIfAtLeastTwoValuesAreUnreadableAndTheMajority(int readable, int unreadable, boolean isReady) {
        fill(readable, unreadable);
        GossipNode node = start("new", false);
        node.topic(NUMBERS);

        assertThat(becomesReady(node)).isEqualTo(isReady);
    }

    @Test
    void unreadableKeysHoldAStrictNodeBack() {
        fill(10, 0);
        GossipNode node = start("new", true);
        node.topic(TopicSpec.of("t", Codec.json(UUID.class), Codec.utf8()));

        assertThat(becomesReady(node)).isFalse();
        assertThat(reasonsOf(node)).contains("the key of an entry", "Deploy a version that can read the values");
    }

    @Test
    void heldBackNodeWritesNothingAndBecomesReadyWhenTheValuesAreCorrected() {
        Topic<String, String> old = fill(0, 10);
        GossipNode node = start("new", true);
        Topic<String, Long> numbers = node.topic(NUMBERS);
        Disposable mirror = numbers.mirrorMaps(Mono.just(Map.of())).subscribe();
        node.singleton("job").run(stop -> stop).subscribe();
        cluster.advance(ofMinutes(3));

        assertThatThrownBy(numbers.put("k0", 1L)::block).isInstanceOf(NotReadyException.class);
        assertThat(node.runningWork()).containsEntry("job", 0);
        assertThat(old.snapshot().values()).hasSize(10).containsOnly("text");

        mirror.dispose();
        old.keys().forEach(key -> old.put(key, "2").block());
        assertThat(becomesReady(node)).isTrue();
        assertThat(numbers.put("k0", 1L).block()).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void heldBackNodesBecomeReadyWhenNoReadyHolderIsLeft(boolean crashes) {
        fill(0, 10);
        List<GossipNode> wrong = List.of(start("a", true), start("b", true));
        wrong.forEach(node -> node.topic(NUMBERS));
        assertThat(wrong).noneMatch(this::becomesReady);

        for (String name : List.of("n1", "n2")) {
            if (crashes) {
                cluster.crash(name);
            } else {
                cluster.runUntil(cluster.node(name).leave().toFuture()::isDone);
            }
        }
        cluster.advance(ofSeconds(30));

        assertThat(wrong).allMatch(this::becomesReady);
    }

    @Test
    void nodeThatWasReadyStaysReadyWhateverItOpens() {
        fill(0, 10);
        GossipNode node = start("new", true);
        node.topic(TopicSpec.counter("other", Codec.utf8()));
        assertThat(becomesReady(node)).isTrue();

        node.topic(NUMBERS);

        assertThat(becomesReady(node)).isTrue();
        assertThat(reasonsOf(node)).contains("10 of 10");
    }

    private static ReplicatedTopic open(GossipNode node, Kind kind, int writes) {
        ReplicatedTopic topic = switch (kind) {
            case VALUES -> node.topic(TEXTS);
            case COUNTERS -> node.topic(COUNTS);
            case SETS -> node.topic(SETS);
            case SIBLINGS -> node.topic(SIBLINGS);
            case EVENTS -> node.topic(EVENTS);
        };
        Flux.range(0, writes)
                .map(i -> node.id().name() + i)
                .concatMap(key -> switch (kind) {
                    case VALUES -> node.topic(TEXTS).put(key, "41");
                    case COUNTERS -> node.topic(COUNTS).add(key, 1);
                    case SETS -> node.topic(SETS).add(key, "user");
                    case SIBLINGS -> node.topic(SIBLINGS).put(key, "eleven char");
                    case EVENTS -> node.topic(EVENTS).publish("event");
                })
                .subscribe();
        return topic;
    }

    static Stream<Arguments> differentKinds() {
        return Stream.of(Kind.values())
                .flatMap(old ->
                        Stream.of(Kind.values()).filter(next -> next != old).map(next -> Arguments.of(old, next)));
    }

    @ParameterizedTest
    @MethodSource("differentKinds")
    @Tag("long")
    void anotherKindShowsNothingAndHarmsNothing(Kind old, Kind next) {
        ReplicatedTopic kept = open(cluster.node("n2"), old, 0);
        open(cluster.node("n1"), old, 3);
        cluster.advance(ofSeconds(5));
        GossipNode strict = start("strict", true);
        open(strict, next, 0);
        assertThat(becomesReady(strict)).isFalse();
        assertThat(reasonsOf(strict)).contains("another kind");
        cluster.runUntil(strict.leave().toFuture()::isDone);

        GossipNode lenient = start("lenient", false);
        lenient.topic(TopicSpec.of("earlier", Codec.utf8(), Codec.utf8()));
        assertThat(becomesReady(lenient)).as("later topics are only reported").isTrue();
        ReplicatedTopic wrong = open(lenient, next, 1);
        assertThat(becomesReady(lenient)).isTrue();
        assertThat(wrong.size()).isOne();
        assertThat(List.of(lenient, cluster.node("n2")))
                .allSatisfy(node -> assertThat(reasonsOf(node)).contains("another kind"));
        if (wrong instanceof ReadableTopic<?, ?> readable) {
            assertThat(readable.snapshot()).hasSize(1);
            assertThat(readable.keys()).hasSize(1);
        }

        cluster.crash("n1");
        cluster.advance(ofMinutes(2));
        cluster.runUntil(lenient.leave().toFuture()::isDone);
        GossipNode rolledBack = start("back", true);
        ReplicatedTopic restored = open(rolledBack, old, 0);
        assertThat(becomesReady(rolledBack)).isTrue();
        assertThat(List.of(kept.size(), restored.size())).containsOnly(3);
    }

    @Test
    void updateOfAValueThatAnotherMemberOwnsFailsAndLeavesItsOwner() {
        Topic<String, String> owner = start("owner", false).topic(TEXTS);
        Topic<String, String> other = start("other", false).topic(TEXTS);
        owner.put("user", "online", Put.owned()).block();
        cluster.advance(ofSeconds(5));

        assertThatThrownBy(other.update("user", status -> "away")::block)
                .hasMessageContaining("would take the ownership of a value from owner");
        assertThat(owner.update("user", status -> "busy").block()).isNotNull();

        cluster.node("owner").leave().subscribe();
        cluster.advance(ofSeconds(5));
        assertThat(other.get("user")).isNull();
    }

    @Test
    void firstWritesDoNotWaitByDefaultAndFailOnceTheTopicIsHeldBack() {
        fill(0, 10);
        GossipNode node = start("new", false);
        Topic<String, Long> numbers = node.topic(NUMBERS);

        assertThat(numbers.put("early", 1L).toFuture()).isCompleted();
        assertThat(becomesReady(node)).isFalse();
        assertThatThrownBy(numbers.put("k0", 1L)::block).hasMessageContaining("is held back");
    }

    @Test
    void strictNodeHoldsBackAPartialTopicToo() {
        fill(0, 10);
        GossipNode node = start("new", true);
        node.topic(NUMBERS.partial());

        assertThat(becomesReady(node)).isFalse();
    }

    @Test
    void someWritesOfTheWrongVersionDoNotMakeTheOnlyHolderGiveWay() {
        TopicSpec<String, long[]> arrays = TopicSpec.of("t", Codec.utf8(), Codec.json(long[].class));
        Topic<String, Long> old = cluster.node("n1").topic(NUMBERS);
        IntStream.range(0, 100).forEach(i -> old.put("k" + i, 1L).block());
        old.changes().subscribe();
        cluster.advance(ofSeconds(5));
        GossipNode lenient = start("lenient", false);
        IntStream.range(0, 10)
                .forEach(i -> lenient.topic(arrays).put("new" + i, new long[2]).block());
        cluster.advance(ofSeconds(5));
        GossipNode node = start("new", true);
        node.topic(arrays);

        assertThat(becomesReady(node)).isFalse();
    }

    @Test
    void readinessOfEarlierTopicsReleasesNoTopicThatWasOpenedMeanwhile() {
        fill(0, 10);
        GossipNode node = start("new", true);
        node.topic(TopicSpec.counter("other", Codec.utf8()));
        CompletableFuture<@Nullable Void> ofFirstTopic = node.ready().toFuture();
        node.topic(NUMBERS);

        assertThat(becomesReady(node)).isFalse();
        assertThat(ofFirstTopic).isCompleted();
    }

    @Test
    void memberOfTheWrongKindDoesNotHoldTheRightVersionBack() {
        fill(10, 0);
        start("wrong", true).topic(COUNTS);
        cluster.advance(ofSeconds(10));
        List.of("n1", "n2").forEach(cluster::crash);
        cluster.advance(ofMinutes(1));

        GossipNode node = start("right", true);
        node.topic(TEXTS);

        assertThat(becomesReady(node)).isTrue();
    }

    @Test
    void memberThatCannotReadTheValuesEitherHoldsNoNodeBack() {
        cluster.topics(NUMBERS);
        GossipNode tool = cluster.add("tool", NodeSpec::observer);
        cluster.advance(ofSeconds(5));
        IntStream.range(0, 10)
                .forEach(i -> tool.topic(TEXTS).put("k" + i, "text").block());
        cluster.advance(ofSeconds(5));

        GossipNode node = start("new", true);
        node.topic(NUMBERS);

        assertThat(becomesReady(node)).isTrue();
    }

    @Test
    void singletonThatHasStartedBeforeTheTopicWasOpenedMovesToAGoodNode() {
        fill(0, 10);
        GossipNode node = start("new", true);
        node.singleton("job").run(stop -> stop).subscribe();
        cluster.advance(ofSeconds(5));
        cluster.node("n1").singleton("job").run(stop -> stop).subscribe();

        node.topic(NUMBERS);
        cluster.advance(ofSeconds(10));

        assertThat(node.runningWork()).containsEntry("job", 0);
        assertThat(cluster.node("n1").runningWork()).containsEntry("job", 1);
    }

    @ParameterizedTest
    @CsvSource({"1, 400, 0, false", "5, 1, 20, true"})
    void setsAreJudgedByTheirElements(int sets, int unreadable, int readable, boolean isReady) {
        for (int i = 0; i < sets * (unreadable + readable); i++) {
            cluster.node("n1")
                    .topic(SETS)
                    .add("set" + i % sets, (i / sets < unreadable ? "text" : "") + i)
                    .block();
        }
        cluster.advance(ofSeconds(5));
        GossipNode node = start("new", true);
        node.topic(TopicSpec.set("t", Codec.utf8(), Codec.json(Long.class)));

        assertThat(becomesReady(node)).isEqualTo(isReady);
    }

    @Test
    void memberThatPublishesEventsToATopicOfValuesKeepsNoNewcomerUnready() {
        fill(20, 0);
        start("wrong", false).topic(EVENTS).publish("event").subscribe();
        cluster.advance(ofSeconds(5));

        GossipNode good = start("good", true);
        Topic<String, String> topic = good.topic(TEXTS);

        assertThat(becomesReady(good)).isTrue();
        assertThat(topic.size()).isEqualTo(20);
    }

    @ParameterizedTest
    @CsvSource({"n1, n1", "n1, n2"})
    void pauseOfTheHoldersAdmitsNoNodeOfAnotherKind(String one, String other) {
        fill(0, 0);
        GossipNode wrong = start("wrong", true);
        wrong.topic(COUNTS);
        assertThat(becomesReady(wrong)).isFalse();

        Stream.of(one, other).distinct().forEach(name -> cluster.pause(name, ofSeconds(7)));

        assertThat(becomesReady(wrong)).isFalse();
    }

    /** Has n2 read the topic as numbers, and then n1 replace most of them with texts. */
    private void makeUnreadableForAServingMember() {
        Topic<String, String> feed = cluster.node("n1").topic(TEXTS);
        cluster.node("n2").topic(NUMBERS);
        IntStream.range(0, 20).forEach(i -> feed.put("k" + i, "1").block());
        cluster.await(Mono.when(cluster.nodes().stream().map(GossipNode::ready).toList()));
        cluster.advance(ofSeconds(40));
        IntStream.range(0, 12).forEach(i -> feed.put("k" + i, "text").block());
        cluster.advance(ofSeconds(5));
    }

    private GossipNode strictReaderOfNumbers(String name) {
        GossipNode node = start(name, true);
        node.topic(NUMBERS);
        return node;
    }

    @Test
    void replacementsOfAMemberThatCanNoLongerReadATopicAreAdmittedOneAfterTheOther() {
        makeUnreadableForAServingMember();
        GossipNode serving = cluster.node("n2");

        for (String name : List.of("second", "third")) {
            GossipNode replacement = strictReaderOfNumbers(name);
            assertThat(becomesReady(replacement)).as(name).isTrue();
            assertThat(reasonsOf(replacement)).contains("12 of 20");
            cluster.runUntil(serving.leave().toFuture()::isDone);
            serving = replacement;
        }
    }

    @Test
    @Tag("long")
    void witnessIsFoundAmongManyMembersThatCanReadTheTopic() {
        IntStream.range(0, 40).forEach(i -> cluster.add("feed" + i).topic(TEXTS));
        makeUnreadableForAServingMember();

        assertThat(becomesReady(strictReaderOfNumbers("new"))).isTrue();
    }

    @Test
    void silentMemberIsNoWitness() {
        makeUnreadableForAServingMember();
        cluster.pause("n2", ofMinutes(1));

        assertThat(becomesReady(strictReaderOfNumbers("new"))).isFalse();
    }

    @Test
    void memberThatCouldNeverReadTheTopicIsNoWitness() {
        fill(0, 10);
        GossipNode lenient = start("lenient", false);
        lenient.topic(NUMBERS.partial());
        assertThat(becomesReady(lenient)).isTrue();

        assertThat(becomesReady(strictReaderOfNumbers("new"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void memberThatCouldNotReadTheFirstFewValuesIsNoWitness(int values) {
        Topic<String, String> old = fill(0, values);
        GossipNode lenient = start("lenient", false);
        lenient.topic(NUMBERS.partial());
        assertThat(becomesReady(lenient)).isTrue();
        IntStream.range(0, 30).forEach(i -> old.put("k" + i, "text").block());

        assertThat(becomesReady(strictReaderOfNumbers("new"))).isFalse();
    }

    @Test
    void memberThatOpenedTheTopicWhileItWasEmptyIsAWitness() {
        Topic<String, String> feed = cluster.node("n1").topic(TEXTS);
        cluster.node("n2").topic(NUMBERS);
        assertThat(cluster.nodes()).allMatch(this::becomesReady);

        IntStream.range(0, 20).forEach(i -> feed.put("k" + i, "text").block());

        assertThat(becomesReady(strictReaderOfNumbers("new"))).isTrue();
    }

    @Test
    void memberThatIsHeldBackIsNoWitness() {
        Topic<String, String> feed = fill(10, 0);
        cluster.node("n1").topic(TopicSpec.counter("other", Codec.utf8()));
        GossipNode heldBack = strictReaderOfNumbers("held-back");
        heldBack.topic(TopicSpec.of("other", Codec.utf8(), Codec.utf8()));
        assertThat(becomesReady(heldBack)).isFalse();
        feed.keys().forEach(key -> feed.put(key, "text").block());

        assertThat(becomesReady(strictReaderOfNumbers("new"))).isFalse();
    }

    @Test
    void memberThatCanReadTheTopicAgainIsNoWitness() {
        makeUnreadableForAServingMember();
        assertThat(becomesReady(strictReaderOfNumbers("second"))).isTrue();
        Topic<String, String> feed = cluster.node("n1").topic(TEXTS);
        feed.keys().forEach(key -> feed.put(key, "2").block());
        cluster.advance(ofSeconds(3));
        GossipNode wrong = start("wrong", true);
        wrong.topic(TopicSpec.of("t", Codec.utf8(), Codec.json(long[].class)));

        assertThat(becomesReady(wrong)).isFalse();
    }
}
