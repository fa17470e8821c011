package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.MemberState;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * The only other member hangs, but its transport still completes handshakes. No third member can confirm the suspicion,
 * so it stays private, and any sign of life would end it.
 */
class HungMemberTest {

    private static final long STEP_MILLIS = 100;
    private static final long LIMIT_MILLIS = 120_000;
    private static final NodeId HUNG = MembershipFixture.id("hung");
    private static final MemberState HELLO = MembershipFixture.alive("hung");

    private final MembershipFixture node = new MembershipFixture(Detection.probing(), "hung");

    /** Returns the milliseconds that have passed until the condition held. */
    private static long advanceUntil(MembershipFixture fixture, BooleanSupplier condition) {
        long millis = 0;
        for (; !condition.getAsBoolean(); millis += STEP_MILLIS) {
            assertThat(millis).isLessThan(LIMIT_MILLIS);
            fixture.advance(STEP_MILLIS);
        }
        return millis;
    }

    private static void hangUntilRenewed(MembershipFixture fixture) {
        fixture.silence("hung");
        advanceUntil(fixture, () -> fixture.renewed.contains("hung"));
        assertThat(fixture.statusOf("hung")).isEqualTo(MemberStatus.SUSPECTED);
    }

    private static long advanceUntilFailed(MembershipFixture fixture) {
        return advanceUntil(fixture, () -> fixture.statusOf("hung") == MemberStatus.FAILED);
    }

    private void receiveHello() {
        node.input(() -> node.membership.onHello(HELLO));
    }

    private void hangUntilFailed() {
        hangUntilRenewed(node);
        receiveHello();
        advanceUntilFailed(node);
    }

    @Test
    void helloOnTheRenewedConnectionNeitherEndsTheSuspicionNorDelaysTheFailure() {
        MembershipFixture withoutHello = new MembershipFixture(Detection.probing(), "hung");
        hangUntilRenewed(withoutHello);
        hangUntilRenewed(node);

        receiveHello();

        assertThat(node.statusOf("hung")).isEqualTo(MemberStatus.SUSPECTED);
        assertThat(advanceUntilFailed(node)).isEqualTo(advanceUntilFailed(withoutHello));
    }

    @Test
    void failedMemberStaysFailedThroughFurtherHellos() {
        hangUntilFailed();

        for (int dials = 0; dials < 10; dials++) {
            receiveHello();
            assertThat(node.statusOf("hung")).isEqualTo(MemberStatus.FAILED);
            node.advance(2_000);
        }
    }

    @Test
    void answerOnTheRenewedConnectionEndsTheSuspicion() {
        hangUntilRenewed(node);
        receiveHello();

        node.input(() -> node.membership.onMessageFrom(HUNG));

        assertThat(node.statusOf("hung")).isEqualTo(MemberStatus.ALIVE);
    }

    @Test
    void failedMemberThatResumesReturnsWithItsRefutation() {
        hangUntilFailed();
        receiveHello();

        node.receive("hung", HELLO.refuting(node.stateOf("hung")));

        assertThat(node.statusOf("hung")).isEqualTo(MemberStatus.ALIVE);
    }

    @Test
    void helloAfterAFailedDialEndsTheFailureAtOnce() {
        hangUntilFailed();
        node.input(() -> node.membership.onUnreachable(HUNG));

        receiveHello();

        assertThat(node.statusOf("hung")).isEqualTo(MemberStatus.ALIVE);
    }

    @Test
    void helloAfterAnOutageWithoutAnyHandshakeEndsTheFailureAtOnce() {
        hangUntilRenewed(node);
        advanceUntilFailed(node);

        receiveHello();

        assertThat(node.statusOf("hung")).isEqualTo(MemberStatus.ALIVE);
    }

    @Test
    void helloAfterARefusedDialEndsTheSuspicionAtOnce() {
        hangUntilRenewed(node);
        node.input(() -> node.membership.onConnectionRefused(HUNG));

        receiveHello();

        assertThat(node.statusOf("hung")).isEqualTo(MemberStatus.ALIVE);
    }
}
