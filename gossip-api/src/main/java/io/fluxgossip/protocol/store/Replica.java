package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteConflictException;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.store.Outcome.Refusal;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a topic on one node: the newest entry of each key, and the watermark of each origin.
 *
 * <p>Invariant: if the watermark of an origin is w, this replica holds every entry of that origin up to w, except for
 * superseded ones. One thread at a time writes; any thread may read through {@link Store}.
 */
public final class Replica implements Store {

    private final String topic;
    private NodeId writer;
    private final KeyIndex keyIndex;
    private final RunMerge merge;
    private final DeltaBuilder deltaBuilder;
    private final PeerStates peerStates;

    private Replica(String topic, NodeId self, Limits limits, boolean holdsEvents) {
        this.topic = topic;
        this.writer = self;
        this.keyIndex = new KeyIndex(/* comparesStates= */ !holdsEvents);
        this.merge = new RunMerge(keyIndex, limits, holdsEvents);
        this.deltaBuilder = new DeltaBuilder(keyIndex.histories().listed(), keyIndex.histories()::toTell);
        this.peerStates = new PeerStates(keyIndex);
    }

    /** Creates an empty replica. */
    public static Replica empty(TopicConfig config, NodeId self) {
        return new Replica(config.name(), self, config.limits(), false);
    }

    /** Creates an empty replica of events. They expire without a trace, so equal digests mean equal replicas. */
    public static Replica ofEvents(TopicConfig config, NodeId self) {
        return new Replica(config.name(), self, config.limits(), true);
    }

    /** Creates a replica that is filled from a journal before the limits of its topic are known. */
    static Replica restoring(String topic, NodeId self) {
        return new Replica(topic, self, Limits.NONE, false);
    }

    public boolean holdsEvents() {
        return merge.holdsEvents();
    }

    void limit(Limits limits) {
        merge.limit(limits);
    }

    KeyIndex keyIndex() {
        return keyIndex;
    }

    /** Bytes of all keys and values that are held. */
    public long bytes() {
        return keyIndex.bytes();
    }

    /** Returns the tombstones, and the entries that will expire. */
    public List<Entry> ending() {
        return StreamSupport.stream(keyIndex.entries().spliterator(), false)
                .filter(entry -> entry.isTombstone() || entry.expires())
                .toList();
    }

    // For readers

    @Override
    public @Nullable Entry get(Bytes key) {
        return keyIndex.entries().get(key);
    }

    @Override
    public Iterator<Bytes> keys() {
        return StreamSupport.stream(keyIndex.entries().spliterator(), false)
                .map(Entry::key)
                .iterator();
    }

    @Override
    public int size() {
        return Math.max(0, keyIndex.entries().size() - keyIndex.tombstones() - keyIndex.orphans());
    }

    @Override
    public int tombstones() {
        return keyIndex.tombstones() + keyIndex.dormantTombstones();
    }

    // For the thread that owns the core

    @Override
    public Iterable<Entry> liveEntries() {
        Iterable<Entry> image = keyIndex.entries().image();
        return () -> StreamSupport.stream(image.spliterator(), false)
                .filter(Entry::isShown)
                .iterator();
    }

    /** Returns the number of keys, including deleted ones and dormant tombstones. */
    public int entryCount() {
        return keyIndex.entries().size() + keyIndex.dormantTombstones();
    }

    /** Returns the builder of deltas with the entries that a peer lacks. */
    public DeltaBuilder deltaBuilder() {
        return deltaBuilder;
    }

    /** Returns the states that peers should have, as far as this node knows. */
    public PeerStates peerStates() {
        return peerStates;
    }

    /** The writes that are held, by key. */
    public HeldWrites held() {
        return new HeldWrites(keyIndex);
    }

    /**
     * Whether exactly this entry is held. The same write may have been removed and received again with another lease.
     */
    public boolean holds(Entry entry) {
        return entry.equals(get(entry.key()));
    }

    /** Returns the entry that was written with this version; null if it is not held. */
    @Nullable
    public Entry find(Version version) {
        History history = histories().get(version.origin());
        return history == null ? null : history.find(version.timestamp());
    }

    /** Whether this is the last write to its key that is known here, as an entry or as a dormant tombstone. */
    public boolean knows(Version version) {
        History history = histories().get(version.origin());
        return history != null && history.tells(version.timestamp());
    }

