package io.fluxgossip.node.health;

import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.transport.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Receives the reports of the transport about the TLS certificate of this node, and provides them to the meters and the
 * {@link HealthMonitor}. Safe from any thread.
 */
public final class OwnCertificate implements Transport.Certificate {

    private static final double DAY_MILLIS = Duration.ofDays(1).toMillis();

    private final Loop loop;
    private final HealthMonitor healthMonitor;
    private final LongAdder refusedRenewals = new LongAdder();

    /** The end of the validity of the certificate in use; null if the transport has reported none. */
    private volatile @Nullable Instant expiry;

    public OwnCertificate(Loop loop, HealthMonitor healthMonitor) {
        this.loop = loop;
        this.healthMonitor = healthMonitor;
    }

    @Override
    public void renewed(Instant validUntil) {
        expiry = validUntil;
        loop.submit(() -> healthMonitor.setCertificateFault(null));
    }

    @Override
    public void notRenewed() {
        refusedRenewals.increment();
        String fault = daysLeft(loop.clockMillis()) <= 0
                ? "the certificate of this node, or one in its chain, has expired at " + expiry
                : "the renewed certificate is invalid; the previous one is used until it expires";
        loop.submit(() -> healthMonitor.setCertificateFault(fault));
    }

    /** Returns the days until the certificate expires; negative if it has expired, and NaN if there is none. */
    public double daysLeft(long nowMillis) {
        Instant validUntil = expiry;
        return validUntil == null ? Double.NaN : (validUntil.toEpochMilli() - nowMillis) / DAY_MILLIS;
    }

    /** Returns how often the transport has found a new certificate unusable, and has kept the previous one. */
    public long refusedRenewals() {
        return refusedRenewals.sum();
    }
}
