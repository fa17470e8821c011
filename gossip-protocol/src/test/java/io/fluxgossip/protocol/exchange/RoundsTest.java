package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.protocol.Answered;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.confirmation.Goal;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Summary;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Once per interval, node a starts an exchange with its only peer b for all topics that have this interval. */
class RoundsTest {

    private static final Bytes KEY = Bytes.utf8("k");

    private TwoCores pair = pair("t", "u");

    private static TopicConfig topic(String name) {
        return TopicConfig.of(name).withMode(Mode.async(Duration.ofSeconds(1)));
    }

    private static TwoCores pair(String... topics) {
        TwoCores pair = TwoCores.amongThree(
                List.of(topics).stream().map(RoundsTest::topic).toArray(TopicConfig[]::new));
        pair.coreA.setMembers(pair.now, LiveView.of(List.of(pair.a, pair.b)));
        return pair;
    }

    /** Gives an empty answer to the initial exchange, so that a round can start another one. */
    @BeforeEach
    void answerInitialExchange() {
        pair.coreA.receive(pair.now, pair.b, new Message.Answer(List.of()));
    }

    private void write(GossipCore core, String topic) {
        core.write(pair.now, topic, KEY, Bytes.utf8("" + pair.now));
    }

    private Message.Exchange round() {
        pair.now += TwoCores.SECOND;
        List<Effect.Ask> asks = TwoCores.asks(pair.coreA.fired(pair.now, TwoCores.ROUND));
        assertThat(asks).hasSize(1);
        return asks.get(0).message();
    }

    /** Lets b answer, and returns the topics of the follow-up requests. */
    private List<String> answer(Message.Exchange exchange) {
        Message.Answer answer = pair.coreB.answer(pair.now, pair.a, exchange).answer();
        return TwoCores.requests(pair.coreA.receive(pair.now, pair.b, answer)).stream()
                .map(DigestRequest::topic)
                .toList();
    }

    private static List<String> topics(Message.Exchange exchange) {
        return exchange.requests().stream().map(DigestRequest::topic).toList();
    }

    @Test
    void roundOverSeveralTopicsSendsOnlyASummary() {
        write(pair.coreA, "t");
        pair.deliverAll(
                TwoCores.asks(pair.coreA.await(pair.now, 1, Goal.handover("t", Goal.NEVER_LATE, _ -> true, _ -> false)))
                        .stream()
                        .map(Effect.class::cast)
                        .toList());
        pair.coreA.cancel(pair.now, 1);
        Message.Exchange round = round();
        assertThat(round.requests()).isEmpty();
        assertThat(round.summary()).isNotEqualTo(Summary.NONE);
    }

    @Test
    void differingSummaryTriggersARequestPerTopic() {
        write(pair.coreA, "t");
        assertThat(answer(round())).containsExactlyInAnyOrder("t", "u");
    }

    @Test
    void singleTopicIsRequestedDirectly() {
        pair = pair("t");
        answerInitialExchange();
        assertThat(topics(round())).containsExactly("t");
    }

    @Test
    void handshakeTopicIsRequestedAlongsideTheSummary() {
        pair = TwoCores.amongThree(
                topic("t"), topic("u"), topic("full").withReconciliation(Reconciliation.handshake()));
        pair.coreA.setMembers(pair.now, LiveView.of(List.of(pair.a, pair.b)));
        answerInitialExchange();
        Message.Exchange round = round();
        assertThat(topics(round)).containsExactly("full");
        assertThat(round.summary()).isNotEqualTo(Summary.NONE);
    }

    @Test
    void onlyTopicsInTheDifferingPartOfTheSummaryAreRequested() {
        pair = pair(
                IntStream.rangeClosed(0, Summary.PARTS).mapToObj(i -> "t" + i).toArray(String[]::new));
        answerInitialExchange();
        write(pair.coreA, "t7");
        assertThat(answer(round())).contains("t7").hasSizeLessThan(10);
    }

    @Test
    void clusterWideModesAreIncludedInTheSummary() {
        pair = pair("t");
        answerInitialExchange();
        pair.coreA.switchTo(pair.now, "t", Mode.async(Duration.ofSeconds(1)), Scope.CLUSTER);
        answerInitialExchange();
        Message.Exchange round = round();
        assertThat(round.requests()).isEmpty();
        assertThat(answer(round)).contains("t").hasSize(2);
    }

