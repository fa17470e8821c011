package io.fluxgossip.testing;

/** One direction of the line of a node, which carries one packet at a time. Guarded by the {@link SharedNetwork}. */
final class Line {

    /** The bandwidth of a line without a limit. */
    static final long UNLIMITED = Long.MAX_VALUE;

    private long bytesPerSecond = UNLIMITED;

    /** The time at which the last reserved packet has crossed. It has a fraction, since a packet may take less. */
    private double freeAtMicros;

    void limit(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    boolean isLimited() {
        return bytesPerSecond != UNLIMITED;
    }

    /** Reserves the line for a packet behind those that wait, and returns the time at which it has crossed. */
    long reserve(int bytes, long nowMicros) {
        if (!isLimited()) {
            return nowMicros;
        }
        freeAtMicros = Math.max(freeAtMicros, (double) nowMicros) + bytes * 1e6 / (double) bytesPerSecond;
        return (long) freeAtMicros;
    }
}
