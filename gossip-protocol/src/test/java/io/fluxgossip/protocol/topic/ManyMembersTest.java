package io.fluxgossip.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.membership.Peers;
import java.util.AbstractList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A node does not visit all members for a topic that all hold, since that makes a simulation take quadratic time. */
class ManyMembersTest {

    private static final NodeId SELF = new NodeId("self", 1);

    private final CountingMembers members = new CountingMembers();

    private static final class CountingMembers extends AbstractList<NodeId> {
        private int reads;

        @Override
        public NodeId get(int index) {
            reads++;
            return new NodeId("n" + (100_000 + index), 1);
        }

        @Override
        public int size() {
            return 100_000;
        }
    }

    @Test
    void holdersVisitNoMemberWhileAllAreUnknown() {
        Peers peers = new Peers(SELF);
        peers.setTo(members);

        new Holders(new CoreContext(NodeConfig.of(SELF), new SplittableRandom(1)), peers, any -> true)
                .onMembersChanged();

        assertThat(members.reads).isZero();
    }

    @Test
    void notOpenRepliesVisitMembersOnlyForATopicThatWasDenied() {
        NodeId asker = new NodeId("n100007", 1);
        NotOpenReplies notOpenReplies = new NotOpenReplies(any -> true);
        notOpenReplies.add(asker, "rooms");

        assertThat(notOpenReplies.possiblyDenied("flags", members)).isEmpty();
        assertThat(members.reads).isZero();
        assertThat(notOpenReplies.possiblyDenied("rooms", members)).containsExactly(asker);
    }
}
