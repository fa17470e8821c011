package io.fluxgossip.rsocket.admission;

import io.fluxgossip.model.Bytes;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.Mac;
import javax.crypto.SecretKey;

/**
 * The cryptographic functions for proofs of a cluster key, without checked exceptions. Every Java version has these
 * algorithms.
 */
final class Hashes {

    private Hashes() {}

    /**
     * Returns a random generator that is already seeded. It only computes from then on, so it never blocks an event
     * loop.
     */
    static SecureRandom random() {
        try {
            SecureRandom random = SecureRandom.getInstance("DRBG");
            random.nextBytes(new byte[1]);
            return random;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(missing);
        }
    }

    static Bytes sha256(byte[] content) {
        try {
            return Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(missing);
        }
    }

    static Bytes mac(SecretKey key, byte[] content) {
        try {
            Mac mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            return Bytes.wrap(mac.doFinal(content));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** Compares in constant time, so that an attacker learns nothing from the duration. */
    static boolean areEqual(Bytes one, Bytes other) {
        return MessageDigest.isEqual(one.toArray(), other.toArray());
    }
}
