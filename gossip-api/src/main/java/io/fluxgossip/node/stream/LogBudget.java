package io.fluxgossip.node.stream;

import io.fluxgossip.node.loop.Delivery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Bounds the memory of all {@link ChangeLog}s of one node together. Above the bound, the logs that have kept most for
 * longest lose their oldest changes, so a subscriber that keeps up is not affected by those that do not. Used within
 * the loop, except where a method says otherwise.
 */
public final class LogBudget {

    /** Time within which the changes that all subscribers have read are released. */
    public static final long RELEASE_MILLIS = 1_000;

    private static final long MAX_BYTES = 8 << 20;

    /** The size to which the logs are reduced when they exceed the bound. */
    private static final long REDUCED_BYTES = MAX_BYTES * 3 / 4;

    private final Delivery delivery;
    private final Executor releaseTimer;

    /** The logs that contain changes. */
    private final Set<ChangeLog<?, ?>> logs = new LinkedHashSet<>();

    /** Work that releases memory, but takes too long for the loop; at most one item for each subscriber and log. */
    private final Queue<Runnable> cleanUps = new ConcurrentLinkedQueue<>();

    private final Delivery.Task cleanUpTask;
    private final AtomicBoolean isReleaseScheduled = new AtomicBoolean();
    private long usedBytes;
    private long chargedBytes;
    private boolean isReductionScheduled;

    /** @param releaseTimer runs a task after {@value #RELEASE_MILLIS} ms */
    public LogBudget(Delivery delivery, Executor releaseTimer) {
        this.delivery = delivery;
        this.releaseTimer = releaseTimer;
        this.cleanUpTask = delivery.internalTask(this::runCleanUps);
    }

    public Delivery delivery() {
        return delivery;
    }

    void add(ChangeLog<?, ?> log) {
        logs.add(log);
    }

    void remove(ChangeLog<?, ?> log) {
        logs.remove(log);
    }

    /** Counts further bytes. A reduction is a task of its own, since it needs the stores at the end of their logs. */
    void charge(long bytes) {
        usedBytes += bytes;
        chargedBytes += bytes;
        if (usedBytes > MAX_BYTES && !isReductionScheduled) {
            isReductionScheduled = true;
            delivery.runFirstInLoop(this::reduce);
        }
    }

    void refund(long bytes) {
        usedBytes -= bytes;
    }

    /** Returns the bytes that were ever charged, by which the ages of changes are measured. */
    long clock() {
        return chargedBytes;
    }

    private void reduce() {
        isReductionScheduled = false;
        releaseReadChanges();
        while (usedBytes > REDUCED_BYTES && !logs.isEmpty()) {
            List<ChangeLog<?, ?>> costliestFirst = new ArrayList<>(logs);
            costliestFirst.sort(Comparator.comparingDouble(log -> -log.cost()));
            double leastCost = costliestFirst.getFirst().cost() / 2;
            for (ChangeLog<?, ?> log : costliestFirst) {
                if (usedBytes > REDUCED_BYTES && log.cost() >= leastCost) {
                    log.shortenByAQuarter();
                }
            }
        }
    }

    private void releaseReadChanges() {
        List.copyOf(logs).forEach(ChangeLog::releaseReadChanges);
    }

    /** Schedules the release of the changes that all subscribers have read. Safe for any thread. */
    void requestRelease() {
        if (!isReleaseScheduled.get() && isReleaseScheduled.compareAndSet(false, true)) {
            releaseTimer.execute(() -> delivery.runInLoop(() -> {
                isReleaseScheduled.set(false);
                releaseReadChanges();
            }));
        }
    }

    /** Runs work on a thread that serves neither results nor subscribers, which may all be blocked. */
    void cleanUpOutsideLoop(Runnable work) {
        cleanUps.add(work);
        cleanUpTask.request();
    }

    private boolean runCleanUps() {
        for (Runnable work = cleanUps.poll(); work != null; work = cleanUps.poll()) {
            work.run();
        }
        return false;
    }
}
