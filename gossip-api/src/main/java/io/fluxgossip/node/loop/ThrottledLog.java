package io.fluxgossip.node.loop;

import io.fluxgossip.transport.internal.TokenBucket;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Limits the rate of log lines, and drops the further ones. Safe for any thread. */
public final class ThrottledLog {

    private static final int BURST = 20;
    private static final long REFILL_MILLIS = 1_000;
    private static final long MINUTE_MILLIS = 60_000;

    private final LongSupplier clockMillis;
    private final Consumer<String> log;
    private final TokenBucket tokens;
    private final AtomicLong suppressedLines = new AtomicLong();

    /** Creates a log of separate events: a burst of 20 lines, then one per second. */
    public ThrottledLog(LongSupplier clockMillis, Consumer<String> log) {
        this(clockMillis, log, BURST, REFILL_MILLIS);
    }

    private ThrottledLog(LongSupplier clockMillis, Consumer<String> log, int burst, long refillMillis) {
        this.clockMillis = clockMillis;
        this.log = log;
        this.tokens = new TokenBucket(burst, refillMillis, clockMillis.getAsLong());
    }

    /** Returns a log for the reminders of a lasting condition. */
    public static ThrottledLog oncePerMinute(LongSupplier clockMillis, Consumer<String> log) {
        return new ThrottledLog(clockMillis, log, 1, MINUTE_MILLIS);
    }

    /** Writes a line that replaces the dropped ones. It is built only if it is written. */
    public void remind(Supplier<String> line) {
        if (tokens.take(clockMillis.getAsLong())) {
            log.accept(line.get());
        }
    }

    /** Writes a line, with the number of those that were dropped before it. */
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
