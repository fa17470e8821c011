package io.fluxgossip.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How soon a task gets a thread if many tasks before it block. Time is counted in checks, which are 10 ms apart. */
class ThreadGrowthTest {

    private static final int BLOCKING = 300;
    private static final int MAX_CHECKS = 15;

    @Test
    void aTaskBehindHundredsThatBlockRunsAfterAFewChecks() throws InterruptedException {
        Queue<Runnable> checks = new ConcurrentLinkedQueue<>();
        UserThreads threads = new UserThreads("growing", checks::add);
        Semaphore end = new Semaphore(0);
        CountDownLatch last = new CountDownLatch(1);
        try {
            for (int task = 0; task < BLOCKING; task++) {
                threads.execute(end::acquireUninterruptibly);
            }
            threads.execute(last::countDown);
            for (int check = 0; check < MAX_CHECKS && !checks.isEmpty(); check++) {
                checks.remove().run();
            }
            assertThat(last.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            end.release(BLOCKING);
        }
    }
}
