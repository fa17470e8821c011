package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Topology;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import java.util.RandomAccess;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This node's neighbours in a {@link Topology}, for one topic. They are computed again when the members differ from the
 * last call, and a topology that fails or leaves members unreachable is reported then.
 */
public final class Neighbours {

    /** With more peers than this, a node does not check whether a topology connects all members. */
    private static final int MAX_PEERS_FOR_REACHABILITY_CHECK = 1_000;

    private final CoreContext context;
    private final OpenTopic topic;
    private final Topology topology;

    /** The peers from which {@link #neighbours} were computed; null before the first call. */
    private @Nullable List<NodeId> vertices;

    private List<NodeId> neighbours = List.of();

    public Neighbours(CoreContext context, OpenTopic topic, Topology topology) {
        this.context = context;
        this.topic = topic;
        this.topology = topology;
    }

    /**
     * Returns the neighbours, without duplicates and names that are not peers.
     *
     * @param peers in ascending order. The list must not change, since it is recognized by its identity
     */
    @SuppressWarnings("ReferenceEquality") // Comparing the elements would cost each write a pass over all members.
    public List<NodeId> among(List<NodeId> peers) {
        if (peers != vertices) {
            vertices = peers;
            neighbours = compute(peers);
        }
        return neighbours;
    }

    private List<NodeId> compute(List<NodeId> peers) {
        List<String> names = new NameList(peers);
        CheckedTopology silent = CheckedTopology.silent(topology);
        Set<String> readers = topic.hasTopology() ? namesOfReaders(peers) : Set.of();
        if (names.size() <= MAX_PEERS_FOR_REACHABILITY_CHECK) {
            boolean connectsAll = readers.isEmpty() && silent.connectsAll();
            reportUnreached(
                    connectsAll
                            ? Set.of()
                            : new Reachability(silent, context.self().name(), names, readers).unreached());
        }
        return new CheckedTopology(topology, this::reportFailure)
                .neighbours(context.self().name(), names).stream()
                        .distinct()
                        .map(name -> Collections.binarySearch(names, name))
                        .filter(index -> index >= 0)
                        .map(peers::get)
                        .toList();
    }

    /** Returns the peers that may not write the topic. No member accepts what they pass on. */
    private Set<String> namesOfReaders(List<NodeId> peers) {
        return peers.stream()
                .filter(peer -> !topic.mayWrite(peer))
                .map(NodeId::name)
                .collect(Collectors.toSet());
    }

    /** Reports the unreachable members, with one name as an example, if their number has changed. */
    private void reportUnreached(Set<String> unreached) {
        if (topic.mode().setUnreachedCount(unreached.size())) {
            String example = unreached.isEmpty() ? "" : unreached.iterator().next();
            context.add(new Effect.Unreached(topic.name(), unreached.size(), example));
        }
    }

    private void reportFailure(Throwable fault) {
        context.add(new Effect.Refused(
                "the topology of topic '" + topic.name() + "' failed, updates go to all peers: " + fault));
    }

    /** A view of the names of members, which avoids a copy. */
    private static final class NameList extends AbstractList<String> implements RandomAccess {
        private final List<NodeId> members;

        NameList(List<NodeId> members) {
            this.members = members;
        }

        @Override
        public String get(int index) {
            return members.get(index).name();
        }

        @Override
        public int size() {
            return members.size();
        }
    }
}
