package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
    private final StateArrival state;
    private final Mono<Boolean> hasState;

    private StartingJobs(TaskScheduler scheduler, StateArrival state, Mono<Boolean> hasState) {
        this.scheduler = scheduler;
        this.state = state;
        this.hasState = hasState;
    }

    /** Postpones the jobs of an application, unless it has its state already. */
    static void postpone(ScheduledTaskRegistrar jobs, StateArrival state, Duration warnAfter) {
        TaskScheduler scheduler = jobs.getScheduler();
        if (scheduler == null || state.hasArrived()) {
            return;
        }
        Mono<Boolean> hasState = Mono.fromFuture(state.outcome(), /* suppressCancel= */ true);
        jobs.setTaskScheduler(new StartingJobs(scheduler, state, hasState));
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
    public @Nullable ScheduledFuture<?> schedule(Runnable job, Trigger trigger) {
        return state.hasArrived()
                ? scheduler.schedule(job, trigger)
                : postponed(job, () -> scheduler.schedule(job, trigger));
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

    private ScheduledFuture<?> later(Runnable job, Supplier<ScheduledFuture<?>> scheduling) {
        return state.hasArrived() ? scheduling.get() : postponed(job, scheduling);
    }

    /** The scheduler may have to look up a bean, so it is not called on a thread of the node. */
    private ScheduledFuture<?> postponed(Runnable job, Supplier<? extends @Nullable ScheduledFuture<?>> scheduling) {
        Postponed postponed = new Postponed();
        hasState.filter(Boolean::booleanValue)
                .publishOn(Schedulers.boundedElastic())
                .subscribe(
                        _ -> postponed.begin(scheduling), failure -> LOG.error(job + " cannot be scheduled", failure));
        return postponed;
    }

    /** A job that may not be scheduled yet. */
    private static final class Postponed implements ScheduledFuture<@Nullable Object> {

        /** Completes with the scheduler's future, or with null if the job is never due. */
        private final CompletableFuture<@Nullable ScheduledFuture<?>> begun = new CompletableFuture<>();

        synchronized void begin(Supplier<? extends @Nullable ScheduledFuture<?>> scheduling) {
            if (!begun.isCancelled()) {
                begun.complete(scheduling.get());
            }
        }

        private Optional<ScheduledFuture<?>> scheduled() {
            return begun.state() == State.SUCCESS ? Optional.ofNullable(begun.resultNow()) : Optional.empty();
        }

        @Override
        public synchronized boolean cancel(boolean mayInterrupt) {
            return scheduled().map(job -> job.cancel(mayInterrupt)).orElseGet(() -> begun.cancel(mayInterrupt));
        }

        @Override
        public boolean isCancelled() {
            return scheduled().map(Future::isCancelled).orElseGet(begun::isCancelled);
        }

        @Override
        public boolean isDone() {
            return begun.isDone() && scheduled().map(Future::isDone).orElse(true);
        }

        @Override
        public @Nullable Object get() throws InterruptedException, ExecutionException {
            ScheduledFuture<?> job = begun.get();
            return job == null ? null : job.get();
        }

        @Override
        public @Nullable Object get(long timeout, TimeUnit unit)
                throws InterruptedException, ExecutionException, TimeoutException {
            long startNanos = System.nanoTime();
            ScheduledFuture<?> job = begun.get(timeout, unit);
            long leftNanos = unit.toNanos(timeout) - (System.nanoTime() - startNanos);
            return job == null ? null : job.get(leftNanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return scheduled().map(job -> job.getDelay(unit)).orElse(0L);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
