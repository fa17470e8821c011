package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.protocol.context.Effect;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The periodic membership round: which members a node contacts, and when it forgets failed ones. */
class MemberRoundsTest {

    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;

    private final MembershipFixture node = new MembershipFixture(
            Detection.probing().withForgetAfter(Duration.ofMinutes(10)), "a", "b", "c", "d", "e", "f");

    /** Marks the member as failed, with this node as the one that detected the failure. */
    private void fail(String name) {
        node.silence(name);
        node.receive("b", MembershipFixture.alive(name).as(MemberStatus.FAILED, MembershipFixture.SELF));
        assertThat(node.statusOf(name)).isEqualTo(MemberStatus.FAILED);
    }

    @Test
    void roundContactsOneMemberUnlessAnExchangeWasSentSinceTheLast() {
        MembershipFixture busy =
                new MembershipFixture(Detection.probing().every(Duration.ofMillis(900)), "a", "b", "c", "d", "e", "f");
        busy.advance(54 * SECOND);
        assertThat(busy.contacted).hasSizeBetween(55, 65).contains("a", "b", "c", "d", "e", "f");
        busy.contacted.clear();
        for (int i = 0; i < 120; i++) {
            busy.input(() -> busy.membership.onRequestSent(MembershipFixture.id("a")));
            busy.input(() -> busy.membership.onMessageFrom(MembershipFixture.id("a")));
            busy.advance(SECOND / 2);
        }
        assertThat(busy.contacted).isEmpty();
    }

    @Test
    void idleNodeWithoutTopicsContactsOneMemberPerSecond() {
        node.advance(10 * SECOND);
        node.contacted.clear();
        node.advance(5 * MINUTE);
        assertThat(node.contacted).hasSizeBetween(290, 310).containsOnly("a", "b", "c", "d", "e", "f");
    }

    @Test
    void failedMemberIsRetriedAndDepartedMemberIsNot() {
        fail("a");
        node.receive("b", MembershipFixture.alive("b").as(MemberStatus.LEFT, MembershipFixture.id("b")));
        node.contacted.clear();
        node.advance(5 * MINUTE);
        assertThat(node.contacted).doesNotContain("b");
        assertThat(node.contacted).filteredOn("a"::equals).hasSizeBetween(25, 55);
    }

    @Test
    void failedMemberIsRetriedLessOftenInALargeCluster() {
        MembershipFixture large = MembershipFixture.among(Detection.probing(), 100);
        large.silence("m0");
        large.receive("m1", MembershipFixture.alive("m0").as(MemberStatus.FAILED, MembershipFixture.SELF));
        large.contacted.clear();
        large.advance(100 * MINUTE);
        assertThat(large.contacted).filteredOn("m0"::equals).hasSizeBetween(15, 60);
    }

    @Test
    void isolatedNodeRetriesAFailedMemberEveryRound() {
        MembershipFixture alone = new MembershipFixture(Detection.probing(), "a");
        alone.silence("a");
        alone.receive("a", MembershipFixture.alive("a").as(MemberStatus.FAILED, MembershipFixture.SELF));
        alone.contacted.clear();
        alone.advance(MINUTE);
        assertThat(alone.contacted).hasSizeBetween(55, 65);
    }

    @Test
    void failedMemberIsForgottenAfterTheConfiguredTime() {
        fail("a");
        node.advance(9 * MINUTE);
        assertThat(node.membership.memberStates()).containsKey("a");
        node.advance(MINUTE + 2 * SECOND);
        assertThat(node.membership.memberStates()).doesNotContainKey("a").containsKey("b");
        assertThat(node.effects).contains(new Effect.Forgotten(MembershipFixture.id("a")));
    }

    @Test
    void failedMemberIsForgottenWhenAnotherNodeTakesItsAddress() {
        fail("a");
        node.input(() -> node.membership.onAddressTaken(MembershipFixture.id("a")));
        assertThat(node.membership.memberStates()).doesNotContainKey("a");
        assertThat(node.effects).contains(new Effect.Forgotten(MembershipFixture.id("a")));
        node.input(() -> node.membership.onAddressTaken(MembershipFixture.id("b")));
        assertThat(node.membership.memberStates()).containsKey("b");
        assertThat(node.askedAbout("b")).as("others may reach it").hasSize(3);
    }

    /**
     * Otherwise all suspected members would fail at the end of the pause. The node's own probes confirm the suspicion.
     */
    @Test
    void localPauseRestartsSuspicionTimeouts() {
        node.silence("a");
        node.receive("b", MembershipFixture.suspected("a", "b"));
        node.pause(10 * MINUTE);
        node.advance(7 * SECOND);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.SUSPECTED);
    }
}
