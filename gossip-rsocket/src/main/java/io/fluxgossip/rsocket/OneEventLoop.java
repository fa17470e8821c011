package io.fluxgossip.rsocket;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.resources.LoopResources;

/**
 * Runs all sockets of one node on a single event loop. A push to many peers then wakes one thread, and frames of
 * different peers do not compete for the protocol core.
 *
 * <p>The nodes of a JVM share a group of event loops, which ends when the last of them is closed. It is separate from
 * that of Reactor Netty, which the application may block or replace.
 */
final class OneEventLoop implements LoopResources {

    /**
     * Runs each task on a new thread that inherits no thread-locals. It starts the event loop, which would otherwise
     * keep those of the caller, and emits the results of starting and closing, so that the caller cannot block the
     * event loop.
     */
    static final Scheduler NEW_THREAD = Schedulers.fromExecutor(task -> {
        Thread thread = new Thread(null, task, "gossip-start-stop", 0, /* inheritInheritableThreadLocals= */ false);
        thread.setDaemon(true);
        thread.start();
    });

    // Guarded by this class
    private static @Nullable LoopResources current;
    private static final List<EventLoop> LOOP_OF_EACH_USER = new ArrayList<>();

    private final LoopResources shared;
    private final EventLoopGroup group;
    private final EventLoop loop;
    private final AtomicBoolean isReleased = new AtomicBoolean();

    /** Takes the loop with the fewest users. {@code group.next()} would skip some, since Netty also calls it. */
    OneEventLoop() {
        synchronized (OneEventLoop.class) {
            try {
                shared = currentOrNew();
                group = shared.onServer(DEFAULT_NATIVE);
            } catch (LinkageError error) { // Reactor Netty 1.3 on Netty 4.1 fails here first.
                throw NettyVersions.incompatible(error.toString(), error);
            }
            loop = (EventLoop) StreamSupport.stream(group.spliterator(), /* parallel= */ false)
                    .min(Comparator.comparingInt(one -> Collections.frequency(LOOP_OF_EACH_USER, one)))
                    .orElseThrow();
            LOOP_OF_EACH_USER.add(loop);
        }
    }

    private static LoopResources currentOrNew() {
        if (current == null) {
            current = LoopResources.create("gossip-io", DEFAULT_IO_WORKER_COUNT, /* daemon= */ true);
        }
        return current;
    }

    /**
     * Runs a task after the loop has next polled its sockets, unless the loop has ended. A task from another thread can
     * still run in the current turn, but one that the loop schedules itself cannot.
     */
    void runInNextTurn(Runnable task) {
        try {
            loop.execute(() -> {
                var _ = loop.schedule(task, 0, TimeUnit.NANOSECONDS);
            });
        } catch (RejectedExecutionException _) {
            // The last node of the group has closed.
        }
    }

    /** Ends this use. The threads of an unused group finish their tasks first. */
    void release() {
        synchronized (OneEventLoop.class) {
            if (isReleased.compareAndSet(false, true)
                    && LOOP_OF_EACH_USER.remove(loop)
                    && LOOP_OF_EACH_USER.isEmpty()) {
                shared.disposeLater().onErrorComplete().subscribe();
                current = null;
            }
        }
    }

    @Override
    public EventLoopGroup onServer(boolean useNative) {
        return loop;
    }

    /**
     * Passes the shared group instead of the single loop, since Reactor Netty recognizes the native transport by the
     * class of the group.
     */
    @Override
    public <C extends Channel> C onChannel(Class<C> type, EventLoopGroup singleLoop) {
        return shared.onChannel(type, group);
    }

    @Override
    public <C extends Channel> Class<? extends C> onChannelClass(Class<C> type, EventLoopGroup singleLoop) {
        return shared.onChannelClass(type, group);
    }
}
