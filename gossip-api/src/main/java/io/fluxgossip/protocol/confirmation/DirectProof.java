package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;

/** The common part of the three proofs: whether the member has answered, and for which of its replicas. */
abstract class DirectProof implements StateProof {

    private static final long NO_REPLICA = -1;

    final NodeId self;
    final OpenTopic topic;
    final Replica replica;

    /** Identifies the member's replica to which the evidence applies; see {@link KeyComparison#encodeReplicaId}. */
    private long memberReplicaId = NO_REPLICA;

    private boolean hasAnswer;

    DirectProof(NodeId self, OpenTopic topic) {
        this.self = self;
        this.topic = topic;
        this.replica = topic.replica();
    }

    /** Determines what has to be shown for the current state. */
    abstract void onBegin();

    abstract void discardEvidence();

    abstract void onEvidence(ReceiptRequest request, ReceiptAnswer answer);

    @Override
    public final void begin() {
        hasAnswer = false;
        onBegin();
    }

    @Override
    public final void restart() {
        memberReplicaId = NO_REPLICA;
        discardEvidence();
        begin();
    }

    @Override
    public final void applyAnswer(ReceiptRequest request, ReceiptAnswer answer) {
        KeyFindings findings = answer.keys();
        if (findings != null) {
            memberReplicaId = findings.replica();
        }
        if (findings != null || answer.receipt() == Receipt.HELD) {
            hasAnswer = true;
            onEvidence(request, answer);
        }
    }

    @Override
    public final boolean isFromAnotherReplica(ReceiptAnswer answer) {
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
}
