package io.fluxgossip.rsocket.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fluxgossip.rsocket.tls.Credentials;
import io.fluxgossip.rsocket.tls.Tls;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The self-signed certificate of a node that has a cluster key and no certificate of its own. It is new at each start,
 * and says nothing about the node. The proof of the key covers the certificates of both ends, and so authenticates the
 * connection.
 */
final class ThrowawayCertificate {

    private static final X500Principal SUBJECT = new X500Principal("CN=throwaway");

    // Tags of DER. The JDK reads certificates, but has no API that writes one.
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;

    private static final String ECDSA_WITH_SHA256 = "2a8648ce3d040302";

    private ThrowawayCertificate() {}

    /** Returns settings with one certificate, which is created when they are first used. */
    static Tls tls() {
        return Tls.from(Mono.fromCallable(ThrowawayCertificate::create)
                .subscribeOn(Schedulers.boundedElastic())
                .concatWith(Mono.never()));
    }

    /** Anyone can make such a certificate, so it must never give a right. */
    static boolean isOne(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(SUBJECT) && certificate.getVersion() == 1;
    }

    /** Writes a certificate of version 1 (RFC 5280, 4.1). */
    private static Credentials create() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair pair = generator.generateKeyPair();
        byte[] algorithm = der(SEQUENCE, der(OBJECT_IDENTIFIER, HexFormat.of().parseHex(ECDSA_WITH_SHA256)));
        byte[] validity = der(
                SEQUENCE,
                der(UTC_TIME, "700101000000Z".getBytes(US_ASCII)),
                der(GENERALIZED_TIME, "21991231235959Z".getBytes(US_ASCII)));
        byte[] serialNumber = der(INTEGER, new byte[] {1});
        byte[] content = der(
                SEQUENCE,
                serialNumber,
                algorithm,
                SUBJECT.getEncoded(),
                validity,
                SUBJECT.getEncoded(),
                pair.getPublic().getEncoded());
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(content);
        byte[] unusedBits = {0};
        byte[] encoded = der(SEQUENCE, content, algorithm, der(BIT_STRING, unusedBits, signature.sign()));
        List<X509Certificate> chain = List.of((X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded)));
        return new Credentials(pair.getPrivate(), chain, chain);
    }

    /** Encodes an element with less than 64 KiB of content. A length from 128 on follows the number of its bytes. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7f) {
            out.write(0x81);
        }
        out.write(length);
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
