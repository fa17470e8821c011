package io.fluxgossip.transport.internal;

/**
 * A rate limit that allows a number of actions at once, and then one for each new token. Safe from any thread.
 */
public final class TokenBucket {

    private final long capacity;
    private final long tokenTime;

    /** When the bucket is full if nothing more is taken. */
    private long full;

    /**
     * Creates a full bucket.
     *
     * @param tokenTime until the next token comes, in units of {@code now}: milliseconds, nanoseconds
     * @param now by a clock that is not set
     */
    public TokenBucket(int tokens, long tokenTime, long now) {
        this.capacity = tokens * tokenTime;
        this.tokenTime = tokenTime;
        this.full = now;
    }

    /** Takes a token; returns whether there was one. */
    public synchronized boolean take(long now) {
        long next = (full - now > 0 ? full : now) + tokenTime;
        boolean isThere = next - now <= capacity;
        full = isThere ? next : full;
        return isThere;
    }

    /** Returns the time until there is a token; 0 if there is one. */
    public synchronized long timeUntilToken(long now) {
        return Math.max(0, full - now + tokenTime - capacity);
    }
}
