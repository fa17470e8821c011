package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.store.Outcome.Refusal;
import io.fluxgossip.protocol.table.EntryTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges received segments into a replica.
 *
 * <p>Invariant: each key has the write with the highest version that this replica has accepted, in whichever order and
 * however often segments arrive.
 */
final class RunMerge {

    /** If a topic of events is fuller than this, nodes send no more: events that are on their way still have room. */
    private static final int SHARE_FOR_ARRIVALS = 8;

    private final KeyIndex keyIndex;

    /** Whether each key is written once, and removed without a trace when its value expires. */
    private final boolean holdsEvents;

    private Limits limits;

    /** Whether something was refused for want of room, since this was last asked. */
    private boolean lacksRoom;

    RunMerge(KeyIndex keyIndex, Limits limits, boolean holdsEvents) {
        this.keyIndex = keyIndex;
        this.holdsEvents = holdsEvents;
        this.limits = limits;
    }

    boolean holdsEvents() {
        return holdsEvents;
    }

    void limit(Limits changed) {
        limits = changed;
    }

    /** The state while one segment is merged. */
    private final class Merging {
        private final History history;
        private final Run run;
        private final long latest;
        private final List<Update> updates;
        private final long before;

        private Refusal refusal = Refusal.NONE;
        private int applied;
        private int duplicate;

        /** Entries that were refused and are not known otherwise. */
        private List<Entry> refusedEntries = List.of();

        private List<DormantTombstone> over = List.of();

        Merging(Run run, long latest, List<Update> updates) {
            this.history = keyIndex.histories().of(run.origin());
            this.run = run;
            this.latest = latest;
            this.updates = updates;
            this.before = history.watermark();
        }

        Outcome merge() {
            long end = mergeEntries();
            mergeDeleted(end);
            if (end < run.upTo()) {
                note(Refusal.CLOCK_AHEAD);
            }
            keyIndex.histories().cover(history, run.after(), end);
            for (Entry entry : refusedEntries) {
                keyIndex.histories()
                        .refuse(history, entry.timestamp(), entry.key().longHash());
            }
            refuseOversized(end);
            boolean gap = run.after() > history.ranges().knownUpTo();
            long watermark = history.watermark();
            keyIndex.histories().retireIfOver(history);
            keyIndex.adoptGcWatermark(Math.min(run.gcWatermark(), latest));
            return new Outcome(before, watermark, applied, duplicate, refusal, gap, over);
        }

        /** Returns how far the run can be believed: not beyond the first entry that is too far in the future. */
        private long mergeEntries() {
            long believed = run.after();
            List<Entry> told = run.entries();
            @Nullable Entry[] held = {};
            for (int place = 0; place < told.size(); place++) {
                int inGroup = place % EntryTable.GROUP;
                if (inGroup == 0) {
                    held = keyIndex.entries().getSome(told, place);
                }
                Entry entry = told.get(place);
                if (entry.timestamp() > latest) {
                    return believed;
                }
                merge(entry, held[inGroup]);
                held[inGroup] = null;
                believed = entry.timestamp();
            }
            return run.upTo() <= latest ? run.upTo() : believed;
        }

        private void merge(Entry entry, @Nullable Entry held) {
            if (isKnown(entry, held)
                    || keyIndex.histories().isLaterRefused(entry.key().longHash(), entry.version())) {
                duplicate++;
                return;
            }
            if (entry.isTombstone() ? held == null && isForgotten(entry.timestamp()) : isOver(entry)) {
                DormantTombstone over = new DormantTombstone(entry.key().longHash(), entry.timestamp());
                noteOver(over);
                updates.addAll(keyIndex.dropOlder(over, history));
                return;
            }
            Refusal refused = refusalOf(entry);
            if (refused == Refusal.NONE) {
                updates.add(keyIndex.put(entry, history));
                applied++;
                return;
            }
            note(refused);
            lacksRoom |= refused == Refusal.TOPIC_FULL;
            boolean mayBeTakenLater = refused != Refusal.SAME_VERSION_TWICE && !holdsEvents;
            if (mayBeTakenLater && !history.ranges().covers(entry.timestamp())) {
                refusedEntries = refusedEntries.isEmpty() ? new ArrayList<>() : refusedEntries;
                refusedEntries.add(entry);
            }
        }

