package io.fluxgossip.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.Selector;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The pool grows for tasks that wait, and only for those. Time is counted in checks, which are 10 ms apart. */
class ThreadGrowthTest {

    private static final int BLOCKING = 300;
    private static final int MAX_CHECKS = 10;
    private static final int PROCESSORS = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final BlockingQueue<Runnable> checks = new LinkedBlockingQueue<>();
    private final AtomicInteger threadCount = new AtomicInteger();
    private final Semaphore end = new Semaphore(0);
    private volatile Predicate<Thread> isWaiting = thread -> true;
    private volatile boolean canStartThreads = true;

    private final UserThreads threads = new UserThreads(
            "growing",
            work -> {
                if (!canStartThreads) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                threadCount.incrementAndGet();
                Thread thread = new Thread(work);
                thread.setDaemon(true);
                return thread;
            },
            checks::add,
            thread -> isWaiting.test(thread));

    @AfterEach
    void release() {

        end.release(2 * UserThreads.MAX_THREADS);
        threads.stopIdling();
    }

    /** Runs up to this many checks, each when all threads are blocked, and stops when the latch is open. */
    private void check(int maxChecks, CountDownLatch latch) throws InterruptedException {
        for (int check = 0; check < maxChecks; check++) {
            while (end.getQueueLength() < threadCount.get() || checks.isEmpty()) {
                if (latch.await(1, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
            checks.remove().run();
        }
    }

    @Test
    @Timeout(60)
    void aTaskBehindHundredsThatBlockRunsAfterAFewChecks() throws InterruptedException {
        CountDownLatch last = new CountDownLatch(1);
        IntStream.range(0, BLOCKING).forEach(task -> threads.execute(end::acquireUninterruptibly));
        threads.execute(last::countDown);

        check(MAX_CHECKS, last);

        assertThat(last.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    @Timeout(60)
    @Tag("slow")
    void poolStopsGrowingAtItsCeiling() throws InterruptedException {
        IntStream.range(0, UserThreads.MAX_THREADS + 100).forEach(task -> threads.execute(end::acquireUninterruptibly));

        check(40, new CountDownLatch(1));

        assertThat(threadCount).hasValue(UserThreads.MAX_THREADS);
    }

    @Test
    @Timeout(60)
    void tasksThatComputeGetFurtherThreadsOnlyIfTheyDoNotEnd() throws InterruptedException {

        isWaiting = thread -> false;
        IntStream.range(0, BLOCKING).forEach(task -> threads.execute(end::acquireUninterruptibly));

        for (int check = 0; check < 200; check++) {
            check(1, new CountDownLatch(1));
            assertThat(threadCount).hasValueLessThanOrEqualTo(check < MAX_CHECKS ? PROCESSORS : PROCESSORS + 8);
        }
        assertThat(threadCount).hasValueGreaterThan(PROCESSORS);
    }

    @Test
    @Timeout(60)
    void tasksThatWaitInNativeCodeGetFurtherThreads() throws IOException, InterruptedException {
        isWaiting = UserThreads::isWaiting;
        CountDownLatch last = new CountDownLatch(1);
        try (Selector selector = Selector.open()) {
            IntStream.range(0, PROCESSORS).forEach(task -> threads.execute(new FutureTask<>(() -> selector.select())));
            threads.execute(last::countDown);

            for (int check = 0; check < MAX_CHECKS && !last.await(50, TimeUnit.MILLISECONDS); check++) {
                checks.take().run();
            }

            assertThat(last.getCount()).isZero();
        }
    }

    @Test
    @Timeout(60)
    void taskRunsOnceAThreadCanBeStartedAgain() throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        canStartThreads = false;
        threads.execute(done::countDown);
        checks.take().run();

        canStartThreads = true;
        checks.take().run();

        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
    }
}
