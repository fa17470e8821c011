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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** Certificates and the cluster key, in files: arguments would be visible in the list of processes. */
final class SecurityOptions {

    private static final Duration READ_LIMIT = Duration.ofSeconds(20);

    @ArgGroup(exclusive = false)
    private @Nullable PemFiles pem;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "File with the cluster key, which all members need.")
    private @Nullable Path secret;

    private boolean looksLikeSeveralKeys;

    /** The three PEM files, which must be given together. */
    private static final class PemFiles {

        @Option(
                names = "--tls-cert",
                required = true,
                paramLabel = "FILE",
                description = "Certificate of this node in PEM format, followed by intermediate certificates.")
        private Path certificate = Path.of("");

        @Option(names = "--tls-key", required = true, paramLabel = "FILE", description = "Private key in PEM format.")
        private Path key = Path.of("");

        @Option(
                names = "--tls-ca",
                required = true,
                paramLabel = "FILE",
                description = "Trusted authorities in PEM format.")
        private Path authorities = Path.of("");

        private Tls tls() {
            return Tls.pem(certificate, key, authorities);
        }
    }

    /** Takes the files that no option has named from environment variables. */
    void completeFrom(Map<String, String> environment) {
        if (secret == null && environment.containsKey("GOSSIP_SECRET_FILE")) {
            if (environment.get("GOSSIP_SECRET_FILE").isEmpty()) {
                throw new IllegalArgumentException("GOSSIP_SECRET_FILE is empty; name a file, or unset it");
            }
            secret = Path.of(environment.get("GOSSIP_SECRET_FILE"));
        }
        List<Path> files = Stream.of("GOSSIP_TLS_CERT", "GOSSIP_TLS_KEY", "GOSSIP_TLS_CA")
                .map(environment::get)
                .filter(Objects::nonNull)
                .map(Path::of)
                .toList();
        if (pem == null && !files.isEmpty()) {
            if (files.size() < 3) {
                throw new IllegalArgumentException("GOSSIP_TLS_CERT, GOSSIP_TLS_KEY and GOSSIP_TLS_CA belong together");
            }
            pem = new PemFiles();
            pem.certificate = files.get(0);
            pem.key = files.get(1);
            pem.authorities = files.get(2);
        }
    }

    /** Adds the given certificates and key to a node. Throws {@link IllegalArgumentException} if they are unusable. */
    RSocketGossip guard(RSocketGossip node) {
        RSocketGossip encrypted = pem == null ? node : node.tls(pem.tls());
        if (secret == null) {
            return encrypted;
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
        return Optional.ofNullable(pem)
                .map(files -> Mono.from(files.tls().credentials()).block(READ_LIMIT))
                .map(Credentials::names)
                .flatMap(names -> names.stream().findFirst());
    }
}
