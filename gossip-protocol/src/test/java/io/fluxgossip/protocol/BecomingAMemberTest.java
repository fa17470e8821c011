package io.fluxgossip.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.confirmation.Goal;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.protocol.message.Summary;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a node becomes a member: after a hello on a connection, and not on a report from the seed alone. */
class BecomingAMemberTest {

    private static final long NOW = 1_767_225_600_000L;

    private final MemberState seed = TwoCores.memberState(new NodeId("s", 1));
    private final MemberState other = TwoCores.memberState(new NodeId("o", 1));
    private final GossipCore core = new GossipCore(NodeConfig.of(new NodeId("n", 1)), new SplittableRandom(1));

    @BeforeEach
    void connectToSeed() {
        core.join(NOW, TwoCores.memberState(core.self()));
        core.linkUp(NOW, seed, false);
    }

    /** Receives an exchange from the seed that reports the member as alive. */
    private List<Effect> receiveReportOf(MemberState member) {
        PiggybackedUpdates memberUpdates = new PiggybackedUpdates(1, 2, List.of(member));
        return core.answer(NOW, seed.member(), new Message.Exchange(List.of(), Summary.NONE, memberUpdates))
                .effects();
    }

    private boolean isMember(MemberState node) {
        return core.memberStates().containsValue(node);
    }

    @Test
    void reportedNodeJoinsOnceDialledAndIsSentNoRequest() {
        assertThat(receiveReportOf(other)).contains(new Effect.Connect(other.member(), "o:1"));
        assertThat(isMember(other)).as("on hearsay").isFalse();
        assertThat(TwoCores.asks(core.linkUp(NOW, other, true))).isEmpty();
        assertThat(isMember(other)).isTrue();
    }

    /** Any process that can connect can send a hello under any number of names. */
    @Test
    void helloOnlyMembersAreCappedAndFurtherNodesJoinWithTheirFirstExchange() {
        for (int i = 0; i < 5_000; i++) {
            core.linkUp(NOW, TwoCores.memberState(new NodeId("ghost" + i, 1)), false);
        }
        assertThat(core.memberStates()).hasSizeLessThan(1_100);
        core.linkUp(NOW, other, false);
        assertThat(isMember(other)).isFalse();
        core.answer(NOW, other.member(), new Message.Exchange(List.of(), Summary.NONE, PiggybackedUpdates.NONE));
        assertThat(isMember(other)).isTrue();
    }

    @Test
    void diallingNodeJoinsWithTheStateInItsHello() {
        MemberState guest = new MemberState(
                new NodeId("g", 1), 3, MemberStatus.ALIVE, new NodeId("g", 1), "g:1", Map.of("zone", "b"));
        assertThat(TwoCores.asks(core.linkUp(NOW, guest, false))).isEmpty();
        assertThat(isMember(guest)).isTrue();
        assertThat(receiveReportOf(guest)).noneMatch(Effect.Connect.class::isInstance);
    }

    @Test
    void memberReportedInAnAnswerIsDialled() {
        PiggybackedUpdates memberUpdates = new PiggybackedUpdates(1, 2, List.of(other));
        assertThat(core.receive(NOW, seed.member(), new Message.Answer(List.of(), false, memberUpdates)))
                .contains(new Effect.Connect(other.member(), "o:1"));
    }

    @Test
    void unreachableReportedNodeDoesNotJoin() {
        receiveReportOf(other);
        core.unreachable(NOW, other.member());
        assertThat(isMember(other)).isFalse();
    }

    @Test
    void restartedNodeJoinsInsteadOfItsReportedEarlierRun() {
        receiveReportOf(other);
        MemberState next = TwoCores.memberState(new NodeId("o", 2));
        core.linkUp(NOW, next, true);
        assertThat(isMember(other)).isFalse();
        assertThat(isMember(next)).isTrue();
    }

    @Test
    void dialledSeedIsAskedForItsMembers() {
        List<Effect.Ask> asks = TwoCores.asks(core.linkUp(NOW, TwoCores.memberState(new NodeId("second", 1)), true));
        assertThat(asks).hasSize(1);
    }

    /** The peer does not send its clock again for a minute. */
    @Test
    void clockInTheAnswerToATopicExchangeIsUsed() {
        Message.Answer answer = new Message.Answer(List.of(), false, List.of(), PiggybackedUpdates.NONE, NOW + 90_000);
        core.await(NOW, 1, Goal.readiness(Rights.MODES, 0));
        core.receive(NOW, seed.member(), answer);
        assertThat(core.clockAheadMillis()).isEqualTo(-90_000);
    }
}
