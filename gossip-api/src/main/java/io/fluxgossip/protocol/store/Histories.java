package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.table.ReceivedRanges;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The histories of all origins in the digest: those whose nodes are up, and those with current entries. All others are
 * retired.
 */
final class Histories {

    /** Largest number of retired origins whose watermark is remembered. */
    private static final int MAX_RETIRED = 16_384;

    private static final int MOST_LATELY_RETIRED = 1_024;

    /** Largest number of origins, and of keys, whose refused writes are remembered. */
    private static final int MAX_REFUSED_ORIGINS = 1_024;

    private final GcWatermark gc;
    private final NavigableMap<NodeId, History> listed = new TreeMap<>();

    /**
     * The last watermarks of the most recently retired origins. Their writes up to there are no longer current, even
     * if a peer still holds them.
     */
    private final Map<NodeId, Long> retired = new RecentMap<>(MAX_RETIRED);

    /** The last history of each run of a node that has begun several; bounded to the most recent ones. */
    private final Map<NodeId, NodeId> lastOfLife = new RecentMap<>(MAX_RETIRED);

    private MemberKnowledge members = MemberKnowledge.NONE;

    /** The most recently refused writes, by the hash of their key. */
    private final Map<Long, Version> refused = new RecentMap<>(MAX_REFUSED_ORIGINS);

    /** The number of histories with a refused write that is not known to be superseded. */
    private int lacking;

    private final RunningFingerprint fingerprint;

    /** Receives each origin whose received ranges have changed. */
    private Consumer<NodeId> listener = origin -> {};

    Histories(GcWatermark gc, RunningFingerprint fingerprint) {
        this.gc = gc;
        this.fingerprint = fingerprint;
    }

    void tellChanges(Consumer<NodeId> next) {
        listener = next;
    }

    NavigableMap<NodeId, History> listed() {
        return listed;
    }

    /** Origins that were retired lately, or that a peer has mentioned again since. */
    List<NodeId> latelyRetired() {
        return retired.keySet().stream()
                .skip(Math.max(0, retired.size() - MOST_LATELY_RETIRED))
                .toList();
    }

    /** Returns the history of an origin. A retired one continues from its last watermark. */
    History of(NodeId origin) {
        History known = listed.get(origin);
        return known == null ? begin(origin) : known;
    }

    /**
     * Returns the history of an origin for sending; null if the origin is unknown. A retired history has only its last
     * watermark, from which a peer with a gap learns that all earlier writes are superseded.
     */
    @Nullable
    History toTell(NodeId origin) {
        History known = listed.get(origin);
        long watermark = known == null ? retiredUpTo(origin) : 0;
        if (watermark == 0) {
            return known;
        }
        History over = new History(origin, gc);
        over.ranges().cover(0, watermark);
        return over;
    }

    private History begin(NodeId origin) {
        History history = new History(origin, gc);
        listed.put(origin, history);
        Long watermark = retired.remove(origin);
        if (watermark != null) {
            cover(history, 0, watermark);
        }
        return history;
    }

    // Origins that are gone

    void ask(MemberKnowledge knowledge) {
        members = knowledge;
    }

    MemberKnowledge members() {
        return members;
    }

    /** Returns whether the writer is a member, and still writes to this history. */
    boolean goesOn(NodeId origin) {
        return members.isPresent(origin) && last(origin.life()).equals(origin);
    }

    private NodeId last(NodeId life) {
        return lastOfLife.getOrDefault(life, life);
    }

    /** Notes a new history of a node, which ends its previous one. */
    private void noteBegun(NodeId origin) {
        NodeId before = last(origin.life());
        if (before.compareTo(origin) < 0) {
            lastOfLife.put(origin.life(), origin);
            noteLeft(before);
        }
    }

    /** Lists the current histories of members that have joined or returned, as all other nodes do. */
    void noteArrived(List<NodeId> lives) {
        if (!retired.isEmpty()) {
            lives.forEach(this::noteArrived);
        }
    }

    private void noteArrived(NodeId life) {
        NodeId origin = last(life);
        if (!listed.containsKey(origin) && retired.containsKey(origin)) {
            begin(origin);
        }
    }

    void noteDeparted(NodeId life) {
        noteLeft(last(life));
    }

    private void noteLeft(NodeId origin) {
        History history = listed.get(origin);
        if (history != null) {
            retireIfOver(history);
        }
    }

    /**
     * Removes an origin from the digest if its node does not continue it and none of its writes counts any more. The
     * same applies if all known writes of it were refused, and there are too many such origins: peers send them again.
     */
    void retireIfOver(History history) {
        NodeId origin = history.origin();
        boolean lacksRefused = history.ranges().lacksRefused();
        boolean isOver = history.isEmpty() && (!lacksRefused || lacking > MAX_REFUSED_ORIGINS);
        if (isOver && listed.get(origin) == history && !goesOn(origin)) {
            fingerprint.addToDigest(-Fingerprint.shareOf(history.hash(), history.watermark()));
            listed.remove(origin);
            if (lacksRefused) {
                lacking--;
            } else {
                retired.put(origin, history.watermark());
            }
        }
    }

    // How much is known

    /** Returns the watermark of an origin, also of a retired one. */
    long watermark(NodeId origin) {
        History history = listed.get(origin);
        return history == null ? retiredUpTo(origin) : history.watermark();
    }

    /** Returns the last watermark of a retired origin; 0 if it is not remembered. */
    private long retiredUpTo(NodeId origin) {
        return retired.getOrDefault(origin, 0L);
    }

