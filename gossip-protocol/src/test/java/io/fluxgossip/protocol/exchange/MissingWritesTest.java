package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.Announce.Purpose;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The transitions of a missing write, seen by the requests that a core sends to its three peers. */
class MissingWritesTest {

    private static final String TOPIC = "t";
    private static final NodeId SELF = new NodeId("self", 1);
    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);
    private static final NodeId C = new NodeId("c", 1);
    private static final NodeId X = new NodeId("x", 1);
    private static final NodeId Y = new NodeId("y", 1);
    private static final long START = TwoCores.NOW;

    /** The time for which a push is awaited after its announcement. */
    private static final long PUSH_MILLIS = NodeConfig.ANNOUNCE_AFTER.toMillis();

    /** The usual time for an answer. */
    private static final long USUAL_MILLIS = 100;

    private record Asked(long millis, NodeId peer, List<DigestRequest> requests) {}

    private record Due(long millis, Timer timer) {}

    private final GossipCore core = new GossipCore(NodeConfig.of(SELF), new SplittableRandom(1));
    private final PriorityQueue<Due> timers = new PriorityQueue<>(Comparator.comparingLong(Due::millis));
    private final List<Asked> asked = new ArrayList<>();
    private final List<Effect> otherEffects = new ArrayList<>();

    /** The peers that answer each request at once, and without entries. */
    private final Set<NodeId> unhelpful = new HashSet<>(Set.of(A, B, C));

    private long now = START;

    @BeforeEach
    void connect() {
        Mode mode = Mode.sync().repairEvery(Duration.ofHours(1));
        for (String name : List.of(TOPIC, "u")) {
            TopicConfig config = TopicConfig.of(name).withMode(mode).withDissemination(Dissemination.tree());
            core.open(now, config, Replica.empty(config, SELF));
        }
        core.setMembers(now, LiveView.of(List.of(A, B, C, SELF)));
        List.of(A, B, C).forEach(peer -> perform(core.linkUp(now, TwoCores.memberState(peer), true)));
        // A first answer shows how long answers take.
        unhelpful.clear();
        offer(A, "u", A, 1);
        answer(A, new DigestResponse.Lacking("u", Delta.of(TwoCores.segment(A, 0, 1, "k")), false, Digest.EMPTY));
        asked.clear();
    }

    private void perform(List<Effect> effects) {
        for (Effect effect : effects) {
            switch (effect) {
                case Effect.Arm(Timer timer, long delayMillis)
                when timer.kind() == Timer.Kind.MISSING_UPDATES -> timers.add(new Due(now + delayMillis, timer));
                case Effect.Ask ask -> {
                    asked.add(new Asked(now - START, ask.peer(), ask.message().requests()));
                    if (unhelpful.contains(ask.peer())) {
                        answer(ask.peer());
                    }
                }
                case Effect.Send send -> {
                    otherEffects.add(effect);
                    perform(core.ready(now, send.peer()));
                }
                default -> otherEffects.add(effect);
            }
        }
    }

    private void advance(long millis) {
        long end = now + millis;
        while (!timers.isEmpty() && timers.element().millis <= end) {
            Due next = timers.remove();
            now = next.millis;
            perform(core.fired(now, next.timer));
        }
        now = end;
    }

    private void receive(NodeId peer, Message.News message) {
        perform(core.receive(now, peer, message));
    }

    private void answer(NodeId peer, DigestResponse... responses) {
        receive(peer, new Message.Answer(List.of(responses)));
    }

    private static DigestResponse entries(Segment segment, boolean hasMore) {
        return new DigestResponse.Lacking(TOPIC, Delta.of(segment), hasMore, Digest.EMPTY);
    }

    private static Segment segment(long after, long upTo) {
        return TwoCores.segment(X, after, upTo, "k" + upTo);
    }

    /** The peer shows that it holds a history and has no push of it left. */
    private void offer(NodeId peer, String topic, NodeId origin, long upTo) {
        receive(peer, new Message.Announce(topic, Digest.of(origin, upTo), 0, Purpose.OFFER));
    }

    private void offer(NodeId peer, long upTo) {
        offer(peer, TOPIC, X, upTo);
    }

    private void announce(NodeId peer, long upTo) {
        receive(peer, new Message.Announce(TOPIC, Digest.of(X, upTo), 1));
    }

    private static Asked fragment(long millis, NodeId peer, long known) {
        return new Asked(millis, peer, List.of(new DigestRequest.Fragment(TOPIC, Digest.of(X, known))));
    }

    private static Asked graft(long millis, NodeId peer) {
        return new Asked(millis, peer, List.of(new DigestRequest.Graft(TOPIC, Digest.of(X, 0))));
    }

    private void assertEndsAfter(Asked... expected) {
        advance(60_000);
        assertThat(asked).containsExactly(expected);
        assertThat(timers).isEmpty();
    }

    // AWAITING_PUSH

    @Test
    void announcedWriteThatArrivesInTimeIsNotRequested() {
        announce(A, 9);
        advance(PUSH_MILLIS - 1);
        receive(B, TwoCores.push(TOPIC, segment(0, 9)));

        assertEndsAfter();
    }

    @Test
    void overduePushIsRequestedFromTheFirstAnnouncerWhichIsGrafted() {
        announce(A, 9);
        announce(B, 9);
        advance(PUSH_MILLIS);
        answer(A, entries(segment(0, 9), false));

        assertEndsAfter(graft(PUSH_MILLIS, A));
    }

    @Test
    void historyThatOnlyTrailsItsAnnouncementsIsNeverRequested() {
        for (long upTo = 1; upTo <= 50; upTo++) {
            announce(A, upTo + 1);
            receive(B, TwoCores.push(TOPIC, segment(upTo - 1, upTo)));
            advance(PUSH_MILLIS / 4);
        }
        receive(B, TwoCores.push(TOPIC, segment(50, 51)));

        assertEndsAfter();
    }

    @Test
    void gapEndsTheWaitForAnAnnouncedPush() {
        announce(A, 9);
        offer(B, 9);

        assertThat(asked).containsExactly(fragment(0, B, 0));
    }

    @Test
    void writeBehindThePushesOfABusyLineIsQueriedAndRequestedWhenThoseHaveEnded() {
        perform(core.receiving(now, A));
        receive(A, TwoCores.push(TOPIC, segment(0, 3)));
        offer(B, 9);
        for (int part = 0; part < 10; part++) {
            advance(USUAL_MILLIS);
            perform(core.receiving(now, A));
        }
        assertThat(asked).isEmpty();
        assertThat(otherEffects)
                .contains(new Effect.Send(A, new Message.Announce(TOPIC, Digest.of(X, 3), 0, Purpose.QUERY)));

        offer(A, 9);

        assertThat(asked).containsExactly(fragment(10 * USUAL_MILLIS, A, 3));
    }

    // DUE

    @Test
    void gapIsRequestedAtOnceFromTheLocalWatermark() {
        receive(A, TwoCores.push(TOPIC, segment(0, 3)));
        receive(A, TwoCores.push(TOPIC, segment(8, 9)));
        answer(A, entries(segment(3, 8), false));

        assertEndsAfter(fragment(0, A, 3));
    }

    @Test
    void gapsThatWaitForABusyPeerAreCombinedIntoOneRequestForEachTopic() {
        offer(A, "u", C, 1);
        offer(A, "u", Y, 9);
        offer(A, TOPIC, X, 9);
        offer(A, "u", X, 9);
        offer(A, TOPIC, X, 7);
        answer(A);

        Digest both = new Digest(new TreeMap<>(Map.of(X, 0L, Y, 0L)));
        assertThat(asked.get(1).requests)
                .containsExactly(
                        new DigestRequest.Fragment(TOPIC, Digest.of(X, 0)), new DigestRequest.Fragment("u", both));
    }

    @Test
    void gapThatIsFilledWhileItWaitsForABusyPeerIsNotRequested() {
        offer(A, "u", Y, 1);
        offer(A, 9);
        receive(B, TwoCores.push(TOPIC, segment(0, 9)));
        answer(A);

        assertThat(asked).hasSize(1);
    }

    // REQUESTED

    @Test
    void reportsDuringARequestCauseNoFurtherOne() {
        offer(A, 9);
        offer(A, 9);
        offer(B, 12);
        answer(A, entries(segment(0, 12), false));

        assertEndsAfter(fragment(0, A, 0));
    }

    @Test
    void gapThatHasGrownDuringARequestIsRequestedAfterTheAnswer() {
        offer(A, 9);
        offer(A, 12);
        answer(A, entries(segment(0, 9), false));

        assertThat(asked).containsExactly(fragment(0, A, 0), fragment(0, A, 9));
    }

    @Test
    void holderWhoseWritesHaveAllArrivedIsNotAskedForThoseOfAnother() {
        offer(A, 5);
        offer(B, 9);
        answer(A, entries(segment(0, 5), false));

        assertThat(asked).containsExactly(fragment(0, A, 0), fragment(0, B, 5));
    }

    @Test
    void nextHolderIsAskedAtOnceIfAnAnswerDoesNotHelp() {
        offer(A, 9);
        offer(B, 9);
        answer(A);

        assertThat(asked).containsExactly(fragment(0, A, 0), fragment(0, B, 0));
    }

    @Test
    void anotherPeerStandsInForAHolderThatDoesNotAnswer() {
        offer(A, 9);
        advance(USUAL_MILLIS);

        assertThat(asked).hasSize(2);
        NodeId standIn = asked.get(1).peer;
        answer(standIn, entries(segment(0, 9), false));
        assertThat(standIn).isNotEqualTo(A);
        assertEndsAfter(fragment(0, A, 0), fragment(USUAL_MILLIS, standIn, 0));
    }

    @Test
    void standInsThatDoNotHelpAreAskedAsRarelyAsAHolder() {
        unhelpful.addAll(List.of(B, C));
        offer(A, 9);
        advance(60_000);

        assertThat(asked)
                .extracting(request -> request.millis / USUAL_MILLIS)
                .containsExactly(0L, 1L, 2L, 3L, 4L, 6L, 10L, 18L, 26L, 34L, 42L, 50L);
    }

    @Test
    void holderIsAskedOnceMoreIfStandInsHaveUsedUpTheRequests() {
        unhelpful.addAll(List.of(B, C));
        offer(A, 9);
        advance(6_000);
        assertThat(asked).hasSize(MissingWrites.MAX_REQUESTS);
        asked.clear();

        unhelpful.add(A);
        answer(A);

        assertEndsAfter(fragment(6_000, A, 0));
    }

    @Test
    void requestsThatDoNotHelpBecomeRarerAndEndAlthoughTheGapIsReportedAgain() {
        unhelpful.add(A);
        for (int report = 0; report < 20; report++) {
            offer(A, 9);
            advance(USUAL_MILLIS);
        }
        advance(60_000);

        assertThat(asked)
                .extracting(request -> request.millis / USUAL_MILLIS)
                .containsExactly(0L, 1L, 2L, 3L, 4L, 6L, 10L, 18L, 26L, 34L, 42L, 50L);
        assertThat(timers).isEmpty();
        offer(A, 9);
        assertThat(asked).as("after the end").hasSize(MissingWrites.MAX_REQUESTS + 1);
    }

    /** The holder has withdrawn its write after a fault of its clock, and on a lossy network answers are often late. */
    @Test
    void writeThatNoPeerHoldsIsGivenUpAlthoughAllAnswersAreLate() {
        offer(A, 9);
        int answered = 0;
        for (int step = 0; step < 100; step++) {
            advance(10_000);
            for (int end = asked.size(); answered < end; answered++) {
                answer(asked.get(answered).peer);
            }
        }
        advance(60_000);

        assertThat(asked).hasSize(MissingWrites.MAX_REQUESTS);
        assertThat(timers).isEmpty();
    }

    @Test
    void rowEndsWhenItsOnlyHolderHasDeparted() {
        unhelpful.add(A);
        offer(A, 9);
        perform(core.linkDown(now, A));
        perform(core.setMembers(now, LiveView.of(List.of(B, C, SELF))));
        asked.clear();

        assertEndsAfter();
    }

    // STREAMING

    @Test
    void gapWaitsForAStreamThatAdvancesAndIsRequestedWhenThatStalls() {
        offer(A, 9);
        offer(B, 9);
        answer(A, entries(segment(0, 1), /* hasMore= */ true));
        for (long upTo = 2; upTo <= 6; upTo++) {
            advance(USUAL_MILLIS - 1);
            receive(A, new Message.State(TOPIC, Delta.of(segment(upTo - 1, upTo)), Delta.EMPTY, /* last= */ false));
        }
        assertThat(asked).hasSize(1);

        advance(2 * USUAL_MILLIS);

        assertThat(asked.get(1).peer).isEqualTo(B);
        assertThat(asked.get(1).requests).isEqualTo(fragment(0, B, 6).requests);
    }
}
