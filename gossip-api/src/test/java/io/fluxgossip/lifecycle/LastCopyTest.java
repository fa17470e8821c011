package io.fluxgossip.lifecycle;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Distances;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NotHandedOverException;
import io.fluxgossip.model.Rights;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A handover does not take the last copy of a write away while a holder is unmet or suspected. */
class LastCopyTest {

    private static final TopicSpec<String, String> ORDERS = TopicSpec.of("orders", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(4, TestSeeds.one());

    private final Topic<String, String> held = cluster.node("n3").topic(ORDERS);

    private GossipNode startJob(String name) {
        cluster.advance(ofSeconds(15));
        return cluster.add(name, Distances.through(cluster.node("n1")));
    }

    @ParameterizedTest
    @CsvSource({"job, 0", "worker, 0", "worker, 5"})
    void writeOfAJobReachesAHolderThatIsNotItsSeed(String name, int pauseSeconds) {
        GossipNode job = startJob(name);
        cluster.pause("n3", ofSeconds(pauseSeconds));

        Distances.timeOf(cluster, job.topic(ORDERS).put("17", "paid").then(job.leave(ofSeconds(30))));

        assertThat(held.get("17")).isEqualTo("paid");
    }

    @Test
    void handoverThatCannotMeetTheHolderInTimeSaysSo() {
        GossipNode job = startJob("worker");
        cluster.cutSilently("worker", "n3");

        CompletableFuture<@Nullable Void> left = job.topic(ORDERS)
                .put("17", "paid")
                .then(job.leave(ofSeconds(2)))
                .toFuture();
        cluster.runUntil(left::isDone);

        assertThatThrownBy(left::join)
                .hasCauseInstanceOf(NotHandedOverException.class)
                .hasMessageContaining("not all members have been reached");
    }

    @Test
    void eventsAndOwnedValuesDoNotFailAHandoverWhileAMemberIsUnmet() {
        GossipNode job = startJob("worker");
        cluster.cutSilently("worker", "n3");
        job.topic(ORDERS).put("worker", "up", Put.owned()).block();
        job.topic(TopicSpec.events("progress", Codec.utf8())).publish("done").block();

        assertThat(Distances.timeOf(cluster, job.leave(ofSeconds(2)))).isLessThan(ofSeconds(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void suspectedHolderGetsTheWritesOfACutWhicheverNodeHasMadeThem(String writer) {
        cluster.latency(List.of("n1", "n2", "n4"), List.of("n3"), ofMillis(150));
        cluster.node("n1").topic(ORDERS);
        cluster.advance(ofSeconds(15));
        cluster.partition("n3");
        cluster.node(writer).topic(ORDERS).put("17", "paid").block();
        runUntilHolderIsSuspected();
        cluster.crash("n2");
        cluster.heal();

        Distances.timeOf(cluster, cluster.node("n1").leave(ofSeconds(30)));

        assertThat(held.get("17")).isEqualTo("paid");
    }

    @Test
    void suspectedHolderIsNotAwaitedForItsOwnDeletes() {
        cluster.node("n1").topic(ORDERS);
        held.put("17", "paid").then(held.put("18", "open")).block();
        cluster.advance(ofSeconds(15));
        held.remove("17").then(held.remove("18")).block();
        cluster.advance(ofSeconds(1));
        cluster.crash("n3");
        runUntilHolderIsSuspected();

        assertThat(Distances.timeOf(cluster, cluster.node("n1").leave(ofSeconds(30))))
                .isLessThan(ofSeconds(1));
    }

    @Test
    void deleteAndEventWaitForTheOnlyHolderWhileItIsDisconnected() {
        EventSpec<String> spec = TopicSpec.events("progress", Codec.utf8());
        CompletableFuture<@Nullable String> event =
                cluster.node("n3").topic(spec).payloads().next().toFuture();
        GossipNode node = cluster.node("n1");
        node.topic(spec);
        node.topic(ORDERS).put("17", "open").block();
        cluster.advance(ofSeconds(15));
        cluster.cut(List.of("n1"), List.of("n3"));

        node.topic(ORDERS)
                .remove("17")
                .then(node.topic(spec).publish("done"))
                .then(node.leave(ofSeconds(30)))
                .subscribe();
        cluster.advance(ofSeconds(3));
        cluster.heal();
        cluster.runUntil(node::isDisposed);

        assertThat(held.snapshot()).isEmpty();
        assertThat(event).isCompletedWithValue("done");
    }

    @Test
    void deleteThatWasHandedOverWaitsForTheDisconnectedHolderToo() {
        held.put("17", "open").block();
        Stream.of("n1", "n2").forEach(name -> cluster.node(name).topic(ORDERS));
        cluster.advance(ofSeconds(15));
        GossipNode second = cluster.node("n2");
        cluster.cut(List.of("n1", "n2"), List.of("n3"));

        cluster.node("n1")
                .topic(ORDERS)
                .remove("17")
                .then(cluster.node("n1").leave(ofSeconds(30)))
                .then(second.leave(ofSeconds(30)))
                .subscribe();
        cluster.advance(ofSeconds(7));
        cluster.heal();
        cluster.runUntil(second::isDisposed);

        assertThat(held.snapshot()).isEmpty();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SampleSize.of(25, 100));
    }

    /**
     * The job needs 13 round trips: 4 for each of two dials, 1 to learn the members, 2 to compare and push, and 2 to
     * repeat that if the holder's own dial replaces the connection. It waits for 4/5 of the handover's 9/10 of the
     * limit.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void deleteOfADistantJobWaitsForMostOfTheTimeLimit(long seed) {
        Duration limit = ofMillis(13 * 600 * 5 / 4 * 10 / 9);
        try (SimulatedCluster distant = SimulatedCluster.of(4, seed)) {
            Topic<String, String> orders = distant.node("n3").topic(ORDERS);
            orders.put("17", "open").block();
            distant.latency(List.of("worker"), List.of("n1", "n2", "n3", "n4"), Distances.FARTHEST);
            distant.advance(ofSeconds(15));
            GossipNode job = distant.add("worker", Distances.through(distant.node("n1")));

            Distances.timeOf(distant, job.topic(ORDERS).remove("17").then(job.leave(limit)));
            distant.advance(ofSeconds(3));

            assertThat(orders.snapshot()).isEmpty();
        }
    }

    @Test
    void singletonAndDeletedOwnedValueDoNotWaitForASuspectedHolder() {
        GossipNode node = cluster.node("n1");
        Stream.of(node, cluster.node("n3"))
                .forEach(one -> one.singleton("job").run(stop -> stop).subscribe());
        node.topic(ORDERS)
                .put("n1", "up", Put.owned())
                .then(node.topic(ORDERS).remove("n1"))
                .block();
        cluster.advance(ofSeconds(15));
        cluster.crash("n3");
        runUntilHolderIsSuspected();

        assertThat(Distances.timeOf(cluster, node.leave(ofSeconds(30)))).isLessThan(ofSeconds(1));
    }

    @Test
    void topicThatTheSeedHoldsIsClosedWithoutWaitingForASilentMember() {
        cluster.topics(ORDERS);
        Topic<String, String> orders = startJob("worker").topic(ORDERS);
        cluster.cutSilently("worker", "n3");

        assertThat(Distances.timeOf(cluster, orders.put("17", "paid").then(orders.leave())))
                .isLessThan(ofSeconds(1));
    }

    @Test
    void eventStopsWaitingWhenNoMemberIsLeft() {
        List<EventTopic<String>> copies = Stream.of("n1", "n3")
                .map(name -> cluster.node(name).topic(TopicSpec.events("progress", Codec.utf8())))
                .toList();
        cluster.advance(ofSeconds(15));
        cluster.crash("n3");
        runUntilHolderIsSuspected();
        copies.get(0)
                .publish("done")
                .then(cluster.node("n1").leave(ofMinutes(5)))
                .subscribe();
        cluster.advance(ofMillis(100));

        List.of("n2", "n4").forEach(cluster::crash);

        assertThat(cluster.runUntil(cluster.node("n1")::isDisposed)).isLessThan(ofMinutes(1));
    }

    private void runUntilHolderIsSuspected() {
        cluster.runUntil(() -> cluster.node("n1").currentMembers().stream()
                .anyMatch(member -> member.name().equals("n3") && member.state() == MemberStatus.SUSPECTED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void logNamesDeletesThatNoHolderHasConfirmed(boolean isCutOff) {
        Topic<String, String> orders = cluster.add("deleting").topic(ORDERS);
        held.putAll(Map.of("17", "open", "18", "open")).block();
        cluster.advance(ofSeconds(15));
        if (isCutOff) {
            cluster.cut(List.of("deleting"), List.of("n3"));
        }

        try (LogLines log = new LogLines()) {
            Distances.timeOf(
                    cluster, orders.remove("17").then(cluster.node("deleting").leave(ofSeconds(10))));

            assertThat(held.containsKey("17")).isEqualTo(isCutOff);
            assertThat(log.count("deleting@", "no holder has confirmed the deletes in topic 'orders'"))
                    .isEqualTo(isCutOff ? 1 : 0);
        }
    }

    @Test
    @Tag("long")
    void memberBehindAFirewallThatLacksHundredsOfTopicsIsNotAwaited() {
        memberBehindAFirewallThatLacksTheTopicsIsNotAwaited(300, /* isOnlyWriter= */ false);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "5, false", "5, true"})
    void memberBehindAFirewallThatLacksTheTopicsIsNotAwaited(int topics, boolean isOnlyWriter) {
        Rights rights = (node, topic) -> isOnlyWriter && topic.startsWith("own") && !node.equals("service")
                ? Rights.Access.READ
                : Rights.Access.WRITE;
        try (SimulatedCluster split = SimulatedCluster.of(3, TestSeeds.one(), node -> node.rights(rights))) {
            GossipNode service = split.add("service", Distances.through(split.node("n1")));
            split.cutSilently(List.of("service"), List.of("n2"));
            split.topics(ORDERS).forEach(shared -> shared.put("17", "open").block());
            for (int number = 0; number < topics; number++) {
                Topic<String, String> own = service.topic(TopicSpec.of("own" + number, Codec.utf8(), Codec.utf8()));
                own.put("k", "v")
                        .then(number % 2 == 0 ? own.remove("other") : own.remove("k"))
                        .block();
            }
            service.topic(TopicSpec.events("own events", Codec.utf8()).keep(ofMinutes(10)))
                    .publish("e")
                    .block();
            split.advance(ofMinutes(2));

            assertThat(Distances.timeOf(split, service.leave(ofSeconds(30)))).isLessThan(ofSeconds(3));
        }
    }