    /** Returns the history of an origin for sending, even if it has no entries; null if the origin is unknown. */
    public @Nullable History historyToTell(NodeId origin) {
        return keyIndex.histories().toTell(origin);
    }

    public NavigableMap<NodeId, History> histories() {
        return keyIndex.histories().listed();
    }

    // Origins

    /** Returns origins that have left the digest recently, or that a peer has mentioned again since. */
    public List<NodeId> latelyRetired() {
        return keyIndex.histories().latelyRetired();
    }

    /**
     * Starts to leave origins out of the digest that have departed and have no current write, and to refuse entries
     * that may have been deleted and purged from peers that may have missed the delete.
     */
    public void ask(MemberKnowledge members) {
        keyIndex.histories().ask(members);
    }

    /** Notes members that have joined or departed. */
    public void membersChanged(List<NodeId> arrived, List<NodeId> departed) {
        keyIndex.histories().noteArrived(arrived);
        departed.forEach(keyIndex.histories()::noteDeparted);
    }

    // Deletes

    /** Returns the timestamp up to which deletes may have been purged; 0 if none was. */
    public long gcWatermark() {
        return keyIndex.gc().timestamp();
    }

    public int dormantTombstones() {
        return keyIndex.dormantTombstones();
    }

    /** Reduces a tombstone to the hash of its key and its timestamp. */
    public void makeDormant(Entry tombstone) {
        keyIndex.makeDormant(tombstone);
    }

    /** Purges dormant tombstones up to this timestamp, and returns their number. */
    public int forgetUpTo(long timestamp) {
        return keyIndex.forgetUpTo(timestamp);
    }

    /** Returns the timestamp that covers this number of the oldest dormant tombstones. */
    public long oldestDormant(int count) {
        return keyIndex.histories().listed().values().stream()
                .flatMapToLong(history -> history.deleted().firstTimestamps(count))
                .sorted()
                .limit(count)
                .max()
                .orElse(0);
    }

    /** Replaces a value that has expired with its tombstone. */
    public Update expire(Entry value) {
        return replace(value, value.over());
    }

    /** Removes an entry completely, without a tombstone. */
    public Update forget(Entry held) {
        keyIndex.forget(held);
        return Update.deleted(held);
    }

    /** Stops waiting for the missing writes that precede this entry in its history. */
    public void closeGapBefore(Entry entry) {
        keyIndex.histories().cover(keyIndex.histories().of(entry.origin()), 0, entry.timestamp());
    }

    /** Replaces an entry with another form of the same write, such as one whose owner has departed. */
    public Update replace(Entry held, Entry other) {
        keyIndex.replace(other);
        return Update.of(other, held);
    }

    /** Returns the current entries in the range of a segment that the segment does not contain. */
    public List<Entry> heldBut(Run run) {
        History history = histories().get(run.origin());
        return history == null ? List.of() : history.heldBut(run);
    }

    // Limits

    /** Whether an entry was refused because the topic was full. */
    public boolean lacksRoom() {
        return merge.lacksRoom();
    }

    /** Whether there is room for another key. */
    public boolean hasRoom() {
        return !merge.isFull();
    }

    /** Whether the entries take more than half of the bytes that they may take. */
    public boolean isHalfFull() {
        return merge.isHalfFull();
    }

    /** Forgets which entries were refused, so that peers send them again. */
    public void askForRefused() {
        merge.askForRefused();
        keyIndex.histories().askForRefused();
    }

    /** Whether a refused write is missing. In that case the digest does not show all that this replica holds. */
    public boolean lacksRefused() {
        return keyIndex.histories().lacksRefused();
    }

    /** Whether some refused writes are missing, and their versions are forgotten. */
    public boolean lacksMore() {
        return keyIndex.histories().lacksMore();
    }

    /** From here on the entries count towards this budget, whatever the limits of the topic are. */
    public void chargeTo(HeapBudget budget, boolean holdsCells) {
        keyIndex.chargeTo(budget.open(holdsEvents(), holdsCells));
    }

    /** Returns the memory of the entries to the heap budget, when the topic is closed. */
    public void releaseBudget() {
        keyIndex.heap().close();
    }

