package io.fluxgossip.benchmarks.events;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.topic.ITopic;
import io.fluxgossip.benchmarks.jvm.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Hazelcast's ReliableTopic. */
final class HazelcastEvents implements EventCluster {

    private final List<HazelcastInstance> nodes = new ArrayList<>();
    private final int basePort = Ports.free();

    private static Config config(int number, int basePort) {
        Config config = new Config("node-" + number)
                .setClusterName("benchmark")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.logging.type", "none")
                .setProperty("hazelcast.wait.seconds.before.join", "0")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.shutdownhook.enabled", "false");
        config.getJetConfig().setEnabled(false);
        config.getNetworkConfig().setPort(basePort + number).setPortAutoIncrement(true);
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + basePort);
        return config;
    }

    @Override
    public void start(Consumer<byte[]> subscriber) {
        HazelcastInstance node = Hazelcast.newHazelcastInstance(config(nodes.size(), basePort));
        nodes.add(node);
        ITopic<byte[]> topic = node.getReliableTopic("benchmark");
        topic.addMessageListener(message -> subscriber.accept(message.getMessageObject()));
    }

    @Override
    public void send(byte[] payload) {
        nodes.get(0).<byte[]>getReliableTopic("benchmark").publish(payload);
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.getLifecycleService().terminate());
    }
}
