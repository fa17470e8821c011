package io.fluxgossip.node.loop;

import io.fluxgossip.transport.internal.TokenBucket;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Limits the rate of log lines: a burst of 20, then one per second. Further lines are dropped, and their number is
 * appended to the next line that is written. Safe for any thread.
 */
public final class ThrottledLog {

    private static final int BURST = 20;
    private static final long REFILL_MILLIS = 1_000;

    private final LongSupplier clockMillis;
    private final Consumer<String> log;
    private final TokenBucket tokens;
    private final AtomicLong suppressedLines = new AtomicLong();

    public ThrottledLog(LongSupplier clockMillis, Consumer<String> log) {
        this.clockMillis = clockMillis;
        this.log = log;
        this.tokens = new TokenBucket(BURST, REFILL_MILLIS, clockMillis.getAsLong());
    }

    public void write(String line) {
        write(line, log);
    }

    /** Writes a line in another way, for example with a stack trace. */
    public void write(String line, Consumer<String> to) {
        if (tokens.take(clockMillis.getAsLong())) {
            long dropped = suppressedLines.getAndSet(0);
            to.accept(dropped == 0 ? line : line + " (and " + dropped + " more)");
        } else {
            suppressedLines.incrementAndGet();
        }
    }
}
