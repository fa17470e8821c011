package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.table.ReceivedRanges;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link History} of each origin of one replica, and the digest that results from them. The <i>digest</i> has a
 * <i>watermark</i> for each origin: the timestamp up to which all of its writes are held or superseded. All changes of
 * watermarks pass through this class, which keeps the hash of the digest up to date.
 *
 * <p><b>Retirement.</b> Every restart of a node adds an origin, so origins must leave the digest again. An origin is
 * <i>active</i> while its node is a member and writes under it. It is <i>listed</i> in the digest while it is active or
 * has a current or refused write. After that it is <i>retired</i>, and only its received ranges are remembered. A
 * retired origin is listed again when its node returns or one of its writes arrives.
 *
 * <p>One run of a node, identified by its <i>member id</i>, usually has one origin, which equals that id. It continues
 * under a further origin if it has to begin a new history, for example after a clock fault.
 *
 * <p><b>Refused writes.</b> A write that is refused because of a limit keeps the watermark of its origin before it.
 * That ends when the write is received again and stored, or when a newer write to its key supersedes it.
 *
 * <p>The watermarks of the last 16,384 retired origins are remembered, and at most 1,024 origins are listed only for
 * refused writes. If a peer lists a retired origin with a gap, this node answers that the gap contains nothing current,
 * since no other node could fill it. After a divergence, one node may list an origin that another has retired. So a
 * peer whose digest lacks an origin that is gone is assumed to know all of it ({@link ExpectedPeerState}).
 */
final class Histories {

    /** Largest number of retired origins whose watermark is remembered. */
    private static final int MAX_RETIRED = 16_384;

    /** Largest number of ranges beyond gaps that are remembered of a retired origin. */
    private static final int MAX_RANGES_OF_RETIRED = 64;

    /** Largest number of origins that {@link #recentlyRetired} returns. */
    private static final int MAX_RECENTLY_RETIRED = 1_024;

    /** Largest number of origins, and also of keys, whose refused writes are remembered. */
    private static final int MAX_REFUSED = 1_024;

    private final GcWatermark gcWatermark;
    private final NavigableMap<NodeId, History> listed = new TreeMap<>();

    /**
     * What was received of the most recently retired origins. Those writes are no longer current, even if a peer still
     * holds them.
     */
    private final Map<NodeId, Retired> retired = new RecentMap<>(MAX_RETIRED);

    /** @param beyondGaps the ranges that were received after a gap, by their beginning */
    private record Retired(long watermark, Map<Long, Long> beyondGaps) {

        static Retired of(ReceivedRanges ranges) {
            Map<Long, Long> beyondGaps = new TreeMap<>();
            ranges.heldOutOfOrder().entrySet().stream()
                    .limit(MAX_RANGES_OF_RETIRED)
                    .forEach(range -> beyondGaps.put(range.getKey(), range.getValue()));
            return new Retired(ranges.watermark(), beyondGaps.isEmpty() ? Map.of() : beyondGaps);
        }

        void coverIn(ReceivedRanges ranges) {
            ranges.cover(0, watermark);
            beyondGaps.forEach(ranges::cover);
        }

        long lastKnown() {
            return beyondGaps.values().stream().reduce(watermark, Math::max);
        }
    }

    /** The first dropped value of retired origins, so that their values are fetched if the owner returns. */
    private final Map<NodeId, FirstDropped> firstDroppedOfRetired = new RecentMap<>(MAX_RETIRED);

    private record FirstDropped(long timestamp, Dropped values) {}

    private final boolean holdsValues;

    /** The newest origin by member id, for the most recent members that have begun more than one history. */
    private final Map<NodeId, NodeId> newestOriginByMember = new RecentMap<>(MAX_RETIRED);

    private Predicate<NodeId> presence = _ -> true;

    /** The versions of the most recently refused writes, by the hash of their key. */
    private final Map<Long, Version> refusedByKey = new RecentMap<>(MAX_REFUSED);

    /** Number of histories with a refused write that is not known to be superseded. */
    private int historiesWithRefusals;

    /** The highest timestamp of all writes that have ever been refused; 0 if none was. */
    private long newestRefusedTimestamp;

    /** Whether some refused writes may no longer be current, without this node knowing which. */
    private boolean areRefusalsStale;

    private final RunningFingerprint fingerprint;

    private Consumer<NodeId> changeListener = origin -> {};

