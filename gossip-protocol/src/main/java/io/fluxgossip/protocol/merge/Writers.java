package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.merge.WriterPresence.Status;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the writers of one merging topic. A <i>writer</i> is one opening of the topic by one run of a node, and is
 * identified by a 64-bit hash, its ID. It stores its contribution to each key in an entry of its own, a <i>cell</i>.
 *
 * <p>This class provides the IDs and sequence numbers for the writes of this node. For {@link CellCleanup}, it knows
 * which writers are absent and for how long, and defines two waiting times:
 *
 * <ul>
 *   <li>After the <i>settle time</i>, at least 30 s, a write has reached all connected members.
 *   <li>After the <i>forget time</i>, at least 10 minutes, an absent writer or member is no longer waited for.
 * </ul>
 *
 * <p>Times are milliseconds of the node's steady clock. The membership is sampled by {@link #startPass}, which runs
 * within a second after each of its changes.
 */
final class Writers {

    /** Maximum size of each map. Beyond it, the writers that were recorded longest ago become unknown. */
    private static final int MAX_WRITERS = 16_384;

    private static final long MIN_SETTLE_MILLIS = 30_000;
    static final long MIN_FORGET_MILLIS = 600_000;

    /** Each waiting time is at least this many times as long as the time that it has to outlast. */
    private static final int SAFETY_FACTOR = 2;

    private final WriterPresence presence;
    private final LongUnaryOperator leaseClock;
    private final Map<Long, NodeId> originByWriter = new RecentMap<>(MAX_WRITERS);

    /**
     * The highest generation among the origins of each run of a node. A run writes as a new origin, with a higher
     * generation, when it reopens the topic; so a writer with a lower generation has ended.
     */
    private final Map<NodeId, Long> latestGenerationByNode = new RecentMap<>(MAX_WRITERS);

    /** The time at which each absent writer was first found to be absent, by writer ID. */
    private final Map<Long, Long> absentSinceMillis = new RecentMap<>(MAX_WRITERS);

    /** The origin as which this node has opened the topic; null before {@link #onOpened}. */
    private @Nullable NodeId ownOrigin;

    private long ownId;
    private long absorberId;

    private long nowMillis;

    // Sampled at the start of each cleanup pass:

    private long propagationMillis;
    private int olderMemberCount;
    private int failedMemberCount;

    /** The time at which {@link #failedMemberCount} last changed, or at which the topic was opened. */
    private long failedCountChangedMillis;

    /** The last time at which a member failed while no other one was failed; 0 if none ever has. */
    private long failureMillis;

    private boolean hasRefusedCells;

    /** The sequence number of this node's last write, under any of its IDs. */
    private long lastNumber;

    Writers(WriterPresence presence, LongUnaryOperator leaseClock) {
        this.leaseClock = leaseClock;
        this.presence = presence;
    }

    /** Makes this node a writer. Called when the topic has been opened. */
    void onOpened(long now, NodeId origin) {
        ownOrigin = origin;
        ownId = Hashing.hash(origin);
        absorberId = Hashing.mix(ownId);
        failedCountChangedMillis = now;
        startPass(now, 0, false);
    }

    /** Returns the writer ID for the writes of this node's application. */
    long ownId() {
        return ownId;
    }

    /** Returns this node's second writer ID, for the cells into which it copies the counts of departed writers. */
    long absorberId() {
        return absorberId;
    }

    boolean isOwn(long writer) {
        return writer == ownId || writer == absorberId;
    }

    /** Allocates the next sequence number for a write under one of this node's IDs. */
    Dot nextDot(long writer) {
        return new Dot(writer, ++lastNumber);
    }

    /**
     * Samples the time and the membership at the start of a cleanup pass.
     *
     * @param propagationMillis the longest time that a write takes to reach all members if there is no partition
     */
    void startPass(long nowMillis, long propagationMillis, boolean hasRefusedCells) {
        this.nowMillis = nowMillis;
        this.propagationMillis = propagationMillis;
        olderMemberCount = presence.olderMemberCount();
        int failed = presence.failedMemberCount();
        if (failed != failedMemberCount) {
            failedCountChangedMillis = nowMillis;
        }
        if (failed > 0 && failedMemberCount == 0) {
            failureMillis = nowMillis;
        }
        this.hasRefusedCells = hasRefusedCells;
        failedMemberCount = failed;
    }

    /** Returns the number of members that are up and were started before this node. */
    int olderMemberCount() {
        return olderMemberCount;
    }

    /** Learns the origin of a writer from its cell, unless another node has deleted the cell or written it again. */
    void recordOrigin(long writer, Entry cell) {
        NodeId origin = cell.origin();
        NodeId known = originByWriter.get(writer);
        if (!cell.isTombstone() && (known == null || known.life().equals(origin.life()))) {
            originByWriter.put(writer, origin);
            latestGenerationByNode.put(origin.life(), Math.max(origin.generation(), latestGeneration(origin)));
        }
    }

    private long latestGeneration(NodeId origin) {
        return latestGenerationByNode.getOrDefault(origin.life(), 0L);
    }

