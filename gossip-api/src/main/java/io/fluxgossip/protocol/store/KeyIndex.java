package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.table.EntryTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last known write to each key: a value, an expired value, or a tombstone with or without its key. Keeps the hash
 * sums over all of them. A write contributes the same to a sum in each of these forms, so replicas that know the same
 * writes have equal sums.
 */
final class KeyIndex {

    private final EntryTable entries = new EntryTable();
    private final DeletedKeys deletedKeys = new DeletedKeys();
    private final Superseded superseded = new Superseded();

    private final WrittenKeys written = new WrittenKeys();
    private final GcWatermark gc = new GcWatermark();
    private final RunningFingerprint fingerprint;
    private final Histories histories;

    /** The bytes of keys and values together. */
    private long bytes;

    private HeapBudget.Account heap = HeapBudget.unlimited().open(false, false);

    private volatile int tombstones;

    /** Values whose owners are gone. */
    private volatile int orphans;

    private volatile int dormant;

    /** @param comparesStates whether replicas with equal digests must hold the same entries */
    KeyIndex(boolean comparesStates) {
        this.fingerprint = new RunningFingerprint(comparesStates);
        this.histories = new Histories(gc, fingerprint);
    }

    EntryTable entries() {
        return entries;
    }

    Histories histories() {
        return histories;
    }

    DeletedKeys deletedKeys() {
        return deletedKeys;
    }

    WrittenKeys written() {
        return written;
    }

    Superseded superseded() {
        return superseded;
    }

    RunningFingerprint fingerprint() {
        return fingerprint;
    }

    /** The sum over all writes that are known to be the last to their keys, those that were refused among them. */
    long knownSum() {
        return fingerprint.state() + histories.refusedSum();
    }

    /** Bytes of all keys and values that are held. */
    long bytes() {
        return bytes;
    }

    HeapBudget.Account heap() {
        return heap;
    }

    /** Moves the entries to another account. */
    void chargeTo(HeapBudget.Account account) {
        heap.close();
        heap = account;
        entries.forEach(entry -> account.replace(null, entry));
    }

    /** Returns the number of tombstones that still have their key. */
    int tombstones() {
        return tombstones;
    }

    int orphans() {
        return orphans;
    }

