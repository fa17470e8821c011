package io.fluxgossip.examples.page;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.scheduler.Schedulers;

/**
 * Runs experiments one after the other, and reports their progress. An experiment ends when its browser disconnects.
 */
final class Simulations {

    /** Longest time that an experiment waits for the running one to end. */
    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(10);

    private final Simulator simulator;
    private final Semaphore free = new Semaphore(1);

    Simulations(Simulator simulator) {
        this.simulator = simulator;
    }

    /**
     * Events: {@code waiting} if another one is running, {@code progress} with the number of runs that are done, then
     * {@code result} or {@code failure}.
     */
    Flux<String> run(Map<String, String> options) {
        return Flux.<String>create(sink -> run(options, sink), FluxSink.OverflowStrategy.LATEST)
                .subscribeOn(Schedulers.boundedElastic());
    }

    private boolean acquire(FluxSink<String> sink) {
        if (free.tryAcquire()) {
            return true;
        }
        sink.next(Events.of("waiting", "another simulation is running"));
        try {
            return free.tryAcquire(QUEUE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void run(Map<String, String> options, FluxSink<String> sink) {
        if (!acquire(sink)) {
            sink.next(Events.of("failure", "another simulation is running"));
            sink.complete();
            return;
        }
        try {
            if (sink.isCancelled()) {
                return;
            }
            String result = simulator.run(options, done -> {
                if (sink.isCancelled()) {
                    throw new CancellationException("the browser has disconnected");
                }
                sink.next(Events.of("progress", Integer.toString(done)));
            });
            sink.next(Events.of("result", result));
        } catch (IllegalArgumentException wrong) {
            sink.next(Events.of("failure", String.valueOf(wrong.getMessage()).replace('\n', ' ')));
        } catch (RuntimeException ended) {
            if (!sink.isCancelled()) {
                sink.next(Events.of("failure", "the simulation failed: " + ended));
            }
        } finally {
            free.release();
            sink.complete();
        }
    }
}