        private boolean isKnown(Entry entry, @Nullable Entry held) {
            if (held != null) {
                return !entry.supersedes(held);
            }
            return holdsEvents ? history.ranges().covers(entry.timestamp()) : keyIndex.isDeleted(entry);
        }

        /** The sender holds entries that are too large for a message to this node. */
        private void refuseOversized(long upTo) {
            for (long timestamp : run.oversized()) {
                if (timestamp <= upTo) {
                    note(Refusal.ENTRY_TOO_LARGE);
                    if (!holdsEvents) {
                        keyIndex.histories().refuse(history, timestamp);
                    }
                }
            }
        }

        private void mergeDeleted(long upTo) {
            for (DormantTombstone tombstone : run.deleted()) {
                if (tombstone.timestamp() > upTo) {
                    break;
                }
                if (!run.isEnd() && isForgotten(tombstone.timestamp()) && !keyIndex.holds(tombstone)) {
                    noteOver(tombstone);
                    continue;
                }
                Update update = run.isEnd() ? keyIndex.end(tombstone, history) : keyIndex.delete(tombstone, history);
                if (update == null) {
                    duplicate++;
                } else {
                    updates.add(update);
                    applied++;
                }
            }
        }

        /** Notes a write or a delete that the sender still has and that is purged here. */
        private void noteOver(DormantTombstone write) {
            over = over.isEmpty() ? new ArrayList<>() : over;
            over.add(write);
            duplicate++;
        }

        private boolean isForgotten(long timestamp) {
            return timestamp <= keyIndex.gc().timestamp();
        }

        private void note(Refusal refused) {
            refusal = refusal == Refusal.NONE ? refused : refusal;
        }

        /**
         * Whether a delete is forgotten that came after this, and the sender may have missed: a write that is known
         * here, and not held, and no newer than what was forgotten. At other times such a write was lost here.
         */
        private boolean isOver(Entry entry) {
            long timestamp = entry.timestamp();
            return keyIndex.histories().members().mayHaveMissedDeletes()
                    && isForgotten(timestamp)
                    && history.ranges().covers(timestamp)
                    && !history.ranges().lacksMore();
        }

        private Refusal refusalOf(Entry entry) {
            if (entry.payloadBytes() > limits.maxEntryBytes()) {
                return Refusal.ENTRY_TOO_LARGE;
            }
            if (!entry.isTombstone()
                    && !holdsEvents
                    && !(hasRoomFor(entry.key()) && hasBytesFor(entry.key(), entry.payloadBytes()))) {
                return Refusal.TOPIC_FULL;
            }
            return history.tells(entry.timestamp()) ? Refusal.SAME_VERSION_TWICE : Refusal.NONE;
        }
    }

    /**
     * A peer sends writes of this node. They are not new, except for the end of writes that others have deleted so long
     * ago that they have forgotten it. Older entries of these keys end as well. If the peer has a write that this node
     * never made, although nothing as late was forgotten, the segment is refused.
     */
    Outcome hearOwn(Run run, long latest, List<Update> updates) {
        History own = keyIndex.histories().of(run.origin());
        long watermark = own.watermark();
        if (holdsEvents) {
            return new Outcome(watermark, watermark, 0, run.entries().size(), Refusal.NONE, false, List.of());
        }
        if (run.isEnd()) {
            List<Update> ended = run.deleted().stream()
                    .flatMap(write -> Stream.ofNullable(keyIndex.end(write, own)))
                    .toList();
            updates.addAll(ended);
            keyIndex.adoptGcWatermark(Math.min(run.gcWatermark(), latest));
            return new Outcome(watermark, watermark, ended.size(), 0, Refusal.NONE, false, List.of());
        }
        Stream<DormantTombstone> writes = run.entries().stream()
                .map(entry -> new DormantTombstone(entry.key().longHash(), entry.timestamp()));
        List<DormantTombstone> over = Stream.concat(writes, run.deleted().stream())
                .filter(write -> keyIndex.isLast(write, own))
                .toList();
        if (over.stream().anyMatch(write -> write.timestamp() > keyIndex.gc().timestamp())) {
            return Outcome.refused(watermark, Refusal.OWN_HISTORY);
        }
        int before = updates.size();
        over.forEach(write -> updates.addAll(keyIndex.dropOlder(write, own)));
        return new Outcome(
                watermark, watermark, updates.size() - before, run.entries().size(), Refusal.NONE, false, over);
    }

