package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.message.MemberState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The states of all other members, with one {@link Row} for each node name, so a restarted node replaces its
 * previous run. Merging depends on generation, incarnation and status, never on a clock; merging the same state
 * twice changes nothing. The table only stores: {@link MemberChanges} triggers the consequences of a change.
 *
 * <p>A member is <i>present</i> while it is alive or suspected. It is <i>absent</i> when it has failed or left,
 * and keeps its row until it is forgotten. A <i>stranger</i> is a member that no peer had reported, and that has
 * sent nothing but its hello. An <i>accuser</i> is a node that suspects a member.
 */
final class MemberTable {

    /** Largest number of rows. Callers check {@link #isFull} before they merge a new name. */
    static final int MAX_MEMBERS = 65_536;

    private final NodeId self;
    private final NavigableMap<String, Row> members = new TreeMap<>();
    /** The sum of the hashes of all present members. Nodes compare it to detect that their tables differ. */
    private long fingerprint;

    /** The share of the observers in that sum. */
    private long observersFingerprint;

    private int presentCount;
    private int presentObserverCount;
    private int strangerCount;
    private int revision;

    /** The result of replacing the connection to a silent member. */
    enum Renewal {
        /** No replacement is under way: none was needed, the member has answered, or it could not be dialled. */
        NONE,
        /** A replacement has been dialled, and no hello has arrived yet. */
        DIALLED,
        /** The member has sent a hello, but no answer. The transport of a node that hangs may complete handshakes. */
        HELLO_ONLY
    }

    /** The state of one member, and what this node has observed of it. */
    static final class Row {
        private MemberState memberState;
        private long sinceMillis;
        /** When the member last sent a message or answered an indirect probe; 0 if it never has. */
        private long lastSignOfLifeMillis;

        /** When the address of the member last refused a connection; 0 if it never has. */
        private long closedMillis;

        /** The peer that last reached the member in an indirect probe for this node; null if none has. */
        private @Nullable NodeId reachedBy;

        /** The nodes that suspect the member at its current incarnation. */
        private final Set<NodeId> accusers = new LinkedHashSet<>();

        private long mismatchMillis;

        /** The number of present members that the member last reported, including itself; 0 before its first report. */
        private int reportedClusterSize;

        private boolean isStranger;

        /** When the member last became present again after it had failed; null if it never has. */
        private @Nullable Long returnedMillis;

        /** When a member of this name last refuted a suspicion. */
        private long refutedMillis = Long.MIN_VALUE;

        /** Whether only this node has accused the member, while it received no messages. That is not gossiped. */
        private boolean isPrivate;

        private Renewal renewal = Renewal.NONE;

        /** The incarnation of this node that the member is known to have received; -1 if none. */
        private long deliveredIncarnation = -1;

        private Row(MemberState memberState, long nowMillis) {
            this.memberState = memberState;
            this.sinceMillis = nowMillis;
        }

        MemberState memberState() {
            return memberState;
        }

        boolean isPresent() {
            return memberState.isPresent();
        }

        boolean belongsToCluster() {
            return isPresent() && !memberState.isJoining() && !memberState.isObserver();
        }

        /**
         * Returns when the current state was stored. A pause of this node, or a sign of life of a suspected member,
         * moves this time forward.
         */
        long sinceMillis() {
            return sinceMillis;
        }

        long lastSignOfLifeMillis() {
            return lastSignOfLifeMillis;
        }

        void resetSince(long nowMillis) {
            sinceMillis = nowMillis;
        }

        /** Lets a suspicion count from the last sign of life, which postpones its end. */
        void advanceSinceToLastSignOfLife() {
            sinceMillis = Math.max(sinceMillis, lastSignOfLifeMillis);
        }

        void recordSignOfLife(long nowMillis) {
            lastSignOfLifeMillis = nowMillis;
        }

        boolean hasAnsweredSinceChange() {
            return lastSignOfLifeMillis >= sinceMillis;
        }

        @Nullable
        NodeId reachedBy() {
            return reachedBy;
        }

        void setReachedBy(NodeId prober) {
            reachedBy = prober;
        }

        Set<NodeId> accusers() {
            return accusers;
        }

        /** Whether the member has been failed at any time since then. */
        boolean wasFailedSince(long millis) {
            return memberState.state() == MemberStatus.FAILED || (returnedMillis != null && returnedMillis >= millis);
        }

        /** Whether the member has been publicly suspected at any time since then. */
        boolean wasSuspectedSince(long millis) {
            return (memberState.state() == MemberStatus.SUSPECTED && !isPrivate) || refutedMillis >= millis;
        }

        Renewal renewal() {
            return renewal;
        }

        void setRenewal(Renewal renewal) {
            this.renewal = renewal;
        }

        boolean isPrivate() {
            return isPrivate;
        }

        void setPrivate(boolean value) {
            isPrivate = value;
        }

        /**
         * Returns when the member last sent a fingerprint that differed from this node's; 0 if its last one matched.
         */
        long mismatchMillis() {
            return mismatchMillis;
        }

