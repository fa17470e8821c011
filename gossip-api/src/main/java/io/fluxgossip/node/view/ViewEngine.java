package io.fluxgossip.node.view;

import io.fluxgossip.GossipNode;
import io.fluxgossip.codec.SameContent;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.node.loop.Delivery;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.ThrottledLog;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.Rows;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.context.SetMultimap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.core.scheduler.Scheduler;
import reactor.util.Logger;
import reactor.util.Loggers;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Computes the views of one node incrementally. Each {@link Query} that is in use has one <i>stage</i>, which
 * holds its latest result and is shared by all subscribers and derived queries that need it. A stage is removed
 * when its last user has gone.
 *
 * <pre>
 *   states of topic A ─► source stage ─► derived stage (filter) ─┐
 *                                                                ├─► derived stage (join) ─► subscribers
 *   states of topic B ─► source stage ───────────────────────────┘
 * </pre>
 *
 * <p>A new state of a topic, a subscription or a cancellation requests a <i>round</i>, which runs the stages whose
 * inputs have changed, inputs first. A stage that selects one key runs only if that key has changed. Rounds run one at
 * a time on the threads for subscribers, and only they create, run and remove stages.
 *
 * <p>A new stage has to <i>scan</i> all rows of its inputs. Each round does only a slice of that work, the shortest
 * scans first, so running views do not wait for new ones.
 *
 * <p>Invariant: in a round, each source has one state, and a stage runs after all of its inputs. So each result belongs
 * to one state of each topic, also where two paths from a topic meet in a join. States that arrive during a round
 * replace each other, and nothing is queued.
 */