    /** Refused entries are asked for once more. */
    void askForRefused() {
        lacksRoom = false;
    }

    boolean lacksRoom() {
        return lacksRoom;
    }

    /** Refuses a local write that is over a limit. */
    void check(String topic, Bytes key, @Nullable Bytes written, boolean freesRoom) {
        Bytes value = freesRoom ? null : written;
        int bytes = key.size() + (written == null ? 0 : written.size());
        if (bytes > limits.maxEntryBytes()) {
            throw WriteRefusedException.entryTooLarge(topic, bytes, limits.maxEntryBytes());
        }
        if (value != null && !hasRoomFor(key)) {
            throw WriteRefusedException.topicFull(topic, limits.maxKeys());
        }
        if (value != null && !hasBytesFor(key, bytes)) {
            throw isWithinMaxBytes(bytes - payloadOf(valueOf(key)))
                    ? WriteRefusedException.outOfMemory(topic)
                    : WriteRefusedException.topicTooLarge(topic, limits.maxBytes());
        }
    }

    /** Whether a key may have a value: it has one, or there is room for another. */
    boolean hasRoomFor(Bytes key) {
        return keys() < limits.maxKeys() || valueOf(key) != null;
    }

    /** Whether an entry may take so many bytes: they fit, or are no more than before. */
    boolean hasBytesFor(Bytes key, int bytes) {
        HeapBudget.Account heap = keyIndex.heap();
        if (isWithinMaxBytes(bytes) && heap.fits(heap.weight(bytes), false)) {
            return true;
        }
        Entry held = valueOf(key);
        if (held == null) {
            return bytes == 0;
        }
        int before = held.payloadBytes();
        return bytes <= before
                || (isWithinMaxBytes(bytes - before) && heap.fits(heap.weight(bytes) - heap.weight(before), true));
    }

    private boolean isWithinMaxBytes(int more) {
        long most = limits.maxBytes() - (holdsEvents ? limits.maxBytes() / SHARE_FOR_ARRIVALS : 0);
        return keyIndex.bytes() + more <= most;
    }

    private static int payloadOf(@Nullable Entry entry) {
        return entry == null ? 0 : entry.payloadBytes();
    }

    private @Nullable Entry valueOf(Bytes key) {
        Entry held = keyIndex.entries().get(key);
        return held == null || held.isTombstone() ? null : held;
    }

    private int keys() {
        return keyIndex.entries().size() - keyIndex.tombstones();
    }

    boolean isHalfFull() {
        return keyIndex.bytes() > limits.maxBytes() / 2 || keyIndex.heap().isHalfFull();
    }

    boolean isFull() {
        return keys() >= limits.maxKeys()
                || keyIndex.bytes() >= limits.maxBytes()
                || !keyIndex.heap().fits(keyIndex.heap().weight(0), holdsEvents);
    }

    /**
     * Merges a segment of another node's history. A segment may contain a key twice only if it was not cut from a
     * history. Then the later write wins.
     */
    Outcome merge(Run run, long latest, List<Update> updates) {
        return new Merging(run, latest, updates).merge();
    }
}
