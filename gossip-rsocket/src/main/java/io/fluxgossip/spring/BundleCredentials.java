package io.fluxgossip.spring;

import io.fluxgossip.rsocket.encryption.CredentialSource;
import io.fluxgossip.rsocket.encryption.TlsOptions;
import io.fluxgossip.rsocket.tls.Credentials;
import io.fluxgossip.rsocket.tls.Tls;
import java.security.KeyStore;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import reactor.core.publisher.Sinks;

/** Reads credentials and options from an SSL bundle of Spring Boot, again each time that the bundle is reloaded. */
final class BundleCredentials {

    private BundleCredentials() {}

    /** Fails if there is no such bundle. */
    static Tls tls(SslBundles bundles, String name) {
        List<String> known = bundles.getBundleNames();
        if (!known.contains(name)) {
            throw new IllegalArgumentException("no SSL bundle has this name, those of spring.ssl.bundle are " + known);
        }
        Sinks.Many<String> reloaded = Sinks.many().replay().latestOrDefault(name);
        bundles.addBundleUpdateHandler(
                name, bundle -> reloaded.tryEmitNext(name).orThrow());
        return Tls.from(new CredentialSource(reloaded.asFlux()
                .map(bundles::getBundle)
                .map(bundle -> new CredentialSource.Loaded(of(bundle), optionsOf(bundle)))));
    }

    private static TlsOptions optionsOf(SslBundle bundle) {
        SslOptions options = bundle.getOptions();
        return new TlsOptions(listOf(options.getEnabledProtocols()), listOf(options.getCiphers()));
    }

    private static List<String> listOf(String @Nullable [] names) {
        return names == null ? List.of() : List.of(names);
    }

    private static Credentials of(SslBundle bundle) {
        KeyStore own = bundle.getStores().getKeyStore();
        KeyStore trusted = bundle.getStores().getTrustStore();
        if (own == null || trusted == null) {
            throw new IllegalArgumentException(
                    "the SSL bundle must have a keystore, for this node, and a truststore, for its peers");
        }
        bundle.getKey().assertContainsAlias(own);
        String alias = bundle.getKey().getAlias();
        return alias == null || alias.isEmpty()
                ? Credentials.of(own, password(bundle), trusted)
                : Credentials.of(own, alias, password(bundle), trusted);
    }

    private static char[] password(SslBundle bundle) {
        String ofKey = bundle.getKey().getPassword();
        return chars(ofKey == null ? bundle.getStores().getKeyStorePassword() : ofKey);
    }

    private static char[] chars(@Nullable String password) {
        return password == null ? new char[0] : password.toCharArray();
    }
}
