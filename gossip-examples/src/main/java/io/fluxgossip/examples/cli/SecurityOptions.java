package io.fluxgossip.examples.cli;

import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.rsocket.tls.Credentials;
import io.fluxgossip.rsocket.tls.Tls;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** Certificates and the cluster key, in files: arguments would be visible in the list of processes. */
final class SecurityOptions {

    private static final Duration READ_LIMIT = Duration.ofSeconds(20);

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            defaultValue = "${env:GOSSIP_TLS_CERT}",
            description = "Certificate of this node in PEM format, followed by intermediate certificates"
                    + " (default: $GOSSIP_TLS_CERT).")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            defaultValue = "${env:GOSSIP_TLS_KEY}",
            description = "Private key in PEM format (default: $GOSSIP_TLS_KEY).")
    private @Nullable Path privateKey;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            defaultValue = "${env:GOSSIP_TLS_CA}",
            description = "Trusted authorities in PEM format (default: $GOSSIP_TLS_CA).")
    private @Nullable Path authorities;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            defaultValue = "${env:GOSSIP_SECRET_FILE}",
            description = "File with the cluster key, which all members need (default: $GOSSIP_SECRET_FILE).")
    private @Nullable Path secret;

    @Option(names = "--tls-optional", description = "Also connect to nodes that do not encrypt, during a rollout.")
    private boolean isEncryptionOptional;

    @Option(
            names = "--insecure",
            description = "Listen beyond loopback although anyone can join."
                    + " A key is still required of peers, unless --tls-optional is given too.")
    private boolean isInsecure;

    private boolean looksLikeSeveralKeys;

    /** Returns the settings for the three PEM files; empty if none of them is given. */
    private Optional<Tls> tls() {
        if (certificate == null && privateKey == null && authorities == null) {
            return Optional.empty();
        }
        if (certificate == null || privateKey == null || authorities == null) {
            throw new IllegalArgumentException("TLS needs all of --tls-cert, --tls-key and --tls-ca, or of their"
                    + " variables GOSSIP_TLS_CERT, GOSSIP_TLS_KEY and GOSSIP_TLS_CA");
        }
        return Optional.of(Tls.pem(certificate, privateKey, authorities));
    }

    /** Adds the given certificates and key to a node. Throws {@link IllegalArgumentException} if they are unusable. */
    RSocketGossip guard(RSocketGossip node) {
        RSocketGossip open = isInsecure ? node.insecure() : node;
        RSocketGossip lenient = isEncryptionOptional ? open.optionalEncryption() : open;
        RSocketGossip encrypted = tls().map(lenient::tls).orElse(lenient);
        if (secret == null) {
            return encrypted;
        }
        if (secret.toString().isEmpty()) {
            throw new IllegalArgumentException(
                    "--secret-file or GOSSIP_SECRET_FILE is empty; name a file, or unset it");
        }
        String key = read(secret);
        looksLikeSeveralKeys = key.contains(",") || key.strip().contains("\n");
        return encrypted.secret(Keyring.of(key));
    }

    /** Returns a hint if a refusal may be due to a file with the keys of a rotation. Called after {@link #guard}. */
    Optional<String> hintFor(String refusal) {
        return looksLikeSeveralKeys && refusal.contains("another cluster key")
                ? Optional.of("all of " + secret + " is taken for one key; if it has OLD,NEW, keep only one of them")
                : Optional.empty();
    }

    String withHint(String refusal) {
        return refusal + hintFor(refusal).map("; "::concat).orElse("");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (CharacterCodingException otherEncoding) {
            throw new IllegalArgumentException(file + " is not text in UTF-8", otherEncoding);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    file + " cannot be read (" + unreadable.getClass().getSimpleName() + ")", unreadable);
        }
    }

    /** Returns the first name in the certificate, or empty without a certificate. Fails as {@link #guard} does. */
    Optional<String> certifiedName() {
        return tls().map(files -> Mono.from(files.credentials()).block(READ_LIMIT))
                .map(Credentials::names)
                .flatMap(names -> names.stream().findFirst());
    }
}
