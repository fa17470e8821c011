package io.fluxgossip.node.pipeline;

import io.fluxgossip.model.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Operators;
import reactor.util.concurrent.Queues;
import reactor.util.context.Context;

/**
 * Writes the entries that a publisher emits. Entries that have arrived when the node is ready are written in one step.
 * Further entries are requested, and codecs called, on the threads of the publisher or of the answers, never within the
 * loop.
 */
public final class BatchWriter<T, W> implements CoreSubscriber<T> {

    /** Entries that are asked for at once, and are written at once at most. */
    private static final int BATCH = Queues.SMALL_BUFFER_SIZE;

    /** Entries that are requested take this many bytes at most, even if each has the largest size. */
    private static final long MAX_REQUESTED_BYTES = Runtime.getRuntime().maxMemory() / 32;

    /** Entries that are requested at once. More are requested when three quarters of them are written. */
    private final int window;

    private final Function<T, W> encoder;
    private final Function<List<W>, ? extends Mono<?>> writer;
    private final MonoSink<Void> sink;

    private final Queue<W> pending = Queues.<W>get(BATCH).get();
    private final AtomicInteger wakeUps = new AtomicInteger();

    private @Nullable Subscription publisher;
    private @Nullable Throwable failure;
    private volatile boolean complete;

    /** A step is under way. */
    private volatile boolean writing;

    private volatile boolean ended;
    private int written;

    /**
     * Writes until the publisher completes, or it or a write fails.
     *
     * @param encoder creates the write for one element
     * @param writer applies a batch; completes when it is written
     */
    public static <T, W> Mono<Void> write(
            Publisher<? extends T> elements,
            Function<T, W> encoder,
            Function<List<W>, ? extends Mono<?>> writer,
            Limits limits) {
        return Mono.create(
                sink -> elements.subscribe(new BatchWriter<>(encoder, writer, limits.maxEntryBytes(), sink)));
    }

    private BatchWriter(
            Function<T, W> encoder,
            Function<List<W>, ? extends Mono<?>> writer,
            int maxEntryBytes,
            MonoSink<Void> sink) {
        this.window = (int) Math.max(1, Math.min(BATCH, MAX_REQUESTED_BYTES / maxEntryBytes));
        this.encoder = encoder;
        this.writer = writer;
        this.sink = sink;
    }

    @Override
    public Context currentContext() {
        return Context.of(sink.contextView());
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        if (Operators.validate(publisher, subscription)) {
            publisher = subscription;
            sink.onCancel(this::cancel);
            written = window;
            wake();
        }
    }

    @Override
    public void onNext(T element) {
        Objects.requireNonNull(element, "element");
        if (complete || ended) {
            return;
        }
        try {
            if (pending.offer(encoder.apply(element))) {
                wake();
                return;
            }
            onError(Exceptions.failWithOverflow("the publisher emits more than it was asked for"));
        } catch (Throwable fault) {
            Exceptions.throwIfJvmFatal(fault);
            onError(fault);
        }
        publisher().cancel();
    }

    @Override
    public void onError(Throwable fault) {
        Objects.requireNonNull(fault, "fault");
        if (complete) {
            Operators.onErrorDropped(fault, currentContext());
            return;
        }
        failure = fault;
        onComplete();
    }

    @Override
    public void onComplete() {
        complete = true;
        wake();
    }

    private Subscription publisher() {
        return Objects.requireNonNull(publisher, "it has called onSubscribe");
    }

    private void cancel() {
        ended = true;
        publisher().cancel();
    }

    private void wake() {
        if (wakeUps.getAndIncrement() == 0) {
            int seen = 1;
            do {
                goOn();
                seen = wakeUps.addAndGet(-seen);
            } while (seen != 0);
        }
    }

    /** One thread at a time; a publisher that emits as soon as it is asked fills the next batch meanwhile. */
    private void goOn() {
        while (!writing && !ended) {
            boolean last = complete;
            List<W> batch = waiting();
            if (!batch.isEmpty()) {
                write(batch);
            } else if (last) {
                end(failure);
            } else if (written >= window - window / 4) {
                int more = written;
                written = 0;
                publisher().request(more);
            } else {
                return;
            }
        }
    }

    private List<W> waiting() {
        List<W> batch = new ArrayList<>(pending.size());
        for (W write = pending.poll(); write != null; write = pending.poll()) {
            batch.add(write);
        }
        return batch;
    }

    private void write(List<W> batch) {
        writing = true;
        writer.apply(batch).subscribe(null, this::refused, () -> written(batch.size()));
    }

    private void written(int count) {
        written += count;
        writing = false;
        wake();
    }

    private void refused(Throwable refusal) {
        publisher().cancel();
        end(refusal);
    }

    private void end(@Nullable Throwable fault) {
        ended = true;
        if (fault == null) {
            sink.success();
        } else {
            sink.error(fault);
        }
    }
}
