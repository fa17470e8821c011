package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which member states a node sends, how often, and how it handles the states that it receives. */
class MemberGossipTest {

    private final MembershipFixture node = new MembershipFixture(Detection.probing(), "a", "b", "c");

    private PiggybackedUpdates updatesFor(String name) {
        node.input(() -> {});
        return node.membership.updatesFor(MembershipFixture.id(name));
    }

    private List<String> namesSentTo(String name) {
        return updatesFor(name).news().stream()
                .map(state -> state.member().name())
                .toList();
    }

    private MemberState self() {
        return Objects.requireNonNull(node.membership.memberState());
    }

    /** Sends member updates until none is pending. */
    private void drainUpdates() {
        for (int i = 0; i < 100; i++) {
            updatesFor("a");
        }
        List.of("a", "b", "c").forEach(name -> node.membership.onOwnStateDelivered(MembershipFixture.id(name)));
        assertThat(namesSentTo("a")).isEmpty();
    }

    private void compare(String name, long fingerprint) {
        node.input(() ->
                node.membership.merge(MembershipFixture.id(name), new PiggybackedUpdates(fingerprint, 4, List.of())));
    }

    // Sending

    @Test
    void updateIsSentThreeTimesTheLogarithmOfTheClusterSize() {
        drainUpdates();
        node.receive("b", MembershipFixture.suspected("c", "b"));
        int sent = 0;
        for (int i = 0; i < 100; i++) {
            sent += namesSentTo("a").contains("c") ? 1 : 0;
        }
        assertThat(sent).isEqualTo(3 * 3);
    }

    @Test
    void ownStateIsSentToAMemberUntilItHasAnswered() {
        drainUpdates();
        node.input(() -> node.membership.setTags(Map.of("zone", "b")));
        for (int i = 0; i < 100; i++) {
            assertThat(updatesFor("a").news()).contains(self());
        }
        node.membership.onOwnStateDelivered(MembershipFixture.id("a"));
        assertThat(namesSentTo("a")).isEmpty();
        assertThat(namesSentTo("b")).containsExactly("self");
    }

    @Test
    void memberWithDifferentFingerprintIsSentTheTableForFourIntervals() {
        drainUpdates();
        long ours = updatesFor("a").fingerprint();
        compare("a", ours);
        assertThat(namesSentTo("a")).isEmpty();
        compare("a", ours + 1);
        assertThat(namesSentTo("a")).containsExactlyInAnyOrder("self", "a", "b", "c");
        assertThat(namesSentTo("b")).isEmpty();
        node.advance(4_000);
        assertThat(namesSentTo("a")).hasSize(4);
        node.advance(1);
        assertThat(namesSentTo("a")).isEmpty();
        compare("a", ours + 1);
        compare("a", ours);
        assertThat(namesSentTo("a")).isEmpty();
    }

    @Test
    void largeTableIsSentInSlicesThatCoverAllMembers() {
        MembershipFixture large = MembershipFixture.among(Detection.probing(), 200);
        NodeId known = MembershipFixture.id("m0");
        for (int i = 0; i < 1_000; i++) {
            large.membership.updatesFor(known);
        }
        large.input(() -> large.membership.merge(known, new PiggybackedUpdates(1, 1, List.of())));
        assertThat(large.membership.updatesFor(known).news())
                .as("to one that was told nothing yet")
                .hasSize(64);
        large.membership.onOwnStateDelivered(known);
        Set<MemberState> sent = new HashSet<>();
        for (int i = 0; i < 7; i++) {
            List<MemberState> news = large.membership.updatesFor(known).news();
            assertThat(news).hasSizeBetween(32, 33);
            sent.addAll(news);
        }
        assertThat(sent).hasSize(201);
        assertThat(large.membership.updatesFor(MembershipFixture.id("stranger")).news())
                .as("to a newcomer")
                .hasSize(64);
    }

    @Test
    void nonMemberIsSentTheWholeTable() {
        drainUpdates();
        assertThat(namesSentTo("stranger")).containsExactlyInAnyOrder("self", "a", "b", "c");
    }

    @Test
    void suspectedMemberIsSentItsSuspicionInEveryMessage() {
        drainUpdates();
        node.receive("b", MembershipFixture.suspected("a", "b"));
        for (int i = 0; i < 100; i++) {
            assertThat(updatesFor("a").news()).contains(MembershipFixture.suspected("a", "b"));
        }
    }

