package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.membership.QuorumMembers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The {@link CatchUp} in which peers receive what this node held at the start, for a {@link Handover}. An observer
 * hands over only its own writes, since members accept no others from it.
 */
final class OutboundCatchUp extends CatchUp {

    /**
     * A peer that is behind is asked again after 1, 2, 4... ms, up to this time: only its digest shows its progress.
     */
    private static final long MAX_PAUSE_MILLIS = 250;

    private final boolean isObserver;
    private final Fingerprint startFingerprint;
    private final Digest startDigest;
    private final StateInquiries.StatePoll relayed;

    /** The last answer of each member through a relay. */
    private final Map<NodeId, Receipt> relayedAnswers = new HashMap<>();

    /** The members that have shown through a relay that they lack none of the lasting values. */
    private final Set<NodeId> withAllValues = new HashSet<>();

    /** When each doubted member was first asked through a relay. */
    private final Map<NodeId, Long> doubtRelayedMillis = new HashMap<>();

    OutboundCatchUp(
            Wait wait,
            TopicWaits waits,
            QuorumMembers quorumMembers,
            WriteTransfer transfer,
            Poll keys,
            StateInquiries.StatePoll relayed,
            boolean isObserver) {
        super(wait, waits, quorumMembers, transfer, keys);
        this.relayed = relayed;
        this.isObserver = isObserver;
        startFingerprint = replica.fingerprint();
        startDigest = replica.digest().where((origin, watermark) -> handsOverWritesOf(origin));
    }

    /** Asks these members through relays, and no others. A relay carries no entries, but a member may need none. */
    void askThroughRelays(List<NodeId> members) {
        for (NodeId member : members) {
            if (topic.holders().isDoubted(member)) {
                doubtRelayedMillis.putIfAbsent(member, wait.now());
            }
            Receipt receipt = relayed.ask(member);
            if (receipt != Receipt.NO_ANSWER) {
                relayedAnswers.put(member, receipt);
            }
            // FORBIDDEN is final only after the member's digest has covered the start, and a relay brings no digest.
            if (isFinal(receipt) && receipt != Receipt.FORBIDDEN) {
                setDone(member);
            }
            Set<Long> lacked = withAllValues.contains(member) ? null : relayed.keysLackedBy(member);
            if (lacked != null
                    && values().noneMatch(value -> lacked.contains(value.key().longHash()))) {
                withAllValues.add(member);
            }
        }
        relayed.forget(member -> isDone(member) || !members.contains(member));
    }

    /** Returns when a relay was last given a new question for a doubted one of these members; else the start. */
    long lastRelayedDoubtMillis(List<NodeId> members) {
        return members.stream()
                .mapToLong(member -> doubtRelayedMillis.getOrDefault(member, startMillis))
                .max()
                .orElse(startMillis);
    }

    boolean hasAnsweredByRelay(NodeId member) {
        return relayedAnswers.containsKey(member);
    }

    /** Returns the {@linkplain LastCopy lasting values} that are handed over. */
    Stream<Entry> values() {
        return LastCopy.lastingValues(topic).filter(value -> handsOverWritesOf(value.origin()));
    }

    boolean holdsValues(NodeId member) {
        return isDone(member) || withAllValues.contains(member);
    }

    /** Returns whether the digest of a member covers the start, and the member has refused nothing. */
    boolean hasReceivedAll(NodeId member) {
        PeerState state = stateOf(member);
        return state != null
                && !state.isDiverged()
                && state.occupancy() == null
                && isCovered(member, state)
                && topic.holders().holds(member);
    }

    /** Returns the members that are not known to lack the topic. An answer through a relay settles a doubt. */
    Stream<NodeId> holders() {
        return quorumMembers.present().all().stream()
                .filter(member -> hasAnsweredByRelay(member)
                        ? topic.holders().mayHold(member) && relayedAnswers.get(member) != Receipt.NOT_OPEN
                        : !topic.holders().lacks(member));
    }

    /** Returns the origins whose writes are handed over. */
    Stream<NodeId> origins() {
        return startDigest.watermarks().keySet().stream().filter(origin -> startDigest.watermark(origin) > 0);
    }

    private boolean handsOverWritesOf(NodeId origin) {
        return !isObserver || origin.life().equals(topic.writer().life());
    }

    /** Equal states help only if they are not older than the start. */
    @Override
    boolean isConclusive(PeerState state) {
        return !state.showsNoDifference()
                || state.askedMillis() > startMillis
                || startFingerprint.equals(state.comparedFingerprint());
    }

    @Override
    boolean isCovered(NodeId peer, PeerState state) {
        return state.isDiverged()
                || state.showsNoDifference()
                || replica.originsAhead(Objects.requireNonNull(state.digest()))
                        .where((origin, theirs) ->
                                theirs < startDigest.watermark(origin) && (theirs > 0 || !mayBeRetired(origin)))
                        .isEmpty();
    }

    /**
     * Returns whether a peer may have removed an origin from its digest for good: its node is gone, and has left no
     * value that readers see. The comparison of keys then decides about its deletes.
     */
    private boolean mayBeRetired(NodeId origin) {
        return topic.isOriginAbsent(origin) && !replica.showsValueOf(origin);
    }

    @Override
    boolean needsComparison(PeerState state) {
        return !isObserver && !replica.holdsEvents() && !state.showsNoDifference();
    }

    /** A peer that is full shows that by its digest, or by its receipt. */
    @Override
    boolean exceedsLimits(PeerState state) {
        return false;
    }

    /** A peer that has reached the digest of a reader accepts no further keys from it, so waiting would not help. */
    @Override
    boolean isFinal(Receipt receipt) {
        return receipt == Receipt.HELD
                || receipt == Receipt.NOT_OPEN
                || (receipt == Receipt.FORBIDDEN && !topic.hasWritten());
    }

    @Override
    long pauseMillis(int earlierAnswers) {
        return Math.min(MAX_PAUSE_MILLIS, 1L << Math.min(earlierAnswers, Byte.SIZE));
    }

    /** Whether this node has written to the topic since the start. */
    boolean isOutdated() {
        return replica.watermark(replica.writer()) > startDigest.watermark(replica.writer());
    }

    /**
     * Returns the number of values that the digest of a peer does not cover; empty if the peer has not answered. Once
     * it covers those of the start, the digest is not renewed, so later writes are not counted.
     */
    OptionalLong countLackedBy(NodeId id) {
        PeerState state = stateOf(id);
        if (state == null || isDone(id)) {
            return isDone(id) || !topic.recipients().contains(id) ? OptionalLong.of(0) : OptionalLong.empty();
        }
        if (isCovered(id, state)) {
            return OptionalLong.of(0);
        }
        Digest digest = Objects.requireNonNull(state.digest());
        return OptionalLong.of(StreamSupport.stream(replica.liveEntries().spliterator(), false)
                .filter(entry -> handsOverWritesOf(entry.origin()))
                .filter(entry -> entry.timestamp() > digest.watermark(entry.origin()))
                .count());
    }

    @Override
    boolean isAdvancingAnyway(PeerState state) {
        return false;
    }

    @Override
    void close() {
        super.close();
        relayed.close();
    }
}
