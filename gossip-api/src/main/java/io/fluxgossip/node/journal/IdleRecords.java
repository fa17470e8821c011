package io.fluxgossip.node.journal;

import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.State;

/**
 * The records by which the next start knows until when a topic was open. A <i>heartbeat</i> is an empty batch, which a
 * topic without writes appends at intervals.
 *
 * <p>Some released versions append none, or append them less often, so their last record shows only
 * the last write. Therefore each generation has an <i>announcement</i>: an empty record that does not end a batch.
 * Those versions never write such a record, and read it without effect.
 */
final class IdleRecords {

    /** Number of heartbeats within {@code tombstoneTtl}. */
    private static final int PER_TOMBSTONE_TTL = 32;

    /** Shortest interval, so that a short {@code tombstoneTtl} does not keep an idle disk busy. */
    private static final long MIN_INTERVAL_MILLIS = 1_800_000;

    private IdleRecords() {}

    /** Returns the time without a record after which a heartbeat is due. */
    static long intervalMillis(TopicConfig config) {
        return Math.max(MIN_INTERVAL_MILLIS, config.tombstoneTtl().toMillis() / PER_TOMBSTONE_TTL);
    }

    static State announcement(String topic) {
        return new State(topic, Delta.EMPTY, Delta.EMPTY, /* last= */ false);
    }

    static boolean isAnnouncement(State piece) {
        return !piece.last() && piece.delta().isEmpty() && piece.beyondGaps().isEmpty();
    }
}
