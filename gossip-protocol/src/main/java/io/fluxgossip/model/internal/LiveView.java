package io.fluxgossip.model.internal;

import io.fluxgossip.model.NodeId;
import java.util.AbstractList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.RandomAccess;
import java.util.TreeMap;

/**
 * The members that a node considers up, in ascending order of their names. Many nodes can share one view, since it
 * contains nothing that is specific to one of them.
 */
public record LiveView(List<NodeId> members) {

    /** A view without members. */
    public static final LiveView EMPTY = new LiveView(List.of());

    public LiveView {
        members = List.copyOf(members);
        for (int i = 1; i < members.size(); i++) {
            if (members.get(i - 1).name().compareTo(members.get(i).name()) >= 0) {
                throw new IllegalArgumentException("members must be in ascending order, one of each name: "
                        + members.get(i - 1) + " stands before " + members.get(i));
            }
        }
    }

    /** Returns a view of these members. If several have the same name, the one with the highest generation is kept. */
    public static LiveView of(Collection<NodeId> members) {
        TreeMap<String, NodeId> latest = new TreeMap<>();
        members.forEach(
                member -> latest.merge(member.name(), member, (one, other) -> one.compareTo(other) < 0 ? other : one));
        return new LiveView(List.copyOf(latest.values()));
    }

    /** Returns the number of members. */
    public int size() {
        return members.size();
    }

    /** Returns all members except {@code self}, without copying the list. */
    public List<NodeId> peersOf(NodeId self) {
        int selfIndex = Collections.binarySearch(members, self);
        return selfIndex < 0 ? members : new Without(members, selfIndex);
    }

    /** A view of a list without the element at one index. */
    private static final class Without extends AbstractList<NodeId> implements RandomAccess {
        private final List<NodeId> all;
        private final int skippedIndex;

        Without(List<NodeId> all, int skippedIndex) {
            this.all = all;
            this.skippedIndex = skippedIndex;
        }

        @Override
        public NodeId get(int index) {
            return all.get(index < skippedIndex ? index : index + 1);
        }

        @Override
        public int size() {
            return all.size() - 1;
        }
    }
}
