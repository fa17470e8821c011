package io.fluxgossip.rsocket.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** Errors of the JDK whose own text would mislead an operator. */
class TlsErrorTextTest {

    @Test
    void anUnencryptedAlertIsNotReportedAsDamagedData() {
        SSLHandshakeException failure = new SSLHandshakeException(
                "Insufficient buffer remaining for AEAD cipher fragment (2). Needs to be more than tag size (16)");
        assertThat(TlsErrorText.of(failure)).startsWith("the peer gave up the handshake");
    }
}
