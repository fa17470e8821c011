package io.fluxgossip.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.node.loop.WaitingCalls.Admission;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rules for calls that arrive while all permits are taken. */
class WaitingCallsTest {

    private static boolean neverAsked() {
        throw new AssertionError("the caller was about to block");
    }

    private final WaitingCalls calls = new WaitingCalls();
    private final WaitingCalls.Account flooded = calls.newAccount("flooded");

    private static int fill(WaitingCalls.Account account) {
        int admitted = 0;
        while (account.acquire(1, () -> false) != Admission.REFUSED) {
            admitted++;
        }
        return admitted;
    }

    @Test
    void floodsOfSeveralTopicsLeaveAReserveThatIsSmall() {
        assertThat(fill(flooded)).isEqualTo(65_536);
        assertThat(IntStream.range(0, 20)
                        .map(topic -> fill(calls.newAccount("t" + topic)))
                        .sum())
                .isLessThan(4_096);
        assertThat(calls.newAccount("quiet").acquire(1, WaitingCallsTest::neverAsked))
                .isEqualTo(Admission.FROM_RESERVE);
    }

    @Test
    void creditOfAResultIsRepaidBeforeOtherCallersGetPermits() {
        fill(flooded);

        WaitingCalls.deliverResult(() ->
                assertThat(flooded.acquire(3, WaitingCallsTest::neverAsked)).isEqualTo(Admission.REGULAR));
        flooded.release(4, Admission.REGULAR);

        assertThat(fill(flooded)).isOne();
    }

    @Test
    void resultBeyondAllCreditIsRefusedWithoutBlocking() {
        fill(flooded);

        WaitingCalls.deliverResult(() -> {
            assertThat(flooded.acquire(65_536, WaitingCallsTest::neverAsked)).isEqualTo(Admission.REGULAR);
            assertThat(flooded.acquire(1, WaitingCallsTest::neverAsked)).isEqualTo(Admission.REFUSED);
        });
    }

    @Test
    void bulkWriterWithinAResultIsLimitedLikeAnyCaller() {
        fill(flooded);

        WaitingCalls.deliverResult(() -> assertThat(fill(flooded)).isEqualTo(256));
    }

    @Test
    void callerThatMustNotBlockFindsRoomWhileOneThatMayKeepsThePermitsUsedUp() {
        IntStream.range(0, 65_536).forEach(call -> flooded.acquire(1, () -> true));

        int onCredit = fill(flooded);
        flooded.release(65_536 + onCredit, Admission.REGULAR);

        assertThat(onCredit).isEqualTo(4_096);
        assertThat(fill(flooded)).isEqualTo(65_536);
    }
}
