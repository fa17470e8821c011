package io.fluxgossip.node.journal;

import io.fluxgossip.node.loop.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Applies backpressure to the writers of a durable topic. {@link JournalWriter} closes the gate while the journal
 * cannot keep up. A write is still applied then, but its result is delayed until the gate opens, which slows down a
 * caller that waits for each result.
 */
final class JournalGate {

    private final Loop loop;

    /** The calls that wait until the gate opens. */
    private final Set<MonoSink<Void>> waiting = new LinkedHashSet<>();

    private volatile boolean isClosed;

    JournalGate(Loop loop) {
        this.loop = loop;
    }

    /** Closes the gate, or opens it and completes the waiting calls. */
    void setClosed(boolean closed) {
        assert loop.isWithin();
        isClosed = closed;
        if (!closed && !waiting.isEmpty()) {
            List<MonoSink<Void>> released = List.copyOf(waiting);
            waiting.clear();
            released.forEach(MonoSink::success);
        }
    }

    /** Completes at once if the gate is open, and on a thread for subscribers when it opens. Safe from any thread. */
    Mono<Void> whenOpen() {
        return isClosed
                ? Mono.<Void>create(sink -> loop.background().run(() -> await(sink)))
                        .publishOn(loop.delivery())
                : Mono.empty();
    }

    private void await(MonoSink<Void> sink) {
        assert loop.isWithin();
        if (isClosed) {
            waiting.add(sink);
            sink.onCancel(() -> loop.background().run(() -> waiting.remove(sink)));
        } else {
            sink.success();
        }
    }
}
