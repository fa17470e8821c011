package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.message.MemberState;
import org.jspecify.annotations.Nullable;

/**
 * How far this node has come in finding its cluster. There are two answers to whether a new node knows the members:
 *
 * <ul>
 *   <li>{@link #hasKnownAll}: the count is complete. Confirmations need this, however long it takes.
 *   <li>{@link #isDiscovering}: the node has not waited long enough. Readiness, handovers and surveys wait for that.
 * </ul>
 *
 * <p>Nodes that start together know little more than each other. So a reported size of the cluster is only a lower
 * bound until an <i>established</i> member has sent one: a member whose own count is complete, or that is not new.
 */
public final class Discovery {

    /** Time after its join, and after each further member, for which a node is new. */
    private static final long DISCOVERY_MILLIS = 10_000;

    /** Shorter time for an observer, which often reaches only its seed. It suffices for a dial at 600 ms. */
    private static final long OBSERVER_DISCOVERY_MILLIS = 4_000;

    /** Shorter time to wait for members that peers count, but that are not being dialled. They may have crashed. */
    private static final long UNDIALLED_MILLIS = 1_000;

    private final CoreContext context;
    private final KnownNodes nodes;
    private final LocalMember local;
    private final Peers peers;

    // A node without seeds begins as the first one, and so does a simulation without membership.
    private boolean isFirst = true;
    private boolean hasKnownAll = true;

    /** The first established member that has reported the size of the cluster; null if none has. */
    private @Nullable NodeId reporter;

    /** The largest number of members that this node has known while it was new; -1 before it has joined. */
    private int discoveredCount = -1;

    private long discoveredMillis;

    Discovery(CoreContext context, KnownNodes nodes, LocalMember local, Peers peers) {
        this.context = context;
        this.nodes = nodes;
        this.local = local;
        this.peers = peers;
    }

    /** Records that this node is the first of its cluster, or else that it begins to search for one. */
    void setFirst(boolean first) {
        isFirst = first;
        hasKnownAll = first;
    }

    void onPeersChanged() {
        isFirst &= peers.isEmpty();
        recordDiscovery();
    }

    /** Keeps this node new if it has just joined, or has met a further member. */
    void recordDiscovery() {
        if (peers.size() > discoveredCount && isNew() && hasJoined()) {
            discoveredCount = peers.size();
            discoveredMillis = context.nowMillis();
        }
    }

    /** Records that an established member has reported the size of the cluster. */
    void onEstablishedReport(NodeId member) {
        if (reporter == null) {
            reporter = member;
            nodes.table().markChanged();
        }
    }

    /** Whether this node has found a cluster, or begun one. */
    public boolean hasJoined() {
        MemberState self = local.memberState();
        return self == null || !self.isJoining();
    }

    /** Whether this node has no member, and has found out that no other cluster exists. */
    public boolean isFirst() {
        return isFirst;
    }

    /**
     * Returns how many more members the peers report than this node knows; at least 1 while the size is in doubt. A
     * new node also counts those that it is dialling, since it may know other new nodes that a report does not include.
     */
    public int unknownCount() {
        MemberState self = local.memberState();
        int reported = self == null ? 0 : nodes.table().unknownCount(self);
        return Math.max(Math.max(reported, isSizeInDoubt() ? 1 : 0), isNew() ? nodes.expectedCount() : 0);
    }

    /** Whether the cluster may have any size, since no established member has reported it to this new node. */
    public boolean isSizeInDoubt() {
        return !hasKnownAll && reporter == null && isNew();
    }

    /**
     * Whether this node is connecting to a member that only its peers know, and that is probably up. The {@link
     * QuorumMembers#revision} increases when that ends, but not when it begins.
     */
    public boolean isDiallingUnknownMember() {
        return nodes.expectedCount() > 0;
    }

    /** Whether this node is new, and waits for a size of the cluster or for members that it has not met. */
    public boolean isDiscovering() {
        return context.nowMillis() < discoveryEndMillis();
    }

    /** Returns when this node stops discovering, unless its members change before; 0 if it expects no further one. */
    public long discoveryEndMillis() {
        if (isDiallingUnknownMember() || (hasJoined() && isSizeInDoubt())) {
            return newUntilMillis();
        }
        return hasJoined() && isStillCounting() ? discoveredMillis + UNDIALLED_MILLIS : 0;
    }

    /** Whether this node is not established. The members that it lacks may be suspected, or not named yet. */
    public boolean isStillCounting() {
        return isNew() && !hasKnownAll();
    }

    public boolean hasUnmetMembers() {
        return isDiscovering() || isStillCounting();
    }

    /** Whether a member was the first established one to report a size, so it has not started with this node. */
    public boolean isFirstEstablishedReporter(NodeId member) {
        return member.equals(reporter);
    }

    /** Whether a member had been running for longer than a node is new when this node started. */
    public boolean hasStartedEarlier(NodeId member) {
        return member.generation() + DISCOVERY_MILLIS < context.self().generation();
    }

    public boolean isNew() {
        return context.nowMillis() < newUntilMillis();
    }

    /** Returns when this node joined, or last met a further member while it was new. */
    public long discoveredMillis() {
        return discoveredMillis;
    }

    /** Returns when this node ceases to be new, unless it meets a further member before. */
    private long newUntilMillis() {
        long waitMillis = context.isObserver() ? OBSERVER_DISCOVERY_MILLIS : DISCOVERY_MILLIS;
        return discoveredCount < 0 ? Long.MAX_VALUE : discoveredMillis + waitMillis;
    }

    /** Whether this node has joined and, at least once, has known as many members as its peers or been the first. */
    public boolean hasKnownAll() {
        return hasKnownAll || (hasJoined() && unknownCount() == 0);
    }

    /** Remembers that all members are known, if they are, so that later joins do not undo {@link #hasKnownAll()}. */
    public void onInputEnded() {
        hasKnownAll = hasKnownAll();
    }
}