    @ParameterizedTest
    @CsvSource({"n3, false", "n1, false", "n1, true"})
    void holderBehindACutIsNotAwaitedForWhatItHolds(String writer, boolean isSilent) {
        cluster.node("n1").topic(ORDERS);
        cluster.node(writer).topic(ORDERS).put("17", "open").block();
        cluster.advance(ofSeconds(30));
        Distances.cut(cluster, List.of("n1"), List.of("n3"), isSilent);
        cluster.advance(ofSeconds(10));

        assertThat(Distances.timeOf(cluster, cluster.node("n1").leave(ofSeconds(30))))
                .isLessThan(ofSeconds(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writeOfACrashedMemberWaitsForTheHolderBehindACut(boolean heals) {
        cluster.node("n1").topic(ORDERS);
        Topic<String, String> crashing = cluster.node("n2").topic(ORDERS);
        cluster.advance(ofSeconds(30));
        cluster.cut(List.of("n1", "n2"), List.of("n3"));
        crashing.put("17", "paid").block();
        cluster.advance(ofMillis(50));
        cluster.crash("n2");

        CompletableFuture<@Nullable Void> left =
                cluster.node("n1").leave(ofSeconds(30)).toFuture();
        cluster.advance(ofSeconds(5));
        if (heals) {
            cluster.heal();
        }
        cluster.runUntil(left::isDone);

        if (heals) {
            assertThat(left).isCompleted();
            assertThat(held.get("17")).isEqualTo("paid");
        } else {
            assertThatThrownBy(left::join).hasMessageContainingAll("n3 has not answered", "n2 has failed");
        }
    }

    @Test
    void writerThatHasReopenedTheTopicGetsItsWritesBack() {
        cluster.node("n1").topic(ORDERS);
        cluster.advance(ofSeconds(15));
        Distances.timeOf(cluster, held.put("17", "paid").then(held.leave()));
        cluster.latency(ofMillis(20)).advance(ofSeconds(2));
        Topic<String, String> reopened = cluster.node("n3").topic(ORDERS);
        cluster.advance(ofMillis(25)); // The first request has arrived, but not its answer.
        cluster.cut(List.of("n3"), List.of("n1"));
        cluster.advance(ofMillis(100));
        Mono<?> healing = Mono.delay(ofSeconds(5), cluster.scheduler()).doOnNext(due -> cluster.heal());

        Distances.timeOf(cluster, cluster.node("n1").leave(ofSeconds(30)).and(healing));

        assertThat(reopened.get("17")).isEqualTo("paid");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writerThatHasReopenedBehindACutGetsItsValueBackFromANodeThatHasWritten(boolean isOwned) {
        cluster.node("n1")
                .topic(ORDERS)
                .put(isOwned ? "n1" : "17", "open", isOwned ? Put.owned() : Put.plain())
                .block();
        cluster.advance(ofSeconds(5));
        held.put("17", "paid").block();
        cluster.advance(ofSeconds(30));
        cluster.cut(List.of("n1"), List.of("n3"));
        cluster.advance(ofSeconds(2));
        Distances.timeOf(cluster, held.leave());
        Topic<String, String> reopened = cluster.node("n3").topic(ORDERS);
        cluster.advance(ofSeconds(2));
        Mono<?> healing = Mono.delay(ofSeconds(8), cluster.scheduler()).doOnNext(due -> cluster.heal());

        Distances.timeOf(cluster, cluster.node("n1").leave(ofSeconds(30)).and(healing));

        assertThat(reopened.get("17")).isEqualTo("paid");
    }

    /** With rights only readers can relay. A delete is awaited for four fifths of the limit. */
    @ParameterizedTest
    @CsvSource({"true, false, 3", "false, false, 3", "true, true, 24", "false, true, 24"})
    void holdersBehindACutThatLackNoLastingValueDoNotFailTheLeave(boolean hasReaders, boolean deletes, int seconds) {
        Rights rights = hasReaders ? Rights.readOnly(List.of("n4", "n5")::contains) : Rights.ALL;
        try (SimulatedCluster split = SimulatedCluster.of(5, TestSeeds.one(), node -> node.rights(rights))) {
            split.nodes().stream().limit(hasReaders ? 5 : 3).forEach(node -> node.topic(ORDERS));
            Topic<String, String> leaving = split.node("n1").topic(ORDERS);
            leaving.put("16", "paid").block();
            split.node("n2")
                    .topic(ORDERS)
                    .putAll(Map.of("17", "paid", "18", "paid"))
                    .block();
            split.advance(ofSeconds(30));
            split.cut(List.of("n1"), List.of("n2", "n3"));
            if (deletes) {
                leaving.remove("18").block();
            }
            Flux.interval(ofMillis(100), split.scheduler())
                    .concatMap(tick -> leaving.put("n1", "at " + tick, Put.owned()))
                    .onErrorComplete()
                    .subscribe();
            split.advance(ofSeconds(5));

            assertThat(Distances.timeOf(split, split.node("n1").leave(ofSeconds(30))))
                    .isLessThan(ofSeconds(seconds));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 30, 55})
    void connectionThatAFirewallHasJustSilencedIsNotAwaited(int secondsBefore) {
        Topic<String, String> leaving = cluster.node("n1").topic(ORDERS);
        held.put("17", "paid").block();
        cluster.advance(ofSeconds(30));
        cluster.cutSilently(List.of("n1"), List.of("n3"));
        cluster.advance(ofSeconds(secondsBefore));
        leaving.put("n1", "here", Put.owned()).block();

        // The exchange that shows the silence times out after 2 s.
        assertThat(Distances.timeOf(cluster, cluster.node("n1").leave(ofSeconds(30))))
                .isLessThan(ofSeconds(2 + 3));
    }

    @Test
    void comparisonOfALargeTopicGoesOnAfterEachInterruption() {
        Topic<String, String> leaving = cluster.node("n1").topic(ORDERS);
        leaving.putAll(Flux.range(0, 30_000).map(number -> Map.entry("k" + number, "v")))
                .block();
        cluster.runUntilConverged();
        cluster.latency(ofMillis(300)).advance(ofSeconds(30));
        Flux.interval(ofMillis(50), cluster.scheduler())
                .concatMap(tick -> held.put("n3", "v" + tick).then(leaving.put("n1", "v" + tick)))
                .onErrorComplete()
                .subscribe();
        cluster.advance(ofSeconds(2));

        CompletableFuture<@Nullable Void> left =
                cluster.node("n1").leave(ofSeconds(30)).toFuture();
        for (int interruption = 0; interruption < 5 && !left.isDone(); interruption++) {
            cluster.advance(ofSeconds(4));
            cluster.cut(List.of("n1"), List.of("n3"));
            cluster.advance(ofSeconds(3));
            cluster.heal();
        }

        assertThat(left).isCompleted();
    }

    @Test
    void readerDoesNotWaitToHandEndedValuesToAnotherReader() {
        Rights rights = Rights.readOnly(name -> !name.equals("n3"));
        try (SimulatedCluster split = SimulatedCluster.of(3, TestSeeds.one(), node -> node.rights(rights))) {
            Topic<String, String> writer = split.topics(ORDERS).get(2);
            split.advance(ofSeconds(15));
            split.cut(List.of("n2"), List.of("n3"));
            Distances.timeOf(
                    split,
                    writer.put("n3", "here", Put.owned()).then(split.node("n3").leave()));
            split.advance(ofSeconds(15));

            assertThat(Distances.timeOf(split, split.node("n1").leave(ofSeconds(30))))
                    .isLessThan(ofSeconds(3));
        }
    }

    @Test
    void holdersThatLeaveTogetherBothWarnOfUnconfirmedDeletes() {
        List<GossipNode> leaving = List.of(cluster.add("pair1"), cluster.add("pair2"));
        leaving.forEach(node -> node.topic(ORDERS).put("17", "open").block());
        cluster.advance(ofSeconds(15));
        cluster.cut(List.of("pair1", "pair2"), List.of("n3"));
        leaving.forEach(node -> node.topic(ORDERS).remove("17").block());

        try (LogLines log = new LogLines()) {
            Distances.timeOf(
                    cluster,
                    Flux.fromIterable(leaving)
                            .flatMap(node -> node.leave(ofSeconds(10)))
                            .then());

            assertThat(log.count("pair", "no holder has confirmed the deletes")).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 600, 900, 1_200})
    void writeOfACrashedMemberWaitsForASuspectedHolder(int isolatedMillis) {
        cluster.node("n1").topic(ORDERS);
        Topic<String, String> crashing = cluster.node("n2").topic(ORDERS);
        cluster.advance(ofSeconds(30));
        cluster.partition("n3");
        cluster.advance(ofMillis(isolatedMillis));
        crashing.put("17", "paid").block();
        cluster.advance(ofMillis(50));
        cluster.crash("n2");
        Mono<?> healing = Mono.delay(ofMillis(2_500), cluster.scheduler()).doOnNext(due -> cluster.heal());

        Distances.timeOf(cluster, cluster.node("n1").leave(ofSeconds(30)).and(healing));

        assertThat(held.get("17")).isEqualTo("paid");
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 1", "true, 0, 1", "false, 3, 40", "true, 3, 1", "false, 120, 1", "true, 120, 40"})
    void topicThatAMemberHasOpenedAgainBehindACutIsHandedOver(boolean isSilent, int cutSeconds, int topics) {
        try (SimulatedCluster four = SimulatedCluster.of(4, 1).latency(ofMillis(20))) {
            List<TopicSpec<String, String>> specs = IntStream.range(0, topics)
                    .mapToObj(number -> TopicSpec.of("t" + (100 + number), Codec.utf8(), Codec.utf8()))
                    .toList();
            TopicSpec<String, String> last = specs.get(topics - 1);
            specs.forEach(spec -> four.node("n1").topic(spec).put("17", "paid").block());
            four.node("n3").topic(last);
            four.advance(ofSeconds(20));
            four.runUntil(four.node("n3").topic(last).leave().toFuture()::isDone);
            four.advance(ofSeconds(5));
            Distances.cut(four, List.of("n1"), List.of("n3"), isSilent);
            Topic<String, String> reopened = four.node("n3").topic(last);
            four.advance(ofSeconds(cutSeconds));

            CompletableFuture<@Nullable Void> left =
                    four.node("n1").leave(ofSeconds(30)).toFuture();
            four.advance(ofSeconds(8));
            four.heal();
            four.runUntil(left::isDone);

            assertThat(left).isCompleted();
            assertThat(reopened.get("17")).isEqualTo("paid");
        }
    }

    @Test
    void leaveOnAThinLineAsksNoRelayAboutMembersThatAnswerLate() {
        try (SimulatedCluster ten = SimulatedCluster.of(10, 1)) {
            for (int number = 0; number < 30; number++) {
                ten.node("n1")
                        .topic(TopicSpec.of("own-" + number, Codec.utf8(), Codec.utf8()))
                        .put("k", "v")
                        .block();
            }
            ten.bandwidth("n1", 16_000).advance(ofSeconds(70));
            List<Message> messages = new ArrayList<>();
            ten.hooks().onMessage((from, to, message) -> messages.add(message));

            CompletableFuture<@Nullable Void> left =
                    ten.node("n1").leave(ofSeconds(30)).toFuture();

            assertThat(ten.runUntil(left::isDone)).isLessThan(ofSeconds(11));
            assertThat(left).isCompleted();
            assertThat(messages).hasSizeLessThan(1_500);
        }
    }
}
