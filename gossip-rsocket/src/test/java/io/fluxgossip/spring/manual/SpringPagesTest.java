package io.fluxgossip.spring.manual;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.model.Address;
import io.fluxgossip.rsocket.CertificateAuthority;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.rsocket.tls.Tls;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.spring.GossipCustomizer;
import io.fluxgossip.spring.cache.GossipCacheManager;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Runs the beans of the reference, and those of the guide's page on zones. */
@Tag("slow")
class SpringPagesTest {

    private static final List<Address> NEAR = List.of(new Address("near", 1));
    private static final List<Address> ALL = List.of(new Address("near", 1), new Address("far", 1));

    /** The beans of the pages on Spring Boot and on caches. */
    @Configuration
    static class Beans {
        // docs begin
        @Bean
        TopicSpec<String, String> flags() {
            return TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
        }
        // docs end

        // docs begin
        @Bean
        CacheManager cacheManager(GossipNode node) {
            CaffeineCacheManager local = new CaffeineCacheManager();
            local.setCaffeine(Caffeine.newBuilder().expireAfterWrite(GossipCacheManager.NEWS));
            local.setAsyncCacheMode(true); // Reactive methods, and those with sync = true, need this.
            return new GossipCacheManager(local, node);
        }
        // docs end
    }

    /** The customizer of the page on deployment. */
    @Configuration
    static class OneCertificate {
        // docs begin
        @Bean
        GossipCustomizer oneCertificateForAll() {
            return node -> node.socket(
                    socket -> socket.tls(socket.tls().orElseThrow().identity((certificate, member) -> true)));
        }
        // docs end
    }

    /** The customizer of the page on zones. */
    @Configuration
    static class ZoneSeeds {
        // docs begin
        @Bean
        GossipCustomizer seedsOfTheOwnZoneFirst(@Value("${fluxgossip.zone}") String zone) {
            return node ->
                    node.seeds(nearFirst(Seeds.dns("shop-gossip-" + zone, 7400), Seeds.dns("shop-gossip", 7400)));
        }

        static Seeds nearFirst(Seeds near, Seeds all) {
            return () -> near.addresses()
                    .next()
                    .timeout(ofSeconds(2), Mono.empty())
                    .flatMapMany(first ->
                            all.addresses().delaySubscription(ofSeconds(5)).startWith(Mono.just(first)))
                    .switchIfEmpty(all.addresses());
        }
        // docs end
    }

    @Test
    void topicBeanAndOwnCacheManagerExist() {
        Applications.bare().withUserConfiguration(Beans.class).run(context -> {
            assertThat(context).hasBean("flagsTopic");
            assertThat(context.getBean(CacheManager.class)).isInstanceOf(GossipCacheManager.class);
        });
    }

    @Test
    void customizerAdmitsMembersThatShareOneCertificate(@TempDir Path secret) throws IOException {
        CertificateAuthority authority = CertificateAuthority.named("shop");
        X509Bundle shared = authority.issue("all-pods");
        Tls tls = Tls.pem(
                Files.writeString(secret.resolve("tls.crt"), shared.getCertificatePathPEM()),
                Files.writeString(secret.resolve("tls.key"), shared.getPrivateKeyPEM()),
                Files.writeString(secret.resolve("ca.crt"), authority.bundle().getCertificatePEM()));
        ApplicationContextRunner pod = Applications.shop()
                .withBean(GossipCustomizer.class, () -> node -> node.tls(tls))
                .withUserConfiguration(OneCertificate.class);

        pod.run(first -> pod.withPropertyValues(
                        "fluxgossip.name=shop-2",
                        "fluxgossip.seeds=" + first.getBean(GossipNode.class).address())
                .run(second -> assertHasAMember(second.getBean(GossipNode.class))));
    }

    private static void assertHasAMember(GossipNode node) {
        assertThat(node.members().next().toFuture()).succeedsWithin(Applications.LIMIT);
    }

    /** Joins a node on port 7400, in a JVM that has its own host names. */
    static final class JoinByZone {
        private JoinByZone() {}

        public static void main(String[] args) {
            try (GossipNode seed = RSocketGossip.cluster("shop")
                    .name("seed")
                    .bind("127.0.0.1", 7400)
                    .startNow(Applications.LIMIT)) {
                Applications.shop()
                        .withPropertyValues("fluxgossip.zone=eu-west-1a")
                        .withUserConfiguration(ZoneSeeds.class)
                        .run(context -> assertHasAMember(seed));
            }
        }
    }

