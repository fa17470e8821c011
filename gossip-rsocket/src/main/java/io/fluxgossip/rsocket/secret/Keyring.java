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

    /** Some editors put this invisible character at the start of a file, so a key may begin with it by accident. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final SecureRandom random = Hashes.random();

    /** Two forms of each key: as it was given, and then with its byte order mark added or removed. */
    private volatile List<SecretKey> keys;

    /** Index of the form of the first key that this node uses when it dials: 0 as it was given, 1 the other form. */
    private final AtomicInteger proofKeyIndex = new AtomicInteger();

    private Keyring(List<SecretKey> keys) {
        this.keys = keys;
    }

    /**
     * Creates a keyring from random text, for example the output of {@code openssl rand -base64 32}. White space around
     * a key is ignored.
     */
    public static Keyring of(String first, String... others) {
        return new Keyring(parseKeys(first, others));
    }

    /** Replaces the keys. New connections use the new ones. */
    public void replace(String first, String... others) {
        keys = parseKeys(first, others);
    }

    private static List<SecretKey> parseKeys(String first, String... others) {
        return Stream.concat(Stream.of(first), Stream.of(others))
                .flatMap(text -> Stream.of(validatedKey(text), toSecretKey(toggleByteOrderMark(text.strip()))))
                .toList();
    }

    private static String toggleByteOrderMark(String key) {
        return key.startsWith(BYTE_ORDER_MARK) ? key.substring(1) : BYTE_ORDER_MARK + key;
    }

    private static SecretKey validatedKey(String text) {
        byte[] bytes = text.strip().getBytes(StandardCharsets.UTF_8);
        if (bytes.length < MIN_KEY_BYTES) {
            throw new IllegalArgumentException("a cluster key must have at least " + MIN_KEY_BYTES
                    + " bytes, this one has " + bytes.length + "; 'openssl rand -base64 32' writes a good one");
        }
        return toSecretKey(text.strip());
    }

    private static SecretKey toSecretKey(String text) {
        return new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), Hashes.MAC);
    }

    /** Returns all accepted keys, in both forms. */
    List<SecretKey> keys() {
        return keys;
    }

    /** Returns the key with which this node proves itself on a connection that it opens. */
    SecretKey proofKey() {
        return keys.get(proofKeyIndex.get());
    }

    /**
     * Switches to the other form of the first key, after a peer has refused a proof. Nodes of the first release treat
     * a byte order mark as part of the key, so they accept only one of the two forms.
     */
    void switchKeyForm() {
        proofKeyIndex.updateAndGet(form -> 1 - form);
    }

    /** Returns 32 random bytes. */
    Bytes nonce() {
        byte[] bytes = new byte[Frame.HASH_BYTES];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Returns the number of keys, and never the keys themselves. */
    @Override
    public String toString() {
        return "a ring of " + keys.size() / 2 + " keys";
    }
}
