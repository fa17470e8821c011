package io.fluxgossip.benchmarks.jvm;

import io.fluxgossip.rsocket.tls.Credentials;
import io.fluxgossip.rsocket.tls.Tls;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Certificates with P-256 keys for measurements. Every process derives the same authority, so its key is no secret. */
public final class Certificates {

    /** Validity of a certificate, long enough that no node warns of its expiry. */
    private static final Duration VALIDITY = Duration.ofDays(365);

    private final X509Bundle authority = issued("authority", null);

    private static X509Bundle issued(String name, @Nullable X509Bundle by) {
        CertificateBuilder builder = new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .notAfter(Instant.now().plus(VALIDITY))
                .setIsCertificateAuthority(by == null);
        try {
            return by == null ? builder.secureRandom(repeatable()).buildSelfSigned() : builder.buildIssuedBy(by);
        } catch (Exception failed) {
            throw new IllegalStateException("a certificate for " + name + " cannot be made", failed);
        }
    }

    private static SecureRandom repeatable() throws GeneralSecurityException {
        SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
        random.setSeed(1);
        return random;
    }

    /** The certificate of a member, and the authority that it trusts. */
    public Tls tls(String name) {
        X509Bundle own = issued(name, authority);
        return Tls.from(Mono.just(new Credentials(
                own.getKeyPair().getPrivate(), own.getCertificatePathList(), List.of(authority.getCertificate()))));
    }

    /** Returns a TLS context with a certificate of its own, which trusts the members. */
    public SSLContext context() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                issued("dialler", authority).toKeyManagerFactory().getKeyManagers(),
                authority.toTrustManagerFactory().getTrustManagers(),
                null);
        return context;
    }
}