    /** Refuses a local write that is over a limit, or whose condition does not hold. */
    public void check(PendingWrite write) {
        if (write.condition() != null) {
            Entry held = get(write.key());
            if (!write.condition().test(held)) {
                throw new WriteConflictException(topic, held == null ? null : held.version());
            }
        }
        merge.check(topic, write.key(), write.value(), write.freesRoom());
    }

    // Writes

    /** Returns the origin of local writes: this node, in its current history. */
    public NodeId writer() {
        return writer;
    }

    /** Sets the origin of local writes. Called before the first of them. */
    public void writeAs(NodeId history) {
        writer = history;
    }

    /**
     * Applies a local write. Readers see the entry before the watermark covers it.
     *
     * @param nowMillis by this node's time, from which a time to live is counted
     */
    public Update write(PendingWrite pending, long timestamp, long nowMillis) {
        Entry held = get(pending.key());
        int seenMillis = keyIndex.millisSince(pending.key(), held, timestamp);
        Entry next = pending.entryAfter(held, timestamp, writer, seenMillis, nowMillis);
        History history = keyIndex.histories().of(writer);
        Update update = keyIndex.put(next, history);
        keyIndex.histories().cover(history, history.watermark(), timestamp);
        return update;
    }

    /**
     * Begins a new history for local writes, whose timestamps may be lower. Writes that peers would refuse are written
     * again under the new origin.
     *
     * @param givesUp whether peers hold another content of the present history, so that all of it is written again
     * @param latest the highest timestamp that peers accept; later writes are written again
     * @param earlierBy by how much lower its timestamp will be
     */
    public List<Update> beginHistory(boolean givesUp, long latest, long earlierBy) {
        NodeId last = writer;
        writer = last.nextHistory();
        return new Restamping(keyIndex, writer, latest, earlierBy).write(givesUp ? last : null);
    }

    /** Returns the highest known timestamp. A local write needs a higher one. */
    public long lastTimestamp() {
        long[] last = {0};
        for (History history : histories().values()) {
            last[0] = Math.max(last[0], history.knownUpTo());
            history.timestampsBeyond(last[0], timestamp -> last[0] = Math.max(last[0], timestamp));
        }
        return last[0];
    }

    /**
     * Merges a segment of a history that a peer has sent.
     *
     * @param latest the highest timestamp that is not too far in the future
     * @param updates receives the changes
     */
    public Outcome apply(Run run, long latest, List<Update> updates) {
        if (run.origin().equals(writer) && run.upTo() > watermark(writer)) {
            return Outcome.refused(watermark(writer), Refusal.OWN_HISTORY);
        }
        return run.origin().equals(writer) ? merge.hearOwn(run, latest, updates) : merge.merge(run, latest, updates);
    }

    // Digests

    /** Returns the watermark of each origin. */
    public Digest digest() {
        return keyIndex.histories().digest();
    }

    /** Returns the digest with watermarks that also cover refused writes, so that peers do not send those again. */
    public Digest knownDigest() {
        return keyIndex.histories().knownDigest();
    }

    public Fingerprint fingerprint() {
        return keyIndex.fingerprint().get();
    }

    /** From here on the listener runs when the fingerprint may have changed. */
    public void tellChanges(Runnable listener) {
        keyIndex.fingerprint().tell(listener);
    }

    /** The watermark of an origin, 0 if it is unknown. */
    public long watermark(NodeId origin) {
        return keyIndex.histories().watermark(origin);
    }

    /** Whether writes of an origin are held although earlier ones are missing. */
    public boolean hasGap(NodeId origin) {
        History history = histories().get(origin);
        return history != null && history.ranges().hasGap();
    }

    /** Returns the timestamp up to which each write of an origin is held, superseded or refused. */
    public long knownUpTo(NodeId origin) {
        return keyIndex.histories().knownUpTo(origin);
    }

    /** Returns the origins where this replica is behind {@code theirs}, each with its {@link #knownUpTo}. */
    public Digest behind(Digest theirs) {
        return keyIndex.histories().behind(theirs);
    }

    /** Returns the origins where this replica is ahead of {@code theirs}, with the watermarks of {@code theirs}. */
    public Digest ahead(Digest theirs) {
        return keyIndex.histories().ahead(theirs);
    }
}
