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
 * short; further ones are started when tasks wait and the others do not return. Submitting a task never blocks, so
 * event loops can do it. A thread ends after a minute without work.
 */
public final class UserThreads implements Executor {

    private static final long CHECK_MILLIS = 10;
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MIN_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final String name;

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

    private UserThreads(String name) {
        this.name = name;
    }

    /** A scheduler without delays; its threads are named after it. */
    public static Scheduler scheduler(String name) {
        return Schedulers.fromExecutor(new UserThreads(name));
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
            checkLater();
        }
    }

    private void checkLater() {
        Schedulers.parallel().schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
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
            for (int i = 0; i < MIN_THREADS; i++) {
                addThread(all + MIN_THREADS);
            }
        }
        begunBefore = now;
        checkLater();
    }
}
