package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Three simulated nodes on which a {@link Feature} is measured. They all run on the calling thread. */
final class FeatureCluster implements AutoCloseable {

    static final TopicSpec<String, Order> ORDERS = TopicSpec.of("orders", Codec.utf8(), Codec.json(Order.class));

    /** Number of operations before the measured ones. */
    private static final int WARM_UP = 20;

    private static final int OPERATIONS = 100;

    /** The time after each operation, in which it reaches all nodes. */
    private static final Duration STEP = Duration.ofMillis(5);

    private static final Duration SETTLING = Duration.ofSeconds(15);

    private static final com.sun.management.ThreadMXBean THREADS =
            (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final MemoryStorage disks = new MemoryStorage(1);
    private final SimulatedCluster cluster =
            SimulatedCluster.of(3, 1, node -> node.storage(disks)).latency(Duration.ofMillis(1));
    private long sentBytes;

    /** A row of the measured topics. Ten orders have the same customer. */
    record Order(String customer, String state, long cents) {

        static Order of(int number, int revision) {
            long cents = (number * 7_919L + revision * 104_729L) % 1_000_000;
            return new Order("customer-" + number / 10, "state-" + (number + revision) % 3, cents);
        }
    }

    /** The costs of one operation on all nodes together, in bytes. */
    record Cost(long allocated, long sent) {}

    FeatureCluster() {
        cluster.hooks().onMessage((from, to, message) -> sentBytes += WireSize.bytesOf(message));
    }

    /** Returns a key. All have the same length, so that larger topics do not have longer messages. */
    static String key(int number) {
        return "key-" + (1_000_000 + number);
    }

    SimulatedCluster simulation() {
        return cluster;
    }

    List<GossipNode> nodes() {
        return cluster.nodes();
    }

    /** Opens {@link #ORDERS} on all nodes, with this number of rows. */
    List<Topic<String, Order>> orders(int rows) {
        List<Topic<String, Order>> topics = cluster.topics(ORDERS);
        run(topics.getFirst().putAll(Flux.range(0, rows).map(row -> Map.entry(key(row), Order.of(row, 0)))));
        settle();
        return topics;
    }

    void settle() {
        cluster.advance(SETTLING);
    }

    /** Runs a call to its end, and throws if it fails. */
    void run(Mono<?> call) {
        CompletableFuture<?> result = call.toFuture();
        cluster.advance(STEP);
        if (!result.isDone()) {
            cluster.runUntil(result::isDone);
        }
        result.join();
    }

    /** Returns the mean cost of an operation, which receives its number. */
    Cost costOfEach(IntConsumer operation) {
        settle();
        for (int number = 0; number < WARM_UP; number++) {
            operation.accept(number);
        }
        return costOf(OPERATIONS, () -> {
            for (int number = WARM_UP; number < WARM_UP + OPERATIONS; number++) {
                operation.accept(number);
            }
        });
    }

    /** Returns the cost of some work, divided by the number of items that it handles. */
    Cost costOf(int items, Runnable work) {
        long allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
        long sentBefore = sentBytes;
        work.run();
        return new Cost(
                (THREADS.getCurrentThreadAllocatedBytes() - allocatedBefore) / items, (sentBytes - sentBefore) / items);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
