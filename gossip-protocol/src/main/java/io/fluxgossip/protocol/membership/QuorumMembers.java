package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.message.MemberState;
import java.util.List;
import java.util.stream.Stream;

/** The members as confirmations and zones count them, which is without observers. */
public final class QuorumMembers {

    private final CoreContext context;
    private final MemberTable table;
    private final LocalMember local;
    private final Peers peers;
    private final PeerSelection selection;

    private final Discovery discovery;

    QuorumMembers(CoreContext context, KnownNodes nodes, LocalMember local, Peers peers, PeerSelection selection) {
        this.context = context;
        this.selection = selection;
        this.table = nodes.table();
        this.local = local;
        this.peers = peers.withoutObservers();
        this.discovery = new Discovery(context, nodes, local, this.peers);
    }

    public Discovery discovery() {
        return discovery;
    }

    /**
     * Returns a number that increases whenever a method of this class or of its discovery may return another result.
     */
    public int revision() {
        return table.revision() + (discovery.isNew() ? 0 : 1);
    }

    /** Returns the members that are alive or suspected. */
    public Peers present() {
        return peers;
    }

    /**
     * Returns the members that a confirmation needs: the present ones. If there are none, it returns the failed ones,
     * since this node may be the one that is cut off and must not be a quorum by itself.
     */
    public List<NodeId> eligible() {
        return peers.isEmpty() && discovery.hasJoined()
                ? absent().map(row -> row.memberState().member())
                        .filter(this::hasFailed)
                        .toList()
                : peers.all();
    }

    private Stream<MemberTable.Row> absent() {
        return table.absent().stream().filter(row -> !row.memberState().isObserver());
    }

    /** Whether the last node with this name has left. */
    public boolean hasLeft(String name) {
        MemberTable.Row row = table.getByName(name);
        return row != null && row.memberState().state() == MemberStatus.LEFT;
    }

    /** Whether a member has started after the last sign of life of this one, and may have been meant to replace it. */
    public boolean hasSuccessor(NodeId member) {
        MemberTable.Row row = table.get(member);
        if (row == null || row.lastSignOfLifeMillis() == 0) {
            return false;
        }
        long silentSinceMillis = context.wallMillis() - (context.nowMillis() - row.lastSignOfLifeMillis());
        return table.all().stream()
                .map(MemberTable.Row::memberState)
                .anyMatch(other -> !other.isObserver()
                        && !other.member().equals(member)
                        && other.member().generation() > silentSinceMillis);
    }

    /** Returns when a member whose port is closed has last sent a message; 0 if its process may be running. */
    public long lastMessageBeforeItsEndMillis(NodeId member) {
        return table.lastMessageBeforeItsEndMillis(member);
    }

    /** Returns the members that keep a connection to a member; none unless the cluster is large. */
    public List<NodeId> neighboursOf(NodeId member) {
        return selection.neighboursOf(member);
    }

    /** Returns the time at which this node has learnt of a member's present status; 0 if it is unknown. */
    public long statusSinceMillis(NodeId member) {
        MemberTable.Row row = table.get(member);
        return row == null ? 0 : row.sinceMillis();
    }

    public boolean isAlive(NodeId member) {
        return peers.contains(member) && !table.isSuspected(member);
    }

    public boolean hasFailed(NodeId member) {
        return table.hasFailed(member);
    }

    /** Whether a member has failed, and may still be running behind a firewall: its port is not known to be closed. */
    public boolean hasFallenSilent(NodeId member) {
        return table.hasFallenSilent(member);
    }

    /** Whether a member has begun to leave, so that entries that are sent to it may be lost with it. */
    public boolean isLeaving(NodeId member) {
        MemberTable.Row row = table.get(member);
        return row != null && row.memberState().phase() == MemberState.Phase.LEAVING;
    }

    /** Whether a member has joined and is not leaving. A node cannot announce that it leaves before it has joined. */
    public boolean isStaying(NodeId member) {
        MemberTable.Row row = table.get(member);
        return row == null || row.memberState().phase() == MemberState.Phase.JOINED;
    }

    /** Returns the zone of a member or of this node; empty if it has none. */
    public String zoneOf(NodeId node) {
        MemberState self = local.memberState();
        if (self != null && self.member().equals(node)) {
            return self.zone();
        }
        MemberTable.Row row = table.get(node);
        return row == null ? "" : row.memberState().zone();
    }
}
