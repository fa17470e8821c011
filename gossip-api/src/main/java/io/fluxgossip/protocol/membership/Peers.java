package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.LiveView;
import io.fluxgossip.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** All other members that are considered alive. Empty until the first view of the members is known. */
public final class Peers {

    private final NodeId self;

    /** In ascending order. */
    private List<NodeId> all = List.of();

    /** 0 until it is asked for. */
    private long hash;

    private List<NodeId> arrived = List.of();
    private List<NodeId> departed = List.of();

    private final Absences absences = new Absences();

    private OptionalLong apartSince = OptionalLong.empty();

    public Peers(NodeId self) {
        this.self = self;
    }

    public void set(LiveView view, long nowMillis) {
        List<NodeId> before = all;
        all = view.peersOf(self);
        hash = 0;
        arrived = without(all, before);
        departed = without(before, all);
        apartSince = absences.isEmpty() ? OptionalLong.empty() : earliestOf(arrived);
        departed.forEach(peer -> absences.departed(peer, nowMillis));
    }

    /** Contains the peers of {@code other} without some, and does not report their changes. */
    public void follow(Peers other, Set<NodeId> without) {
        all = without.isEmpty()
                ? other.all
                : other.all.stream().filter(peer -> !without.contains(peer)).toList();
        hash = 0;
    }

    private OptionalLong earliestOf(List<NodeId> back) {
        return back.stream()
                .flatMapToLong(peer -> absences.arrived(peer).stream())
                .min();
    }

    /** Both are in ascending order, and so is what is left. */
    private static List<NodeId> without(List<NodeId> some, List<NodeId> others) {
        if (others.isEmpty()) {
            return some;
        }
        List<NodeId> left = new ArrayList<>();
        int place = 0;
        for (NodeId one : some) {
            while (place < others.size() && others.get(place).compareTo(one) < 0) {
                place++;
            }
            if (place == others.size() || !others.get(place).equals(one)) {
                left.add(one);
            }
        }
        return left;
    }

    /** Those that were not there before the last change. */
    public List<NodeId> arrived() {
        return arrived;
    }

    /**
     * Since when one of those that arrived had been gone: the same life, so it was cut off all the time. Empty if none
     * had.
     */
    public OptionalLong apartSince() {
        return apartSince;
    }

    public Absences absences() {
        return absences;
    }

    /** Those that were there before the last change. */
    public List<NodeId> departed() {
        return departed;
    }

    /** Whether the node behind this origin is there, this one among them, and so may write. */
    public boolean isPresent(NodeId origin) {
        NodeId life = origin.life();
        return life.equals(self) || contains(life);
    }

    /** In ascending order. */
    public List<NodeId> all() {
        return all;
    }

    public int size() {
        return all.size();
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public NodeId get(int place) {
        return all.get(place);
    }

    public boolean contains(NodeId id) {
        return Collections.binarySearch(all, id) >= 0;
    }

    /** The same for all who see the same members. */
    public long hash() {
        if (hash == 0) {
            hash = Hashing.hash(self);
            all.forEach(peer -> hash += Hashing.hash(peer));
        }
        return hash;
    }
}
