package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.rsocket.CertificateAuthority;
import io.fluxgossip.rsocket.RSocketGossip;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.ssl.SslBundleRegistrar;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An SSL bundle of the application encrypts its node. */
class SslBundleTest {

    private static final String PASSWORD = "secret";
    private static final String AES_128 = "TLS_AES_128_GCM_SHA256";
    private static final String AES_256 = "TLS_AES_256_GCM_SHA384";
    private static final String OF_TLS_12 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

    /** Two cipher suites of TLS 1.3 and one of TLS 1.2, which a node without options accepts. */
    private static final List<String> OFFERS = List.of(AES_128, AES_256, OF_TLS_12);

    private static final CertificateAuthority OLD = CertificateAuthority.named("old");
    private static final CertificateAuthority FRESH = CertificateAuthority.named("fresh");

    /** The authorities, by the alias of the key that each has signed. */
    private static final Map<String, CertificateAuthority> AUTHORITIES = Map.of("old", OLD, "fresh", FRESH);

    private static ApplicationContextRunner encrypted() {
        X509Bundle own = OLD.issue("shop-1");
        return Applications.shop()
                .withPropertyValues(
                        "fluxgossip.ssl.bundle=gossip",
                        "spring.ssl.bundle.pem.gossip.keystore.certificate=" + own.getCertificatePathPEM(),
                        "spring.ssl.bundle.pem.gossip.keystore.private-key=" + own.getPrivateKeyPEM(),
                        "spring.ssl.bundle.pem.gossip.truststore.certificate="
                                + OLD.bundle().getCertificatePEM());
    }

    private static SslBundle withOptions(SslBundle bundle, String protocols, String ciphers) {
        return SslBundle.of(bundle.getStores(), bundle.getKey(), SslOptions.of(split(ciphers), split(protocols)));
    }

    private static String[] split(String names) {
        return names.isEmpty() ? new String[0] : names.split(" ");
    }

    private static SslBundle bundle(CertificateAuthority authority) {
        X509Bundle own = authority.issue("shop-1");
        return SslBundle.of(new PemSslStoreBundle(
                PemSslStoreDetails.forCertificate(own.getCertificatePathPEM()).withPrivateKey(own.getPrivateKeyPEM()),
                PemSslStoreDetails.forCertificate(authority.bundle().getCertificatePEM())));
    }

    /** Asserts that a peer that trusts only this authority can join the node. */
    private static void assertThatAPeerMeets(GossipNode node, CertificateAuthority authority) {
        GossipNode peer = RSocketGossip.cluster("shop")
                .name("shop-2")
                .tls(authority.tls("shop-2"))
                .seeds(Seeds.fixed(node.address()))
                .startNow(Applications.LIMIT);
        try {
            assertThat(Applications.awaitMet(peer, node).member().name()).isEqualTo("shop-1");
            // Otherwise the node would wait for the peer to fail before it leaves.
            peer.leave().block(Applications.LIMIT);
        } finally {
            peer.dispose();
        }
    }

    /** Returns a bundle with two keys that selects the one with this alias. */
    private static SslBundle naming(String alias) throws GeneralSecurityException, IOException {
        KeyStore own = KeyStore.getInstance("PKCS12");
        own.load(null, null);
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        for (Map.Entry<String, CertificateAuthority> named : AUTHORITIES.entrySet()) {
            X509Bundle leaf = named.getValue().issue("shop-1");
            own.setKeyEntry(
                    named.getKey(), leaf.getKeyPair().getPrivate(), PASSWORD.toCharArray(), leaf.getCertificatePath());
            trusted.setCertificateEntry(
                    named.getKey(), named.getValue().bundle().getCertificate());
        }
        return SslBundle.of(SslStoreBundle.of(own, PASSWORD, trusted), SslBundleKey.of(PASSWORD, alias));
    }

    @Test
    @Tag("long")
    void theNodeUsesTheKeyThatTheBundleNames() {
        encrypted().run(context -> {
            for (Map.Entry<String, CertificateAuthority> named : AUTHORITIES.entrySet()) {
                context.getBean(SslBundleRegistry.class).updateBundle("gossip", naming(named.getKey()));
                assertThatAPeerMeets(context.getBean(GossipNode.class), named.getValue());
            }
        });
    }

