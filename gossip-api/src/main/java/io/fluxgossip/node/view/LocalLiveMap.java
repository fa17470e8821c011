package io.fluxgossip.node.view;

import io.fluxgossip.LiveMap;
import io.fluxgossip.model.ViewException;
import io.fluxgossip.node.stream.Rows;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * The implementation of {@link LiveMap}: one subscriber of a view. It copies the changed rows into a hash table, which
 * is several times faster to read than the immutable {@link Rows}.
 *
 * <p>Invariant: reads never go back. New rows are published before the table is changed, and reads use those rows until
 * the table has caught up.
 */
final class LocalLiveMap<K, V> implements LiveMap<K, V> {

    // The pauses before a view that has failed is subscribed to again
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

    private final Map<K, V> table = new ConcurrentHashMap<>();
    private final Disposable.Swap subscription = Disposables.swap();
    private volatile Rows<K, V> rows = Rows.empty();
    private volatile boolean isTableCurrent;
    private volatile @Nullable Throwable failure;

    /** Whether the map was emitted, which has made the application its owner. */
    private volatile boolean isEmitted;

    private LocalLiveMap() {}

    /** Emits a map when it has its first rows. The map is disposed if the subscriber cancels before it receives it. */
    static <K, V> Mono<LiveMap<K, V>> of(Flux<Rows<K, V>> states, Scheduler timers) {
        return Mono.<LiveMap<K, V>>create(sink -> new LocalLiveMap<K, V>().follow(states, timers, sink))
                .doOnDiscard(Disposable.class, discarded -> {
                    if (discarded instanceof LocalLiveMap<?, ?>) {
                        discarded.dispose();
                    }
                });
    }

    private void follow(Flux<Rows<K, V>> states, Scheduler timers, MonoSink<LiveMap<K, V>> sink) {
        sink.onCancel(() -> {
            if (!isEmitted) {
                dispose();
            }
        });
        Retry afterFailure = Retry.backoff(Long.MAX_VALUE, FIRST_PAUSE)
                .maxBackoff(LONGEST_PAUSE)
                .jitter(0)
                .transientErrors(true)
                .scheduler(timers)
                .filter(cause -> isEmitted && cause instanceof ViewException)
                .doBeforeRetry(retry -> fail(retry.failure(), sink));
        subscription.update(states.retryWhen(afterFailure)
                .switchIfEmpty(Mono.error(
                        () -> new IllegalStateException("a topic was closed before its view had rows (View.keep)")))
                .doOnNext(this::update)
                .subscribe(updated -> emitOnce(sink), cause -> fail(cause, sink)));
    }

    private void update(Rows<K, V> newest) {
        Rows<K, V> earlier = rows;
        // The values are decoded before the rows are published, and stay so while the table has them.
        Map<K, @Nullable V> changed = new HashMap<>();
        newest.forEachReplacedSince(earlier, (key, _, row) -> changed.put(key, row == null ? null : row.value()));
        isTableCurrent = false;
        rows = newest;
        failure = null;
        changed.forEach((key, value) -> table.compute(key, (_, _) -> value));
        isTableCurrent = true;
    }

    private void emitOnce(MonoSink<LiveMap<K, V>> sink) {
        if (!isEmitted) {
            isEmitted = true;
            sink.success(this);
        }
    }

    private void fail(Throwable cause, MonoSink<LiveMap<K, V>> sink) {
        failure = cause;
        isTableCurrent = false;
        if (!isEmitted) {
            sink.error(cause);
        }
    }

    @Override
    public @Nullable V get(K key) {
        return isTableCurrent && !isDisposed() ? table.get(key) : rows().get(key);
    }

    @Override
    public Map<K, V> rows() {
        if (failure != null) {
            throw new IllegalStateException("the view of this LiveMap has failed: " + failure, failure);
        }
        if (isDisposed()) {
            throw new IllegalStateException("this LiveMap is disposed");
        }
        return rows;
    }

    @Override
    public void dispose() {
        subscription.dispose();
    }

    @Override
    public boolean isDisposed() {
        return subscription.isDisposed();
    }
}
