package io.fluxgossip.node.loop;

import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Threads that run code of the application, which may block. As many threads as processors are used while tasks are
 * short; while tasks wait and the threads do not return, their number grows by half every 10 ms. Submitting a task
 * never blocks, so event loops can do it. A thread ends after a minute without work.
 */
public final class UserThreads implements Executor {

    private static final long CHECK_MILLIS = 10;
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MIN_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());

    /** Largest number of threads that one check starts, since it runs on a shared timer thread. */
    private static final int MAX_GROWTH = 64;

    private final String name;

    /** Runs a check after {@value #CHECK_MILLIS} ms. */
    private final Executor later;

    /** A new thread would inherit the loader of the shared thread that starts it, which may be outdated. */
    private final @Nullable ClassLoader application = Thread.currentThread().getContextClassLoader();

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /**
     * Threads that wait for a task, the most recent first. A task wakes exactly one, whose caches are the warmest. A
     * semaphore would wake the next waiting thread as well.
     */
    private final Deque<Thread> idle = new ConcurrentLinkedDeque<>();

    private final AtomicInteger threads = new AtomicInteger();
    private final LongAdder begun = new LongAdder();
    private final AtomicBoolean watched = new AtomicBoolean();

    /** The number of tasks that had begun at the previous check. */
    private long begunBefore;

    UserThreads(String name, Executor later) {
        this.name = name;
        this.later = later;
    }

    /** A scheduler without delays; its threads are named after it. */
    public static Scheduler scheduler(String name) {
        return Schedulers.fromExecutor(new UserThreads(
                name, check -> Schedulers.parallel().schedule(check, CHECK_MILLIS, TimeUnit.MILLISECONDS)));
    }

    /** Whether the calling thread is one of these, of whichever node. */
    static boolean isCurrent() {
        return Thread.currentThread() instanceof UserThread;
    }

    private static final class UserThread extends Thread {
        UserThread(Runnable work, String name) {
            super(work, name);
        }
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        Thread waiting = idle.pollFirst();
        if (waiting != null) {
            LockSupport.unpark(waiting);
        } else {
            addThread(MIN_THREADS);
            watch();
        }
    }

    private void addThread(int most) {
        int before = threads.getAndUpdate(now -> now < most ? now + 1 : now);
        if (before < most) {
            Thread thread = new UserThread(this::work, name);
            thread.setDaemon(true);
            thread.setContextClassLoader(application);
            thread.start();
        }
    }

    /** Runs tasks until none has come for a minute. One may come while this thread ends, and needs another. */
    private void work() {
        try {
            boolean hasRun;
            do {
                hasRun = runNext();
            } while (hasRun);
        } finally {
            threads.decrementAndGet();
            if (!tasks.isEmpty()) {
                addThread(MIN_THREADS);
                watch();
            }
        }
    }

    /** The task has a stack frame of its own, so that an idle thread does not retain its last subscriber. */
    private boolean runNext() {
        Runnable task = tasks.poll();
        if (task == null) {
            return awaitTask();
        }
        begun.increment();
        Thread.interrupted(); // An interrupt was meant for the previous task.
        task.run();
        return true;
    }

    /** Returns false after a minute without a task. The queue is checked after registering, so no task is missed. */
    private boolean awaitTask() {
        Thread self = Thread.currentThread();
        long sinceNanos = System.nanoTime();
        idle.addFirst(self);
        Thread.interrupted();
        if (tasks.isEmpty()) {
            LockSupport.parkNanos(this, IDLE_NANOS);
        }
        boolean wasWoken = !idle.remove(self);
        return wasWoken || System.nanoTime() - sinceNanos < IDLE_NANOS;
    }

    /** Checks every {@value #CHECK_MILLIS} ms, while tasks wait, whether the threads are blocked. */
    private void watch() {
        if (!tasks.isEmpty() && watched.compareAndSet(false, true)) {
            later.execute(this::check);
        }
    }

    private void check() {
        if (tasks.isEmpty()) {
            watched.set(false);
            watch();
            return;
        }
        long now = begun.sum();
        int all = threads.get();
        if (now - begunBefore < all) {
            int growth = Math.min(MAX_GROWTH, Math.max(MIN_THREADS, all / 2));
            for (int i = 0; i < growth && !tasks.isEmpty(); i++) {
                addThread(all + growth);
            }
        }
        begunBefore = now;
        later.execute(this::check);
    }
}
