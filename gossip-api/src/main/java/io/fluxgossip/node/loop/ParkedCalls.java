package io.fluxgossip.node.loop;

import io.fluxgossip.GossipNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * The calls that wait within the loop until a strict node has checked a topic, so that a version which cannot read the
 * topic does not overwrite it. <b>A call parks if its topic is unchecked, or if its topic or its thread has a parked
 * call.</b> So the calls of each topic, and of each thread, keep their order.
 *
 * <p>All topics share one deadline, so a node that cannot reach its cluster is delayed only once. From that deadline
 * on, and once the node is closing, all topics count as checked.
 *
 * <p>An {@code update} stays parked while its function runs outside the loop. That function may wait for calls of its
 * own, so those wait only for the check. If it waits for a later call of another thread, {@link #MAX_UPDATE_MILLIS}
 * ends the deadlock.
 */
public final class ParkedCalls {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Longest time for which writes wait for checks without a pause, apart from the dials that readiness awaits. */
    private static final int MAX_WAIT_SECONDS = 10;

    /** Total time of the parked updates after which the calls behind them keep only the order of their threads. */
    private static final long MAX_UPDATE_MILLIS = 1_000;

    /** The parked update whose code this thread is running; null if there is none. */
    private static final ThreadLocal<@Nullable Update> RUNNING_UPDATE = new ThreadLocal<>();

    /**
     * A call that waits in two queues: that of its topic, and its <i>lane</i>.
     *
     * @param lane the {@linkplain #callerOf caller}. A wait of the library has none: its lane is a new object if it
     *     follows only the calls to its topic, or the topic itself if no slow update may let it overtake those
     */
    private record Parked(long number, OfTopic topic, Object lane, Consumer<Parked> resume) {}

    private final Loop loop;
    private final Callable<Boolean> isDiscovering;

    /** The parked calls of each topic and of each lane, oldest first. No queue is empty. */
    private final Map<Object, Set<Parked>> queues = new LinkedHashMap<>();

    /** The calls that have become the first of a queue, and so may be able to run. */
    private final Queue<Parked> candidates = new PriorityQueue<>(Comparator.comparingLong(Parked::number));

    /** The unchecked topics that a call has waited for, even a cancelled one. The deadline runs while there are any. */
    private final Set<OfTopic> awaited = new HashSet<>();

    private Disposable deadline = Disposables.disposed();
    private long lastNumber;
    private boolean keepsOrderOfTopics = true;

    /** Time that the updates have taken since no call was parked. */
    private long updateMillis;

    // Used by other threads too
    private volatile boolean isAwaitingChecks;
    private volatile boolean hasParkedCalls;
    private volatile boolean hasStoppedWaiting;

    /** @param isDiscovering is called within the loop; see {@code GossipCore.isDiscovering} */
    public ParkedCalls(Loop loop, Callable<Boolean> isDiscovering) {
        this.loop = loop;
        this.isDiscovering = isDiscovering;
    }

    /** Returns the <i>caller</i>, whose calls keep their order: the thread, or the update whose function it runs. */
    static Object callerOf(Thread thread) {
        return Objects.requireNonNullElse(RUNNING_UPDATE.get(), thread);
    }

    /** Parks the calls to one topic. Its public methods are safe for any thread. */
    public final class OfTopic {
        private volatile boolean needsCheck;

        public OfTopic(boolean needsCheck) {
            this.needsCheck = needsCheck;
        }

        public boolean isUnchecked() {
            return needsCheck && !hasStoppedWaiting;
        }

        /** Returns whether a new call may have to wait for a check, also for that of another topic. */
        public boolean mayAwaitCheck() {
            return isUnchecked() || isAwaitingChecks;
        }

        public boolean mayPark() {
            return mayAwaitCheck() || hasParkedCalls;
        }

        /**
         * Runs a call as soon as the rule allows. Called within the loop.
         *
         * @param onDropped runs instead of the call if that is cancelled first
         * @return cancels the call, from any thread
         */
        Disposable runOrPark(Object lane, Runnable call, Runnable onDropped) {
            Parked parked = park(this, lane, self -> {
                remove(self);
                call.run();
            });
            return () -> loop.run(() -> {
                if (isParked(parked)) {
                    remove(parked);
                    onDropped.run();
                    release();
                }
            });
        }

        /** Parks an update, and subscribes to it on a thread for results when it need not wait any longer. */
        public <T> Mono<T> parkUpdate(Thread thread, CallSequence ofTopic, Function<Update, Mono<T>> attempts) {
            Object caller = callerOf(thread);
            return Mono.using(
                    Update::new,
                    update -> Mono.<Void>create(
                                    resumed -> loop.runInSequence(ofTopic, () -> update.await(this, caller, resumed)))
                            .publishOn(loop.delivery().resultScheduler())
                            .then(Mono.defer(() -> attempts.apply(update))),
                    Update::end);
        }

        /** Completes within the loop after the parked calls to this topic, unless a slow update holds them up. */
        public Mono<Void> afterCallsUnlessSlow() {
            return whenResumed(new Object());
        }

        /** Completes after the parked calls to this topic. It follows them even behind a slow update. */
        public Mono<Void> afterAllCalls() {
            return Mono.defer(() -> mayPark() ? whenResumed(this) : Mono.empty());
        }

        private Mono<Void> whenResumed(Object lane) {
            return Mono.create(sink -> loop.run(() -> runOrPark(lane, sink::success, () -> {})));
        }

        /** Lets the calls to this topic go on. */
        public void endCheck() {
            if (needsCheck) {
                releaseAfter(() -> needsCheck = false);
            }
        }
    }

    /** The place of an update among the parked calls, until it has ended. */
    public final class Update {
        private @Nullable Parked place;

        /** The timer of {@link #MAX_UPDATE_MILLIS}; null until the update is resumed. */
        private @Nullable Disposable limit;

        private long beginMillis;
        private boolean hasEnded;

        private void await(OfTopic topic, Object caller, MonoSink<Void> resumed) {
            if (!hasEnded) {
                place = park(topic, caller, self -> begin(resumed));
            }
        }

        private void begin(MonoSink<Void> resumed) {
            if (limit == null) {
                beginMillis = loop.now();
                long leftMillis = Math.max(0, MAX_UPDATE_MILLIS - updateMillis);
                limit = loop.schedule(() -> releaseAfter(() -> keepsOrderOfTopics = false), leftMillis);
                resumed.success();
            }
        }

        /** Runs code whose calls are part of this update, and so do not wait for its end. */
        public <T> T run(Supplier<T> code) {
            Update outer = RUNNING_UPDATE.get();
            RUNNING_UPDATE.set(this);
            try {
                return code.get();
            } finally {
                RUNNING_UPDATE.set(outer);
            }
        }

        /** Lets the later calls go on. Safe for any thread, and may be called repeatedly. */
        public void end() {
            loop.run(() -> {
                if (limit != null && !hasEnded) {
                    limit.dispose();
                    updateMillis += loop.now() - beginMillis;
                }
                hasEnded = true;
                Optional.ofNullable(place).ifPresent(ParkedCalls.this::remove);
                release();
            });
        }
    }

    /** Queues a call, and resumes it at once if it need not wait. */
    private Parked park(OfTopic topic, Object lane, Consumer<Parked> resume) {
        if (topic.isUnchecked()) {
            if (awaited.isEmpty()) {
                deadline = endOfWait().subscribe(due -> onDeadline(), closed -> {});
            }
            awaited.add(topic);
            isAwaitingChecks = true;
        }
        Parked call = new Parked(++lastNumber, topic, lane, resume);
        List.of(topic, lane)
                .forEach(owner -> queues.computeIfAbsent(owner, first -> new LinkedHashSet<>())
                        .add(call));
        candidates.add(call);
        release();
        return call;
    }

    private boolean isParked(Parked call) {
        return queues.getOrDefault(call.topic, Set.of()).contains(call);
    }

    private void remove(Parked call) {
        for (Object owner : List.of(call.topic, call.lane)) {
            Set<Parked> queue = queues.getOrDefault(owner, new HashSet<>());
            queue.remove(call);
            if (queue.isEmpty()) {
                queues.remove(owner);
            } else {
                candidates.add(queue.iterator().next());
            }
        }
    }

    private boolean mayResume(Parked call) {
        boolean followsTopic = keepsOrderOfTopics && !(call.lane instanceof Update) && !loop.isClosed();
        return !call.topic.isUnchecked()
                && isFirstOf(call.lane, call)
                && (!followsTopic || isFirstOf(call.topic, call));
    }

    private boolean isFirstOf(Object owner, Parked call) {
        Set<Parked> queue = queues.get(owner);
        return queue != null && queue.iterator().next().number == call.number;
    }

    /** Resumes the calls that need not wait any longer, in the order of their arrival. */
    private void release() {
        assert loop.isWithin();
        for (Parked call = candidates.poll(); call != null; call = candidates.poll()) {
            if (mayResume(call)) {
                call.resume.accept(call);
            }
        }
        hasParkedCalls = !queues.isEmpty();
        if (queues.isEmpty()) {
            keepsOrderOfTopics = true;
            updateMillis = 0;
        }
    }

    /** Makes a change within the loop that may end the wait of any call. */
    private void releaseAfter(Runnable change) {
        loop.run(() -> {
            change.run();
            awaited.removeIf(topic -> !topic.isUnchecked());
            if (awaited.isEmpty()) {
                isAwaitingChecks = false;
                deadline.dispose();
            }
            queues.values().forEach(queue -> candidates.add(queue.iterator().next()));
            release();
        });
    }

    private Mono<Boolean> endOfWait() {
        return Flux.interval(Duration.ofSeconds(1), loop.timers())
                .onBackpressureDrop()
                .concatMap(second -> loop.background().internalCall(isDiscovering))
                .filter(awaitsMembers -> !awaitsMembers)
                .elementAt(MAX_WAIT_SECONDS - 1);
    }

    private void onDeadline() {
        LOG.warn(
                "{}: writes have waited {} s for the check of their topics (strict), and are applied without it",
                loop.id().name(),
                MAX_WAIT_SECONDS);
        stopWaiting();
    }

    /** Lets all waiting and later calls go on. Those to a topic that is held back still fail. Safe for any thread. */
    public void stopWaiting() {
        releaseAfter(() -> hasStoppedWaiting = true);
    }
}
