package io.fluxgossip.node.loop;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs short tasks after a delay in real time, also if a node has virtual time or is closed. The nodes of a JVM share
 * its thread, which no code of the application can occupy, and which ends after a second without tasks.
 */
public final class RealTimer {

    private static final ScheduledThreadPoolExecutor THREAD = create();

    private RealTimer() {}

    private static ScheduledThreadPoolExecutor create() {
        ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
                1, UserThreads.factoryOf("gossip-timer", RealTimer.class.getClassLoader()));
        thread.setKeepAliveTime(1, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        return thread;
    }

    /** Runs a task that must not block. */
    public static void runLater(Runnable task, Duration delay) {
        Future<?> _ = THREAD.schedule(() -> runSafely(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failure) {
            SerialLoop.logFailure(failure);
        }
    }
}
