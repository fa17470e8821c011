package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Message;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * How a silent member is probed, suspected and declared failed. By default it has 500 ms to answer, and is probed eight
 * times.
 */
class ProbingTest {

    private static final long TIMEOUT = 500;
    private static final int TRIES = 8;
    private static final int PROBERS = 3;

    /**
     * Duration in milliseconds of the final probe: a suspected member gets twice as many tries, the first one at once.
     */
    private static final long LAST_PROBE = 2 * TRIES * TIMEOUT;

    private static final long SHORTEST_SUSPICION = 3_000;
    private static final long LONGEST_SUSPICION = 4 * SHORTEST_SUSPICION;

    private final MembershipFixture node =
            new MembershipFixture(Detection.probing(), "a", "b", "c", "d", "e", "f", "g", "h");

    private void ask(String name) {
        node.silence(name);
        node.input(() -> node.membership.onRequestSent(MembershipFixture.id(name)));
    }

    private void untilSuspected() {
        ask("a");
        node.advance((TRIES + 1) * TIMEOUT);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.SUSPECTED);
    }

    private void assertFailsAfter(long time) {
        node.advance(time - 1);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.SUSPECTED);
        node.advance(2 * TIMEOUT);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.FAILED);
    }

    private void assertFailurePostponedBy(Runnable sign) {
        untilSuspected();
        node.advance(LONGEST_SUSPICION - 1_000);
        node.input(sign);
        node.advance(LONGEST_SUSPICION - 1);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.SUSPECTED);
    }

    @Test
    void silentMemberIsProbedDirectlyThenViaThreeProbersThenSuspected() {
        ask("a");
        node.advance(TIMEOUT - 1);
        assertThat(node.sent).isEmpty();
        node.advance(1);
        assertThat(node.askedAbout("a")).containsExactly("a");
        for (int tries = 2; tries <= TRIES; tries++) {
            node.sent.clear();
            node.advance(TIMEOUT);
            assertThat(node.askedAbout("a"))
                    .hasSize(1 + PROBERS)
                    .startsWith("a")
                    .doesNotHaveDuplicates();
        }
        node.advance(TIMEOUT - 1);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
        assertThat(node.membership.localHealth()).isZero();
        List.of("b", "c", "d", "e", "f", "g", "h").forEach(node::silence);
        node.contacted.clear();
        node.advance(1);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.SUSPECTED);
        assertThat(node.membership.localHealth()).as("perhaps it is this node").isOne();
        assertThat(node.contacted).as("hear of it at once").hasSize(PROBERS).doesNotContain("a");
    }

    @Test
    void anyMessageDuringTheProbePreventsSuspicion() {
        ask("a");
        node.advance(TRIES * TIMEOUT);
        node.input(() -> node.membership.onMessageFrom(MembershipFixture.id("a")));
        node.advance(TIMEOUT);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
    }

    @Test
    void indirectAckPreventsSuspicionAndItsProberIsPreferredNextTime() {
        ask("a");
        node.advance(TRIES * TIMEOUT);
        node.input(() -> node.membership.onIndirectAck(MembershipFixture.id("g"), MembershipFixture.id("a")));
        node.advance(TIMEOUT);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
        node.connected.addAll(List.of("b", "c", "d", "e", "f", "g", "h"));
        for (int i = 0; i < 10; i++) {
            node.sent.clear();
            node.input(() -> node.membership.onUnreachable(MembershipFixture.id("a")));
            assertThat(node.askedAbout("a")).startsWith("g").hasSize(PROBERS);
            node.input(() -> node.membership.onMessageFrom(MembershipFixture.id("a")));
        }
    }

    @Test
    void connectedMembersArePreferredAsProbers() {
        node.connected.addAll(List.of("a", "c", "f", "stranger"));
        HashSet<String> third = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            node.sent.clear();
            node.input(() -> node.membership.onUnreachable(MembershipFixture.id("a")));
            assertThat(node.askedAbout("a")).contains("c", "f").doesNotContain("a", "stranger");
            third.addAll(node.askedAbout("a"));
            node.input(() -> node.membership.onMessageFrom(MembershipFixture.id("a")));
        }
        assertThat(third).as("by chance").contains("b", "d", "e", "g", "h");
    }

    @Test
    void unreachableMemberIsProbedIndirectlyTwiceBeforeSuspicion() {
        node.input(() -> node.membership.onUnreachable(MembershipFixture.id("a")));
        node.input(() -> node.membership.onUnreachable(MembershipFixture.id("a")));
        assertThat(node.askedAbout("a")).hasSize(PROBERS).doesNotContain("a");
        node.advance(TIMEOUT);
        assertThat(node.askedAbout("a")).hasSize(2 * PROBERS).doesNotContain("a");
        node.advance(TIMEOUT - 1);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
        node.advance(1);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.SUSPECTED);
    }

    @Test
    void failedDialDuringAProbeRestartsItsTimeout() {
        ask("a");
        node.advance(TIMEOUT / 2);
        node.input(() -> node.membership.onUnreachable(MembershipFixture.id("a")));
        node.sent.clear();
        node.advance(TIMEOUT - 1);
        assertThat(node.sent).isEmpty();
        node.advance(1);
        assertThat(node.askedAbout("a")).hasSize(PROBERS);
    }

    @Test
    void unconfirmedSuspectFailsAfterTheLongestSuspicion() {
        untilSuspected();
        assertFailsAfter(LONGEST_SUSPICION + LAST_PROBE);
    }

    @Test
    void suspectWithThreeConfirmationsFailsAfterTheShortestSuspicion() {
        untilSuspected();
        node.receive(
                "b",
                MembershipFixture.suspected("a", "b"),
                MembershipFixture.suspected("a", "c"),
                MembershipFixture.suspected("a", "c"),
                MembershipFixture.suspected("a", "d"));
        assertFailsAfter(SHORTEST_SUSPICION + LAST_PROBE);
    }

    @Test
    void memberThatKeepsRefusingConnectionsFailsAfterNineTimeouts() {
        node.silence("a");
        node.input(() -> node.membership.onConnectionRefused(MembershipFixture.id("a")));
        assertThat(node.askedAbout("a")).hasSize(PROBERS).doesNotContain("a");
        for (int timeouts = 1; timeouts <= 9; timeouts++) {
            assertThat(node.statusOf("a")).isEqualTo(timeouts <= 2 ? MemberStatus.ALIVE : MemberStatus.SUSPECTED);
            node.advance(TIMEOUT);
            node.input(() -> node.membership.onConnectionRefused(MembershipFixture.id("a")));
        }
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.FAILED);
        assertThat(node.membership.localHealth()).as("this node is not slow").isZero();
    }

    @Test
    void indirectAckKeepsMemberAliveDespiteRefusedConnection() {
        node.input(() -> node.membership.onConnectionRefused(MembershipFixture.id("a")));
        node.input(() -> node.membership.onIndirectAck(MembershipFixture.id("g"), MembershipFixture.id("a")));
        node.advance(2 * TIMEOUT);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
    }

    /** This node's own suspicion confirms those of the other members. */
    @Test
    void memberAlreadySuspectedByOthersFailsEarlier() {
        node.silence("a");
        node.receive("b", MembershipFixture.suspected("a", "b"), MembershipFixture.suspected("a", "c"));
        node.advance(1_000);
        ask("a");
        node.advance((TRIES + 1) * TIMEOUT + LAST_PROBE + 2 * TIMEOUT);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.FAILED);
    }

    @Test
    void oneConfirmationSufficesInAClusterOfThree() {
        MembershipFixture small = new MembershipFixture(Detection.probing(), "a", "b");
        small.silence("a");
        small.receive("b", MembershipFixture.suspected("a", "b"), MembershipFixture.suspected("a", "self"));
        small.advance(SHORTEST_SUSPICION + LAST_PROBE + 2 * TIMEOUT);
        assertThat(small.statusOf("a")).isEqualTo(MemberStatus.FAILED);
    }

    @Test
    void messageFromSuspectPostponesItsFailure() {
        assertFailurePostponedBy(() -> node.membership.onMessageFrom(MembershipFixture.id("a")));
    }

    @Test
    void indirectAckPostponesTheFailureOfASuspect() {
        assertFailurePostponedBy(
                () -> node.membership.onIndirectAck(MembershipFixture.id("g"), MembershipFixture.id("a")));
    }

    @Test
    void localPauseDuringAProbeCausesNoSuspicion() {
        for (long offset = 0; offset < 1_000; offset += 100) {
            MembershipFixture paused = new MembershipFixture(Detection.probing(), "a", "b", "c");
            paused.advance(offset);
            paused.silence("a");
            paused.input(() -> paused.membership.onRequestSent(MembershipFixture.id("a")));
            paused.advance(TRIES * TIMEOUT);
            paused.pause(60_000);
            assertThat(paused.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
            assertThat(paused.membership.localHealth()).isZero();
        }
    }

    @Test
    void heartbeatDetectionSendsNoProbes() {
        MembershipFixture other = new MembershipFixture(Detection.heartbeats(), "a", "b");
        other.silence("a");
        other.input(() -> other.membership.onRequestSent(MembershipFixture.id("a")));
        other.advance((TRIES + 1) * TIMEOUT);
        assertThat(other.sent).isEmpty();
    }

    // Probing on behalf of other members

    private void receiveProbeRequest(String asking, String target) {
        node.input(() -> node.membership.onPingReq(MembershipFixture.id(asking), MembershipFixture.id(target)));
    }

    @Test
    void requestersGetOneIndirectAckWhenTheTargetAnswers() {
        node.silence("a");
        receiveProbeRequest("b", "a");
        receiveProbeRequest("c", "a");
        assertThat(node.sent)
                .containsOnly(new MembershipFixture.Sent("a", new Message.PingReq(MembershipFixture.id("a"))));
        node.sent.clear();
        node.input(() -> node.membership.onMessageFrom(MembershipFixture.id("a")));
        Message.IndirectAck answered = new Message.IndirectAck(MembershipFixture.id("a"));
        assertThat(node.sent)
                .containsExactly(new MembershipFixture.Sent("b", answered), new MembershipFixture.Sent("c", answered));
        node.input(() -> node.membership.onMessageFrom(MembershipFixture.id("a")));
        assertThat(node.sent).as("once").hasSize(2);
    }

    @Test
    void probeRequestForThisNodeIsAcknowledgedAtOnce() {
        receiveProbeRequest("b", "self");
        assertThat(node.sent)
                .containsExactly(new MembershipFixture.Sent("b", new Message.IndirectAck(MembershipFixture.SELF)));
    }

    @Test
    void probeRequestIsDroppedWhenTheTargetDisconnects() {
        node.silence("a");
        receiveProbeRequest("b", "a");
        node.input(() -> node.membership.onLinkRemoved(MembershipFixture.id("a")));
        node.sent.clear();
        node.input(() -> node.membership.onMessageFrom(MembershipFixture.id("a")));
        assertThat(node.sent).isEmpty();
    }

    @Test
    void probeRequestsForNonMembersOrBeyond1024TargetsAreIgnored() {
        receiveProbeRequest("b", "stranger");
        assertThat(node.sent).isEmpty();
        MembershipFixture large = MembershipFixture.among(Detection.probing(), 1_024);
        large.input(() -> large.membership.onHello(MembershipFixture.alive("last")));
        large.input(() -> large.membership.onMessageFrom(MembershipFixture.id("m0")));
        large.input(() -> large.membership.onHello(MembershipFixture.alive("last")));
        for (int i = 0; i < 1_024; i++) {
            NodeId one = MembershipFixture.id("m" + i);
            large.silence(one.name());
            large.input(() -> large.membership.onPingReq(MembershipFixture.id("x"), one));
        }
        assertThat(large.sent).hasSize(1_024);
        large.input(() -> large.membership.onPingReq(MembershipFixture.id("x"), MembershipFixture.id("last")));
        assertThat(large.sent).hasSize(1_024);
    }

    @Test
    void aFailedMemberThatOnlyDialsOutReturnsWhenAnotherReachesIt() {
        untilSuspected();
        assertFailsAfter(LONGEST_SUSPICION + LAST_PROBE);
        node.receive("b", MembershipFixture.alive("a").refuting(MembershipFixture.suspected("a", "b")));
        node.sent.clear();
        node.input(() -> node.membership.onConnectionRefused(MembershipFixture.id("a")));
        assertThat(node.askedAbout("a")).hasSize(PROBERS);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.FAILED);
        node.input(() -> node.membership.onIndirectAck(MembershipFixture.id("b"), MembershipFixture.id("a")));
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
    }
}
