package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.rsocket.tls.Credentials;
import io.fluxgossip.rsocket.tls.Tls;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Checks that nodes with mutual TLS replicate, and how a node treats its own credentials. */
class TlsTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    private final CertificateAuthority authority = CertificateAuthority.named("authority");

    @AutoClose
    private final Cluster cluster = new Cluster();

    private static void assertReplicate(GossipNode... nodes) {
        List<Topic<String, String>> topics =
                Stream.of(nodes).map(node -> node.topic(SPEC)).toList();
        for (Topic<String, String> writer : topics) {
            String value = "from " + topics.indexOf(writer);
            writer.put("k", value).block(Cluster.LIMIT);
            Await.until("the write has arrived", () -> topics.stream().allMatch(topic -> value.equals(topic.get("k"))));
        }
    }

    @Test
    void threeNodesWithMutualTlsReplicate() {
        assertReplicate(Stream.of("a", "b", "c")
                .map(name -> cluster.start(name, spec -> spec.tls(authority.tls(name))))
                .toArray(GossipNode[]::new));
    }

    @Test
    void credentialsMayComeFromKeyStores() throws Exception {
        char[] password = "changeit".toCharArray();
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", authority.certificate());
        Tls fromStores = Tls.keyStore(authority.issue("a").toKeyStore(password), password, trusted);
        assertReplicate(
                cluster.start("a", spec -> spec.tls(fromStores)),
                cluster.start("b", spec -> spec.tls(authority.tls("b"))));
    }

    /** This is the rolling migration to TLS: each node first accepts both kinds of connection, and then only TLS. */
    @Test
    void nodeWithOptionalTlsReplicatesWithTlsAndPlainPeers() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        GossipNode plain = cluster.start("a");
        GossipNode both = cluster.start(
                "b", spec -> spec.meters(registry).tls(authority.tls("b").optional()));
        assertReplicate(plain, both);
        assertThat(registry.get(GossipMeter.CONNECTIONS_PLAIN.meterName())
                        .functionCounter()
                        .count())
                .isPositive();
        plain.leave().block(Cluster.LIMIT);
        assertReplicate(both, cluster.start("c", spec -> spec.tls(authority.tls("c"))));
    }

    @Test
    void nodeDoesNotStartWithExpiredOrMissingCredentials() {
        Tls expired = Tls.from(Mono.just(
                authority.credentials(authority.issue("a", Instant.now().minusSeconds(60)))));
        assertThatThrownBy(() -> cluster.start("a", spec -> spec.tls(expired)))
                .hasMessageContaining("peers would reject CN=leaf")
                .hasMessageContaining("the certificate has expired");
        Tls nowhere = Tls.pem(Path.of("nowhere.crt"), Path.of("nowhere.key"), Path.of("nowhere.ca"));
        assertThatThrownBy(() -> cluster.start("a", spec -> spec.tls(nowhere)))
                .hasMessageContaining("nowhere.crt cannot be read (NoSuchFileException)");
    }

    @Test
    void certificateNearExpiryIsLoggedAndShownInGauge() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        Instant end = Instant.now().plus(Duration.ofDays(3).plusHours(12));
        Tls ending = Tls.from(Mono.just(authority.credentials(authority.issue("a", end))));
        try (LogLines log = new LogLines()) {
            cluster.start("a", spec -> spec.tls(ending).meters(registry));
            log.await("a@", "its certificate expires at");
        }
        assertThat(registry.get(GossipMeter.CERTIFICATE_DAYS.meterName())
                        .gauge()
                        .value())
                .isBetween(3.0, 3.5);
    }

    @Test
    @Tag("slow")
    void expiryOfIntermediateCertificateIsLoggedAndShownInGaugeAndHealth() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        Mono<Credentials> credentials = Mono.fromSupplier(() -> authority.credentials(
                authority.intermediate(Instant.now().plusSeconds(4)).issue("a")));
        try (LogLines log = new LogLines()) {
            GossipNode node = cluster.start(
                    "a",
                    spec -> spec.tls(Tls.from(credentials.concatWith(Mono.never())))
                            .meters(registry));

            log.await("a@", "an intermediate certificate");
            Await.until("degraded", () -> node.currentHealth().state() == Health.State.DEGRADED);

            assertThat(node.currentHealth().reasons())
                    .singleElement()
                    .asString()
                    .contains("has expired");
            assertThat(registry.get(GossipMeter.CERTIFICATE_DAYS.meterName())
                            .gauge()
                            .value())
                    .isNegative();
        }
    }

    @Test
    void intermediateCertificateThatPeersTrustDirectlyDoesNotLimitTheExpiry() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        CertificateAuthority intermediate = authority.intermediate(Instant.now().plusSeconds(3_600));

        cluster.start("a", spec -> spec.tls(intermediate.tls("a")).meters(registry));

        assertThat(registry.get(GossipMeter.CERTIFICATE_DAYS.meterName())
                        .gauge()
                        .value())
                .isGreaterThan(300);
    }

    @Test
    void storeOfOneKeyIsItsOwnTrustStoreOnlyIfThatIsSelfSigned() throws Exception {
        char[] password = "changeit".toCharArray();
        X509Bundle selfSigned = new CertificateBuilder()
                .subject("CN=*.shop")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        KeyStore own = storeOfKey(selfSigned, password);
        KeyStore signed = storeOfKey(authority.issue("a"), password);

        Tls tls = Tls.keyStore(own, password, own);
        assertReplicate(cluster.start("a.shop", spec -> spec.tls(tls)), cluster.start("b.shop", spec -> spec.tls(tls)));
        assertThatThrownBy(() -> Credentials.of(signed, password, signed))
                .hasMessageContaining("no certificate authority");
    }

    private static KeyStore storeOfKey(X509Bundle bundle, char[] password) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("key", bundle.getKeyPair().getPrivate(), password, bundle.getCertificatePath());
        return store;
    }
}
