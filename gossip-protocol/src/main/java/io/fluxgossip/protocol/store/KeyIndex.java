package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.table.EntryTable;
import io.fluxgossip.protocol.table.EntryTimeline;
import io.fluxgossip.protocol.table.PackedEvents;
import io.fluxgossip.protocol.table.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data of a {@link Replica}: the last known write to each key. Each write is stored twice, by key and in the {@link
 * History} of its origin. All changes of entries pass through this class, which keeps both in step, along with the
 * counters, the heap account and the state sum. The caller decides whether a received entry wins.
 *
 * <p>The last write to a key has one of these forms:
 *
 * <ul>
 *   <li>an entry with a value;
 *   <li>a <i>tombstone</i>: an entry without a value, left by a delete or by a value that has expired;
 *   <li>a <i>dormant tombstone</i>: an older tombstone, reduced to the hash of its key and its version.
 * </ul>
 *
 * <p>In the end a dormant tombstone is <i>purged</i>, which leaves no trace. The {@link GcWatermark} is the timestamp
 * up to which that may have happened.
 *
 * <p>The <i>state sum</i> is the sum of the hashes of the versions of all last writes. A write adds the same in each of
 * the three forms, so replicas that know the same writes have equal sums.
 *
 * <p>An entry is in the table, or else among the {@link PackedEvents}. Those are found by key and by version, but are
 * neither found by the hash of the key nor part of snapshots, which only states need. A replaced one moves to the
 * table.
 *
 * <p>A history whose last current write is removed may be <i>retired</i>, which removes it from the digest; see
 * {@link Histories}. One thread at a time writes. Other threads may read the entries and the volatile counters.
 */
final class KeyIndex {

    private final EntryTable entries = new EntryTable();
    private final WholeStates wholeStates = new WholeStates(entries);
    private final PackedEvents packed = new PackedEvents();
    private final DeletedKeys deletedKeys = new DeletedKeys();
    private final PurgedDeletes purgedDeletes = new PurgedDeletes();
    private final SupersededLog superseded = new SupersededLog();

    private final WrittenKeys writtenKeys = new WrittenKeys();
    private final GcWatermark gcWatermark = new GcWatermark();
    private final RunningFingerprint fingerprint;
    private final Histories histories;
    private final UnprovenRanges unprovenRanges;

    private long payloadBytes;
    private int expiringCount;

    private HeapBudget.Account heapAccount = HeapBudget.unlimited().openAccount(HeapBudget.Kind.VALUE);

    private volatile int tombstoneCount;
    private volatile int hiddenCount;
    private volatile int dormantCount;

    /**
     * Creates an empty index.
     *
     * @param comparesStates whether the state sum is kept; false for event topics, whose replicas may hold different
     *     entries although they have received the same
     */
    KeyIndex(boolean comparesStates) {
        this.fingerprint = new RunningFingerprint(comparesStates);
        this.histories = new Histories(gcWatermark, fingerprint, /* holdsValues= */ comparesStates);
        this.unprovenRanges = new UnprovenRanges(histories);
    }

    /** Returns the table, which lacks packed events. */
    EntryTable entries() {
        return entries;
    }

    WholeStates wholeStates() {
        return wholeStates;
    }

    PackedEvents packed() {
        return packed;
    }

    /** Returns the entry of a key. The table is read last, since another thread may be moving an event there. */
    @Nullable
    Entry get(Bytes key) {
        Entry event = packed.get(key);
        return event == null ? entries.get(key) : event;
    }

    int size() {
        return entries.size() + packed.size();
    }

    Stream<Entry> stream() {
        return packed.mixedWith(entries);
    }

    Histories histories() {
        return histories;
    }

    DeletedKeys deletedKeys() {
        return deletedKeys;
    }

    PurgedDeletes purgedDeletes() {
        return purgedDeletes;
    }

    UnprovenRanges unprovenRanges() {
        return unprovenRanges;
    }

    WrittenKeys writtenKeys() {
        return writtenKeys;
    }

    SupersededLog superseded() {
        return superseded;
    }

    RunningFingerprint fingerprint() {
        return fingerprint;
    }

    /** Returns the state sum plus the hashes of the writes that were refused because of a limit. */
    long knownStateSum() {
        return fingerprint.stateSum() + histories.refusedHashSum();
    }

