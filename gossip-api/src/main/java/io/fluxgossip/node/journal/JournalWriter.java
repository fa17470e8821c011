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
 * Writes the entries of a topic to its journal, one batch after the other. A slow disk delays only callers that wait
 * for it. Used within the loop.
 *
 * <p>A journal that is much larger than its content is written again as a new generation, and the older ones are then
 * deleted. The same happens after an error, since nobody knows what was stored.
 */
public final class JournalWriter {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final long RETRY_MILLIS = 5_000;
    /** Number of intervals a journal may lag before writes are slowed down. */
    private static final int MAX_LAG_INTERVALS = 2;

    /** A journal is written again when it is this many times as large as its content. */
    private static final int REWRITE_RATIO = 2;

    /** Ratio at which changes wait until a journal has been written again. */
    private static final int MAX_REWRITE_RATIO = 4;

    /** Size up to which a journal is never written again. */
    private static final long MIN_REWRITTEN_BYTES = 1 << 20;

    private final Loop loop;
    private final GossipCore core;
    private final Storage.Journal journal;
    private final String topic;
    private final Replica replica;
    private final Fsync fsync;
    private final Consumer<Boolean> works;
    private final JournalGate gate;

    /** How long each piece takes; null if nobody wants to know. */
    private volatile @Nullable Timer pieces;

    private JournalCursor changes;

    /** Tells all once more; null if nothing is. */
    private @Nullable JournalCursor whole;

    private long generation;

    /** Whether the present generation holds all. */
    private boolean complete;

    /** The size of the present generation, and of those before it. */
    private long bytes;

    private long olderBytes;

    /** The size of all generations, for meters. */
    private volatile long allBytes;

    private boolean busy;

    /** Whether the changes that were written last end a batch. */
    private boolean batchEnded = true;

    private boolean armed;

    /** Whether the topic is closed, or the node. */
    private boolean ended;

    /** The last append, which may still be under way. */
    private Mono<?> appending = Mono.empty();

    /** Completes when the writer of an earlier opening of the topic has ended: records of two must not mix. */
    private Mono<Void> turn = Mono.empty();

    private boolean hasTurn = true;

    private long notBeforeMillis;

    /** The state of the replica when the journal was complete; null if the journal lacks something. */
    private @Nullable Fingerprint told;

    /** Since when it lacks something. */
    private volatile long behindSinceMillis;

    /** Why the journal takes nothing; null if it does. */
    private @Nullable StorageException failure;

    /** Those who wait for the piece that is under way, and for the one behind it. */
    private List<MonoSink<Void>> served = List.of();

    private List<MonoSink<Void>> waiting = new ArrayList<>();

    /**
     * The writer of a topic that has just been opened, and that the journal does not contain.
     *
     * @param works receives whether the journal can be written
     */
    public JournalWriter(
            Loop loop, GossipCore core, Storage.Journal journal, String topic, Fsync fsync, Consumer<Boolean> works) {
        this.loop = loop;
        this.core = core;
        this.journal = journal;
        this.topic = topic;
        this.replica = core.replica(topic);
        this.fsync = fsync;
        this.works = works;
        this.gate = new JournalGate(loop);
        this.changes = core.keep(topic);
    }

    public void measureBy(@Nullable Timer timer) {
        pieces = timer;
    }

    /** The topic was read from the journal, so there is nothing to write. */
    public void goOn(long lastGeneration, long readBytes) {
        generation = lastGeneration;
        bytes = readBytes;
        complete = true;
        changes.skipAll();
        told = replica.fingerprint();
    }

    /** The topic was open before, in this life: what the journal holds of it is replaced when it has taken the rest. */
    public void beginAfter(End before) {
        generation = before.generation + 1;
        olderBytes = before.bytes;
        hasTurn = false;
        turn = before.stored.onErrorComplete();
        turn.subscribe(null, null, () -> loop.run(() -> hasTurn = true));
    }

