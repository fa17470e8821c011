package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Topology;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A topology of the application whose faults do not reach the core. If it throws, or returns null for the list or for a
 * name in it, all peers are neighbours.
 */
record CheckedTopology(Topology given, Consumer<Throwable> onFailure) implements Topology {

    /** Returns a topology that does not report its faults. */
    static CheckedTopology silent(Topology given) {
        return new CheckedTopology(given, fault -> {});
    }

    @Override
    public List<String> neighbours(String self, List<String> peers) {
        try {
            List<String> named = given.neighbours(self, peers);
            return List.copyOf(Objects.requireNonNull(named, () -> "it returned null as the neighbours of " + self));
        } catch (Throwable fault) {
            onFailure.accept(fault);
            return peers;
        }
    }

    @Override
    public boolean connectsAll() {
        try {
            return given.connectsAll();
        } catch (Throwable fault) {
            onFailure.accept(fault);
            return false;
        }
    }
}
