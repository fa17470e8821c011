package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.protocol.table.PackedEvents;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A limit on the heap that the entries of all topics may use together. Each topic has an {@link Account}, and refuses
 * writes that do not fit. The budget is thread-safe, so the nodes of a process can share one.
 *
 * <p>Usage is estimated from the size of each entry. The figures of the garbage collector are not used, since they may
 * be outdated and include garbage. The constants are measured with references of 4 bytes, and lie halfway between a
 * topic without subscribers and one with them.
 *
 * <p>One busy topic must not stop the others, so the last sixteenth of the budget is a reserve:
 *
 * <ul>
 *   <li>A small topic, which takes at most 1/128 of the budget, may use all of the reserve.
 *   <li>A larger topic may use half of the reserve for keys that already exist, and none of it for new keys.
 *   <li>A larger event topic must also leave that reserve free within half of the budget, counting all events.
 * </ul>
 *
 * <p>These rules depend on the order of the writes. So received entries also fit if a node with this budget could have
 * accepted them in another order.
 *
 * <p>A step that is being encoded, or waits for its rest, is in the heap beside the entries that it will replace. That
 * passes, so it is not part of the usage, and causes no refusal. Usage and steps together have a higher limit.
 */
public final class HeapBudget {

    /** The kinds of entries, each with the bytes of its objects and of its slots in tables, histories and streams. */
    public enum Kind {
        VALUE(152, 100),
        /** Includes the lifetime. */
        EVENT(182, 100),
        /**
         * A cell with a sibling or an element. It is also held in parsed form, and a third time once it has been read.
         */
        REGISTER_CELL(230, 240),
        /** A cell of a counter, whose absorbed counts stay encoded. */
        COUNTER_CELL(280, 100);

        private final int overheadBytes;
        private final int copiesPercent;

        Kind(int overheadBytes, int copiesPercent) {
            this.overheadBytes = overheadBytes;
            this.copiesPercent = copiesPercent;
        }
    }

    /** Additional bytes of an entry with a lifetime. */
    private static final int LEASE_BYTES = 76;

    /** Additional bytes of an entry that has an owner and no lifetime. */
    private static final int OWNER_BYTES = 36;

    /** Bytes of one key of a merging topic, besides its cells. */
    private static final int MERGED_KEY_BYTES = 225;

    /** Bytes of one element of a set, besides its cells. */
    private static final int ELEMENT_BYTES = 140;

    /** The size of objects with references of 8 bytes. */
    private static final int WIDE_REFERENCES_PERCENT = 135;

    /** The reserve is the budget divided by this number. */
    private static final int RESERVE_DIVISOR = 16;

    /** A topic is small while it takes no more than the budget divided by this number. */
    private static final int SMALL_TOPIC_DIVISOR = 128;

    /** A step is small while it takes no more than the budget divided by this number. */
    private static final int SMALL_STEP_DIVISOR = 64;

    private final long maxBytes;

    /** The bytes beyond the budget that steps may take. */
    private final long spareBytes;

    private final int overheadPercent;
    private final LongUnaryOperator allocatedBytes;

    private final AtomicLong usedBytes = new AtomicLong();

    /** The part of {@link #usedBytes} that event topics take. */
    private final AtomicLong eventBytes = new AtomicLong();

    /** The part of {@link #usedBytes} that small topics take. */
    private final AtomicLong smallTopicBytes = new AtomicLong();

    /** The heap of the received segments that are not merged yet. */
    private final AtomicLong stagedBytes = new AtomicLong();

    /** Creates a budget that counts alike in every JVM. */
    public HeapBudget(long maxBytes) {
        this(maxBytes, /* spareBytes= */ maxBytes, /* hasWideReferences= */ false, LongUnaryOperator.identity());
    }

    /**
     * Creates a budget for a certain JVM.
     *
     * @param spareBytes the bytes beyond the budget that steps may take
     * @param allocatedBytes returns the heap that an array of a given size takes
     */
    public HeapBudget(long maxBytes, long spareBytes, boolean hasWideReferences, LongUnaryOperator allocatedBytes) {
        this.maxBytes = maxBytes;
        this.spareBytes = spareBytes;
        this.overheadPercent = hasWideReferences ? WIDE_REFERENCES_PERCENT : 100;
        this.allocatedBytes = allocatedBytes;
    }

    public static HeapBudget unlimited() {
        return new HeapBudget(Long.MAX_VALUE);
    }