    /** Returns the total size of the values and their keys. */
    long bytes() {
        return payloadBytes;
    }

    HeapBudget.Account heapAccount() {
        return heapAccount;
    }

    /** Charges all entries to another heap account, and closes the previous one. */
    void chargeTo(HeapBudget.Account account) {
        heapAccount.close();
        heapAccount = account;
        forEachEntry(entry -> account.replace(null, entry));
    }

    /** Visits all entries by origin and timestamp. That is faster than by key, which jumps around in memory. */
    void forEachEntry(Consumer<Entry> action) {
        for (History history : histories.listed().values()) {
            EntryTimeline timeline = history.entries();
            for (int position = timeline.positionAfter(0);
                    position != Timeline.NONE;
                    position = timeline.next(position)) {
                action.accept(timeline.get(position));
            }
        }
    }

    /** Returns whether any entry is a tombstone, or has a lifetime or an owner. */
    boolean hasTombstonesOrExpiring() {
        return tombstoneCount > 0 || expiringCount > 0;
    }

    /** Returns the number of tombstones that are not dormant. */
    int tombstoneCount() {
        return tombstoneCount;
    }

    /** Returns the number of values that are hidden from readers. */
    int hiddenCount() {
        return hiddenCount;
    }

    /**
     * Returns the milliseconds between the last write to a key and this timestamp; {@link Entry#NONE_SEEN} if no write
     * is known. A new entry carries this number, from which other nodes detect concurrent writes.
     *
     * @param held the entry of the key; null if it has none
     */
    int millisSinceLastWrite(Bytes key, @Nullable Entry held, long timestamp) {
        Version last = null;
        if (held != null) {
            last = held.version();
        } else if (dormantCount > 0) {
            last = dormantVersionOf(key.longHash());
        }
        if (last == null) {
            return Entry.NONE_SEEN;
        }
        long millis = (timestamp >> Version.COUNTER_BITS) - (last.timestamp() >> Version.COUNTER_BITS);
        return Math.clamp(millis, 0, Integer.MAX_VALUE);
    }

    int dormantCount() {
        return dormantCount;
    }

    GcWatermark gcWatermark() {
        return gcWatermark;
    }

    /** Returns the hash of a version, which is what its write adds to the state sum. */
    static long versionHash(History history, long timestamp) {
        return Hashing.hash(history.originHash(), timestamp);
    }

    /**
     * Stores an entry in place of the previous write to its key, without comparing their versions.
     *
     * @param history the history of the entry's origin
     */
    Update put(Entry entry, History history) {
        return put(entry, history, /* mayPack= */ false);
    }

    /** @param mayPack whether the entry is an event with a new key that no other part keeps as an object */
    Update put(Entry entry, History history, boolean mayPack) {
        long keyHash = entry.key().longHash();
        boolean isPacked =
                mayPack && packed.tryAdd(entry, history.entries(), heapAccount.entryBytes() / Math.max(1, size()));
        Entry previous = isPacked ? null : putInTable(entry, keyHash);
        writtenKeys.add(keyHash);
        if (previous != null) {
            History previousHistory = removeFromHistory(previous, history);
            previousHistory.onSuperseded(previous, entry.timestamp());
            recordSuperseded(keyHash, previousHistory, previous.timestamp(), history, entry.timestamp());
        } else if (dormantCount > 0) {
            supersedeDormant(keyHash, history, entry.timestamp());
        }
        if (!isPacked) {
            history.add(entry);
        }
        fingerprint.addToState(versionHash(history, entry.timestamp()));
        updateCounters(previous, entry);
        if (histories.hasRefusedWrites()) {
            histories.onKeyWritten(keyHash, entry.version());
            if (previous == null && entry.isTombstone()) {
                histories.markRefusalsStale();
            }
        }
        return Update.of(entry, previous);
    }

    /** Returns the previous entry of the key, wherever it was. */
    private @Nullable Entry putInTable(Entry entry, long keyHash) {
        Entry event = packed.get(entry.key());
        wholeStates.beforeChange(entry.key());
        Entry previous = entries.put(entry, keyHash);
        if (event == null) {
            return previous;
        }
        packed.remove(event.key(), histories.getOrCreate(event.origin()).entries());
        return event;
    }

