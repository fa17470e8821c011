package io.fluxgossip.rsocket.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.EnumMap;
import java.util.Map;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Tests reading PEM files in the formats of various tools. */
class PemTest {

    /** An RSA key takes about a second to generate, so the tests share one certificate of each algorithm. */
    private static final Map<Algorithm, X509Bundle> SHARED = new EnumMap<>(Algorithm.class);

    private final Path folder;

    PemTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private static X509Bundle issued(Algorithm algorithm) throws Exception {
        return new CertificateBuilder()
                .algorithm(algorithm)
                .subject("CN=a")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static X509Bundle shared(Algorithm algorithm) throws Exception {
        X509Bundle bundle = SHARED.get(algorithm);
        if (bundle == null) {
            bundle = issued(algorithm);
            SHARED.put(algorithm, bundle);
        }
        return bundle;
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private Credentials read(X509Bundle bundle, String key) throws IOException {
        Path certificate = file("tls.crt", "Bag Attributes: some text\n" + bundle.getCertificatePEM());
        return Pem.credentials(certificate, file("tls.key", key), certificate);
    }

    @ParameterizedTest
    @EnumSource(names = {"ecp256", "ecp384", "rsa2048", "ed25519"})
    void aKeyInPkcs8IsRead(Algorithm algorithm) throws Exception {
        X509Bundle bundle = shared(algorithm);
        assertThat(read(bundle, bundle.getPrivateKeyPEM()).certificate()).isEqualTo(bundle.getCertificate());
    }

    /** The formats of OpenSSL, and by default of cert-manager. */
    @ParameterizedTest
    @CsvSource({"rsa2048, RSA", "ecp256, EC", "ecp384, EC"})
    void aKeyInTheFormatOfItsAlgorithmIsRead(Algorithm algorithm, String label) throws Exception {
        X509Bundle bundle = shared(algorithm);
        byte[] key = PrivateKeyInfo.getInstance(bundle.getKeyPair().getPrivate().getEncoded())
                .parsePrivateKey()
                .toASN1Primitive()
                .getEncoded();
        String pem = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n-----BEGIN "
                + label + " PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                + "\n-----END " + label + " PRIVATE KEY-----\n";
        assertThat(read(bundle, pem).key()).isNotNull();
    }

    @Test
    void keyThatDoesNotMatchCertificateIsRefused() throws Exception {
        X509Bundle bundle = issued(Algorithm.ecp256);
        assertThatThrownBy(() -> read(bundle, issued(Algorithm.ecp256).getPrivateKeyPEM()))
                .hasMessage("the private key does not fit the certificate of CN=a");
        assertThatThrownBy(() -> read(bundle, shared(Algorithm.rsa2048).getPrivateKeyPEM()))
                .hasMessageContaining("tls.key holds no private key for its certificate");
        assertThatThrownBy(() -> read(bundle, bundle.getCertificatePEM()))
                .hasMessageContaining("tls.key holds no private key in PEM format");
    }

    @Test
    void halfReplacedFilesFailOneReadingAndTheNextOneSucceeds() throws Exception {
        X509Bundle renewed = issued(Algorithm.ecp256);
        Path certificate = file("tls.crt", renewed.getCertificatePEM());
        Path key = file("tls.key", shared(Algorithm.ecp256).getPrivateKeyPEM());
        Mono<Credentials> reading =
                Mono.from(Tls.pem(certificate, key, certificate).credentials());
        Duration limit = Duration.ofSeconds(30);

        assertThatThrownBy(() -> reading.block(limit)).hasMessageContaining("does not fit the certificate");
        file("tls.key", renewed.getPrivateKeyPEM());

        assertThat(reading.map(Credentials::chain).block(limit)).containsExactly(renewed.getCertificate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE"})
    void fileInUtf16IsRefusedForThat(Charset charset) throws Exception {
        X509Bundle bundle = shared(Algorithm.ecp256);
        String both = bundle.getCertificatePEM() + bundle.getPrivateKeyPEM();
        Path good = file("good.pem", both);
        Path wide = Files.writeString(folder.resolve("wide.pem"), both, charset);

        String message = "which is ASCII or UTF-8, not UTF-16";
        assertThatThrownBy(() -> Pem.credentials(good, wide, good)).hasMessageContainingAll(wide.toString(), message);
        assertThatThrownBy(() -> Pem.credentials(wide, good, good)).hasMessageContainingAll(wide.toString(), message);
    }

    @Test
    void binaryKeyIsRefusedWithTheCommandThatConvertsIt() throws Exception {
        X509Bundle bundle = shared(Algorithm.ecp256);
        Path certificate = file("tls.crt", bundle.getCertificatePEM());
        Path key = Files.write(
                folder.resolve("key.der"), bundle.getKeyPair().getPrivate().getEncoded());

        assertThatThrownBy(() -> Pem.credentials(certificate, key, certificate))
                .hasMessageContainingAll("key.der holds no private key", "openssl pkey -inform DER");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void traditionalEncryptedKeyIsRefusedForThat(String label) {
        String key =
                "-----BEGIN " + label + " PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA\n"
                        + "-----END " + label + " PRIVATE KEY-----\n";

        assertThatThrownBy(() -> read(shared(Algorithm.ecp256), key))
                .hasMessageContainingAll("holds an encrypted key", "openssl pkey");
    }

    @ParameterizedTest
    @EnumSource(names = {"ecp256", "ed25519"})
    void chainThatBeginsWithTheAuthorityIsRefusedForItsOrder(Algorithm ofAuthority) throws Exception {
        X509Bundle authority = shared(ofAuthority);
        X509Bundle own = new CertificateBuilder()
                .algorithm(Algorithm.ecp256)
                .subject("CN=b")
                .buildIssuedBy(authority);
        Path chain = file("tls.crt", authority.getCertificatePEM() + "\n" + own.getCertificatePEM());

        assertThatThrownBy(() -> Pem.credentials(chain, file("tls.key", own.getPrivateKeyPEM()), chain))
                .hasMessageContainingAll("wrong order", "CN=a");
    }
}
