package io.fluxgossip.node.journal;

import io.fluxgossip.model.StorageException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.storage.Storage;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Passes calls to a journal, and notices when it hangs. An exception that a call throws becomes its error. */
public final class WatchedJournal {

    /** Time without the end of any call, while one is waiting, after which the storage counts as failing. */
    static final Duration HANG = Duration.ofSeconds(30);

    private final Storage.Journal journal;
    private final TopicSizes sizes;
    private final Loop loop;
    private final AtomicInteger openCalls = new AtomicInteger();
    private final AtomicBoolean isCounting = new AtomicBoolean();

    /** The time without progress. It is counted by a timer, so a pause of the process adds only one second. */
    private final AtomicInteger silentSeconds = new AtomicInteger();

    public WatchedJournal(Storage.Journal journal, TopicSizes sizes, Loop loop) {
        this.journal = journal;
        this.sizes = sizes;
        this.loop = loop;
    }

    boolean isHung() {
        return openCalls.get() > 0 && silentSeconds.get() >= HANG.toSeconds();
    }

    static StorageException hangError() {
        return new StorageException("the storage has not answered for " + HANG.toSeconds() + " s");
    }

    static StorageException overwriteError() {
        return new StorageException("another program has overwritten the journal");
    }

    /** Waits for work with this journal, and fails if that hangs. The work then goes on without the caller. */
    public Mono<Void> unlessHung(Mono<Void> work) {
        return work.cache().or(whenHung().then(Mono.error(WatchedJournal::hangError)));
    }

    Mono<Void> whenHung() {
        return Mono.defer(() -> Mono.delay(Duration.ofSeconds(1), loop.timers())
                        .repeat(() -> !isHung())
                        .then())
                .onErrorResume(RejectedExecutionException.class, noTimers -> Mono.never());
    }

    private <T> Flux<T> watched(Supplier<? extends Publisher<T>> call) {
        return Flux.<T>defer(call)
                .doFirst(this::onCall)
                .doOnEach(_ -> silentSeconds.set(0))
                .doFinally(end -> openCalls.decrementAndGet());
    }

    private void onCall() {
        if (openCalls.getAndIncrement() == 0) {
            silentSeconds.set(0);
        }
        countWhileCallsAreOpen();
    }

    private void countWhileCallsAreOpen() {
        if (openCalls.get() > 0 && isCounting.compareAndSet(false, true)) {
            Mono.delay(Duration.ofSeconds(1), loop.timers())
                    .onErrorComplete(RejectedExecutionException.class)
                    .subscribe(_ -> {
                        silentSeconds.incrementAndGet();
                        isCounting.set(false);
                        countWhileCallsAreOpen();
                    });
        }
    }

    public Flux<Storage.Entry> records(String topic) {
        return watched(() -> journal.records(topic));
    }

    public Mono<Integer> append(Storage.JournalRecord record, boolean forced) {
        return watched(() -> journal.append(record, forced)).singleOrEmpty();
    }

    public Mono<Void> forget(String topic, long olderThan) {
        return watched(() -> journal.forget(topic, olderThan)).then();
    }

    /** Deletes all records of a topic. */
    public Mono<Void> drop(String topic) {
        return forget(topic, Long.MAX_VALUE).doOnSuccess(_ -> sizes.remove(topic));
    }

    /** Returns whether further values fit, now that a copy of this topic would take so many bytes. */
    boolean hasRoom(String topic, long copyBytes) {
        sizes.set(topic, copyBytes);
        return journal.hasRoom(sizes.total());
    }

    long roomForACopy() {
        return journal.roomForACopy();
    }

    public int overwrites() {
        return journal.overwrites();
    }

    public Mono<Void> markRefilled() {
        return watched(journal::markRefilled).then();
    }

    public Mono<Void> close() {
        return watched(journal::close).then();
    }
}
