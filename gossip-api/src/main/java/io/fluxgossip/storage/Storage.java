package io.fluxgossip.storage;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.protocol.message.Message;
import java.util.Objects;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stores the durable topics of nodes. Applications pass {@code MvStorage}, or {@code MemoryStorage} in tests, and do
 * not implement it. An implementation keeps records in their order; it decides nothing about the protocol, and blocks
 * on threads of its own only.
 */
public interface Storage {

    /**
     * Opens the journal of a node; an empty one at its first start. Fails with a {@link StorageException} if it belongs
     * to another cluster, is in use, was written by a newer version, or cannot be reached. One that is damaged
     * is set aside, not overwritten, and the new journal has the records that could be read.
     */
    Mono<Journal> open(String cluster, NodeId node);

    /** The stored records of one node. Each method is safe from any thread; calls take effect in their order. */
    interface Journal {

        /**
         * All records, those of each topic by generation, and then in the order in which they were appended. Asked for
         * once, before anything is appended.
         */
        Flux<Entry> records();

        /**
         * The records of one topic, in the same order. Asked for when a topic is opened long after the node has
         * started, or did not fit into the heap then, also between other calls.
         */
        Flux<Entry> records(String topic);

        /**
         * Appends a record, as a whole or not at all. The last one of a batch ({@link Message.State#last}) outlives the
         * process when this completes, with all before it; one that is forced outlives the machine. After a failure the
         * next call may succeed, and the storage may delete those generations of the topic in which no batch has ended,
         * except the oldest.
         *
         * @return the bytes that it takes
         */
        Mono<Integer> append(JournalRecord record, boolean forced);

        /**
         * Returns false if the disk is known to be so full that only deletes are likely to fit. It does not block.
         *
         * @param dataBytes the size that copies of all topics would have; deletes free space only through a copy
         */
        default boolean hasRoom(long dataBytes) {
            return true;
        }

        /**
         * Returns the size of the largest copy of a topic that is likely to fit; {@link Long#MAX_VALUE} if all records
         * would fit again. It does not block.
         */
        default long roomForACopy() {
            return Long.MAX_VALUE;
        }

        /**
         * Counts how often another program has taken records from the open journal, which must then be given all
         * entries again. It does not block.
         */
        default int overwrites() {
            return 0;
        }

        /**
         * Returns how records were lost, at this start or an earlier one, and how an operator accepts that; empty if
         * none were, or {@link #markRefilled} has been called since.
         */
        default Optional<String> loss() {
            return Optional.empty();
        }

        /** Records that the journal has been filled from other members after a {@link #loss}. */
        default Mono<Void> markRefilled() {
            return Mono.empty();
        }

        /** Forgets what is older than this generation of a topic, when all that was appended before is on the disk. */
        Mono<Void> forget(String topic, long olderThan);

        /** Completes when all is on the disk, and the journal can be opened again. */
        Mono<Void> close();
    }

    /** A record as it was read, with its size in bytes. */
    record Entry(JournalRecord record, int bytes) {
        public Entry {
            Objects.requireNonNull(record, "record");
        }
    }

    /**
     * A part of a topic, in the form in which it is sent to peers.
     *
     * @param generation the records of one generation hold all of a topic, when the ones before it are forgotten
     * @param writtenMillis in cluster time, in milliseconds since the epoch: values with a time to live have
     *     aged since
     * @param isCopy whether it is part of a copy that will replace the older generations. That is not stored
     */
    record JournalRecord(long generation, long writtenMillis, Message.State state, boolean isCopy) {
        public JournalRecord {
            Objects.requireNonNull(state, "state");
        }

        /** Creates a record that is no part of a copy. */
        public JournalRecord(long generation, long writtenMillis, Message.State state) {
            this(generation, writtenMillis, state, false);
        }

        /** Returns the name of the topic. */
        public String topic() {
            return state.topic();
        }
    }
}