    public void changed(List<Update> updates) {
        changes.changed(updates);
    }

    /** Completes when all that was written so far is stored. */
    public void await(MonoSink<Void> sink) {
        if (failure == null) {
            waiting.add(sink);
            review();
        } else {
            sink.error(failure);
        }
    }

    /** At the end of an input. */
    public void review() {
        allBytes = olderBytes + bytes;
        gate.shut(isOverrun());
        if (busy || armed || ended || !hasTurn || !lacksSomething()) {
            return;
        }
        long now = loop.now();
        behindSinceMillis = behindSinceMillis == 0 ? now : behindSinceMillis;
        if (notBeforeMillis <= now) {
            tell();
        } else {
            armed = true;
            loop.later(
                    () -> loop.submit(() -> {
                        armed = false;
                        tell();
                    }),
                    notBeforeMillis - now);
        }
    }

    /** A cursor of the same replica at its beginning. */
    public JournalCursor cursor() {
        return changes.anew();
    }

    /** Returns whether writes arrive faster than the journal stores them, so that it would never be complete. */
    private boolean isOverrun() {
        boolean isLate = lagMillis() > MAX_LAG_INTERVALS * fsync.interval().toMillis();
        boolean isLarge = whole != null && isLarge(MAX_REWRITE_RATIO);
        return failure == null && !ended && !fsync.isEachWrite() && (isLate || isLarge);
    }

    private boolean isLarge(int times) {
        return bytes > times * replica.bytes() + MIN_REWRITTEN_BYTES;
    }

    /** From any thread: completes when it keeps up with what is written. */
    public Mono<Void> whenKeepingUp() {
        return gate.pass();
    }

    private boolean lacksSomething() {
        return whole != null
                || !waiting.isEmpty()
                || changes.hasGone()
                || !replica.fingerprint().equals(told);
    }

    private void tell() {
        if (busy || ended) {
            return;
        }
        notBeforeMillis = loop.now() + fsync.interval().toMillis();
        Fingerprint held = replica.fingerprint();
        State piece = changes.next(loop.now());
        told = piece.last() ? held : null;
        if (piece.last()) {
            served = waiting;
            waiting = new ArrayList<>();
        }
        boolean isNothing = isNothing(piece);
        batchEnded = piece.last();
        if (isNothing) {
            taken(piece, 0);
        } else {
            append(piece, size -> taken(piece, size));
        }
    }

    /** An empty piece is written as well if it ends a batch: the pieces before it do not count without it. */
    private boolean isNothing(State piece) {
        return batchEnded && piece.delta().isEmpty() && piece.beyondGaps().isEmpty();
    }

    private void append(State piece, Consumer<Integer> next) {
        busy = true;
        long begun = System.nanoTime();
        Mono<Integer> stored = journal.append(recordOf(piece), fsync.isEachWrite() || (fsync.forced() && piece.last()))
                .cache();
        appending = stored;
        stored.doOnNext(size -> measure(System.nanoTime() - begun))
                .subscribe(
                        size -> loop.submit(() -> {
                            busy = false;
                            if (!ended) {
                                appending = Mono.empty();
                                next.accept(size);
                            }
                        }),
                        refused -> loop.submit(() -> failed(refused)));
    }

    private void measure(long nanos) {
        Timer timer = pieces;
        if (timer != null) {
            timer.record(nanos, TimeUnit.NANOSECONDS);
        }
    }

    private Storage.JournalRecord recordOf(State piece) {
        return new Storage.JournalRecord(generation, loop.clockMillis(), piece);
    }

    private void taken(State piece, int size) {
        bytes += size;
        changes.taken();
        List<MonoSink<Void>> kept = served;
        served = List.of();
        kept.forEach(MonoSink::success);
        if (piece.last()) {
            behindSinceMillis = 0;
            failure = null;
            works.accept(true);
            if (!complete && whole == null) {
                completed();
            }
        } else {
            notBeforeMillis = 0;
        }
        if (fsync.isEachWrite() && size > 0) {
            loop.carryOut(core.kept(loop.now()));
        }
        tellWhole();
        review();
    }

