package io.fluxgossip.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.SilentConnection;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.join.ForeignClusterGuard;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.transport.Transport;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A node at the address of a lost member admits a caller only if their seed that is down is really the same one. */
class CommonSeedTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final List<GossipNode> nodes = new ArrayList<>();

    /** A machine on which the name "seed" stands for one host, and on which all dials fail or hang. */
    private static final class Machine implements Transport, Transport.Listener {
        private final Address own;
        private final String hostOfSeed;
        private @Nullable Host host;

        Machine(String ownHost, int port, String hostOfSeed) {
            this.own = new Address(ownHost, port);
            this.hostOfSeed = hostOfSeed;
        }

        Host host() {
            return Objects.requireNonNull(host);
        }

        @Override
        public int maxMessageBytes() {
            return 1 << 24;
        }

        @Override
        public Mono<Listener> listen(Host listening) {
            host = listening;
            return Mono.just(this);
        }

        @Override
        public Address address() {
            return own;
        }

        @Override
        public Mono<Connection> connect(Address to) {
            return to.host().equals("seed") ? Mono.error(new ConnectException("connection refused")) : Mono.never();
        }

        @Override
        public Mono<List<Address>> resolve(Address named) {
            return hostOfSeed.equals("unknown")
                    ? Mono.error(new UnknownHostException(named.host()))
                    : Mono.just(List.of(new Address(hostOfSeed, named.port())));
        }

        @Override
        public Mono<Void> close() {
            return Mono.empty();
        }
    }

    /** The connection to a member that crashes at once. */
    private static final class Lost extends SilentConnection {
        Lost(Hello peer) {
            super(peer);
        }

        @Override
        public Mono<Void> onClose() {
            return Mono.empty();
        }
    }

    @AfterEach
    void close() {
        nodes.forEach(GossipNode::dispose);
    }

    private static void loseMemberAt(Machine address, Machine caller) {
        MemberState lost = MemberState.of(new NodeId("lost", 1), address.own.toString(), Map.of());
        caller.host().connected(new Lost(new Hello("shop", Hello.PROTOCOL, lost)));
    }

    private void start(String name, Machine machine) {
        start(name, machine, Seeds.fixed("seed:7400"));
    }

    private void start(String name, Machine machine, Seeds seeds) {
        nodes.add(NodeSpec.of("shop", name)
                .seeds(seeds)
                .timers(time)
                .start(machine)
                .blockOptional(LIMIT)
                .orElseThrow());
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, 192.0.2.9, 192.0.2.2, 192.0.2.9, true",
        "192.0.2.1, 192.0.2.9, 192.0.2.2, 192.0.2.99, false",
        "192.0.2.1, unknown, 192.0.2.2, unknown, true",
        "192.0.2.1, 192.0.2.9, 192.0.2.2, unknown, false",
        "192.0.2.1, unknown, 192.0.2.2, 192.0.2.99, false",
        "192.0.2.1, 127.0.0.1, 192.0.2.2, 127.0.0.1, false",
        "192.0.2.1, 127.0.0.1, 192.0.2.1, 127.0.0.1, true",
        "127.0.0.2, 127.0.0.1, 127.0.0.3, 127.0.0.1, true"
    })
    void seedsAreComparedByTheirAddresses(
            String hostOfCaller, String seedOfCaller, String reusedHost, String seedThere, boolean isAdmitted) {
        Machine caller = new Machine(hostOfCaller, 7401, seedOfCaller);
        Machine reused = new Machine(reusedHost, 7402, seedThere);
        start("caller", caller);
        loseMemberAt(reused, caller);
        start("new", reused);
        time.advanceTimeBy(Duration.ofSeconds(2));

        Hello hello = caller.host().hello(caller.own);

        assertThat(hello.search().size()).isPositive();
        assertThat(reused.host().refusalOf(hello).isEmpty()).isEqualTo(isAdmitted);
    }

    @Test
    void nodeThatStillLooksUpItsSeedsIsNotCalledAnotherCluster() {
        Machine caller = new Machine("192.0.2.1", 7401, "192.0.2.9");
        Machine restarted = new Machine("192.0.2.2", 7402, "192.0.2.1");
        start("caller", caller);
        loseMemberAt(restarted, caller);
        start("lost", restarted, Seeds.lookedUp("seed", Mono.never()));
        time.advanceTimeBy(Duration.ofSeconds(2));

        assertThat(restarted.host().refusalOf(caller.host().hello(caller.own))).contains(ForeignClusterGuard.STARTING);
    }
}
