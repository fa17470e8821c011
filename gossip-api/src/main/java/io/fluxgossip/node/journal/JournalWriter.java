package io.fluxgossip.node.journal;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.storage.Storage;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Writes the entries of one open durable topic to the node's journal, the log of records in its {@link Storage}. The
 * storage works asynchronously, so a slow disk delays only the callers that wait for it.
 *
 * <p><b>Batches.</b> Updates are not queued. A {@link JournalCursor} knows what the journal lacks, and creates the next
 * <i>piece</i> from the replica when the previous one is stored. Each piece becomes one record. A <i>batch</i> is a
 * series of pieces up to one that is marked as the last, after which the journal lacks nothing. At most one batch
 * begins in each {@link Fsync#interval}.
 *
 * <p><b>Generations.</b> Superseded entries make the journal grow. When it is more than twice as large as the topic, it
 * is compacted: a second cursor rewrites all entries under the next <i>generation</i> number, alternating with pieces
 * of new changes. When the new generation is complete, the older ones are deleted.
 *
 * <p><b>Failures.</b> After an error it is unknown what was stored. The waiting callers fail, the topic continues in
 * memory, and after 5 s all entries are written as a new generation.
 */
public final class JournalWriter {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Pause after a failure of the storage. */
    private static final long RETRY_MILLIS = 5_000;

    /** Number of intervals a journal may lag before writes are slowed down. */
    private static final int MAX_LAG_INTERVALS = 2;

    /** A rewrite begins when the current generation is this many times as large as the keys and values of the topic. */
    private static final int REWRITE_RATIO = 2;

    /** During a rewrite, writes are slowed down when the new generation is this many times as large as the topic. */
    private static final int BACKPRESSURE_RATIO = 4;

    /** Size that a generation may have in addition to those ratios, so that a small journal is never rewritten. */
    private static final long SIZE_ALLOWANCE_BYTES = 1 << 20;

    private final Loop loop;
    private final GossipCore core;
    private final Storage.Journal journal;
    private final String topic;
    private final Replica replica;
    private final Fsync fsync;
    private final Consumer<Boolean> storageHealthListener;
    private final JournalGate gate;

    /** Records how long the storage takes for each piece; null without a meter registry. */
    private volatile @Nullable Timer appendTimer;

    /** Creates the pieces with the changes that the journal lacks. */
    private JournalCursor changeCursor;

    /** Creates the pieces of a rewrite; null unless a rewrite is in progress. */
    private @Nullable JournalCursor rewriteCursor;

    /** The generation of the records that are appended. */
    private long generation;

    /** Whether the current generation contains the whole topic, so that the older ones are not needed. */
    private boolean isGenerationComplete;

    private long generationBytes;
    private long olderGenerationsBytes;

    /** The size of all generations at the last check, for meters on other threads. */
    private volatile long totalBytes;

    /** Whether the storage is working on a piece. The next piece is created only after that. */
    private boolean isAppending;

    /** Whether the last piece of changes ended its batch. */
    private boolean isBatchEnded = true;

    /** Whether a timer is set for {@link #nextWriteMillis}. */
    private boolean isWriteScheduled;

    /** Whether {@link #finish} was called, because the topic or the node is closed. */
    private boolean isFinished;

    /** Completes when the piece that is being appended is stored; empty if there is none. */
    private Mono<?> pendingAppend = Mono.empty();

    /** Completes when the writer of an earlier opening of the topic is done. The records of the two must not mix. */
    private Mono<Void> previousWriterDone = Mono.empty();

    private boolean isPreviousWriterDone = true;

    /** The earliest time for the next piece of changes; 0 if it may be written at once. */
    private long nextWriteMillis;

    /**
     * The fingerprint that the replica had at the end of the last batch. If the replica has another one, the journal
     * lacks changes. Null before the first batch, in the middle of a batch, and after a failure.
     */
    private @Nullable Fingerprint writtenFingerprint;

    /** Time at which the journal was found to lack something; 0 again when a batch has been stored. */
    private volatile long behindSinceMillis;

    /** The error for callers, from a failure of the storage until the next batch is stored; null otherwise. */
    private @Nullable StorageException failure;

    /** The callers whose writes are stored when the piece that is being appended is stored. */
    private List<MonoSink<Void>> currentBatchWaiters = List.of();

    /** The callers whose writes are not known to be in a piece yet. They wait for the next piece that ends a batch. */
    private List<MonoSink<Void>> nextBatchWaiters = new ArrayList<>();

    /**
     * Creates the writer of a topic that has just been opened. It assumes that the journal has nothing of the topic,
     * unless {@link #continueRestoredGeneration} or {@link #startAfter} is called next.
     *
     * @param storageHealthListener receives true after each stored batch, and false after each failure
     */
    public JournalWriter(
            Loop loop,
            GossipCore core,
            Storage.Journal journal,
            String topic,
            Fsync fsync,
            Consumer<Boolean> storageHealthListener) {
        this.loop = loop;
        this.core = core;
        this.journal = journal;
        this.topic = topic;
        this.replica = core.replica(topic);
        this.fsync = fsync;
        this.storageHealthListener = storageHealthListener;
        this.gate = new JournalGate(loop);
        this.changeCursor = core.attachJournal(topic);
    }

    public void setAppendTimer(@Nullable Timer timer) {
        appendTimer = timer;
    }

    /** Continues the generation from which the topic was restored, so that only later changes are written. */
    public void continueRestoredGeneration(long restoredGeneration, long restoredBytes) {
        assert loop.isWithin();
        generation = restoredGeneration;
        generationBytes = restoredBytes;
        isGenerationComplete = true;
        changeCursor.markAllStored();
        writtenFingerprint = replica.fingerprint();
    }

    /**
     * Follows the writer of an earlier opening of the topic in this run of the node. When that writer has stored its
     * last changes, or has failed to, this one writes the whole topic as the next generation.
     */
    public void startAfter(FinalState previous) {
        assert loop.isWithin();
        generation = previous.generation + 1;
        olderGenerationsBytes = previous.bytes;
        isPreviousWriterDone = false;
        previousWriterDone = previous.stored.onErrorComplete();
        previousWriterDone.subscribe(null, null, () -> loop.run(() -> isPreviousWriterDone = true));
    }

    /** Passes updates of the topic to the cursor. Nothing is written before the next {@link #writeIfDue}. */
    public void onUpdates(List<Update> updates) {
        assert loop.isWithin();
        changeCursor.recordRemovals(updates);
    }

    /** Completes the sink when all writes so far are stored. Fails it if the storage fails, or is failing already. */
    public void awaitStored(MonoSink<Void> sink) {
        assert loop.isWithin();
        if (failure == null) {
            nextBatchWaiters.add(sink);
            writeIfDue();
        } else {
            sink.error(failure);
        }
    }

    /**
     * Updates the backpressure, and writes or schedules the next piece if there is anything to write. Called after the
     * turns of the loop that may have changed the topic, and after each stored piece.
     */
    public void writeIfDue() {
        assert loop.isWithin();
        totalBytes = olderGenerationsBytes + generationBytes;
        gate.setClosed(needsBackpressure());
        boolean canWrite = !isAppending && !isWriteScheduled && !isFinished && isPreviousWriterDone;
        if (!canWrite || !hasPendingWork()) {
            return;
        }
        long now = loop.now();
        if (behindSinceMillis == 0) {
            behindSinceMillis = now;
        }
        if (nextWriteMillis <= now) {
            writeChanges();
        } else {
            isWriteScheduled = true;
            loop.schedule(
                    () -> loop.background().submit(() -> {
                        isWriteScheduled = false;
                        writeChanges();
                    }),
                    nextWriteMillis - now);
        }
    }

    /** Returns a new cursor that reads the whole replica, from which a closed topic can be opened again. */
    public JournalCursor newCursor() {
        assert loop.isWithin();
        return changeCursor.newCursorFromStart();
    }

    /**
     * Returns whether writes arrive faster than the journal stores them, so that it would never catch up. Writes are
     * not slowed down while the storage fails, or if each of them waits for the disk anyway.
     */
    private boolean needsBackpressure() {
        boolean isLagging = lagMillis() > MAX_LAG_INTERVALS * fsync.interval().toMillis();
        boolean isRewriteTooSlow = rewriteCursor != null && exceedsSizeRatio(BACKPRESSURE_RATIO);
        boolean mayDelayWrites = failure == null && !isFinished && !fsync.isEachWrite();
        return mayDelayWrites && (isLagging || isRewriteTooSlow);
    }

    private boolean exceedsSizeRatio(int ratio) {
        return generationBytes > ratio * replica.bytes() + SIZE_ALLOWANCE_BYTES;
    }

    /** Completes when writes need not be slowed down; usually at once. Safe from any thread. */
    public Mono<Void> whenKeepingUp() {
        return gate.whenOpen();
    }

    /** Returns whether a rewrite is in progress, a caller waits, keys were removed, or the replica has changed. */
    private boolean hasPendingWork() {
        return rewriteCursor != null
                || !nextBatchWaiters.isEmpty()
                || changeCursor.hasPendingRemovals()
                || !replica.fingerprint().equals(writtenFingerprint);
    }

    /** Appends the next piece of changes. A piece that can be skipped is treated as stored at once. */
    private void writeChanges() {
        if (isAppending || isFinished) {
            return;
        }
        nextWriteMillis = loop.now() + fsync.interval().toMillis();
        Fingerprint fingerprint = replica.fingerprint();
        State piece = changeCursor.next(loop.now());
        writtenFingerprint = piece.last() ? fingerprint : null;
        if (piece.last()) {
            currentBatchWaiters = nextBatchWaiters;
            nextBatchWaiters = new ArrayList<>();
        }
        boolean isSkipped = canSkip(piece);
        isBatchEnded = piece.last();
        if (isSkipped) {
            onChangesStored(piece, 0);
        } else {
            append(piece, size -> onChangesStored(piece, size));
        }
    }

    /**
     * Returns whether a piece is empty and no batch is open. An empty piece that ends an open batch must be written,
     * since the storage guarantees the earlier pieces only together with the last one.
     */
    private boolean canSkip(State piece) {
        return isBatchEnded && piece.delta().isEmpty() && piece.beyondGaps().isEmpty();
    }

    /** @param onStored receives the size of the record in bytes, within the loop, unless this writer has finished */
    private void append(State piece, Consumer<Integer> onStored) {
        isAppending = true;
        long startNanos = System.nanoTime();
        boolean forceToDisk = fsync.isEachWrite() || (fsync.forced() && piece.last());
        Mono<Integer> stored = journal.append(recordOf(piece), forceToDisk).cache();
        pendingAppend = stored;
        stored.doOnNext(size -> recordAppendTime(System.nanoTime() - startNanos))
                .subscribe(
                        size -> loop.background().submit(() -> {
                            isAppending = false;
                            if (!isFinished) {
                                pendingAppend = Mono.empty();
                                onStored.accept(size);
                            }
                        }),
                        error -> loop.background().submit(() -> onFailure(error)));
    }

    private void recordAppendTime(long nanos) {
        Timer timer = appendTimer;
        if (timer != null) {
            timer.record(nanos, TimeUnit.NANOSECONDS);
        }
    }

    private Storage.JournalRecord recordOf(State piece) {
        return new Storage.JournalRecord(generation, loop.clockMillis(), piece);
    }

    /**
     * Completes the callers that waited for a piece of changes, and continues with the next piece.
     *
     * @param size bytes of the record; 0 if the piece was skipped
     */
    private void onChangesStored(State piece, int size) {
        assert loop.isWithin();
        generationBytes += size;
        changeCursor.onPieceStored();
        List<MonoSink<Void>> satisfied = currentBatchWaiters;
        currentBatchWaiters = List.of();
        satisfied.forEach(MonoSink::success);
        if (piece.last()) {
            behindSinceMillis = 0;
            failure = null;
            storageHealthListener.accept(true);
            // Outside of a rewrite, the first batch of a new generation contains the whole topic.
            if (!isGenerationComplete && rewriteCursor == null) {
                completeGeneration();
            }
        } else {
            nextWriteMillis = 0;
        }
        if (fsync.isEachWrite() && size > 0) {
            // With this setting, the node confirms a write to a peer only when the write is on the disk.
            loop.perform(core.journalAdvanced(loop.now()));
        }
        advanceRewrite();
        writeIfDue();
    }

    /**
     * Begins a rewrite if the journal is too large, and appends the next piece of a rewrite in progress. Called after
     * each piece of changes, so that the two kinds alternate.
     */
    private void advanceRewrite() {
        if (rewriteCursor == null && isGenerationComplete && exceedsSizeRatio(REWRITE_RATIO)) {
            rewriteCursor = changeCursor.newCursorFromStart();
            beginGeneration();
        }
        JournalCursor cursor = rewriteCursor;
        if (cursor != null && !isAppending) {
            State piece = cursor.next(loop.now());
            append(piece, size -> {
                generationBytes += size;
                nextWriteMillis = 0;
                if (piece.last()) {
                    rewriteCursor = null;
                    completeGeneration();
                }
                writeIfDue();
            });
        }
    }

    private void beginGeneration() {
        generation++;
        isGenerationComplete = false;
        olderGenerationsBytes += generationBytes;
        generationBytes = 0;
    }

    /** Deletes the older generations, since the current one contains the whole topic. */
    private void completeGeneration() {
        isGenerationComplete = true;
        olderGenerationsBytes = 0;
        journal.forget(topic, generation)
                .subscribe(null, error -> loop.background().submit(() -> onFailure(error)));
    }

    /** Fails the waiting callers, and starts over: after a pause, a new cursor writes all entries again. */
    private void onFailure(Throwable cause) {
        assert loop.isWithin();
        if (isFinished) {
            return;
        }
        isAppending = false;
        pendingAppend = Mono.empty();
        storageHealthListener.accept(false);
        LOG.warn(
                "{}: topic '{}' cannot be stored and is kept in memory only; retrying in {} ms: {}",
                loop.id().name(),
                topic,
                RETRY_MILLIS,
                StorageException.reasonOf(cause));
        beginGeneration();
        rewriteCursor = null;
        writtenFingerprint = null;
        changeCursor = core.attachJournal(topic);
        nextWriteMillis = loop.now() + RETRY_MILLIS;
        StorageException error = notStoredError(cause);
        failure = error;
        removeAllWaiters().forEach(sink -> sink.error(error));
        writeIfDue();
    }

    private StorageException notStoredError(Throwable cause) {
        return new StorageException(
                "the write to topic '" + topic
                        + "' was applied and is sent to other nodes, but could not be stored on this node: "
                        + StorageException.reasonOf(cause),
                cause);
    }

    /** Returns for how long the journal has lacked a change; 0 if it lacks none. Safe from any thread. */
    public long lagMillis() {
        long since = behindSinceMillis;
        return since == 0 ? 0 : loop.now() - since;
    }

    /** Returns the size of all generations of the topic in the journal. Safe from any thread. */
    public long bytes() {
        return totalBytes;
    }

    /**
     * The state that remains of a writer whose topic is closed, for {@link #startAfter}. It does not refer to the
     * replica, so that the entries can be released from memory.
     *
     * @param generation the generation of the last records
     * @param bytes the size of all generations, without the records that were still to be stored
     * @param stored completes when the last changes are stored, and fails if they cannot be
     */
    public record FinalState(long generation, long bytes, Mono<Void> stored) {}

    /**
     * Stores the remaining changes without waiting for the interval, and then completes the waiting callers. Called
     * when the topic accepts no more writes. A rewrite in progress is abandoned, and the older generations remain.
     */
    public FinalState finish() {
        assert loop.isWithin();
        isFinished = true;
        gate.setClosed(false);
        List<MonoSink<Void>> waiters = removeAllWaiters();
        Sinks.Empty<Void> stored = Sinks.empty();
        previousWriterDone
                .then(pendingAppend)
                .thenMany(appendRemainingPiece().repeat().takeWhile(hasMore -> hasMore))
                .onErrorMap(this::notStoredError)
                .subscribe(
                        null,
                        error -> {
                            waiters.forEach(sink -> sink.error(error));
                            stored.tryEmitError(error).orThrow();
                        },
                        () -> {
                            waiters.forEach(MonoSink::success);
                            stored.tryEmitEmpty().orThrow();
                        });
        return new FinalState(generation, olderGenerationsBytes + generationBytes, stored.asMono());
    }

    /** Appends one piece of changes and forces it to the disk, and emits whether more pieces follow. */
    private Mono<Boolean> appendRemainingPiece() {
        return Mono.<State>create(sink -> loop.background().run(() -> sink.success(changeCursor.next(loop.now()))))
                .flatMap(piece -> {
                    boolean isSkipped = canSkip(piece);
                    isBatchEnded = piece.last();
                    return isSkipped
                            ? Mono.just(false)
                            : journal.append(recordOf(piece), true).thenReturn(!piece.last());
                });
    }

    private List<MonoSink<Void>> removeAllWaiters() {
        List<MonoSink<Void>> all = new ArrayList<>(currentBatchWaiters);
        all.addAll(nextBatchWaiters);
        currentBatchWaiters = List.of();
        nextBatchWaiters = new ArrayList<>();
        return all;
    }
}
