package io.fluxgossip.simulator.storm;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Partitions the nodes of a storm, and compares their tables of members. */
final class StormMembers {

    private StormMembers() {}

    /** Cuts about half of the nodes off from the others. */
    static void partition(Simulation simulation, SplittableRandom random) {
        simulation.partition(List.of(
                simulation.names().stream().filter(_ -> random.nextBoolean()).toList()));
    }

    /** Returns whether each running node lists exactly the running nodes as members. */
    static boolean areKnownToAll(Simulation simulation) {
        List<NodeId> living =
                simulation.living().stream().map(SimulatedNode::id).sorted().toList();
        return simulation.living().stream()
                .allMatch(node -> node.core().memberStates().values().stream()
                        .filter(MemberState::isPresent)
                        .map(MemberState::member)
                        .toList()
                        .equals(living));
    }

    static String tables(Simulation simulation) {
        return simulation.living().stream()
                .map(node -> node.id() + ": " + node.core().memberStates().values())
                .collect(Collectors.joining("\n"));
    }
}
