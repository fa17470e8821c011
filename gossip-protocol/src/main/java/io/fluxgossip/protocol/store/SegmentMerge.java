package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.MergeResult.Refusal;
import io.fluxgossip.protocol.table.EntryTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges received segments into a {@link Replica}.
 *
 * <p>Invariant: each key has the write with the highest version that this replica has accepted, in whichever order and
 * however often segments arrive.
 *
 * <p>Each entry of a segment has one of four results:
 *
 * <ol>
 *   <li><i>Duplicate</i>: the same or a newer write to its key is known.
 *   <li><i>Purged</i>: its key was deleted so long ago that the tombstone has been removed. The entry is not stored,
 *       and is reported back to the sender, which then removes it too.
 *   <li><i>Refused</i>: it exceeds a limit. It is requested again later, unless it is an event.
 *   <li><i>Applied</i>: it replaces the previous write to its key.
 * </ol>
 *
 * <p>The range of the segment is then recorded as received. This advances the <i>watermark</i> of the origin, the
 * timestamp up to which all of its writes are held or superseded, unless a gap or a refused write is in the way.
 *
 * <p>A segment may also contain <i>dormant tombstones</i>: deletes of which only the hash of the key is kept. The
 * report of a purged write is an {@linkplain Segment#end end segment}, which names that write in the form of a dormant
 * tombstone. The <i>GC watermark</i> is the timestamp up to which tombstones may have been purged.
 */
final class SegmentMerge {

    /** An end segment with this write removes nothing, and only passes the GC watermark on. */
    private static final DormantTombstone NO_WRITE = new DormantTombstone(HashedWrite.UNKNOWN_KEY, 1);

    private final KeyIndex keyIndex;
    private final Capacity capacity;

    /** Whether this is an event topic, in which each key is written once, and removed without a trace on expiry. */
    private final boolean holdsEvents;

    SegmentMerge(KeyIndex keyIndex, Capacity capacity, boolean holdsEvents) {
        this.keyIndex = keyIndex;
        this.capacity = capacity;
        this.holdsEvents = holdsEvents;
    }

    /**
     * Merges a segment of another origin's history. A segment that was read from a history contains each key once. If
     * another one contains a key twice, the later write wins.
     *
     * @param recognizesDeleted false to apply each value that is missing here, even if its absence shows a delete
     * @param maxTimestamp the highest timestamp that is not too far in the future; the segment is cut off there
     * @param updates the list to which the resulting changes are added
     */
    MergeResult merge(Segment segment, boolean recognizesDeleted, long maxTimestamp, List<Update> updates) {
        return new Pass(segment, recognizesDeleted, maxTimestamp, updates).merge();
    }

    /** The merge of one segment, with the counts and lists that become its result. */
    private final class Pass {
        private final History history;
        private final Segment segment;
        private final boolean recognizesDeleted;
        private final long maxTimestamp;
        private final List<Update> updates;
        private final long watermarkBefore;

        private Refusal firstRefusal = Refusal.NONE;
        private int applied;
        private int duplicates;

        /** The refused entries that are to be requested again. Allocated when the first one is added. */
        private List<Entry> refusedEntries = List.of();

        /**
         * The writes that the sender still has although they are purged here. Allocated when the first one is added.
         */
        private List<DormantTombstone> purgedWrites = List.of();

        Pass(Segment segment, boolean recognizesDeleted, long maxTimestamp, List<Update> updates) {
            this.recognizesDeleted = recognizesDeleted;
            this.history = keyIndex.histories().getOrCreate(segment.origin());
            this.segment = segment;
            this.maxTimestamp = maxTimestamp;
            this.updates = updates;
            this.watermarkBefore = history.watermark();
        }

        MergeResult merge() {
            if (segment.hasDroppedValues()) {
                markDroppedValues();
            }
            // Once the last step is held, each later single write leads to a state that may be passed on.
            if (segment.upTo() > watermarkBefore
                    && segment.lastStep() > watermarkBefore
                    && keyIndex.histories().isPresent(segment.origin())) {
                history.raiseHorizon(Math.min(segment.horizon(), maxTimestamp));
            }
            history.raiseLastStep(Math.min(segment.lastStep(), maxTimestamp));
            long acceptedUpTo = mergeEntries();
            mergeDormantTombstones(acceptedUpTo);
            if (acceptedUpTo < segment.upTo()) {
                recordRefusal(Refusal.CLOCK_AHEAD);
            }
            // Covering a range clears the refusals in it, so they are marked afterwards.
            keyIndex.histories().cover(history, segment.after(), acceptedUpTo);
            for (Entry entry : refusedEntries) {
                keyIndex.histories()
                        .markRefused(history, entry.timestamp(), entry.key().longHash());
            }
            refuseOversized(acceptedUpTo);
            if (history.hasDroppedValues() && !holdsEvents && isCompleteAndShown()) {
                history.markRestored(segment.after(), segment.upTo());
            }
            boolean hasGap = segment.after() > history.ranges().knownUpTo();
            long watermarkAfter = history.watermark();
            keyIndex.histories().retireIfFinished(history);
            keyIndex.adoptGcWatermark(Math.min(segment.gcWatermark(), maxTimestamp));
            return new MergeResult(
                    watermarkBefore, watermarkAfter, applied, duplicates, firstRefusal, hasGap, purgedWrites);
        }

        /**
         * Whether the sender has dropped no value of the segment, and this node has stored them all for a present
         * owner.
         */
        private boolean isCompleteAndShown() {
            return !segment.hasDroppedValues()
                    && firstRefusal == Refusal.NONE
                    && keyIndex.histories().isPresent(history.origin());
        }

        /** Adopts the sender's mark: for the new tombstones, and for the new range in which it may have purged some. */
        private void markDroppedValues() {
            long unlistedUpTo = holdsEvents ? segment.upTo() : segment.gcWatermark();
            long newAfter = holdsEvents ? segment.after() : Math.max(segment.after(), history.knownUpTo());
            if (unlistedUpTo > Math.max(newAfter, history.knownUpTo())) {
                history.markDropped(newAfter + 1, segment.dropped());
                history.markDropped(unlistedUpTo, segment.dropped());
            }
            LongStream.concat(
                            segment.entries().stream()
                                    .filter(entry -> entry.isTombstone() && entry.expires() && !holdsEvents)
                                    .mapToLong(Entry::timestamp),
                            segment.deleted().stream().mapToLong(DormantTombstone::timestamp))
                    .filter(timestamp -> !history.contains(timestamp))
                    .forEach(timestamp -> history.markDropped(timestamp, segment.dropped()));
        }

        /**
         * Merges the entries, and returns the timestamp up to which the segment is accepted. That is its end, unless
         * the segment reaches too far into the future: then it is accepted up to its last entry that does not.
         */
        private long mergeEntries() {
            long acceptedUpTo = segment.after();
            List<Entry> received = segment.entries();
            // The held entries of the received keys are fetched in groups, which is faster than one by one.
            @Nullable Entry[] heldGroup = {};
            for (int i = 0; i < received.size(); i++) {
                int indexInGroup = i % EntryTable.GROUP_SIZE;
                if (indexInGroup == 0) {
                    heldGroup = keyIndex.entries().getGroup(received, i);
                }
                Entry entry = received.get(i);
                if (entry.timestamp() > maxTimestamp) {
                    return acceptedUpTo;
                }
                mergeEntry(entry, holdsEvents ? keyIndex.get(entry.key()) : heldGroup[indexInGroup]);
                heldGroup[indexInGroup] = null;
                acceptedUpTo = entry.timestamp();
            }
            return segment.upTo() <= maxTimestamp ? segment.upTo() : acceptedUpTo;
        }

        /** Merges one entry, given the held entry of its key, or null if the key has none. */
        private void mergeEntry(Entry entry, @Nullable Entry held) {
            if (isDroppedValue(entry, held)) {
                restore(entry);
                return;
            }
            if (isDuplicate(entry, held) || keyIndex.histories().hasNewerRefusedWrite(entry)) {
                duplicates++;
                return;
            }
            // An old tombstone is still applied if it has an entry to supersede.
            boolean isPurged = entry.isTombstone()
                    ? held == null && mayBePurged(entry.timestamp())
                    : recognizesDeleted && wasDeleted(entry);
            if (isPurged) {
                DormantTombstone write = new DormantTombstone(entry.key().longHash(), entry.timestamp());
                recordPurged(write, entry.isTombstone());
                // A held value of the key is older still, so the same delete had removed it.
                updates.addAll(keyIndex.dropOlderValue(write, history));
                return;
            }
            Entry toStore = entry;
            if (isHiddenWithoutRoom(entry)) {
                toStore = entry.expired();
                history.markDropped(entry.timestamp(), Dropped.of(entry));
            }
            Refusal refusal = refusalOf(toStore);
            if (refusal == Refusal.NONE) {
                // An event behind a gap waits as an object.
                boolean mayPack = holdsEvents && held == null && segment.after() <= watermarkBefore;
                updates.add(keyIndex.put(toStore, history, mayPack));
                applied++;
                return;
            }
            recordRefusal(refusal);
            if (entry.expires()) {
                keyIndex.histories().markRefusalsStale();
            }
            boolean mayBeAcceptedLater = refusal != Refusal.SAME_VERSION_TWICE && !holdsEvents;
            // An entry in a range that was received before must not move the watermark back.
            if (mayBeAcceptedLater && !history.ranges().covers(entry.timestamp())) {
                if (refusedEntries.isEmpty()) {
                    refusedEntries = new ArrayList<>();
                }
                refusedEntries.add(entry);
            }
        }

        /** Returns whether this is a value that was {@linkplain Replica#drop dropped} here, and is wanted. */
        private boolean isDroppedValue(Entry entry, @Nullable Entry held) {
            if (entry.timestamp() <= history.droppedAfter() || !entry.expires() || !entry.isShown() || holdsEvents) {
                return false;
            }
            return held == null
                    ? entry.version()
                            .equals(keyIndex.dormantVersionOf(entry.key().longHash()))
                    : held.isTombstone() && held.isSameWriteAs(entry);
        }

        private void restore(Entry entry) {
            if (capacity.admit(entry)) {
                updates.add(keyIndex.restore(entry, history));
                applied++;
            } else {
                recordRefusal(Refusal.TOPIC_FULL);
            }
        }

        /** Returns whether the value of an absent owner does not fit. It is then stored as expired, and not refused. */
        private boolean isHiddenWithoutRoom(Entry entry) {
            boolean isHidden = !entry.isTombstone() && !entry.isShown();
            return isHidden && !capacity.fits(capacity.needOf(entry.key(), entry.payloadBytes()));
        }

        /**
         * Returns whether the key has an entry or a dormant tombstone that is at least as new. An event that is not
         * held is a duplicate if it was received before, since it has then expired.
         */
        private boolean isDuplicate(Entry entry, @Nullable Entry held) {
            if (held != null) {
                return !entry.supersedes(held);
            }
            return holdsEvents ? history.ranges().covers(entry.timestamp()) : keyIndex.hasDormantTombstoneFor(entry);
        }

        /** Refuses the entries that the sender has left out because they are too large for a message to this node. */
        private void refuseOversized(long acceptedUpTo) {
            for (long timestamp : segment.oversized()) {
                if (timestamp <= acceptedUpTo) {
                    recordRefusal(Refusal.ENTRY_TOO_LARGE);
                    if (!holdsEvents) {
                        keyIndex.histories().markRefused(history, timestamp);
                    }
                }
            }
        }

        /** Applies the dormant tombstones of an ordinary segment, or removes the values that an end segment names. */
        private void mergeDormantTombstones(long acceptedUpTo) {
            for (DormantTombstone tombstone : segment.deleted()) {
                if (tombstone.timestamp() > acceptedUpTo) {
                    break;
                }
                boolean isPurged =
                        !segment.isEnd() && mayBePurged(tombstone.timestamp()) && !keyIndex.hasEntryFor(tombstone);
                if (isPurged) {
                    recordPurged(tombstone, /* isTombstone= */ true);
                    continue;
                }
                Update update = segment.isEnd()
                        ? keyIndex.dropDeletedValue(tombstone, history)
                        : keyIndex.applyDormant(tombstone, history);
                if (update == null) {
                    duplicates++;
                } else {
                    updates.add(update);
                    applied++;
                }
            }
        }

        /** A tombstone of a dropped value is not named, since the sender may have fetched the value meanwhile. */
        private void recordPurged(DormantTombstone write, boolean isTombstone) {
            if (purgedWrites.isEmpty()) {
                purgedWrites = new ArrayList<>();
            }
            purgedWrites.add(isTombstone && segment.hasDroppedValues() ? NO_WRITE : write);
            keyIndex.recordPurged(write, history);
            duplicates++;
        }

        /** Returns whether a tombstone with this timestamp would be at or below the GC watermark. */
        private boolean mayBePurged(long timestamp) {
            return timestamp <= keyIndex.gcWatermark().timestamp();
        }

        private void recordRefusal(Refusal refusal) {
            if (firstRefusal == Refusal.NONE) {
                firstRefusal = refusal;
            }
        }

        /**
         * Returns whether a value of which nothing as new is held was deleted, and its tombstone purged. It was if it
         * is old enough for that, and this node has received it before. Its absence has another explanation in three
         * cases, which need a remembered delete instead:
         *
         * <ul>
         *   <li>It has an owner or a lifetime, and may have been {@linkplain Replica#drop dropped}.
         *   <li>It is in an {@linkplain UnprovenRanges unproven range}.
         *   <li>This node has refused a newer write, which may have displaced it.
         * </ul>
         */
        private boolean wasDeleted(Entry entry) {
            long timestamp = entry.timestamp();
            if (!mayBePurged(timestamp) || !wasAcceptedBefore(timestamp)) {
                return false;
            }
            Version delete = keyIndex.purgedDeletes().versionOf(entry.key().longHash());
            int order = delete == null ? -1 : delete.compareTo(entry.version());
            if (entry.expires() && history.droppedAt(timestamp).includes(Dropped.of(entry))) {
                return order > 0;
            }
            return order >= 0 || !keyIndex.mayLackWriteAfter(entry.version());
        }

        /** Returns whether a write was received and not refused. Returns false if some refusals are untracked. */
        private boolean wasAcceptedBefore(long timestamp) {
            return history.ranges().covers(timestamp) && !history.ranges().hasUntrackedRefusals();
        }

        /** Returns why an entry cannot be stored, or {@link Refusal#NONE} if it can. */
        private Refusal refusalOf(Entry entry) {
            if (capacity.isTooLarge(entry.payloadBytes())) {
                return Refusal.ENTRY_TOO_LARGE;
            }
            // Deletes free room, and an event topic makes room afterwards by expiring its oldest events.
            boolean needsRoom = !entry.isTombstone() && !holdsEvents;
            if (needsRoom && !capacity.admit(entry)) {
                return Refusal.TOPIC_FULL;
            }
            return history.contains(entry.timestamp()) ? Refusal.SAME_VERSION_TWICE : Refusal.NONE;
        }
    }

    /**
     * Handles a segment of this node's own history that a peer has sent back. Its entries are never stored, since this
     * node made all writes of that history. The segment matters only if a delete has been purged:
     *
     * <ul>
     *   <li>An end segment reports that other nodes have deleted writes of this node. They are removed here as well.
     *   <li>If this node has nothing as new as a write in the segment, the key was deleted and the tombstone purged.
     *       The write is reported back as purged, and an older value of its key is removed.
     *   <li>If such a write is newer than the GC watermark, no purged delete explains it. This node never made it, and
     *       refuses the segment.
     * </ul>
     *
     * @param maxTimestamp the highest timestamp that is not too far in the future
     * @param updates the list to which the resulting changes are added
     */
    MergeResult mergeOwn(Segment segment, long maxTimestamp, List<Update> updates) {
        History own = keyIndex.histories().getOrCreate(segment.origin());
        long watermark = own.watermark();
        if (holdsEvents) {
            return new MergeResult(watermark, watermark, 0, segment.entries().size(), Refusal.NONE, false, List.of());
        }
        if (segment.isEnd()) {
            List<Update> removals = segment.deleted().stream()
                    .flatMap(write -> Stream.ofNullable(keyIndex.dropDeletedValue(write, own)))
                    .toList();
            updates.addAll(removals);
            keyIndex.adoptGcWatermark(Math.min(segment.gcWatermark(), maxTimestamp));
            return new MergeResult(watermark, watermark, removals.size(), 0, Refusal.NONE, false, List.of());
        }
        Stream<DormantTombstone> entryWrites = segment.entries().stream()
                .map(entry -> new DormantTombstone(entry.key().longHash(), entry.timestamp()));
        List<DormantTombstone> notHeld = Stream.concat(entryWrites, segment.deleted().stream())
                .filter(write -> keyIndex.isNewerThanHeld(write, own))
                .toList();
        boolean hasForeignWrite = notHeld.stream()
                .anyMatch(write -> write.timestamp() > keyIndex.gcWatermark().timestamp());
        if (hasForeignWrite) {
            return MergeResult.refused(watermark, Refusal.OWN_HISTORY);
        }
        int updatesBefore = updates.size();
        notHeld.forEach(write -> updates.addAll(keyIndex.dropOlderValue(write, own)));
        int removed = updates.size() - updatesBefore;
        return new MergeResult(watermark, watermark, removed, segment.entries().size(), Refusal.NONE, false, notHeld);
    }
}
