package io.fluxgossip.node.journal;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.protocol.store.JournalReader;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.storage.Storage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The entries of one durable topic, restored from the node's journal before the topic is opened. It fills a {@link
 * Replica}, which the topic then takes over. The entries have one of three sources:
 *
 * <ul>
 *   <li>{@link OpenedJournal} reads the records of as many topics as fit when the node starts.
 *   <li>{@link StoredTopics} reads the records of one topic again, asynchronously, if they did not fit or were released
 *       from memory.
 *   <li>{@link StoredTopics} copies the replica of a topic that was closed a short time ago.
 * </ul>
 */
public final class JournalContent {

    private static final int ENTRY_HEAP_BYTES = 150;

    private final JournalReader reader;
    private final Sinks.Empty<Void> loaded = Sinks.empty();
    private final OneTimeSignal failedReading = new OneTimeSignal();
    private volatile boolean isLoaded;
    private long highestGeneration;

    /** The highest generation in which a batch has ended. */
    private long wholeGeneration;

    private long bytes;

    private volatile boolean isWhole = true;

    /** @param writer the origin under which this node is going to write to the topic */
    JournalContent(NodeId writer) {
        reader = new JournalReader(writer);
    }

    /** Applies one record of the journal. Lifetimes are counted from the time at which the record was written. */
    void applyRecord(Storage.Entry entry) {
        Storage.JournalRecord record = entry.record();
        highestGeneration = Math.max(highestGeneration, record.generation());
        if (record.state().last()) {
            wholeGeneration = Math.max(wholeGeneration, record.generation());
        }
        bytes += entry.bytes();
        reader.read(record.state(), record.writtenMillis());
    }

    /** Copies all entries from the replica of a topic that this node has closed, without reading the disk. */
    JournalContent copyFromClosedTopic(Consumer<JournalReader> closedTopic, long nowMillis) {
        closedTopic.accept(reader);
        return markLoaded(nowMillis);
    }

    /**
     * Starts to read all records of the topic. After a failure, loading ends without entries.
     *
     * @param wallTime provides the time by the wall clock
     */
    JournalContent startLoading(Flux<Storage.Entry> records, LongSupplier wallTime, Consumer<Throwable> onFailure) {
        records.subscribe(
                this::applyRecord,
                failure -> {
                    isWhole = false;
                    reader.discardAll();
                    onFailure.accept(failure);
                    markLoaded(wallTime.getAsLong());
                },
                () -> markLoaded(wallTime.getAsLong()));
        return this;
    }

    /** Records that no more records follow, and completes {@link #whenLoaded}. Readers see the entries from here on. */
    JournalContent markLoaded(long nowMillis) {
        reader.hideExpired(nowMillis);
        isLoaded = true;
        var _ = loaded.tryEmitEmpty();
        return this;
    }

    /** Returns the signal that reading has failed, and will be tried again after a pause. */
    OneTimeSignal failedReading() {
        return failedReading;
    }

    public boolean isLoaded() {
        return isLoaded;
    }

    /** Completes when reading has ended, also if it has ended with a failure. */
    public Mono<Void> whenLoaded() {
        return loaded.asMono();
    }

    /** Returns the replica, which is incomplete until {@link #isLoaded} is true. */
    public Replica replica() {
        return reader.replica();
    }

    public JournalReader reader() {
        return reader;
    }

    /** Returns the generation for further records. One without a whole batch is skipped, so that it can be deleted. */
    public long generation() {
        return wholeGeneration == highestGeneration ? highestGeneration : highestGeneration + 1;
    }

    /** Returns the total size of the records that were read. */
    public long bytes() {
        return bytes;
    }

    /** Returns false if reading has ended with a failure. */
    public boolean isWhole() {
        return isWhole;
    }

    /** Estimates the heap of the entries. */
    long heapBytes() {
        return replica().bytes() + (long) ENTRY_HEAP_BYTES * replica().entryCount();
    }
}
