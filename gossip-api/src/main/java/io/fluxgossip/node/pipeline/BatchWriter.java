package io.fluxgossip.node.pipeline;

import io.fluxgossip.model.Limits;
import io.fluxgossip.node.loop.OneTimeSignal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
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
 * <p>If a batch has to wait, the writer <i>runs ahead</i>: it submits further batches at once, so that they precede
 * later calls of its thread. It does so while the topic and the heap have room for them, until the publisher pauses.
 *
 * <p>Elements are requested and encoded on the publisher's threads, or on the thread that delivers the result of a
 * batch, never within the loop.
 *
 * @param <T> the type of the publisher's elements
 * @param <W> the type of an encoded write
 * @param <R> the type of the result of a batch within the loop
 */
final class BatchWriter<T, W, R> implements CoreSubscriber<T> {

    /** Largest number of elements that are requested, or written, at once. */
    static final int MAX_BATCH_SIZE = Queues.SMALL_BUFFER_SIZE;

    /** Limit on the memory of the requested elements, assuming that each has the largest allowed size. */
    private static final long MAX_REQUESTED_BYTES = Runtime.getRuntime().maxMemory() / 32;

    // Heap of a batch that is ahead, in addition to its keys and values
    static final long ENTRY_OVERHEAD_BYTES = 150;
    private static final long BATCH_OVERHEAD_BYTES = 1_000;

    /** Number of elements that are requested ahead. More are requested when three quarters of them are taken. */
    private final int window;

    private final Function<T, W> encoder;
    private final TopicWriter.Batches<W, R> batches;
    private final TopicWriter topicWriter;
    private final BytesAhead bytesAheadOfNode;
    private final MonoSink<Void> sink;

    private final Queue<W> pending = Queues.<W>get(MAX_BATCH_SIZE).get();

    /** Calls of {@link #drain} that have not been served yet. The thread that raises it from 0 serves them. */
    private final AtomicInteger drainRequests = new AtomicInteger();

    private final Operators.DeferredSubscription upstream = new Operators.DeferredSubscription();

    /** The error of the publisher or the encoder, which is emitted after the queued writes; null if there is none. */
    private @Nullable Throwable failure;

    /** Whether no more elements are accepted, because the publisher has completed or there is a {@link #failure}. */
    private volatile boolean isUpstreamDone;

    /** Whether a batch is being written. */
    private volatile boolean isWriting;

    /** Whether the result has been emitted, or its subscriber has cancelled. */
    private volatile boolean isTerminated;

    private int submittedSinceRequest;
    private long submittedBatches;
    private long totalEntriesAhead;
    private long totalBytesAhead;

    /** The number of the last batch that the loop has written whole. Belongs to the loop. */
    private long lastWritten;

    /** A batch that was submitted ahead. Its result submits it again if the loop has skipped it. */
    private record Ahead<R>(Disposable submission, Mono<R> result, long heapBytes) {}

    private final Queue<Ahead<R>> ahead = new ArrayDeque<>();

    /** Completes when a writer that had to wait has caught up with its publisher; null without a wait. */
    private volatile @Nullable OneTimeSignal catchingUp;

    BatchWriter(
            Function<T, W> encoder,
            TopicWriter.Batches<W, R> batches,
            TopicWriter topicWriter,
            BytesAhead bytesAheadOfNode,
            MonoSink<Void> sink) {
        this.window = (int) Math.max(
                1,
                Math.min(MAX_BATCH_SIZE, MAX_REQUESTED_BYTES / batches.limits().maxEntryBytes()));
        this.encoder = encoder;
        this.batches = batches;
        this.topicWriter = topicWriter;
        this.bytesAheadOfNode = bytesAheadOfNode;
        this.sink = sink;
    }

    boolean hasCaughtUp() {
        OneTimeSignal signal = catchingUp;
        return signal == null || signal.hasHappened();
    }

