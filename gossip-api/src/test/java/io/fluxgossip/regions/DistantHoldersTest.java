package io.fluxgossip.regions;

import static io.fluxgossip.fixtures.Distances.FARTHEST;
import static io.fluxgossip.fixtures.Distances.threeRegions;
import static io.fluxgossip.fixtures.Distances.through;
import static io.fluxgossip.fixtures.Distances.timeOf;
import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberTopics;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A new node waits for the members that only its peers know, for as long as it is worth dialling them. */
class DistantHoldersTest {

    private static final TopicSpec<String, String> RARE = SPEC.mode(Mode.async(ofMinutes(10)));

    /** Lets each member write a key that no other one has yet. */
    private static void writeOnEach(SimulatedCluster cluster, List<Topic<String, String>> holders) {
        cluster.advance(ofSeconds(40));
        holders.forEach(holder -> holder.put("k" + holders.indexOf(holder), "v").block());
    }

    private static Mono<Integer> keysWhenReady(Topic<String, String> topic) {
        return topic.ready().then(Mono.fromSupplier(topic::size));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 9})
    void nodeWhoseSeedLacksTheTopicIsReadyWithTheKeysOfDistantHolders(int members) {
        expectAllKeysThroughASeedWithoutTheTopic(members);
    }

    @Test
    @Tag("long")
    void nodeIsReadyWithTheKeysOf64HoldersAlthoughItsDialsTakeTurns() {
        expectAllKeysThroughASeedWithoutTheTopic(64);
    }

    private static void expectAllKeysThroughASeedWithoutTheTopic(int members) {
        try (SimulatedCluster cluster = threeRegions(members, "seed", "new")) {
            List<Topic<String, String>> holders = cluster.topics(RARE);
            GossipNode seed = cluster.add("seed");
            writeOnEach(cluster, holders);

            CompletableFuture<@Nullable Integer> keys =
                    keysWhenReady(cluster.add("new", through(seed)).topic(RARE)).toFuture();

            cluster.runUntil(keys::isDone);
            assertThat(keys).isCompletedWithValue(members);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, 2_400, 2_600, 3_100})
    void nodesThatStartInANewRegionAreReadyWithAllKeys(int millisApart) {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, TestSeeds.one())) {
            cluster.latency(List.of("n1", "n2", "n3"), List.of("a", "b"), FARTHEST);
            cluster.node("n2").topic(SPEC).put("of n2", "v").block();
            cluster.node("n3").topic(SPEC).put("of n3", "v").block();
            GossipNode first = cluster.add("a", through(cluster.node("n1")));
            CompletableFuture<@Nullable Integer> ofFirst =
                    keysWhenReady(first.topic(SPEC)).toFuture();
            cluster.advance(ofMillis(millisApart));
            Seeds both = Seeds.fixed(first.address(), cluster.node("n1").address());
            CompletableFuture<@Nullable Integer> ofSecond = keysWhenReady(
                            cluster.add("b", node -> node.seeds(both)).topic(SPEC))
                    .toFuture();

            cluster.advance(ofSeconds(12));

            assertThat(List.of(ofFirst, ofSecond))
                    .allSatisfy(keys -> assertThat(keys).isCompletedWithValue(2));
        }
    }

    @Test
    void putIfAbsentKeepsTheValueOfAHolderWhoseHandshakeTakesSeconds() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, String> holder = cluster.node("n2").topic(SPEC);
            holder.put("k", "chosen").block();
            cluster.advance(ofSeconds(10));
            cluster.pause("n2", ofSeconds(3));

            cluster.add("new").topic(SPEC).putIfAbsent("k", "default").subscribe();

            cluster.runUntilConverged();
            assertThat(holder.get("k")).isEqualTo("chosen");
        }
    }

    @Test
    void strictNodeThatCannotReadATopicOverwritesNothingAlthoughADialGetsNoAnswer() {
        try (SimulatedCluster cluster = SimulatedCluster.of(4, 1)) {
            Topic<String, String> holder = cluster.topics(SPEC).get(0);
            List.of("k", "l", "m", "n", "o")
                    .forEach(key -> holder.put(key, "chosen").block());
            cluster.advance(ofSeconds(20));
            GossipNode strict = cluster.add("new", NodeSpec::strict);
            cluster.cutSilently(List.of("new"), List.of("n4"));

            CompletableFuture<?> written = strict.topic(
                            TopicSpec.of(SPEC.name(), Codec.utf8(), Codec.json(Integer.class)))
                    .put("k", 42)
                    .toFuture();
            cluster.advance(ofSeconds(30));

            assertThat(written).isCompletedExceptionally();
            assertThat(holder.get("k")).isEqualTo("chosen");
        }
    }

    @Test
    void observerThatReachesOnlyItsSeedWaitsForTheOthersOnce() {
        try (SimulatedCluster cluster = SimulatedCluster.of(4, 1)) {
            cluster.topics(SPEC).get(2).put("k", "v").block();
            cluster.advance(ofSeconds(20));
            GossipNode observer = cluster.add("new", NodeSpec::observer);
            cluster.cutSilently(List.of("new"), List.of("n2", "n3", "n4"));

            CompletableFuture<@Nullable Integer> keys = observer.topicsOfMembers()
                    .then(Mono.defer(() -> keysWhenReady(observer.topic(SPEC))))
                    .toFuture();

            assertThat(cluster.runUntil(keys::isDone)).isLessThan(ofSeconds(6));
            assertThat(keys).isCompletedWithValue(1);
        }
    }

    @Test
    void establishedNodeDoesNotWaitForANewcomerThatItCannotDial() {
        try (SimulatedCluster cluster = SimulatedCluster.of(4, 1)) {
            cluster.advance(ofSeconds(20));
            cluster.add("new");
            cluster.cutSilently(List.of("new"), List.of("n2"));
            cluster.advance(ofMillis(1_500));

            CompletableFuture<?> ready = cluster.node("n2").topic(SPEC).ready().toFuture();

            assertThat(cluster.runUntil(ready::isDone)).isLessThan(ofSeconds(2));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, false, 7", "40, false, 7", "3, true, 11"})
    void silentMemberIsAwaitedUntilItIsSuspectedOrItsDialFails(int members, boolean isPatient, int seconds) {
        Detection detection = isPatient ? Detection.patient() : Detection.probing();
        try (SimulatedCluster cluster = SimulatedCluster.of(members, 1, node -> node.detection(detection))) {
            cluster.topics(SPEC);
            cluster.advance(ofSeconds(10));
            cluster.hooks().losePower("n3");

            assertThat(timeOf(cluster, cluster.add("new").topic(SPEC).ready()))
                    .isBetween(ofSeconds(2), ofSeconds(seconds));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 36})
    void newObserverGetsTheTopicsOfAllDistantMembers(int members) {
        try (SimulatedCluster cluster = threeRegions(members, "o")) {
            cluster.advance(ofSeconds(10));
            GossipNode observer =
                    cluster.add("o", node -> through(cluster.node("n3")).apply(node.observer()));

            CompletableFuture<@Nullable List<MemberTopics.Status>> answers = observer.topicsOfMembers()
                    .map(MemberTopics::status)
                    .collectList()
                    .toFuture();

            cluster.runUntil(answers::isDone);
            assertThat(answers.join()).hasSize(members).containsOnly(MemberTopics.Status.REPORTED);
        }
    }
}