    public long maxBytes() {
        return maxBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /** Returns the heap of the received segments that are not merged yet. */
    public long stagedBytes() {
        return stagedBytes.get();
    }

    /**
     * Returns whether the heap has room for a step, beside all entries and the staged segments. A small step always has
     * room, so that it is not torn for the sake of a large one.
     */
    public boolean hasRoomForStep(long bytes) {
        long total = usedBytes.get() + stagedBytes.get() + bytes;
        return bytes <= maxBytes / SMALL_STEP_DIVISOR || total - maxBytes <= spareBytes;
    }

    /** Returns the usage beyond which only small topics may grow. */
    long bytesForLargeTopics() {
        return maxBytes - maxBytes / RESERVE_DIVISOR / 2;
    }

    boolean isHalfUsed() {
        return usedBytes.get() > maxBytes / 2;
    }

    /** Returns whether more than seven eighths are used, so that large topics refuse new keys or soon will. */
    public boolean isNearlyFull() {
        return usedBytes.get() > maxBytes - 2 * (maxBytes / RESERVE_DIVISOR);
    }

    /** Returns the used share of the bytes at which large topics refuse new keys. It exceeds 1 within the reserve. */
    public double usedShare() {
        return (double) usedBytes.get() / (maxBytes - maxBytes / RESERVE_DIVISOR);
    }

    boolean hasRoomWithReserve() {
        return usedBytes.get() < maxBytes;
    }

    /** Returns an empty account for a topic. */
    Account openAccount(Kind kind) {
        return new Account(kind);
    }

    /** The part of the budget that one topic uses. Only the thread that runs the topic's core may call it. */
    final class Account {
        private final Kind kind;
        private final boolean holdsEvents;
        private long topicBytes;

        /** The part of the bytes that is charged for merged keys and elements. */
        private long mergedBytes;

        /** The heap of this topic's received segments that are not merged yet. */
        private long topicStagedBytes;

        private Account(Kind kind) {
            this.kind = kind;
            this.holdsEvents = kind == Kind.EVENT;
        }

        HeapBudget budget() {
            return HeapBudget.this;
        }

        /** Estimates the heap, in bytes, of an entry whose key and value together have {@code payloadBytes}. */
        long estimateHeapBytes(int payloadBytes) {
            long allocated = allocatedBytes.applyAsLong(payloadBytes);
            long unused = holdsEvents ? PackedEvents.chargeForUnusedBytes(payloadBytes) : 0;
            return scaled(kind.overheadBytes) + allocated * kind.copiesPercent / 100 + unused;
        }

        private long scaled(int overheadBytes) {
            return (long) overheadBytes * overheadPercent / 100;
        }

        /** Records what a merging topic has besides its entries: keys, elements of sets, and deleted cells. */
        void setMerged(int keys, int elements, int keptCells, long keptPayloadBytes) {
            long ofKept = keptCells == 0 ? 0 : keptCells * estimateHeapBytes((int) (keptPayloadBytes / keptCells));
            long bytes = keys * scaled(MERGED_KEY_BYTES) + elements * scaled(ELEMENT_BYTES) + ofKept;
            add(bytes - mergedBytes);
            mergedBytes = bytes;
        }

        void addStaged(long bytes) {
            topicStagedBytes += bytes;
            stagedBytes.addAndGet(bytes);
        }

        /** Returns the bytes that are charged for entries. */
        long entryBytes() {
            return topicBytes - mergedBytes;
        }

        /** Tombstones are not charged: {@code maxTombstones} limits them, and a delete should make room at once. */
        long chargeFor(@Nullable Entry entry) {
            if (entry == null || entry.isTombstone()) {
                return 0;
            }
            return estimateHeapBytes(entry.payloadBytes()) + (holdsEvents ? 0 : scaled(bytesOf(entry.lease())));
        }

        private static int bytesOf(@Nullable Lease lease) {
            if (lease == null) {
                return 0;
            }
            return lease.isTimed() ? LEASE_BYTES : OWNER_BYTES;
        }

        /** Records that the entry of a key has changed; null stands for no entry. The limit is not checked. */
        void replace(@Nullable Entry previous, @Nullable Entry current) {
            add(chargeFor(current) - chargeFor(previous));
        }

        /** Returns all bytes of this account to the budget. */
        void close() {
            add(-topicBytes);
            addStaged(-topicStagedBytes);
        }

        private void add(long bytes) {
            if (bytes != 0) {
                long smallBefore = ifSmall(topicBytes);
                topicBytes += bytes;
                if (ifSmall(topicBytes) != smallBefore) {
                    smallTopicBytes.addAndGet(ifSmall(topicBytes) - smallBefore);
                }
                usedBytes.addAndGet(bytes);
                if (holdsEvents) {
                    eventBytes.addAndGet(bytes);
                }
            }
        }

        /**
         * Returns whether the topic may grow by {@code additionalBytes}.
         *
         * @param mayUseReserve whether a topic that is not small may use half of the reserve; true for a key that
         *     exists, and for events that have been received
         */
        boolean fits(long additionalBytes, boolean mayUseReserve) {
            boolean staysSmall = topicBytes + additionalBytes <= maxBytes / SMALL_TOPIC_DIVISOR;
            if (staysSmall) {
                return usedBytes.get() + additionalBytes <= maxBytes;
            }
            long keptFree = maxBytes / RESERVE_DIVISOR / (mayUseReserve ? 2 : 1);
            boolean fitsBudget = usedBytes.get() + additionalBytes <= maxBytes - keptFree;
            return fitsBudget && (!holdsEvents || eventBytes.get() + additionalBytes <= maxBytes / 2 - keptFree);
        }

        /** Returns whether the topic could grow by this much if all small topics had been written last. */
        boolean fitsInSomeOrder(long additionalBytes) {
            long total = usedBytes.get() + additionalBytes - chargedAfterCheck();
            long small = smallTopicBytes.get() - ifSmall(topicBytes) + ifSmall(topicBytes + additionalBytes);
            return total <= maxBytes && total - small <= bytesForLargeTopics();
        }

        private long ifSmall(long bytes) {
            return bytes - chargedAfterCheck() <= maxBytes / SMALL_TOPIC_DIVISOR ? bytes : 0;
        }

        /** Returns the most by which the last write that a node accepts can exceed a limit. */
        private long chargedAfterCheck() {
            return scaled(LEASE_BYTES + MERGED_KEY_BYTES + (kind == Kind.REGISTER_CELL ? ELEMENT_BYTES : 0));
        }

        /** Returns how near this topic is to the limit for all events, which applies once it is no longer small. */
        double usedShareOfEvents() {
            long limit = maxBytes / 2 - maxBytes / RESERVE_DIVISOR;
            double ofSmallTopic = (double) topicBytes * SMALL_TOPIC_DIVISOR / maxBytes;
            return Math.min(ofSmallTopic, (double) eventBytes.get() / Math.max(1, limit));
        }

        /** Returns whether the topic could not grow to twice its size. */
        boolean isHalfFull() {
            return !fits(topicBytes, /* mayUseReserve= */ true);
        }
    }
}
