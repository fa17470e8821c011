package io.fluxgossip.rsocket.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The certificate that a node presents, and the authorities that it trusts.
 *
 * @param key belongs to the first certificate of the chain
 * @param chain certificate of the node, followed by intermediate certificates
 * @param authorities a peer is trusted if one of them has signed its certificate
 */
public record Credentials(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {

    public Credentials {
        chain = List.copyOf(chain);
        authorities = List.copyOf(authorities);
        if (chain.isEmpty()) {
            throw new IllegalArgumentException("the certificate of this node is missing");
        }
        if (authorities.isEmpty()) {
            throw new IllegalArgumentException("there is no certificate authority to verify peers with");
        }
        if (!keyMatches(key, chain.getFirst())) {
            if (chain.stream().anyMatch(later -> keyMatches(key, later))) {
                throw new IllegalArgumentException("the certificate chain has the wrong order: it begins with "
                        + chain.getFirst().getSubjectX500Principal()
                        + "; put the node's own certificate first, and its authorities after it");
            }
            throw new IllegalArgumentException("the private key does not fit the certificate of "
                    + chain.getFirst().getSubjectX500Principal());
        }
    }

    /**
     * Reads credentials from key stores.
     *
     * @param own must contain exactly one private key, with its certificate chain
     * @param password the password of that key
     * @param trusted its trusted certificate entries are the authorities, or if it has none, the self-signed
     *     certificates of its keys; may be the same store as {@code own}
     */
    public static Credentials of(KeyStore own, char[] password, KeyStore trusted) {
        try {
            return of(own, aliasOfOnlyKey(own), password, trusted);
        } catch (GeneralSecurityException failure) {
            throw unreadable(failure);
        }
    }

    /**
     * Reads credentials as {@link #of(KeyStore, char[], KeyStore)} does, from a store that may have several keys.
     *
     * @param alias the name of the private key in {@code own}
     */
    public static Credentials of(KeyStore own, String alias, char[] password, KeyStore trusted) {
        try {
            if (!(own.getKey(alias, password) instanceof PrivateKey key)) {
                throw new IllegalArgumentException("the key store has no private key '" + alias + "'");
            }
            return new Credentials(key, certificates(own.getCertificateChain(alias)), authorities(trusted));
        } catch (GeneralSecurityException failure) {
            throw unreadable(failure);
        }
    }

    private static IllegalArgumentException unreadable(GeneralSecurityException failure) {
        return new IllegalArgumentException("the key store cannot be read: " + failure.getMessage(), failure);
    }

    private static String aliasOfOnlyKey(KeyStore store) throws GeneralSecurityException {
        List<String> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                keys.add(alias);
            }
        }
        if (keys.size() != 1) {
            throw new IllegalArgumentException("the key store must hold one private key, it holds " + keys);
        }
        return keys.getFirst();
    }

    private static List<X509Certificate> authorities(KeyStore store) throws GeneralSecurityException {
        List<X509Certificate> found = new ArrayList<>();
        List<X509Certificate> selfSigned = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isCertificateEntry(alias)) {
                found.addAll(certificates(store.getCertificate(alias)));
            } else if (store.getCertificate(alias) instanceof X509Certificate own
                    && own.getIssuerX500Principal().equals(own.getSubjectX500Principal())) {
                selfSigned.add(own);
            }
        }
        return found.isEmpty() ? selfSigned : found;
    }

    private static List<X509Certificate> certificates(Certificate... certificates) {
        return Stream.of(certificates).map(X509Certificate.class::cast).toList();
    }

    /**
     * Whether the private key belongs to the certificate, tested by signing a byte and verifying the signature. Keys of
     * other algorithms than RSA, EC and EdDSA pass, and are tested only by the TLS handshake.
     */
    private static boolean keyMatches(PrivateKey key, X509Certificate certificate) {
        String algorithm = switch (certificate.getPublicKey().getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case "EdDSA" -> "EdDSA";
            default -> "";
        };
        try {
            return algorithm.isEmpty() || verifies(Signature.getInstance(algorithm), key, certificate);
        } catch (GeneralSecurityException wrongKeyType) {
            return false;
        }
    }

    private static boolean verifies(Signature signature, PrivateKey key, X509Certificate certificate)
            throws GeneralSecurityException {
        signature.initSign(key);
        signature.update((byte) 1);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update((byte) 1);
        return signature.verify(signed);
    }

    /** Returns the node's own certificate. */
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /**
     * Returns the names in the node's own certificate. By default, {@link Tls} accepts it for members with these names.
     */
    public List<String> names() {
        return CertificateNames.of(certificate());
    }

    /** Returns the subject and the expiry of the certificate, and never the key. */
    @Override
    public String toString() {
        return certificate().getSubjectX500Principal() + " until "
                + certificate().getNotAfter().toInstant();
    }
}
