package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.rsocket.wire.Frame;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SignalType;
import reactor.core.scheduler.Scheduler;

/** An answer in pieces, each sent when the peer requests it. It is cancelled after 10 seconds without a request. */
final class Pieces extends BaseSubscriber<Frame> {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Outbox outbox;
    private final Scheduler timers;
    private final Runnable ended;
    private final Disposable.Swap timeout = Disposables.swap();
    private final AtomicReference<@Nullable Letter> question = new AtomicReference<>();

    private Pieces(Outbox outbox, Scheduler timers, Runnable ended) {
        this.outbox = outbox;
        this.timers = timers;
        this.ended = ended;
    }

    /** Subscribes to the pieces. {@code ended} runs when they complete, fail or are cancelled. */
    static Pieces of(Flux<Frame> pieces, Outbox outbox, Scheduler timers, Runnable ended) {
        return pieces.subscribeWith(new Pieces(outbox, timers, ended));
    }

    /** Handles the peer's request for the next piece. */
    void next(Letter asking) {
        question.set(asking);
        timeout.update(timers.schedule(this::cancel, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        request(1);
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        // No initial demand: next() requests each piece.
    }

    @Override
    protected void hookOnNext(Frame piece) {
        Letter asked = question.getAndSet(null);
        if (asked != null) {
            outbox.answer(asked, piece);
        }
    }

    @Override
    protected void hookOnComplete() {
        Letter asked = question.getAndSet(null);
        if (asked != null) {
            outbox.answerThatAllIsSent(asked);
        }
    }

    @Override
    protected void hookFinally(SignalType end) {
        timeout.dispose();
        ended.run();
    }
}
