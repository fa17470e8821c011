package io.fluxgossip.mvstore;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides what the free space on the disk may be used for, and when a journal's file wastes too much of it. A filling
 * disk loses one {@link Use} after the other, so that what frees space is the last thing to fail.
 */
final class DiskRoom {

    /** The uses of free space, in the order in which a filling disk refuses them. */
    enum Use {
        /** New values. They leave room for a copy, by which deletes free space. */
        VALUES,

        /** A record within a batch, such as a piece of that copy. It leaves room to delete records. */
        PIECE,

        /** The last record of a batch, which is all that a batch of deletes has. It may take the {@link Reserve}. */
        END_OF_BATCH
    }

    /** The sizes of a file and its disk, in bytes. */
    interface Sizes {

        long freeOnDisk();

        long file();

        /** The part of the file that chunks take. The rest is free for further chunks. */
        long chunks();

        /** The part of the chunks that has not been replaced. */
        long used();
    }

    /**
     * Deletes free space only through a copy of what is left, so values leave room for a whole one, and for the deletes
     * that are stored until it has ended.
     */
    private static final double COPY_ROOM_RATIO = 1.125;

    /** Size of a full record. While values are accepted, the next one must fit without the reserve. */
    private static final long NEXT_RECORD_BYTES = 256 << 10;

    /** Space that a commit takes besides its records. */
    private static final long COMMIT_OVERHEAD_BYTES = 16 << 10;

    /** Unused space within chunks that is always tolerated. */
    private static final long CHUNK_SLACK_BYTES = 512 << 10;

    /** Beyond this share of unused space, more pages are moved at a time, since a sync for each write leaves much. */
    private static final int TOLERATED_WASTE_DIVISOR = 8;

    private static final long MAX_MOVED_BYTES = 1 << 20;

    /** While the node runs, the file is shrunk when it exceeds this multiple of its content, plus the slack. */
    private static final int MAX_SIZE_RATIO = 3;

    private static final long FILE_SLACK_BYTES = 3 << 20;

    /** On closing, the file is shrunk if less than this percentage of it is in use. */
    private static final int CLOSE_MIN_USED_PERCENT = 66;

    /** A file is shrunk by copying only if its content is smaller than this. */
    private static final long MAX_COPIED_BYTES = 64 << 20;

    /** The most that MVStore moves at a time when it shrinks a file. */
    private static final long MAX_MOVED_CHUNK_BYTES = 16 << 20;

    private final Sizes sizes;
    private final Reserve reserve;

    /** The bytes of the copy that is being written of each topic, until the records that it replaces are deleted. */
    private final Map<String, Long> copiedBytes = new HashMap<>();

    /** The size that copies of all topics would have. They leave out the records of replaced values. */
    private long dataBytes = Long.MAX_VALUE;

    DiskRoom(Sizes sizes, Reserve reserve) {
        this.sizes = sizes;
        this.reserve = reserve;
    }

    /** Returns how many bytes fit for this use; a negative number if that much is missing. */
    long bytesFor(Use use) {
        long kept = switch (use) {
            case VALUES -> keptByBatches() + bytesForACopy() + NEXT_RECORD_BYTES;
            case PIECE -> keptByBatches();
            case END_OF_BATCH -> COMMIT_OVERHEAD_BYTES - reserve.heldBytes();
        };
        return sizes.freeOnDisk() + bytesBetweenChunks() - kept;
    }

    private long bytesBetweenChunks() {
        return sizes.file() - sizes.chunks();
    }

    /**
     * Returns the space that large batches leave, since deleting records takes a commit too. Some of the space between
     * chunks is in pieces that only small commits can use.
     */
    private long keptByBatches() {
        return COMMIT_OVERHEAD_BYTES
                + reserve.missingBytes()
                + Math.min(bytesBetweenChunks(), sizes.file() / TOLERATED_WASTE_DIVISOR);
    }

    /** A copy that is under way has taken its room already, and needs no copy itself. */
    private long bytesForACopy() {
        long copied = copiedBytes();
        return Math.max(0, (long) (COPY_ROOM_RATIO * Math.min(dataBytes, sizes.used() - copied)) - copied);
    }

    private long copiedBytes() {
        return copiedBytes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the largest size of the data at which values fit besides so many bytes; negative if they never do. */
    long maxDataBytes(long unforcedBytes) {
        long spare = bytesFor(Use.PIECE) - NEXT_RECORD_BYTES - unforcedBytes;
        if (spare < 0) {
            return -1;
        }
        long copied = copiedBytes();
        long maxBytes = (long) ((spare + copied) / COPY_ROOM_RATIO);
        return maxBytes >= sizes.used() - copied ? Long.MAX_VALUE : maxBytes;
    }

    void setDataBytes(long bytes) {
        dataBytes = bytes;
    }

    void onCopied(String topic, long bytes) {
        copiedBytes.merge(topic, bytes, Long::sum);
    }

    void onCopiesEnded(Collection<String> topics) {
        copiedBytes.keySet().removeAll(topics);
    }

    /** Runs a write of about so many bytes, with as much of the reserve as it needs. */
    void withReserve(long bytes, Runnable write) {
        reserve.lend(bytes + COMMIT_OVERHEAD_BYTES);
        write.run();
        reserve.refill();
    }

    void refillReserve() {
        reserve.refill();
    }

    /** Returns whether to commit so many bytes early, since on a full disk only a small commit finds a gap. */
    boolean needsSmallCommit(long unforcedBytes) {
        return unforcedBytes >= NEXT_RECORD_BYTES / 2 && bytesFor(Use.VALUES) < 0;
    }

    /** Returns how many bytes to move out of sparse chunks now. A full disk tolerates no waste. */
    int bytesToMove(long unforcedBytes) {
        long spare = bytesFor(Use.PIECE) - unforcedBytes;
        if (bytesFor(Use.VALUES) < 0) {
            return (int) Math.clamp(Math.min(spare / 2, NEXT_RECORD_BYTES - unforcedBytes), 0, NEXT_RECORD_BYTES);
        }
        long excess = sizes.chunks() - sizes.used() - CHUNK_SLACK_BYTES;
        if (excess <= 0) {
            return 0;
        }
        long wanted = Math.min(
                MAX_MOVED_BYTES, Math.max(CHUNK_SLACK_BYTES / 4, excess - sizes.chunks() / TOLERATED_WASTE_DIVISOR));
        return (int) Math.min(wanted, Math.max(COMMIT_OVERHEAD_BYTES, spare / 2));
    }

    /** Returns whether the file should shrink although the node runs. */
    boolean isOversized() {
        return sizes.file() > MAX_SIZE_RATIO * sizes.used() + FILE_SLACK_BYTES;
    }

    /** Returns whether the file should shrink when it is closed. */
    boolean isSparse() {
        return sizes.used() * 100 < sizes.file() * CLOSE_MIN_USED_PERCENT;
    }

    /** MVStore shrinks a file in place by rewriting chunks, and then moving the old and the new ones behind its end. */
    boolean canMoveChunks() {
        return sizes.freeOnDisk() > 3 * Math.min(sizes.chunks(), MAX_MOVED_CHUNK_BYTES);
    }

    boolean canCopyTheFile() {
        return sizes.used() < MAX_COPIED_BYTES && sizes.freeOnDisk() > 2 * sizes.used();
    }
}
