package io.fluxgossip.node.loop;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Threads that run code of the application, which may block. As many threads as processors are used while tasks are
 * short; further ones are started when tasks wait and the others do not return. Submitting a task never blocks, so
 * event loops can do it. A thread ends after a minute without work.
 */
public final class UserThreads implements Executor {

    private static final long LOOK_MILLIS = 10;
    private static final long IDLE_SECONDS = 60;
    private static final int MIN_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final String name;

    /** A new thread would inherit the loader of the shared thread that starts it, which may be outdated. */
    private final @Nullable ClassLoader application = Thread.currentThread().getContextClassLoader();

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /**
     * A permit for each task, given when it is there to be taken. A {@link java.util.concurrent.LinkedTransferQueue}
     * would do without, but on Java 17 those who wait for it may spin for good (JDK-8301341).
     */
    private final Semaphore waiting = new Semaphore(0);

    private final AtomicInteger threads = new AtomicInteger();
    private final LongAdder begun = new LongAdder();
    private final AtomicBoolean watched = new AtomicBoolean();

    /** By the one who looks, alone. */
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
        waiting.release();
        if (waiting.availablePermits() > waiting.getQueueLength()) { // not every task has an idle thread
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

    /** A task may have come after the thread had found none, and before it was gone. */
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
        Runnable task = isThereOne() ? tasks.poll() : null;
        if (task != null) {
            begun.increment();
            task.run();
        }
        return task != null;
    }

    private boolean isThereOne() {
        try {
            return waiting.tryAcquire(IDLE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException ofTheLastTask) {
            return waiting.tryAcquire();
        }
    }

    /** Who ends watching looks once more: a task may have come before that was seen. */
    private void watch() {
        if (!tasks.isEmpty() && watched.compareAndSet(false, true)) {
            lookLater();
        }
    }

    private void lookLater() {
        Schedulers.parallel().schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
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
        lookLater();
    }
}
