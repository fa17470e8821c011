package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Mode;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.rsocket.tls.Tls;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Checks that certificates and cluster keys can be replaced while nodes run, without lost writes or failed members. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "replaces symbolic links, as Kubernetes does")
class TlsRotationTest implements SampledLeaks {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8())
            .mode(Mode.sync(Duration.ofMillis(100)))
            .maxKeys(1_000_000);

    /** Number of nodes that two slow cores can run in one process. {@code -Dgossip.nodes=16} sets another number. */
    private static final int NODES = Integer.getInteger("gossip.nodes", 4);

    private static final Duration RELOAD = Duration.ofSeconds(1);

    /** Allowance for a stall of the machine. */
    private static final Duration TOLERATED = Duration.ofSeconds(4);

    /** Time between two writes. The members write in turn. */
    private static final Duration TICK = Duration.ofMillis(1);

    private static final String OLD_KEY = "an old key of 24 letters";
    private static final String NEXT_KEY = "the next key has 24 too.";

    private final CertificateAuthority old = CertificateAuthority.named("old");
    private final CertificateAuthority next = CertificateAuthority.named("next");

    @AutoClose
    private final Cluster cluster = new Cluster();

    @AutoClose
    private final LogLines log = new LogLines();

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final List<Member> members = new ArrayList<>();

    private Duration within = Duration.ofSeconds(2L * NODES);

    private final Path folder;

    TlsRotationTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** A node, its files, its cluster keys and its connections. */
    private record Member(
            String name, MountedSecret secret, Keyring keys, InspectableTransport transport, GossipNode node) {

        Topic<String, String> topic() {
            return node.topic(SPEC);
        }
    }

    private Member start(String name) {
        MountedSecret secret = new MountedSecret(folder, name).put(old.issue(name), old);
        Tls tls = secret.tls().reloadEvery(RELOAD).replaceWithin(within);
        Keyring keys = Keyring.of(OLD_KEY);
        InspectableTransport transport =
                new InspectableTransport(RSocketSpec.DEFAULT.tls(tls).secret(keys));
        String[] seeds = members.stream()
                .limit(1)
                .map(first -> first.node().address().toString())
                .toArray(String[]::new);
        GossipNode node = NodeSpec.of("test", name)
                .seeds(Seeds.fixed(seeds))
                .meters(registry)
                .start(transport)
                .blockOptional(Cluster.LIMIT)
                .orElseThrow();
        Member member = new Member(name, secret, keys, transport, cluster.own(node));
        members.add(member);
        member.topic();
        return member;
    }

    private boolean allHold(long keys) {
        return members.stream().allMatch(member -> member.topic().size() == keys);
    }

    /** Gives each node a new certificate, and waits until no connection uses an older one. */
    private void rotate(CertificateAuthority issuer, CertificateAuthority... trusted) {
        Set<X509Certificate> issued = new HashSet<>();
        for (Member member : members) {
            X509Bundle leaf = issuer.issue(member.name());
            issued.add(leaf.getCertificate());
            member.secret().put(leaf, trusted);
        }
        Flux.interval(Duration.ofMillis(50))
                .onBackpressureDrop()
                .concatMap(tick -> presentedCertificates())
                .filter(issued::equals)
                .blockFirst(within.plus(RELOAD).plus(TOLERATED));
    }

    /** Emits the peer certificates of all connections. */
    private Mono<Set<X509Certificate>> presentedCertificates() {
        return Flux.fromIterable(members)
                .flatMap(member -> member.transport().certificates())
                .collect(Collectors.toSet());
    }

    private void useKeys(String first, String... others) {
        members.forEach(member -> member.keys().replace(first, others));
    }

    /** Writes until {@code end} completes, and then emits the number of writes. */
    private Mono<Long> load(Mono<Void> end) {
        return Flux.interval(TICK)
                .onBackpressureBuffer()
                .takeUntilOther(end)
                .flatMap(tick ->
                        members.get((int) (tick % members.size())).topic().put("k" + tick, "v"))
                .count();
    }

    @Test
    @Tag("long")
    void rotatingCertificatesAuthorityAndClusterKeyUnderLoadLosesNoWrite() {
        IntStream.range(0, NODES).forEach(number -> start("n" + number));
        Await.until(
                "all are connected",
                () -> members.stream()
                        .allMatch(member -> member.node().currentMembers().size() == NODES - 1));
        Queue<MemberEvent> failed = new ConcurrentLinkedQueue<>();
        members.forEach(member ->
                member.node().members().ofType(MemberEvent.Failed.class).subscribe(failed::add));
        Sinks.Empty<Void> rotated = Sinks.empty();
        CompletableFuture<@Nullable Long> written = load(rotated.asMono()).toFuture();

        useKeys(OLD_KEY, NEXT_KEY);
        rotate(old, old, next);
        breakFileOf(members.get(0));
        useKeys(NEXT_KEY, OLD_KEY);
        rotate(next, old, next);
        useKeys(NEXT_KEY);
        rotate(next, next);

        rotated.tryEmitEmpty().orThrow();
        assertThat(written).succeedsWithin(Cluster.LIMIT);
        Await.until("all hold all updates", () -> allHold(written.join()));
        assertThat(failed).isEmpty();
        assertThat(log.count("cannot use the new credentials")).isEqualTo(1);
        assertThat(log.count("the proof is wrong")).isZero();
    }

    /**
     * Corrupts the certificate file of a member, and asserts that this is logged once and counted, and changes no
     * certificate in use.
     */
    private void breakFileOf(Member member) {
        Set<X509Certificate> before = presentedCertificates().block(Cluster.LIMIT);
        member.secret().put("-----BEGIN CERTIFICATE-----\nbroken\n-----END CERTIFICATE-----", "", "");
        log.await(member.name() + "@", "cannot use the new credentials", "tls.crt holds a broken certificate");
        Await.until("counted more than once", () -> refused(member) > 1);
        assertThat(presentedCertificates().block(Cluster.LIMIT)).isEqualTo(before);
        assertThat(log.count("cannot use the new credentials")).isEqualTo(1);
    }

    /** Emits whether another connection was there when this one was closed. */
    private static Mono<Boolean> wasReplaced(Member member, SocketLink before) {
        Mono<Boolean> replaced = before.onClose()
                .then(Mono.fromSupplier(
                        () -> member.transport().links().stream().anyMatch(link -> link != before)))
                .cache();
        replaced.subscribe();
        return replaced;
    }

    /** The parameter selects which of the two nodes gets new credentials. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("long")
    void oldConnectionStaysOpenUntilReplacementExists(int rotated) {
        within = Duration.ofSeconds(10);
        start("a");
        Cluster.awaitMet(start("b").node(), "a");
        Member member = members.get(rotated);
        Mono<Boolean> replaced =
                wasReplaced(member, member.transport().links().iterator().next());
        member.secret().put(old.issue(member.name()), old);
        assertThat(replaced.block(Cluster.LIMIT)).isTrue();
    }

    /**
     * When the higher node gets new credentials, the lower node has just dialled the connection, which therefore
     * outranks its replacement.
     */
    @Test
    @Tag("long")
    void aConnectionThatOutranksTheNextOneIsReplacedLater() {
        within = Duration.ofSeconds(16); // The first attempt is within 8 s, and a connection outranks others for 10 s.
        Member b = start("b");
        Member a = start("a");
        Cluster.awaitMet(a.node(), "b");
        Mono<Boolean> replaced = wasReplaced(b, b.transport().links().iterator().next());
        b.secret().put(old.issue("b"), old);
        assertThat(replaced.block(Cluster.LIMIT)).isTrue();
    }

    @Test
    void aBrokenFileChangesNothingButALogLineAMeterAndHealth() {
        Member a = start("a");
        Member b = start("b");
        Cluster.awaitMet(a.node(), "b");
        Queue<Health.State> health = new ConcurrentLinkedQueue<>();
        a.node().health().map(Health::state).subscribe(health::add);
        Set<SocketLink> before = a.transport().links();

        breakFileOf(a);
        Await.until("degraded", () -> health.contains(Health.State.DEGRADED));
        b.topic().put("k", "1").block(Cluster.LIMIT);
        Await.until("the write has arrived", () -> "1".equals(a.topic().get("k")));
        assertThat(a.transport().links()).isEqualTo(before);

        a.secret().put(old.issue("a"), old);
        Await.until("up", () -> new ArrayList<>(health).get(health.size() - 1) == Health.State.UP);
    }

    private double refused(Member member) {
        return registry.get(GossipMeter.CERTIFICATE_REFUSED.meterName())
                .tag("node", member.name())
                .functionCounter()
                .count();
    }

    @Test
    @SuppressWarnings("deprecation") // Only this handle shows the allocator that a channel really uses.
    @Tag("slow")
    void bothEndsOfAConnectionReadIntoBuffersOfAtLeast4Kilobytes() {
        List<Member> both = List.of(start("a"), start("b"));
        Cluster.awaitMet(both.get(0).node(), "b");
        Cluster.awaitMet(both.get(1).node(), "a");
        for (int number = 0; number < 50; number++) {
            both.get(0)
                    .topic()
                    .put("k", "v", Put.heldBy(Ack.all(), Cluster.LIMIT))
                    .delaySubscription(both.get(1).topic().ready())
                    .block(Cluster.LIMIT);
        }

        for (Member member : both) {
            assertThat(member.transport().links())
                    .isNotEmpty()
                    .allMatch(link -> link.socket()
                                    .channel()
                                    .unsafe()
                                    .recvBufAllocHandle()
                                    .guess()
                            >= 4_096);
        }
    }
}
