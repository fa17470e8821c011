package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.page.Frame.Conditions;
import io.fluxgossip.examples.page.Frame.LinkView;
import io.fluxgossip.examples.page.ObservedNetwork;
import io.fluxgossip.testing.FaultyNetwork;
import java.util.ArrayList;
import java.util.List;

/** The connections and injected faults of a fleet, for the page. */
record FleetNetwork(Fleet fleet) implements ObservedNetwork {

    @Override
    public List<LinkView> links() {
        return fleet.network().links().stream()
                .map(link -> new LinkView(link.from(), link.to(), link.pushes(), link.announcements()))
                .toList();
    }

    @Override
    public Conditions conditions() {
        FaultyNetwork network = fleet.network();
        List<String> names = fleet.namesUp();
        return new Conditions(
                sides(),
                names.stream().anyMatch(from -> names.stream().anyMatch(to -> isCutOneWay(from, to))),
                network.latency().toMillis(),
                network.loss(),
                names.stream().filter(network::isPaused).toList());
    }

    /**
     * Returns the sides of the partition. Two nodes are on one side if a path of links that work in both directions
     * connects them.
     */
    List<List<String>> sides() {
        List<List<String>> sides = new ArrayList<>();
        for (String name : fleet.namesUp()) {
            List<List<String>> reached = sides.stream()
                    .filter(side -> side.stream().anyMatch(other -> isUncut(name, other)))
                    .toList();
            if (reached.isEmpty()) {
                sides.add(new ArrayList<>(List.of(name)));
            } else {
                List<String> joined = reached.getFirst();
                reached.stream().skip(1).forEach(joined::addAll);
                joined.add(name);
                sides.removeAll(reached.subList(1, reached.size()));
            }
        }
        return sides;
    }

    /**
     * Puts a node that is about to start on one side of the partition, since it would otherwise connect the sides. That
     * is the last side from which it was not cut off before it stopped. If there is none, it stays alone.
     */
    void placeOnOneSide(String name) {
        FaultyNetwork network = fleet.network();
        List<String> own = sides().stream()
                .filter(side -> side.stream().allMatch(member -> isUncut(name, member)))
                .reduce((earlier, later) -> later)
                .orElse(List.of());
        List<String> others = new ArrayList<>(fleet.namesUp());
        others.removeAll(own);
        for (String other : others) {
            if (own.isEmpty() || network.isCut(own.getFirst(), other)) {
                network.cut(name, other);
            }
            if (own.isEmpty() || network.isCut(other, own.getFirst())) {
                network.cut(other, name);
            }
        }
    }

    private boolean isUncut(String one, String other) {
        return !fleet.network().isCut(one, other) && !fleet.network().isCut(other, one);
    }

    private boolean isCutOneWay(String from, String to) {
        return fleet.network().isCut(from, to) && !fleet.network().isCut(to, from);
    }
}
