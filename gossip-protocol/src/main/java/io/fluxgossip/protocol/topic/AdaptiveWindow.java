package io.fluxgossip.protocol.topic;

import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Timer;

/**
 * Computes the <i>window</i> of a topic in adaptive mode: the time for which local writes are collected before they are
 * pushed. The window is 0 while connections accept pushes at once. After each period it doubles, to at least 4 ms, if a
 * quarter or more of the attempts to push found a connection busy. It shrinks by a quarter if a twentieth or fewer did,
 * and from 4 ms or less to 0.
 */
public final class AdaptiveWindow {

    /** Time between two adjustments of the window. */
    private static final long PERIOD_MILLIS = 100;

    private static final long MIN_WINDOW_MILLIS = 4;
    private static final double WIDEN_AT_BUSY_SHARE = 0.25;
    private static final double NARROW_AT_BUSY_SHARE = 0.05;

    private long windowMillis;
    private int attempts;
    private int busyAttempts;

    private final Alarm alarm;

    AdaptiveWindow(CoreContext context, String topic) {
        alarm = new Alarm(context, Timer.of(Timer.Kind.ADAPT_WINDOW, topic));
    }

    public long windowMillis() {
        return windowMillis;
    }

    /** Starts the timer for the end of the period, unless it is running. */
    public void scheduleAdjustment() {
        alarm.arm(PERIOD_MILLIS);
    }

    public void onTimer() {
        alarm.onFired();
    }

    /** Records an attempt to push, and whether the connection could send or was busy. */
    public void recordAttempt(boolean wasReady) {
        attempts++;
        busyAttempts += wasReady ? 0 : 1;
    }

    /** Adjusts the window to the attempts of the period that has ended, and returns whether it has changed. */
    public boolean adjust(long maxWindowMillis) {
        long before = windowMillis;
        if (attempts > 0 && busyAttempts >= WIDEN_AT_BUSY_SHARE * attempts) {
            windowMillis = Math.min(maxWindowMillis, Math.max(MIN_WINDOW_MILLIS, 2 * windowMillis));
        } else if (busyAttempts <= NARROW_AT_BUSY_SHARE * attempts) {
            windowMillis = windowMillis <= MIN_WINDOW_MILLIS ? 0 : windowMillis * 3 / 4;
        }
        attempts = 0;
        busyAttempts = 0;
        return windowMillis != before;
    }

    void reset() {
        windowMillis = 0;
    }
}
