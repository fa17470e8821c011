package io.fluxgossip.rsocket.tls;

import io.fluxgossip.model.NodeId;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Immutable settings for mutual TLS 1.2 or 1.3 between members. Each method returns a changed copy.
 *
 * <pre>{@code
 * RSocketGossip.cluster("shop").tls(Tls.pem(Path.of("tls.crt"), Path.of("tls.key"), Path.of("ca.crt")))
 * }</pre>
 *
 * <p>New credentials are used as soon as they are available. Credentials that peers would not accept do not replace the
 * current ones.
 *
 * @param credentials the latest element is used. Subscribed to again after {@code reloadEvery} when it completes or
 *     fails
 * @param identity whether a certificate is valid for a member. Called on both sides of each connection, on its event
 *     loop
 * @param takesPlain whether peers without TLS are accepted as well
 * @param reloadEvery interval at which the credentials are loaded again
 * @param replaceWithin how long connections with older credentials may stay open
 * @param warnBefore how long before the end of its certificate a node begins to warn
 */
public record Tls(
        Publisher<Credentials> credentials,
        BiPredicate<X509Certificate, NodeId> identity,
        boolean takesPlain,
        Duration reloadEvery,
        Duration replaceWithin,
        Duration warnBefore) {

    public Tls {
        requirePositive("reloadEvery", reloadEvery, "10 s");
        requirePositive("replaceWithin", replaceWithin, "10 min");
        requirePositive("warnBefore", warnBefore, "14 days");
    }

    private static void requirePositive(String name, Duration value, String defaultValue) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(
                    name + " must be positive, was " + value + "; the default is " + defaultValue);
        }
    }

    /**
     * Uses credentials in PEM files, which are read again every 10 seconds. This includes a mounted volume of
     * Kubernetes, whose files are replaced through symbolic links.
     *
     * @param certificate the node's own certificate, followed by the intermediate certificates
     * @param key in PKCS#8, PKCS#1 or SEC 1, not encrypted
     * @param authorities one or more certificates; while an authority is replaced, both the old and the new one
     */
    public static Tls pem(Path certificate, Path key, Path authorities) {
        return from(Mono.fromCallable(() -> Pem.credentials(certificate, key, authorities))
                .subscribeOn(Schedulers.boundedElastic()));
    }

    /** Uses the credentials of these key stores, which do not change: see {@link Credentials#of}. */
    public static Tls keyStore(KeyStore own, char[] password, KeyStore trusted) {
        return from(Mono.just(Credentials.of(own, password, trusted)));
    }

    /** Uses the latest credentials of a publisher. A node starts when it has received the first ones. */
    public static Tls from(Publisher<Credentials> credentials) {
        return new Tls(
                credentials,
                (certificate, node) -> CertificateNames.isValidFor(certificate, node.name()),
                false,
                Duration.ofSeconds(10),
                Duration.ofMinutes(10),
                Duration.ofDays(14));
    }

    /**
     * Sets the rule for which members a certificate is valid. By default the name of the member must be a DNS name or
     * URI among the subject alternative names, or the common name; {@code *.shop.example} matches {@code
     * a.shop.example}. The address of the member does not matter.
     *
     * <p>Instances that share a certificate need names that match it, or a rule of their own. With {@code (certificate,
     * node) -> true} any certificate of a trusted authority is valid for any member.
     */
    public Tls identity(BiPredicate<X509Certificate, NodeId> isValidFor) {
        return new Tls(credentials, isValidFor, takesPlain, reloadEvery, replaceWithin, warnBefore);
    }

    /**
     * Accepts peers without a certificate as well, as {@link io.fluxgossip.rsocket.RSocketSpec#optionalEncryption}
     * does.
     */
    public Tls optional() {
        return new Tls(credentials, identity, true, reloadEvery, replaceWithin, warnBefore);
    }

    /** Sets the interval at which the credentials are loaded again; 10 seconds by default. */
    public Tls reloadEvery(Duration every) {
        return new Tls(credentials, identity, takesPlain, every, replaceWithin, warnBefore);
    }

    /**
     * Sets how long a connection may stay open after the credentials have changed; 10 minutes by default. Connections
     * are replaced one by one within that time, so a node that is not trusted any more is disconnected at its end.
     */
    public Tls replaceWithin(Duration bound) {
        return new Tls(credentials, identity, takesPlain, reloadEvery, bound, warnBefore);
    }

    /** Sets how long before the end of its certificate a node begins to warn, once a day; 14 days by default. */
    public Tls warnBefore(Duration end) {
        return new Tls(credentials, identity, takesPlain, reloadEvery, replaceWithin, end);
    }

    /** Returns the reason why a certificate is not valid for a member; empty if it is. */
    public Optional<String> refusalOf(X509Certificate certificate, NodeId node) {
        return identity.test(certificate, node)
                ? Optional.empty()
                : Optional.of("a certificate for " + String.join(", ", CertificateNames.of(certificate))
                        + " may not speak for " + node.name() + " (Tls.identity)");
    }
}
