package io.fluxgossip.examples.cli;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** A certificate authority that issues PEM files, and returns the command-line options for them. */
final class PemFolder {

    private static final Duration LONG = Duration.ofDays(365);

    private final Path folder;
    private final X509Bundle authority;

    /** Creates a folder with a new authority. */
    PemFolder(Path parent, String name) throws Exception {
        folder = Files.createDirectory(parent.resolve(name));
        authority = new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(folder.resolve("ca.crt"), authority.getCertificatePEM());
    }

    /** Adds the authority of the other folder to the trusted certificates of this one. */
    void trust(PemFolder other) throws IOException {
        Files.writeString(
                folder.resolve("ca.crt"), "\n" + other.authority.getCertificatePEM(), StandardOpenOption.APPEND);
    }

    /** Issues a certificate for this name, and returns the options that use it. */
    List<String> options(String name) throws Exception {
        return options(name, LONG);
    }

    /** Issues a certificate for this name that expires after {@code left}, and returns the options that use it. */
    List<String> options(String name, Duration left) throws Exception {
        return issue(name, new CertificateBuilder().subject("CN=" + name), left);
    }

    /** Issues a certificate without a common name, as cert-manager does for {@code dnsNames}. */
    List<String> optionsForDnsNames(List<String> names) throws Exception {
        CertificateBuilder request = new CertificateBuilder().subject("O=test");
        // addSanDnsName refuses a wildcard, so this writes the DER of the extension: a sequence of short DNS names.
        String elements = names.stream()
                .map(name -> "\u0082" + (char) name.length() + name)
                .collect(Collectors.joining());
        byte[] sequence = ("0" + (char) elements.length() + elements).getBytes(StandardCharsets.ISO_8859_1);
        request.addExtensionOctetString("2.5.29.17", /* critical= */ false, sequence);
        return issue("tls", request, LONG);
    }

    private List<String> issue(String name, CertificateBuilder request, Duration left) throws Exception {
        X509Bundle leaf = request.ecp256()
                .notBefore(Instant.now().minus(LONG))
                .notAfter(Instant.now().plus(left))
                .buildIssuedBy(authority);
        Path certificate = Files.writeString(folder.resolve(name + ".crt"), leaf.getCertificatePathPEM());
        Path key = Files.writeString(folder.resolve(name + ".key"), leaf.getPrivateKeyPEM());
        return options(certificate, key);
    }

    private List<String> options(Path certificate, Path key) {
        return List.of(
                "--tls-cert", certificate.toString(),
                "--tls-key", key.toString(),
                "--tls-ca", folder.resolve("ca.crt").toString());
    }
}
