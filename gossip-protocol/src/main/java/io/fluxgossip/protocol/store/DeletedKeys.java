package io.fluxgossip.protocol.store;

import io.fluxgossip.protocol.message.KeyRanges;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The dormant tombstones of one replica, indexed by the hash of their key. A dormant tombstone is a delete of which
 * only the key's hash and the version are kept. {@link KeyIndex} uses this index to recognize a received value that is
 * older than the delete of its key.
 *
 * <p>The index consists of 64 hash tables, called shards, so that no single resize takes long. Each shard has a
 * contiguous range of {@linkplain KeyRanges#positionOf key positions}, which are 32-bit numbers derived from the hash.
 */
final class DeletedKeys {

    private static final int SHARD_BITS = 6;

    private static final long POSITIONS_PER_SHARD = KeyRanges.POSITIONS >>> SHARD_BITS;

    /** The shards, indexed by the first bits of a key's position; null for a shard without tombstones. */
    private final @Nullable Shard[] shards = new @Nullable Shard[1 << SHARD_BITS];

    private int size;

    int size() {
        return size;
    }

    private static int shardIndex(long keyHash) {
        return (int) (KeyRanges.positionOf(keyHash) / POSITIONS_PER_SHARD);
    }

    /**
     * Passes to the action all key hashes of the shards that overlap the key positions {@code [from, to)}. These
     * include keys outside the range, which the caller has to skip.
     */
    void forEachInOverlappingShards(long from, long to, LongConsumer action) {
        for (int index = (int) (from / POSITIONS_PER_SHARD); index * POSITIONS_PER_SHARD < to; index++) {
            Shard shard = shards[index];
            for (int slot = 0; shard != null && slot < shard.keyHashes.length; slot++) {
                if (shard.histories[slot] != null) {
                    action.accept(shard.keyHashes[slot]);
                }
            }
        }
    }

    /** Returns the history that contains the delete of a key; null if the key has no dormant tombstone. */
    @Nullable
    History historyOf(long keyHash) {
        Shard shard = shards[shardIndex(keyHash)];
        return shard == null ? null : shard.historyOf(keyHash);
    }

    /** Returns the timestamp of the delete of a key. The result is meaningless if {@link #historyOf} returns null. */
    long timestampOf(long keyHash) {
        Shard shard = shards[shardIndex(keyHash)];
        return shard == null ? 0 : shard.timestampOf(keyHash);
    }

    /** Stores the dormant tombstone of a key, in place of any previous one. */
    void put(long keyHash, long timestamp, History history) {
        Shard shard = shards[shardIndex(keyHash)];
        if (shard == null) {
            shard = new Shard();
            shards[shardIndex(keyHash)] = shard;
        }
        int sizeBefore = shard.size;
        shard.put(keyHash, timestamp, history);
        size += shard.size - sizeBefore;
    }

    void remove(long keyHash) {
        Shard shard = shards[shardIndex(keyHash)];
        if (shard != null) {
            int sizeBefore = shard.size;
            shard.remove(keyHash);
            size -= sizeBefore - shard.size;
            if (shard.size == 0) {
                shards[shardIndex(keyHash)] = null;
            }
        }
    }

    /**
     * A hash table in three parallel arrays, with open addressing and linear probing (Knuth, volume 3, section 6.4).
     * The search for a key begins at its <i>home slot</i> and ends at the first free slot. The table doubles when it is
     * more than half full, and halves when it is less than an eighth full.
     */
    private static final class Shard {

        private static final int MIN_SLOTS = 16;

        private long[] keyHashes = new long[MIN_SLOTS];
        private long[] timestamps = new long[MIN_SLOTS];

        /** The history of each delete; null marks a free slot. */
        private @Nullable History[] histories = new @Nullable History[MIN_SLOTS];

        private int size;

        @Nullable
        History historyOf(long keyHash) {
            return size == 0 ? null : histories[slotOf(keyHash)];
        }

        long timestampOf(long keyHash) {
            return timestamps[slotOf(keyHash)];
        }

        void put(long keyHash, long timestamp, History history) {
            int slot = slotOf(keyHash);
            if (histories[slot] == null) {
                size++;
            }
            set(slot, keyHash, timestamp, history);
            if (size > keyHashes.length / 2) {
                resize(keyHashes.length * 2);
            }
        }

        /** Removes a key, and shifts following keys back, so that no search ends too early at the freed slot. */
        void remove(long keyHash) {
            int hole = slotOf(keyHash);
            if (histories[hole] == null) {
                return;
            }
            int mask = keyHashes.length - 1;
            for (int slot = (hole + 1) & mask; histories[slot] != null; slot = (slot + 1) & mask) {
                int distanceFromHome = (slot - homeSlot(keyHashes[slot])) & mask;
                int distanceFromHole = (slot - hole) & mask;
                if (distanceFromHome >= distanceFromHole) {
                    set(hole, keyHashes[slot], timestamps[slot], histories[slot]);
                    hole = slot;
                }
            }
            histories[hole] = null;
            size--;
            if (size < keyHashes.length / 8 && keyHashes.length > MIN_SLOTS) {
                resize(keyHashes.length / 2);
            }
        }

        private void set(int slot, long keyHash, long timestamp, @Nullable History history) {
            keyHashes[slot] = keyHash;
            timestamps[slot] = timestamp;
            histories[slot] = history;
        }

        /** Returns the slot that contains this key, or else the free slot in which it would be stored. */
        private int slotOf(long keyHash) {
            int mask = keyHashes.length - 1;
            int slot = homeSlot(keyHash);
            while (histories[slot] != null && keyHashes[slot] != keyHash) {
                slot = (slot + 1) & mask;
            }
            return slot;
        }

        private int homeSlot(long keyHash) {
            return (int) keyHash & (keyHashes.length - 1);
        }

        private void resize(int slotCount) {
            long[] oldKeyHashes = keyHashes;
            long[] oldTimestamps = timestamps;
            @Nullable History[] oldHistories = histories;
            keyHashes = new long[slotCount];
            timestamps = new long[slotCount];
            histories = new @Nullable History[slotCount];
            for (int i = 0; i < oldHistories.length; i++) {
                if (oldHistories[i] != null) {
                    set(slotOf(oldKeyHashes[i]), oldKeyHashes[i], oldTimestamps[i], oldHistories[i]);
                }
            }
        }
    }
}
