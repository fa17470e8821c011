package io.fluxgossip.node.view;

import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.stream.ConflatedTask;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Signal;

/**
 * Computes the views of one node. Each {@link Query} with subscribers has one stage, and one task on the threads for
 * subscribers updates all stages, inputs first.
 *
 * <p>Invariant: in a round, each source has one state, and a stage runs after all of its inputs. So each result belongs
 * to one moment of each topic, also where two paths from a topic meet in a join. States that arrive during a round
 * replace each other, and nothing is queued.
 */
public final class ViewEngine {

    private final Loop loop;
    private final ConflatedTask task;

    /** Subscriptions and cancellations that wait for the next round; at most two for each subscriber. */
    private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();

    /** The running stages by the identity of their query, each after its inputs. Used by the task alone. */
    private final Map<Object, Stage<?>> stages = new LinkedHashMap<>();

    public ViewEngine(Loop loop) {
        this.loop = loop;
        this.task = new ConflatedTask(loop.delivery(), this::round, () -> {});
    }

    /** Emits the results of a query; see {@link Outlet#flux}. */
    <T, E> Flux<E> flux(Query<T> query, Outlet.Elements<T, E> elements, long pauseMillis) {
        return Flux.using(
                () -> attach(query), use -> use.outlet.flux(elements, pauseMillis), use -> submit(use::detach));
    }

    private <T> Use<T> attach(Query<T> query) {
        Use<T> use = new Use<>();
        submit(() -> use.attach(acquire(query)));
        return use;
    }

    private void submit(Runnable command) {
        commands.add(command);
        task.request();
    }

    private boolean round() {
        for (int left = commands.size(); left > 0; left--) {
            commands.remove().run();
        }
        stages.values().forEach(Stage::run);
        stages.values().removeIf(stage -> stage.hasEnded); // a later subscriber starts afresh
        return false;
    }

    @SuppressWarnings("unchecked") // a stage has the type of its query
    private <T> Stage<T> acquire(Query<T> query) {
        Stage<T> stage = (Stage<T>) stages.get(query.identity());
        if (stage == null) {
            stage = query instanceof Query.Source<T> source
                    ? new SourceStage<>(source)
                    : new DerivedStage<>((Query.Derived<T>) query);
            stages.put(query.identity(), stage);
        }
        stage.users++;
        return stage;
    }

    /** One subscriber of a stage. */
    private final class Use<T> {
        private final Outlet<T> outlet = new Outlet<>(loop);

        /** The number that each source must reach before the first result, so that it contains earlier writes. */
        private final Map<SourceStage<?>, Long> awaited = new ConcurrentHashMap<>();

        private final Disposable.Composite barriers = Disposables.composite();

        private @Nullable Stage<T> stage;

        void attach(Stage<T> to) {
            stage = to;
            to.sources().forEach(this::await);
            to.starting.add(this);
        }

        /** A barrier ends without a number only if its source ends, which reports the cause. */
        private void await(SourceStage<?> source) {
            awaited.put(source, Long.MAX_VALUE);
            barriers.add(source.query.newest().onErrorComplete().subscribe(number -> {
                awaited.put(source, number);
                task.request();
            }));
        }

        boolean canStart() {
            return awaited.entrySet().stream().allMatch(source -> source.getKey().number >= source.getValue());
        }

        void detach() {
            Stage<T> from = Objects.requireNonNull(stage);
            barriers.dispose();
            from.starting.remove(this);
            from.started.remove(this);
            from.release();
        }
    }

    /** The computation of one query. */
    private abstract class Stage<T> {
        private final Object identity;
        private final Set<Use<T>> starting = new LinkedHashSet<>();
        private final Set<Use<T>> started = new LinkedHashSet<>();

        /** Number of subscribers and of stages that use this one. */
        private int users;

        /** Null until all sources have emitted. */
        @Nullable
        T result;

        /** Whether the result has changed in this round. */
        boolean hasChanged;

        boolean hasEnded;

        @Nullable
        Throwable failure;

        Stage(Query<T> query) {
            this.identity = query.identity();
        }

        /** Sets the result and the end of this stage for this round. */
        abstract void compute();

        abstract Set<SourceStage<?>> sources();

        /** Releases what the stage has acquired. */
        abstract void close();

        final void run() {
            T before = result;
            compute();
            T now = result;
            hasChanged = now != before;
            if (now != null && failure == null) {
                offer(now);
            }
            if (hasEnded) {
                starting.forEach(use -> use.outlet.end(failure));
                started.forEach(use -> use.outlet.end(failure));
            }
        }

        private void offer(T now) {
            if (hasChanged) {
                started.forEach(use -> use.outlet.offer(now));
            }
            for (Use<T> use : starting.isEmpty() ? List.<Use<T>>of() : List.copyOf(starting)) {
                if (use.canStart()) {
                    starting.remove(use);
                    started.add(use);
                    use.outlet.offer(now);
                }
            }
        }

        final void release() {
            if (--users == 0) {
                stages.remove(identity, this);
                close();
            }
        }
    }

    /** Takes the newest state of a topic. */
    private final class SourceStage<T> extends Stage<T> {
        private final Query.Source<T> query;
        private @Nullable Disposable subscription;
        private volatile @Nullable Numbered<T> received;
        private volatile @Nullable Signal<?> end;
        private long number;

        SourceStage(Query.Source<T> query) {
            super(query);
            this.query = query;
        }

        private void receive(Signal<Numbered<T>> signal) {
            if (signal.isOnNext()) {
                received = signal.get();
            } else {
                end = signal;
            }
            task.request();
        }

        /** The end is read first, so that the last state is not missed. */
        @Override
        void compute() {
            if (subscription == null) {
                subscription = query.states().materialize().subscribe(this::receive);
            }
            Signal<?> last = end;
            Numbered<T> now = received;
            if (now != null) {
                result = now.state();
                number = now.number();
            }
            hasEnded = last != null;
            failure = last == null ? null : last.getThrowable();
        }

        @Override
        Set<SourceStage<?>> sources() {
            return Set.of(this);
        }

        @Override
        void close() {
            if (subscription != null) {
                subscription.dispose();
            }
        }
    }

    /** Runs an operator when one of its inputs has changed. */
    private final class DerivedStage<T> extends Stage<T> implements Query.Inputs {
        private final Map<Object, Stage<?>> inputs = new LinkedHashMap<>();
        private final Set<SourceStage<?>> sources = new HashSet<>();
        private final Query.Operator<T> operator;

        DerivedStage(Query.Derived<T> query) {
            super(query);
            this.operator = query.operator().get();
            for (Query<?> input : query.inputs()) {
                sources.addAll(inputs.computeIfAbsent(input.identity(), first -> acquire(input))
                        .sources());
            }
        }

        @Override
        void compute() {
            boolean isDue = result == null;
            boolean canRun = true;
            for (Stage<?> input : inputs.values()) {
                isDue |= input.hasChanged;
                canRun &= input.result != null;
                hasEnded |= input.hasEnded;
                failure = failure == null ? input.failure : failure;
            }
            if (isDue && canRun && failure == null) {
                try {
                    result = operator.update(this);
                } catch (Throwable fault) {
                    failure = fault;
                    hasEnded = true;
                }
            }
        }

        @Override
        @SuppressWarnings("unchecked") // a stage has the type of its query
        public <I> I of(Query<I> input) {
            return (I) Objects.requireNonNull(Objects.requireNonNull(inputs.get(input.identity())).result);
        }

        @Override
        Set<SourceStage<?>> sources() {
            return sources;
        }

        @Override
        void close() {
            inputs.values().forEach(Stage::release);
        }
    }
}
