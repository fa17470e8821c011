package io.fluxgossip.rsocket.encryption;

import io.fluxgossip.rsocket.tls.Credentials;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents the certificate of the node to every peer. The key managers of Java present none to a peer that does not
 * trust its authority, and then neither side could name the cause.
 */
final class SingleKeyManager extends X509ExtendedKeyManager {

    private static final String ALIAS = "node";

    private final Credentials credentials;

    SingleKeyManager(Credentials credentials) {
        this.credentials = credentials;
    }

    /** Returns the alias of the node's key if its algorithm is one of those that the handshake allows; else null. */
    private @Nullable String aliasIfTypeMatches(String... keyTypes) {
        String ownKeyType = credentials.certificate().getPublicKey().getAlgorithm();
        // Bouncy Castle appends the curve, as in "EC/secp256r1".
        return Stream.of(keyTypes).map(type -> type.split("/", 2)[0]).anyMatch(ownKeyType::equals) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return aliasIfTypeMatches(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return aliasIfTypeMatches(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return aliasIfTypeMatches(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return aliasIfTypeMatches(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return credentials.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return credentials.key();
    }
}
