package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.topic.MissingUpdates;
import io.fluxgossip.protocol.topic.OpenTopic;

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

    /** Requests overdue writes of an origin from the first peer that has announced them and is still available. */
    void requestFromAnnouncer(OpenTopic topic, NodeId origin, MissingUpdates.AwaitedWrites wait);

    /** Compares a topic with a peer, as soon as that is connected and idle. */
    void compareSoon(NodeId peer, OpenTopic topic);

    /**
     * Returns whether missing writes of an origin are on their way, so that they must not be requested. If they seem to
     * wait behind other pushes, asks their sender to confirm that.
     */
    boolean checkArriving(OpenTopic topic, NodeId origin);
}
