package io.fluxgossip.node.loop;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.time.SteppedTime;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Runs the inputs of a node's core, and provides the node's clock, timers and threads.
 *
 * <p>Invariant: one task runs "within the loop" at a time, in the order of submission. The loop has no thread: see
 * {@link SerialLoop}. Code of the application never runs within it, but on {@link #delivery()}.
 */
public final class Loop {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final NodeId id;
    private final Scheduler timers;
    private final Scheduler delivery;

    /** Apart from {@link #delivery}, where all threads may wait for answers. */
    private final Scheduler answers;

    private final SerialLoop loop;
    private final Runnable before;
    private final WaitingCalls waitingCalls = new WaitingCalls();
    private final WaitingCalls parkedCalls = new WaitingCalls();

    /** Runs the delayed tasks of the node. Closing the node cancels them. */
    private final Scheduler.Worker timer;

    private final long startMillis;
    private final long startNanos;

    private Effect.@Nullable Handler effects;

    private volatile boolean closed;

    /** Whether a task since the last review was more than an update. Used within the loop. */
    private boolean isReviewDue;

    /** Whether users may write. */
    private volatile boolean writable = true;

    /** Runs {@code before} ahead of each input and call, and {@code afterwards} after each turn of them. */
    public Loop(NodeId id, Scheduler timers, Scheduler delivery, Runnable before, Runnable afterwards) {
        this.before = before;
        this.id = id;
        this.timers = timers;
        this.delivery = delivery;
        this.answers = UserThreads.scheduler("gossip-" + id.name() + "-answers");
        this.timer = timers.createWorker();
        this.startMillis = timers.now(TimeUnit.MILLISECONDS);
        this.startNanos = timers.now(TimeUnit.NANOSECONDS);
        this.loop = new SerialLoop(afterwards, UserThreads.scheduler("gossip-" + id.name() + "-loop")::schedule);
    }

    /** Sets the handler that performs effects. Called once, before the first input. */
    public void carryOutBy(Effect.Handler handler) {
        effects = handler;
    }

    public NodeId id() {
        return id;
    }

    /**
     * Returns the time of inputs in milliseconds. It begins at the machine's clock, and is not affected if that is set.
     */
    public long now() {
        return startMillis + TimeUnit.NANOSECONDS.toMillis(timers.now(TimeUnit.NANOSECONDS) - startNanos);
    }

    /** The machine's clock, in milliseconds since the epoch; it may be set. */
    public long clockMillis() {
        return timers.now(TimeUnit.MILLISECONDS);
    }

    public Scheduler timers() {
        return timers;
    }

    /** The scheduler on which subscribers are called. */
    public Scheduler delivery() {
        return delivery;
    }

    /** Bounds the calls that wait for seconds: events without room, and writes to a topic that is not ready. */
    public WaitingCalls parkedCalls() {
        return parkedCalls;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Within the loop: users cannot write from here on. */
    public void endWrites() {
        writable = false;
    }

    /** Fails if the node has stopped accepting writes. */
    public void checkWritable() {
        if (!writable) {
            throw new NodeClosedException(id.toString());
        }
    }

    /**
     * Blocks the calling thread until this is done, unless it is an event loop or a thread of a node: those must not
     * block.
     *
     * @return false if it takes longer than that
     */
    public boolean await(Mono<Void> end, long longestMillis) {
        if (!mayBlock() || UserThreads.isCurrent()) {
            return true;
        }
        CountDownLatch done = new CountDownLatch(1);
        end.subscribe(null, null, done::countDown);
        try {
            return done.await(longestMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Whether the calling thread may wait for this node. */
    public boolean mayBlock() {
        return !Schedulers.isInNonBlockingThread() && !(timers instanceof SteppedTime time && time.isStanding());
    }

    // Inputs

    /** Runs a task within the loop, also when the node is closed. */
    public void run(Runnable task) {
        loop.run(() -> {
            isReviewDue = true;
            task.run();
        });
    }

    /** Runs a task within the loop, unless the node is closed. */
    public void submit(Runnable task) {
        loop.run(() -> {
            if (!closed) {
                isReviewDue = true;
                before.run();
                task.run();
            }
        });
    }

    /** Runs an input of the core with the current time, and performs its effects, unless the node is closed. */
    public void input(LongFunction<List<Effect>> input) {
        submit(() -> carryOut(input.apply(now())));
    }

    /** Runs an input like {@link #input}, but without a review afterwards, since the input only moves entries. */
    public void update(LongFunction<List<Effect>> input) {
        loop.run(() -> {
            if (!closed) {
                before.run();
                carryOut(input.apply(now()));
            }
        });
    }

    /** Asks for a review after this turn, for an update that has changed more than entries. Called within the loop. */
    public void requestReview() {
        isReviewDue = true;
    }

    /** Returns whether membership and health may have changed since the last call. Called within the loop. */
    public boolean takeReview() {
        boolean wasDue = isReviewDue;
        isReviewDue = false;
        return wasDue;
    }

    /** Runs after a while, on a thread of the timers, unless the node is closed by then. */
    public void later(Runnable task, long delayMillis) {
        try {
            timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            LOG.trace("node {} is closing", id, closing);
        }
    }

    /** Performs effects in their order. One that fails does not stop the others. Called within the loop. */
    public void carryOut(List<Effect> some) {
        Effect.Handler handler = Objects.requireNonNull(effects, "effects have a handler before there are any");
        for (int i = 0; i < some.size(); i++) {
            Effect effect = some.get(i);
            try {
                effect.on(handler);
            } catch (Throwable fault) {
                LOG.error("{} could not carry out {}; the node goes on", id, effect, fault);
            }
        }
    }

    // Questions

    /**
     * Asks the core on behalf of a peer or of this node itself. The answer is emitted within the loop, so that no
     * subscriber can delay it: nothing of the user's may be downstream.
     */
    public <T> Mono<T> internalCall(Callable<T> question) {
        return Mono.create(sink -> run(() -> {
            try {
                sink.success(answer(question));
            } catch (Throwable refused) {
                sink.error(refused);
            }
        }));
    }

    /** Asks the core on behalf of the application; see {@link Call} for the thread on which the answer is emitted. */
    public <T> Mono<T> call(Callable<T> question) {
        return update(reviewed(question), 1);
    }

    /**
     * Asks the core like {@link #call}, but without a review afterwards.
     *
     * @param places the share of the {@link WaitingCalls} that the call takes; 0 for a step of work that was accepted
     *     before, which is never refused or delayed
     */
    public <T> Mono<T> update(Callable<T> question, int places) {
        return Mono.create(sink -> {
            if (!waitingCalls.enter(places, mayBlock())) {
                sink.error(WaitingCalls.refusal("node " + id));
                return;
            }
            ask(new Call<>(
                    () -> {
                        waitingCalls.leave(places);
                        return answer(question);
                    },
                    sink,
                    answers));
        });
    }

    /** Asks the core on behalf of a subscriber, which is called on the delivery scheduler. It is never refused. */
    public <T> Mono<T> callForSubscriber(Callable<T> question) {
        return Mono.create(sink -> ask(new Call<>(() -> answer(reviewed(question)), sink, delivery)));
    }

    private <T> Callable<T> reviewed(Callable<T> question) {
        return () -> {
            isReviewDue = true;
            return question.call();
        };
    }

    private void ask(Call<?> call) {
        loop.run(call);
        call.leave();
    }

    private <T> T answer(Callable<T> question) throws Exception {
        if (closed) {
            throw new NodeClosedException(id.toString());
        }
        before.run();
        return question.call();
    }

    /** Stops accepting inputs. {@code last} runs within the loop, after the inputs that were accepted. */
    public void close(Runnable last) {
        run(() -> {
            closed = true;
            last.run();
        });
        timer.dispose();
    }
}