    Histories(GcWatermark gcWatermark, RunningFingerprint fingerprint, boolean holdsValues) {
        this.holdsValues = holdsValues;
        this.gcWatermark = gcWatermark;
        this.fingerprint = fingerprint;
    }

    /** Sets the listener that is called with an origin whenever its received ranges may have changed. */
    void setChangeListener(Consumer<NodeId> listener) {
        changeListener = listener;
    }

    /** Returns a live view of the histories that are not retired. */
    NavigableMap<NodeId, History> listed() {
        return listed;
    }

    /**
     * Returns the origins that were retired last, including those that a segment from a peer had briefly listed again.
     */
    List<NodeId> recentlyRetired() {
        return retired.keySet().stream()
                .skip(Math.max(0, retired.size() - MAX_RECENTLY_RETIRED))
                .toList();
    }

    /** Makes an origin the most recently retired one, if it is retired. */
    void markRetiredLast(NodeId origin) {
        Retired received = retired.remove(origin);
        if (received != null) {
            retired.put(origin, received);
        }
    }

    /** Returns the history of an origin, and lists it if necessary. A retired one continues from its last watermark. */
    History getOrCreate(NodeId origin) {
        History history = listed.get(origin);
        return history == null ? addToListed(origin) : history;
    }

    /**
     * Returns the history of an origin without listing it; null if the origin is unknown. For a retired origin this is
     * an empty history with its received ranges, from which a peer with a gap learns that no write in the gap is
     * current.
     */
    @Nullable
    History forSending(NodeId origin) {
        History history = listed.get(origin);
        Retired received = history == null ? retired.get(origin) : null;
        if (received == null || received.lastKnown() == 0) {
            return history;
        }
        History empty = new History(origin, gcWatermark);
        received.coverIn(empty.ranges());
        markDroppedFrom(firstDroppedOfRetired.get(origin), empty);
        return empty;
    }

    private static void markDroppedFrom(@Nullable FirstDropped first, History history) {
        if (first != null && first.timestamp <= history.ranges().lastKnown()) {
            history.markDropped(first.timestamp, first.values);
            history.markDropped(history.ranges().lastKnown(), first.values);
        }
    }

    private History addToListed(NodeId origin) {
        History history = new History(origin, gcWatermark);
        listed.put(origin, history);
        Retired received = retired.remove(origin);
        if (received != null) {
            updateRanges(history, received::coverIn);
        }
        markDroppedFrom(firstDroppedOfRetired.remove(origin), history);
        return history;
    }

    // Retirement

    void setMembers(Predicate<NodeId> isPresent) {
        presence = isPresent;
    }

    /** Returns whether the node of this origin is a member that is considered up, and so may still write. */
    boolean isPresent(NodeId origin) {
        return presence.test(origin);
    }

    /** Returns whether the node of this origin is a member, and has not begun a newer history. */
    boolean isActive(NodeId origin) {
        return isPresent(origin) && newestOriginOf(origin.life()).equals(origin);
    }

    private NodeId newestOriginOf(NodeId memberId) {
        return newestOriginByMember.getOrDefault(memberId, memberId);
    }

    /** Called when the watermark of an origin leaves 0. If it is its member's newest, the previous one is inactive. */
    private void onHistoryStarted(NodeId origin) {
        NodeId previous = newestOriginOf(origin.life());
        if (previous.compareTo(origin) < 0) {
            newestOriginByMember.put(origin.life(), origin);
            onOriginInactive(previous);
        }
    }

    /** Lists the retired origins of members that have joined or returned, so that the digest equals that of others. */
    void onMembersJoined(List<NodeId> memberIds) {
        if (!retired.isEmpty()) {
            memberIds.forEach(this::listAgainIfRetired);
        }
    }

    private void listAgainIfRetired(NodeId memberId) {
        NodeId origin = newestOriginOf(memberId);
        if (!listed.containsKey(origin) && retired.containsKey(origin)) {
            addToListed(origin);
        }
    }

    /** Retires the origin of a member that has left or failed, unless it still has current or refused writes. */
    void onMemberDeparted(NodeId memberId) {
        markRefusalsStale();
        onOriginInactive(newestOriginOf(memberId));
    }

    private void onOriginInactive(NodeId origin) {
        History history = listed.get(origin);
        if (history != null) {
            history.dropHorizon();
            retireIfFinished(history);
        }
    }

