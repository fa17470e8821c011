package io.fluxgossip.testing;

import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.simulation.ClusterHooks.MessageListener;
import io.fluxgossip.simulation.Network;
import io.fluxgossip.testing.FaultyNetwork.Way;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * A virtual network that several threads use while time runs by itself. Callers synchronize on it to combine several
 * steps.
 */
final class SharedNetwork {

    /** The state of one direction between two nodes. */
    enum Route {
        /** Packets arrive. */
        OPEN,
        /** Packets are lost, and the sender gets an error. */
        BROKEN,
        /** Packets are lost, and the sender gets no error. */
        SILENT
    }

    private final Network network;

    /** The directions that are cut. They are not stored in the network, because a new partition keeps them. */
    private final Map<Way, Route> cuts = new HashMap<>();

    /** The latency in microseconds that is added to each direction between distant nodes. */
    private final Map<Way, Long> distances = new HashMap<>();

    /** The names of the machines that have lost power. They answer no packet. */
    private final Set<String> withoutPower = new HashSet<>();

    /** The two directions of the line of each node, by name. They outlast a restart. */
    private final Map<String, Line> linesOut = new HashMap<>();

    private final Map<String, Line> linesIn = new HashMap<>();

    private final List<MessageListener> listeners = new CopyOnWriteArrayList<>();

    SharedNetwork(Network network) {
        this.network = network;
    }

    synchronized void change(Consumer<Network> change) {
        change.accept(network);
    }

    synchronized void cut(Way way, Route route) {
        cuts.put(way, route);
    }

    synchronized void heal() {
        network.heal();
        cuts.clear();
    }

    synchronized Route route(String from, String to) {
        if (!network.reaches(from, to)) {
            return Route.BROKEN;
        }
        if (withoutPower.contains(from) || withoutPower.contains(to)) {
            return Route.SILENT;
        }
        return cuts.isEmpty() ? Route.OPEN : cuts.getOrDefault(new Way(from, to), Route.OPEN);
    }

    synchronized long drawLatencyMicros(String from, String to) {
        return network.drawLatencyMicros(from, to) + distanceMicros(from, to);
    }

    synchronized void setDistance(Way way, long micros) {
        distances.put(way, micros);
    }

    synchronized long distanceMicros(String from, String to) {
        return distances.isEmpty() ? 0 : distances.getOrDefault(new Way(from, to), 0L);
    }

    synchronized void losePower(String name) {
        withoutPower.add(name);
    }

    /** Returns whether the machine was without power. */
    synchronized boolean restorePower(String name) {
        return withoutPower.remove(name);
    }

    synchronized boolean drawLoss() {
        return network.drawLoss();
    }

    synchronized Line lineOutOf(String node) {
        return linesOut.computeIfAbsent(node, name -> new Line());
    }

    synchronized Line lineInto(String node) {
        return linesIn.computeIfAbsent(node, name -> new Line());
    }

    synchronized void bandwidth(String node, long bytesPerSecond) {
        lineOutOf(node).limit(bytesPerSecond);
        lineInto(node).limit(bytesPerSecond);
    }

    void addListener(MessageListener listener) {
        listeners.add(listener);
    }

    void reportSent(String from, String to, Message message) {
        for (MessageListener listener : listeners) {
            listener.sent(from, to, message);
        }
    }
}
