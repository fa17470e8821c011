package io.fluxgossip.rsocket.encryption;

import io.fluxgossip.model.NodeId;
import io.netty.channel.Channel;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Computes the TLS handshakes of one direction, on a thread that ends when it is idle.
 *
 * <p>A handshake needs several computations. They run in the order of their arrival, but the newest first while the
 * thread is overloaded (adaptive LIFO: Maurer, <i>Fail at Scale</i>, ACM Queue 2015). A slow node would otherwise begin
 * all handshakes and end none before its peers give up, and their repetitions would keep it overloaded.
 */
final class HandshakeThread {

    /** Number of computations that may wait. A handshake for which there is no room fails. */
    private static final int MAX_WAITING = 4_096;

    /** The thread is overloaded while a computation has waited longer than this. */
    private static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Computation(Channel channel, Runnable work, long sinceNanos) {

        boolean isOverdue() {
            return channel.isActive() && System.nanoTime() - sinceNanos > OVERLOAD_NANOS;
        }
    }

    private final BlockingDeque<Computation> waiting = new LinkedBlockingDeque<>(MAX_WAITING);
    private final Executor thread;

    HandshakeThread(NodeId node) {
        thread = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform()
                        .name("gossip-" + node.name() + "-tls")
                        .daemon()
                        .inheritInheritableThreadLocals(false)
                        .factory());
    }

    Executor executorFor(Channel channel) {
        return work -> submit(new Computation(channel, work, System.nanoTime()));
    }

    private void submit(Computation computation) {
        if (!waiting.offerLast(computation)) {
            throw new RejectedExecutionException(MAX_WAITING + " computations of TLS handshakes are waiting");
        }
        thread.execute(this::computeNext);
    }

    private void computeNext() {
        Computation next = waiting.getFirst().isOverdue() ? waiting.removeLast() : waiting.removeFirst();
        next.work.run();
    }
}
