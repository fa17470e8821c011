package io.fluxgossip.node.journal;

import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.node.journal.BatchTimer.Urgency;
import io.fluxgossip.node.journal.Generations.Copy;
import io.fluxgossip.node.journal.Generations.Generation;
import io.fluxgossip.node.journal.JournalHealth.Fault;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.TopicKind;
import io.fluxgossip.storage.Storage;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Writes the entries of one open durable topic to the node's journal, the log of records in its {@link Storage}. The
 * storage works asynchronously, so a slow disk delays only the callers that wait for it.
 *
 * <p><b>Batches.</b> Updates are not queued. A {@link JournalCursor} knows what the journal lacks, and creates the next
 * <i>piece</i> from the replica when the previous one is stored. Each piece becomes one record. A <i>batch</i> is a
 * series of pieces up to one that is marked as the last, after which the journal lacks nothing. The {@link
 * BatchTimer} begins the batches, and their records belong to {@link Generations}.
 *
 * <p><b>Failures.</b> After a failed append it is unknown what was stored. The waiting callers fail, new writes
 * are refused unless they make room, and after 5 s all entries are written as a new generation. A failed rewrite or
 * deletion is repeated. A storage that hangs counts as failing until it answers ({@link JournalHealth}).
 */
public final class JournalWriter {

    /** Pause after a failure of the storage. */
    static final long RETRY_MILLIS = 5_000;

    /** Number of intervals a journal may lag before writes are slowed down. */
    private static final int MAX_LAG_INTERVALS = 2;

    private enum Phase {
        /** The writer of an earlier opening of the topic is not done. The records of the two must not mix. */
        AWAITING_PREVIOUS_WRITER,
        IDLE,

        /** The storage is working on a piece. The next one is created only after that. */
        APPENDING,
        /** The topic or the node is closed. */
        FINISHED
    }

    private final Loop loop;
    private final GossipCore core;
    private final WatchedJournal journal;
    private final String topic;
    private final Replica replica;
    private final Fsync fsync;
    private final RecordDates dates;
    private final JournalHealth health;
    private final Rewrites rewrites;
    private final BatchTimer timer;
    private final Generations generations = new Generations();
    private final BatchWaiters waiters = new BatchWaiters();
    private final Backpressure backpressure = new Backpressure();

    private Phase phase = Phase.IDLE;

    /** Records how long the storage takes for each piece; null without a meter registry. */
    private volatile @Nullable Timer appendTimer;

    /** Creates the pieces with the changes that the journal lacks. */
    private JournalCursor changeCursor;

    private long lastAppendMillis;

    /** The {@link Storage.Journal#overwrites} at the time when the cursor began. */
    private int knownOverwrites;

    /** The size of all generations at the last check, for meters on other threads. */
    private volatile long totalBytes;

    /** Whether the last piece of changes ended its batch. */
    private boolean isBatchEnded = true;

    /** Completes when the piece that is being appended is stored; empty if there is none. */
    private Mono<?> pendingAppend = Mono.empty();

    /** Completes when the writer of an earlier opening of the topic is done. The records of the two must not mix. */
    private Mono<Void> previousWriterDone = Mono.empty();

    /**
     * The fingerprint that the replica had at the end of the last batch. If the replica has another one, the journal
     * lacks changes. Null before the first batch, in the middle of a batch, and after a failure.
     */
    private @Nullable Fingerprint writtenFingerprint;

    /**
     * Creates the writer of a topic that has just been opened. It assumes that the journal has nothing of the topic,
     * unless {@link #continueRestoredGeneration} or {@link #startAfter} is called next.
     *
     * @param storageHealthListener receives true after each stored batch, and false after each failure
     */
    public JournalWriter(
            Loop loop,
            GossipCore core,
            WatchedJournal journal,
            TopicConfig config,
            SharedAllowance allowance,
            Consumer<Boolean> storageHealthListener) {
        this.loop = loop;
        this.core = core;
        this.journal = journal;
        this.topic = config.name();
        this.replica = core.replica(topic);
        this.fsync = Objects.requireNonNull(config.fsync());
        this.dates = new RecordDates(loop, core);
        this.health = new JournalHealth(loop.id(), topic, storageHealthListener, loop::requestStatusCheck);
        OldRecords oldRecords = new OldRecords(loop, journal, topic, health);
        this.rewrites =
                new Rewrites(generations, health, new RewritePolicy(replica, allowance), dates, oldRecords, journal);
        this.timer = new BatchTimer(loop, this::writeIfDue);
        this.lastAppendMillis = loop.now();
        this.changeCursor = attachCursor();
    }

