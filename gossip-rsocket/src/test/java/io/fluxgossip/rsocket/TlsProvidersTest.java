package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.rsocket.secret.Keyring;
import java.security.NoSuchAlgorithmException;
import java.security.Security;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.jsse.provider.BouncyCastleJsseProvider;
import org.conscrypt.Conscrypt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with a cluster key work in an application that has its own provider of TLS, which applies to a whole JVM. */
@Tag("slow")
class TlsProvidersTest {

    @ParameterizedTest
    @ValueSource(strings = {"BCJSSE", "Conscrypt"})
    void nodesWithAKeyMeet(String provider) throws Exception {
        Process process = ChildJvm.of(getClass(), List.of("-XX:TieredStopAtLevel=1"), provider)
                .redirectErrorStream(true)
                .start();

        List<String> output = process.inputReader().lines().toList();
        assertThat(process.waitFor()).as("%s", output).isZero();
    }

    public static void main(String[] arguments) throws NoSuchAlgorithmException {
        if (arguments[0].equals("Conscrypt")) {
            Security.insertProviderAt(Conscrypt.newProvider(), 1);
        } else {
            Security.insertProviderAt(new BouncyCastleProvider(), 1);
            Security.insertProviderAt(new BouncyCastleJsseProvider(), 2);
        }
        assertThat(SSLContext.getInstance("TLS").getProvider().getName()).isEqualTo(arguments[0]);

        Keyring key = Keyring.of("0123456789abcdef0123456789abcdef");
        try (Cluster cluster = new Cluster()) {
            cluster.start("a", spec -> spec.secret(key));
            Cluster.awaitMet(cluster.start("b", spec -> spec.secret(key)), "a");
        }
    }
}
