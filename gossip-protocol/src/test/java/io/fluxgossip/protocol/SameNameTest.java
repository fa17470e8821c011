package io.fluxgossip.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.protocol.message.Summary;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A node that restarts with an earlier clock has a lower generation than its previous run. It replaces that run once
 * the run has failed, but does not replace a running node of the same name.
 */
class SameNameTest {

    private static final long NOW = TwoCores.NOW;

    private final MemberState peer = TwoCores.memberState(new NodeId("p", 1));
    private final MemberState before = TwoCores.memberState(new NodeId("n", 50));
    private final GossipCore core = new GossipCore(NodeConfig.of(new NodeId("n", 7)), new SplittableRandom(1));

    @BeforeEach
    void connectToPeer() {
        core.join(NOW, TwoCores.memberState(core.self()));
        core.linkUp(NOW, peer, false);
    }

    private List<Effect> receiveReportOf(MemberState member) {
        PiggybackedUpdates memberUpdates = new PiggybackedUpdates(1, 2, List.of(member));
        return core.answer(NOW, peer.member(), new Message.Exchange(List.of(), Summary.NONE, memberUpdates))
                .effects();
    }

    private MemberState self() {
        return Objects.requireNonNull(core.memberState());
    }

    @Test
    void nodeSupersedesFailedRunWithHigherGeneration() {
        MemberState gone = before.as(MemberStatus.FAILED, peer.member());
        assertThat(self().supersedes(gone)).isFalse();
        receiveReportOf(gone);
        assertThat(self().member()).isEqualTo(core.self());
        assertThat(self().supersedes(gone)).isTrue();
    }

    @Test
    void runningNodeOfTheSameNameWithHigherGenerationIsNotSuperseded() {
        assertThat(receiveReportOf(before)).anyMatch(Effect.Refused.class::isInstance);
        assertThat(before.supersedes(self())).isTrue();
    }

    @Test
    void reportAboutLowerGenerationLeavesOwnStateUnchanged() {
        MemberState first = self();
        receiveReportOf(TwoCores.memberState(new NodeId("n", 3)).as(MemberStatus.FAILED, peer.member()));
        assertThat(self()).isEqualTo(first);
    }

    @Test
    void higherGenerationWinsBetweenStatesOfEqualRank() {
        MemberState risen = TwoCores.memberState(core.self()).refuting(before);
        NodeId next = new NodeId("n", risen.member().generation() + risen.incarnation());
        assertThat(TwoCores.memberState(next).supersedes(risen)).isTrue();
        assertThat(risen.supersedes(TwoCores.memberState(next))).isFalse();
    }
}
