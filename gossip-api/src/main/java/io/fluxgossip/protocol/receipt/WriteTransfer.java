package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;

/** The interface through which receipts have missing writes transferred. */
public interface WriteTransfer {

    /** Requests writes that a peer holds and this node lacks, without waiting for the next round. */
    void fetch(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking);

    /** Pushes the current entry of each key that a peer lacks, as many as fit into one message. */
    void push(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking);

    /** Starts an exchange if the peer is connected and owes no answer; returns whether it was started. */
    boolean ask(NodeId peer, DigestRequest request);
}
