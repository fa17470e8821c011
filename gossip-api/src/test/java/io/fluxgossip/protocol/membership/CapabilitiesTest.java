package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.Capabilities;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a node concludes about the capabilities of members, from their announcements or from their answers. */
class CapabilitiesTest {

    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);

    private final KnownNodes nodes = new KnownNodes(new NodeId("self", 1));

    private static MemberState silent(NodeId member) {
        return MemberState.of(member, "", Map.of());
    }

    private void merge(MemberState claim) {
        nodes.table().learnCapabilities(claim);
        nodes.table().merge(claim, 0);
    }

    @Test
    void memberHasWhatItAnnounces() {
        merge(silent(A).announcing(Capabilities.COMPARES_KEYS));

        assertThat(nodes.capabilitiesOf(A).comparesKeys()).isTrue();
        assertThat(nodes.capabilitiesOf(A).relays()).isFalse();
    }

    @Test
    void capabilitiesSurviveReportsThatABaselineHasForwardedInAnyOrder() {
        merge(silent(A).announcing(Capabilities.COMPARES_KEYS));
        merge(silent(A).tagged(Map.of("zone", "1")));
        merge(silent(B).tagged(Map.of("zone", "1")));
        merge(silent(B).announcing(Capabilities.COMPARES_KEYS));

        assertThat(List.of(nodes.capabilitiesOf(A), nodes.capabilitiesOf(B)))
                .containsOnly(new Capabilities(Capabilities.COMPARES_KEYS));
    }

    @Test
    void restartedMemberDoesNotInheritCapabilities() {
        NodeId restarted = new NodeId("a", 2);
        merge(silent(A).announcing(Capabilities.COMPARES_KEYS));
        merge(silent(restarted));

        assertThat(nodes.capabilitiesOf(restarted).relays()).isTrue();
    }

    @Test
    void baselineThatAnswersInsteadOfRelayingIsAnOlderOne() {
        merge(silent(A));
        merge(silent(B));

        nodes.legacyPeers().onReceiptAnswer(A, B, new Message.ReceiptAnswer(1, Receipt.BEHIND, 0));

        assertThat(nodes.capabilitiesOf(A).relays()).isFalse();
        assertThat(nodes.capabilitiesOf(B).relays()).isTrue();
    }

    @Test
    void allMembersHaveACapabilityWhenTheLastOneWithoutItHasLeft() {
        merge(silent(A).announcing(Capabilities.OWN.bits()));
        merge(silent(B));
        nodes.legacyPeers().onReceiptAnswer(B, B, new Message.ReceiptAnswer(1, Receipt.HELD, 0));
        assertThat(nodes.allMembers(Capabilities::comparesKeys)).isFalse();

        merge(silent(B).as(MemberStatus.LEFT, B));

        assertThat(nodes.allMembers(Capabilities::comparesKeys)).isTrue();
    }
}
