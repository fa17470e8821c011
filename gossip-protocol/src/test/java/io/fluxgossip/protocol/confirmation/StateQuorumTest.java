package io.fluxgossip.protocol.confirmation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.ConnectedCores;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.store.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The transitions of a quorum about a whole state: joining, collecting and asking. */
class StateQuorumTest {

    private final ConnectedCores cores = new ConnectedCores(12);

    /** The members in the order in which they are chosen as collectors. */
    private final List<NodeId> ranked = cores.ids().stream()
            .sorted(Comparator.<NodeId>comparingLong(
                            id -> Hashing.hash(Hashing.hash(ConnectedCores.TOPIC), Hashing.hash(id)))
                    .reversed())
            .toList();

    private final NodeId self = ranked.get(11);

    private static Goal goal(Quorum quorum) {
        return Goal.state(ConnectedCores.TOPIC, InquiryDirection.MEMBER_HOLDS_OURS, quorum, null);
    }

    private List<NodeId> askedBy(NodeId node) {
        return cores.sentBy(node, Message.ReceiptRequest.class).stream()
                .map(ConnectedCores.Sent::to)
                .distinct()
                .toList();
    }

    @Test
    void nodeThatIsJoiningWaitsUntilItKnowsTheMembers() {
        GossipCore core = new GossipCore(NodeConfig.of(self), new SplittableRandom(1));
        TopicConfig topic = TopicConfig.of(ConnectedCores.TOPIC);
        core.open(TwoCores.NOW, topic, Replica.empty(topic, self));
        core.join(TwoCores.NOW, MemberState.joining(self, "self:1", Map.of()));

        assertThat(core.await(TwoCores.NOW, 1, goal(Quorum.ALL))).noneMatch(Effect.Progress.class::isInstance);
        assertThat(core.joined(TwoCores.NOW, /* isFirst= */ true))
                .anyMatch(effect -> effect instanceof Effect.Progress progress && progress.status() == WaitStatus.MET);
    }

    @Test
    void smallQuorumAsksFewMembersItself() {
        assertThat(cores.isMet(cores.await(self, goal(Quorum.of(2))))).isTrue();
        assertThat(askedBy(self)).hasSizeBetween(1, 3);
        assertThat(askedBy(ranked.get(0))).isEmpty();
    }

    @Test
    void largeQuorumAsksOnlyTheCollector() {
        assertThat(cores.isMet(cores.await(self, goal(Quorum.ALL)))).isTrue();
        assertThat(askedBy(self)).containsExactly(ranked.get(0));
    }

    @Test
    void bestCollectorAsksAllMembersItself() {
        assertThat(cores.isMet(cores.await(ranked.get(0), goal(Quorum.ALL)))).isTrue();
        assertThat(askedBy(ranked.get(0))).hasSize(11);
    }

    @Test
    void memberThatTheCollectorDoesNotReachIsAskedDirectly() {
        NodeId distant = ranked.get(5);
        cores.hold(sent -> sent.to().equals(distant) && (!sent.from().equals(self) || isForwarded(sent)));
        long call = cores.await(self, goal(Quorum.ALL));
        assertThat(cores.isMet(call)).isFalse();

        cores.advance(2_000);

        assertThat(cores.isMet(call)).isTrue();
        assertThat(askedBy(self)).containsExactly(ranked.get(0), distant);
    }

    private static boolean isForwarded(ConnectedCores.Sent sent) {
        return sent.message() instanceof Message.ReceiptRequest request
                && !request.origin().equals(sent.from());
    }

    @Test
    void silentCollectorIsReplacedByTheNextOne() {
        cores.hold(sent -> sent.to().equals(ranked.get(0)));
        long call = cores.await(self, goal(Quorum.of(11)));
        assertThat(cores.isMet(call)).isFalse();

        cores.advance(6_000);

        assertThat(cores.isMet(call)).isTrue();
        assertThat(askedBy(ranked.get(1))).hasSize(11);
    }

    @Test
    void memberThatDepartsNoLongerCounts() {
        cores.hold(sent -> sent.to().equals(ranked.get(0)));
        long call = cores.await(self, goal(Quorum.ALL));
        cores.advance(10_000);
        assertThat(cores.isMet(call)).isFalse();

        cores.setMembers(ranked.subList(1, 12));

        assertThat(cores.isMet(call)).isTrue();
    }

    @Test
    void memberWithoutTheTopicCountsForAllButNotForHolders() {
        cores.close(ranked.get(5));

        assertThat(cores.isMet(cores.await(self, goal(Quorum.HOLDERS)))).isTrue();
        assertThat(cores.isMet(cores.await(self, goal(Quorum.ALL)))).isFalse();
    }
}
