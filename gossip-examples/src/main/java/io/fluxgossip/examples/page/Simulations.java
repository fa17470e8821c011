package io.fluxgossip.examples.page;

import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs experiments one after the other, and reports their progress. An experiment is interrupted when its browser
 * disconnects.
 */
final class Simulations implements AutoCloseable {

    /** Number of experiments that may wait for the running one. Further ones fail. */
    private static final int MAX_WAITING = 8;

    private static final int IDLE_SECONDS = 60;

    private final Simulator simulator;

    /** A shared scheduler would give the next request to the thread of a cancelled experiment before that has ended. */
    private final Scheduler thread = Schedulers.newBoundedElastic(1, MAX_WAITING, "simulation", IDLE_SECONDS, true);

    /** Number of experiments that are running or waiting. */
    private final AtomicInteger unfinished = new AtomicInteger();

    Simulations(Simulator simulator) {
        this.simulator = simulator;
    }

    /**
     * Events: {@code waiting} if another one is running, {@code progress} with the number of runs that are done, then
     * {@code result} or {@code failure}.
     */
    Flux<String> run(Map<String, String> options) {
        Flux<String> events = Flux.<String>create(sink -> run(options, sink), FluxSink.OverflowStrategy.LATEST)
                .subscribeOn(thread, false)
                .onErrorReturn(
                        RejectedExecutionException.class,
                        Events.of("failure", "Too many simulations are waiting. Try again later."));
        return Flux.using(
                unfinished::getAndIncrement,
                ahead -> Flux.concat(waitingFor(ahead), events),
                ahead -> unfinished.decrementAndGet());
    }

    private static Mono<String> waitingFor(int ahead) {
        return ahead == 0 ? Mono.empty() : Mono.just(Events.of("waiting", "another simulation is running"));
    }

    private void run(Map<String, String> options, FluxSink<String> sink) {
        try {
            sink.next(progress(0));
            sink.next(Events.of("result", simulator.run(options, done -> sink.next(progress(done)))));
        } catch (IllegalArgumentException wrong) {
            sink.next(failure(String.valueOf(wrong.getMessage())));
        } catch (RuntimeException ended) {
            sink.next(failure("the simulation failed: " + ended));
        } finally {
            sink.complete();
        }
    }

    private static String progress(int runs) {
        return Events.of("progress", Integer.toString(runs));
    }

    private static String failure(String reason) {
        return Events.of("failure", reason.replaceAll("\\R", " "));
    }

    /** Interrupts the running experiment, and drops the waiting ones. */
    @Override
    public void close() {
        thread.dispose();
    }
}