    private JournalCursor attachCursor() {
        knownOverwrites = journal.overwrites();
        JournalCursor cursor = core.attachJournal(topic);
        cursor.setDemandListener(() -> loop.storageSteps().submit(this::writeIfDue));
        return cursor;
    }

    public void setAppendTimer(@Nullable Timer timer) {
        appendTimer = timer;
    }

    /** Continues the generation from which the topic was restored, so that only later changes are written. */
    public void continueRestoredGeneration(JournalContent restored) {
        assert loop.isWithin();
        generations.continueIn(restored.generation(), restored.bytes());
        keepRecordsUnless(restored.isWhole());
        changeCursor.markAllStored();
        writtenFingerprint = replica.fingerprint();
    }

    /**
     * Follows the writer of an earlier opening in this run of the node. When that is done, this one writes the whole
     * topic.
     */
    public void startAfter(ClosedWriter previous, @Nullable JournalContent restored) {
        assert loop.isWithin();
        generations.startAfter(previous.generation(), previous.bytes());
        keepRecordsUnless(previous.mayDelete() && (restored == null || restored.isWhole()));
        phase = Phase.AWAITING_PREVIOUS_WRITER;
        previousWriterDone = previous.stored().onErrorComplete();
        previousWriterDone.subscribe(null, null, () -> loop.run(() -> resume(() -> {})));
    }

    private void keepRecordsUnless(boolean areAllRead) {
        if (!areAllRead) {
            health.begin(Fault.NOT_READ, new StorageException("not all records could be read"));
        }
    }

    /** Ends a phase of waiting and takes the next step, unless this writer has finished meanwhile. */
    private void resume(Runnable nextStep) {
        if (phase != Phase.FINISHED) {
            phase = Phase.IDLE;
            pendingAppend = Mono.empty();
            nextStep.run();
        }
    }

    /** Passes updates of the topic to the cursor. Nothing is written before the next {@link #writeIfDue}. */
    public void onUpdates(List<Update> updates) {
        assert loop.isWithin();
        changeCursor.recordRemovals(updates);
    }

    /** Completes the signal when all writes so far are stored. Fails it if the storage fails, or is failing already. */
    public void awaitStored(OneTimeSignal stored) {
        assert loop.isWithin();
        Throwable failure = health.causeOf(Fault.NOT_STORED);
        if (failure == null) {
            waiters.add(stored);
            writeIfDue();
        } else {
            stored.fail(health.notStoredError(failure));
        }
    }

    /**
     * Throws while the storage fails or is full. A write that was applied and failed would count again at its retry.
     */
    public void requireWorking() {
        assert loop.isWithin();
        health.setFull(!journal.hasRoom(topic, rewrites.copyBytes()));
        health.requireRoomForValues();
    }

    /**
     * Updates the backpressure, and writes or schedules the next piece if there is anything to write. Called after the
     * turns of the loop that may have changed the topic, and after each stored piece.
     */
    public void writeIfDue() {
        assert loop.isWithin();
        if (phase == Phase.FINISHED) {
            return;
        }
        if (!health.has(Fault.NOT_STORED) && isHeldUpByStorage()) {
            fail(WatchedJournal.hangError(), "until the storage answers");
        }
        if (phase == Phase.IDLE && isOverwritten()) {
            startOver(WatchedJournal.overwriteError());
            return;
        }
        health.setFull(!journal.hasRoom(topic, rewrites.copyBytes()));
        if (health.has(Fault.FULL)) {
            rewrites.measure(loop.now()); // Refused writes append nothing that would begin a rewrite.
        }
        totalBytes = generations.bytes();
        backpressure.set(needsBackpressure());
        if (phase == Phase.IDLE && !replica.slices().isRunning() && hasPendingWork() && timer.request(urgency())) {
            writeChanges();
        }
    }

    private boolean isOverwritten() {
        return journal.overwrites() != knownOverwrites;
    }

    private Urgency urgency() {
        if ((waiters.isNextBatchAwaited() || changeCursor.isDemanded()) && !health.has(Fault.NOT_STORED)) {
            return Urgency.AWAITED;
        }
        return fsync.isEachWrite() && isBatchEnded && !generations.isCopying() ? Urgency.GATHERED : Urgency.AFTER_PAUSE;
    }

    /** A storage may serve appends while another of its calls hangs, so the wait of this writer counts too. */
    private boolean isHeldUpByStorage() {
        return (phase == Phase.APPENDING || phase == Phase.AWAITING_PREVIOUS_WRITER)
                && loop.now() - lastAppendMillis >= WatchedJournal.HANG.toMillis()
                && journal.isHung();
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
        boolean mayDelayWrites = !health.has(Fault.NOT_STORED) && !fsync.isEachWrite();
        return mayDelayWrites && (isLagging || rewrites.isOutrun());
    }