    /** Returns the status of a writer: that of its node, unless the node has continued as another writer. */
    Status statusOf(long writer) {
        NodeId origin = originByWriter.get(writer);
        if (isOwn(writer)) {
            return Status.PRESENT;
        }
        if (origin == null) {
            return Status.UNKNOWN;
        }
        boolean hasSuccessor = isOfThisNode(origin) || origin.generation() < latestGeneration(origin);
        return hasSuccessor ? Status.GONE : presence.statusOf(origin.life());
    }

    boolean mayReturn(long writer) {
        Status status = statusOf(writer);
        return status == Status.PRESENT || status == Status.FAILED;
    }

    /**
     * Whether a writer with this origin was this run of this node, before it reopened the topic. After a clock fault,
     * the cells of other writers may have an origin of this node too.
     */
    boolean isEarlierOwnWriter(long writer, NodeId origin) {
        return !isOwn(writer)
                && isOfThisNode(origin)
                && (Hashing.hash(origin) == writer
                        || Stream.iterate(origin.life(), earlier -> !earlier.equals(origin), NodeId::nextHistory)
                                .anyMatch(earlier -> Hashing.hash(earlier) == writer));
    }

    private boolean isOfThisNode(NodeId origin) {
        return ownOrigin != null && origin.life().equals(ownOrigin.life());
    }

    /**
     * Returns how long a writer has been absent; -1 if it is present. The absence begins with the first call that does
     * not find the writer present.
     */
    long absenceMillis(long writer) {
        if (statusOf(writer) == Status.PRESENT) {
            absentSinceMillis.remove(writer);
            return -1;
        }
        Long sinceMillis = absentSinceMillis.get(writer);
        if (sinceMillis == null) {
            absentSinceMillis.put(writer, nowMillis);
            return 0;
        }
        return nowMillis - sinceMillis;
    }

    /**
     * Whether a writer has been absent for at least {@code millis}, and is not expected to return. A failed writer may
     * return. An unknown one must also have been absent for the forget time.
     */
    boolean isGoneFor(long writer, long millis) {
        return nowMillis >= whenGoneFor(writer, millis);
    }

    /**
     * Returns the time from which {@link #isGoneFor} is true if no member changes; {@link CellCleanup#NEVER} if none.
     */
    long whenGoneFor(long writer, long millis) {
        long sinceMillis = nowMillis - absenceMillis(writer);
        return switch (statusOf(writer)) {
            case PRESENT, FAILED -> CellCleanup.NEVER;
            case UNKNOWN -> sinceMillis + Math.max(millis, forgetMillis());
            case GONE -> sinceMillis + millis;
        };
    }

    /**
     * Whether cleanup need not wait for failed members: there have been none for the settle time, or their number has
     * not changed for the forget time.
     */
    boolean isMembershipStable() {
        return nowMillis >= whenMembershipIsStable();
    }

    long whenMembershipIsStable() {
        return failedCountChangedMillis + (failedMemberCount == 0 ? settleMillis() : forgetMillis());
    }

    /** Returns the earliest time at which {@link #hasCaughtUpSince} can be true. */
    long whenCaughtUpSince(long millis) {
        return Math.max(millis + settleMillis(), whenMembershipIsStable());
    }

    /** Whether all cells that the members held at that time should have arrived, and none was refused. */
    boolean hasCaughtUpSince(long millis) {
        return nowMillis >= whenCaughtUpSince(millis) && !hasRefusedCells;
    }

    /** Whether this node may have been cut off from some members since it opened the topic. */
    boolean hasSeenFailure() {
        return failureMillis != 0;
    }

    /** Whether a cell was written after the last partition that this node has seen may have begun. */
    boolean isWrittenWhileCutOff(Entry cell) {
        return hasSeenFailure() && cell.writtenMillis() >= failureMillis - MIN_SETTLE_MILLIS;
    }

    /** Whether a writer has been gone for the forget time, so that none of its writes is expected to arrive. */
    boolean isForgotten(long writer) {
        return isGoneFor(writer, forgetMillis());
    }

    /**
     * Whether a cell is at least twice as old as the forget time, and no member is failed. Then all cells that it has
     * replaced have arrived here, or have been deleted.
     */
    boolean isOld(Entry cell) {
        return failedMemberCount == 0 && nowMillis - cell.writtenMillis() >= SAFETY_FACTOR * forgetMillis();
    }

    long nowMillis() {
        return nowMillis;
    }

    /** Returns the time by which lifetimes are measured. It goes on while the machine is suspended. */
    long leaseMillis() {
        return leaseClock.applyAsLong(nowMillis);
    }

    void advanceTo(long millis) {
        nowMillis = millis;
    }

    /** See {@link WriterPresence#mayWrite}. */
    boolean mayWrite() {
        return presence.mayWrite();
    }

    /** Returns the longest time that a write takes to reach all members if there is no partition. */
    long propagationMillis() {
        return propagationMillis;
    }

    /** Returns the settle time, after which a write is assumed to have reached all connected members. */
    long settleMillis() {
        return Math.max(MIN_SETTLE_MILLIS, SAFETY_FACTOR * propagationMillis);
    }

    /** Returns the forget time, after which an absent writer or member is no longer waited for. */
    long forgetMillis() {
        return Math.max(MIN_FORGET_MILLIS, SAFETY_FACTOR * settleMillis());
    }
}
