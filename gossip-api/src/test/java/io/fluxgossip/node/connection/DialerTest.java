package io.fluxgossip.node.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.ConnectionRefusedException.Reason;
import org.junit.jupiter.api.Test;

/** Checks the advice that comes with a refused connection. */
class DialerTest {

    @Test
    void onlyTheWarningThatThisNodeAnswersAtTheAddressOfAMemberNamesAdvertise() {
        assertThat(Dialer.adviceFor(new ConnectionRefusedException(Reason.SELF, "this is a@1 itself")))
                .contains("fluxgossip.advertise");
        assertThat(Dialer.adviceFor(new ConnectionRefusedException(Reason.OTHER, "starting")))
                .isEmpty();
    }
}
