package io.fluxgossip.benchmarks.libraries;

import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterConfig;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.membership.MembershipEvent;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.transport.netty.tcp.TcpTransportFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A member of ScaleCube Cluster. The library has no map: an update is a gossip message, and each node keeps the
 * greatest value of each key. A node that joins later does not receive earlier updates.
 */
final class ScaleCubeNode implements Node {

    /** Time after which closing is abandoned. A member with many pending messages takes much longer. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, String> map = new ConcurrentHashMap<>();
    private final AtomicInteger memberCount = new AtomicInteger(1);
    private final Cluster member;
    private volatile Consumer<String> listener = value -> {};

    static ScaleCubeNode inLan(int number, int port) {
        return new ScaleCubeNode(number, port, ClusterConfig.defaultConfig());
    }

    /** Starts a member with ScaleCube's preset for the loopback interface. */
    static ScaleCubeNode local(int number, int port) {
        return new ScaleCubeNode(number, port, ClusterConfig.defaultLocalConfig());
    }

    private ScaleCubeNode(int number, int port, ClusterConfig preset) {
        List<String> seeds = number == 0 ? List.of() : List.of("127.0.0.1:" + port);
        ClusterConfig config = preset.externalHost("127.0.0.1")
                .memberAlias("node-" + number)
                .transport(transport -> transport.port(number == 0 ? port : 0))
                .membership(membership -> membership.seedMembers(seeds));
        member = new ClusterImpl(config)
                .transportFactory(TcpTransportFactory::new)
                .handler(cluster -> new ClusterMessageHandler() {
                    @Override
                    public void onMembershipEvent(MembershipEvent event) {
                        if (event.isAdded() || event.isRemoved()) {
                            memberCount.addAndGet(event.isAdded() ? 1 : -1);
                        }
                    }

                    @Override
                    public void onGossip(Message gossip) {
                        listener.accept(gossip.data());
                        merge(gossip.header("key"), gossip.data());
                    }
                })
                .startAwait();
    }

    private void merge(String key, String value) {
        map.merge(key, value, (held, received) -> received.compareTo(held) > 0 ? received : held);
    }

    @Override
    public State state() {
        return new MapState(map) {
            @Override
            public void put(String key, String value) {
                merge(key, value);
                Message update = Message.builder()
                        .qualifier("update")
                        .header("key", key)
                        .data(value)
                        .build();
                member.spreadGossip(update).subscribe(done -> {}, lost -> {});
            }

            @Override
            public void subscribe(Consumer<String> subscriber) {
                listener = subscriber;
            }
        };
    }

    @Override
    public int memberCount() {
        return memberCount.get();
    }

    @Override
    public void close() {
        member.shutdown();
        member.onShutdown().timeout(CLOSE_TIMEOUT).onErrorComplete().block();
    }
}