    /**
     * Retires an origin if it is inactive and has neither current nor refused writes. An inactive origin that has only
     * refused writes is removed as well if more than {@value #MAX_REFUSED} origins have refused writes. Its watermark
     * is not remembered then, so peers send its writes again.
     */
    void retireIfFinished(History history) {
        NodeId origin = history.origin();
        boolean hasRefusals = history.ranges().hasRefusedWrites();
        boolean hasNothingToKeep = history.isEmpty() && (!hasRefusals || historiesWithRefusals > MAX_REFUSED);
        if (hasNothingToKeep && history.slicedUpTo() == 0 && listed.get(origin) == history && !isActive(origin)) {
            fingerprint.addToDigest(-Fingerprint.shareOf(history.originHash(), history.watermark()));
            listed.remove(origin);
            if (hasRefusals) {
                historiesWithRefusals--;
            } else {
                retired.put(origin, Retired.of(history.ranges()));
                if (holdsValues && history.hasDroppedValues()) {
                    long first = history.droppedAfter() + 1;
                    firstDroppedOfRetired.put(origin, new FirstDropped(first, history.droppedAt(first)));
                }
            }
        }
    }

    // Watermarks

    /** Returns the watermark of a listed or retired origin; 0 if the origin is unknown. */
    long watermark(NodeId origin) {
        History history = listed.get(origin);
        return history == null ? retiredWatermark(origin) : history.watermark();
    }

    /** Returns the last watermark of a retired origin; 0 if it is not remembered. */
    private long retiredWatermark(NodeId origin) {
        Retired received = retired.get(origin);
        return received == null ? 0 : received.watermark;
    }

    /** Returns the timestamp up to which each write of an origin is held, superseded or refused. */
    long knownUpTo(NodeId origin) {
        History history = listed.get(origin);
        return history == null ? retiredWatermark(origin) : history.knownUpTo();
    }

    /** Records that the range {@code (after, upTo]} of a history has been received or written locally. */
    void cover(History history, long after, long upTo) {
        updateRanges(history, ranges -> ranges.cover(after, upTo));
    }

    /** Records a refused write whose key is unknown, because the sender has left out the entry as too large. */
    void markRefused(History history, long timestamp) {
        newestRefusedTimestamp = Math.max(newestRefusedTimestamp, timestamp);
        updateRanges(history, ranges -> ranges.markRefused(timestamp));
    }

    /** Records a refused write with its key. Only the newest refused write to each key is still needed. */
    void markRefused(History history, long timestamp, long keyHash) {
        Version version = new Version(timestamp, history.origin());
        onKeyWritten(keyHash, version);
        if (!hasNewerRefusedWrite(keyHash, version)) {
            markRefused(history, timestamp);
            refusedByKey.put(keyHash, version);
        }
    }

    /** Returns whether a refused write to this key is remembered. */
    boolean isRefused(long keyHash) {
        return refusedByKey.containsKey(keyHash);
    }

    /** Returns whether a write to the key of this entry with a higher version was refused. */
    boolean hasNewerRefusedWrite(Entry entry) {
        return !refusedByKey.isEmpty() && hasNewerRefusedWrite(entry.key().longHash(), entry.version());
    }

    /** Returns whether a write to this key with a higher version was refused. */
    boolean hasNewerRefusedWrite(long keyHash, Version version) {
        Version refused = refusedByKey.isEmpty() ? null : refusedByKey.get(keyHash);
        return refused != null && refused.compareTo(version) > 0;
    }

    /**
     * Records a write to a key. An older refused write to that key is superseded, so it is no longer requested and no
     * longer holds back its watermark. The origin of the new write is never retired here, since the segment that is
     * being merged may contain more of its writes.
     */
    void onKeyWritten(long keyHash, Version version) {
        Version refused = refusedByKey.isEmpty() ? null : refusedByKey.get(keyHash);
        if (refused != null && refused.compareTo(version) < 0) {
            refusedByKey.remove(keyHash);
            History history = listed.get(refused.origin());
            if (history != null) {
                updateRanges(history, ranges -> ranges.removeRefused(refused.timestamp()));
                if (!refused.origin().equals(version.origin())) {
                    retireIfFinished(history);
                }
            }
        }
    }

    /**
     * Forgets that anything after {@code upTo} was received, so that peers send it again. Each history that reaches
     * further, other than {@code except}, is set back to its last current write up to there. Retired origins that reach
     * further are forgotten.
     */
    void truncateAll(long upTo, History except) {
        retired.values().removeIf(received -> received.lastKnown() > upTo);
        for (History history : listed.values()) {
            if (history != except) {
                updateRanges(history, ranges -> ranges.truncate(upTo, history.lastTimestampUpTo(upTo)));
            }
        }
    }