    @Test
    void aliasThatTheKeyStoreLacksFailsTheStart() {
        SslBundle misnamed = SslBundle.of(bundle(OLD).getStores(), SslBundleKey.of(null, "absent"));
        Applications.shop()
                .withBean(SslBundleRegistrar.class, () -> registry -> registry.registerBundle("misnamed", misnamed))
                .withPropertyValues("fluxgossip.ssl.bundle=misnamed")
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("does not contain alias 'absent'"));
    }

    private static ApplicationContextRunner restricted(String protocols, String ciphers) {
        return encrypted()
                .withPropertyValues(
                        "spring.ssl.bundle.pem.gossip.options.enabled-protocols=" + protocols.replace(' ', ','),
                        "spring.ssl.bundle.pem.gossip.options.ciphers=" + ciphers.replace(' ', ','));
    }

    /** Returns those of {@link #OFFERS} with which the node completes a handshake. */
    private static List<String> acceptedBy(GossipNode node) {
        return OFFERS.stream().filter(cipher -> accepts(node, cipher)).toList();
    }

    private static boolean accepts(GossipNode node, String cipher) {
        SSLSocketFactory sockets = bundle(OLD).createSslContext().getSocketFactory();
        try (SSLSocket socket = (SSLSocket)
                sockets.createSocket(node.address().host(), node.address().port())) {
            socket.setSoTimeout((int) Applications.LIMIT.toMillis());
            socket.setEnabledCipherSuites(new String[] {cipher});
            socket.startHandshake();
            return true;
        } catch (SSLException refused) {
            return false;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static Stream<Arguments> options() {
        return Stream.of(
                Arguments.of("", "", OFFERS),
                Arguments.of("TLSv1.3", "", List.of(AES_128, AES_256)),
                Arguments.of("TLSv1.2", "", List.of(OF_TLS_12)),
                Arguments.of("TLSv1.3", AES_256, List.of(AES_256)),
                Arguments.of("", AES_256 + " " + OF_TLS_12, List.of(AES_256, OF_TLS_12)));
    }

    @ParameterizedTest
    @MethodSource("options")
    void nodeAcceptsOnlyWhatTheOptionsAllow(String protocols, String ciphers, List<String> accepted) {
        restricted(protocols, ciphers).run(context -> {
            assertThat(acceptedBy(context.getBean(GossipNode.class))).isEqualTo(accepted);
            assertThatAPeerMeets(context.getBean(GossipNode.class), OLD);
        });
    }

    @Test
    void nodeOffersOnlyWhatTheOptionsAllowWhenItDials() throws IOException {
        SSLServerSocketFactory sockets = bundle(OLD).createSslContext().getServerSocketFactory();
        try (ServerSocket seed = sockets.createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            seed.setSoTimeout((int) Applications.LIMIT.toMillis());
            restricted("TLSv1.2", OF_TLS_12)
                    .withPropertyValues("fluxgossip.seeds=127.0.0.1:" + seed.getLocalPort())
                    .run(context -> {
                        try (SSLSocket dialled = (SSLSocket) seed.accept()) {
                            assertThat(dialled.getSession().getCipherSuite()).isEqualTo(OF_TLS_12);
                        }
                        context.getBean(GossipNode.class).dispose();
                    });
        }
    }

    @Test
    void reloadedOptionsApplyAlsoWithTheSameCertificate() {
        restricted("TLSv1.3", AES_256).run(context -> {
            GossipNode node = context.getBean(GossipNode.class);
            SslBundle first = context.getBean(SslBundles.class).getBundle("gossip");

            context.getBean(SslBundleRegistry.class).updateBundle("gossip", withOptions(first, "", AES_128));
            Await.until("the new options apply", () -> acceptedBy(node).equals(List.of(AES_128)));

            context.getBean(SslBundleRegistry.class).updateBundle("gossip", withOptions(first, "", ""));
            Await.until("no options apply", () -> acceptedBy(node).equals(OFFERS));
        });
    }

    /** The last two have a cipher of another version, and one for another type of key. */
    @ParameterizedTest
    @CsvSource({"TLSv1.1, ''", "'', TLS_MISSPELT", "TLSv1.3, " + OF_TLS_12, "'', TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
    })
    @Tag("slow")
    void optionsThatAllowNoConnectionFailTheStartAndAreNotReloaded(String protocols, String ciphers) {
        restricted(protocols, ciphers)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("TLS cannot use"));

        try (LogLines log = new LogLines()) {
            restricted("TLSv1.3", AES_256).run(context -> {
                SslBundle first = context.getBean(SslBundles.class).getBundle("gossip");
                context.getBean(SslBundleRegistry.class).updateBundle("gossip", withOptions(first, protocols, ciphers));

                log.await("cannot use the new credentials", protocols, ciphers);
                assertThat(acceptedBy(context.getBean(GossipNode.class))).containsExactly(AES_256);
            });
        }
    }

    @Test
    void unsupportedNamesAmongUsableOptionsAreNamed() {
        try (LogLines log = new LogLines()) {
            restricted("TLSv1.1 TLSv1.3", "TLS_MISSPELT " + AES_256)
                    .run(context -> assertThat(acceptedBy(context.getBean(GossipNode.class)))
                            .containsExactly(AES_256));

            assertThat(log.count("does not support [TLSv1.1, TLS_MISSPELT]")).isOne();
            assertThat(log.errors()).isEmpty();
        }
    }
}