    /** Stores a value in place of the tombstone or dormant tombstone that the same write has left. */
    Update restore(Entry entry, History history) {
        Entry tombstone = get(entry.key());
        if (tombstone == null) {
            removeDormant(entry.key().longHash(), entry.timestamp(), history);
            return put(entry, history);
        }
        replace(entry);
        writtenKeys.add(entry.key().longHash());
        return Update.of(entry, tombstone);
    }

    /** Removes the dormant tombstone of a key, if it has one, because a newer write supersedes it. */
    private void supersedeDormant(long keyHash, History newHistory, long newTimestamp) {
        History oldHistory = deletedKeys.historyOf(keyHash);
        if (oldHistory != null) {
            long oldTimestamp = deletedKeys.timestampOf(keyHash);
            removeDormant(keyHash, oldTimestamp, oldHistory);
            recordSuperseded(keyHash, oldHistory, oldTimestamp, newHistory, newTimestamp);
        }
    }

    /**
     * Records that a write is superseded, and retires its history if nothing is left of it. The history of the new
     * write is never retired, since that write is about to be added to it.
     */
    private void recordSuperseded(
            long keyHash, History oldHistory, long oldTimestamp, History newHistory, long newTimestamp) {
        superseded.add(keyHash, oldHistory, oldTimestamp, newHistory, newTimestamp);
        if (oldHistory != newHistory) {
            histories.retireIfFinished(oldHistory);
        }
    }

    private void removeDormant(long keyHash, long timestamp, History history) {
        history.removeDormant(timestamp);
        deletedKeys.remove(keyHash);
        fingerprint.addToState(-versionHash(history, timestamp));
        dormantCount = deletedKeys.size();
    }

    /**
     * Removes an entry from its history and from the state sum, and returns that history.
     *
     * @param likelyHistory a history that saves the search if it is that of the entry
     */
    private History removeFromHistory(Entry entry, History likelyHistory) {
        NodeId origin = entry.origin();
        History history = origin.equals(likelyHistory.origin()) ? likelyHistory : histories.getOrCreate(origin);
        history.remove(entry);
        fingerprint.addToState(-versionHash(history, entry.timestamp()));
        return history;
    }

    /**
     * Removes an entry from the table and from its history. Returns the history, which the caller may have to retire.
     */
    private History removeEntry(Entry entry) {
        History history = removeFromHistory(entry, histories.getOrCreate(entry.origin()));
        boolean wasPacked = packed.remove(entry.key(), history.entries());
        if (!wasPacked) {
            wholeStates.beforeChange(entry.key());
            entries.remove(entry.key());
        }
        updateCounters(entry, null);
        return history;
    }

    /** Removes an entry without leaving a tombstone. */
    void remove(Entry entry) {
        histories.retireIfFinished(removeEntry(entry));
    }

    /** Replaces the held entry with another form of the same write, such as an expired one. */
    void replace(Entry entry) {
        histories.getOrCreate(entry.origin()).replace(entry);
        Entry previous = putInTable(entry, entry.key().longHash());
        updateCounters(previous, entry);
    }

    /**
     * Returns whether a write that has superseded this one may be missing, because it was refused or has not arrived.
     */
    boolean mayLackWriteAfter(Version version) {
        return unprovenRanges.contains(version) || version.timestamp() <= histories.newestRefusedTimestamp();
    }

    /** Returns whether the key of this delete has an entry, with or without a value. */
    boolean hasEntryFor(DormantTombstone tombstone) {
        return entries.findByKeyHash(tombstone.keyHash()) != null;
    }

    /** Returns whether the key with this hash has an entry or a dormant tombstone. */
    boolean containsKeyHash(long keyHash) {
        return lastVersionOf(keyHash) != null;
    }

    /** Returns the version of the entry or dormant tombstone of a key; null if it has neither. */
    private @Nullable Version lastVersionOf(long keyHash) {
        Entry held = entries.findByKeyHash(keyHash);
        return held == null ? dormantVersionOf(keyHash) : held.version();
    }

    /** Returns the version of the dormant tombstone of a key; null if there is none. */
    @Nullable
    Version dormantVersionOf(long keyHash) {
        History history = deletedKeys.historyOf(keyHash);
        return history == null ? null : new Version(deletedKeys.timestampOf(keyHash), history.origin());
    }

