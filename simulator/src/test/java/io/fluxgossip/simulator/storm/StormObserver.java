package io.fluxgossip.simulator.storm;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.simulator.Invariants;
import io.fluxgossip.simulator.NodeView;
import io.fluxgossip.simulator.Observer;
import io.fluxgossip.simulator.ReplicaDump;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.Exemption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Observes all nodes of a {@link MixedFaultStorm}: passes events to {@link Invariants}, counts sent entries, and checks
 * agreement.
 */
final class StormObserver implements Observer {

    private final Invariants invariants;
    private final Map<NodeId, SimulatedNode> nodesById = new HashMap<>();

    private final Map<String, Integer> entriesSent = new HashMap<>();

    /** Closed topics. */
    private final Set<Closed> closed = new HashSet<>();

    private record Closed(NodeId by, String topic) {}

    StormObserver(Invariants invariants) {
        this.invariants = invariants;
    }

    void started(SimulatedNode node) {
        nodesById.put(node.id(), node);
    }

    /** Records that the node has closed the topic, and discards the observations of it. */
    void closed(SimulatedNode node, String topic) {
        closed.add(new Closed(node.id(), topic));
        invariants.closed(node, topic);
    }

    Map<NodeId, SimulatedNode> nodesById() {
        return nodesById;
    }

    /** Returns the number of entries of a topic that all nodes have sent. */
    long entriesSent(String topic) {
        return entriesSent.getOrDefault(topic, 0);
    }

    @Override
    public void sent(NodeView from, NodeId to, Message message) {
        if (message instanceof Message.Push push) {
            countEntries(push.topic(), push.delta());
        } else if (message instanceof Message.State state) {
            countEntries(state.topic(), state.delta());
            countEntries(state.topic(), state.beyondGaps());
        } else if (message instanceof Message.Answer answer) {
            answer.responses().forEach(this::countEntries);
        }
    }

    private void countEntries(DigestResponse response) {
        if (response instanceof DigestResponse.Lacking lacking) {
            countEntries(lacking.topic(), lacking.delta());
        } else if (response instanceof DigestResponse.Found found) {
            countEntries(found.topic(), found.delta());
        }
    }

    private void countEntries(String topic, Delta delta) {
        entriesSent.merge(topic, delta.entryCount(), Integer::sum);
    }

    @Override
    public void wrote(NodeView node, String topic, Entry entry) {
        invariants.wrote(node, topic, entry);
    }

    @Override
    public void changed(NodeView node, Effect.Changed changed) {
        try {
            invariants.changed(node, changed);
        } catch (AssertionError failure) {
            throw new AssertionError(failure.getMessage() + "\n" + states(changed.topic()), failure);
        }
    }

    @Override
    public void stepped(NodeView node) {
        invariants.stepped(node);
    }

    /** Formats the replicas of a topic on all running nodes. */
    String states(String topic) {
        return nodesById.values().stream()
                .filter(node -> node.isAlive() && node.core().isOpen(topic))
                .map(node ->
                        topic + " " + node.core().mode(topic) + " at " + node.id() + " " + ReplicaDump.of(node, topic))
                .sorted()
                .collect(Collectors.joining("\n"));
    }

    /** Checks that at least as many members hold the node's entries as the agreement reports. */
    @Override
    public void agreed(NodeView node, Effect.Agreed agreed) {
        List<SimulatedNode> others = node.core().memberStates().values().stream()
                .filter(MemberState::isPresent)
                .map(member -> nodesById.get(member.member()))
                .filter(Objects::nonNull)
                .filter(member -> !holds(member, node, agreed.topic()))
                .toList();
        Coverage.countIf(agreed.holding() > 1, MixedFaultStorm.Check.AGREEMENT);
        long closers = others.stream()
                .filter(other -> closed.contains(new Closed(other.id(), agreed.topic())))
                .count();
        long excess = (long) agreed.holding() - agreed.members() + others.size();
        if (excess > 0 && !Exemption.MEMBER_HAS_CLOSED_THE_TOPIC.appliesIf(excess <= closers)) {
            throw new AssertionError(agreed.holding() + " of " + agreed.members() + " are said to hold "
                    + agreed.topic() + " as " + node.id() + " " + ReplicaDump.of(node, agreed.topic())
                    + ", and these do not: "
                    + others.stream()
                            .map(other -> other + " "
                                    + (other.core().isOpen(agreed.topic())
                                            ? ReplicaDump.of(other, agreed.topic())
                                            : "has not opened it"))
                            .toList());
        }
    }

    private boolean holds(SimulatedNode there, NodeView here, String topic) {
        if (there == here) {
            return true;
        }
        if (!there.core().isOpen(topic)) {
            return false;
        }
        Iterable<Bytes> keys = here.replica(topic)::keys;
        for (Bytes key : keys) {
            Entry entry = here.replica(topic).get(key);
            if (entry != null && !invariants.holdsAtLeast(there.replica(topic), topic, entry)) {
                return false;
            }
        }
        return true;
    }
}