    @Test
    @Tag("long")
    void customizerJoinsThroughTheServiceOfItsZone(@TempDir Path directory) throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost shop-gossip-eu-west-1a");
        Path log = directory.resolve("log");
        Process jvm = ChildJvm.of(JoinByZone.class, List.of("-Djdk.net.hosts.file=" + hosts))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(jvm.onExit()).succeedsWithin(ofSeconds(90));
            assertThat(jvm.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            jvm.destroyForcibly();
        }
    }

    @Test
    void propertiesOfTheSecurityPageAdmitAMemberWithTlsAndTheKey(@TempDir Path secret) throws IOException {
        CertificateAuthority authority = CertificateAuthority.named("shop");
        X509Bundle own = authority.issue("shop-1");
        X509Bundle other = authority.issue("shop-2");
        Files.writeString(secret.resolve("tls.crt"), own.getCertificatePathPEM());
        Files.writeString(secret.resolve("tls.key"), own.getPrivateKeyPEM());
        Tls tls = Tls.pem(
                Files.writeString(secret.resolve("other.crt"), other.getCertificatePathPEM()),
                Files.writeString(secret.resolve("other.key"), other.getPrivateKeyPEM()),
                Files.writeString(secret.resolve("ca.crt"), authority.bundle().getCertificatePEM()));
        String properties = Files.readString(Path.of("../docs/security.md"))
                .split("## In Spring Boot\n\n```properties\n", -1)[1]
                .split("```", -1)[0];

        Applications.shop()
                .withPropertyValues(properties
                        .replace("/etc/shop-tls", secret.toString())
                        .lines()
                        .toArray(String[]::new))
                .withPropertyValues("GOSSIP_KEY=the-old-key-0123456789,the-new-key-0123456789")
                .run(context -> {
                    GossipNode node = context.getBean(GossipNode.class);
                    try (GossipNode peer = RSocketGossip.cluster("shop")
                            .name("shop-2")
                            .tls(tls)
                            .secret(Keyring.of("the-new-key-0123456789", "the-old-key-0123456789"))
                            .seeds(Seeds.fixed(node.address()))
                            .startNow(Applications.LIMIT)) {
                        assertThat(peer.members().next().toFuture()).succeedsWithin(Applications.LIMIT);
                    }
                });
    }

    @Test
    void seedsOfTheOwnZoneComeFirst() {
        StepVerifier.withVirtualTime(() -> ZoneSeeds.nearFirst(() -> Flux.just(NEAR), () -> Flux.just(ALL))
                        .addresses())
                .expectNext(NEAR)
                .expectNoEvent(ofSeconds(5))
                .expectNext(ALL)
                .thenCancel()
                .verify(Applications.LIMIT);
    }

    @Test
    void allSeedsAreUsedIfTheOwnZoneHasNone() {
        StepVerifier.withVirtualTime(() ->
                        ZoneSeeds.nearFirst(Flux::never, () -> Flux.just(ALL)).addresses())
                .thenAwait(ofSeconds(2))
                .expectNext(ALL)
                .thenCancel()
                .verify(Applications.LIMIT);
    }

    @Test
    void zoneOfThePropertyIsSeenByMembers() {
        Applications.autoConfigured()
                .withPropertyValues("fluxgossip.cluster=zoned", "fluxgossip.zone=eu-west-1a")
                .run(context -> {
                    try (GossipNode other = RSocketGossip.cluster("zoned")
                            .seeds(Seeds.fixed(context.getBean(GossipNode.class).address()))
                            .startNow(Applications.LIMIT)) {
                        assertThat(other.members().blockFirst(Applications.LIMIT))
                                .matches(event -> event.member().zone().equals(Optional.of("eu-west-1a")));
                    }
                });
    }

    @Test
    void emptyZoneMeansNoneAndAnUnresolvedOneFailsTheStart() {
        Applications.autoConfigured()
                .withPropertyValues("fluxgossip.zone=")
                .run(context -> assertThat(context).hasNotFailed());
        Applications.autoConfigured()
                .withPropertyValues("fluxgossip.zone=${NO_SUCH_ZONE}")
                .run(context ->
                        assertThat(context.getStartupFailure()).hasStackTraceContaining("unresolved placeholder"));
    }
}
