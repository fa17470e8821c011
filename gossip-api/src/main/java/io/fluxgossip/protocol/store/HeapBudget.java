package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The heap that the entries of topics may take together, by an estimate for each entry. It does not ask the garbage
 * collector, whose figures may be old and include garbage. Safe from any thread, so the nodes of a process can share
 * one.
 *
 * <p>One busy topic must not stop the others. So the last sixteenth is left to small topics and to keys that exist, and
 * events take at most half.
 */
public final class HeapBudget {

    /** Bytes of an entry beside its key and value: its objects, and its places in tables, histories and streams. */
    private static final int ENTRY_BYTES = 176;

    /** Further bytes of an entry with a lifetime or an owner. */
    private static final int LEASE_BYTES = 80;

    /** Further bytes of a cell of a merging topic, which is also held in its parsed form. */
    private static final int CELL_BYTES = 512;

    /** G1 divides the heap into about this many regions, and gives whole ones to an array of half a region or more. */
    private static final int REGIONS = 2_048;

    private static final long MIN_REGION_BYTES = 1 << 20;

    private static final int RESERVE_SHARE = 16;

    /** A topic is small while it takes less than this part of the budget. */
    private static final int SMALL_SHARE = 128;

    private final long most;
    private final long regionBytes;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong usedByEvents = new AtomicLong();

    public HeapBudget(long most) {
        this.most = most;
        this.regionBytes = Math.max(MIN_REGION_BYTES, 2 * Long.highestOneBit(most / REGIONS));
    }

    public static HeapBudget unlimited() {
        return new HeapBudget(Long.MAX_VALUE);
    }

    /** Whether seven eighths are taken, so that large topics are about to refuse keys, or do. */
    public boolean isNearlyFull() {
        return used.get() > most - 2 * (most / RESERVE_SHARE);
    }

    /** Returns an empty account for a topic. */
    Account open(boolean holdsEvents, boolean holdsCells) {
        return new Account(holdsEvents, holdsCells);
    }

    /** The part that one topic takes. Used by the thread that runs its core. */
    final class Account {
        private final boolean holdsEvents;
        private final boolean holdsCells;
        private long bytes;

        private Account(boolean holdsEvents, boolean holdsCells) {
            this.holdsEvents = holdsEvents;
            this.holdsCells = holdsCells;
        }

        /** Returns the heap that an entry with so many bytes of key and value takes. */
        long weight(int payloadBytes) {
            long plain = (long) payloadBytes + ENTRY_BYTES;
            long rounded = plain < regionBytes / 2 ? plain : (plain / regionBytes + 1) * regionBytes;
            return holdsCells ? 2 * rounded + CELL_BYTES : rounded;
        }

        /** Tombstones do not count: {@code maxTombstones} bounds them, and a delete is to make room at once. */
        private long weight(@Nullable Entry entry) {
            return entry == null || entry.isTombstone()
                    ? 0
                    : weight(entry.payloadBytes()) + (entry.expires() ? LEASE_BYTES : 0);
        }

        void replace(@Nullable Entry before, @Nullable Entry now) {
            add(weight(now) - weight(before));
        }

        void close() {
            add(-bytes);
        }

        private void add(long more) {
            if (more != 0) {
                bytes += more;
                used.addAndGet(more);
                if (holdsEvents) {
                    usedByEvents.addAndGet(more);
                }
            }
        }

        /**
         * Whether the topic may take so many more bytes.
         *
         * @param mayUseReserve true for a key that exists, and for events that have arrived
         */
        boolean fits(long more, boolean mayUseReserve) {
            if (bytes + more <= most / SMALL_SHARE) {
                return used.get() + more <= most;
            }
            long reserve = most / RESERVE_SHARE / (mayUseReserve ? 2 : 1);
            return used.get() + more <= most - reserve
                    && (!holdsEvents || usedByEvents.get() + more <= most / 2 - reserve);
        }

        /** Whether the topic could not grow to twice its size. */
        boolean isHalfFull() {
            return !fits(bytes, true);
        }
    }
}
