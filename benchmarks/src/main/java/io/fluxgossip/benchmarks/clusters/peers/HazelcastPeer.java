package io.fluxgossip.benchmarks.clusters.peers;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.EntryAdapter;
import com.hazelcast.core.EntryEvent;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.replicatedmap.ReplicatedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;

/** Hazelcast's ReplicatedMap. */
public record HazelcastPeer(String name, String settings, UnaryOperator<Config> tuning) implements Peer {

    @Override
    public boolean joinsOthers() {
        return true;
    }

    @Override
    public Replicas open(int port, int before) {
        return new HazelcastReplicas(port, before);
    }

    private final class HazelcastReplicas extends MapReplicas<ReplicatedMap<String, String>> {
        private final List<HazelcastInstance> nodes = new ArrayList<>();
        private final int port;
        private final int before;

        HazelcastReplicas(int port, int before) {
            this.port = port;
            this.before = before;
        }

        @Override
        public void start() {
            HazelcastInstance node = Hazelcast.newHazelcastInstance(tuning.apply(config(before + nodes.size(), port)));
            nodes.add(node);
            maps.add(node.getReplicatedMap("benchmark"));
        }

        @Override
        public void load(int node, Map<String, String> entries) {
            maps.get(node).putAll(entries);
        }

        @Override
        public Runnable stall(int node) {
            CountDownLatch gate = new CountDownLatch(1);
            maps.get(node).addEntryListener(new EntryAdapter<String, String>() {
                @Override
                public void onEntryEvent(EntryEvent<String, String> event) {
                    Gates.await(gate);
                }
            });
            return gate::countDown;
        }

        @Override
        public void close() {
            nodes.forEach(node -> node.getLifecycleService().terminate());
        }
    }

    /** A member on loopback, with the defaults for all that affects speed after the start. */
    public static Config config(int number, int port) {
        Config config = new Config("node-" + number)
                .setClusterName("benchmark")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.logging.type", "none")
                .setProperty("hazelcast.wait.seconds.before.join", "0")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.shutdownhook.enabled", "false");
        config.getJetConfig().setEnabled(false);
        config.getNetworkConfig().setPort(port + number).setPortAutoIncrement(true);
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + port);
        return config;
    }
}