    @Test
    void roundIsSkippedWhilePeerOwesAnAnswer() {
        round();
        pair.now += TwoCores.SECOND;
        assertThat(TwoCores.asks(pair.coreA.fired(pair.now, TwoCores.ROUND))).isEmpty();
        assertThat(pair.coreA.counters().get(Counter.ROUNDS_SKIPPED)).isOne();
    }

    @Test
    void roundWaitsForThatOfAnotherInterval() {
        Message.Exchange first = roundAheadOfAnother();

        assertThat(answer(first)).containsExactly("u");
        assertThat(pair.coreA.counters().get(Counter.ROUNDS_SKIPPED)).isZero();
    }

    @Test
    void waitingRoundFollowsAnExchangeThatHasTimedOut() {
        roundAheadOfAnother();

        assertThat(TwoCores.asks(pair.coreA.unanswered(pair.now, pair.b))).hasSize(1);
    }

    @Test
    void connectionThatReplacesAnotherOneLeavesARoundWaiting() {
        Message.Exchange first = roundAheadOfAnother();

        assertThat(TwoCores.asks(pair.coreA.linkUp(pair.now, pair.b, true))).isEmpty();
        assertThat(answer(first)).containsExactly("u");
    }

    /** Returns a round in progress, behind which that of the topic "u" waits. */
    private Message.Exchange roundAheadOfAnother() {
        pair.coreA.switchTo(pair.now, "u", Mode.async(Duration.ofSeconds(2)), Scope.LOCAL);
        answerInitialExchange();
        Message.Exchange first = round();
        assertThat(TwoCores.asks(pair.coreA.fired(pair.now, Timer.round(2_000))))
                .isEmpty();
        return first;
    }

    @Test
    void roundsDueWhileDisconnectedBecomeOneExchangeOnReconnect() {
        NodeId peer = pair.b;
        pair.coreA.linkDown(pair.now, peer);
        for (int i = 0; i < 3; i++) {
            pair.now += TwoCores.SECOND;
            assertThat(TwoCores.asks(pair.coreA.fired(pair.now, TwoCores.ROUND)))
                    .isEmpty();
        }
        assertThat(pair.coreA.counters().get(Counter.ROUNDS_SKIPPED)).isZero();
        List<Effect.Ask> asks = TwoCores.asks(pair.coreA.linkUp(pair.now, peer, true));
        assertThat(asks).hasSize(1);
        assertThat(asks.get(0).message().summary()).isNotEqualTo(Summary.NONE);
    }

    @Test
    void topicsOfAllDueIntervalsAreRequestedOnReconnect() {
        pair.coreA.switchTo(pair.now, "u", Mode.async(Duration.ofSeconds(2)), Scope.LOCAL);
        pair.coreA.linkDown(pair.now, pair.b);
        pair.coreA.fired(pair.now, TwoCores.ROUND);
        pair.coreA.fired(pair.now, Timer.round(2_000));
        List<Effect.Ask> asks = TwoCores.asks(pair.coreA.linkUp(pair.now, pair.b, true));
        assertThat(asks).hasSize(1);
        assertThat(topics(asks.get(0).message())).containsExactlyInAnyOrder("t", "u");
    }

    @Test
    void roundTimerStopsWhenItsIntervalHasNoTopics() {
        pair.coreA.close(pair.now, "t");
        pair.coreA.close(pair.now, "u");
        assertThat(pair.coreA.fired(pair.now, TwoCores.ROUND)).isEmpty();
    }

    @Test
    void answerToEqualSummaryCarriesAgreementOfWatchedTopic() {
        for (GossipCore core : List.of(pair.coreA, pair.coreB)) {
            core.receive(pair.now, pair.c, TwoCores.writtenByMany("t", "k", 1));
        }
        pair.coreB.watchAgreement(pair.now, "t", true);
        Answered answered = pair.coreB.answer(pair.now, pair.a, round());
        assertThat(answered.answer().differs()).isFalse();
        assertThat(answered.answer().responses())
                .singleElement()
                .isInstanceOfSatisfying(
                        DigestResponse.Equal.class,
                        equal -> assertThat(equal.topic()).isEqualTo("t"));
        assertThat(answered.effects())
                .filteredOn(Effect.Agreed.class::isInstance)
                .extracting(effect -> ((Effect.Agreed) effect).holding())
                .as("b and a")
                .containsExactly(2);
    }
}
