package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.membership.MemberTable.Row;
import io.fluxgossip.protocol.message.MemberState;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All other nodes that this node knows of: those in the {@link MemberTable}, including failed and left ones, and
 * the <i>pending</i> ones. A pending node has been reported by a peer, and becomes a member when a message of its
 * own arrives. {@link MemberGossip} maintains both; the connection pool reads the addresses to dial from this
 * class.
 */
public final class KnownNodes {

    /** Number of pending nodes at which further reports are ignored. */
    private static final int MAX_PENDING = 1_024;

    private final MemberTable table;
    private final Map<NodeId, MemberState> pending = new LinkedHashMap<>();

    /** The reported nodes that may be gone. They are remembered, since peers that lag report them as alive again. */
    private final Set<NodeId> doubted = Collections.newSetFromMap(new RecentMap<>(MAX_PENDING));

    public KnownNodes(NodeId self) {
        table = new MemberTable(self);
    }

    MemberTable table() {
        return table;
    }

    /** Returns the modifiable map of the pending nodes, each with its reported state. */
    Map<NodeId, MemberState> pending() {
        return pending;
    }

    boolean hasRoomForPending() {
        return pending.size() < MAX_PENDING && !table.isFull();
    }

    /** Records that a pending node may be gone: a dial was given up, or a peer does not report it as alive. */
    void doubt(NodeId node) {
        if (pending.containsKey(node) && isExpected(node)) {
            doubted.add(node);
            table.markChanged();
        }
    }

    /** Returns the number of pending nodes that are likely to become members: new here, no observers, not doubted. */
    int expectedCount() {
        return (int) pending.values().stream()
                .filter(state -> !state.isObserver() && isExpected(state.member()))
                .count();
    }

    private boolean isExpected(NodeId node) {
        return table.get(node) == null && !doubted.contains(node);
    }

    /** Returns the address that a node has published; an empty string if it is not known. */
    public String addressOf(NodeId node) {
        Row row = table.get(node);
        @Nullable MemberState state = row == null ? pending.get(node) : row.memberState();
        return state == null ? "" : state.address();
    }

    /** Whether a node is pending or in the table, so that it may be dialled even if it is not a present member. */
    public boolean contains(NodeId node) {
        return pending.containsKey(node) || table.get(node) != null;
    }

    /** Whether a peer has reported a node, and no message of that node has arrived yet. */
    public boolean isPending(NodeId node) {
        return pending.containsKey(node) && !hasMet(node);
    }

    /** Whether a message of a node has arrived, so that it is in the table. */
    public boolean hasMet(NodeId node) {
        return table.get(node) != null;
    }

    /** See {@link MemberState#FOLLOWS_WRITERS}. */
    public boolean followsWriters(NodeId member) {
        Row row = table.get(member);
        return row != null && row.memberState().announces(MemberState.FOLLOWS_WRITERS);
    }
}
