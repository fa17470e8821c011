package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import io.fluxgossip.storage.Storage.Entry;
import io.fluxgossip.storage.Storage.Journal;
import io.fluxgossip.storage.Storage.JournalRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs the calls to a file in order on one thread. No call is interrupted, since Java would then close the file channel
 * that MVStore uses. The batches that have queued up during one sync, of all topics, share the next one.
 */
final class FileJournal implements Journal {

    /** Time after which the free space is measured again, since other programs may use the disk. */
    private static final long ROOM_VALID_NANOS = 100_000_000;

    private final JournalFile file;
    private final ExecutorService thread;
    private final AtomicBoolean isClosing;
    private final Optional<String> loss;

    /** Tasks of a plain executor are not interrupted when their subscribers cancel. */
    private final Scheduler calls;

    /** The appends that wait for the next commit. Belongs to the thread. */
    private final List<Unsaved> unsaved = new ArrayList<>();

    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private volatile long dataBytes = Long.MAX_VALUE;
    private volatile long maxDataBytes;
    private volatile long roomForACopy;
    private volatile long measuredNanos;

    private record Unsaved(String topic, boolean forced, int bytes, MonoSink<Integer> sink) {}

    /** Called on the thread of the journal. */
    FileJournal(JournalFile file, ExecutorService thread, AtomicBoolean isClosing) {
        this.file = file;
        this.thread = thread;
        this.isClosing = isClosing;
        this.loss = file.lossMark().describe();
        this.calls = Schedulers.fromExecutor(work -> thread.execute(work));
        measureRoom();
    }

    @Override
    public Flux<Entry> records() {
        return Flux.defer(() -> Flux.fromIterable(file.records())).subscribeOn(calls);
    }

    @Override
    public Flux<Entry> records(String topic) {
        return Flux.defer(() -> Flux.fromIterable(file.records(topic))).subscribeOn(calls);
    }

    @Override
    public Mono<Integer> append(JournalRecord next, boolean forced) {
        return Mono.<Integer>create(sink -> add(next, forced, sink)).subscribeOn(calls);
    }

    private void add(JournalRecord next, boolean forced, MonoSink<Integer> sink) {
        int bytes = file.add(next);
        if (!forced && !next.state().last()) {
            sink.success(bytes);
            return;
        }
        unsaved.add(new Unsaved(next.topic(), forced, bytes, sink));
        if (unsaved.size() == 1) {
            thread.execute(this::save); // Follows the calls that are queued already.
        }
    }

    private void save() {
        List<Unsaved> group = List.copyOf(unsaved);
        unsaved.clear();
        try {
            if (!group.isEmpty()) {
                file.save(group.stream().anyMatch(Unsaved::forced));
            }
        } catch (StorageException failure) {
            group.forEach(append -> file.abandon(append.topic));
            group.forEach(append -> append.sink.error(failure));
            return;
        }
        measureRoom();
        group.forEach(append -> append.sink.success(append.bytes));
    }

    @Override
    public boolean hasRoom(long dataBytes) {
        this.dataBytes = dataBytes;
        if (System.nanoTime() - measuredNanos > ROOM_VALID_NANOS && isMeasuring.compareAndSet(false, true)) {
            try {
                thread.execute(this::measureRoom);
            } catch (RejectedExecutionException closed) {
                // A closed journal keeps its last answer.
            }
        }
        return dataBytes <= maxDataBytes;
    }

    @Override
    public long roomForACopy() {
        return roomForACopy;
    }

    @Override
    public int overwrites() {
        return file.overwrites();
    }

    private void measureRoom() {
        try {
            maxDataBytes = file.maxDataBytes(dataBytes);
            roomForACopy = maxDataBytes == Long.MAX_VALUE ? Long.MAX_VALUE : file.roomForACopy();
        } catch (StorageException failure) {
            maxDataBytes = -1;
            roomForACopy = 0;
        }
        measuredNanos = System.nanoTime();
        isMeasuring.set(false);
    }

    @Override
    public Optional<String> loss() {
        return loss;
    }

    @Override
    public Mono<Void> markRefilled() {
        return Mono.<Void>fromRunnable(file.lossMark()::delete).subscribeOn(calls);
    }

    @Override
    public Mono<Void> forget(String topic, long olderThan) {
        return Mono.<Void>fromRunnable(() -> file.forget(topic, olderThan)).subscribeOn(calls);
    }

    @Override
    public Mono<Void> close() {
        return Mono.<Void>fromRunnable(this::end)
                .subscribeOn(calls)
                .doFirst(() -> isClosing.set(true))
                .onErrorComplete(RejectedExecutionException.class);
    }

    /** Closes the file and releases it for other nodes. Runs on the thread of the journal. */
    private void end() {
        try {
            save();
            file.close();
        } finally {
            thread.shutdown();
        }
    }
}
