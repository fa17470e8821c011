package io.fluxgossip.rsocket.examination;

import io.fluxgossip.rsocket.diagnosis.Finding;
import io.fluxgossip.rsocket.diagnosis.Finding.Kind;
import io.fluxgossip.rsocket.tls.Tls;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records the certificate that a peer presents during a diagnosis, and checks whether it expires soon.
 * The certificate is captured by wrapping the identity rule of the TLS settings.
 */
public final class ShownCertificate {

    private static final Duration DAY = Duration.ofDays(1);

    /** The certificate of the peer; null if it has presented none. */
    private volatile @Nullable X509Certificate certificate;

    private volatile Duration warnBefore = Duration.ZERO;

    /**
     * Returns a copy of the settings that records the peer's certificate here.
     */
    public Tls seenBy(Tls tls) {

        warnBefore = tls.warnBefore();
        return tls.identity((shown, peer) -> {
            certificate = shown;
            return tls.identity().test(shown, peer);
        });
    }

    /** Returns a finding if the certificate of a connected peer expires soon. */
    Optional<Finding> faultAt(Instant now) {
        X509Certificate shown = certificate;
        if (shown == null) {
            return Optional.empty();
        }
        Instant expiresAt = shown.getNotAfter().toInstant();
        return expiresAt.isBefore(now.plus(warnBefore))
                ? Optional.of(new Finding(
                        Kind.CERTIFICATE,
                        "its certificate expires in " + format(Duration.between(now, expiresAt)) + ", at " + expiresAt))
                : Optional.empty();
    }

    private static String format(Duration remaining) {
        return remaining.compareTo(DAY.multipliedBy(2)) < 0
                ? remaining.toHours() + " hours"
                : remaining.plus(DAY.dividedBy(2)).toDays() + " days";
    }
}
