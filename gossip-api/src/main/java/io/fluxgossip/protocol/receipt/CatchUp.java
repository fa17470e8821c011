package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.membership.Roster;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Finds out when one topic has been transferred between this node and its peers: to this node for {@link Readiness},
 * and from it for a {@link Handover}. Exchanges move the entries. For each peer, the receiving side passes these
 * phases:
 *
 * <pre>
 *            an answer            digest is covered             keys are confirmed
 * UNKNOWN ──────────────► BEHIND ──────────────────► COMPARING ───────────────────► DONE
 *                           └────────────────────────────────────────────────────────┘ sums prove it
 * </pre>
 *
 * <p>Digests come first since they are cheap however much is missing. Keys have to be compared since a covered write
 * may have been superseded by one that has not arrived.
 */
final class CatchUp implements PeerState.Listener {

    /**
     * Time after which a peer is asked again: its answer may be lost, or list histories that have been retired since.
     */
    private static final long RETRY_MILLIS = 1_000;

    /**
     * A peer that is behind is asked again after 1, 2, 4... ms, up to this time: only its digest shows its progress.
     */
    private static final long BEHIND_RETRY_MILLIS = 250;

    private enum Phase {
        UNKNOWN,
        BEHIND,
        COMPARING,
        DONE
    }

    private static final class Peer {
        private Phase phase = Phase.UNKNOWN;
        private @Nullable PeerState state;
        private long askMillis;
        private long retryMillis = 1;
    }

    final OpenTopic topic;
    private final Wait wait;
    private final Roster roster;
    private final TopicWaits waits;
    private final Replica replica;
    private final boolean isInbound;
    private final Poll keys;
    private final Map<NodeId, Peer> peers = new TreeMap<>();

    // The state of this node at the start, which is what peers have to reach in a handover
    private final long startMillis;
    private final Fingerprint startFingerprint;
    private final Digest startDigest;

    private long progressMillis;

    CatchUp(Wait wait, TopicWaits waits, Inquiry direction) {
        this.wait = wait;
        this.waits = waits;
        roster = wait.parts.roster;
        topic = waits.open;
        replica = topic.replica();
        isInbound = direction == Inquiry.WE_HOLD_MEMBERS;
        keys = wait.parts.states.poll(waits, direction, wait.wake);
        startMillis = wait.now();
        startFingerprint = replica.fingerprint();
        startDigest = replica.digest();
        waits.listeners.add(this);
    }

    /** Returns the present members to which this node is connected. */
    static List<NodeId> connectedMembers(ReceiptParts parts) {
        return parts.roster.present().all().stream()
                .filter(parts.links::isConnected)
                .toList();
    }

    @Override
    public void onPeerState(NodeId id, PeerState state) {
        Peer peer = peers.computeIfAbsent(id, absent -> new Peer());
        if (isConclusive(state)
                && peer.phase != Phase.DONE
                && (peer.phase != Phase.COMPARING || state.digest() == null)) {
            if (peer.state == null || !Objects.equals(peer.state.digest(), state.digest())) {
                progressMillis = wait.now();
            }
            peer.state = state;
            peer.phase = Phase.BEHIND;
            peer.askMillis = wait.now() + (isInbound ? RETRY_MILLIS : peer.retryMillis);
            peer.retryMillis = Math.min(2 * peer.retryMillis, BEHIND_RETRY_MILLIS);
            wait.wake.run();
        }
    }

    /**
     * Whether an exchange has compared the right state. Only a fingerprint shows refused entries, and equal states help
     * a handover only if they are not older than its start.
     */
    private boolean isConclusive(PeerState state) {
        Fingerprint compared = state.request() instanceof DigestRequest.Compare compare ? compare.fingerprint() : null;
        return isInbound
                ? state.askedMillis() >= startMillis && (compared != null || !replica.hasRefusedWrites())
                : state.digest() != null || state.askedMillis() > startMillis || startFingerprint.equals(compared);
    }

    /**
     * Moves the peers to their next phases, and returns whether the required ones are done.
     *
     * @param mayAsk false to send nothing, and rely on the regular exchanges
     */
    boolean advance(List<NodeId> required, boolean mayAsk) {
        keys.forget(id -> !roster.present().contains(id));
        peers.keySet().removeIf(id -> !roster.present().contains(id) && !roster.hasFailed(id));
        required.forEach(id -> peers.computeIfAbsent(id, absent -> new Peer()));
        peers.forEach((id, peer) ->
                peer.phase = nextPhase(id, peer, mayAsk && roster.present().contains(id)));
        if (mayAsk) {
            required.forEach(this::askIfDue);
        }
        if (mayAsk && isInbound) {
            waits.awaitChange(wait.wake);
        }
        return required.stream().allMatch(this::isDone);
    }

