package io.fluxgossip.merging;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.store.Capacity;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/**
 * The cleanup's delete of a replaced cell reaches n3 before the replacement. Its readers keep the old value until then,
 * while a removal by the application applies at once.
 */
@Tag("virtual-time")
class OvertakenReplacementTest {

    private static final MergingSpec<SiblingsTopic<String, String>> SESSIONS =
            TopicSpec.siblings("sessions", Codec.utf8(), Codec.utf8());
    private static final int USERS = 40;

    private final MemoryStorage disks = new MemoryStorage(1);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(
                    4, 1, node -> node.storage(disks).deltaBytes(512))
            .latency(ofMillis(1), ofMillis(5));

    private final List<Change.Removed<String, List<String>>> removals = new ArrayList<>();

    private List<SiblingsTopic<String, String>> loggedIn(MergingSpec<SiblingsTopic<String, String>> spec) {
        List<SiblingsTopic<String, String>> all = cluster.topics(spec);
        all.forEach(topic -> topic.ready().subscribe());
        for (int user = 0; user < USERS; user++) {
            all.get(user % 2).put("user-" + user, "login").block();
        }
        cluster.advance(ofSeconds(15));
        watch(all.get(2));
        return all;
    }

    private void watch(SiblingsTopic<String, String> topic) {
        topic.changes().subscribe(change -> {
            if (change instanceof Change.Removed<String, List<String>> removed) {
                removals.add(removed);
            }
        });
    }

    private static void renewOnTheOtherWriter(List<SiblingsTopic<String, String>> all) {
        for (int user = 0; user < USERS; user++) {
            all.get(1 - user % 2).put("user-" + user, "renewed").block();
        }
    }

