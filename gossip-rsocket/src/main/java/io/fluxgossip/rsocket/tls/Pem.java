package io.fluxgossip.rsocket.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads credentials from PEM files (RFC 7468). */
final class Pem {

    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]+)-----END \\1-----");

    private static final String FORMAT = "PEM format, which is ASCII or UTF-8, not UTF-16";

    /** Tags of ASN.1 types in DER. */
    private static final int INTEGER = 0x02;

    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;

    private Pem() {}

    /** Reads the three files. Throws an {@link IllegalArgumentException} that names the file if one is unusable. */
    static Credentials credentials(Path certificate, Path key, Path authorities) {
        List<X509Certificate> chain = certificates(certificate);
        // If an authority comes first, the key is still read, so that the error can name the order.
        X509Certificate own = chain.stream()
                .filter(one -> one.getBasicConstraints() < 0)
                .findFirst()
                .orElse(chain.getFirst());
        return new Credentials(key(key, own.getPublicKey()), chain, certificates(authorities));
    }

    private static List<X509Certificate> certificates(Path file) {
        List<X509Certificate> found = new ArrayList<>();
        List<MatchResult> blocks = blocks(read(file), "CERTIFICATE");
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (MatchResult block : blocks) {
                found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(decode(block))));
            }
        } catch (GeneralSecurityException | IllegalArgumentException broken) {
            throw new IllegalArgumentException(file + " holds a broken certificate: " + broken.getMessage(), broken);
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException(file + " holds no certificate in " + FORMAT);
        }
        return found;
    }

    private static PrivateKey key(Path file, PublicKey publicKey) {
        String text = read(file);
        MatchResult block = blocks(text, "PRIVATE KEY").stream().findFirst().orElse(null);
        if (block == null
                ? text.contains("Proc-Type: 4,ENCRYPTED")
                : block.group(1).startsWith("ENCRYPTED")) {
            throw new IllegalArgumentException(file + " holds an encrypted key; use a key store for that, or decrypt"
                    + " it with: openssl pkey -in FILE -out NEW_FILE");
        }
        if (block == null) {
            throw new IllegalArgumentException(file + " holds no private key in " + FORMAT + "; convert a DER file with"
                    + " 'openssl pkey -inform DER', or read a key store with Tls.keyStore");
        }
        try {
            byte[] bytes = block.group(1).equals("PRIVATE KEY") ? decode(block) : toPkcs8(decode(block), publicKey);
            return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(bytes));
        } catch (GeneralSecurityException | IllegalArgumentException broken) {
            throw new IllegalArgumentException(
                    file + " holds no private key for its certificate, or a broken one", broken);
        }
    }

    /**
     * Returns the blocks whose label ends with {@code kind}. Group 1 of each is the label, and group 2 the Base64 text.
     */
    private static List<MatchResult> blocks(String text, String kind) {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(1).endsWith(kind))
                .toList();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    file + " cannot be read (" + unreadable.getClass().getSimpleName() + ")", unreadable);
        }
    }

    private static byte[] decode(MatchResult block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    /**
     * Converts a key in PKCS#1 or SEC 1, as cert-manager and OpenSSL write them, to the PKCS#8 that Java reads. PKCS#8
     * adds only a version and the algorithm identifier, which is copied from the start of the certificate's public key.
     */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        byte[] encoded = publicKey.getEncoded();
        int from = contentOffset(encoded, 0);
        int length = encoded[from + 1];
        byte[] algorithm = Arrays.copyOfRange(encoded, from, from + 2 + length);
        return derElement(SEQUENCE, derElement(INTEGER, new byte[1]), algorithm, derElement(OCTET_STRING, key));
    }

    /** Returns the offset of the content of a DER element, after its tag and its length (X.690, 8.1.3). */
    private static int contentOffset(byte[] der, int elementOffset) {
        int length = der[elementOffset + 1];
        return elementOffset + 2 + (length < 0 ? length & 0x7F : 0);
    }

    /** Encodes a DER element whose content is the concatenated parts, of less than 64 KiB in all. */
    private static byte[] derElement(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xFF) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7F) {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