        void setMismatchMillis(long atMillis) {
            mismatchMillis = atMillis;
        }

        /** Whether the member is known to have received this state of the local node. */
        boolean hasReceived(MemberState self) {
            return deliveredIncarnation == self.incarnation();
        }

        void markOwnStateDelivered(MemberState self) {
            deliveredIncarnation = self.incarnation();
        }

        void markOwnStateUndelivered() {
            deliveredIncarnation = -1;
        }

        /** Whether the member is not known to hold any state of the local node. */
        boolean hasReceivedNoState() {
            return deliveredIncarnation < 0;
        }
    }

    /**
     * The result of a merge that has changed a row.
     *
     * @param before the previous state under this name; null if the row is new
     */
    record Change(Row row, @Nullable MemberState before) {}

    MemberTable(NodeId self) {
        this.self = self;
    }

    /** Returns the fingerprint to compare with a peer. An observer does not list the other observers. */
    long fingerprintFor(@Nullable Row peer) {
        return peer != null && peer.isPresent() && peer.memberState.isObserver()
                ? fingerprint - observersFingerprint + hash(peer.memberState)
                : fingerprint;
    }

    int revision() {
        return revision;
    }

    /** Increases the revision, by which {@link QuorumMembers} reports changes. */
    void markChanged() {
        revision++;
    }

    void setReportedClusterSize(Row row, int size) {
        if (row.reportedClusterSize != size) {
            row.reportedClusterSize = size;
            markChanged();
        }
    }

    /** Returns the number of present members, without this node. */
    int presentCount() {
        return presentCount;
    }

    /** Returns the number of present members including the local node, without observers. */
    int clusterSize(MemberState local) {
        return presentCount - presentObserverCount + (local.isObserver() ? 0 : 1);
    }

    /**
     * Returns how many present members this node does not know yet, judged by the largest cluster size that a present
     * member has reported. Observers and members that are still joining are ignored. Returns 1 if there is no report.
     */
    int unknownCount(MemberState local) {
        int maxReported = 0;
        for (Row row : members.values()) {
            if (row.belongsToCluster()) {
                maxReported = Math.max(maxReported, row.reportedClusterSize);
            }
        }
        return maxReported == 0 ? 1 : Math.max(0, maxReported - clusterSize(local));
    }

    Collection<Row> all() {
        return members.values();
    }

    /** Returns the members that have failed or left. */
    List<Row> absent() {
        List<Row> absent = new ArrayList<>();
        if (members.size() > presentCount) {
            members.values().forEach(row -> {
                if (!row.isPresent()) {
                    absent.add(row);
                }
            });
        }
        return absent;
    }

    NavigableMap<String, Row> byName() {
        return members;
    }

    /** Returns the row of exactly this run of a node; null if the name is unknown or belongs to another run. */
    @Nullable
    Row get(NodeId id) {
        Row row = members.get(id.name());
        return row != null && row.memberState.member().equals(id) ? row : null;
    }

    /** Returns the row of a node name, whichever run it describes; null if there is none. */
    @Nullable
    Row getByName(String name) {
        return members.get(name);
    }

    boolean isObserver(NodeId id) {
        Row row = get(id);
        return row != null && row.memberState.isObserver();
    }

    boolean isSuspected(NodeId id) {
        Row row = get(id);
        return row != null && row.memberState.state() == MemberStatus.SUSPECTED;
    }

    boolean hasFailed(NodeId id) {
        Row row = get(id);
        return row != null && row.memberState.state() == MemberStatus.FAILED;
    }

    int strangerCount() {
        return strangerCount;
    }

    void markStranger(NodeId id) {
        Row row = get(id);
        if (row != null && !row.isStranger) {
            row.isStranger = true;
            strangerCount++;
        }
    }

    /** Records that a member has sent more than its hello. */
    void unmarkStranger(NodeId id) {
        Row row = strangerCount == 0 ? null : get(id);
        if (row != null) {
            clearStrangerFlag(row);
        }
    }

    private void clearStrangerFlag(Row row) {
        strangerCount -= row.isStranger ? 1 : 0;
        row.isStranger = false;
    }

    boolean isFull() {
        return members.size() >= MAX_MEMBERS;
    }

    /** Returns the present members in ascending order, as a new modifiable list. */
    List<NodeId> presentIds() {
        List<NodeId> ids = new ArrayList<>(presentCount);
        for (Row row : members.values()) {
            if (row.isPresent()) {
                ids.add(row.memberState.member());
            }
        }
        return ids;
    }

    List<NodeId> presentObservers() {
        return presentObserverCount == 0
                ? List.of()
                : presentIds().stream().filter(this::isObserver).toList();
    }

    int presentObserverCount() {
        return presentObserverCount;
    }

    /**
     * Stores a claim about another node, after {@link #downgradeHearsay}, if its name is new or it supersedes the
     * stored state. Returns null if nothing has changed.
     */
    @Nullable
    Change merge(MemberState claim, long nowMillis) {
        MemberState trusted = downgradeHearsay(claim);
        Row row = members.get(claim.member().name());
        if (row == null) {
            Row added = new Row(trusted, nowMillis);
            recordAccuser(added, trusted);
            members.put(claim.member().name(), added);
            addToTotals(trusted, 1);
            return new Change(added, null);
        }
        if (!trusted.supersedes(row.memberState)) {
            return null;
        }
        return replace(row, trusted, nowMillis);
    }

