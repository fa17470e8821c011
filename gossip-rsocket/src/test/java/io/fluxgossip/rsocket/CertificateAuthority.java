package io.fluxgossip.rsocket;

import io.fluxgossip.rsocket.tls.Credentials;
import io.fluxgossip.rsocket.tls.Tls;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** A certificate authority for tests. */
public record CertificateAuthority(X509Bundle bundle) {

    private static final Duration LONG = Duration.ofDays(365);

    public static CertificateAuthority named(String name) {
        CertificateBuilder builder =
                new CertificateBuilder().ecp256().subject("CN=" + name).setIsCertificateAuthority(true);
        return new CertificateAuthority(built(builder::buildSelfSigned));
    }

    X509Certificate certificate() {
        return bundle.getCertificate();
    }

    CertificateAuthority intermediate(Instant end) {
        CertificateBuilder builder = new CertificateBuilder()
                .ecp256()
                .subject("CN=intermediate")
                .setIsCertificateAuthority(true)
                .notAfter(end);
        return new CertificateAuthority(built(() -> builder.buildIssuedBy(bundle)));
    }

    /** Issues a key and a certificate for this name that is valid until {@code end}. */
    X509Bundle issue(String name, Instant end) {
        return issue(name, Instant.now().minus(LONG), end);
    }

    X509Bundle issue(String name, Instant start, Instant end) {
        CertificateBuilder builder = new CertificateBuilder()
                .ecp256()
                .subject("CN=leaf")
                .addSanDnsName(name)
                .notBefore(start)
                .notAfter(end);
        return built(() -> builder.buildIssuedBy(bundle));
    }

    public X509Bundle issue(String name) {
        return issue(name, Instant.now().plus(LONG));
    }

    /** Returns credentials for this name that trust this authority and the given others. */
    Credentials credentials(String name, CertificateAuthority... others) {
        return credentials(issue(name), others);
    }

    Credentials credentials(X509Bundle leaf, CertificateAuthority... others) {
        List<X509Certificate> trusted = Stream.concat(Stream.of(this), Stream.of(others))
                .map(CertificateAuthority::certificate)
                .toList();
        return new Credentials(leaf.getKeyPair().getPrivate(), leaf.getCertificatePathList(), trusted);
    }

    public Tls tls(String name) {
        return Tls.from(Mono.just(credentials(name)));
    }

    private interface Build {
        X509Bundle build() throws Exception;
    }

    private static X509Bundle built(Build build) {
        try {
            return build.build();
        } catch (Exception failed) {
            throw new IllegalStateException(failed);
        }
    }
}
