package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Passes {@code @Scheduled} methods on to their scheduler when the application has its state. No thread waits
 * meanwhile. A job at a fixed rate that was due runs once, however many runs it has missed.
 */
final class StartingJobs implements TaskScheduler {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final TaskScheduler scheduler;
    private final Mono<Boolean> hasState;

    private StartingJobs(TaskScheduler scheduler, Mono<Boolean> hasState) {
        this.scheduler = scheduler;
        this.hasState = hasState;
    }

    /** Postpones the jobs of an application, unless it has its state already. */
    static void postpone(ScheduledTaskRegistrar jobs, StateArrival state, Duration warnAfter) {
        TaskScheduler scheduler = jobs.getScheduler();
        if (scheduler == null || state.hasArrived()) {
            return;
        }
        Mono<Boolean> hasState = Mono.fromFuture(state.outcome(), /* suppressCancel= */ true);
        jobs.setTaskScheduler(new StartingJobs(scheduler, hasState));
        if (jobs.hasTasks()) {
            Mono.delay(warnAfter).takeUntilOther(hasState).subscribe(_ -> warnOfWait(warnAfter));
        }
    }

    private static void warnOfWait(Duration waited) {
        LOG.warn(
                "the @Scheduled methods have waited {} s for the topics to be ready. If such a method supplies the"
                        + " seeds, the start never ends: look them up with Seeds.lookedUp instead, or set {}=false",
                waited.toSeconds(),
                ReadinessWait.PROPERTY);
    }

    @Override
    public Clock getClock() {
        return scheduler.getClock();
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable job, Trigger trigger) {
        return later(job, () -> scheduler.schedule(job, trigger));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable job, Instant start) {
        return later(job, () -> scheduler.schedule(job, start));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable job, Instant start, Duration period) {
        return later(job, () -> scheduler.scheduleAtFixedRate(job, start, period));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable job, Duration period) {
        return later(job, () -> scheduler.scheduleAtFixedRate(job, period));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable job, Instant start, Duration delay) {
        return later(job, () -> scheduler.scheduleWithFixedDelay(job, start, delay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable job, Duration delay) {
        return later(job, () -> scheduler.scheduleWithFixedDelay(job, delay));
    }

    /** The scheduler may have to look up a bean, so it is not called on a thread of the node. */
    private ScheduledFuture<?> later(Runnable job, Supplier<@Nullable ScheduledFuture<?>> scheduling) {
        Postponed postponed = new Postponed();
        hasState.filter(Boolean::booleanValue)
                .publishOn(Schedulers.boundedElastic())
                .subscribe(
                        _ -> postponed.begin(scheduling), failure -> LOG.error(job + " cannot be scheduled", failure));
        return postponed;
    }

    /** A job that may not be scheduled yet. Spring only cancels it, and asks for the time of its next run. */
    private static final class Postponed extends CompletableFuture<Void> implements ScheduledFuture<Void> {

        private @Nullable ScheduledFuture<?> begun;

        synchronized void begin(Supplier<@Nullable ScheduledFuture<?>> scheduling) {
            if (!isCancelled()) {
                begun = scheduling.get();
            }
        }

        @Override
        public synchronized boolean cancel(boolean mayInterrupt) {
            super.cancel(mayInterrupt);
            return begun == null || begun.cancel(mayInterrupt);
        }

        @Override
        public synchronized long getDelay(TimeUnit unit) {
            return begun == null ? 0 : begun.getDelay(unit);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
