package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The members of which a {@link DigestPoll} has proven, since the last departure of any member, that this node holds
 * their entries of one topic.
 *
 * <p>Whatever such a member has received since was written by a member that is still present. So a check in which all
 * members confirm needs only its digest, which covers its own writes. That spares a member that lags, as a new one does
 * while it fetches the topic, from listing its keys for each check.
 */
final class ProvenMembers {

    private final Set<NodeId> proven = new HashSet<>();
    private List<NodeId> present;

    /** When a member has last departed, as far as this instance has seen. */
    private long departureMillis = Long.MIN_VALUE;

    ProvenMembers(List<NodeId> present) {
        this.present = present;
    }

    void onMembersChanged(List<NodeId> current, long nowMillis) {
        if (!Set.copyOf(current).containsAll(present)) {
            proven.clear();
            departureMillis = nowMillis;
        }
        present = current;
    }

    /** Records that this node holds what a member has held at some time since {@code sinceMillis}. */
    void add(NodeId member, long sinceMillis) {
        if (sinceMillis > departureMillis) {
            proven.add(member);
        }
    }

    boolean contains(NodeId member) {
        return proven.contains(member);
    }
}
