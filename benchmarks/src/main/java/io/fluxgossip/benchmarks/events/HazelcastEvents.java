package io.fluxgossip.benchmarks.events;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.topic.ITopic;
import io.fluxgossip.benchmarks.clusters.peers.HazelcastPeer;
import io.fluxgossip.benchmarks.jvm.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Hazelcast's ReliableTopic. */
final class HazelcastEvents implements EventCluster {

    private final List<HazelcastInstance> nodes = new ArrayList<>();
    private final int basePort = Ports.free();

    @Override
    public void start(Consumer<byte[]> subscriber) {
        HazelcastInstance node = Hazelcast.newHazelcastInstance(HazelcastPeer.config(nodes.size(), basePort));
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
