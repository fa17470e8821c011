package io.fluxgossip.protocol.store;

import io.fluxgossip.protocol.message.DormantTombstone;
import java.util.List;

/**
 * The result of merging one received segment into a {@link Replica}. The caller uses it to update counters, forward new
 * entries, request what is missing, and report refusals.
 *
 * @param watermarkBefore the timestamp up to which all writes of the segment's origin were held or superseded before
 *     the merge
 * @param watermarkAfter that timestamp after the merge
 * @param applied number of writes that have changed the entry of a key
 * @param duplicates number of writes that were already held, superseded or purged; also of deletes that
 *     arrived as the hash of a key without an entry
 * @param refusal the first reason for which the segment, or a part of it, was refused; {@link Refusal#NONE}
 *     if none was
 * @param hasGap whether writes of the origin that precede the segment are still missing
 * @param purgedWrites the key hashes and timestamps of writes that the sender should remove, and which the caller
 *     reports to it: deletes whose tombstones this node has purged, and values that such deletes had removed
 */
public record MergeResult(
        long watermarkBefore,
        long watermarkAfter,
        int applied,
        int duplicates,
        Refusal refusal,
        boolean hasGap,
        List<DormantTombstone> purgedWrites) {

    /** The reason for which a segment, or a part of it, was refused. */
    public enum Refusal {
        NONE("nothing was refused"),
        OWN_HISTORY("it claims writes of this very node that this node never made"),
        CLOCK_AHEAD("its timestamp is further ahead of this node's clock than maxClockAhead allows"),
        ENTRY_TOO_LARGE("an entry is over maxEntryBytes, or larger than the messages that this node takes"),
        TOPIC_FULL("there is no room"),
        SAME_VERSION_TWICE("another key has the very same version");

        private final String reason;

        Refusal(String reason) {
            this.reason = reason;
        }

        /** Returns the explanation for a log message. For a full topic, it names the limits that are exceeded. */
        public String reason(Capacity capacity) {
            return this == TOPIC_FULL ? reason + " within the limit of " + capacity.describeExceededLimits() : reason;
        }
    }

    /** Returns the result for a segment that was refused as a whole. */
    static MergeResult refused(long watermark, Refusal refusal) {
        return new MergeResult(watermark, watermark, 0, 0, refusal, false, List.of());
    }

    /** Returns whether the segment has changed an entry or advanced the watermark. */
    public boolean hasNewData() {
        return applied > 0 || watermarkAfter > watermarkBefore;
    }
}
