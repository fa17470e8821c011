package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.exchange.PeerSync.Phase;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.sketch.IncomingDigestSketch;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The phases of the conversation with a peer, its timeouts, and the order of its requests. */
class PeerSyncTest {

    private static final long SECOND = 1_000;
    private static final NodeId SELF = Conversations.SELF;
    private static final NodeId PEER = Conversations.PEER;
    private static final SketchKey KEY = new SketchKey(1, 2);
    private static final DigestRequest A = new DigestRequest.Fragment("a", Digest.EMPTY);
    private static final DigestRequest B = new DigestRequest.Fragment("b", Digest.EMPTY);

    private final Conversations conversations = new Conversations();
    private final CoreContext context = conversations.context;
    private final PeerSync sync = conversations.syncs.with(PEER);

    /** Starts an exchange, and returns its timeout. */
    private long send() {
        context.takeEffects();
        assertThat(sync.tryRequest(List.of(A))).isTrue();
        return TwoCores.asks(context.takeEffects()).get(0).timeoutMillis();
    }

    private void answerAfter(long millis) {
        conversations.pass(millis);
        sync.onAnswer();
    }

    @Test
    void exchangeWithSketchLastsUntilSketchEnds() {
        sync.onConnected();
        send();
        sync.onAnswer();

        DigestResponse.Sketched sketched = new DigestResponse.Sketched("t", KEY, 1, List.of(), 0);
        sync.streams()
                .beginSketch(
                        "t", new IncomingDigestSketch(false, sketched, Replica.empty(TopicConfig.of("t"), SELF), 10));
        conversations.pass(2);

        assertThat(sync.phase()).isEqualTo(Phase.RECEIVING_SKETCHES);
        assertThat(sync.isAwaitingAnswer()).isTrue();
        assertThat(sync.roundTripMillis()).as("the time since the request").isEqualTo(2);
        sync.streams().endSketch("t", List.of());
        assertThat(sync.isQuiet()).isTrue();
    }

    @Test
    void sentRequestsAreCopied() {
        sync.onConnected();
        List<DigestRequest> requests = new ArrayList<>(List.of(A));
        sync.tryRequest(requests);

        requests.add(B);

        assertThat(sync.requests()).containsExactly(A);
    }

    @Test
    void newExchangeReplacesRequestsOfUnansweredOne() {
        sync.onConnected();
        sync.tryRequest(List.of(A));
        assertThat(sync.tryRequest(List.of(B))).as("one exchange at a time").isFalse();
        sync.onTimeout();

        sync.tryRequest(List.of(B));

        assertThat(sync.requests()).containsExactly(B);
    }

    @Test
    void timeoutIsFourTimesLastRoundTripWithinBounds() {
        sync.onConnected();
        send();

        answerAfter(3 * SECOND);
        assertThat(send()).isEqualTo(12 * SECOND);
        answerAfter(1);
        assertThat(send()).isEqualTo(PeerSync.MIN_TIMEOUT_MILLIS);
        answerAfter(60 * SECOND);
        assertThat(send()).isEqualTo(PeerSync.MAX_TIMEOUT_MILLIS);
    }

    @Test
    void timeoutDoublesUntilPeerAnswers() {
        sync.onConnected();
        List<Long> timeouts = new ArrayList<>();

        for (int i = 0; i < 5; i++) {
            timeouts.add(send());
            sync.onTimeout();
        }

        assertThat(timeouts).containsExactly(2 * SECOND, 4 * SECOND, 8 * SECOND, 16 * SECOND, 16 * SECOND);
        send();
        answerAfter(1);
        assertThat(send()).isEqualTo(2 * SECOND);
    }

    @Test
    void roundsWaitForConnectionOncePerInterval() {
        sync.addRound(SECOND);
        sync.addRound(60 * SECOND);
        sync.addRound(SECOND);

        assertThat(sync.waitingRounds()).containsExactly(SECOND, 60 * SECOND);
        assertThat(sync.isQuiet()).isFalse();
        sync.onConnected();
        assertThat(sync.isQuiet()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "true, 5000, 1000, 100, false",
        "true, 5000, 1000, 101, true",
        "true, 5000, 1001, 1, true",
        "true, 5000, 200, 20, false",
        "true, 5000, 200, 21, true",
        "false, 0, 1000, 100, false",
        "false, 0, 1000, 101, true",
        "false, 0, 60000, 1, true",
        "false, 1000, 1000, 1, true"
    })
    void onlyAShortProbeOrFirstExchangeReplacesAFrequentRound(
            boolean isProbe, long connectedMillis, long intervalMillis, long runningMillis, boolean waits) {
        sync.onConnected();
        conversations.pass(sync.link().openedMillis() + connectedMillis - context.nowMillis());
        if (isProbe) {
            sync.probe();
        } else {
            send();
        }
        conversations.pass(runningMillis);

        assertThat(sync.addRound(intervalMillis)).isEqualTo(waits);
        assertThat(sync.waitingRounds().contains(intervalMillis)).isEqualTo(waits);
    }

    @Test
    void probeWaitsForConnection() {
        sync.probe();
        assertThat(sync.isQuiet()).isFalse();

        sync.onConnected();

        assertThat(sync.isProbeWaiting()).isFalse();
        assertThat(sync.isQuiet()).isTrue();
    }

    @Test
    void followUpsAreSentBeforeRepairsGapsAndDueTopics() {
        conversations.peers.setTo(List.of(PEER));
        sync.onConnected();
        sync.waiting().dueTopics().add("t");
        conversations.syncs.pullMissing(PEER, conversations.open("t"), PEER, 5);
        sync.divergences().of("t").queueRequests("t", KEY, List.of(new HashedVersion(1, 1)), List.of());

        sync.sendAfterMessage(List.of(A));
        for (int i = 0; i < 4; i++) {
            sync.onAnswer();
            sync.sendAfterMessage(List.of());
        }

        assertThat(TwoCores.requests(context.takeEffects()))
                .extracting(request -> request.getClass().getSimpleName())
                .containsExactly("Fragment", "Writes", "Fragment", "Compare");
    }
}