    /**
     * Returns whether a write is newer than the entry or dormant tombstone of its key, or the key has neither.
     *
     * @param write the key hash and timestamp of a write in {@code history}, which need not be a delete
     */
    boolean isNewerThanHeld(DormantTombstone write, History history) {
        Version last = lastVersionOf(write.keyHash());
        return last == null || new Version(write.timestamp(), history.origin()).compareTo(last) > 0;
    }

    /**
     * Removes the value of a key, without leaving a tombstone, because the key was deleted and the delete has been
     * purged. The caller has checked that the value is not newer than {@code purgedWrite}.
     *
     * @param mergingHistory the history into which a segment is being merged, which must not be retired meanwhile
     * @return the resulting update; an empty list if the key has no value
     */
    List<Update> dropOlderValue(DormantTombstone purgedWrite, History mergingHistory) {
        Entry held = entries.findByKeyHash(purgedWrite.keyHash());
        if (held == null || held.isTombstone()) {
            return List.of();
        }
        History history = removeEntry(held);
        if (history != mergingHistory) {
            histories.retireIfFinished(history);
        }
        return List.of(Update.dropped(held));
    }

    /** Returns whether the key of this entry has a dormant tombstone that is at least as new as the entry. */
    boolean hasDormantTombstoneFor(Entry entry) {
        if (dormantCount == 0) {
            return false;
        }
        Version deletion = dormantVersionOf(entry.key().longHash());
        return deletion != null && entry.version().compareTo(deletion) <= 0;
    }

    /** Reduces a tombstone to the hash of its key and its version, or purges it if the GC watermark has reached it. */
    void makeDormant(Entry tombstone) {
        History history = removeEntry(tombstone);
        addDormantUnlessPurged(tombstone.key().longHash(), tombstone.timestamp(), history);
        histories.retireIfFinished(history);
    }

    /** Moves a dormant tombstone to another history and timestamp. */
    void moveDormant(DormantTombstone tombstone, long newTimestamp, History newHistory) {
        History oldHistory = deletedKeys.historyOf(tombstone.keyHash());
        if (oldHistory != null) {
            removeDormant(tombstone.keyHash(), tombstone.timestamp(), oldHistory);
            writtenKeys.add(tombstone.keyHash());
            addDormantUnlessPurged(tombstone.keyHash(), newTimestamp, newHistory);
        }
    }

    /** Stores a dormant tombstone, unless it is so old that other nodes may have purged it. */
    private void addDormantUnlessPurged(long keyHash, long timestamp, History history) {
        if (timestamp > gcWatermark.timestamp()) {
            history.addDormant(keyHash, timestamp);
            deletedKeys.put(keyHash, timestamp, history);
            fingerprint.addToState(versionHash(history, timestamp));
            dormantCount = deletedKeys.size();
        } else {
            recordPurged(new DormantTombstone(keyHash, timestamp), history);
        }
    }

    /** Remembers that the values of a key up to this write of a history are deleted, although no tombstone is kept. */
    void recordPurged(DormantTombstone write, History history) {
        purgedDeletes.add(write.keyHash(), new Version(write.timestamp(), history.origin()));
    }

    /**
     * Applies a received dormant tombstone, if it is newer than the last write to its key. It removes that write, and
     * is stored itself unless it is so old that other nodes may have purged it.
     *
     * @param history the history that contains the delete
     * @return the resulting update; null if the delete is not new, or if the key had no entry
     */
    @Nullable
    Update applyDormant(DormantTombstone received, History history) {
        long keyHash = received.keyHash();
        long timestamp = received.timestamp();
        if (history.contains(timestamp) || !isNewerThanHeld(received, history)) {
            return null;
        }
        Entry held = entries.findByKeyHash(keyHash);
        supersedeDormant(keyHash, history, timestamp);
        if (held != null) {
            recordSuperseded(keyHash, removeEntry(held), held.timestamp(), history, timestamp);
        } else {
            histories.markRefusalsStale();
        }
        writtenKeys.add(keyHash);
        addDormantUnlessPurged(keyHash, timestamp, history);
        histories.onKeyWritten(keyHash, new Version(timestamp, history.origin()));
        return held == null ? null : Update.deleted(held);
    }

