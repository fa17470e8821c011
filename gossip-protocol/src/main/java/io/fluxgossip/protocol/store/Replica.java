package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteConflictException;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Role;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.MergeResult.Refusal;
import io.fluxgossip.protocol.table.PackedEvents;
import io.fluxgossip.protocol.table.StoreSnapshot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a topic on one node: the newest entry of each key, and how much has been received of each origin. The
 * rest of the core uses the store through this class. {@link #write} applies a local write, {@link #apply} merges a
 * segment from a peer, and {@link #digest} and {@link #deltaBuilder} serve exchanges. The data is in a
 * {@link KeyIndex}.
 *
 * <p>Terms:
 *
 * <ul>
 *   <li>The <i>watermark</i> of an origin is a timestamp. Invariant: this replica holds every write of that origin up
 *       to the watermark, except those that are no longer current. The <i>digest</i> consists of all watermarks.
 *   <li>An origin is <i>retired</i>, and leaves the digest, when it no longer writes and has no current write.
 *   <li>A received write is <i>refused</i> if it exceeds a limit. The watermark stays before it.
 *   <li>A tombstone becomes <i>dormant</i> after a while, so that only the hash of its key and its version are kept.
 *       Later it is <i>purged</i>, which leaves no trace.
 * </ul>
 *
 * <p>Any thread may read through {@link Store}. All other methods are for the thread that runs the core.
 */
public final class Replica implements Store {

    private final String topic;
    private final EntryRules rules;
    private NodeId writer;
    private final KeyIndex keyIndex;
    private final Capacity capacity;
    private final SegmentMerge merge;
    private final DeltaBuilder deltaBuilder;
    private Role role = Role.MEMBER;

    private final ExpectedPeerState expectedPeerState;

    private final StagedSegments staged;
    private final SlicedMerge slices;

    /** @param keyIndex the entries, which no other replica may change any more */
    Replica(TopicConfig config, NodeId self, EntryRules rules, KeyIndex keyIndex) {
        boolean holdsEvents = rules.kind() == TopicKind.EVENTS;
        this.topic = config.name();
        this.rules = rules;
        this.writer = self;
        this.keyIndex = keyIndex;
        this.capacity = new Capacity(keyIndex, config, rules);
        this.merge = new SegmentMerge(keyIndex, capacity, holdsEvents);
        this.deltaBuilder = new DeltaBuilder(keyIndex.histories().listed(), keyIndex.histories()::forSending);
        this.expectedPeerState = new ExpectedPeerState(keyIndex);
        this.staged = new StagedSegments(keyIndex, capacity);
        this.slices = new SlicedMerge(keyIndex, capacity);
    }

    /** Creates an empty replica of a topic that keeps a value for each key. */
    public static Replica empty(TopicConfig config, NodeId self) {
        return empty(config, self, EntryRules.VALUES);
    }

    public static Replica empty(TopicConfig config, NodeId self, EntryRules rules) {
        return new Replica(config, self, rules, new KeyIndex(/* comparesStates= */ rules.kind() != TopicKind.EVENTS));
    }

    /** Returns the segments that wait for the rest of their steps. */
    public StagedSegments staged() {
        return staged;
    }

    /** Returns the segments that have all arrived, and are too many to merge at once. */
    public SlicedMerge slices() {
        return slices;
    }

    /** Returns about how many writes have been received and are not merged yet. */
    public long unmergedCount() {
        return staged.valueCount() + slices.writeCount();
    }

    /** Runs changes as one step: {@link #entries} shows all of them or none. */
    public void runAsStep(Runnable changes) {
        keyIndex.wholeStates().runAsStep(changes);
    }

    /**
     * Must be called after local writes, before they are sent.
     *
     * @param isStep whether receivers are to apply them together, and only after all earlier writes of this node
     */
    public void onWritten(List<Update> updates, boolean isStep) {
        if (isStep) {
            keyIndex.histories().getOrCreate(writer).raiseLastStep(watermark(writer));
        }
        keyIndex.wholeStates().onLocalWrites(updates);
    }

    /** Returns whether a received segment has to pass {@link #stage}, since it may not be merged by itself. */
    public boolean needsStaging(Segment segment) {
        return kind() == TopicKind.VALUES
                && (staged.concerns(segment) || slices.contains(segment.origin()))
                && !segment.origin().equals(writer);
    }

    /** Returns the segments to {@link #apply} now that this one has arrived; see {@link StagedSegments#offer}. */
    public List<Segment> stage(Segment segment) {
        return needsStaging(segment) ? staged.offer(segment) : List.of(segment);
    }

    public TopicKind kind() {
        return rules.kind();
    }

    public boolean holdsEvents() {
        return kind() == TopicKind.EVENTS;
    }

    /** See {@link EntryRules#onOtherKind}. */
    public void reportOtherKind(NodeId origin) {
        rules.onOtherKind().accept(origin);
    }

    KeyIndex keyIndex() {
        return keyIndex;
    }

    /**
     * Checks that both indexes hold the same writes, and that sums, counts and the heap account match them. This reads
     * every entry.
     *
     * @throws AssertionError if they do not
     */
    public void checkConsistency() {
        Consistency.check(keyIndex);
    }

    /** Returns the total size of the values and their keys. */
    public long bytes() {
        return keyIndex.bytes();
    }

    /**
     * Returns the entries that need a timer: tombstones that are not dormant, and values with a lifetime or an owner.
     */
    public List<Entry> tombstonesAndExpiring() {
        if (!keyIndex.hasTombstonesOrExpiring()) {
            return List.of();
        }
        return keyIndex.stream()
                .filter(entry -> entry.isTombstone() || entry.expires())
                .toList();
    }

    /** Visits all entries, including those that readers do not see. The action must not change the replica. */
    public void forEachEntry(Consumer<Entry> action) {
        keyIndex.forEachEntry(action);
    }

    // For any thread

    @Override
    public @Nullable Entry get(Bytes key) {
        return keyIndex.get(key);
    }

    @Override
    public Iterator<Bytes> keys() {
        return keyIndex.stream().map(Entry::key).iterator();
    }

    @Override
    public List<Entry> entries() {
        return keyIndex.wholeStates().copy();
    }

    @Override
    public int size() {
        // The counters are not read atomically, so the difference may be negative during a write.
        return Math.max(0, keyIndex.size() - keyIndex.tombstoneCount() - keyIndex.hiddenCount());
    }

    @Override
    public int tombstones() {
        return keyIndex.tombstoneCount() + keyIndex.dormantCount();
    }

    // For the thread that runs the core

    /**
     * Returns a snapshot of the entries that have a visible value. Call this within the node's loop; any thread may
     * read the result later.
     */
    public Iterable<Entry> liveEntries() {
        Iterable<Entry> snapshot = keyIndex.entries().snapshot();
        return () ->
                keyIndex.packed().mixedWith(snapshot).filter(Entry::isShown).iterator();
    }

    @Override
    public StoreSnapshot<Bytes, Entry> snapshot() {
        return keyIndex.entries().snapshot();
    }

    public PackedEvents packedEvents() {
        return keyIndex.packed();
    }

    /** Returns the number of keys, including those with a tombstone or a dormant tombstone. */
    public int entryCount() {
        return keyIndex.size() + keyIndex.dormantCount();
    }

    /** Returns the builder of deltas with the entries that a peer lacks. */
    public DeltaBuilder deltaBuilder() {
        if (role == Role.MEMBER) {
            return deltaBuilder;
        }
        return new DeltaBuilder(
                historiesToSend(), origin -> role.sends(writer, origin) ? historyForSending(origin) : null);
    }

    /** Returns a view that computes what a peer with a given digest should hold, to detect divergence. */
    public ExpectedPeerState expectedPeerState() {
        return expectedPeerState;
    }

    /** Returns a view that answers, key by key, which writes are held. */
    public HeldWrites heldWrites() {
        return new HeldWrites(keyIndex);
    }

    /**
     * Returns whether exactly this entry is held. Comparing versions would not be enough, since the same write may have
     * been removed and received again with another lease.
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

    /** Returns whether the write with this version is held, as an entry or as a dormant tombstone. */
    public boolean containsVersion(Version version) {
        History history = histories().get(version.origin());
        return history != null && history.contains(version.timestamp());
    }

    /** Returns the history to read segments from; an empty one if the origin is retired, and null if it is unknown. */
    public @Nullable History historyForSending(NodeId origin) {
        return keyIndex.histories().forSending(origin);
    }

    /** Returns a live view of the histories of all origins that are not retired. */
    public NavigableMap<NodeId, History> histories() {
        return keyIndex.histories().listed();
    }

    /** Returns those of the {@link #histories} that peers are sent. */
    NavigableMap<NodeId, History> historiesToSend() {
        if (role == Role.MEMBER) {
            return histories();
        }
        NavigableMap<NodeId, History> own = new TreeMap<>(histories());
        own.keySet().removeIf(origin -> !role.sends(writer, origin));
        return own;
    }

    /** Limits all answers and streams to the writes that a node with this role sends. */
    public void setRole(Role newRole) {
        role = newRole;
    }

    public Role role() {
        return role;
    }

    /** Returns whether readers see any value that an origin has written. */
    public boolean showsValueOf(NodeId origin) {
        History history = histories().get(origin);
        return history != null && history.showsValueAfter(0);
    }

    /** Removes a write without a trace, and returns the update if it was held as an entry. */
    public Optional<Update> discard(Version version) {
        History history = histories().get(version.origin());
        return history == null ? Optional.empty() : keyIndex.discard(history, version.timestamp());
    }

    /**
     * Removes the writes of an origin after a watermark, and forgets that they were received. In a merging topic they
     * may have made cells of other nodes expire, so those tombstones are removed too, and a repair fetches the cells.
     */
    public List<Update> rewind(NodeId origin, long watermark) {
        History history = histories().get(origin);
        List<Update> removed = history == null ? List.of() : keyIndex.rewind(history, watermark);
        if (!removed.isEmpty() && kind() == TopicKind.MERGING) {
            List.copyOf(histories().values()).stream()
                    .filter(other -> !other.origin().life().equals(writer.life()))
                    .forEach(keyIndex::discardTombstones);
        }
        return removed;
    }

    // Origins

    /** Returns up to 1,024 retired origins: those that were retired, or mentioned by a peer, most recently. */
    public List<NodeId> recentlyRetired() {
        return keyIndex.histories().recentlyRetired();
    }

    /**
     * Returns empty segments for the proven ranges that no digest shows, as far as they fit: those of the {@link
     * #recentlyRetired} origins, and those beyond a gap that a departed origin has left. A new node would take their
     * deleted values for new. Retired origins are in their order, so that the new node forgets the oldest first, too.
     */
    public List<Segment> rangesOutsideTheDigest(Budget budget) {
        List<Segment> segments = new ArrayList<>();
        for (History history : historiesToSend().values()) {
            if (history.ranges().hasGap() && !keyIndex.histories().isActive(history.origin())) {
                segments.addAll(history.emptySegmentsBeyondGaps(budget));
            }
        }
        List<NodeId> origins = recentlyRetired();
        for (int i = origins.size() - 1; i >= 0 && !budget.isSpent(); i--) {
            History history = historyForSending(origins.get(i));
            if (history != null) {
                segments.addAll(history.emptySegmentsBeyondGaps(budget));
            }
            if (history != null && history.watermark() > 0) {
                segments.add(Objects.requireNonNull(history.readSegment(0, history.watermark(), budget)));
            }
        }
        segments.removeIf(unprovenRanges()::overlaps);
        return segments.reversed();
    }

    /** Sets which origins belong to members that are up. The replica retires those of departed members. */
    public void setMembers(Predicate<NodeId> isPresent) {
        keyIndex.histories().setMembers(isPresent);
    }

    /** Puts retired origins of joined members back into the digest, and retires those of departed ones if possible. */
    public void onMembersChanged(List<NodeId> joined, List<NodeId> departed) {
        keyIndex.histories().onMembersJoined(joined);
        departed.forEach(keyIndex.histories()::onMemberDeparted);
    }

    // Deletes and expiry

    /** Returns the timestamp up to which tombstones may have been purged; 0 if none has been. */
    public long gcWatermark() {
        return keyIndex.gcWatermark().timestamp();
    }

    /** Returns the ranges in which a missing value proves no delete. */
    public UnprovenRanges unprovenRanges() {
        return keyIndex.unprovenRanges();
    }

    /** Returns the number of values that are hidden from readers, such as those of absent owners. */
    public int hiddenCount() {
        return keyIndex.hiddenCount();
    }

    /** Returns the number of dormant tombstones. */
    public int dormantCount() {
        return keyIndex.dormantCount();
    }

    /** Whether a tombstone is held, and is a delete by the cleanup of a merging topic that must not become dormant. */
    public boolean needsKey(Entry tombstone) {
        return rules.needsKey().test(tombstone) && holds(tombstone);
    }

    /** Reduces a tombstone to the hash of its key and its version. */
    public void makeDormant(Entry tombstone) {
        keyIndex.makeDormant(tombstone);
    }

    /** Purges the dormant tombstones up to this timestamp, and returns their number. */
    public int purgeUpTo(long timestamp) {
        return keyIndex.purgeUpTo(timestamp);
    }

    /** Replaces a value that has expired with a tombstone of the same version. */
    public Update expire(Entry value) {
        return replace(value, value.expired());
    }

    /**
     * Expires a value that may not have ended, since its owner may return or the clock may be wrong. Its history is
     * marked, so that its absence shows no delete, and it is fetched again from its writer.
     */
    public Update drop(Entry value) {
        keyIndex.histories().getOrCreate(value.origin()).markDropped(value.timestamp(), Dropped.of(value));
        return replace(value, value.hidden(value.isOwned()).expired());
    }

    /** Removes an entry without leaving a tombstone, unless another write to its key has replaced it. */
    public Update remove(Entry entry) {
        if (holds(entry)) {
            keyIndex.remove(entry);
        }
        return Update.deleted(entry);
    }

    /** Gives up on the missing writes that precede this entry in its history, and advances the watermark over them. */
    public void closeGapBefore(Entry entry) {
        keyIndex.histories().cover(keyIndex.histories().getOrCreate(entry.origin()), 0, entry.timestamp());
    }

    /** Replaces a held entry with another form of the same write, such as one that is hidden since its owner left. */
    public Update replace(Entry held, Entry replacement) {
        keyIndex.replace(replacement);
        return Update.of(replacement, held);
    }

    /** Returns the held entries that are in the range of a segment, but not among its entries. */
    public List<Entry> entriesMissingFrom(Segment segment) {
        History history = histories().get(segment.origin());
        return history == null ? List.of() : history.entriesMissingFrom(segment);
    }

    // Limits

    /** Returns the part that decides whether entries fit. */
    public Capacity capacity() {
        return capacity;
    }

    /**
     * Returns whether a write was refused that is not known to be superseded. Its watermark stays before it, so the
     * digest does not show all that this replica holds.
     */
    public boolean hasRefusedWrites() {
        return keyIndex.histories().hasRefusedWrites();
    }

    /** Returns whether a write is a cell that has ended here. The cell that contains it may not have arrived. */
    public boolean isEndedCell(Version version) {
        return kind() == TopicKind.MERGING
                && heldWrites().keyHashOf(version).stream()
                        .anyMatch(keyHash ->
                                heldWrites().toHashedWrite(keyHash, version).ended());
    }

    /**
     * Checks a local write before it is applied.
     *
     * @throws WriteConflictException if the condition of the write does not hold
     * @throws io.fluxgossip.model.WriteRefusedException if the write exceeds a limit
     */
    public void checkWrite(PendingWrite write) {
        if (write.condition() != null) {
            Entry held = get(write.key());
            if (!write.condition().test(held)) {
                throw new WriteConflictException(topic, held == null || !held.isShown() ? null : held.version());
            }
        }
        capacity.check(write);
    }

    // Writes

    /** Returns the origin under which this node writes. */
    public NodeId writer() {
        return writer;
    }

    /** Sets the origin under which this node writes. Called before the first local write. */
    public void setWriter(NodeId origin) {
        writer = origin;
    }

    /**
     * Applies a local write that has passed {@link #checkWrite}. Readers see the entry before the watermark covers it.
     *
     * @param timestamp the timestamp of the new version
     * @param nowMillis this node's time, from which the lifetime of the value is counted
     */
    public Update write(PendingWrite pending, long timestamp, long nowMillis) {
        Entry held = get(pending.key());
        int millisSinceLastWrite = keyIndex.millisSinceLastWrite(pending.key(), held, timestamp);
        Entry entry = pending.entryAfter(held, timestamp, writer, millisSinceLastWrite, nowMillis);
        History history = keyIndex.histories().getOrCreate(writer);
        Update update = keyIndex.put(entry, history, /* mayPack= */ holdsEvents() && held == null);
        keyIndex.histories().cover(history, history.watermark(), timestamp);
        return update;
    }

    /**
     * Switches local writes to a new origin, whose timestamps may be lower, and writes again under it the entries that
     * peers would refuse. See {@link Restamping}.
     *
     * @param rewriteAll whether all entries of the previous origin are written again, because peers hold writes in its
     *     name that this node never made
     * @param maxTimestamp the highest timestamp that peers accept; all writes with a higher one are written again
     * @param earlierBy the amount by which the timestamps of those writes are lowered
     * @param leaseMillis the time on the clock for lifetimes
     * @return an update for each entry that was written again
     */
    public List<Update> beginHistory(boolean rewriteAll, long maxTimestamp, long earlierBy, long leaseMillis) {
        NodeId previous = writer;
        writer = previous.nextHistory();
        return new Restamping(keyIndex, writer, maxTimestamp, earlierBy)
                .moveWrites(rewriteAll ? previous : null, leaseMillis);
    }

    /** Returns the highest known timestamp of all origins in the digest. A local write needs a higher one. */
    public long lastTimestamp() {
        long[] highest = {0};
        for (History history : histories().values()) {
            highest[0] = Math.max(highest[0], history.knownUpTo());
            history.forEachTimestampAfter(highest[0], timestamp -> highest[0] = Math.max(highest[0], timestamp));
        }
        return highest[0];
    }

    /**
     * Merges a segment that a peer has sent. A segment of this node's own history is refused if it reaches beyond the
     * last local write.
     *
     * @param maxTimestamp the highest timestamp that is not too far in the future
     * @param updates the list to which the resulting changes are added
     */
    public MergeResult apply(Segment segment, long maxTimestamp, List<Update> updates) {
        if (!segment.origin().equals(writer)) {
            return merge.merge(segment, /* recognizesDeleted= */ role != Role.OBSERVER, maxTimestamp, updates);
        }
        if (segment.upTo() > watermark(writer)) {
            return MergeResult.refused(watermark(writer), Refusal.OWN_HISTORY);
        }
        return merge.mergeOwn(segment, maxTimestamp, updates);
    }

    /** Merges a segment of a journal. It may repeat a range with a value that this node had lost and received again. */
    void restore(Segment segment, List<Update> updates) {
        if (!segment.origin().equals(writer)) {
            merge.merge(segment, /* recognizesDeleted= */ false, Long.MAX_VALUE, updates);
        }
    }

    // Digests

    /** Returns the watermark of each origin that is not retired. */
    public Digest digest() {
        return keyIndex.histories().digest();
    }

    /** Returns the digest with watermarks that also cover refused and staged writes, so that none is sent again. */
    public Digest knownDigest() {
        if (hasMergedAllReceived()) {
            return mergedDigest();
        }
        NavigableMap<NodeId, Long> known = new TreeMap<>(mergedDigest().watermarks());
        staged.origins().forEach(origin -> known.put(origin, knownUpTo(origin)));
        slices.origins().forEach(origin -> known.put(origin, knownUpTo(origin)));
        return new Digest(known);
    }

    private boolean hasMergedAllReceived() {
        return staged.isEmpty() && !slices.isRunning();
    }

    /** Returns the digest that belongs to the sum of the state: with refused writes, and without staged ones. */
    public Digest mergedDigest() {
        return keyIndex.histories().knownDigest();
    }

    /** Returns a hash of the digest and of all held versions, by which two nodes check cheaply whether they differ. */
    public Fingerprint fingerprint() {
        return keyIndex.fingerprint().get();
    }

    /** Sets the listener that runs when the fingerprint may have changed, at most once until it is read again. */
    public void setChangeListener(Runnable listener) {
        keyIndex.fingerprint().setListener(listener);
    }

    /** Returns the watermark of an origin, even of a retired one; 0 if the origin is unknown. */
    public long watermark(NodeId origin) {
        return keyIndex.histories().watermark(origin);
    }

    /** Returns whether writes of an origin have been received although earlier ones are missing. */
    public boolean hasGap(NodeId origin) {
        History history = histories().get(origin);
        return history != null && history.ranges().hasGap();
    }

    /** Returns the timestamp up to which each write of an origin is held, superseded, refused or staged. */
    public long knownUpTo(NodeId origin) {
        return staged.receivedUpTo(origin);
    }

    /** Returns the origins in which this replica is behind a peer, each with the local {@link #knownUpTo}. */
    public Digest originsBehind(Digest peerDigest) {
        Digest unmerged = originsNotMerged(peerDigest);
        if (hasMergedAllReceived()) {
            return unmerged;
        }
        NavigableMap<NodeId, Long> behind = new TreeMap<>(unmerged.watermarks());
        for (NodeId origin : behind.keySet()) {
            staged.yieldTo(origin, peerDigest.watermark(origin));
        }
        behind.replaceAll((origin, merged) -> knownUpTo(origin));
        return new Digest(behind).where((origin, known) -> known < peerDigest.watermark(origin));
    }

    /** Works like {@link #originsBehind}, but staged writes do not count, since no reader sees them. */
    public Digest originsNotMerged(Digest peerDigest) {
        return keyIndex.histories().originsBehind(peerDigest);
    }

    /** Returns the origins in which this replica is ahead of a peer, each with the peer's watermark, or 0 for none. */
    public Digest originsAhead(Digest peerDigest) {
        return keyIndex.histories().originsAhead(peerDigest);
    }
}
