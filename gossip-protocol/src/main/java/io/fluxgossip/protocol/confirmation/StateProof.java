package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The evidence that one node, the <i>target</i>, holds everything that another one, the <i>source</i>, held of a topic
 * when the proof {@linkplain #begin began}. One of the two is this node, and the other a member. A proof creates
 * requests and evaluates their answers; {@link StateInquiries} decides when to send them. An instance is reused for
 * successive proofs.
 *
 * <p>There are three proofs: {@link KeysAtMember}, {@link KeysHere} and {@link WatermarkProof}.
 */
abstract class StateProof {

    private static final long NO_REPLICA = -1;

    final NodeId self;
    final OpenTopic topic;
    final Replica replica;

    /** Identifies the member's replica to which the evidence applies; see {@link KeyComparison#encodeReplicaId}. */
    private long memberReplicaId = NO_REPLICA;

    private boolean hasAnswer;

    StateProof(NodeId self, OpenTopic topic) {
        this.self = self;
        this.topic = topic;
        this.replica = topic.replica();
    }

    /**
     * Returns a proof by keys, or by watermarks for an event topic.
     *
     * @param isBacklogArriving whether a slow line is still delivering writes from before the proof began
     */
    static StateProof of(NodeId self, OpenTopic topic, InquiryDirection direction, BooleanSupplier isBacklogArriving) {
        if (topic.replica().holdsEvents()) {
            return WatermarkProof.of(self, topic, direction);
        }
        return direction == InquiryDirection.MEMBER_HOLDS_OURS
                ? new KeysAtMember(self, topic)
                : new KeysHere(self, topic, isBacklogArriving);
    }

    /** Begins a proof for the current state. Evidence from the last proof is used as far as it still applies. */
    final void begin() {
        hasAnswer = false;
        onBegin();
    }

    /** Determines what has to be shown for the current state. */
    abstract void onBegin();

    /** Discards all evidence and begins again, for example because the member has closed the topic. */
    final void restart() {
        memberReplicaId = NO_REPLICA;
        discardEvidence();
        begin();
    }

    abstract void discardEvidence();

    abstract boolean isComplete();

    /**
     * Creates the next request.
     *
     * @param maxBytes the maximum size of a list of writes
     * @param isRetry whether the previous request has timed out without progress
     */
    abstract ReceiptRequest createRequest(long number, int maxBytes, boolean isRetry);

    /** Adds the evidence from the answer of a member that has the topic open. */
    final void applyAnswer(ReceiptRequest request, ReceiptAnswer answer) {
        KeyFindings findings = answer.keys();
        if (findings != null) {
            memberReplicaId = findings.replica();
        }
        if (findings != null || answer.receipt() == Receipt.HELD) {
            hasAnswer = true;
            onEvidence(request, answer);
        }
    }

    abstract void onEvidence(ReceiptRequest request, ReceiptAnswer answer);

    /** Returns whether an answer shows that the member may have lost what it has confirmed. */
    final boolean isFromAnotherReplica(ReceiptAnswer answer) {
        KeyFindings findings = answer.keys();
        return findings != null && knowsMemberReplica() && memberReplicaId != findings.replica();
    }

    final boolean knowsMemberReplica() {
        return memberReplicaId != NO_REPLICA;
    }

    /** Returns whether the member has answered since the proof began. */
    final boolean hasAnswer() {
        return hasAnswer;
    }

    /** Returns a request that lists these writes. Without any, it only asks whether the topic is open. */
    final ReceiptRequest listRequest(long number, List<HashedWrite> writes) {
        return new ReceiptRequest(number, topic.name(), self, 0, writes, null, null);
    }

    // If the member is the target

    /** Returns the hashes of all keys whose writes the member may lack; null until all keys have been compared. */
    @Nullable
    Set<Long> lackedKeys() {
        return null;
    }

    /** Sends or offers the writes that the member has reported as missing. */
    void repair(NodeId member, WriteTransfer transfer) {}

    /**
     * Pushes the first missing writes, which the next request then lists.
     *
     * @param wasPrompt whether the member has answered within the usual time, so that its line may carry more
     * @return false if the next request should wait for a timeout, as when as many are missing as at the previous push
     */
    boolean handOver(NodeId member, WriteTransfer transfer, boolean wasPrompt) {
        return false;
    }

    /** Gives up a request that has had no answer in time. Returns false if it is to be sent again instead. */
    boolean tryWithdraw(ReceiptRequest unanswered) {
        return false;
    }

    // If this node is the target

    /** Returns whether the next step is an exchange that fetches the member's digest, since receipts lack it. */
    boolean needsDigest() {
        return false;
    }

    /** Adds the evidence from the digest that {@link #needsDigest} has asked for. */
    void applyDigest(Digest theirs) {}

    /** Returns whether the proof can continue only when writes of the member have arrived. */
    boolean isAwaitingArrivals() {
        return false;
    }

    /** Stops waiting for what has arrived, up to the first write that has not. It may run after each input. */
    void removeArrived() {}

    /** Stops waiting for all writes that have arrived, and returns those still missing. */
    Collection<HashedWrite> removeAllArrived() {
        return List.of();
    }
}
