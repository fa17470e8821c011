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
 * A subscriber that writes the elements of a publisher to a topic in batches, with backpressure. It implements
 * {@code putAll} and {@code publishAll}.
 *
 * <p>Each element is encoded when it arrives, and queued. One batch is written at a time, and the elements that arrive
 * meanwhile form the next one. If the publisher or the encoder fails, the queued elements are still written before the
 * error is emitted. If a write fails, the publisher is cancelled and the rest is dropped.
 *
 * <p>Elements are requested and encoded on the publisher's threads, or on the thread that delivers the result of a
 * batch, never within the loop.
 *
 * @param <T> the type of the publisher's elements
 * @param <W> the type of an encoded write
 */
final class BatchWriter<T, W> implements CoreSubscriber<T> {

    /** Largest number of elements that are requested, or written, at once. */
    private static final int MAX_BATCH_SIZE = Queues.SMALL_BUFFER_SIZE;

    /** Limit on the memory of the requested elements, assuming that each has the largest allowed size. */
    private static final long MAX_REQUESTED_BYTES = Runtime.getRuntime().maxMemory() / 32;

    /** Number of elements that are requested ahead. More are requested when three quarters of them are written. */
    private final int window;

    private final Function<T, W> encoder;
    private final Function<List<W>, ? extends Mono<?>> writer;
    private final CallOrder.Series series;
    private final MonoSink<Void> sink;

    private final Queue<W> pending = Queues.<W>get(MAX_BATCH_SIZE).get();

    /** Calls of {@link #drain} that have not been served yet. The thread that raises it from 0 serves them. */
    private final AtomicInteger drainRequests = new AtomicInteger();

    private @Nullable Subscription upstream;

    /** The error of the publisher or the encoder, which is emitted after the queued writes; null if there is none. */
    private @Nullable Throwable failure;

    /** Whether no more elements are accepted, because the publisher has completed or there is a {@link #failure}. */
    private volatile boolean isUpstreamDone;

    /** Whether a batch is being written. */
    private volatile boolean isWriting;

    /** Whether the result has been emitted, or its subscriber has cancelled. */
    private volatile boolean isTerminated;

    private int writtenSinceRequest;

    /**
     * Writes until the publisher completes, or it or a write fails.
     *
     * @param encoder creates the write for one element
     * @param writer applies a batch; completes when it is written
     */
    static <T, W> Mono<Void> write(
            Publisher<? extends T> elements,
            Function<T, W> encoder,
            Function<List<W>, ? extends Mono<?>> writer,
            CallOrder.Series series,
            Limits limits) {
        return Mono.create(
                sink -> elements.subscribe(new BatchWriter<>(encoder, writer, series, limits.maxEntryBytes(), sink)));
    }

    private BatchWriter(
            Function<T, W> encoder,
            Function<List<W>, ? extends Mono<?>> writer,
            CallOrder.Series series,
            int maxEntryBytes,
            MonoSink<Void> sink) {
        this.window = (int) Math.max(1, Math.min(MAX_BATCH_SIZE, MAX_REQUESTED_BYTES / maxEntryBytes));
        this.encoder = encoder;
        this.writer = writer;
        this.series = series;
        this.sink = sink;
    }

    @Override
    public Context currentContext() {
        return Context.of(sink.contextView());
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        if (Operators.validate(upstream, subscription)) {
            upstream = subscription;
            sink.onCancel(this::cancel);
            writtenSinceRequest = window; // causes the first request, for a whole window
            drain();
        }
    }

    @Override
    public void onNext(T element) {
        Objects.requireNonNull(element, "element");
        if (isUpstreamDone || isTerminated) {
            return;
        }
        try {
            if (pending.offer(encoder.apply(element))) {
                drain();
                return;
            }
            onError(Exceptions.failWithOverflow("the publisher emits more than it was asked for"));
        } catch (Throwable fault) {
            Exceptions.throwIfJvmFatal(fault);
            onError(fault);
        }
        upstream().cancel();
    }

    @Override
    public void onError(Throwable fault) {
        Objects.requireNonNull(fault, "fault");
        if (isUpstreamDone) {
            Operators.onErrorDropped(fault, currentContext());
            return;
        }
        failure = fault;
        onComplete();
    }

    @Override
    public void onComplete() {
        isUpstreamDone = true;
        drain();
    }

    private Subscription upstream() {
        return Objects.requireNonNull(upstream, "it has called onSubscribe");
    }

    private void cancel() {
        isTerminated = true;
        upstream().cancel();
    }

    /** Runs {@link #writeOrRequestNext} on one thread at a time, and once more if it was called meanwhile. */
    private void drain() {
        if (drainRequests.getAndIncrement() == 0) {
            int missed = 1;
            do {
                writeOrRequestNext();
                missed = drainRequests.addAndGet(-missed);
            } while (missed != 0);
        }
    }

    /**
     * Writes the queued elements. If there are none, it terminates when the publisher is done, or else requests more. A
     * publisher that emits within {@code request} thus fills a whole batch before that is written.
     */
    private void writeOrRequestNext() {
        boolean hasJustRequested = false;
        while (!isWriting && !isTerminated) {
            boolean wasUpstreamDone = isUpstreamDone; // read before the queue, so that no last element is missed
            List<W> batch = pollBatch();
            if (!batch.isEmpty()) {
                if (!hasJustRequested) {
                    series.onQueuedBatch();
                }
                hasJustRequested = false;
                writeBatch(batch);
            } else if (wasUpstreamDone) {
                terminate(failure);
            } else if (writtenSinceRequest >= window - window / 4) {
                int demand = writtenSinceRequest;
                writtenSinceRequest = 0;
                series.request(upstream(), demand);
                hasJustRequested = true;
            } else {
                series.pause();
                return;
            }
        }
        if (isTerminated && !isWriting) {
            series.pause();
        }
    }

    private List<W> pollBatch() {
        List<W> batch = new ArrayList<>(pending.size());
        for (W write = pending.poll(); write != null; write = pending.poll()) {
            batch.add(write);
        }
        return batch;
    }

    private void writeBatch(List<W> batch) {
        isWriting = true;
        writer.apply(batch).subscribe(null, this::onBatchFailed, () -> onBatchWritten(batch.size()));
    }

    private void onBatchWritten(int count) {
        writtenSinceRequest += count;
        isWriting = false;
        drain();
    }

    private void onBatchFailed(Throwable refusal) {
        upstream().cancel();
        terminate(refusal);
    }

    /** Emits the result: the error, or completion if it is null. */
    private void terminate(@Nullable Throwable fault) {
        isTerminated = true;
        series.pause();
        if (fault == null) {
            sink.success();
        } else {
            sink.error(fault);
        }
    }
}
