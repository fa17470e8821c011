package io.fluxgossip.node.view;

import io.fluxgossip.Diff;
import io.fluxgossip.model.ViewException;
import io.fluxgossip.node.loop.Delivery;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.Rows;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Makes streams of the application the sources of views. The thread that emits a diff applies it, and the {@link
 * ViewEngine} takes the newest rows. So a stream is never slowed down, and nothing is queued.
 */
public final class StreamSources {

    /** Subscribes to streams and cancels them. Either may block, which within a round would delay all views. */
    private final Scheduler subscriberThreads;

    private final OneTimeSignal streamsCompleted = new OneTimeSignal();
    private final OneTimeSignal closed = new OneTimeSignal();

    /** The rows of one subscription to a stream. */
    private static final class Table<K, V> {

        /** Null before the first diff. */
        private @Nullable Rows<K, V> rows;

        /** A row that a reset repeats keeps its object, so that no operator processes it again. */
        Rows<K, V> apply(Diff<K, V> diff) {
            if (rows == null && !diff.reset()) {
                throw new IllegalStateException(
                        "the first diff is no reset; a shared stream must replay it to each new subscriber");
            }
            Rows<K, V> next = rows == null ? Rows.empty() : rows;
            if (diff.reset() && diff.put() instanceof Rows<K, V> ofAnotherView) {
                next = ofAnotherView;
            } else {
                for (Map.Entry<K, V> row : diff.put().entrySet()) {
                    next = next.withIfChanged(row.getKey(), row.getValue());
                }
                for (K key : diff.reset() ? omittedKeys(next, diff.put()) : diff.removed()) {
                    next = next.with(key, null);
                }
            }
            rows = next;
            return next;
        }

        /** Returns the keys that a reset omits, once its rows are applied. Equal sizes show that there are none. */
        private List<K> omittedKeys(Rows<K, V> all, Map<K, V> ofReset) {
            boolean hasNone = all.size()
                    == ofReset.values().stream().filter(Objects::nonNull).count();
            return hasNone
                    ? List.of()
                    : all.keySet().stream()
                            .filter(key -> !ofReset.containsKey(key))
                            .toList();
        }
    }

    /** The identity of a stream as a source. */
    private static final class Identity {
        private volatile boolean hasCompleted;
    }

    /** Returns whether a query reads a stream that has completed by itself. */
    static boolean hasCompletedStream(Query<?> query) {
        return switch (query) {
            case Query.Source<?> source -> source.identity() instanceof Identity stream && stream.hasCompleted;
            case Query.Derived<?> derived -> derived.inputs().stream().anyMatch(StreamSources::hasCompletedStream);
            case Query.Selection<?, ?, ?> selection -> hasCompletedStream(selection.input());
        };
    }

    public StreamSources(Delivery delivery) {
        this.subscriberThreads = Schedulers.fromExecutor(work -> delivery.task(() -> {
                    work.run();
                    return false;
                })
                .request());
    }

    /** The states have no numbers, since any of them may be the first one of a new subscriber. */
    <K, V> Query<Rows<K, V>> sourceOf(Publisher<Diff<K, V>> diffs) {
        Identity identity = new Identity();
        Flux<NumberedState<Rows<K, V>>> states = Flux.defer(
                        () -> Flux.from(diffs).map(new Table<K, V>()::apply))
                .doOnComplete(() -> identity.hasCompleted = true)
                .onErrorMap(ViewException::new)
                .subscribeOn(subscriberThreads)
                .cancelOn(subscriberThreads)
                .transformDeferredContextual((rows, context) ->
                        ConflatedSubscription.isLasting(context) ? rows.concatWith(Flux.never()) : untilCompleted(rows))
                .takeUntilOther(closed.asMono())
                .map(rows -> new NumberedState<>(0, rows));
        return new Query.Source<>(identity, states, Mono.just(0L));
    }

    /** A stream that has not emitted yet goes on until it has, so that a request during a shutdown is answered. */
    private <T> Flux<T> untilCompleted(Flux<T> states) {
        return states.switchOnFirst((first, all) -> first.hasValue()
                ? Mono.justOrEmpty(first.get()).concatWith(all.skip(1).takeUntilOther(streamsCompleted.asMono()))
                : all);
    }

    /** Ends the streams of the views, but not their live maps. */
    public void completeStreams() {
        streamsCompleted.complete();
    }

    /** Cancels all sources. */
    public void close() {
        closed.complete();
    }
}
