package io.fluxgossip.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.SteppedScheduler;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.loop.Deliveries;
import io.fluxgossip.node.loop.Delivery;
import io.fluxgossip.node.stream.ChangeLog;
import io.fluxgossip.node.stream.KeyedSubscription;
import io.fluxgossip.node.stream.LoggedChange;
import io.fluxgossip.node.stream.PartialLogs;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.table.TrieSnapshot;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Measures what subscribers cost a writer, in bytes allocated by the writing thread, which do not depend on machine
 * load.
 */
class StreamCostsTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @AutoClose("dispose")
    private final GossipNode node =
            NodeSpec.of("test", "n").start(new NoNetwork()).blockOptional(LIMIT).orElseThrow();

    private final Topic<String, String> topic = node.topic(TestNodes.SPEC);

    /** Returns the bytes allocated per put, after a warm-up that loads all classes. */
    private long bytesPerPut() {
        puts(2_000);
        return Allocations.of(() -> puts(2_000)) / 2_000;
    }

    private void puts(int count) {
        for (int i = 0; i < count; i++) {
            topic.put("k" + i % 100, "v").block(LIMIT);
        }
    }

    @Test
    void aThousandSubscribersOfChangesCostTheWriterLittle() throws InterruptedException {
        CountDownLatch caughtUp = new CountDownLatch(1_000);
        for (int i = 0; i < 1_000; i++) {
            topic.changes()
                    .filter(change -> change instanceof Change.CaughtUp)
                    .subscribe(change -> caughtUp.countDown());
        }
        assertThat(caughtUp.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(bytesPerPut()).isLessThan(5_000);
    }

    @Test
    void subscribersOfOtherKeysCostAWriteNothing() {
        long alone = bytesPerPut();
        int subscribers = 10_000;
        for (int i = 0; i < subscribers; i++) {
            topic.value("other" + i).subscribe();
        }
        assertThat(bytesPerPut()).as("not a byte for each").isLessThan(alone + subscribers);
    }

    @Test
    void watchersOfOtherPrefixesCostAWriteNothing() {
        long alone = bytesPerPut();
        int watchers = 1_000;
        for (int i = 0; i < watchers; i++) {
            topic.changes(Watch.prefix("other/" + i % 10)).subscribe();
        }
        assertThat(bytesPerPut()).as("not a byte for each").isLessThan(alone + watchers);
    }

    @Test
    @Tag("slow")
    void noSingleWriteDoesTheWorkOfStalledWatchers() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> prices = cluster.topics(TestNodes.SPEC).get(0);
            for (int client = 0; client < 300; client++) {
                prices.changes(Watch.keys("index", "own" + client))
                        .concatMap(change -> Mono.never())
                        .subscribe();
            }
            cluster.advance(Duration.ofSeconds(1));

            for (int i = 0; i < 20_000; i++) {
                assertThat(Allocations.of(() -> prices.put("index", "1").block(LIMIT)))
                        .isLessThan(4 << 20);
            }
        }
    }

    private static long bytesOfBarrier(int keys) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, String> routes = cluster.topics(TestNodes.SPEC).get(0);
            routes.putAll(Flux.range(0, keys).map(key -> Map.entry("k" + key, "v")))
                    .subscribe();
            long least = Long.MAX_VALUE;
            for (int i = 0; i < 3; i++) {
                cluster.advance(Duration.ofSeconds(5));
                least = Math.min(
                        least,
                        Allocations.of(() -> cluster.runUntil(routes.put("eu", "v")
                                .then(routes.converged().next())
                                .toFuture()::isDone)));
            }
            return least;
        }
    }

    @Test
    void barrierOnTenTimesTheKeysAllocatesAtMostTwiceAsMuch() {
        assertThat(bytesOfBarrier(50_000)).isLessThan(2 * bytesOfBarrier(5_000));
    }

    /** A set of one key that counts calls of {@code contains}. */
    private static final class CountingKeySet extends AbstractSet<Bytes> {
        private final Bytes key;
        private final AtomicInteger containsCalls;

        CountingKeySet(Bytes key, AtomicInteger containsCalls) {
            this.key = key;
            this.containsCalls = containsCalls;
        }

        @Override
        public boolean contains(Object other) {
            containsCalls.incrementAndGet();
            return key.equals(other);
        }

        @Override
        public Iterator<Bytes> iterator() {
            return Set.of(key).iterator();
        }

        @Override
        public int size() {
            return 1;
        }
    }

    @Test
    void watchersAreFoundByTheirKey() {
        AtomicInteger containsCalls = new AtomicInteger();
        AtomicInteger reads = new AtomicInteger();
        SteppedScheduler steps = new SteppedScheduler();
        ChangeLog.Reader<Bytes, Entry> store = key -> {
            reads.incrementAndGet();
            return null;
        };
        Delivery delivery = Deliveries.on(steps, steps);
        ChangeLog.Source<Bytes, Entry> source =
                new ChangeLog.Source<>(store, Entry::isShown, () -> TrieSnapshot.of(Stream.<Entry>empty(), Entry::key));
        PartialLogs logs = new PartialLogs(part -> new PartialLogs.PartLog(
                new ChangeLog<>(source, Deliveries.budgetOn(delivery), delivery::runInLoop), change -> {}));
        for (int i = 0; i < 1_000; i++) {
            PartialLogs.Part part = new PartialLogs.Part.Keys(new CountingKeySet(Bytes.utf8("k" + i), containsCalls));
            logs.<String>flux(
                            part, log -> log.subscribers().flux(subscriber -> new SilentSubscription(subscriber, log)))
                    .subscribe();
        }
        steps.runAll();
        int before = reads.get();
        logs.append(new LoggedChange<>(new Update(Bytes.utf8("k7"), null, null, false)));
        steps.runAll();
        assertThat(reads.get() - before).isEqualTo(1);
        assertThat(containsCalls).hasValue(0);
    }

    /** A subscription that emits no events. */
    private static final class SilentSubscription extends KeyedSubscription<Bytes, Entry, String> {
        SilentSubscription(CoreSubscriber<? super String> subscriber, ChangeLog<Bytes, Entry> log) {
            super(subscriber, log, /* updatesOnly= */ false);
        }

        @Override
        @Nullable
        public String toElement(Bytes key, @Nullable Entry before, @Nullable Entry now) {
            return null;
        }
    }
}
