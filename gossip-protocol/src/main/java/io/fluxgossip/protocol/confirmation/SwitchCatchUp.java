package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds out whether this node has the switches of modes that its connected members have, so that a ready topic has the
 * cluster's mode. One comparison of the built-in topic on each connection suffices for all topics, since later switches
 * are pushed. The first exchanges of a connection usually include it, and a member is asked only if they have not.
 */
final class SwitchCatchUp {

    /** Longest wait for the switches of one member. This node may never accept them, as if a clock is far ahead. */
    private static final long MAX_WAIT_MILLIS = 10_000;

    private final CoreContext context;
    private final Topics topics;
    private final WriteTransfer transfer;

    /** The first digest of each connected peer; empty if that peer had the same switches as this node. */
    private final Map<NodeId, Digest> digests = new HashMap<>();

    private final Map<NodeId, Question> questions = new HashMap<>();

    /** When a member is asked again, and when it is given up. */
    private record Question(long retryMillis, long endMillis) {}

    SwitchCatchUp(CoreContext context, Topics topics, WriteTransfer transfer) {
        this.context = context;
        this.topics = topics;
        this.transfer = transfer;
    }

    /** Whether an exchange with these requests can show the switches of a peer for the first time. */
    boolean needsAnswer(NodeId peer, List<DigestRequest> requests) {
        for (int i = 0; i < requests.size(); i++) {
            if (requests.get(i).topic().equals(OpenTopic.MODES)) {
                return !digests.containsKey(peer);
            }
        }
        return false;
    }

    /** Records the state of the built-in topic on a peer, and returns whether that was unknown. */
    boolean onPeerState(NodeId peer, PeerState state) {
        return digests.putIfAbsent(peer, Objects.requireNonNullElse(state.digest(), Digest.EMPTY)) == null;
    }

    void onDisconnected(NodeId peer) {
        digests.remove(peer);
        questions.remove(peer);
    }

    /** Asks those of the members whose switches are missing, and returns whether none is left to wait for. */
    boolean advance(List<NodeId> members, Wait wait) {
        OpenTopic modes = topics.get(OpenTopic.MODES);
        List<NodeId> awaited =
                members.stream().filter(member -> isAwaited(member, modes)).toList();
        long now = context.nowMillis();
        for (NodeId member : awaited) {
            Question question = questions.getOrDefault(member, new Question(now, now + MAX_WAIT_MILLIS));
            if (now >= question.retryMillis) {
                transfer.compare(member, modes);
                question = new Question(now + CatchUp.RETRY_MILLIS, question.endMillis);
                questions.put(member, question);
            }
            wait.wakeAt(question.retryMillis);
        }
        return awaited.isEmpty();
    }

    private boolean isAwaited(NodeId member, OpenTopic modes) {
        Digest digest = digests.get(member);
        Question question = questions.get(member);
        return (digest == null || !modes.replica().originsBehind(digest).isEmpty())
                && modes.mayWrite(member)
                && modes.recipients().contains(member)
                && (question == null || context.nowMillis() < question.endMillis);
    }
}
