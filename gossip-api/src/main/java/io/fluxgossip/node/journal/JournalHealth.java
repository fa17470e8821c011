package io.fluxgossip.node.journal;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.StorageException;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Tracks the faults of the journal of one topic. Each {@link Fault} begins and ends by itself. */
final class JournalHealth {

    /** The faults, in the order in which they are given as the reason of a refusal. */
    enum Fault {
        /** An append has failed or hangs, so it is unknown what is stored. Ends with the next stored batch. */
        NOT_STORED(true),

        /** All changes are stored, but a rewrite has failed. Ends with the next stored copy. */
        NOT_COPIED(true),

        /** The rest of the disk is kept for deletes. */
        FULL(true),

        /** Replaced generations could not be deleted. */
        NOT_DELETED(false),

        /** The journal may hold entries that the replica lacks, so nothing may be deleted. It does not end. */
        NOT_READ(false);

        private final boolean refusesValues;

        Fault(boolean refusesValues) {
            this.refusesValues = refusesValues;
        }
    }

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final NodeId node;
    private final String topic;
    private final Map<Fault, Throwable> causes = new EnumMap<>(Fault.class);
    private final Runnable onChange;
    private Consumer<Boolean> listener;
    private boolean wasGood = true;

    /**
     * @param listener receives {@link #isGood} at each {@link #report}
     * @param onChange runs at a report that differs from the one before
     */
    JournalHealth(NodeId node, String topic, Consumer<Boolean> listener, Runnable onChange) {
        this.node = node;
        this.topic = topic;
        this.listener = listener;
        this.onChange = onChange;
    }

    void begin(Fault fault, Throwable cause) {
        causes.put(fault, cause);
    }

    void end(Fault fault) {
        causes.remove(fault);
    }

    void setFull(boolean isFull) {
        if (isFull == has(Fault.FULL)) {
            return;
        }
        if (isFull) {
            LOG.warn("{}: the disk is full, so topic '{}' accepts only deletes", node, topic);
            begin(Fault.FULL, new StorageException("no space is left on the disk"));
        } else {
            end(Fault.FULL);
        }
        report();
    }

    /** @param outlook says until when */
    void onNotStored(Throwable cause, String outlook) {
        String reason = StorageException.reasonOf(cause);
        LOG.warn("{}: topic '{}' cannot be stored, and accepts only deletes {}: {}", node, topic, outlook, reason);
        begin(Fault.NOT_STORED, cause);
        report();
    }

    void onNotCopied(Throwable cause) {
        LOG.warn(
                "{}: a new copy of topic '{}' cannot be stored, so it accepts only deletes until an attempt in {} ms succeeds: {}",
                node,
                topic,
                JournalWriter.RETRY_MILLIS,
                StorageException.reasonOf(cause));
        begin(Fault.NOT_COPIED, cause);
        report();
    }

    /** Returns the error of a write that was applied before the storage failed. */
    StorageException notStoredError(Throwable cause) {
        return new StorageException(
                "the write to topic '" + topic
                        + "' was applied and is sent to other nodes, but could not be stored on this node: "
                        + StorageException.reasonOf(cause),
                cause);
    }

    boolean has(Fault fault) {
        return causes.containsKey(fault);
    }

    @Nullable
    Throwable causeOf(Fault fault) {
        return causes.get(fault);
    }

    boolean isGood() {
        return causes.isEmpty();
    }

    boolean mayDelete() {
        return !has(Fault.NOT_READ);
    }

    void report() {
        listener.accept(isGood());
        if (isGood() != wasGood) {
            wasGood = isGood();
            onChange.run();
        }
    }

    /** Ends the reports to the listener, which may belong to the next opening of the topic by now. */
    void close() {
        listener = _ -> {};
    }

    /** @throws StorageException if a fault lets the topic accept only deletes */
    void requireRoomForValues() {
        causes.forEach((fault, cause) -> {
            if (fault.refusesValues) {
                throw new StorageException("nothing was written, since topic '" + topic
                        + "' cannot be stored on this node: " + StorageException.reasonOf(cause));
            }
        });
    }
}
