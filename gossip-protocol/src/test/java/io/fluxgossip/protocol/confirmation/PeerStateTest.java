package io.fluxgossip.protocol.confirmation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.message.AgreementView;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.store.StateSum;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Only some kinds of response show what a peer holds. */
class PeerStateTest {

    private static final SketchKey KEY = new SketchKey(1, 1);
    private static final String TOPIC = TwoCores.TOPIC;

    private final TwoCores cores = new TwoCores();
    private final long written =
            cores.writeAtA("k", "v").delta().segments().get(0).upTo();
    private final DigestRequest request =
            new DigestRequest.Compare(TOPIC, cores.coreA.replica(TOPIC).fingerprint(), true, AgreementView.NONE);

    private Map<String, PeerState> stateOf(DigestResponse... responses) {
        return PeerState.byTopic(1, List.of(request), new Message.Answer(List.of(responses)), TopicState.READY);
    }

    @Test
    void differsResponseYieldsThePeersDigest() {
        Digest digest = Digest.of(cores.a, written);
        assertThat(stateOf(new DigestResponse.Differs(TOPIC, digest, 0)))
                .containsExactly(Map.entry(
                        TOPIC, new PeerState(1, request, digest, StateSum.WITHHELD, null, false, TopicState.READY)));
    }

    @Test
    void equalOrMissingResponseMeansPeerHoldsTheComparedState() {
        Map<String, PeerState> same =
                Map.of(TOPIC, new PeerState(1, request, null, null, null, false, TopicState.READY));
        assertThat(stateOf()).isEqualTo(same);
        assertThat(stateOf(new DigestResponse.Equal(TOPIC, 1, AgreementView.NONE)))
                .isEqualTo(same);
    }

    /** Otherwise a node could leave with entries that this peer lacks. */
    @Test
    void divergedResponseProvesNothing() {
        PeerState state = Objects.requireNonNull(
                stateOf(new DigestResponse.Diverged(TOPIC, 1)).get(TOPIC));
        assertThat(state.isDiverged()).isTrue();
        assertThat(state.isProvenBy(cores.coreA.replica(TOPIC))).isFalse();
    }

    @Test
    void responseWithoutDigestLeavesTheTopicUnresolved() {
        assertThat(List.of(
                        new DigestResponse.Lacking(TOPIC, Delta.EMPTY, true, Digest.EMPTY),
                        new DigestResponse.Found(TOPIC, Delta.EMPTY, false),
                        new DigestResponse.Sketched(TOPIC, KEY, 1, List.of(), 0),
                        new DigestResponse.Listed(TOPIC, KEY, new TreeMap<>(), 0),
                        new DigestResponse.Forgot(TOPIC)))
                .allSatisfy(response -> assertThat(stateOf(response)).isEmpty());
    }

    @Test
    void differingPeerAnswersWithItsDigest() {
        Message.Exchange exchange = new Message.Exchange(List.of(request), Summary.NONE, PiggybackedUpdates.NONE);
        Message.Answer answer =
                cores.coreB.answer(TwoCores.NOW, cores.a, exchange).answer();
        assertThat(PeerState.byTopic(1, List.of(request), answer, TopicState.READY))
                .containsExactly(Map.entry(
                        TOPIC, new PeerState(1, request, Digest.EMPTY, StateSum.of(0), null, false, TopicState.READY)));
    }
}