    /**
     * Returns the milliseconds between the last write of a key and this timestamp; {@link Entry#NONE_SEEN} if no write
     * is known.
     *
     * @param held what is held of the key
     */
    int millisSince(Bytes key, @Nullable Entry held, long timestamp) {
        Version last = held != null ? held.version() : dormant > 0 ? deletionOf(key.longHash()) : null;
        if (last == null) {
            return Entry.NONE_SEEN;
        }
        long millis = (timestamp >> Version.COUNTER_BITS) - (last.timestamp() >> Version.COUNTER_BITS);
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE, millis));
    }

    int dormantTombstones() {
        return dormant;
    }

    GcWatermark gc() {
        return gc;
    }

    static long shareOf(History history, long timestamp) {
        return Hashing.hash(history.hash(), timestamp);
    }

    /** Stores an entry in place of the previous write of its key. */
    Update put(Entry entry, History history) {
        Entry held = entries.put(entry);
        long keyHash = entry.key().longHash();
        written.add(keyHash);
        if (held != null) {
            History old = retract(held, history);
            supersede(keyHash, old, held.timestamp(), history, entry.timestamp());
        } else if (dormant > 0) {
            replaceDormant(keyHash, history, entry.timestamp());
        }
        history.add(entry);
        fingerprint.addToState(shareOf(history, entry.timestamp()));
        count(held, entry);
        if (histories.lacksRefused()) {
            histories.noteWritten(keyHash, entry.version());
        }
        return Update.of(entry, held);
    }

    /** Supersedes the dormant tombstone of a key, if it has one. */
    private void replaceDormant(long keyHash, History later, long laterTimestamp) {
        History old = deletedKeys.historyOf(keyHash);
        if (old != null) {
            long timestamp = deletedKeys.timestampOf(keyHash);
            dropDormant(keyHash, timestamp, old);
            supersede(keyHash, old, timestamp, later, laterTimestamp);
        }
    }

    /** Notes that a write is superseded by a later one, which is about to be added to its history. */
    private void supersede(long keyHash, History old, long timestamp, History later, long laterTimestamp) {
        superseded.add(keyHash, old, timestamp, later, laterTimestamp);
        if (old != later) {
            histories.retireIfOver(old);
        }
    }

    private void dropDormant(long keyHash, long timestamp, History history) {
        history.dropDormant(timestamp);
        deletedKeys.remove(keyHash);
        fingerprint.addToState(-shareOf(history, timestamp));
        dormant = deletedKeys.size();
    }

    private History retract(Entry entry, History likely) {
        NodeId origin = entry.origin();
        History history = origin.equals(likely.origin()) ? likely : histories.of(origin);
        history.drop(entry);
        fingerprint.addToState(-shareOf(history, entry.timestamp()));
        return history;
    }

    /** Removes an entry and returns its history, which may be empty now. */
    private History takeOut(Entry entry) {
        History history = retract(entry, histories.of(entry.origin()));
        entries.remove(entry.key());
        count(entry, null);
        return history;
    }

    /** Removes an entry completely, without a tombstone. */
    void forget(Entry entry) {
        histories.retireIfOver(takeOut(entry));
    }

    /** Replaces the held entry with another form of the same write, such as an expired one. */
    void replace(Entry entry) {
        histories.of(entry.origin()).replace(entry);
        Entry held = entries.put(entry);
        count(held, entry);
    }

    /** Whether an entry is held for the key of this delete. */
    boolean holds(DormantTombstone tombstone) {
        return entries.find(tombstone.keyHash()) != null;
    }

    /** Whether a write or a delete of this key is known. */
    boolean isKnown(long keyHash) {
        return lastOf(keyHash) != null;
    }

    /** Returns the version of the last known write or delete of a key; null if there is none. */
    private @Nullable Version lastOf(long keyHash) {
        Entry held = entries.find(keyHash);
        return held == null ? deletionOf(keyHash) : held.version();
    }

    /** Returns the version of the dormant tombstone of a key; null if there is none. */
    @Nullable
    Version deletionOf(long keyHash) {
        History history = deletedKeys.historyOf(keyHash);
        return history == null ? null : new Version(deletedKeys.timestampOf(keyHash), history.origin());
    }

    /** Whether this write to a key is later than all that is known of it. */
    boolean isLast(DormantTombstone write, History history) {
        Version last = lastOf(write.keyHash());
        return last == null || new Version(write.timestamp(), history.origin()).compareTo(last) > 0;
    }

    /** Removes the held value of a key whose later write has been purged, and returns that update. */
    List<Update> dropOlder(DormantTombstone over, History merging) {
        Entry held = entries.find(over.keyHash());
        if (held == null || held.isTombstone()) {
            return List.of();
        }
        History old = takeOut(held);
        if (old != merging) {
            histories.retireIfOver(old);
        }
        return List.of(Update.dropped(held));
    }

    /** Whether the key has a dormant tombstone that is at least as new as this entry. */
    boolean isDeleted(Entry entry) {
        if (dormant == 0) {
            return false;
        }
        Version deletion = deletionOf(entry.key().longHash());
        return deletion != null && entry.version().compareTo(deletion) <= 0;
    }

    /** Reduces a tombstone to the hash of its key and its timestamp. */
    void makeDormant(Entry tombstone) {
        History history = takeOut(tombstone);
        remember(tombstone.key().longHash(), tombstone.timestamp(), history);
        histories.retireIfOver(history);
    }

    /** Moves a dormant tombstone to another history and timestamp. */
    void redate(DormantTombstone old, long timestamp, History history) {
        History before = deletedKeys.historyOf(old.keyHash());
        if (before != null) {
            dropDormant(old.keyHash(), old.timestamp(), before);
            written.add(old.keyHash());
            remember(old.keyHash(), timestamp, history);
        }
    }

    private void remember(long keyHash, long timestamp, History history) {
        if (timestamp > gc.timestamp()) {
            history.addDormant(keyHash, timestamp);
            deletedKeys.put(keyHash, timestamp, history);
            fingerprint.addToState(shareOf(history, timestamp));
            dormant = deletedKeys.size();
        }
    }

    /**
     * A delete has arrived that contains only the hash of its key. It is stored unless it is so old that others may
     * have forgotten it.
     *
     * @return the resulting change; null if the delete is not new, or if the key had no entry
     */
    @Nullable
    Update delete(DormantTombstone told, History history) {
        if (history.tells(told.timestamp()) || !isLast(told, history)) {
            return null;
        }
        Entry held = entries.find(told.keyHash());
        replaceDormant(told.keyHash(), history, told.timestamp());
        if (held != null) {
            supersede(told.keyHash(), takeOut(held), held.timestamp(), history, told.timestamp());
        }
        written.add(told.keyHash());
        remember(told.keyHash(), told.timestamp(), history);
        histories.noteWritten(told.keyHash(), new Version(told.timestamp(), history.origin()));
        return held == null ? null : Update.deleted(held);
    }

    /**
     * A peer reports that this write was deleted, so long ago that it has forgotten the delete.
     *
     * @return the resulting change; null if the write does not count here, or ends by itself
     */
    @Nullable
    Update end(DormantTombstone told, History history) {
        Entry held = history.find(told.timestamp());
        if (held == null || held.isTombstone() || held.expires()) {
            return null;
        }
        takeOut(held);
        return Update.dropped(held);
    }

    /** Purges the dormant tombstones up to a timestamp, and returns their number. */
    int forgetUpTo(long timestamp) {
        int before = dormant;
        for (History history : before == 0
                ? List.<History>of()
                : List.copyOf(histories.listed().values())) {
            for (DormantTombstone old : history.takeDormant(timestamp)) {
                deletedKeys.remove(old.keyHash());
                fingerprint.addToState(-shareOf(history, old.timestamp()));
            }
            histories.retireIfOver(history);
        }
        dormant = deletedKeys.size();
        if (dormant < before) {
            gc.raise(timestamp);
        }
        return before - dormant;
    }

    /** Purges the deletes that a peer may have purged. */
    void adoptGcWatermark(long upTo) {
        if (upTo > gc.timestamp()) {
            forgetUpTo(upTo);
            gc.raise(upTo);
        }
    }

    private void count(@Nullable Entry before, @Nullable Entry now) {
        heap.replace(before, now);
        bytes += (now == null ? 0 : now.payloadBytes()) - (before == null ? 0 : before.payloadBytes());
        int change = (now != null && now.isTombstone() ? 1 : 0) - (before != null && before.isTombstone() ? 1 : 0);
        if (change != 0) {
            int count = tombstones + change;
            tombstones = count;
        }
        int orphaned = isOrphan(now) - isOrphan(before);
        if (orphaned != 0) {
            int count = orphans + orphaned;
            orphans = count;
        }
    }

    private static int isOrphan(@Nullable Entry entry) {
        return entry != null && !entry.isTombstone() && !entry.isShown() ? 1 : 0;
    }
}
