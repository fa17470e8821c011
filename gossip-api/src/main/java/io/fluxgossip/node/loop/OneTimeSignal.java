package io.fluxgossip.node.loop;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * A completion or an error that happens once, and for which any number of calls may wait. Unlike in a sink of Reactor,
 * adding and removing a call does not copy all others. Safe for any thread.
 */
public final class OneTimeSignal {

    /** The waiting calls in their order. Guarded by this object. */
    private final Set<MonoSink<Void>> waiting = new LinkedHashSet<>();

    /** Passes the signal to a call; null until it has happened. */
    private @Nullable Consumer<MonoSink<Void>> outcome;

    /** Returns a {@link Mono} that ends with the signal, at once if that has happened. */
    public Mono<Void> asMono() {
        return Mono.create(sink -> {
            Consumer<MonoSink<Void>> happened = addUnlessHappened(sink);
            if (happened == null) {
                sink.onDispose(() -> remove(sink));
            } else {
                happened.accept(sink);
            }
        });
    }

    public synchronized boolean hasHappened() {
        return outcome != null;
    }

    private synchronized @Nullable Consumer<MonoSink<Void>> addUnlessHappened(MonoSink<Void> sink) {
        if (outcome == null) {
            waiting.add(sink);
        }
        return outcome;
    }

    private synchronized void remove(MonoSink<Void> sink) {
        waiting.remove(sink);
    }

    /** Completes all waiting and later calls, unless the signal has happened already. */
    public void complete() {
        happen(MonoSink::success);
    }

    /** Fails all waiting and later calls, unless the signal has happened already. */
    public void fail(Throwable cause) {
        happen(sink -> sink.error(cause));
    }

    private void happen(Consumer<MonoSink<Void>> signal) {
        List<MonoSink<Void>> calls;
        synchronized (this) {
            calls = List.copyOf(waiting);
            waiting.clear();
            if (outcome == null) {
                outcome = signal;
            }
        }
        calls.forEach(signal);
    }
}