    @Test
    void earlierRunOfAMemberIsSentTheLaterRunEvenInALargeCluster() {
        MembershipFixture large = MembershipFixture.among(Detection.probing(), 200);
        for (int i = 0; i < 200; i++) {
            assertThat(large.membership.updatesFor(new NodeId("m" + i, 0)).news())
                    .contains(MembershipFixture.alive("m" + i));
        }
    }

    @Test
    void nodesThatKnowTheSameMembersHaveTheSameFingerprint() {
        MembershipFixture other = new MembershipFixture(Detection.probing());
        other.receive("a", MembershipFixture.alive("b"));
        assertThat(other.membership.updatesFor(MembershipFixture.id("a")).fingerprint())
                .as("hearsay does not count")
                .isNotEqualTo(updatesFor("a").fingerprint());
        for (String name : List.of("c", "b", "a")) {
            other.input(() -> other.membership.onHello(MembershipFixture.alive(name)));
        }
        assertThat(other.membership.updatesFor(MembershipFixture.id("a")).fingerprint())
                .isEqualTo(updatesFor("a").fingerprint());
        other.receive("b", MembershipFixture.suspected("c", "b"));
        assertThat(other.membership.updatesFor(MembershipFixture.id("a")).fingerprint())
                .isNotEqualTo(updatesFor("a").fingerprint());
    }

    @Test
    void leavingNodeAnnouncesLeftAndDropsOutOfItsFingerprint() {
        drainUpdates();
        long before = updatesFor("a").fingerprint();
        node.contacted.clear();
        node.input(() -> node.membership.leave(/* isHandedOver= */ true));
        assertThat(node.contacted).hasSize(3);
        assertThat(node.membership.isLeaving()).isTrue();
        for (int i = 0; i < 100; i++) {
            assertThat(updatesFor("a").news()).contains(self().as(MemberStatus.LEFT, MembershipFixture.SELF));
        }
        assertThat(updatesFor("a").fingerprint()).isEqualTo(before - MemberTable.hash(MembershipFixture.alive("self")));
        node.contacted.clear();
        node.input(() -> node.membership.leave(/* isHandedOver= */ true));
        assertThat(node.contacted).as("once").isEmpty();
    }

    // Receiving

    @Test
    void suspectedNodeRefutesAndWorsensItsLocalHealth() {
        drainUpdates();
        node.receive("b", self().as(MemberStatus.SUSPECTED, MembershipFixture.id("b")));
        assertThat(self().state()).isEqualTo(MemberStatus.ALIVE);
        assertThat(self().incarnation()).isOne();
        assertThat(node.membership.localHealth()).isOne();
        assertThat(namesSentTo("b")).contains("self");
    }

    @Test
    void senderOfARefutedSuspicionIsSentTheRefutationAgain() {
        MemberState suspected = self().as(MemberStatus.SUSPECTED, MembershipFixture.id("b"));
        node.receive("b", suspected);
        drainUpdates();
        PiggybackedUpdates again = new PiggybackedUpdates(updatesFor("b").fingerprint(), 4, List.of(suspected));
        node.input(() -> node.membership.merge(MembershipFixture.id("b"), again));
        assertThat(self().incarnation()).isOne();
        assertThat(node.membership.localHealth()).isOne();
        assertThat(namesSentTo("b")).containsExactly("self");
        assertThat(namesSentTo("a")).isEmpty();
    }

    @Test
    void suspicionByANewAccuserIsForwarded() {
        MembershipFixture five = new MembershipFixture(Detection.probing(), "a", "b", "c", "d");
        five.receive("b", MembershipFixture.suspected("c", "b"));
        for (int i = 0; i < 100; i++) {
            five.membership.updatesFor(MembershipFixture.id("d"));
        }
        five.membership.onOwnStateDelivered(MembershipFixture.id("d"));
        assertThat(five.membership.updatesFor(MembershipFixture.id("d")).news()).isEmpty();
        five.receive("b", MembershipFixture.suspected("c", "b"));
        assertThat(five.membership.updatesFor(MembershipFixture.id("d")).news())
                .as("it is known")
                .isEmpty();
        five.receive("a", MembershipFixture.suspected("c", "a"));
        assertThat(five.membership.updatesFor(MembershipFixture.id("d")).news()).hasSize(1);
    }

