package io.fluxgossip.protocol.membership;

import static io.fluxgossip.protocol.membership.MembershipFixture.alive;
import static io.fluxgossip.protocol.membership.MembershipFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write counts as safe when these members hold it, so none may be overlooked. */
class QuorumMembersTest {

    private final MembershipFixture node = new MembershipFixture(Detection.probing(), "a", "b");
    private final QuorumMembers members = node.membership.quorumMembers();

    @Test
    void nodeThatIsAloneStillNeedsTheFailedMembersButNotThoseThatHaveLeft() {
        assertThat(members.eligible()).containsExactly(id("a"), id("b"));
        node.receive("a", alive("a").as(MemberStatus.LEFT, id("a")));
        assertThat(members.hasLeft("a")).isTrue();

        node.silence("b");
        node.advance(300_000);

        assertThat(members.eligible()).containsExactly(id("b"));
        assertThat(members.isAlive(id("b"))).isFalse();
        assertThat(members.hasLeft("b")).isFalse();
        assertThat(members.discovery().isFirst()).isFalse();
    }

    @Test
    void runHasEndedOnlyIfItHasLeftOrALaterOneIsPresent() {
        assertThat(node.peers.hasEnded(id("a"))).isFalse();
        assertThat(node.peers.hasEnded(MembershipFixture.SELF)).isFalse();
        assertThat(node.peers.hasEnded(new NodeId("a", 0))).isTrue();
        assertThat(node.peers.hasEnded(new NodeId("self", 0))).isTrue();

        node.receive("a", alive("a").as(MemberStatus.LEFT, id("a")));
        node.silence("b");
        node.advance(300_000);

        assertThat(node.peers.hasEnded(id("a"))).isTrue();
        assertThat(node.peers.hasEnded(id("b"))).isFalse();
    }

    @Test
    void membersThatAPeerCountsAreUnknownUntilTheyConnect() {
        members.discovery().setFirst(false);
        node.membership.onOwnStateDelivered(id("a"));
        node.input(() -> node.membership.merge(id("a"), new PiggybackedUpdates(1, 5, List.of())));
        assertThat(members.discovery().unknownCount()).isEqualTo(2);
        assertThat(members.discovery().hasKnownAll()).isFalse();

        node.input(() -> node.membership.onHello(alive("c")));
        node.input(() -> node.membership.onHello(alive("d")));

        assertThat(members.discovery().unknownCount()).isZero();
        assertThat(members.discovery().hasKnownAll()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"NO_SIZE, 10000", "COUNTED, 1000", "DIALLED, 10000"})
    void newNodeStopsDiscoveringAfterTheTimeForItsEvidence(Evidence evidence, long millis) {
        members.discovery().setFirst(false);
        if (evidence != Evidence.NO_SIZE) {
            List<MemberState> named = evidence == Evidence.DIALLED ? List.of(alive("c")) : List.of();
            node.membership.onOwnStateDelivered(id("a"));
            node.input(() -> node.membership.merge(id("a"), new PiggybackedUpdates(1, 4, named)));
        }

        assertThat(members.discovery().isDiscovering()).isTrue();
        assertThat(members.discovery().discoveryEndMillis() - node.context.nowMillis())
                .isEqualTo(millis);
        node.advance(millis);
        node.input(() -> {});
        assertThat(members.discovery().isDiscovering()).isFalse();
    }

    /** What a new node knows of a member that it has not met. */
    enum Evidence {
        NO_SIZE,
        COUNTED,
        DIALLED
    }

    @Test
    void beginningToLeaveIsAnnouncedAndNoticed() {
        node.input(node.membership::beginToLeave);
        node.receive("a", alive("a").in(MemberState.Phase.LEAVING));

        assertThat(node.stateOf("self").phase()).isEqualTo(MemberState.Phase.LEAVING);
        assertThat(members.isLeaving(id("a"))).isTrue();
        assertThat(members.isLeaving(id("b"))).isFalse();
    }
}