public final class ViewEngine {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);
    private static final int MAX_LOGGED_FAILURES = 256;

    /** Number of rows that new stages scan in one round. */
    private static final int ROWS_PER_ROUND = 1_024;

    /** Number of subscriptions and cancellations that one round handles. */
    private static final int COMMANDS_PER_ROUND = 256;

    private final Loop loop;
    private final Delivery.Task roundTask;

    /** Subscriptions and cancellations that wait for a round; at most three for each subscriber. */
    private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();

    /** The sources that have received a signal since they last ran. */
    private final Set<SourceStage<?>> signalled = ConcurrentHashMap.newKeySet();

    /** The running stages by the identity of their query. */
    private final Map<Object, Stage<?>> stages = new HashMap<>();

    /** The stages that have to run in this round. A stage is created after its inputs, so it sorts after them. */
    private final NavigableSet<Stage<?>> due = new TreeSet<>(Comparator.comparingLong(stage -> stage.number));

    /** The stages whose inputs have results, and that have none themselves yet. */
    private final NavigableSet<DerivedStage<?>> scanning =
            new TreeSet<>(Comparator.<DerivedStage<?>>comparingLong(stage -> stage.scanSize)
                    .thenComparingLong(stage -> stage.number));

    /** The waiting subscribers that may be able to start at the end of this round. */
    private final Queue<ViewSubscriber<?>> startable = new ArrayDeque<>();

    /** The failures that were logged, by the identity of their query, until that has a result again. */
    private final Map<Object, String> loggedFailures = new RecentMap<>(MAX_LOGGED_FAILURES);

    private final ThrottledLog log;
    private long stageCount;

    /** The context in which the source stages subscribe to their topics. */
    private final ContextView sourceContext;

    /** Computes the lasting views whose sources have completed in this engine. It has no successor itself. */
    private final @Nullable ViewEngine successor;

    /** Whether the node has completed its streams. */
    private volatile boolean isSucceeded;

    public ViewEngine(Loop loop) {
        this(loop, Context.empty(), new ViewEngine(loop, ConflatedSubscription.LASTING, null));
    }

    private ViewEngine(Loop loop, ContextView sourceContext, @Nullable ViewEngine successor) {
        this.successor = successor;
        this.loop = loop;
        this.sourceContext = sourceContext;
        this.log = new ThrottledLog(loop::now, LOG::warn);
        this.roundTask = loop.delivery().task(this::runRound);
    }

    /** Called before the streams complete on a node that goes on running; see {@link #lastingFlux}. */
    public void continueLastingViews() {
        isSucceeded = true;
    }

    /**
     * Emits the results of a query, also after {@code completeStreams}, or the completion of a stream that it reads.
     * Either ends the stages that all subscribers share, so the query is then computed afresh, from sources that do not
     * complete.
     */
    <T> Flux<T> lastingFlux(Query<T> query) {
        Flux<T> afterCompletion = Mono.justOrEmpty(successor)
                .filter(_ -> isSucceeded || StreamSources.hasCompletedStream(query))
                .flatMapMany(next -> next.distinctResults(query))
                .onErrorComplete(NodeClosedException.class)
                .onErrorComplete(TopicClosedException.class);
        return distinctResults(query)
                .switchOnFirst((first, all) -> first.hasValue() || isSucceeded ? all.concatWith(afterCompletion) : all);
    }

    /** Emits each result of a query whose content differs from the one emitted before. */
    <T> Flux<T> distinctResults(Query<T> query) {
        return flux(query, (before, after) -> SameContent.test(before, after) ? null : after, /* pauseMillis= */ 0);
    }

    Scheduler timers() {
        return loop.timers();
    }

    /**
     * Emits the results of a query; see {@link ResultEmitter#flux} for the parameters. A stream that feeds a lasting
     * view has to last as well, so the successor computes it.
     */
    <T, E> Flux<E> flux(Query<T> query, ResultEmitter.ElementFactory<T, E> elementFactory, long pauseMillis) {
        return Flux.deferContextual(context -> {
            ViewEngine engine =
                    successor != null && ConflatedSubscription.isLasting(context) && isSucceeded ? successor : this;
            return Flux.using(
                    () -> engine.attach(query),
                    subscriber -> subscriber.emitter.flux(elementFactory, pauseMillis),
                    subscriber -> engine.submit(subscriber::detach));
        });
    }

    private <T> ViewSubscriber<T> attach(Query<T> query) {
        ViewSubscriber<T> subscriber = new ViewSubscriber<>(query);
        submit(subscriber::attach);
        return subscriber;
    }

    private void submit(Runnable command) {
        commands.add(command);
        roundTask.request();
    }

    /** Runs waiting commands, the stages that are due, and a slice of the scans. Returns whether work is left. */
    private boolean runRound() {
        for (int i = 0; i < COMMANDS_PER_ROUND && !commands.isEmpty(); i++) {
            commands.remove().run();
        }
        for (Iterator<SourceStage<?>> sources = signalled.iterator(); sources.hasNext(); sources.remove()) {
            due.add(sources.next());
        }
        runDueStages();
        for (int rowsLeft = ROWS_PER_ROUND; rowsLeft > 0 && !scanning.isEmpty(); runDueStages()) {
            rowsLeft -= scanning.first().scanSlice();
        }
        while (!startable.isEmpty()) {
            startable.remove().startIfPossible();
        }
        return !commands.isEmpty() || !scanning.isEmpty();
    }

    private void runDueStages() {
        for (Stage<?> stage = due.pollFirst(); stage != null; stage = due.pollFirst()) {
            if (stage.referenceCount > 0 && !stage.hasEnded) {
                stage.run();
            }
        }
    }

    /** Returns the stage of a query, creating it and its inputs if necessary, and counts one more user of it. */
    @SuppressWarnings("unchecked") // a stage has the type of its query
    private <T> Stage<T> acquire(Query<T> query) {
        Stage<T> stage = (Stage<T>) stages.get(query.identity());
        if (stage == null) {
            stage = create(query);
            stages.put(query.identity(), stage);
            due.add(stage);
        }
        stage.referenceCount++;
        return stage;
    }

    private <T> Stage<T> create(Query<T> query) {
        if (query instanceof Query.Source<T> source) {
            return new SourceStage<>(source);
        }
        return query instanceof Query.Selection<?, ?, T> selection
                ? select(selection)
                : derive((Query.Derived<T>) query);
    }

    private <K, V, T> Stage<T> select(Query.Selection<K, V, T> query) {
        return new SelectionStage<>(query, acquire(query.input()));
    }

    private <T> Stage<T> derive(Query.Derived<T> query) {
        List<Stage<?>> inputs = new ArrayList<>();
        query.inputs().forEach(input -> inputs.add(acquire(input)));
        return new DerivedStage<>(query, inputs);
    }

    /**
     * One subscriber of a stage. It receives its first result only when each source has reached a state that contains
     * the writes from before the subscription, since a shared stage may lag behind its topic.
     */
    private final class ViewSubscriber<T> {
        private final Query<T> query;
        private final ResultEmitter<T> emitter = new ResultEmitter<>(loop);

        /** The state number that each source must reach; {@link Long#MAX_VALUE} until that number is known. */
        private final Map<SourceStage<?>, Long> minFirstNumbers = new ConcurrentHashMap<>(1);

        /** The subscriptions that supply those numbers. */
        private final Disposable.Composite numberRequests = Disposables.composite();

        /** Null until a round has attached this subscriber, and after one has detached it. */
        private @Nullable Stage<T> stage;

        private boolean isStarted;

        ViewSubscriber(Query<T> query) {
            this.query = query;
        }

        /** A source that has not started yet needs no number, since its first state contains all earlier writes. */
        void attach() {
            try {
                Stage<T> target = acquire(query);
                stage = target;
                target.subscribers.add(this);
                target.sources().filter(source -> source.subscription != null).forEach(this::requestMinFirstNumber);
                startable.add(this);
            } catch (StackOverflowError overflow) {
                emitter.end(new IllegalArgumentException("the view has too many nested operators", overflow));
            }
        }

        /**
         * Requests the number that a source must reach. An error is ignored: the request fails only if the source ends
         * too, and the source reports the cause.
         */
        private void requestMinFirstNumber(SourceStage<?> source) {
            minFirstNumbers.put(source, Long.MAX_VALUE);
            source.waiting.add(this);
            numberRequests.add(source.query.minFirstNumber().onErrorComplete().subscribe(number -> {
                minFirstNumbers.replace(source, number);
                submit(() -> startable.add(this));
            }));
        }

        void startIfPossible() {
            T result = stage == null || stage.failure != null ? null : stage.result;
            if (!isStarted && result != null && areSourcesRecent()) {
                isStarted = true;
                stopWaiting();
                emitter.offer(result);
            }
        }

        private boolean areSourcesRecent() {
            return minFirstNumbers.entrySet().stream()
                    .allMatch(source -> source.getKey().stateNumber >= source.getValue());
        }

        private void stopWaiting() {
            minFirstNumbers.keySet().forEach(source -> source.waiting.remove(this));
            minFirstNumbers.clear();
        }

        void onResult(T result) {
            if (isStarted) {
                emitter.offer(result);
            } else {
                startable.add(this);
            }
        }

        /**
         * Ends the stream. If a shared source has completed before the first result, its last state may be too old for
         * this subscriber, which then starts that source afresh. A stream without a result completes only when its
         * other sources have answered, since a converged one has to be confirmed or fail.
         */
        void onEnded(@Nullable Throwable failure) {
            startIfPossible();
            if (failure == null && minFirstNumbers.keySet().stream().anyMatch(source -> source.hasEnded)) {
                submit(this::attachAgain);
            } else if (failure == null && !isStarted && stage != null) {
                numberRequests.add(Flux.fromStream(stage.sources())
                        .filter(source -> !source.hasEnded || source.failure != null)
                        .flatMap(source -> source.query.minFirstNumber())
                        .subscribe(null, emitter::end, () -> emitter.end(null)));
            } else {
                emitter.end(failure);
            }
        }

        private void attachAgain() {
            if (stage != null) {
                leaveStage();
                attach();
            }
        }

        void detach() {
            numberRequests.dispose();
            if (stage != null) {
                leaveStage();
            }
        }

        private void leaveStage() {
            Stage<T> attached = Objects.requireNonNull(stage);
            stage = null;
            stopWaiting();
            attached.subscribers.remove(this);
            attached.release();
        }
    }

    /** The computation of one query. */
    @SuppressWarnings("ReferenceEquality") // an input without changes returns the same object
    private abstract class Stage<T> {
        final long number = stageCount++;
        final List<Stage<?>> inputs;
        private final Object identity;
        private final Set<ViewSubscriber<T>> subscribers = new LinkedHashSet<>(2);

        /** The stages that read all of this result. */
        private final Set<Stage<?>> dependents = new LinkedHashSet<>(2);

        /** The stages that read one row of this result, by its key. */
        private final SetMultimap<Object, Stage<?>> selections = new SetMultimap<>();

        /** Number of subscribers and of stages that use this one. */
        private int referenceCount;

        /** The latest result; null until all sources have emitted and the scan is complete. */
        @Nullable
        T result;

        /** Whether a source has completed or failed, or an operator has thrown. */
        boolean hasEnded;

        /** The error that has ended this stage; null if there is none. */
        @Nullable
        Throwable failure;

        Stage(Query<T> query, List<Stage<?>> inputs) {
            this.identity = query.identity();
            this.inputs = inputs;
        }

        /** Brings the stage up to date with its inputs, by calling {@link #publish} and {@link #end}. */
        abstract void compute();

        /** Removes the stage from its inputs, or cancels its subscription to a topic. */
        abstract void close();

        /** Returns each source stage that this stage is or depends on, once. */
        final Stream<SourceStage<?>> sources() {
            Set<Stage<?>> seen = new LinkedHashSet<>();
            Queue<Stage<?>> next = new ArrayDeque<>(List.of(this));
            for (Stage<?> stage = next.poll(); stage != null; stage = next.poll()) {
                if (seen.add(stage)) {
                    next.addAll(stage.inputs);
                }
            }
            return seen.stream().filter(SourceStage.class::isInstance).map(stage -> (SourceStage<?>) stage);
        }

        final void run() {
            try {
                compute();
            } catch (Throwable fault) {
                fail(fault);
            }
        }

        /** Ends the stage because its own operator has thrown. The log has that once, however often it is retried. */
        final void fail(Throwable fault) {
            String reason = String.valueOf(fault.getMessage());
            if (!reason.equals(loggedFailures.put(identity, reason))) {
                log.write(reason, line -> LOG.warn(loop.id() + ": a view has failed: " + line, fault));
            }
            end(fault);
        }

        /** Sets the result. If it is another object, passes it on, and makes the stages due that it affects. */
        final void publish(T newest) {
            T before = result;
            if (newest != before) {
                result = newest;
                subscribers.forEach(subscriber -> subscriber.onResult(newest));
                due.addAll(dependents);
                if (before == null) {
                    loggedFailures.remove(identity);
                    selections.values().forEach(due::add);
                } else if (!selections.isEmpty()) {
                    selectChanged((Rows<?, ?>) before, (Rows<?, ?>) newest);
                }
            }
        }

        @SuppressWarnings("unchecked") // both are results of this stage
        private <K, V> void selectChanged(Rows<?, ?> before, Rows<K, V> after) {
            after.forEachReplacedSince((Rows<K, V>) before, (key, old, value) -> due.addAll(selections.get(key)));
        }

        /** Ends the stage and all that depend on it. A later subscriber starts afresh. */
        final void end(@Nullable Throwable cause) {
            hasEnded = true;
            failure = cause;
            stages.remove(identity, this);
            subscribers.forEach(subscriber -> subscriber.onEnded(cause));
            due.addAll(dependents);
            selections.values().forEach(due::add);
        }

        /**
         * Returns whether all inputs have results. Otherwise this stage waits, or ends if an input has failed or has
         * ended without a result.
         */
        final boolean requireInputs() {
            for (Stage<?> input : inputs) {
                if (input.failure != null || (input.hasEnded && input.result == null)) {
                    end(input.failure);
                    return false;
                }
            }
            return inputs.stream().allMatch(input -> input.result != null);
        }

        /** Publishes a result that is computed from the inputs, and ends the stage if one of them has ended. */
        final void publishDerived(T newest) {
            publish(newest);
            if (inputs.stream().anyMatch(input -> input.hasEnded)) {
                end(null);
            }
        }

        final void release() {
            Queue<Stage<?>> released = new ArrayDeque<>(List.of(this));
            for (Stage<?> stage = released.poll(); stage != null; stage = released.poll()) {
                if (--stage.referenceCount == 0) {
                    stages.remove(stage.identity, stage);
                    stage.close();
                    released.addAll(stage.inputs);
                }
            }
        }
    }

    /** A stage whose result is the newest state of a topic. */
    private final class SourceStage<T> extends Stage<T> {
        private final Query.Source<T> query;

        /** The subscribers that wait until this source has reached a certain state. */
        private final Set<ViewSubscriber<?>> waiting = new LinkedHashSet<>();

        /** The subscription to the topic's states; null until the first round. */
        private @Nullable Disposable subscription;

        private volatile @Nullable NumberedState<T> received;

        /** The completion or error of the topic's states; null until there is one. */
        private volatile @Nullable Signal<?> terminalSignal;

        /** The number of the state that is the present result; 0 before the first. */
        private long stateNumber;

        SourceStage(Query.Source<T> query) {
            super(query, List.of());
            this.query = query;
        }

        private void receive(Signal<NumberedState<T>> signal) {
            if (signal.isOnNext()) {
                received = signal.get();
            } else {
                terminalSignal = signal;
            }
            signalled.add(this);
            roundTask.request();
        }

        /** Reads the terminal signal before the state, so that the last state is not missed. */
        @Override
        void compute() {
            if (subscription == null) {
                subscription =
                        query.states().contextWrite(sourceContext).materialize().subscribe(this::receive);
            }
            Signal<?> terminal = terminalSignal;
            NumberedState<T> newest = received;
            if (newest != null && (terminal == null || !terminal.isOnError())) {
                stateNumber = newest.number();
                startable.addAll(waiting);
                publish(newest.state());
            }
            if (terminal != null) {
                end(terminal.getThrowable());
            }
        }

        @Override
        void close() {
            if (subscription != null) {
                subscription.dispose();
            }
        }
    }

    /** A stage whose result depends on one row of its input. */
    private final class SelectionStage<K, V, T> extends Stage<T> {
        private final Query.Selection<K, V, T> query;
        private final Stage<Rows<K, V>> input;

        SelectionStage(Query.Selection<K, V, T> query, Stage<Rows<K, V>> input) {
            super(query, List.of(input));
            this.query = query;
            this.input = input;
            input.selections.add(query.key(), this);
        }

        @Override
        void compute() {
            if (requireInputs()) {
                publishDerived(query.toResult()
                        .apply(Optional.ofNullable(
                                Objects.requireNonNull(input.result).get(query.key()))));
            }
        }

        @Override
        void close() {
            input.selections.remove(query.key(), this);
        }
    }

    /**
     * A stage that runs an operator when one of its inputs has changed. During the scan, the operator sees a growing
     * part of the present inputs, so it catches up with changes as it does later. The last input grows first.
     */
    private final class DerivedStage<T> extends Stage<T> implements Query.Inputs {

        private final Query.Operator<T> operator;

        /** The number of rows that the inputs had when the scan began; -1 before. */
        private long scanSize = -1;

        /** Number of inputs that the operator has seen completely, counted from the last one. */
        private int scannedInputs;

        /** The part of the next input that the operator has seen, from 0 to below 1. */
        private double scannedShare;

        DerivedStage(Query.Derived<T> query, List<Stage<?>> inputs) {
            super(query, inputs);
            this.operator = query.operatorFactory().get();
            this.scannedInputs = operator.looksUpLastInput() ? 1 : 0;
            inputs.forEach(input -> input.dependents.add(this));
        }

        @Override
        void compute() {
            if (!requireInputs()) {
                scanning.remove(this);
            } else if (scannedInputs >= inputs.size()) {
                publishDerived(operator.update(this));
            } else if (scanSize < 0) {
                scanSize = inputs.stream()
                        .limit(indexInScan() + 1L)
                        .mapToLong(input -> rowsOf(input).size())
                        .sum();
                scanning.add(this);
            }
        }

        /** Shows the operator further rows, and returns about how many. */
        int scanSlice() {
            int rows = Math.max(1, rowsOf(inputs.get(indexInScan())).size());
            scannedShare += (double) ROWS_PER_ROUND / rows;
            if (scannedShare >= 1) {
                scannedInputs++;
                scannedShare = 0;
            }
            if (scannedInputs >= inputs.size()) {
                scanning.remove(this);
                due.add(this);
            } else {
                try {
                    operator.update(this);
                } catch (Throwable fault) {
                    scanning.remove(this);
                    fail(fault);
                }
            }
            return Math.min(rows, ROWS_PER_ROUND);
        }

        /** Returns the index of the input that is being scanned; -1 when the scan is complete. */
        private int indexInScan() {
            return inputs.size() - 1 - scannedInputs;
        }

        private static Rows<?, ?> rowsOf(Stage<?> input) {
            return (Rows<?, ?>) Objects.requireNonNull(input.result);
        }

        @Override
        @SuppressWarnings("unchecked") // an operator knows the types of its inputs
        public <K, V> Rows<K, V> rowsAt(int index) {
            Rows<K, V> all = (Rows<K, V>) rowsOf(inputs.get(index));
            return index > indexInScan() ? all : all.head(index == indexInScan() ? scannedShare : 0);
        }

        @Override
        void close() {
            scanning.remove(this);
            inputs.forEach(input -> input.dependents.remove(this));
        }
    }
}
