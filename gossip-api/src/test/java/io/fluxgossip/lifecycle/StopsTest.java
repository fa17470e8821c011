package io.fluxgossip.lifecycle;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NotHandedOverException;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A stop that succeeds has lost no completed write, and one that has nothing to lose is quick. */
class StopsTest {

    private static final TopicSpec<String, String> ORDERS = TopicSpec.of("orders", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    static Stream<Mode> modes() {
        return Stream.of(Mode.sync(), Mode.async(ofMinutes(1)));
    }

    private static void write(Topic<String, String> topic, int keys) {
        for (int i = 0; i < keys; i++) {
            topic.put("order-" + i, "paid").block();
        }
    }

    private Duration timeOf(CompletableFuture<?> call) {
        return cluster.runUntil(call::isDone);
    }

    @ParameterizedTest
    @MethodSource("modes")
    void closeHandsOverAndIsNoFailureForTheMember(Mode mode) {
        List<Topic<String, String>> topics = cluster.latency(ofMillis(300)).topics(ORDERS.mode(mode));
        cluster.advance(ofSeconds(15));
        cluster.node("n3").close();
        write(topics.get(0), 5_000);

        cluster.node("n1").close();

        assertThat(topics.get(1).size()).isEqualTo(5_000);
        cluster.advance(ofMinutes(1));
        assertThat(cluster.node("n2").currentHealth().state()).isEqualTo(Health.State.UP);
    }

    @Test
    void closeEndsAlthoughTheTimersOfTheApplicationNeverFire() {
        GossipNode node = NodeSpec.of("test", "n")
                .seeds(Seeds.fixed(new Address("elsewhere", 1)))
                .timers(VirtualTimeScheduler.create())
                .start(new NoNetwork())
                .blockOptional(ofSeconds(20))
                .orElseThrow();
        node.topic(ORDERS).put("17", "paid").block(ofSeconds(20));

        assertThatThrownBy(node::close)
                .isInstanceOf(NotHandedOverException.class)
                .hasMessageContainingAll("orders", "closed meanwhile");

        assertThat(node.onDispose().toFuture()).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaveOutlastsAnOutageOfTwelveSeconds(boolean isOfTopic) {
        List<Topic<String, String>> topics = cluster.topics(ORDERS);
        CompletableFuture<@Nullable Void> left = leaveDuringAnOutage(topics.get(0), isOfTopic);
        cluster.advance(ofSeconds(12));
        cluster.heal();
        timeOf(left);
        cluster.advance(ofSeconds(10));

        assertThat(left).isCompleted();
        assertThat(topics.get(1).size()).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaveDuringALongerOutageFailsAndNamesTopicAndMembers(boolean isOfTopic) {
        CompletableFuture<@Nullable Void> left =
                leaveDuringAnOutage(cluster.topics(ORDERS).get(0), isOfTopic);

        assertThat(timeOf(left)).isBetween(ofSeconds(15), ofSeconds(17));
        assertThatThrownBy(left::join)
                .cause()
                .isInstanceOf(NotHandedOverException.class)
                .hasMessageContainingAll("has not completed its handover", "orders", "n2", "n3");
    }

    private CompletableFuture<@Nullable Void> leaveDuringAnOutage(Topic<String, String> topic, boolean isOfTopic) {
        cluster.advance(ofSeconds(15));
        cluster.partition("n1");
        write(topic, 100);
        return (isOfTopic ? topic.leave() : cluster.node("n1").leave()).toFuture();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4, 7})
    void onlyHolderHandsOverToOneThatIsRestarting(int secondsAfterTheCrash) {
        cluster.node("n2").topic(ORDERS);
        write(cluster.node("n1").topic(ORDERS), 100);
        cluster.advance(ofSeconds(30));
        cluster.crash("n1");
        cluster.advance(ofSeconds(secondsAfterTheCrash));

        CompletableFuture<@Nullable Void> left = cluster.node("n2").leave().toFuture();
        cluster.advance(ofSeconds(8 - secondsAfterTheCrash));
        Topic<String, String> restarted = cluster.restart("n1").topic(ORDERS);
        timeOf(left);

        assertThat(left).isCompleted();
        assertThat(restarted.size()).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void survivorOfACrashWaitsOnlyForWritesThatTheOthersHaveMissed(boolean writesAgain) {
        Topic<String, String> topic = cluster.topics(ORDERS).get(0);
        write(topic, 100);
        cluster.advance(ofSeconds(30));
        cluster.crash("n2");
        cluster.crash("n3");
        cluster.advance(ofSeconds(30));
        write(topic, writesAgain ? 1 : 0);

        CompletableFuture<@Nullable Void> left = cluster.node("n1").leave().toFuture();

        assertThat(timeOf(left).toSeconds()).isEqualTo(writesAgain ? 15 : 0);
        assertThat(left.isCompletedExceptionally()).isEqualTo(writesAgain);
    }

    @Test
    void lastNodeOfAnOrderlyStopLeavesAtOnce() {
        Topic<String, String> topic = cluster.topics(ORDERS).get(0);
        cluster.advance(ofSeconds(15));
        cluster.node("n2").close();
        cluster.node("n3").close();
        cluster.advance(ofSeconds(5));
        write(topic, 100);

        CompletableFuture<@Nullable Void> left = cluster.node("n1").leave().toFuture();

        assertThat(timeOf(left)).isLessThan(ofSeconds(1));
        assertThat(left).isCompleted();
    }

    @Test
    @Tag("long")
    void leaveWithManyBusyKeysAtADistanceRaisesNoFalseAlarm() {
        int keys = 99_000;
        List<Topic<String, String>> topics = cluster.latency(ofMillis(300)).topics(ORDERS);
        write(topics.get(0), keys);
        cluster.advance(ofSeconds(20));
        for (Topic<String, String> topic : topics) {
            Flux.interval(ofMillis(5), cluster.scheduler())
                    .flatMap(tick ->
                            topic.put("order-" + tick * 7_919 % keys, "changed").onErrorResume(closed -> Mono.empty()))
                    .subscribe();
        }
        cluster.advance(ofSeconds(5));

        CompletableFuture<@Nullable Void> left = cluster.node("n1").leave().toFuture();
        timeOf(left);

        assertThat(left).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void topicThatIsOpenedShortlyAfterACrashIsLeftWithoutWaitingForThatMember(boolean isSilent) {
        cluster.advance(ofSeconds(30));
        if (isSilent) {
            cluster.cutSilently(List.of("n3"), List.of("n1", "n2"));
        } else {
            cluster.crash("n3");
        }
        cluster.advance(ofSeconds(1));
        Topic<String, String> topic = cluster.node("n1").topic(ORDERS);
        write(topic, 1);
        cluster.advance(ofSeconds(30));

        CompletableFuture<@Nullable Void> left = topic.leave().toFuture();

        assertThat(timeOf(left)).isLessThan(ofSeconds(1));
        assertThat(left).isCompleted();
    }

    @Test
    void leaveFailsForTheDeleteOfAnUnknownKeySinceAFailedMemberMayHoldIt() {
        List<Topic<String, String>> topics = cluster.topics(ORDERS);
        cluster.advance(ofSeconds(30));
        cluster.partition("n1");
        cluster.advance(ofMinutes(2));
        topics.get(1).put("17", "paid").block();
        cluster.advance(ofSeconds(1));
        topics.get(0).remove("17").block();

        assertThatThrownBy(cluster.node("n1")::close).isInstanceOf(NotHandedOverException.class);
        assertThat(topics.get(1).get("17")).isEqualTo("paid");
    }

    @ParameterizedTest
    @MethodSource("modes")
    void leaveWaitsForAFailedHolderThatHasOnlyReceived(Mode mode) {
        cluster.advance(ofSeconds(30));
        cluster.node("n2").topic(ORDERS.mode(mode));
        cluster.advance(ofSeconds(1));
        Topic<String, String> topic = cluster.node("n1").topic(ORDERS.mode(mode));
        write(topic, 1);
        cluster.advance(ofSeconds(5));
        cluster.crash("n2");
        cluster.advance(ofSeconds(20));
        write(topic, 2);

        assertThatThrownBy(cluster.node("n1")::close).isInstanceOf(NotHandedOverException.class);
    }

    @ParameterizedTest
    @MethodSource("modes")
    void leaveWaitsForFailedHoldersOfATopicThatAllHaveOpenedLate(Mode mode) {
        cluster.advance(ofSeconds(30));
        Stream.of("n2", "n3").forEach(name -> cluster.node(name).topic(ORDERS.mode(mode)));
        Topic<String, String> topic = cluster.node("n1").topic(ORDERS.mode(mode));
        write(topic, 1);
        cluster.advance(ofSeconds(5));
        Stream.of("n2", "n3").forEach(cluster::crash);
        cluster.advance(ofSeconds(20));
        write(topic, 2);

        assertThatThrownBy(cluster.node("n1")::close).isInstanceOf(NotHandedOverException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaveThatIsCutShortByDisposeFailsIfItLosesWrites(boolean isOfTopic) {
        CompletableFuture<@Nullable Void> left =
                leaveDuringAnOutage(cluster.topics(ORDERS).get(0), isOfTopic);
        cluster.advance(ofSeconds(1));

        cluster.node("n1").dispose();

        timeOf(left);
        assertThatThrownBy(left::join)
                .cause()
                .isInstanceOf(NotHandedOverException.class)
                .hasMessageContainingAll("orders", "closed meanwhile");
    }

    @Test
    void leaveThatIsCutShortByDisposeSucceedsIfOneMemberHasEverything() {
        Topic<String, String> topic = cluster.topics(ORDERS).get(0);
        cluster.advance(ofSeconds(15));
        cluster.cutSilently(List.of("n3"), List.of("n1", "n2"));
        write(topic, 100);
        CompletableFuture<@Nullable Void> left = cluster.node("n1").leave().toFuture();
        cluster.advance(ofMillis(500));
        assertThat(left).isNotDone();

        cluster.node("n1").dispose();

        timeOf(left);
        assertThat(left).isCompleted();
    }

    @Test
    void leaveFailsIfTheNodeIsDisposedBeforeItsHandoverBegins() {
        Topic<String, String> topic = cluster.topics(ORDERS).get(0);
        cluster.node("n1")
                .singleton("endless")
                .run(stop -> Mono.never())
                .onErrorComplete()
                .subscribe();
        cluster.advance(ofSeconds(30));
        cluster.cutSilently(List.of("n1"), List.of("n2", "n3"));
        write(topic, 1);
        CompletableFuture<@Nullable Void> left = cluster.node("n1").leave().toFuture();

        cluster.node("n1").dispose();

        timeOf(left);
        assertThatThrownBy(left::join).cause().hasMessageContaining("closed before it began");
    }
}