    /** Writes text that takes 80 s on a line of 12,500 B a second. */
    private static void writeBacklog(SiblingsTopic<String, String> topic) {
        Random random = new Random(1);
        for (int key = 0; key < 1_000; key++) {
            StringBuilder text = new StringBuilder();
            random.ints(1_000, 'a', 'z').forEach(text::appendCodePoint);
            topic.put("other-" + key, text.toString()).block();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void memberThatStallsSeesNoRenewedSessionEnd(boolean isOwned) {
        List<SiblingsTopic<String, String>> all = loggedIn(isOwned ? SESSIONS.owned() : SESSIONS.expiring(ofHours(1)));

        cluster.cutSilently(List.of("n3"), List.of("n1", "n2", "n4"));
        renewOnTheOtherWriter(all);
        cluster.advance(ofSeconds(5));
        cluster.heal();
        cluster.advance(ofSeconds(30));

        assertThat(removals).isEmpty();
        assertThat(all.get(2).snapshot().values()).hasSize(USERS).containsOnly(List.of("renewed"));
    }

    /** Only n2 and n1 hold the renewal of user 0, which waits behind a backlog, while its delete by n1 does not. */
    private List<SiblingsTopic<String, String>> withTheDeleteAhead(MergingSpec<SiblingsTopic<String, String>> spec) {
        List<SiblingsTopic<String, String>> all = loggedIn(spec);
        cluster.bandwidth("n3", 12_500);
        writeBacklog(all.get(1));
        all.get(1).put("user-0", "renewed").block();
        cluster.runUntil(() -> Internals.replicaOf(all.get(2)).tombstones() == 1);
        assertThat(all.get(2).get("user-0")).containsExactly("login");
        return all;
    }

    @Test
    @Tag("slow")
    void updateOnAThinLineSeesTheOldValueAndSetsNoDefault() {
        List<SiblingsTopic<String, String>> all = withTheDeleteAhead(SESSIONS);

        all.get(2)
                .update("user-0", held -> held.isEmpty() ? "default" : "seen " + held.get(0))
                .block();
        cluster.runUntilConverged();

        assertThat(removals).isEmpty();
        assertThat(all.get(0).get("user-0")).containsExactlyInAnyOrder("renewed", "seen login");
    }

    @Test
    void removalOfAKeptValueAppliesAtOnce() {
        List<SiblingsTopic<String, String>> all = withTheDeleteAhead(SESSIONS);

        all.get(3).remove("user-0").block();
        Duration untilRemoved = cluster.runUntil(() -> !all.get(2).containsKey("user-0"));
        cluster.runUntilConverged();

        assertThat(untilRemoved).isLessThan(ofSeconds(5));
        assertThat(all).noneMatch(topic -> topic.containsKey("user-0"));
    }

    @Test
    void keptValueEndsWithItsLifetime() {
        List<SiblingsTopic<String, String>> all = withTheDeleteAhead(SESSIONS.expiring(ofSeconds(40)));

        cluster.runUntil(() -> !all.get(2).containsKey("user-0"));

        assertThat(cluster.time()).isBetween(ofSeconds(40), ofSeconds(43));
    }

    @Test
    void keptValueEndsWithItsOwner() {
        List<SiblingsTopic<String, String>> all = withTheDeleteAhead(SESSIONS.owned());

        cluster.crash("n1");
        cluster.runUntil(() -> !all.get(2).containsKey("user-2"));

        assertThat(cluster.runUntil(() -> !all.get(2).containsKey("user-0"))).isLessThan(ofSeconds(2));
    }

    @Test
    void keptValueIsGivenUpIfAllHoldersOfItsReplacementCrash() {
        List<SiblingsTopic<String, String>> all = withTheDeleteAhead(SESSIONS);
        cluster.add("n5");

        List.of("n1", "n2", "n4").forEach(cluster::crash);

        assertThat(cluster.runUntil(() -> !all.get(2).containsKey("user-0"))).isLessThan(ofMinutes(1));
    }

    @Test
    void keptCellsAreChargedToTheBudget() {
        List<SiblingsTopic<String, String>> all = loggedIn(SESSIONS);
        all.get(0).put("large", "x".repeat(50_000)).block();
        cluster.runUntilConverged();
        long before = Internals.replicaOf(all.get(2)).capacity().occupancy().heapBytes();
        cluster.bandwidth("n3", 12_500);
        writeBacklog(all.get(1));
        all.get(1).put("large", "small").block();

        cluster.runUntil(() -> Internals.replicaOf(all.get(2)).tombstones() == 1);

        assertThat(all.get(2).containsKey("large")).isTrue();
        long arrived = all.get(2).size() - USERS - 1L;
        assertThat(Internals.replicaOf(all.get(2)).capacity().occupancy().heapBytes())
                .isGreaterThanOrEqualTo(before + arrived * 2_400);
    }

    @Test
    @Tag("slow")
    void partitionOfAQuarterOfAnHourHidesNoKeyAndDelaysNoRemoval() {
        List<SiblingsTopic<String, String>> all = loggedIn(SESSIONS);
        cluster.partition("n3");
        renewOnTheOtherWriter(all);
        cluster.advance(ofMinutes(15));
        all.get(1).remove("user-0").block();
        cluster.advance(ofMinutes(2));
        cluster.bandwidth("n4", 12_500);
        writeBacklog(all.get(3));

        cluster.heal();
        cluster.runUntil(() -> List.of("renewed").equals(all.get(2).get("user-1")));
        cluster.advance(ofSeconds(2));

        assertThat(removals).extracting(Change.Removed::key).containsExactly("user-0");
    }

    /** The absence outlasts the ten minutes for which the cleanup waits for a member. */
    private SiblingsTopic<String, String> restartedAfterALongAbsence(Runnable meanwhile) {
        cluster.runUntil(cluster.node("n3").leave().toFuture()::isDone);
        meanwhile.run();
        cluster.advance(ofMinutes(SampleSize.of(12, 120)));
        assertThat(Internals.replicaOf(cluster.node("n1").topic(SESSIONS.durable()))
                        .dormantCount())
                .isPositive();
        return cluster.restart("n3").topic(SESSIONS.durable());
    }

    @Test
    void restartedNodeHidesNoRenewedKeyAndIsReadyWithoutTheRemovedOnes() {
        List<SiblingsTopic<String, String>> all = loggedIn(SESSIONS.durable());
        SiblingsTopic<String, String> restarted = restartedAfterALongAbsence(() -> {
            renewOnTheOtherWriter(all);
            cluster.advance(ofSeconds(1));
            all.get(0).remove("user-0").block();
        });
        watch(restarted);

        cluster.runUntil(restarted.ready().toFuture()::isDone);
        cluster.advance(ofSeconds(1));

        assertThat(removals).extracting(Change.Removed::key).containsExactly("user-0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ready", "await", "converged", "staleAfter"})
    void callThatEndsOnARestartedNodeSeesTheRemoval(String call) {
        List<SiblingsTopic<String, String>> all = loggedIn(SESSIONS.durable());
        List<Version> removal = new ArrayList<>();
        SiblingsTopic<String, String> restarted = restartedAfterALongAbsence(() ->
                removal.add(Objects.requireNonNull(all.get(0).remove("user-0").block())));
        cluster.pause("n4", ofSeconds(4));

        Mono<Void> ended = switch (call) {
            case "ready" -> restarted.ready();
            case "await" -> restarted.await(removal.get(0)).then();
            case "converged" -> restarted.converged(Ack.of(2)).next().then();
            default ->
                restarted
                        .staleAfter(ofSeconds(10), Ack.of(2))
                        .filter(isStale -> !isStale)
                        .next()
                        .then();
        };
        CompletableFuture<@Nullable Boolean> isShown = ended.then(
                        Mono.fromCallable(() -> restarted.containsKey("user-0")))
                .toFuture();
        cluster.runUntil(isShown::isDone);

        assertThat(isShown).isCompletedWithValue(false);
    }

    @Test
    @Tag("long")
    void restartedNodeDelaysNoUpdateAndDoesNotUndoARemoval() {
        List<SiblingsTopic<String, String>> all = loggedIn(SESSIONS.durable());
        SiblingsTopic<String, String> restarted =
                restartedAfterALongAbsence(() -> all.get(0).remove("user-0").block());
        cluster.bandwidth("n4", 12_500);
        writeBacklog(all.get(3));
        cluster.advance(ofSeconds(2));
        assertThat(restarted.containsKey("user-0")).isFalse();

        CompletableFuture<@Nullable Version> ofRemoved =
                restarted.update("user-0", held -> "seen " + held).toFuture();
        CompletableFuture<?> others = Mono.when(
                        restarted.update("user-1", held -> "seen"),
                        all.get(0).put("new", "login").flatMap(restarted::await),
                        restarted.converged(Ack.of(2)).next())
                .toFuture();

        assertThat(cluster.runUntil(others::isDone)).isLessThan(ofSeconds(3));
        assertThat(ofRemoved).isCompleted();

        cluster.runUntilConverged();
        assertThat(all.get(0).get("user-0")).containsExactly("seen []");
        assertThat(all.get(0).get("user-1")).containsExactly("seen");
    }

    /** The second write no longer names the cell of the departed writer, so it does not replace that by itself. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void valueOfADepartedWriterEndsWithALaterWriteOrRemoval(boolean isRemoval) {
        List<SiblingsTopic<String, String>> all = loggedIn(SESSIONS.durable());
        all.get(3).put("old", "admin").then(all.get(3).put("user-1", "login")).block();
        cluster.advance(ofSeconds(70));
        cluster.runUntil(cluster.node("n4").leave().toFuture()::isDone);
        all.get(0).put("user-1", "renewed").block();
        cluster.advance(ofMinutes(15));
        cluster.runUntil(cluster.node("n3").leave().toFuture()::isDone);
        all.get(0).put("old", "editor").block();
        cluster.advance(ofSeconds(40));
        (isRemoval ? all.get(0).remove("old") : all.get(0).put("old", "viewer")).block();
        cluster.advance(ofSeconds(5));

        SiblingsTopic<String, String> restarted = cluster.restart("n3").topic(SESSIONS.durable());
        CompletableFuture<@Nullable List<String>> whenReady = restarted
                .ready()
                .then(Mono.fromCallable(() -> Objects.requireNonNullElse(restarted.get("old"), List.<String>of())))
                .toFuture();
        cluster.runUntil(whenReady::isDone);

        assertThat(whenReady).isCompletedWithValue(isRemoval ? List.of() : List.of("viewer"));
    }

    @Test
    void catchUpThatEndsAloneIsRepeatedWhenAMemberReturns() {
        List<SiblingsTopic<String, String>> all = withTheDeleteAhead(SESSIONS);
        List.of("n1", "n2", "n4").forEach(cluster::crash);
        cluster.advance(ofMinutes(2));
        assertThat(all.get(2).get("user-0")).containsExactly("login");

        cluster.add("n5");

        assertThat(cluster.runUntil(() -> !all.get(2).containsKey("user-0"))).isLessThan(ofMinutes(1));
    }

    @Test
    void nodeWhoseBudgetIsNearlyFullKeepsNoCell() {
        cluster.runUntil(cluster.node("n3").leave().toFuture()::isDone);
        GossipNode small = cluster.restart("n3", node -> node.heapBudget(8_000_000));
        List<SiblingsTopic<String, String>> all = withTheDeleteAhead(SESSIONS);
        Topic<String, String> ballast = small.topic(TopicSpec.of("ballast", Codec.utf8(), Codec.utf8()));
        Capacity capacity = Internals.replicaOf(all.get(2)).capacity();
        for (int key = 0; !capacity.isHeapNearlyFull(); key++) {
            ballast.put("k" + key, "x".repeat(10_000)).block();
        }

        assertThat(cluster.runUntil(() -> !all.get(2).containsKey("user-0"))).isLessThan(ofSeconds(2));
    }
}
