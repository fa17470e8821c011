package io.fluxgossip.examples.maelstrom;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;

/** Pending requests to peers. A request fails after 5 seconds without an answer. */
final class Questions {

    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final Scheduler timers;
    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();

    private record Waiting(String peer, MonoSink<Letter> answer) {}

    Questions(Scheduler timers) {
        this.timers = timers;
    }

    /**
     * Sends a request for each subscription, by calling {@code send} with a new request number, and emits the answer.
     */
    Mono<Letter> ask(String peer, LongConsumer send) {
        return Mono.<Letter>create(answer -> {
                    long number = lastNumber.incrementAndGet();
                    waiting.put(number, new Waiting(peer, answer));
                    answer.onDispose(() -> waiting.remove(number));
                    send.accept(number);
                })
                .timeout(LIMIT, timers)
                .onErrorMap(
                        TimeoutException.class,
                        late -> new UnansweredException(peer + " did not answer within " + LIMIT));
    }

    /** Completes the request that this letter answers. Drops the letter if that request is no longer pending. */
    void answered(Letter answer) {
        Waiting question = waiting.get(answer.inReplyTo());
        if (question != null && question.peer().equals(answer.src())) {
            question.answer().success(answer);
        }
    }
}
