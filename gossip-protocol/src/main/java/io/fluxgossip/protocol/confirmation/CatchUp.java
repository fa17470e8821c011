package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out when one topic has been transferred between this node and its peers. Exchanges move the entries. {@link
 * InboundCatchUp} and {@link OutboundCatchUp} have the rules of the two directions. For each peer, the receiving side
 * passes these phases:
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
abstract class CatchUp {

    /**
     * Time after which a peer is asked again: its answer may be lost, or list histories that have been retired since.
     */
    static final long RETRY_MILLIS = 1_000;

    private enum Phase {
        UNKNOWN,
        BEHIND,
        COMPARING,
        DONE
    }

    private static final class Peer {
        private Phase phase = Phase.UNKNOWN;
        private @Nullable PeerState state;
        private @Nullable Digest firstDigest;
        private long askMillis;
        private int answers;
    }

    final OpenTopic topic;
    final Replica replica;
    final Wait wait;
    final TopicWaits waits;
    final QuorumMembers quorumMembers;
    final long startMillis;

    final WriteTransfer transfer;
    private final Poll keys;
    private final Map<NodeId, Peer> peers = new TreeMap<>();
    private long progressMillis;

    CatchUp(Wait wait, TopicWaits waits, QuorumMembers quorumMembers, WriteTransfer transfer, Poll keys) {
        this.wait = wait;
        this.waits = waits;
        this.quorumMembers = quorumMembers;
        this.transfer = transfer;
        this.keys = keys;
        topic = waits.open;
        replica = topic.replica();
        startMillis = wait.now();
        waits.listeners.add(this);
    }

    /** Returns whether no entries can be transferred between this node and a peer. */
    boolean isLeftOut(NodeId peer) {
        return !topic.mayRead(peer);
    }

    /** Returns whether an exchange has compared the right state. */
    abstract boolean isConclusive(PeerState state);

    /** Returns whether the receiving side has reached the watermarks of the other one. */
    abstract boolean isCovered(NodeId peer, PeerState state);

    /** Returns whether keys have to be compared after the digest is covered. */
    abstract boolean needsComparison(PeerState state);

    /** Returns whether the receiving side cannot hold the state, whatever a comparison of keys shows. */
    abstract boolean exceedsLimits(PeerState state);

    /** Returns whether a receipt ends the comparison of keys. */
    abstract boolean isFinal(Receipt receipt);

    /** Returns the time after which a peer that is still behind is asked again. */
    abstract long pauseMillis(int earlierAnswers);

    /** Returns whether entries are arriving, so that another digest would only take a share of the line. */
    abstract boolean isAdvancingAnyway(PeerState state);

    /** Receives the state of a peer's topic. */
    void onPeerState(NodeId id, PeerState state) {
        Peer peer = peers.computeIfAbsent(id, absent -> new Peer());
        if (isConclusive(state)
                && peer.phase != Phase.DONE
                && (peer.phase != Phase.COMPARING || state.showsNoDifference())) {
            if (peer.state == null || !Objects.equals(peer.state.digest(), state.digest())) {
                progressMillis = wait.now();
            }
            if (peer.firstDigest == null && !state.isDiverged()) {
                peer.firstDigest = state.digest();
            }
            peer.state = state;
            peer.phase = Phase.BEHIND;
            peer.askMillis = wait.now() + pauseMillis(peer.answers);
            peer.answers++;
            wait.wake.run();
        }
    }

    /** Called when this node has learned whether a member holds the topic. */
    final void onHoldersChanged() {
        progressMillis = wait.now();
        wait.wake.run();
    }