    @Test
    void peersAreTheLatestRunsOfAliveAndSuspectedMembers() {
        assertThat(node.peers.all()).extracting(NodeId::name).containsExactly("a", "b", "c");
        node.receive("b", MembershipFixture.suspected("a", "b"));
        assertThat(node.peers.all()).extracting(NodeId::name).containsExactly("a", "b", "c");
        node.receive("c", MembershipFixture.alive("c").as(MemberStatus.LEFT, MembershipFixture.id("c")));
        assertThat(node.peers.all()).extracting(NodeId::name).containsExactly("a", "b");
        assertThat(node.effects)
                .last()
                .isEqualTo(new Effect.MemberChanged(
                        MembershipFixture.alive("c").as(MemberStatus.LEFT, MembershipFixture.id("c")),
                        MembershipFixture.alive("c")));
        MemberState next = MemberState.of(new NodeId("a", 2), "a:1", Map.of());
        node.input(() -> node.membership.onHello(next));
        assertThat(node.peers.all()).containsExactly(next.member(), MembershipFixture.id("b"));
    }

    @Test
    void reportedNodeIsKnownUntilUnreachableOrDisconnected() {
        for (int way = 0; way < 2; way++) {
            node.receive("a", MembershipFixture.alive("x"));
            NodeId x = MembershipFixture.id("x");
            assertThat(node.nodes.contains(x)).isTrue();
            assertThat(node.nodes.addressOf(x)).isEqualTo("x:1");
            boolean first = way == 0;
            node.input(() -> {
                if (first) {
                    node.membership.onUnreachable(x);
                } else {
                    node.membership.onLinkRemoved(x);
                }
            });
            assertThat(node.nodes.contains(x)).isFalse();
        }
        assertThat(node.nodes.contains(MembershipFixture.id("a"))).isTrue();
    }

    /** Other members learn of all accusers, so that their suspicions time out as early as the one on this node. */
    @Test
    void accusersOfASuspectedMemberAreSentInRotation() {
        drainUpdates();
        node.receive("b", MembershipFixture.suspected("c", "b"), MembershipFixture.suspected("c", "a"));
        Set<NodeId> accusers = new HashSet<>();
        for (int i = 0; i < 12; i++) {
            updatesFor("b").news().stream()
                    .filter(state -> state.member().name().equals("c"))
                    .forEach(state -> accusers.add(state.by()));
        }
        assertThat(accusers).containsExactlyInAnyOrder(MembershipFixture.id("a"), MembershipFixture.id("b"));
    }

    @Test
    void stateWithIrrefutableIncarnationIsRefused() {
        node.receive(
                "b",
                new MemberState(
                        MembershipFixture.id("c"),
                        Long.MAX_VALUE,
                        MemberStatus.ALIVE,
                        MembershipFixture.id("c"),
                        "",
                        Map.of()));
        assertThat(node.effects).last().isInstanceOf(Effect.Refused.class);
        assertThat(node.stateOf("c").incarnation()).isZero();
    }

    @Test
    void atMost1024ReportedNodesAreDialledAndNoneThatFailedOrLeft() {
        node.receive(
                "a",
                MembershipFixture.alive("x").as(MemberStatus.FAILED, MembershipFixture.SELF),
                MembershipFixture.alive("y").as(MemberStatus.LEFT, MembershipFixture.id("y")));
        assertThat(node.reached).isEmpty();
        assertThat(node.membership.memberStates()).doesNotContainKeys("x", "y");
        node.receive(
                "a",
                IntStream.range(0, 1_100)
                        .mapToObj(i -> MembershipFixture.alive("m" + i))
                        .toArray(MemberState[]::new));
        assertThat(node.reached).hasSize(1_024);
    }

    @Test
    void suspectedMemberIsAliveAgainAfterItsRefutation() {
        node.receive("b", MembershipFixture.suspected("a", "b"));
        node.receive("a", MembershipFixture.alive("a").refuting(MembershipFixture.suspected("a", "b")));
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
        assertThat(node.reached).isEmpty();
    }
}
