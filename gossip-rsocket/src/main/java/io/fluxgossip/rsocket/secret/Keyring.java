package io.fluxgossip.rsocket.secret;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.rsocket.wire.Frame;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * The cluster keys that a node accepts. Two nodes connect only if each proves that it has a key that the other one
 * accepts. A node uses its first key for the proof. Safe to use from any thread, and may be shared by several nodes.
 *
 * <p>To change the key of a running cluster, {@link #replace} the keys of all nodes three times: old and new, new and
 * old, new alone. Open connections stay open.
 *
 * <p>Cluster keys control who can join. They do not encrypt: an attacker on the network can read the traffic, and take
 * over a connection if the traffic can be modified. Use {@link io.fluxgossip.rsocket.tls.Tls} against that, alone or
 * together with keys.
 */
public final class Keyring {

    /** Shortest key, in bytes of UTF-8. An attacker can try keys without a limit, so it must not be guessable. */
    public static final int MIN_KEY_BYTES = 16;

    /** Some editors put it in front of a text, where people do not see it. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final SecureRandom random = Hashes.random();

    /** Each key as it was given, and behind it the same with or without a byte order mark. */
    private volatile List<SecretKey> keys;

    /** Which form of the first key this node shows to others: 0 as it was given, 1 the other one. */
    private final AtomicInteger shown = new AtomicInteger();

    private Keyring(List<SecretKey> keys) {
        this.keys = keys;
    }

    /**
     * Creates a keyring from random text, for example the output of {@code openssl rand -base64 32}. White space around
     * a key is ignored.
     */
    public static Keyring of(String first, String... others) {
        return new Keyring(keys(first, others));
    }

    /** Replaces the keys. New connections use the new ones. */
    public void replace(String first, String... others) {
        keys = keys(first, others);
    }

    private static List<SecretKey> keys(String first, String... others) {
        return Stream.concat(Stream.of(first), Stream.of(others))
                .flatMap(text -> Stream.of(key(text), secret(otherForm(text.strip()))))
                .toList();
    }

    private static String otherForm(String key) {
        return key.startsWith(BYTE_ORDER_MARK) ? key.substring(1) : BYTE_ORDER_MARK + key;
    }

    private static SecretKey key(String text) {
        byte[] bytes = text.strip().getBytes(StandardCharsets.UTF_8);
        if (bytes.length < MIN_KEY_BYTES) {
            throw new IllegalArgumentException("a cluster key must have at least " + MIN_KEY_BYTES
                    + " bytes, this one has " + bytes.length + "; 'openssl rand -base64 32' writes a good one");
        }
        return secret(text.strip());
    }

    private static SecretKey secret(String text) {
        return new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), Hashes.MAC);
    }

    /** All that are accepted. */
    List<SecretKey> keys() {
        return keys;
    }

    /** The one that this node shows when it dials. */
    SecretKey own() {
        return keys.get(shown.get());
    }

    /**
     * A peer does not know the key that this node has shown. Nodes of c2d4ab5 take a byte order mark for a part
     * of the key, so the next attempt is made with the other form.
     */
    void refused() {
        shown.updateAndGet(form -> 1 - form);
    }

    Bytes nonce() {
        byte[] bytes = new byte[Frame.HASH_BYTES];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Without the keys. */
    @Override
    public String toString() {
        return "a ring of " + keys.size() / 2 + " keys";
    }
}