    private void askIfDue(NodeId id) {
        Peer peer = Objects.requireNonNull(peers.get(id));
        if ((peer.phase == Phase.UNKNOWN || peer.phase == Phase.BEHIND) && wait.isDue(peer.askMillis)) {
            wait.parts.transfer.compare(id, topic);
            peer.askMillis = wait.now() + RETRY_MILLIS;
            wait.wakeAt(peer.askMillis);
        }
    }

    private Phase nextPhase(NodeId id, Peer peer, boolean mayAsk) {
        PeerState state = peer.state;
        if (peer.phase == Phase.DONE || !topic.mayRead(id)) {
            return Phase.DONE;
        }
        if (state == null) {
            return Phase.UNKNOWN;
        }
        boolean isBehind = exceedsLimits(state) || (peer.phase == Phase.BEHIND && !isCovered(id, state));
        if (isBehind || (peer.phase == Phase.BEHIND && needsNoComparison(state))) {
            keys.forget(id::equals);
            return isBehind ? Phase.BEHIND : Phase.DONE;
        }
        Receipt receipt = mayAsk ? keys.ask(id) : Receipt.NO_ANSWER;
        boolean isFinal = receipt == Receipt.HELD || receipt == Receipt.NOT_OPEN || (isInbound && receipt.isRefusal());
        return isFinal ? Phase.DONE : Phase.COMPARING;
    }

    /** A divergence with a peer that cannot compare keys is left to the exchanges, which repair it. */
    private boolean isCovered(NodeId id, PeerState state) {
        Digest digest = state.digest();
        if (digest == null || isInbound) {
            return digest == null || replica.originsBehind(digest).isEmpty();
        }
        return state.isDiverged()
                ? wait.parts.nodes.capabilitiesOf(id).comparesKeys()
                : replica.originsAhead(digest)
                        .where((origin, theirs) -> theirs < startDigest.watermark(origin))
                        .isEmpty();
    }

    /** Expired events are not waited for, and neither are refused entries that this node may do without. */
    private boolean needsNoComparison(PeerState state) {
        if (replica.holdsEvents() || !isInbound) {
            return replica.holdsEvents() || state.digest() == null;
        }
        return replica.hasRefusedWrites()
                || (state.isProvenBy(replica) && !topic.droppedValues().areDue());
    }

    private boolean exceedsLimits(@Nullable PeerState state) {
        return isInbound && !topic.config().isPartial() && state != null && state.exceedsLimitsOf(replica);
    }

    boolean isDone(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && peer.phase == Phase.DONE;
    }

    /** Returns when a present peer was last asked whose digest is still not covered; empty if there is none. */
    OptionalLong lastSeenBehindMillis() {
        return peers.entrySet().stream()
                .filter(peer -> peer.getValue().phase == Phase.BEHIND
                        && roster.present().contains(peer.getKey()))
                .mapToLong(peer -> Objects.requireNonNull(peer.getValue().state).askedMillis())
                .max();
    }

    /** Returns the peers that hold more than the limits of this node allow. */
    List<NodeId> tooLarge() {
        return peers.entrySet().stream()
                .filter(peer -> peer.getValue().phase == Phase.BEHIND && exceedsLimits(peer.getValue().state))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether a peer has sent a digest, which shows that it has the topic open. */
    boolean isOpenAtAPeer() {
        return peers.values().stream().anyMatch(peer -> peer.state != null && peer.state.digest() != null);
    }

    /** Whether this node has written to the topic since the start. */
    boolean isOutdated() {
        return replica.watermark(replica.writer()) > startDigest.watermark(replica.writer());
    }

    long progressMillis() {
        return Math.max(progressMillis, keys.progressMillis());
    }

    /** Returns the number of values that the digest of a peer does not cover; empty if the peer has not answered. */
    OptionalLong countLackedBy(NodeId id) {
        PeerState state = peers.getOrDefault(id, new Peer()).state;
        if (state == null || state.digest() == null || state.isDiverged()) {
            return state == null && !isDone(id) ? OptionalLong.empty() : OptionalLong.of(0);
        }
        Digest digest = state.digest();
        return OptionalLong.of(StreamSupport.stream(replica.liveEntries().spliterator(), false)
                .filter(entry -> entry.timestamp() > digest.watermark(entry.origin()))
                .count());
    }

    void close() {
        waits.listeners.remove(this);
        waits.cancel(wait.wake);
        keys.close();
    }
}