    /** Completes when writes need not be slowed down; usually at once. Safe from any thread. */
    public Mono<Void> whenKeepingUp() {
        return backpressure.whenReleased(loop.delivery());
    }

    /** Returns whether a batch is needed, if only an empty one. */
    private boolean hasPendingWork() {
        return generations.isCopying()
                || health.has(Fault.NOT_STORED)
                || rewrites.isDue(loop.now())
                || waiters.isNextBatchAwaited()
                || changeCursor.isDemanded()
                || changeCursor.hasPendingRemovals()
                || changeCursor.lacksUnprovenRanges()
                || !replica.fingerprint().equals(writtenFingerprint);
    }

    /** Appends the next piece of changes. A piece that can be skipped is treated as stored at once. */
    private void writeChanges() {
        timer.pauseFor(fsync.interval().toMillis());
        Fingerprint fingerprint = replica.fingerprint();
        State piece = changeCursor.next(loop.now());
        writtenFingerprint = piece.last() ? fingerprint : null;
        if (piece.last()) {
            waiters.onLastPieceCreated();
        }
        boolean isSkipped = canSkip(piece) && !rewrites.isDue(loop.now()); // A rewrite begins only after a record.
        isBatchEnded = piece.last();
        if (isSkipped) {
            onChangesStored(piece);
        } else {
            append(generations.changes(), piece, () -> onChangesStored(piece));
        }
    }

    /**
     * Returns whether a piece is empty and no batch is open. An empty piece that ends an open batch must be written,
     * since the storage guarantees the earlier pieces only together with the last one.
     */
    private boolean canSkip(State piece) {
        return isBatchEnded && piece.delta().isEmpty() && piece.beyondGaps().isEmpty() && piece.unproven() == null;
    }

    /** Appends a piece, and then runs {@code onStored} within the loop, unless this writer has finished. */
    private void append(Generation generation, State piece, Runnable onStored) {
        phase = Phase.APPENDING;
        lastAppendMillis = loop.now();
        long startNanos = System.nanoTime();
        boolean forceToDisk =
                (fsync.isEachWrite() && generation.equals(generations.changes())) || (fsync.forced() && piece.last());
        Mono<Integer> stored = store(generation, piece, forceToDisk).cache();
        pendingAppend = stored;
        stored.doOnNext(size -> recordAppendTime(System.nanoTime() - startNanos))
                .subscribe(
                        size -> loop.storageSteps().submit(() -> {
                            generation.onStored(size, piece.last());
                            resume(isOverwritten() ? this::writeIfDue : onStored);
                        }),
                        error -> loop.background().submit(() -> resume(() -> onNotStored(generation, error))));
    }

