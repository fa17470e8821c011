package io.fluxgossip.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Held;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.Latches;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.loop.UserThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Checks that a blocking subscriber delays neither other subscribers nor the results that it waits for. */
class BlockingSubscribersTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int MANY = 100;

    private final CountDownLatch end = new CountDownLatch(1);

    @AfterEach
    void release() {
        end.countDown();
    }

    private static Topic<String, String> topic(NodeSpec spec) {
        GossipNode node = spec.timers(VirtualTimeScheduler.create())
                .start(new NoNetwork())
                .blockOptional(LIMIT)
                .orElseThrow();
        return node.topic(TestNodes.SPEC);
    }

    @Test
    void blockingSubscribersDoNotDelayOtherSubscribers() {
        Topic<String, String> topic = topic(NodeSpec.of("test", "n"));
        for (int i = 0; i < MANY; i++) {
            topic.changes().subscribe(change -> Latches.await(end, LIMIT));
        }
        CountDownLatch received = new CountDownLatch(MANY);
        for (int i = 0; i < MANY; i++) {
            topic.value("k").filter(Optional.of("last")::equals).subscribe(value -> received.countDown());
        }
        for (int i = 0; i < 10; i++) {
            topic.put("k", "v" + i).block(LIMIT);
        }
        topic.put("k", "last").block(LIMIT);
        Latches.await(received, LIMIT);
    }

    /** All threads of the scheduler block on a write, so the results must be delivered on other threads. */
    @Test
    void handlersMayWaitForTheirOwnWritesOnAnyScheduler() {
        Scheduler two = Schedulers.newBoundedElastic(2, 1_000, "two");
        Topic<String, String> topic = topic(NodeSpec.of("test", "n").delivery(two));
        int writes = 200;
        CountDownLatch written = new CountDownLatch(MANY * writes);
        for (int i = 0; i < MANY; i++) {
            String own = "answer-" + i;
            topic.changes().filter(change -> change instanceof Change.CaughtUp).subscribe(change -> {
                for (int write = 0; write < writes; write++) {
                    topic.put(own, "v" + write).block(LIMIT);
                    written.countDown();
                }
            });
        }
        Latches.await(written, LIMIT);
        two.dispose();
    }

    @Test
    void waitForDeliveryThreadIsExcludedFromAcknowledgementTimeout() {
        Scheduler one = Schedulers.newBoundedElastic(1, 1_000, "one");
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        GossipNode node = NodeSpec.of("test", "n")
                .delivery(one)
                .timers(time)
                .start(new NoNetwork())
                .blockOptional(LIMIT)
                .orElseThrow();
        Topic<String, String> topic = node.topic(TestNodes.SPEC);
        topic.ready().block(LIMIT);
        Version version = topic.put("k", "v").blockOptional(LIMIT).orElseThrow();
        one.schedule(() -> Latches.await(end, LIMIT));
        CompletableFuture<@Nullable Held> held =
                topic.whenHeldBy(version, Ack.all(), Duration.ofSeconds(1)).toFuture();
        time.advanceTimeBy(Duration.ofSeconds(2));
        end.countDown();
        assertThat(held).succeedsWithin(LIMIT).extracting(Held::by).isEqualTo(Set.of("n"));
        one.dispose();
    }

    /**
     * BlockHound fails this test if scheduling takes a lock, which is contended when many threads submit tasks at once.
     */
    @Test
    void nonBlockingThreadsCanScheduleSubscriberTasks() {
        Executor threads = new UserThreads("subscribers");
        int tasks = 200_000;
        CountDownLatch run = new CountDownLatch(4 * tasks);
        Flux.range(0, 4)
                .flatMap(worker -> Mono.fromRunnable(() -> {
                            for (int i = 0; i < tasks; i++) {
                                threads.execute(run::countDown);
                            }
                        })
                        .subscribeOn(Schedulers.parallel()))
                .blockLast(LIMIT);
        Latches.await(run, LIMIT);
    }

    @Test
    void callerThatBlocksAfterASharedSignalDelaysNoOtherCaller() {
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        GossipNode node = NodeSpec.of("test", "n")
                .seeds(Seeds.fixed(new Address("elsewhere", 1)))
                .joinUnansweredWithin(Duration.ofMinutes(2))
                .timers(time)
                .start(new NoNetwork())
                .blockOptional(LIMIT)
                .orElseThrow();
        Topic<String, String> topic = node.topic(TestNodes.SPEC);
        CountDownLatch signalled = new CountDownLatch(9);
        Runnable block = () -> {
            signalled.countDown();
            Latches.await(end, LIMIT);
        };
        Topic<String, String> closing = node.topic(TopicSpec.of("closing", Codec.utf8(), Codec.utf8()));
        closing.put("k", "v").block(LIMIT);
        for (int i = 0; i < 3; i++) {
            Stream.of(topic.ready(), closing.leave().onErrorComplete(), node.onDispose())
                    .forEach(signal -> signal.subscribe(null, null, block));
        }

        time.advanceTimeBy(Duration.ofMinutes(3));
        node.dispose();

        Latches.await(signalled, LIMIT);
    }

    @Test
    void subscribersAreServedWhileTheApplicationOccupiesItsParallelScheduler() {
        try (GossipNode node = NodeSpec.of("test", "n")
                .start(new NoNetwork())
                .blockOptional(LIMIT)
                .orElseThrow()) {
            Topic<String, String> topic = node.topic(TestNodes.SPEC);
            for (int i = 0; i < 4 * Schedulers.DEFAULT_POOL_SIZE; i++) {
                Schedulers.parallel().schedule(() -> {
                    while (end.getCount() > 0) {
                        // BlockHound would end the task at Thread.onSpinWait().
                    }
                });
            }
            CountDownLatch received = new CountDownLatch(MANY);
            for (int i = 0; i < MANY; i++) {
                topic.changes(Watch.<String>all().updatesOnly()).subscribe(change -> {
                    received.countDown();
                    Latches.await(end, LIMIT);
                });
            }

            topic.put("k", "v").block(LIMIT);

            Latches.await(received, LIMIT);
            end.countDown();
        }
    }

    @Test
    void newPrefixWatchesUseNoThreadForResults() {
        GossipNode node = NodeSpec.of("test", "watched")
                .timers(VirtualTimeScheduler.create())
                .start(new NoNetwork())
                .blockOptional(LIMIT)
                .orElseThrow();
        Topic<String, String> topic = node.topic(TestNodes.SPEC);

        Flux.range(0, MANY)
                .flatMap(user -> topic.changes(Watch.prefix(user + "/")).next())
                .blockLast(LIMIT);

        assertThat(Thread.getAllStackTraces().keySet())
                .map(Thread::getName)
                .contains("gossip-watched-subscribers")
                .doesNotContain("gossip-watched-answers");
        node.dispose();
    }
}
