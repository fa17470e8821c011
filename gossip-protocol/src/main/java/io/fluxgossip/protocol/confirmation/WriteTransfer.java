package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;

/**
 * Transfers the writes that confirmations have found to be missing on this node or on a peer. The package
 * {@code exchange} implements it; the interface exists because this package must not depend on that one.
 */
public interface WriteTransfer {

    /** Requests writes that a peer holds and this node lacks, without waiting for the next regular exchange. */
    void fetch(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking);

    /** Pushes the current entry of each key that a peer lacks, as many as fit into one message. */
    void push(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking);

    /**
     * Pushes the current entries of the first keys that a peer lacks, also bulk, which {@link #push} only offers.
     *
     * @param messages about how many messages the entries may fill
     * @return the number of keys, from the first one on, that are on their way
     */
    int handOver(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking, int messages);

    /** Offers the current entries of a few keys that a peer lacks. It requests those that are not on their way. */
    void offer(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking);

    /** Starts an exchange that asks a peer for its digest, as soon as the peer is connected and no other one runs. */
    void compare(NodeId peer, OpenTopic topic);

    /** Reports that this node holds all that a connected peer held, so that it can rely on what that peer lacks. */
    void onCaughtUpWith(NodeId peer, OpenTopic topic, boolean isPeerReady);

    /** Like {@link #compare}, but no entries are transferred because of the answer. */
    void fetchDigest(NodeId peer, OpenTopic topic);

    /** Requests a write from its origin if the topic does not push, instead of leaving it to the next exchanges. */
    void fetchFromOrigin(OpenTopic topic, Version version);

    /** Requests a write from any peer, since its origin may be gone or out of reach. */
    void fetchFromAnyPeer(OpenTopic topic, Version version);

    /** Returns whether bulk is crossing the connection to a peer, so that an answer is probably late, and not lost. */
    boolean isLineBusy(NodeId peer);

    /** Returns whether bulk of a topic is arriving. */
    boolean isReceiving(OpenTopic topic);

    /** Returns whether a slow line is still delivering writes to a topic from before that time. */
    boolean isReceivingOlderThan(OpenTopic topic, long wallMillis);
}
