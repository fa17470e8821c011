package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.protocol.message.Beat;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Failure detection by gossiped heartbeats. At a phi of 8, a member is suspected after 18.4 intervals of one second.
 */
class HeartbeatsTest {

    private static final long SECOND = 1_000;

    private final MembershipFixture node = new MembershipFixture(Detection.heartbeats(), "a", "b");

    private void beat(String name, long count) {
        List<Beat> beats = List.of(new Beat(MembershipFixture.id(name), count));
        node.input(() -> node.membership.merge(
                MembershipFixture.id("b"), new PiggybackedUpdates(1, 1, List.of(), beats, List.of())));
    }

    private List<Beat> beatsSentTo(String to) {
        return node.membership.updatesFor(MembershipFixture.id(to)).beats();
    }

    private long beatCountSentTo(String to, String of) {
        return beatsSentTo(to).stream()
                .filter(beat -> beat.member().equals(MembershipFixture.id(of)))
                .mapToLong(Beat::count)
                .sum();
    }

    private void silenceA() {
        node.silence("a");
        node.advance(2 * SECOND);
        node.input(() -> node.membership.onMessageFrom(MembershipFixture.id("a")));
    }

    @Test
    void ownBeatRisesEachIntervalAndValidBeatsOfMembersAreForwarded() {
        assertThat(beatsSentTo("b")).as("nobody has one yet").isEmpty();
        node.advance(10 * SECOND);
        assertThat(beatCountSentTo("b", "self")).isBetween(8L, 12L);
        beat("a", 7);
        assertThat(beatCountSentTo("b", "a")).isEqualTo(7);
        beat("a", 6);
        beat("a", Long.MAX_VALUE);
        beat("stranger", 5);
        assertThat(beatCountSentTo("b", "a")).isEqualTo(7);
        assertThat(beatCountSentTo("b", "stranger")).isZero();
    }

    /** Other members remember a higher count from before the node was cut off. */
    @Test
    void nodeAdoptsAHigherReportedCountOfItsOwnHeartbeat() {
        beat("self", 1_000);
        assertThat(beatCountSentTo("b", "self")).isEqualTo(1_000);
    }

    @Test
    void beatsOfManyMembersAreSentInRotation() {
        MembershipFixture large = MembershipFixture.among(Detection.heartbeats(), 150);
        List<Beat> beats = IntStream.range(0, 150)
                .mapToObj(i -> new Beat(MembershipFixture.id("m" + i), 1))
                .toList();
        large.input(() -> large.membership.merge(
                MembershipFixture.id("m1"), new PiggybackedUpdates(1, 1, List.of(), beats, List.of())));
        Set<Beat> sent = new HashSet<>();
        for (int i = 0; i < 3; i++) {
            List<Beat> next =
                    large.membership.updatesFor(MembershipFixture.id("m0")).beats();
            assertThat(next).hasSizeLessThanOrEqualTo(64);
            sent.addAll(next);
        }
        assertThat(sent).containsAll(beats);
    }

    @Test
    void memberWithoutHeartbeatsIsSuspected() {
        silenceA();
        node.advance(18 * SECOND);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
        node.advance(2 * SECOND);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.SUSPECTED);
        assertThat(node.statusOf("b")).isEqualTo(MemberStatus.ALIVE);
    }

    @Test
    void memberWithRelayedHeartbeatsIsNotSuspected() {
        silenceA();
        for (int count = 1; count <= 60; count++) {
            beat("a", count);
            node.advance(SECOND);
        }
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
        node.advance(30 * SECOND);
        assertThat(node.statusOf("a")).isNotEqualTo(MemberStatus.ALIVE);
    }

    @Test
    void localPauseRestartsTheWaitForHeartbeats() {
        silenceA();
        node.advance(10 * SECOND);
        node.pause(60 * SECOND);
        node.advance(17 * SECOND);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
    }

    @Test
    void poorLocalHealthDelaysSuspicion() {
        node.silence("b");
        silenceA();
        node.receive("b", MembershipFixture.suspected("self", "b"));
        assertThat(node.membership.localHealth()).isOne();
        node.advance(25 * SECOND);
        assertThat(node.statusOf("a")).isEqualTo(MemberStatus.ALIVE);
        node.advance(20 * SECOND);
        assertThat(node.statusOf("a")).isNotEqualTo(MemberStatus.ALIVE);
    }
}
