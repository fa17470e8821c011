package io.fluxgossip.benchmarks.clusters.peers;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.View;
import org.jgroups.blocks.ReplicatedHashMap;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.TP;

/** JGroups' ReplicatedHashMap. */
public record JGroupsPeer(String name, String settings, Consumer<TP> tuning) implements Peer {

    private static final long STATE_TIMEOUT_MILLIS = 60_000;

    @Override
    public boolean joinsOthers() {
        return true;
    }

    @Override
    public Replicas open(int port, int before) {
        return new JGroupsReplicas(port, before);
    }

    private final class JGroupsReplicas extends MapReplicas<ReplicatedHashMap<String, String>> {
        private final List<JChannel> channels = new ArrayList<>();
        private final int port;
        private final int before;

        JGroupsReplicas(int port, int before) {
            this.port = port;
            this.before = before;
        }

        @Override
        public void start() throws Exception {
            JChannel channel = channel(before + channels.size(), port);
            tuning.accept(channel.getProtocolStack().getTransport());
            channel.connect("benchmark");
            ReplicatedHashMap<String, String> map = new ReplicatedHashMap<>(channel);
            map.start(STATE_TIMEOUT_MILLIS);
            channels.add(channel);
            maps.add(map);
        }

        @Override
        public Runnable stall(int node) {
            CountDownLatch gate = new CountDownLatch(1);
            maps.get(node).addNotifier(new Subscriber(value -> Gates.await(gate)));
            return gate::countDown;
        }

        @Override
        public void close() {
            channels.forEach(JChannel::close);
        }
    }

    /** Creates a channel on loopback from {@code tcp.xml}. Node 0 has this port, and the others follow. */
    public static JChannel channel(int number, int port) throws Exception {
        JChannel channel = new JChannel("tcp.xml").name("node-" + number);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        channel.getProtocolStack().getTransport().setBindAddress(loopback).setBindPort(port + number);
        TCPPING discovery = channel.getProtocolStack().findProtocol(TCPPING.class);
        discovery.setInitialHosts(IntStream.rangeClosed(0, number)
                .mapToObj(node -> new InetSocketAddress(loopback, port + node))
                .toList());
        return channel;
    }

    /** Passes on each value that is written to a map. */
    public record Subscriber(Consumer<String> values) implements ReplicatedHashMap.Notification<String, String> {
        @Override
        public void entrySet(String key, String value) {
            values.accept(value);
        }

        @Override
        public void entryRemoved(String key) {}

        @Override
        public void viewChange(View view, List<org.jgroups.Address> joined, List<org.jgroups.Address> left) {}

        @Override
        public void contentsSet(Map<String, String> entries) {}

        @Override
        public void contentsCleared() {}
    }
}
