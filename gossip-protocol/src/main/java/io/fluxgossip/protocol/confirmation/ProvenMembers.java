package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The members whose keys a check of {@code staleAfter} need not compare again. A member is <i>proven</i> once a {@link
 * DigestPoll} has found that this node holds all its entries of one topic, and stays so until any member departs.
 *
 * <p>Whatever a proven member has received since was written by a member that is still present, and a check that asks
 * all members asks that writer too. So it needs only the proven member's digest, which covers its own writes. That
 * spares a member that lags, as a new one does while it fetches the topic, from listing its keys for each check.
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