    /** Returns the timestamp up to which each write of an origin is held, superseded or refused. */
    long knownUpTo(NodeId origin) {
        History history = listed.get(origin);
        return history == null ? retiredUpTo(origin) : history.knownUpTo();
    }

    /** Notes that all writes of a history in {@code (after, upTo]} are known. */
    void cover(History history, long after, long upTo) {
        change(history, ranges -> ranges.cover(after, upTo));
    }

    /** Notes a refused write whose key is unknown. */
    void refuse(History history, long timestamp) {
        change(history, ranges -> ranges.refuse(timestamp));
    }

    /** Notes a refused write with its key. It is missing until a later write of that key is known. */
    void refuse(History history, long timestamp, long keyHash) {
        Version version = new Version(timestamp, history.origin());
        noteWritten(keyHash, version);
        if (!isLaterRefused(keyHash, version)) {
            refuse(history, timestamp);
            refused.put(keyHash, version);
        }
    }

    /** Whether a later write of the same key is known, which was refused. */
    boolean isLaterRefused(long keyHash, Version version) {
        Version later = refused.isEmpty() ? null : refused.get(keyHash);
        return later != null && later.compareTo(version) > 0;
    }

    /**
     * A key was written: older refused writes to it need not be sent again. The history of the write stays listed,
     * since more of it may arrive.
     */
    void noteWritten(long keyHash, Version version) {
        Version before = refused.isEmpty() ? null : refused.get(keyHash);
        if (before != null && before.compareTo(version) < 0) {
            refused.remove(keyHash);
            History history = listed.get(before.origin());
            if (history != null) {
                change(history, ranges -> ranges.noteOver(before.timestamp()));
                if (!before.origin().equals(version.origin())) {
                    retireIfOver(history);
                }
            }
        }
    }

    /** Lowers the watermarks of all histories but one to this timestamp, so that later writes are requested again. */
    void cutAll(long upTo, History but) {
        retired.values().removeIf(watermark -> watermark > upTo);
        for (History history : listed.values()) {
            if (history != but) {
                change(history, ranges -> ranges.cut(upTo, history.lastUpTo(upTo)));
            }
        }
    }

    /** Forgets which entries were refused, so that peers send them again. */
    void askForRefused() {
        refused.clear();
        for (History history : List.copyOf(listed.values())) {
            change(history, ReceivedRanges::askForRefused);
            retireIfOver(history);
        }
    }

    /**
     * Changes the received ranges of a history, and updates the hash of the digest and the count of {@link #lacking}.
     */
    private void change(History history, Consumer<ReceivedRanges> step) {
        long before = history.watermark();
        int lackedBefore = history.ranges().lacksRefused() ? 1 : 0;
        step.accept(history.ranges());
        listener.accept(history.origin());
        lacking += (history.ranges().lacksRefused() ? 1 : 0) - lackedBefore;
        if (history.watermark() != before) {
            fingerprint.addToDigest(Fingerprint.shareOf(history.hash(), history.watermark())
                    - Fingerprint.shareOf(history.hash(), before));
        }
        if (before == 0 && history.watermark() > 0) {
            noteBegun(history.origin());
        }
    }

    // Digests

    /** Returns the watermarks of all listed origins. */
    Digest digest() {
        NavigableMap<NodeId, Long> watermarks = new TreeMap<>();
        for (History history : listed.values()) {
            if (history.watermark() > 0) {
                watermarks.put(history.origin(), history.watermark());
            }
        }
        return new Digest(watermarks);
    }

    /** Returns the digest with watermarks that also cover refused writes. */
    Digest knownDigest() {
        NavigableMap<NodeId, Long> known = new TreeMap<>();
        listed.forEach((origin, history) -> known.put(origin, history.knownUpTo()));
        return new Digest(known);
    }

    /** Returns the origins where this replica is behind {@code theirs}, each with its {@link #knownUpTo}. */
    Digest behind(Digest theirs) {
        NavigableMap<NodeId, Long> lacking = new TreeMap<>();
        theirs.watermarks().forEach((origin, watermark) -> {
            long known = knownUpTo(origin);
            if (watermark > known) {
                lacking.put(origin, known);
            }
        });
        return new Digest(lacking);
    }

    /** The origins in which the owner of a digest is behind this replica, with the watermarks of that digest. */
    Digest ahead(Digest theirs) {
        Digest behind = theirs.where((origin, watermark) -> watermark(origin) > watermark);
        NavigableMap<NodeId, Long> lacking = new TreeMap<>(behind.watermarks());
        for (History history : listed.values()) {
            if (history.watermark() > 0 && !theirs.watermarks().containsKey(history.origin())) {
                lacking.put(history.origin(), 0L);
            }
        }
        return new Digest(lacking);
    }

    // What was refused

    /** Returns whether a write was refused that is not known to be superseded. */
    boolean lacksRefused() {
        return lacking > 0;
    }

    /** Whether some refused writes are missing, and their versions are forgotten. */
    boolean lacksMore() {
        return lacksRefused()
                && listed.values().stream().anyMatch(history -> history.ranges().lacksMore());
    }

    /** Returns the sum of the hashes of all refused writes. */
    long refusedSum() {
        long sum = 0;
        for (History history : lacksRefused() ? listed.values() : List.<History>of()) {
            for (long refused : history.ranges().refusedBeyond(0)) {
                sum += KeyIndex.shareOf(history, refused);
            }
        }
        return sum;
    }
}