    /** Forgets the watermarks of all retired origins. */
    void forgetRetired() {
        retired.clear();
    }

    /** Forgets that anything after {@code upTo} was received of one history. */
    void truncate(History history, long upTo) {
        updateRanges(history, ranges -> ranges.truncate(upTo, upTo));
    }

    /** Forgets which writes were refused, so that peers send them again. */
    void forgetRefused() {
        refusedByKey.clear();
        areRefusalsStale = false;
        for (History history : List.copyOf(listed.values())) {
            updateRanges(history, ReceivedRanges::forgetRefused);
            retireIfFinished(history);
        }
    }

    /** Applies a change to the received ranges of a history, and updates all that is derived from them. */
    private void updateRanges(History history, Consumer<ReceivedRanges> change) {
        long watermarkBefore = history.watermark();
        int countedBefore = history.ranges().hasRefusedWrites() ? 1 : 0;
        change.accept(history.ranges());
        changeListener.accept(history.origin());
        historiesWithRefusals += (history.ranges().hasRefusedWrites() ? 1 : 0) - countedBefore;
        if (history.watermark() != watermarkBefore) {
            fingerprint.addToDigest(Fingerprint.shareOf(history.originHash(), history.watermark())
                    - Fingerprint.shareOf(history.originHash(), watermarkBefore));
        }
        if (watermarkBefore == 0 && history.watermark() > 0) {
            onHistoryStarted(history.origin());
        }
    }

    // Digests

    /** Returns the watermarks of all listed origins, except those that are 0. */
    Digest digest() {
        NavigableMap<NodeId, Long> watermarks = new TreeMap<>();
        for (History history : listed.values()) {
            if (history.watermark() > 0) {
                watermarks.put(history.origin(), history.watermark());
            }
        }
        return new Digest(watermarks);
    }

    /** Returns a digest with {@link #knownUpTo} for each listed origin, so that it also covers refused writes. */
    Digest knownDigest() {
        NavigableMap<NodeId, Long> known = new TreeMap<>();
        listed.forEach((origin, history) -> known.put(origin, history.knownUpTo()));
        return new Digest(known);
    }

    /** Returns the origins in which this replica is behind a peer, each with the local {@link #knownUpTo}. */
    Digest originsBehind(Digest peerDigest) {
        NavigableMap<NodeId, Long> behind = new TreeMap<>();
        peerDigest.watermarks().forEach((origin, peerWatermark) -> {
            long known = knownUpTo(origin);
            if (peerWatermark > known) {
                behind.put(origin, known);
            }
        });
        return new Digest(behind);
    }

    /** Returns the origins in which this replica is ahead of a peer, each with the peer's watermark, or 0 for none. */
    Digest originsAhead(Digest peerDigest) {
        Digest listedByPeer = peerDigest.where((origin, peerWatermark) -> watermark(origin) > peerWatermark);
        NavigableMap<NodeId, Long> ahead = new TreeMap<>(listedByPeer.watermarks());
        for (History history : listed.values()) {
            if (history.watermark() > 0 && !peerDigest.watermarks().containsKey(history.origin())) {
                ahead.put(history.origin(), 0L);
            }
        }
        return new Digest(ahead);
    }

    // Refused writes

    /** Returns whether a write was refused that is not known to be superseded. */
    boolean hasRefusedWrites() {
        return historiesWithRefusals > 0;
    }

    int historiesWithRefusals() {
        return historiesWithRefusals;
    }

    long newestRefusedTimestamp() {
        return newestRefusedTimestamp;
    }

    /** Records an event that may end refused writes: a delete of a key that is not held, a lifetime, or a departure. */
    void markRefusalsStale() {
        areRefusalsStale = true;
    }

    boolean areRefusalsStale() {
        return areRefusalsStale;
    }

    /** Returns whether a history has more refused writes than it can track individually. */
    boolean hasUntrackedRefusals() {
        return hasRefusedWrites()
                && listed.values().stream().anyMatch(history -> history.ranges().hasUntrackedRefusals());
    }

    /** Returns the sum of the version hashes of all tracked refused writes. */
    long refusedHashSum() {
        long sum = 0;
        for (History history : hasRefusedWrites() ? listed.values() : List.<History>of()) {
            for (long timestamp : history.ranges().refusedAfter(0)) {
                sum += KeyIndex.versionHash(history, timestamp);
            }
        }
        return sum;
    }
}
