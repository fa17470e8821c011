package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Map;

/**
 * The interface through which push strategies, and the code that applies received segments, request entries that a peer
 * is known to hold. The exchange package implements it.
 */
public interface PullRequests {

    /** Sends a request if the peer is connected and no exchange with it is running. Returns whether it was sent. */
    boolean tryRequest(NodeId peer, DigestRequest request);

    /** Schedules a request for the writes that the peer's watermarks {@code held} cover and this node lacks. */
    void pullMissing(NodeId peer, OpenTopic topic, Digest held);

    /**
     * Schedules a request for the missing writes of one origin up to a timestamp. Does nothing if pulls are switched
     * off, or if the peer is neither connected nor a member.
     */
    void pullMissing(NodeId peer, OpenTopic topic, NodeId origin, long upTo);

    /** Records that a peer has announced writes, which are requested only if their push fails to arrive. */
    void awaitPush(NodeId peer, OpenTopic topic, NodeId origin, long upTo, int hops);

    /** Returns the peers that had announced the writes of an origin that have just arrived, with their hop counts. */
    Map<NodeId, Integer> announcersOfArrived(OpenTopic topic, NodeId origin);

    /** Compares a topic with a peer, as soon as that is connected and idle. */
    void compareSoon(NodeId peer, OpenTopic topic);
}
