package io.fluxgossip.protocol.message;

/**
 * A mutable count of the bytes that may still be added to a {@link Delta} that is being built. The first entry always
 * fits, so that an entry that is larger than the whole budget can still be sent, alone.
 */
public final class Budget {

    private final int largestEntry;
    private int remainingBytes;
    private boolean isFirstEntry = true;

    /** Creates a budget for a receiver that accepts entries of any size. */
    public Budget(int bytes) {
        this(bytes, Integer.MAX_VALUE);
    }

    /**
     * Creates a budget for a receiver that limits the size of entries.
     *
     * @param largestEntry largest size of an entry that the receiver accepts, in bytes on the wire; larger ones are
     *     left out
     */
    public Budget(int bytes, int largestEntry) {
        this.remainingBytes = bytes;
        this.largestEntry = largestEntry;
    }

    /** Whether an entry of this size is larger than the largest one that the receiver accepts. */
    public boolean isOversized(int entryBytes) {
        return entryBytes > largestEntry;
    }

    /** Subtracts the size of a header, even if that overdraws the budget. Only entries are refused for lack of room. */
    public void charge(int bytes) {
        remainingBytes -= bytes;
    }

    /** Subtracts the size of an entry and returns true if it fits or is the first entry; otherwise returns false. */
    public boolean spend(int bytes) {
        if (bytes > remainingBytes && !isFirstEntry) {
            return false;
        }
        isFirstEntry = false;
        remainingBytes -= bytes;
        return true;
    }

    /** Whether no byte is left. */
    public boolean isSpent() {
        return remainingBytes <= 0;
    }
}
