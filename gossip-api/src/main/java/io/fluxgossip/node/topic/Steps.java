package io.fluxgossip.node.topic;

import io.fluxgossip.Diff;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.pipeline.TopicWriter;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.store.HeapBudget;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.StagedSegments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes several keys of a topic of values together. {@link #write} is a step or fails, and so is each batch of an
 * ordered topic. Another batch is written row by row if it is too large for a step, or if a limit refuses it.
 */
final class Steps<K, V> {

    /** Number of rows from which the size of all rows of a map is estimated. */
    private static final int MIN_SAMPLE = 1_000;

    /** The heap that entries, a map and its encoded writes may take together. */
    private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 6 * 5;

    private final TopicConfig config;
    private final TopicWriter writer;
    private final EntryCodec<K, V> codec;
    private final Replica replica;

    /**
     * The writes for the rows of a map.
     *
     * @param refusal null if all rows are encoded; otherwise the limit that these first ones exceed by themselves
     */
    record Encoded(List<PendingWrite> writes, @Nullable WriteRefusedException refusal) {}

    Steps(TopicConfig config, TopicWriter writer, EntryCodec<K, V> codec, Replica replica) {
        this.config = config;
        this.writer = writer;
        this.codec = codec;
        this.replica = replica;
    }

    /** Implements {@link io.fluxgossip.Topic#write}. */
    Mono<Version> write(Map<K, V> put, Function<Map.Entry<K, V>, PendingWrite> encoder, Set<K> removed) {
        return Mono.defer(() -> {
            requireSmall(put.size(), removed.size());
            Diff<K, V> step = new Diff<>(false, put, removed);
            Encoded puts = encode(step.put(), encoder, /* hasFallback= */ false);
            if (puts.refusal != null) {
                return Mono.error(puts.refusal);
            }
            List<PendingWrite> writes = new ArrayList<>(removed.size() + put.size());
            step.removed().forEach(key -> writes.add(new PendingWrite(codec.encodeKey(key), null)));
            writes.addAll(puts.writes);
            return writer.writeStep(writes);
        });
    }

    /** Implements {@link io.fluxgossip.Topic#putAll(Map)}. */
    Mono<Void> putAll(Map<K, V> rows) {
        if (config.isOrdered()) {
            return write(rows, codec::encodeWrite, Set.of()).then();
        }
        Mono<Void> rowByRow = writer.writeAll(Flux.fromIterable(rows.entrySet()), codec::encodeWrite, config.limits());
        Mono<Void> asStep = Mono.defer(() -> {
            Encoded puts = encode(rows, codec::encodeWrite, /* hasFallback= */ true);
            return puts.refusal == null ? writer.writeBatch(puts.writes) : rowByRow;
        });
        return Mono.defer(() -> isSmall(rows.size(), 0) ? writer.whenRoomFor(rows.size(), asStep) : rowByRow);
    }

    /** Writes an element of a mirror. Its deletes precede its puts. */
    Mono<Void> writeAll(Encoded element) {
        List<PendingWrite> writes = element.writes;
        int removals =
                (int) writes.stream().filter(write -> write.value() == null).count();
        Mono<Void> refusal = element.refusal == null ? Mono.empty() : Mono.error(element.refusal);
        if (config.isOrdered()) {
            requireSmall(writes.size() - removals, removals);
            return element.refusal == null ? writer.writeStep(writes).then() : refusal;
        }
        return element.refusal == null && isSmall(writes.size() - removals, removals)
                ? writer.writeBatch(writes)
                : writer.writeAll(Flux.fromIterable(writes), Function.identity(), config.limits())
                        .then(refusal);
    }

    /** Encodes rows until they could not be written even if they replaced all that the topic holds. */
    Encoded encode(Map<K, V> rows) {
        return encode(rows, codec::encodeWrite, /* hasFallback= */ false);
    }

    /** The map itself is in the heap too, and takes about as much as all of its writes. */
    private boolean hasHeapFor(long heapBytes, int writeCount, int rowCount) {
        long mapBytes = writeCount < MIN_SAMPLE ? heapBytes : heapBytes * rowCount / writeCount;
        HeapBudget budget = writer.heapBudget();
        return budget.hasRoomForStep(heapBytes) && budget.usedBytes() + heapBytes + mapBytes <= MAX_HEAP_BYTES;
    }

    /** @param hasFallback whether the rows can be written one by one, if the heap has no room for a step */
    private Encoded encode(Map<K, V> rows, Function<Map.Entry<K, V>, PendingWrite> encoder, boolean hasFallback) {
        long maxBytes = config.limits().maxBytes();
        long budgetBytes = writer.heapBudget().maxBytes();
        List<PendingWrite> writes = new ArrayList<>();
        long bytes = 0;
        long heapBytes = 0;
        for (Map.Entry<K, V> row : rows.entrySet()) {
            if (bytes > maxBytes && bytes > replica.bytes()) {
                return new Encoded(writes, WriteRefusedException.topicTooLarge(config.name(), maxBytes));
            }
            if (heapBytes > budgetBytes || (hasFallback && !hasHeapFor(heapBytes, writes.size(), rows.size()))) {
                return new Encoded(writes, WriteRefusedException.outOfMemory(config.name(), budgetBytes));
            }
            PendingWrite write = encoder.apply(row);
            writes.add(write);
            bytes += write.payloadBytes();
            heapBytes += TopicWriter.heapBytesOf(write);
        }
        return new Encoded(writes, null);
    }

    private boolean isSmall(int puts, int removals) {
        return removals <= config.limits().maxTombstones() && puts + removals <= StagedSegments.MAX_STEP_WRITES;
    }

    private void requireSmall(int puts, int removals) {
        int maxTombstones = config.limits().maxTombstones();
        if (removals > maxTombstones) {
            throw new IllegalArgumentException("a step of topic '" + config.name() + "' may remove at most "
                    + maxTombstones + " keys (TopicSpec.maxTombstones), was " + removals + "; nothing was written");
        }
        if (!isSmall(puts, removals)) {
            throw new IllegalArgumentException("a step of topic '" + config.name() + "' may write and remove at most "
                    + StagedSegments.MAX_STEP_WRITES + " keys, was " + (puts + removals) + "; nothing was written");
        }
    }
}
