package io.fluxgossip.protocol.context;

/** A number of bytes that several parts of a core share. */
public final class ByteAllowance {

    private long available;

    public ByteAllowance(long bytes) {
        available = bytes;
    }

    /** Takes bytes if that many are left, and returns whether it did. */
    public boolean tryTake(long bytes) {
        if (bytes > available) {
            return false;
        }
        available -= bytes;
        return true;
    }

    public void giveBack(long bytes) {
        available += bytes;
    }
}