    @Override
    public Context currentContext() {
        return Context.of(sink.contextView());
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        if (upstream.set(subscription)) {
            sink.onCancel(this::cancel);
            submittedSinceRequest = window; // causes the first request, for a whole window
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
        upstream.cancel();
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

    private void cancel() {
        isTerminated = true;
        upstream.cancel();
        drain();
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
        while (!isTerminated) {
            boolean wasWriting = isWriting;
            boolean wasUpstreamDone = isUpstreamDone; // read before the queue, so that no last element is missed
            if (!wasWriting && !ahead.isEmpty()) {
                follow(takeAhead().result);
            } else if (wasWriting && !mayRunAhead()) {
                return;
            } else if (!pending.isEmpty()) {
                submit(pollBatch(), /* isAhead= */ wasWriting);
            } else if (!wasUpstreamDone && submittedSinceRequest >= window - window / 4) {
                int demand = submittedSinceRequest;
                submittedSinceRequest = 0;
                upstream.request(demand);
            } else if (wasWriting) {
                return;
            } else {
                onCaughtUp();
                if (wasUpstreamDone) {
                    emitResult();
                }
                return;
            }
        }
        while (!ahead.isEmpty()) {
            takeAhead().submission.dispose();
        }
        onCaughtUp();
    }

    /** Each entry that was ever submitted ahead counts as a new key. */
    private boolean mayRunAhead() {
        Limits limits = batches.limits();
        return !hasCaughtUp()
                && totalEntriesAhead < limits.maxKeys()
                && totalBytesAhead < limits.maxBytes()
                && bytesAheadOfNode.hasRoom();
    }

    private void onCaughtUp() {
        OneTimeSignal signal = catchingUp;
        catchingUp = null;
        if (signal != null) {
            signal.complete();
        }
    }

    private List<W> pollBatch() {
        List<W> batch = new ArrayList<>(pending.size());
        for (W write = pending.poll(); write != null; write = pending.poll()) {
            batch.add(write);
        }
        return batch;
    }

    /** The loop skips a batch that is ahead if the one before it was refused, or has events that wait for room. */
    private void submit(List<W> batch, boolean isAhead) {
        long number = ++submittedBatches;
        submittedSinceRequest += batch.size();
        OneTimeSignal begun = hasCaughtUp() ? topicWriter.beginCatchUpIfDelayed() : null;
        if (begun != null) {
            catchingUp = begun;
        }
        Callable<R> write = () -> {
            if (begun != null) {
                topicWriter.limitCatchUp(begun);
            }
            R result = batches.write().apply(batch);
            if (batches.isWhole().test(result)) {
                lastWritten = number;
            }
            return result;
        };
        Mono<R> inOrder = topicWriter.callBatch(write, !hasCaughtUp());
        if (isAhead) {
            long bytes = batch.stream().mapToLong(batches.bytes()).sum();
            long heapBytes = bytes + batch.size() * ENTRY_OVERHEAD_BYTES + BATCH_OVERHEAD_BYTES;
            totalEntriesAhead += batch.size();
            totalBytesAhead += bytes;
            bytesAheadOfNode.add(heapBytes);
            Mono<R> early = topicWriter
                    .callBatch(() -> lastWritten == number - 1 ? write.call() : null, /* isCatchingUp= */ true)
                    .share();
            ahead.add(new Ahead<>(early.onErrorComplete().subscribe(), early.switchIfEmpty(inOrder), heapBytes));
        } else {
            follow(inOrder);
        }
    }

    private Ahead<R> takeAhead() {
        bytesAheadOfNode.add(-ahead.element().heapBytes);
        return ahead.remove();
    }

    /** Makes this the batch whose end the writer waits for. */
    private void follow(Mono<R> batch) {
        isWriting = true;
        batches.outcome().apply(batch).subscribe(null, this::onBatchFailed, this::onBatchWritten);
    }

    private void onBatchWritten() {
        isWriting = false;
        drain();
    }

    private void onBatchFailed(Throwable refusal) {
        cancel();
        sink.error(refusal);
    }

    private void emitResult() {
        isTerminated = true;
        if (failure == null) {
            sink.success();
        } else {
            sink.error(failure);
        }
    }
}
