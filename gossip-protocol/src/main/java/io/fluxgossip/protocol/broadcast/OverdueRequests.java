package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.topic.OpenTopic;

/** Lets the push strategy of a topic choose the request for writes whose push has failed to arrive. */
@FunctionalInterface
public interface OverdueRequests {

    /** Returns the request for the writes after these watermarks, which is sent to the peer at once. */
    DigestRequest create(NodeId peer, OpenTopic topic, Digest known);
}