    private void recordAppendTime(long nanos) {
        Timer timer = appendTimer;
        if (timer != null) {
            timer.record(nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Appends a piece, and emits the bytes that it takes. */
    private Mono<Integer> store(Generation generation, State piece, boolean forceToDisk) {
        boolean isCopy = generations.isCopy(generation);
        // The room that is kept for a copy does not include the keys of deletes.
        boolean omitsKeys = (isCopy || health.has(Fault.FULL)) && replica.kind() == TopicKind.VALUES;
        State stored = omitsKeys ? piece.withoutDeletedKeys() : piece;
        return journal.append(new Storage.JournalRecord(generation.number, dates.next(), stored, isCopy), forceToDisk);
    }

    /** Completes the callers that waited for a piece of changes, and continues with the next piece. */
    private void onChangesStored(State piece) {
        if (piece.last() || generations.changes().hasWholeBatch()) {
            changeCursor.onPieceStored();
        }
        List<OneTimeSignal> satisfied = waiters.removeCurrent();
        if (piece.last()) {
            timer.onBatchStored();
            health.end(Fault.NOT_STORED);
            changeCursor.setWorking(true);
            rewrites.onBatchStored();
            health.report();
        } else {
            timer.endPause();
        }
        advanceRewrite();
        satisfied.forEach(OneTimeSignal::complete);
        if (fsync.isEachWrite()) {
            // With this setting, the node confirms a write to a peer only when the write is on the disk.
            loop.perform(core.journalAdvanced(loop.now()));
        }
        writeIfDue();
    }

    /**
     * Begins a rewrite if the journal is too large, and appends the next piece of a rewrite in progress. Called after
     * each piece of changes, so that the two kinds alternate.
     */
    private void advanceRewrite() {
        rewrites.measure(loop.now());
        // The storage may delete a generation in which no batch has ended, so the changes leave none behind.
        if (rewrites.isDue(loop.now()) && (isBatchEnded || generations.changes().hasWholeBatch())) {
            rewrites.begin(changeCursor.newCursorFromStart());
        }
        appendCopy(rewrites.piecesPerTurn());
    }

    private void appendCopy(int pieces) {
        if (generations.copy() instanceof Copy.Rewriting rewriting
                && pieces > 0
                && !replica.slices().isRunning()) {
            State piece = rewriting.cursor().next(loop.now());
            append(rewriting.generation(), piece, () -> {
                timer.endPause();
                if (piece.last()) {
                    generations.onRewritten(rewriting.generation());
                }
                appendCopy(pieces - 1);
                writeIfDue();
            });
        }
    }

    /** If all changes are on the disk, a failed copy has lost nothing, and deletes can still be stored. */
    private void onNotStored(Generation generation, Throwable cause) {
        if (generation.equals(generations.changes()) || !fsync.isEachWrite() || !isBatchEnded) {
            startOver(cause);
            return;
        }
        rewrites.onFailed(cause, loop.now());
        writeIfDue();
    }

    /** Handles a failed append: after a pause, a new cursor writes all entries again. */
    private void startOver(Throwable cause) {
        generations.startOver();
        writtenFingerprint = null;
        changeCursor = attachCursor();
        timer.pauseFor(RETRY_MILLIS);
        fail(cause, "until an attempt in " + RETRY_MILLIS + " ms succeeds");
        writeIfDue();
    }

    private void fail(Throwable cause, String outlook) {
        changeCursor.setWorking(false);
        health.onNotStored(cause, outlook);
        StorageException error = health.notStoredError(cause);
        waiters.removeAll().forEach(waiter -> waiter.fail(error));
    }

    /** Returns for how long the journal has lacked a change; 0 if it lacks none. Safe from any thread. */
    public long lagMillis() {
        return timer.lagMillis();
    }

    /** Returns the size of all generations of the topic in the journal. Safe from any thread. */
    public long bytes() {
        return totalBytes;
    }

    /**
     * Stores the remaining changes without waiting for the interval, and then completes the waiting callers. Called
     * when the topic accepts no more writes. A rewrite in progress is abandoned, and the older generations remain.
     */
    public ClosedWriter finish() {
        assert loop.isWithin();
        phase = Phase.FINISHED;
        rewrites.close();
        backpressure.set(false);
        health.close();
        if (isOverwritten()) {
            knownOverwrites = journal.overwrites();
            generations.startOver();
            changeCursor = changeCursor.newCursorFromStart();
        }
        List<OneTimeSignal> remaining = waiters.removeAll();
        boolean isWhole = !replica.slices().isRunning();
        Generation replacing =
                health.mayDelete() && generations.hasOlder() && isWhole ? generations.completedByBatch() : null;
        Sinks.Empty<Void> stored = Sinks.empty();
        previousWriterDone
                .then(pendingAppend)
                .thenMany(appendRemainingPiece().repeat().takeWhile(hasMore -> hasMore))
                .then(Mono.defer(() -> isOverwritten() ? Mono.error(WatchedJournal.overwriteError()) : Mono.empty()))
                .then(
                        replacing == null
                                ? Mono.empty()
                                : journal.forget(topic, replacing.number).onErrorComplete())
                .onErrorMap(health::notStoredError)
                .subscribe(
                        null,
                        error -> {
                            remaining.forEach(waiter -> waiter.fail(error));
                            stored.tryEmitError(error).orThrow();
                        },
                        () -> {
                            remaining.forEach(OneTimeSignal::complete);
                            stored.tryEmitEmpty().orThrow();
                        });
        return new ClosedWriter(generations.changes().number, generations.bytes(), health.mayDelete(), stored.asMono());
    }

    /** Appends one piece of changes and forces it to the disk, and emits whether more pieces follow. */
    private Mono<Boolean> appendRemainingPiece() {
        return Mono.<State>create(sink -> loop.storageSteps().run(() -> sink.success(changeCursor.next(loop.now()))))
                .flatMap(piece -> {
                    boolean isSkipped = canSkip(piece);
                    isBatchEnded = piece.last();
                    return isSkipped
                            ? Mono.just(false)
                            : store(generations.changes(), piece, /* forceToDisk= */ true)
                                    .thenReturn(!piece.last());
                });
    }
}