    /**
     * Removes a value because a peer reports that it was deleted, and that the delete has been purged.
     *
     * @param write the key hash and timestamp of the deleted value in {@code history}, not of the delete
     * @return the resulting update; null if the value is not held
     */
    @Nullable
    Update dropDeletedValue(DormantTombstone write, History history) {
        Entry held = history.find(write.timestamp());
        if (held == null || held.isTombstone()) {
            return null;
        }
        removeEntry(held);
        recordPurged(new DormantTombstone(held.key().longHash(), held.timestamp()), history);
        return Update.dropped(held);
    }

    /** Removes a write of a history, and returns the update unless it is a dormant tombstone or is not held. */
    Optional<Update> discard(History history, long timestamp) {
        Optional<Entry> held = Optional.ofNullable(history.find(timestamp));
        held.ifPresent(this::removeEntry);
        for (DormantTombstone dormant : history.dormantTombstones().between(timestamp - 1, timestamp)) {
            removeDormant(dormant.keyHash(), timestamp, history);
        }
        histories.retireIfFinished(history);
        return held.map(Update::dropped);
    }

    /** Removes all that follows a timestamp in a history. What those writes have superseded is missing afterwards. */
    List<Update> rewind(History history, long upTo) {
        List<Long> later = new ArrayList<>();
        history.forEachTimestampAfter(upTo, later::add);
        histories.truncate(history, upTo);
        superseded.clear();
        return later.stream()
                .flatMap(timestamp -> discard(history, timestamp).stream())
                .toList();
    }

    /** Removes the tombstones of a history, dormant ones included. */
    void discardTombstones(History history) {
        List<Long> timestamps = new ArrayList<>();
        history.forEachTimestampAfter(0, timestamps::add);
        for (long timestamp : timestamps) {
            Entry held = history.find(timestamp);
            if (held == null || held.isTombstone()) {
                discard(history, timestamp);
            }
        }
    }

    /**
     * Purges the dormant tombstones up to a timestamp, and returns their number. If there were any, the GC watermark
     * rises to that timestamp.
     */
    int purgeUpTo(long timestamp) {
        int countBefore = dormantCount;
        // The histories are copied, since retiring one removes it from the map.
        List<History> toPurge =
                countBefore == 0 ? List.of() : List.copyOf(histories.listed().values());
        for (History history : toPurge) {
            for (DormantTombstone purged : history.removeDormantUpTo(timestamp)) {
                deletedKeys.remove(purged.keyHash());
                recordPurged(purged, history);
                fingerprint.addToState(-versionHash(history, purged.timestamp()));
            }
            histories.retireIfFinished(history);
        }
        dormantCount = deletedKeys.size();
        if (dormantCount < countBefore) {
            gcWatermark.raise(timestamp);
        }
        return countBefore - dormantCount;
    }

    /** Adopts the GC watermark of a peer if it is higher, and purges the dormant tombstones that the peer may lack. */
    void adoptGcWatermark(long upTo) {
        if (upTo > gcWatermark.timestamp()) {
            purgeUpTo(upTo);
            gcWatermark.raise(upTo);
            histories.markRefusalsStale();
        }
    }

    /**
     * Updates the heap account and the counters when the entry of a key has changed; null stands for no entry. The
     * volatile counters are written only if they change, and need no atomic update, since only one thread writes.
     */
    private void updateCounters(@Nullable Entry previous, @Nullable Entry current) {
        heapAccount.replace(previous, current);
        payloadBytes += bytesIfValue(current) - bytesIfValue(previous);
        expiringCount += countIfExpiring(current) - countIfExpiring(previous);
        int tombstoneChange = countIfTombstone(current) - countIfTombstone(previous);
        if (tombstoneChange != 0) {
            int count = tombstoneCount + tombstoneChange;
            tombstoneCount = count;
        }
        int hiddenChange = countIfHidden(current) - countIfHidden(previous);
        if (hiddenChange != 0) {
            int count = hiddenCount + hiddenChange;
            hiddenCount = count;
        }
    }

    private static int bytesIfValue(@Nullable Entry entry) {
        return entry == null || entry.isTombstone() ? 0 : entry.payloadBytes();
    }

    private static int countIfTombstone(@Nullable Entry entry) {
        return entry != null && entry.isTombstone() ? 1 : 0;
    }

    private static int countIfExpiring(@Nullable Entry entry) {
        return entry != null && entry.expires() ? 1 : 0;
    }

    private static int countIfHidden(@Nullable Entry entry) {
        return entry != null && !entry.isTombstone() && !entry.isShown() ? 1 : 0;
    }
}
