package io.fluxgossip.rsocket;

import io.fluxgossip.model.Address;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.bounds.Bounds;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.rsocket.tls.Tls;
import java.time.Duration;
import java.util.Optional;

/**
 * Immutable settings of the RSocket transport: addresses, message size and timeouts.
 *
 * @param bind address to listen on
 * @param advertised address that other members connect to; the bound address if empty
 * @param maxMessageBytes size of the largest message, 128 KiB to 16 MiB. Larger ones are refused by sender and receiver
 * @param keepAlive interval at which connections are tested
 * @param keepAliveTimeout time after which a silent connection is closed; 3 s or more. At least twice {@code keepAlive}
 *     is used
 * @param connectTimeout time limit for connecting, including the first messages
 * @param tls certificates; none if empty
 * @param secret cluster keys, of which each member must have one; none if empty
 * @param bounds resource limits for each peer
 * @param isInsecure see {@link #insecure}
 * @param isEncryptionOptional see {@link #optionalEncryption}
 */
public record RSocketSpec(
        Address bind,
        Optional<Address> advertised,
        int maxMessageBytes,
        Duration keepAlive,
        Duration keepAliveTimeout,
        Duration connectTimeout,
        Optional<Tls> tls,
        Optional<Keyring> secret,
        Bounds bounds,
        boolean isInsecure,
        boolean isEncryptionOptional) {

    /** The shortest keep-alive interval, also in the setup frame of a peer. */
    static final int MIN_KEEP_ALIVE_MILLIS = 100;

    /** The longest time that a setup frame can express, about 24 days. */
    static final Duration NEVER = Duration.ofMillis(Integer.MAX_VALUE);

    /**
     * Default settings: a free port on the loopback interface, messages of 1 MiB, a test of each connection every 30 s
     * with a timeout of 90 s, and 10 s to connect. Tests can be rare, since failure detection notices earlier when a
     * member does not answer.
     */
    public static final RSocketSpec DEFAULT = new RSocketSpec(
            new Address("127.0.0.1", 0),
            Optional.empty(),
            1 << 20,
            Duration.ofSeconds(30),
            Duration.ofSeconds(90),
            Duration.ofSeconds(10),
            Optional.empty(),
            Optional.empty(),
            Bounds.DEFAULT,
            false,
            false);

    public RSocketSpec {
        keepAlive = capped(keepAlive);
        keepAliveTimeout = capped(keepAliveTimeout);
        connectTimeout = capped(connectTimeout);
        if (maxMessageBytes < 128 << 10 || maxMessageBytes > 16 << 20) {
            throw new IllegalArgumentException(
                    "maxMessageBytes must be 131072 to 16777216, was " + maxMessageBytes + "; the default is 1 MiB");
        }
        if (keepAlive.compareTo(Duration.ofMillis(MIN_KEEP_ALIVE_MILLIS)) < 0) {
            throw new IllegalArgumentException("keepAlive must be at least " + MIN_KEEP_ALIVE_MILLIS + " ms, was "
                    + keepAlive + "; peers refuse shorter ones");
        }
        if (keepAliveTimeout.compareTo(Duration.ofSeconds(3)) < 0) {
            throw new IllegalArgumentException("keepAliveTimeout must be at least 3 s, was " + keepAliveTimeout
                    + "; shorter ones give false alarms when a machine stalls");
        }
        if (connectTimeout.isNegative() || connectTimeout.isZero()) {
            throw new IllegalArgumentException("connectTimeout must be positive, was " + connectTimeout);
        }
    }

    private static Duration capped(Duration duration) {
        return duration.compareTo(NEVER) > 0 ? NEVER : duration;
    }

    /** Returns a copy with these addresses, size and times, and with the same security settings. */
    private RSocketSpec withSocketSettings(
            Address newBind,
            Optional<Address> newAdvertised,
            int newMaxMessageBytes,
            Duration newKeepAlive,
            Duration newKeepAliveTimeout,
            Duration newConnectTimeout) {
        return new RSocketSpec(
                newBind,
                newAdvertised,
                newMaxMessageBytes,
                newKeepAlive,
                newKeepAliveTimeout,
                newConnectTimeout,
                tls,
                secret,
                bounds,
                isInsecure,
                isEncryptionOptional);
    }

    /** Returns a copy with these security settings, and with the same addresses, size and times. */
    private RSocketSpec withSecuritySettings(
            Optional<Tls> newTls,
            Optional<Keyring> newSecret,
            Bounds newBounds,
            boolean newInsecure,
            boolean newEncryptionOptional) {
        return new RSocketSpec(
                bind,
                advertised,
                maxMessageBytes,
                keepAlive,
                keepAliveTimeout,
                connectTimeout,
                newTls,
                newSecret,
                newBounds,
                newInsecure,
                newEncryptionOptional);
    }

    /** Returns a copy that listens on this address. */
    public RSocketSpec withBind(Address address) {
        return withSocketSettings(address, advertised, maxMessageBytes, keepAlive, keepAliveTimeout, connectTimeout);
    }

    /** Returns a copy that gives this address to other nodes. */
    public RSocketSpec withAdvertised(Address address) {
        if (address.isUnspecified() || address.port() == 0) {
            throw new IllegalArgumentException(
                    address + " cannot be advertised: others could not reach this node there");
        }
        return withSocketSettings(
                bind, Optional.of(address), maxMessageBytes, keepAlive, keepAliveTimeout, connectTimeout);
    }

    /** Returns a copy with this size of the largest message. */
    public RSocketSpec withMaxMessageBytes(int bytes) {
        return withSocketSettings(bind, advertised, bytes, keepAlive, keepAliveTimeout, connectTimeout);
    }

    /** Returns a copy that tests connections at this interval, and closes those that are silent for the timeout. */
    public RSocketSpec withKeepAlive(Duration every, Duration timeout) {
        return withSocketSettings(bind, advertised, maxMessageBytes, every, timeout, connectTimeout);
    }

    /** Returns a copy with this time limit for connecting. */
    public RSocketSpec withConnectTimeout(Duration timeout) {
        return withSocketSettings(bind, advertised, maxMessageBytes, keepAlive, keepAliveTimeout, timeout);
    }

    /** Returns a copy that encrypts all connections, and requires a certificate of both sides. */
    public RSocketSpec tls(Tls settings) {
        return withSecuritySettings(Optional.of(settings), secret, bounds, isInsecure, isEncryptionOptional);
    }

    /**
     * Returns a copy that encrypts all connections, and connects only to nodes that know one of these cluster keys.
     */
    public RSocketSpec secret(Keyring keys) {
        return withSecuritySettings(tls, Optional.of(keys), bounds, isInsecure, isEncryptionOptional);
    }

    /**
     * Returns a copy that may listen beyond loopback although anyone who reaches the port can read and write. A cluster
     * key is still required of peers, unless encryption is {@linkplain #optionalEncryption optional} too.
     */
    public RSocketSpec insecure() {
        return withSecuritySettings(tls, secret, bounds, true, isEncryptionOptional);
    }

    /**
     * Returns a copy that also connects to nodes that do not encrypt, or have no certificate. It is for the first of
     * the two rollouts in which a running cluster gets a key or certificates.
     */
    public RSocketSpec optionalEncryption() {
        return withSecuritySettings(tls, secret, bounds, isInsecure, true);
    }

    /** Returns whether connections without TLS may be used. */
    boolean takesPlain() {
        return isEncryptionOptional || tls.map(Tls::takesPlain).orElse(secret.isEmpty());
    }

    /** Returns whether a peer is refused unless it proves a cluster key. */
    boolean requiresKey() {
        return secret.isPresent() && !(isInsecure && takesPlain());
    }

    /** Returns a copy with another value for one resource limit of peers. */
    public RSocketSpec bound(Bound bound, int value) {
        return withSecuritySettings(tls, secret, bounds.with(bound, value), isInsecure, isEncryptionOptional);
    }
}
