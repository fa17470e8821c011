package io.fluxgossip.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A topic is fetched from one peer at a time, and no peer can keep it from being fetched elsewhere. */
class FetchFromOnePeerTest {

    private static final NodeId C = new NodeId("c", 1);

    private final TwoCores cores = new TwoCores();

    private static Message.Answer aheadAnswer(NodeId peer) {
        Digest ahead = Digest.of(peer, 100);
        return new Message.Answer(List.of(new DigestResponse.Differs(TwoCores.TOPIC, ahead, 0)));
    }

    /** Receives answers from a and c that are both ahead, and returns the requests caused by the answer of c. */
    private List<Effect.Ask> receiveAheadFromBothPeers() {
        GossipCore core = cores.coreB;
        core.setMembers(TwoCores.NOW, LiveView.of(List.of(cores.a, cores.b, C)));
        core.linkUp(TwoCores.NOW, C, true);
        core.receive(TwoCores.NOW, cores.a, aheadAnswer(cores.a));
        return TwoCores.asks(core.receive(TwoCores.NOW, C, aheadAnswer(cores.a)));
    }

    private static List<NodeId> askedPeers(List<Effect> effects) {
        return TwoCores.asks(effects).stream().map(Effect.Ask::peer).toList();
    }

    @Test
    void anotherPeerIsAskedWhenTheFirstHasAnswered() {
        assertThat(receiveAheadFromBothPeers()).isEmpty();
        assertThat(askedPeers(cores.coreB.receive(TwoCores.NOW, cores.a, new Message.Answer(List.of()))))
                .containsExactly(C);
    }

    @Test
    void anotherPeerIsAskedWhenTheFirstDoesNotAnswer() {
        receiveAheadFromBothPeers();
        assertThat(askedPeers(cores.coreB.unanswered(TwoCores.NOW, cores.a))).contains(C);
    }

    @Test
    void anotherPeerIsAskedWhenTheFirstDisconnects() {
        receiveAheadFromBothPeers();
        assertThat(askedPeers(cores.coreB.linkDown(TwoCores.NOW, cores.a))).contains(C);
    }

    @Test
    void emptyStreamPieceEndsTheStreamAndTopicIsRetried() {
        DigestResponse more = new DigestResponse.Lacking(TwoCores.TOPIC, Delta.EMPTY, true, Digest.EMPTY);
        List<Effect> effects = cores.receiveAtB(new Message.Answer(List.of(more)));
        assertThat(effects).anyMatch(Effect.Stream.class::isInstance);
        assertThat(cores.coreB.counters().get(Counter.STREAMS_STARTED)).isOne();
        Message.State nothing = new Message.State(TwoCores.TOPIC, Delta.EMPTY, Delta.EMPTY, false);
        List<Effect> broken = cores.receiveAtB(nothing);
        assertThat(cores.coreB.wants(cores.a, new Message.StateRequest(TwoCores.TOPIC, Digest.EMPTY)))
                .isFalse();
        Effect.Arm retry = TwoCores.armed(broken, Timer.Kind.RETRY);
        assertThat(askedPeers(cores.coreB.fired(TwoCores.NOW + retry.delayMillis(), retry.timer())))
                .containsExactly(cores.a);
    }
}
