package io.fluxgossip.benchmarks.jmh;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.merge.MergeKind;
import io.fluxgossip.protocol.merge.MergeSettings;
import io.fluxgossip.protocol.merge.MergedTopic;
import io.fluxgossip.protocol.merge.WriterPresence;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Shows whether the cost of reading a counter grows with its number of writers. It should grow only for the first read
 * after a change.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class MergingBenchmark {

    private static final Bytes KEY = Cores.key(1);
    private static final TopicConfig CONFIG = TopicConfig.of(Cores.TOPIC);

    private static final WriterPresence ALL_PRESENT = new WriterPresence() {
        @Override
        public Status statusOf(NodeId run) {
            return Status.PRESENT;
        }

        @Override
        public int failedMemberCount() {
            return 0;
        }

        @Override
        public boolean mayWrite() {
            return true;
        }

        @Override
        public int olderMemberCount() {
            return 0;
        }
    };

    private static MergedTopic counterOf(NodeId node) {
        MergedTopic topic = new MergedTopic(
                new MergeSettings(MergeKind.COUNTER, false, 0),
                CONFIG,
                ALL_PRESENT,
                now -> now,
                (cell, fault) -> {
                    throw fault;
                },
                () -> {});
        topic.onOpened(Cores.NOW, node, Replica.empty(CONFIG, node));
        return topic;
    }

    /** A counter that each of several nodes has incremented once. */
    @State(Scope.Benchmark)
    public static class Counted {

        /** Number of nodes that increment the counter. */
        @Param({"1", "10", "100", "1000"})
        public int writers;

        private final MergedTopic reader = counterOf(Cores.HERE);
        private final MergedTopic writer = counterOf(Cores.THERE);
        private @Nullable Entry last;
        private int written;

        /** Applies one increment of each writer. */
        @Setup
        public void count() {
            for (int other = 1; other < writers; other++) {
                NodeId origin = Cores.origin(other);
                apply(null, write(counterOf(origin), origin));
            }
            increment();
        }

        private Entry write(MergedTopic topic, NodeId origin) {
            PendingWrite write = topic.add(KEY, 1);
            written++;
            return new Entry(write.key(), write.value(), new Version(Cores.time(written), origin));
        }

        private void apply(@Nullable Entry before, Entry cell) {
            reader.onCellsChanged(List.of(Update.of(cell, before)));
        }

        void increment() {
            Entry next = write(writer, Cores.THERE);
            writer.onCellsChanged(List.of(Update.of(next, last)));
            apply(last, next);
            last = next;
        }

        @Nullable
        Bytes read() {
            Entry sum = reader.store().getPrepared(KEY, UnaryOperator.identity());
            return sum == null ? null : sum.value();
        }
    }

    /** Reads the unchanged counter. */
    @Benchmark
    public @Nullable Bytes read(Counted counted) {
        return counted.read();
    }

    /** Applies an increment of one node, and reads the sum. */
    @Benchmark
    public @Nullable Bytes countAndRead(Counted counted) {
        counted.increment();
        return counted.read();
    }
}