    /** All once more, a piece after each piece of changes. */
    private void tellWhole() {
        if (whole == null && complete && isLarge(REWRITE_RATIO)) {
            whole = changes.anew();
            beginGeneration();
        }
        JournalCursor reader = whole;
        if (reader != null && !busy) {
            State piece = reader.next(loop.now());
            append(piece, size -> {
                bytes += size;
                notBeforeMillis = 0;
                if (piece.last()) {
                    whole = null;
                    completed();
                }
                review();
            });
        }
    }

    private void beginGeneration() {
        generation++;
        complete = false;
        olderBytes += bytes;
        bytes = 0;
    }

    /** The present generation holds all that is held: the ones before it are forgotten. */
    private void completed() {
        complete = true;
        olderBytes = 0;
        journal.forget(topic, generation).subscribe(null, refused -> loop.submit(() -> failed(refused)));
    }

    private void failed(Throwable cause) {
        if (ended) {
            return;
        }
        busy = false;
        appending = Mono.empty();
        works.accept(false);
        LOG.warn(
                "{}: topic '{}' cannot be stored and is kept in memory only; retrying in {} ms: {}",
                loop.id().name(),
                topic,
                RETRY_MILLIS,
                StorageException.reasonOf(cause));
        beginGeneration();
        whole = null;
        told = null;
        changes = core.keep(topic);
        notBeforeMillis = loop.now() + RETRY_MILLIS;
        StorageException refused = notStored(cause);
        failure = refused;
        takeWaiting().forEach(sink -> sink.error(refused));
        review();
    }

    private StorageException notStored(Throwable cause) {
        return new StorageException(
                "the write to topic '" + topic
                        + "' was applied and is sent to other nodes, but could not be stored on this node: "
                        + StorageException.reasonOf(cause),
                cause);
    }

    /** From any thread: how long the journal has lacked something that is held here. */
    public long lagMillis() {
        long since = behindSinceMillis;
        return since == 0 ? 0 : loop.now() - since;
    }

    /** From any thread. */
    public long bytes() {
        return allBytes;
    }

    /**
     * What remains of a writer whose topic is closed. It does not refer to the content of the topic.
     *
     * @param stored completes when all is stored, and fails if it cannot be
     */
    public record End(long generation, long bytes, Mono<Void> stored) {}

    /** The topic takes no more writes: stores the rest, and then answers the callers that wait for it. */
    public End finish() {
        ended = true;
        gate.shut(false);
        List<MonoSink<Void>> callers = takeWaiting();
        Sinks.Empty<Void> stored = Sinks.empty();
        turn.then(appending)
                .thenMany(appendRest().repeat().takeWhile(more -> more))
                .onErrorMap(this::notStored)
                .subscribe(
                        null,
                        refused -> {
                            callers.forEach(sink -> sink.error(refused));
                            stored.tryEmitError(refused).orThrow();
                        },
                        () -> {
                            callers.forEach(MonoSink::success);
                            stored.tryEmitEmpty().orThrow();
                        });
        return new End(generation, olderBytes + bytes, stored.asMono());
    }

    /** Appends one piece, and emits whether there are more. */
    private Mono<Boolean> appendRest() {
        return Mono.<State>create(sink -> loop.run(() -> sink.success(changes.next(loop.now()))))
                .flatMap(piece -> {
                    boolean isNothing = isNothing(piece);
                    batchEnded = piece.last();
                    return isNothing
                            ? Mono.just(false)
                            : journal.append(recordOf(piece), true).thenReturn(!piece.last());
                });
    }

    private List<MonoSink<Void>> takeWaiting() {
        List<MonoSink<Void>> all = new ArrayList<>(served);
        all.addAll(waiting);
        served = List.of();
        waiting = new ArrayList<>();
        return all;
    }
}
