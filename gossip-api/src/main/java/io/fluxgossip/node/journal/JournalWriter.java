package io.fluxgossip.node.journal;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.storage.Storage;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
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
 * begins in each {@link Fsync#interval}. With {@link Fsync#eachWrite} a batch begins at once if a caller or a
 * confirmation waits for it, and otherwise at the next full second, so that all topics share one sync.
 *
 * <p><b>Generations.</b> Superseded entries make the journal grow, until the {@link RewritePolicy} calls for a
 * <i>rewrite</i>. A second cursor then copies all entries under the next <i>generation</i> number, alternating with
 * pieces of changes, which get the number after that. So no caller relies on an unfinished copy, and the storage may
 * delete it. A key that is written meanwhile can escape the copy, so the older generations are deleted only after the
 * next batch of changes.
 *
 * <p><b>Failures.</b> After a failed append it is unknown what was stored. The waiting callers fail, new writes
 * are refused unless they make room, and after 5 s all entries are written as a new generation. A failed rewrite or
 * deletion is repeated. A storage that hangs counts as failing until it answers.
 */
public final class JournalWriter {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Pause after a failure of the storage. */
    static final long RETRY_MILLIS = 5_000;

    /** Number of intervals a journal may lag before writes are slowed down. */
    private static final int MAX_LAG_INTERVALS = 2;

    /** Time between two batches of writes for which no caller waits, if callers wait for theirs. */
    private static final long UNAWAITED_MILLIS = 1_000;

    private enum Phase {
        /** The writer of an earlier opening of the topic is not done. The records of the two must not mix. */
        AWAITING_PREVIOUS_WRITER,
        IDLE,

        /** The storage is working on a piece. The next one is created only after that. */
        APPENDING,
        /** The topic or the node is closed. */
        FINISHED
    }

    /** The records with one number. */
    private static final class Generation {
        final long number;
        long bytes;

        /** Whether a batch has ended in it. Until then the storage may delete it after a failure. */
        boolean hasWholeBatch;

        Generation(long number) {
            this.number = number;
        }
    }

    /** The progress of a copy of all entries, which replaces the older generations when it is complete. */
    private sealed interface Copy {

        /** The stored generations contain the whole topic, and only changes are added. */
        record None() implements Copy {}

        /** The cursor of changes is new, after an opening or a failure, so its first batch is the copy. */
        record InFirstBatch() implements Copy {}

        /** A second cursor copies the entries into the generation before that of the changes. */
        record Rewriting(Generation generation, JournalCursor cursor) implements Copy {}

        /** That cursor has ended. The next batch of changes adds the keys that have escaped it. */
        record Rewritten(Generation generation) implements Copy {}
    }

    private final Loop loop;
    private final GossipCore core;
    private final WatchedJournal journal;
    private final String topic;
    private final Replica replica;
    private final Fsync fsync;
    private final Consumer<Boolean> storageHealthListener;
    private final RewritePolicy policy;
    private final RecordDates dates;

    /**
     * Completes when the journal keeps up again; null while it does. Until then writes are applied, but their results
     * wait, which slows down a caller that waits for each result.
     */
    private volatile @Nullable OneTimeSignal backpressure;

    private Phase phase = Phase.IDLE;

    /** Records how long the storage takes for each piece; null without a meter registry. */
    private volatile @Nullable Timer appendTimer;

    /** Creates the pieces with the changes that the journal lacks. */
    private JournalCursor changeCursor;

    /** The generation that receives the changes. */
    private Generation changes = new Generation(0);

    private Copy copy = new Copy.InFirstBatch();

    /** The size of the generations other than those of the changes and of a rewrite. */
    private long otherBytes;

    /** False if the journal could not be read completely, so that it may hold entries that the replica lacks. */
    private boolean mayDelete = true;

    /** The generation before which a deletion has failed; null unless it waits to be repeated. */
    private @Nullable Generation undeletedBefore;

    private long lastAppendMillis;

    /** The size of all generations at the last check, for meters on other threads. */
    private volatile long totalBytes;

    /** Whether the last piece of changes ended its batch. */
    private boolean isBatchEnded = true;

    /** Completes when the piece that is being appended is stored; empty if there is none. */
    private Mono<?> pendingAppend = Mono.empty();

    /** Completes when the writer of an earlier opening of the topic is done. The records of the two must not mix. */
    private Mono<Void> previousWriterDone = Mono.empty();

    /** The earliest time for the next piece of changes; 0 if it may be written at once. */
    private long nextWriteMillis;

    /** The time for which a timer is set; 0 if none is. */
    private long timerMillis;

    /**
     * The fingerprint that the replica had at the end of the last batch. If the replica has another one, the journal
     * lacks changes. Null before the first batch, in the middle of a batch, and after a failure.
     */
    private @Nullable Fingerprint writtenFingerprint;

    /** Time at which the journal was found to lack something; 0 again when a batch has been stored. */
    private volatile long behindSinceMillis;

    /** The failure of the storage, until the next batch is stored; null otherwise. */
    private @Nullable Throwable failure;

    /** The failure of the last rewrite, until a copy is stored; null otherwise. */
    private @Nullable Throwable copyFailure;

    /** The time at which a failed rewrite is repeated. */
    private long nextCopyMillis;

    /** What the listener has last received. */
    private boolean wasHealthy = true;

    /** The last answer of {@link Storage.Journal#hasRoom}. */
    private boolean hasRoom = true;

    /** The callers whose writes are stored when the piece that is being appended is stored. */
    private List<OneTimeSignal> currentBatchWaiters = List.of();

    /** The callers whose writes are not known to be in a piece yet. They wait for the next piece that ends a batch. */
    private List<OneTimeSignal> nextBatchWaiters = new ArrayList<>();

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
        this.policy = new RewritePolicy(replica, allowance);
        this.dates = new RecordDates(loop, core);

        this.lastAppendMillis = loop.now();
        this.storageHealthListener = storageHealthListener;
        this.changeCursor = attachCursor();
    }

    private JournalCursor attachCursor() {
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
        changes = new Generation(restored.generation());
        changes.bytes = restored.bytes();

        copy = new Copy.None();
        mayDelete = restored.isWhole();

        changeCursor.markAllStored();
        writtenFingerprint = replica.fingerprint();
    }

    /**
     * Follows the writer of an earlier opening in this run of the node. When that is done, this one writes the whole
     * topic.
     */
    public void startAfter(FinalState previous, @Nullable JournalContent restored) {
        assert loop.isWithin();
        changes = new Generation(previous.generation + 1);
        copy = new Copy.InFirstBatch();
        otherBytes = previous.bytes;
        mayDelete = previous.mayDelete && (restored == null || restored.isWhole());
        phase = Phase.AWAITING_PREVIOUS_WRITER;
        previousWriterDone = previous.stored.onErrorComplete();
        previousWriterDone.subscribe(null, null, () -> loop.run(() -> resume(() -> {})));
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
        if (failure == null) {
            nextBatchWaiters.add(stored);
            writeIfDue();
        } else {
            stored.fail(notStoredError(failure));
        }
    }

    /**
     * Throws while the storage fails or is full. A write that was applied and failed would count again at its retry.
     */
    public void requireWorking() {
        assert loop.isWithin();
        Throwable cause = failure == null ? copyFailure : failure;
        if (cause != null || !checkRoom()) {
            String problem = cause == null ? "no space is left on the disk" : StorageException.reasonOf(cause);
            throw new StorageException(
                    "nothing was written, since topic '" + topic + "' cannot be stored on this node: " + problem);
        }
    }

    private boolean checkRoom() {
        boolean hadRoom = hasRoom;
        hasRoom = journal.hasRoom();
        if (hasRoom != hadRoom) {
            if (hadRoom) {
                LOG.warn("{}: the disk is full, so topic '{}' accepts only deletes", loop.id(), topic);
            }
            reportHealth();
        }
        return hasRoom;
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
        if (failure == null && isHeldUpByStorage()) {
            fail(WatchedJournal.hangError(), "until the storage answers");
        }
        if (!checkRoom()) {
            measureExcess(); // Refused writes append nothing that would begin a rewrite.
        }
        totalBytes = journalBytes();
        setBackpressure(needsBackpressure());
        if (phase != Phase.IDLE || replica.slices().isRunning() || !hasPendingWork()) {
            return;
        }
        long now = loop.now();
        if (behindSinceMillis == 0) {
            behindSinceMillis = now;
        }
        long dueMillis = dueMillis();
        if (dueMillis <= now) {
            writeChanges();
        } else if (timerMillis == 0 || dueMillis < timerMillis) {
            timerMillis = dueMillis;
            loop.schedule(() -> loop.storageSteps().submit(this::onTimer), dueMillis - now);
        }
    }

    private void onTimer() {
        timerMillis = 0;
        writeIfDue();
    }

    private long dueMillis() {
        boolean isAwaited = !nextBatchWaiters.isEmpty() || changeCursor.isDemanded();
        if (isAwaited && failure == null) {
            return 0;
        }
        boolean mayGather = fsync.isEachWrite() && isBatchEnded && copy instanceof Copy.None;
        return mayGather
                ? Math.max(nextWriteMillis, (behindSinceMillis / UNAWAITED_MILLIS + 1) * UNAWAITED_MILLIS)
                : nextWriteMillis;
    }

    /** A storage may serve appends while another of its calls hangs, so the wait of this writer counts too. */
    private boolean isHeldUpByStorage() {
        return (phase == Phase.APPENDING || phase == Phase.AWAITING_PREVIOUS_WRITER)
                && loop.now() - lastAppendMillis >= WatchedJournal.HANG.toMillis()
                && journal.isHung();
    }

    private long journalBytes() {
        Generation rewrite = generationOfRewrite();
        return otherBytes + changes.bytes + (rewrite == null ? 0 : rewrite.bytes);
    }

    private @Nullable Generation generationOfRewrite() {
        if (copy instanceof Copy.Rewriting rewriting) {
            return rewriting.generation;
        }
        return copy instanceof Copy.Rewritten rewritten ? rewritten.generation : null;
    }

    /** Returns the generation of the copy that the end of the current batch completes; null if there is none. */
    private @Nullable Generation copyCompletedByBatch() {
        if (copy instanceof Copy.Rewritten rewritten) {
            return rewritten.generation;
        }
        return copy instanceof Copy.InFirstBatch ? changes : null;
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
        Generation rewrite = generationOfRewrite();
        boolean isRewriteTooSlow = rewrite != null && policy.isOutrunBy(rewrite.bytes + changes.bytes);
        boolean mayDelayWrites = failure == null && !fsync.isEachWrite();
        return mayDelayWrites && (isLagging || isRewriteTooSlow);
    }

    /** Completes when writes need not be slowed down; usually at once. Safe from any thread. */
    public Mono<Void> whenKeepingUp() {
        OneTimeSignal signal = backpressure;
        return signal == null ? Mono.empty() : signal.asMono().publishOn(loop.delivery());
    }

    private void setBackpressure(boolean isNeeded) {
        OneTimeSignal signal = backpressure;
        if (isNeeded && signal == null) {
            backpressure = new OneTimeSignal();
        } else if (!isNeeded && signal != null) {
            backpressure = null;
            signal.complete();
        }
    }

    /** Returns whether a batch is needed, if only an empty one. */
    private boolean hasPendingWork() {
        return !(copy instanceof Copy.None)
                || failure != null
                || isRewriteDue()
                || !nextBatchWaiters.isEmpty()
                || changeCursor.isDemanded()
                || changeCursor.hasPendingRemovals()
                || changeCursor.lacksUnprovenRanges()
                || !replica.fingerprint().equals(writtenFingerprint);
    }

    private boolean isRewriteDue() {
        return copyFailure == null
                ? policy.isDue(loop.now()) || (copy instanceof Copy.None && dates.areTooEarly())
                : copy instanceof Copy.None && loop.now() >= nextCopyMillis;
    }

    /** Appends the next piece of changes. A piece that can be skipped is treated as stored at once. */
    private void writeChanges() {
        nextWriteMillis = loop.now() + fsync.interval().toMillis();
        Fingerprint fingerprint = replica.fingerprint();
        State piece = changeCursor.next(loop.now());
        writtenFingerprint = piece.last() ? fingerprint : null;
        if (piece.last()) {
            currentBatchWaiters = nextBatchWaiters;
            nextBatchWaiters = new ArrayList<>();
        }
        boolean isSkipped = canSkip(piece) && !isRewriteDue(); // A rewrite begins only after a record.
        isBatchEnded = piece.last();
        if (isSkipped) {
            onChangesStored(piece);
        } else {
            append(changes, piece, () -> onChangesStored(piece));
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
        boolean forceToDisk = (fsync.isEachWrite() && generation.equals(changes)) || (fsync.forced() && piece.last());
        Mono<Integer> stored = store(generation, piece, forceToDisk).cache();
        pendingAppend = stored;
        stored.doOnNext(size -> recordAppendTime(System.nanoTime() - startNanos))
                .subscribe(
                        size -> loop.storageSteps().submit(() -> {
                            generation.bytes += size;
                            generation.hasWholeBatch |= piece.last();
                            resume(onStored);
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
        return journal.append(new Storage.JournalRecord(generation.number, dates.next(), piece), forceToDisk);
    }

    /** Completes the callers that waited for a piece of changes, and continues with the next piece. */
    private void onChangesStored(State piece) {
        if (piece.last() || changes.hasWholeBatch) {
            changeCursor.onPieceStored();
        }
        List<OneTimeSignal> satisfied = currentBatchWaiters;
        currentBatchWaiters = List.of();
        if (piece.last()) {
            behindSinceMillis = 0;
            failure = null;
            changeCursor.setWorking(true);
            reportHealth();
            Generation complete = copyCompletedByBatch();
            if (complete != null) {
                replaceOlderGenerations(complete);
            }
        } else {
            nextWriteMillis = 0;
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
        measureExcess();
        // The storage may delete a generation in which no batch has ended, so the changes leave none behind.
        if (isRewriteDue() && (isBatchEnded || changes.hasWholeBatch)) {
            policy.returnLoan();
            dates.onRewriteBegun();
            otherBytes = journalBytes();
            copy = new Copy.Rewriting(new Generation(changes.number + 1), changeCursor.newCursorFromStart());
            changes = new Generation(changes.number + 2);
        }
        if (copy instanceof Copy.Rewriting rewriting && !replica.slices().isRunning()) {
            State piece = rewriting.cursor.next(loop.now());
            append(rewriting.generation, piece, () -> {
                nextWriteMillis = 0;
                if (piece.last()) {
                    copy = new Copy.Rewritten(rewriting.generation);
                }
                writeIfDue();
            });
        }
    }

    private void measureExcess() {
        if (copy instanceof Copy.None && mayDelete && undeletedBefore == null) {
            // With another setting, a rewrite that does not fit would keep deletes from being stored too.
            policy.onAppended(journalBytes(), /* needsRoom= */ !hasRoom && fsync.isEachWrite(), loop.now());
        } else {
            policy.returnLoan();
        }
    }

    /** Deletes the generations before a copy, which together with the later ones contains the whole topic. */
    private void replaceOlderGenerations(Generation complete) {
        policy.onCopyStored(complete.bytes, complete.equals(changes) ? 0 : changes.bytes);
        copy = new Copy.None();
        copyFailure = null;
        if (mayDelete) {
            otherBytes = complete.equals(changes) ? 0 : complete.bytes;
            deleteBefore(complete);
        }
    }

    private void deleteBefore(Generation complete) {
        journal.forget(topic, complete.number)
                .subscribe(
                        null,
                        error -> loop.background().submit(() -> onNotDeleted(complete, error)),
                        () -> loop.background().submit(() -> onDeleted(complete)));
    }

    private void onDeleted(Generation complete) {
        if (undeletedBefore != null && undeletedBefore.number <= complete.number) {
            undeletedBefore = null;
            reportHealth();
        }
    }

    private void onNotDeleted(Generation complete, Throwable cause) {
        LOG.warn(
                "{}: old records of topic '{}' cannot be deleted; retrying in {} ms: {}",
                loop.id(),
                topic,
                RETRY_MILLIS,
                StorageException.reasonOf(cause));
        undeletedBefore = complete;
        reportHealth();
        loop.schedule(
                () -> loop.background().submit(() -> {
                    if (phase != Phase.FINISHED && complete.equals(undeletedBefore)) {
                        deleteBefore(complete);
                    }
                }),
                RETRY_MILLIS);
    }

    private void reportHealth() {
        boolean isHealthy = failure == null && copyFailure == null && hasRoom && undeletedBefore == null && mayDelete;
        if (phase != Phase.FINISHED) {
            storageHealthListener.accept(isHealthy);
        }
        if (isHealthy != wasHealthy) {
            wasHealthy = isHealthy;
            loop.requestStatusCheck();
        }
    }

    /** If all changes are on the disk, a failed copy has lost nothing, and deletes can still be stored. */
    private void onNotStored(Generation generation, Throwable cause) {
        if (generation.equals(changes) || !fsync.isEachWrite() || !isBatchEnded) {
            startOver(cause);
            return;
        }
        copy = new Copy.None();
        copyFailure = cause;
        nextCopyMillis = loop.now() + RETRY_MILLIS;
        LOG.warn(
                "{}: a new copy of topic '{}' cannot be stored, so it accepts only deletes until an attempt in {} ms succeeds: {}",
                loop.id(),
                topic,
                RETRY_MILLIS,
                StorageException.reasonOf(cause));
        reportHealth();
        writeIfDue();
    }

    /** Handles a failed append: after a pause, a new cursor writes all entries again. */
    private void startOver(Throwable cause) {
        otherBytes = journalBytes();
        changes = new Generation(changes.number + 1);
        copy = new Copy.InFirstBatch();
        writtenFingerprint = null;
        changeCursor = attachCursor();
        nextWriteMillis = loop.now() + RETRY_MILLIS;
        fail(cause, "until an attempt in " + RETRY_MILLIS + " ms succeeds");
        writeIfDue();
    }

    private void fail(Throwable cause, String outlook) {
        LOG.warn(
                "{}: topic '{}' cannot be stored, and accepts only deletes {}: {}",
                loop.id(),
                topic,
                outlook,
                StorageException.reasonOf(cause));
        StorageException error = notStoredError(cause);
        failure = cause;
        changeCursor.setWorking(false);
        reportHealth();
        removeAllWaiters().forEach(waiter -> waiter.fail(error));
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
     * @param mayDelete false if the journal may hold entries that the replica lacks
     * @param stored completes when the last changes are stored, and fails if they cannot be
     */
    public record FinalState(long generation, long bytes, boolean mayDelete, Mono<Void> stored) {}

    /**
     * Stores the remaining changes without waiting for the interval, and then completes the waiting callers. Called
     * when the topic accepts no more writes. A rewrite in progress is abandoned, and the older generations remain.
     */
    public FinalState finish() {
        assert loop.isWithin();
        phase = Phase.FINISHED;
        policy.returnLoan();
        setBackpressure(false);
        List<OneTimeSignal> waiters = removeAllWaiters();
        boolean isWhole = !replica.slices().isRunning();
        Generation replacing = mayDelete && otherBytes > 0 && isWhole ? copyCompletedByBatch() : null;
        Sinks.Empty<Void> stored = Sinks.empty();
        previousWriterDone
                .then(pendingAppend)
                .thenMany(appendRemainingPiece().repeat().takeWhile(hasMore -> hasMore))
                .then(
                        replacing == null
                                ? Mono.empty()
                                : journal.forget(topic, replacing.number).onErrorComplete())
                .onErrorMap(this::notStoredError)
                .subscribe(
                        null,
                        error -> {
                            waiters.forEach(waiter -> waiter.fail(error));
                            stored.tryEmitError(error).orThrow();
                        },
                        () -> {
                            waiters.forEach(OneTimeSignal::complete);
                            stored.tryEmitEmpty().orThrow();
                        });
        return new FinalState(changes.number, journalBytes(), mayDelete, stored.asMono());
    }

    /** Appends one piece of changes and forces it to the disk, and emits whether more pieces follow. */
    private Mono<Boolean> appendRemainingPiece() {
        return Mono.<State>create(sink -> loop.storageSteps().run(() -> sink.success(changeCursor.next(loop.now()))))
                .flatMap(piece -> {
                    boolean isSkipped = canSkip(piece);
                    isBatchEnded = piece.last();
                    return isSkipped
                            ? Mono.just(false)
                            : store(changes, piece, /* forceToDisk= */ true).thenReturn(!piece.last());
                });
    }

    private List<OneTimeSignal> removeAllWaiters() {
        List<OneTimeSignal> all = new ArrayList<>(currentBatchWaiters);
        all.addAll(nextBatchWaiters);
        currentBatchWaiters = List.of();
        nextBatchWaiters = new ArrayList<>();
        return all;
    }
}
