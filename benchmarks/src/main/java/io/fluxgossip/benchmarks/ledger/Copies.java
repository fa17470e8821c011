package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.GossipNode;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulation.ClusterHooks;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures the bytes on the line of each node, relative to the values that were new to it. Its own writes are
 * new to a node, too. All messages count, also those that an idle node sends.
 */
final class Copies implements ClusterHooks.MessageListener {

    private final Map<String, Long> lineBytes = new HashMap<>();
    private final Map<String, Long> newBytes = new HashMap<>();

    @Override
    public void sent(String from, String to, Message message) {
        long bytes = WireSize.bytesOf(message);
        lineBytes.merge(from, bytes, Long::sum);
        lineBytes.merge(to, bytes, Long::sum);
    }

    /** Records an entry that a fast subscriber on the node has received. */
    void onNewEntry(GossipNode node, Sample entry) {
        newBytes.merge(node.id().name(), (long) entry.bytes(), Long::sum);
    }

    /** Returns the copies on the line of one node, in both directions together. */
    double of(GossipNode node) {
        String name = node.id().name();
        return (double) lineBytes.getOrDefault(name, 0L) / newBytes.getOrDefault(name, 1L);
    }

    /** Returns the copies in the whole cluster, where a message counts once, although it crosses two lines. */
    double ofCluster() {
        return sum(lineBytes) / 2 / sum(newBytes);
    }

    private static double sum(Map<String, Long> byNode) {
        return byNode.values().stream().mapToDouble(Long::doubleValue).sum();
    }

    void reset() {
        lineBytes.clear();
        newBytes.clear();
    }
}
