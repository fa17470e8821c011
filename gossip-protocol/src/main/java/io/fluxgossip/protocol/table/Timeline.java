package io.fluxgossip.protocol.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A collection of items that is sorted by their unique timestamps. A history keeps its entries in one and its dormant
 * tombstones in another. Used by one thread at a time.
 *
 * <p>Items are stored in blocks of up to {@value #BLOCK_SIZE}, like the leaves of a B+-tree (Comer, ACM Computing
 * Surveys 1979), so that an insertion or removal moves few items. A block has two parallel arrays: one of timestamps,
 * and one of items, whose type the subclass chooses so that it can be primitive.
 *
 * <p>A <i>position</i> is an {@code int} that refers to one item: the index of its block in the upper bits, and its
 * <i>slot</i> within the block in the lower {@value #SLOT_BITS}. It is valid until the next insertion or removal.
 * Callers iterate without allocation:
 *
 * <pre>{@code
 * for (int position = timeline.positionAfter(timestamp); position != NONE; position = timeline.next(position)) { ... }
 * }</pre>
 *
 * @param <A> the type of an array of items, such as {@code Entry[]} or {@code long[]}
 */
public abstract class Timeline<A> {

    /** Returned instead of a position if there is no such item. */
    public static final int NONE = -1;

    private static final int SLOT_BITS = 8;

    /** Largest number of items in one block. */
    private static final int BLOCK_SIZE = 1 << SLOT_BITS;

    private static final int INITIAL_BLOCK_CAPACITY = 4;

    /** The blocks in the order of their timestamps. A block that becomes empty is removed. */
    private final List<Block> blocks = new ArrayList<>();

    /**
     * The lowest timestamp that belongs into each block; the first item of the block may have a higher one. The first
     * block takes all timestamps below the bound of the second, whatever its own bound is.
     */
    private long[] lowerBounds = new long[1];

    /**
     * An empty block that is kept for reuse; null if there is none. When a busy writer overwrites its keys, the first
     * block becomes empty at about the time when a new one is needed at the end.
     */
    private @Nullable Block spare;

    private int size;

    /** The highest timestamp that was ever added. Nearly all new items are later, and so need no search. */
    private long highestEver;

    abstract A newArray(int length);

    /** Clears the elements {@code [from, to)}, so that removed items can be garbage collected. */
    abstract void clear(A items, int from, int to);

    /**
     * Consecutive items in the slots {@code [0, size)}, which begin at an offset in two parallel arrays. So removing
     * the oldest item, as a writer does that refreshes its keys in rotation, moves no other.
     */
    private final class Block {
        private long[] timestamps;
        private A items;
        private int offset;
        private int size;

        Block(int capacity) {
            timestamps = new long[capacity];
            items = newArray(capacity);
        }

        /** Returns the first slot with a higher timestamp; {@code size} if there is none. */
        int slotAfter(long timestamp) {
            if (size == 0 || timestamps[offset + size - 1] <= timestamp) {
                return size;
            }
            int index = Arrays.binarySearch(timestamps, offset, offset + size, timestamp);
            return (index < 0 ? -index - 1 : index + 1) - offset;
        }

        /** Inserts a timestamp at a slot, and moves the later items up. The item itself is not set. */
        void insertSlot(int slot, long timestamp) {
            if (size == timestamps.length) {
                resize(2 * size);
            } else if (offset + size == timestamps.length) {
                moveToStart();
            }
            if (slot < size) {
                copy(slot, size, this, slot + 1);
            }
            timestamps[offset + slot] = timestamp;
            size++;
        }

        private void moveToStart() {
            System.arraycopy(timestamps, offset, timestamps, 0, size);
            System.arraycopy(items, offset, items, 0, size);
            clear(items, size, offset + size);
            offset = 0;
        }

        /**
         * Removes the slots {@code [from, to)}, by moving the items on the side that has fewer. The only block of a
         * timeline shrinks if under a quarter is used.
         */
        void removeSlots(int from, int to) {
            int count = to - from;
            if (from < size - to) {
                copy(0, from, this, count);
                clear(items, offset, offset + count);
                offset += count;
                size -= count;
            } else {
                copy(to, size, this, from);
                truncate(size - count);
            }
            boolean isSparse = size < timestamps.length / 4 && timestamps.length > INITIAL_BLOCK_CAPACITY;
            if (blocks.size() == 1 && isSparse) {
                resize(timestamps.length / 2);
            }
        }

        void truncate(int newSize) {
            clear(items, offset + newSize, offset + size);
            size = newSize;
        }

        /** Copies the slots {@code [from, to)} into a block, which must have room for them. Sizes are not updated. */
        @SuppressWarnings("SuspiciousSystemArraycopy") // A is an array
        void copy(int from, int to, Block target, int targetSlot) {
            System.arraycopy(timestamps, offset + from, target.timestamps, target.offset + targetSlot, to - from);
            System.arraycopy(items, offset + from, target.items, target.offset + targetSlot, to - from);
        }

        private void resize(int capacity) {
            Block resized = new Block(capacity);
            copy(0, size, resized, 0);
            timestamps = resized.timestamps;
            items = resized.items;
            offset = 0;
        }
    }

    // Reading

    public int size() {
        return size;
    }

    private Block blockAt(int position) {
        return blocks.get(position >> SLOT_BITS);
    }

    /** Returns the timestamp of the item at a position. */
    public long timestamp(int position) {
        return blockAt(position).timestamps[arrayIndexOf(position)];
    }

    /** Returns the array that contains the item at a position. {@link #arrayIndexOf} gives its index in that array. */
    A itemsAt(int position) {
        return blockAt(position).items;
    }

    int arrayIndexOf(int position) {
        return blockAt(position).offset + slotOf(position);
    }

    private static int slotOf(int position) {
        return position & (BLOCK_SIZE - 1);
    }

    /** Returns the position of the following item, or {@link #NONE}. */
    public int next(int position) {
        return positionAtOrAfter(position >> SLOT_BITS, slotOf(position) + 1);
    }

    /** Returns the position of the first item with a higher timestamp, or {@link #NONE}. */
    public int positionAfter(long timestamp) {
        if (size == 0) {
            return NONE;
        }
        int blockIndex = blockIndexOf(timestamp);
        return positionAtOrAfter(blockIndex, blocks.get(blockIndex).slotAfter(timestamp));
    }

    /** Returns the position of a slot. Past the end of the block, returns the start of the next, or {@link #NONE}. */
    private int positionAtOrAfter(int blockIndex, int slot) {
        if (blockIndex < blocks.size() && slot < blocks.get(blockIndex).size) {
            return (blockIndex << SLOT_BITS) + slot;
        }
        return blockIndex + 1 < blocks.size() ? (blockIndex + 1) << SLOT_BITS : NONE;
    }

    /** Returns the position of the last item with this timestamp or a lower one, or {@link #NONE}. */
    public int positionUpTo(long timestamp) {
        if (size == 0) {
            return NONE;
        }
        int blockIndex = blockIndexOf(timestamp);
        int slot = blocks.get(blockIndex).slotAfter(timestamp) - 1;
        if (slot < 0 && blockIndex > 0) {
            blockIndex--;
            slot = blocks.get(blockIndex).size - 1;
        }
        return slot < 0 ? NONE : (blockIndex << SLOT_BITS) + slot;
    }

    /** Returns the position of the item with exactly this timestamp, or {@link #NONE}. */
    public int positionOf(long timestamp) {
        int position = positionUpTo(timestamp);
        return position >= 0 && timestamp(position) == timestamp ? position : NONE;
    }

    public boolean contains(long timestamp) {
        return timestamp <= highestEver && positionOf(timestamp) >= 0;
    }

    /** Returns the number of items with a higher timestamp, or {@code maxCount} if there are more. */
    public int countAfter(long timestamp, int maxCount) {
        int position = positionAfter(timestamp);
        if (position < 0) {
            return 0;
        }
        int count = blockAt(position).size - slotOf(position);
        for (int i = (position >> SLOT_BITS) + 1; i < blocks.size() && count < maxCount; i++) {
            count += blocks.get(i).size;
        }
        return Math.min(count, maxCount);
    }

    /** Returns the {@code count} lowest timestamps, in ascending order. */
    public LongStream firstTimestamps(int count) {
        return IntStream.iterate(positionAfter(0), position -> position != NONE, this::next)
                .limit(count)
                .mapToLong(this::timestamp);
    }

    /** Passes all higher timestamps to the action, in ascending order. */
    public void forEachTimestampAfter(long timestamp, LongConsumer action) {
        forEachTimestampIn(timestamp, Long.MAX_VALUE, action);
    }

    /** Passes the timestamps in {@code (after, upTo]} to the action, in ascending order. */
    public void forEachTimestampIn(long after, long upTo, LongConsumer action) {
        for (int position = positionAfter(after);
                position != NONE && timestamp(position) <= upTo;
                position = next(position)) {
            action.accept(timestamp(position));
        }
    }

    /** Returns the last of the next {@code count} timestamps after one; {@link Long#MAX_VALUE} if there are fewer. */
    public long endOfNext(int count, long after) {
        int position = positionAfter(after);
        for (int passed = 1; passed < count && position != NONE; passed++) {
            position = next(position);
        }
        return position == NONE ? Long.MAX_VALUE : timestamp(position);
    }

    /** Returns the index of the block into which a timestamp belongs. There must be at least one block. */
    private int blockIndexOf(long timestamp) {
        int last = blocks.size() - 1;
        if (timestamp >= lowerBounds[last]) {
            return last;
        }
        int found = Arrays.binarySearch(lowerBounds, 1, last + 1, timestamp);
        // Without an exact match, it is the block before the insertion point.
        return found < 0 ? -found - 2 : found;
    }

    // Insertion and removal

    /** Inserts a timestamp that is not present yet, and returns the position at which the caller stores the item. */
    int insertSlot(long timestamp) {
        highestEver = Math.max(highestEver, timestamp);
        if (blocks.isEmpty()) {
            insertBlock(0, timestamp, new Block(INITIAL_BLOCK_CAPACITY));
        }
        int blockIndex = blockIndexOf(timestamp);
        Block block = blocks.get(blockIndex);
        if (block.size == BLOCK_SIZE) {
            addBlockAfterFull(blockIndex, timestamp);
            blockIndex = blockIndexOf(timestamp);
            block = blocks.get(blockIndex);
        }
        int slot = block.slotAfter(timestamp);
        block.insertSlot(slot, timestamp);
        size++;
        return (blockIndex << SLOT_BITS) + slot;
    }

    /**
     * Makes room for a timestamp whose block is full. If the timestamp is the highest of all, an empty block is
     * appended. Otherwise the upper half of the full block moves to a new one.
     */
    private void addBlockAfterFull(int blockIndex, long timestamp) {
        Block full = blocks.get(blockIndex);
        Block added = spare == null ? new Block(BLOCK_SIZE) : spare;
        added.offset = 0;
        spare = null;
        boolean isAppend = full.slotAfter(timestamp) == BLOCK_SIZE && blockIndex == blocks.size() - 1;
        if (isAppend) {
            insertBlock(blockIndex + 1, timestamp, added);
            return;
        }
        full.copy(BLOCK_SIZE / 2, BLOCK_SIZE, added, 0);
        added.size = BLOCK_SIZE / 2;
        full.truncate(BLOCK_SIZE / 2);
        insertBlock(blockIndex + 1, added.timestamps[0], added);
    }

    private void insertBlock(int blockIndex, long lowerBound, Block block) {
        if (blocks.size() == lowerBounds.length) {
            lowerBounds = Arrays.copyOf(lowerBounds, 2 * lowerBounds.length);
        }
        System.arraycopy(lowerBounds, blockIndex, lowerBounds, blockIndex + 1, blocks.size() - blockIndex);
        lowerBounds[blockIndex] = lowerBound;
        blocks.add(blockIndex, block);
    }

    /** Removes the item at a position. */
    void removeAt(int position) {
        int blockIndex = position >> SLOT_BITS;
        Block block = blocks.get(blockIndex);
        block.removeSlots(slotOf(position), slotOf(position) + 1);
        size--;
        if (block.size == 0) {
            removeBlocks(blockIndex, blockIndex + 1);
            boolean isWorthKeeping = blocks.size() > 1 && block.timestamps.length == BLOCK_SIZE;
            spare = isWorthKeeping ? block : null;
        } else {
            mergeWithNextIfSmall(blockIndex);
            mergeWithNextIfSmall(blockIndex - 1);
        }
    }

    /** Removes all items with this timestamp or a lower one. */
    public void removeUpTo(long timestamp) {
        int wholeBlocks = 0;
        while (wholeBlocks < blocks.size()
                && blocks.get(wholeBlocks).slotAfter(timestamp) == blocks.get(wholeBlocks).size) {
            size -= blocks.get(wholeBlocks).size;
            wholeBlocks++;
        }
        removeBlocks(0, wholeBlocks);
        if (size > 0) {
            int end = blocks.getFirst().slotAfter(timestamp);
            blocks.getFirst().removeSlots(0, end);
            size -= end;
        }
    }

    /** Merges a block with the next one, if both exist and their items together fill at most half a block. */
    private void mergeWithNextIfSmall(int blockIndex) {
        if (blockIndex < 0 || blockIndex + 1 == blocks.size()) {
            return;
        }
        Block block = blocks.get(blockIndex);
        Block next = blocks.get(blockIndex + 1);
        int mergedSize = block.size + next.size;
        if (mergedSize <= BLOCK_SIZE / 2) {
            block.resize(BLOCK_SIZE / 2);
            next.copy(0, next.size, block, block.size);
            block.size = mergedSize;
            removeBlocks(blockIndex + 1, blockIndex + 2);
        }
    }

    /** Removes the blocks with an index in {@code [from, to)}. */
    private void removeBlocks(int from, int to) {
        System.arraycopy(lowerBounds, to, lowerBounds, from, blocks.size() - to);
        blocks.subList(from, to).clear();
    }
}