    /**
     * Returns a claim as far as this node trusts it. Trusted are this node's own claims, "alive", and a "left" that the
     * member has stated itself. Any other claim, in particular another node's "failed", becomes a suspicion.
     */
    MemberState downgradeHearsay(MemberState claim) {
        boolean isOwnClaim = claim.by().equals(self);
        boolean hasAnnouncedLeave =
                claim.state() == MemberStatus.LEFT && claim.by().equals(claim.member());
        boolean isTrusted = isOwnClaim || claim.state() == MemberStatus.ALIVE || hasAnnouncedLeave;
        return isTrusted ? claim : claim.as(MemberStatus.SUSPECTED, claim.by());
    }

    private Change replace(Row row, MemberState next, long nowMillis) {
        MemberState before = row.memberState;
        addToTotals(before, -1);
        boolean hasRestarted = !before.member().equals(next.member());
        if (before.incarnation() != next.incarnation() || hasRestarted) {
            row.accusers.clear();
        }
        if (hasRestarted) {
            clearStrangerFlag(row);
            row.deliveredIncarnation = -1;
            row.lastSignOfLifeMillis = 0;
            row.closedMillis = 0;
            row.returnedMillis = null;
        } else if (before.state() == MemberStatus.FAILED && next.isPresent()) {
            row.returnedMillis = nowMillis;
        } else if (before.state() == MemberStatus.SUSPECTED && next.incarnation() > before.incarnation()) {
            row.refutedMillis = nowMillis;
        }
        row.memberState = next;
        row.sinceMillis = nowMillis;
        row.isPrivate = false;
        recordAccuser(row, next);
        addToTotals(next, 1);
        return new Change(row, before);
    }

    /** Makes a privately accused member alive again. No other node knows the accusation, so it needs no refutation. */
    Change withdrawAccusation(Row row, long nowMillis) {
        row.accusers.clear();
        return replace(row, row.memberState.as(MemberStatus.ALIVE, row.memberState.member()), nowMillis);
    }

    private static void recordAccuser(Row row, MemberState claim) {
        if (claim.state() == MemberStatus.SUSPECTED) {
            row.accusers.add(claim.by());
        }
    }

    /**
     * Adds the author of a claim to the accusers, if the claim repeats the current suspicion of the member. Returns
     * whether the accuser was added: the first accuser and up to {@code maxConfirmations} others are stored.
     */
    boolean confirmSuspicion(Row row, MemberState claim, int maxConfirmations) {
        boolean isSameSuspicion = row.memberState.state() == MemberStatus.SUSPECTED
                && row.memberState.member().equals(claim.member())
                && row.memberState.incarnation() == claim.incarnation()
                && downgradeHearsay(claim).state() == MemberStatus.SUSPECTED;
        return isSameSuspicion && row.accusers.size() <= maxConfirmations && row.accusers.add(claim.by());
    }

    void forget(Row row) {
        clearStrangerFlag(row);
        addToTotals(row.memberState, -1);
        members.remove(row.memberState.member().name());
    }

    /**
     * Adds a state to the number of present members and to the fingerprint ({@code sign} 1), or removes it (-1). Absent
     * members are left out, so that nodes may forget them at different times.
     */
    private void addToTotals(MemberState memberState, int sign) {
        markChanged();
        if (memberState.isPresent()) {
            presentCount += sign;
            presentObserverCount += memberState.isObserver() ? sign : 0;
            fingerprint += sign * hash(memberState);
            observersFingerprint += memberState.isObserver() ? sign * hash(memberState) : 0;
        }
    }

    /** Returns the share of a present member in the fingerprint: a hash of its id, incarnation and status. */
    static long hash(MemberState memberState) {
        return Hashing.hash(
                Hashing.hash(memberState.member()),
                2 * memberState.incarnation() + (memberState.state() == MemberStatus.SUSPECTED ? 1 : 0));
    }

    /** Records that nothing listens at the address of a member. */
    void onPortClosed(NodeId member, long nowMillis) {
        Row row = get(member);
        if (row != null) {
            if (hasFallenSilent(member)) {
                markChanged();
            }
            row.closedMillis = nowMillis;
        }
    }

    /** Returns when a member whose port is closed has last sent a message; 0 if its process may be running. */
    long lastMessageBeforeItsEndMillis(NodeId member) {
        Row row = get(member);
        return row != null && row.closedMillis > row.lastSignOfLifeMillis ? row.lastSignOfLifeMillis : 0;
    }

    /** Returns whether a member has failed without a closed port that shows the end of its process. */
    boolean hasFallenSilent(NodeId member) {
        Row row = get(member);
        return row != null && hasFailed(member) && row.closedMillis <= row.lastSignOfLifeMillis;
    }
}