    /**
     * Moves the peers to their next phases, and asks the required ones if that is due.
     *
     * @param mayAsk false to send nothing, and rely on the regular exchanges
     */
    void advance(List<NodeId> required, boolean mayAsk) {
        keys.forget(id -> !quorumMembers.present().contains(id));
        peers.keySet().removeIf(id -> !quorumMembers.present().contains(id) && !quorumMembers.hasFailed(id));
        required.forEach(id -> peers.computeIfAbsent(id, absent -> new Peer()));
        peers.forEach((id, peer) -> peer.phase =
                nextPhase(id, peer, mayAsk && quorumMembers.present().contains(id)));
        if (mayAsk) {
            required.forEach(this::askIfDue);
        }
    }

    private void askIfDue(NodeId id) {
        Peer peer = Objects.requireNonNull(peers.get(id));
        if (peer.phase == Phase.UNKNOWN || peer.phase == Phase.BEHIND) {
            if (wait.now() >= peer.askMillis) {
                if (peer.phase == Phase.UNKNOWN || !isAdvancingAnyway(Objects.requireNonNull(peer.state))) {
                    transfer.compare(id, topic);
                }
                peer.askMillis = wait.now() + RETRY_MILLIS;
            }
            wait.wakeAt(peer.askMillis);
        }
    }

    private Phase nextPhase(NodeId id, Peer peer, boolean mayAsk) {
        PeerState state = peer.state;
        if (peer.phase == Phase.DONE || isLeftOut(id)) {
            return Phase.DONE;
        }
        if (state == null) {
            return Phase.UNKNOWN;
        }
        boolean isBehind = exceedsLimits(state) || (peer.phase == Phase.BEHIND && !isCovered(id, state));
        if (isBehind || (peer.phase == Phase.BEHIND && !needsComparison(state))) {
            keys.forget(id::equals);
            return isBehind ? Phase.BEHIND : transferred(id, state);
        }
        Receipt receipt = mayAsk ? keys.ask(id) : Receipt.NO_ANSWER;
        if (receipt == Receipt.HELD) {
            return transferred(id, state);
        }
        return isFinal(receipt) ? Phase.DONE : Phase.COMPARING;
    }

    private Phase transferred(NodeId id, PeerState state) {
        onTransferred(id, state);
        return Phase.DONE;
    }

    /** Called once when the receiving side holds what the other one held. */
    void onTransferred(NodeId peer, PeerState state) {}

    /** Returns whether a peer has been required, or has answered. */
    final boolean includes(NodeId id) {
        return peers.containsKey(id);
    }

    final void forget(NodeId id) {
        peers.remove(id);
        keys.forget(id::equals);
    }

    final void setDone(NodeId id) {
        peers.computeIfAbsent(id, absent -> new Peer()).phase = Phase.DONE;
        progressMillis = wait.now();
    }

    /** Returns the peers that have been required or have answered, and are not done. Some may have failed since. */
    final Stream<NodeId> unfinished() {
        return peers.keySet().stream().filter(id -> !isDone(id));
    }

    final boolean isDone(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && peer.phase == Phase.DONE;
    }

    /** Returns the last conclusive state of a peer; null if it has not answered. */
    final @Nullable PeerState stateOf(NodeId id) {
        Peer peer = peers.get(id);
        return peer == null ? null : peer.state;
    }

    /** Returns the first conclusive digest that a peer has sent. */
    final Optional<Digest> firstDigestOf(NodeId id) {
        return Optional.ofNullable(peers.get(id)).map(peer -> peer.firstDigest);
    }

    /** Returns the states of the peers whose digests are not covered. */
    final Stream<Map.Entry<NodeId, PeerState>> behind() {
        return peers.entrySet().stream()
                .filter(peer -> peer.getValue().phase == Phase.BEHIND)
                .map(peer -> Map.entry(peer.getKey(), Objects.requireNonNull(peer.getValue().state)));
    }

    /** Returns when a peer has last answered with something new; 0 if none has. */
    final long progressMillis() {
        return Math.max(progressMillis, keys.progressMillis());
    }

    void close() {
        waits.listeners.remove(this);
        waits.cancel(wait.wake);
        keys.close();
    }
}
