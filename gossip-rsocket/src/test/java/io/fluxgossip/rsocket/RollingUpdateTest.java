package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Seeds;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.rsocket.tls.Tls;
import io.fluxgossip.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/**
 * A rolling update starts new nodes while the old ones run, and stops an old node when a new one is ready. New nodes
 * that the old ones refuse must not become ready: they hold no data, and the old nodes would be stopped for them.
 */
class RollingUpdateTest {

    private static final int NODES = 3;
    private static final int KEYS = 100;
    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    /**
     * Time after which a node without an answer assumes that it is the first. Even on a slow machine it is refused
     * sooner.
     */
    private static final Duration JOIN_WITHIN = Duration.ofSeconds(4);

    private static final Duration WATCHED = JOIN_WITHIN.plusSeconds(1);

    private final CertificateAuthority authority = CertificateAuthority.named("authority");
    private final CertificateAuthority stranger = CertificateAuthority.named("stranger");

    @AutoClose
    private final Cluster cluster = new Cluster();

    private final AtomicInteger started = new AtomicInteger();

    /** The error in the configuration of the new nodes. */
    enum Fault {
        KEY("key"),
        CERTIFICATE("certificate"),
        CLUSTER_NAME("cluster"),
        PROTOCOL_VERSION("protocol");

        private final String reason;

        /** @param reason a word that the health reasons must contain, to point the operator to the error */
        Fault(String reason) {
            this.reason = reason;
        }
    }

    private List<GossipNode> start(int nodes, List<GossipNode> others, Fault... faults) {
        List<Fault> wrong = List.of(faults);
        List<Address> ports = IntStream.range(0, nodes)
                .mapToObj(i -> new Address("127.0.0.1", FreePorts.next()))
                .toList();
        Address[] seeds = Stream.concat(others.stream().map(GossipNode::address), ports.stream())
                .toArray(Address[]::new);
        List<GossipNode> all = new ArrayList<>();
        for (Address port : ports) {
            String name = "n" + started.incrementAndGet();
            Tls tls = wrong.contains(Fault.CERTIFICATE)
                    ? Tls.from(Mono.just(stranger.credentials(name, authority)))
                    : authority.tls(name);
            all.add(cluster.own(RSocketGossip.cluster(wrong.contains(Fault.CLUSTER_NAME) ? "other" : "test")
                    .name(name)
                    .bind(port.host(), port.port())
                    .seeds(Seeds.fixed(seeds))
                    .tls(tls)
                    .secret(Keyring.of(wrong.contains(Fault.KEY) ? "k".repeat(32) : "0".repeat(32)))
                    .transport(real -> wrong.contains(Fault.PROTOCOL_VERSION) ? new NewerProtocolTransport(real) : real)
                    .node(node -> node.joinWithin(JOIN_WITHIN))
                    .startNow(Cluster.LIMIT)));
        }
        return all;
    }

    /** A transport of nodes that speak a later version of the protocol. */
    private record NewerProtocolTransport(Transport real) implements Transport {

        @Override
        public int maxMessageBytes() {
            return real.maxMessageBytes();
        }

        @Override
        public Mono<Listener> listen(Host host) {
            return real.listen(new NewerHost(host));
        }
    }

    private record NewerHost(Transport.Host host) implements Transport.Host {

        @Override
        public NodeId id() {
            return host.id();
        }

        @Override
        public Hello hello(Address own) {
            Hello hello = host.hello(own);
            return new Hello(hello.cluster(), Hello.PROTOCOL + 2, hello.speaker(), hello.maxMessageBytes());
        }

        @Override
        public Optional<String> refusalOf(Hello peer) {
            return host.refusalOf(peer);
        }

        @Override
        public Transport.Inbound connected(Transport.Connection connection) {
            return host.connected(connection);
        }

        @Override
        public Transport.Traffic traffic() {
            return host.traffic();
        }

        @Override
        public Transport.Certificate certificate() {
            return host.certificate();
        }
    }

    private List<GossipNode> filled() {
        List<GossipNode> nodes = start(NODES, List.of());
        IntStream.range(0, KEYS)
                .forEach(i -> nodes.get(0).topic(SPEC).put("k" + i, "v").block(Cluster.LIMIT));
        Await.until("all nodes hold all keys", () -> nodes.stream().allMatch(RollingUpdateTest::holdsAll));
        return nodes;
    }

    private static boolean holdsAll(GossipNode node) {
        return node.topic(SPEC).size() == KEYS;
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    @Tag("long")
    void nodesThatAreRefusedAreNeverReady(Fault fault) {
        List<GossipNode> old = filled();
        List<GossipNode> refused = new ArrayList<>(start(1, old, fault));
        refused.addAll(start(NODES, old, fault));
        Mono<Void> anyReady = Mono.firstWithSignal(
                refused.stream().map(node -> node.topic(SPEC).ready()).toList());
        assertThat(anyReady.thenReturn(true).timeout(WATCHED, Mono.just(false)).block(Cluster.LIMIT))
                .isFalse();
        assertThat(refused).allSatisfy(node -> {
            Health health = node.currentHealth();
            assertThat(health.state()).isEqualTo(Health.State.JOINING);
            assertThat(String.join(", ", health.reasons())).containsIgnoringCase(fault.reason);
        });
        assertThat(old).allMatch(RollingUpdateTest::holdsAll);
    }
}
