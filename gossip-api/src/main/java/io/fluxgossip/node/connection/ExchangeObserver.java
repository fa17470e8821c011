package io.fluxgossip.node.connection;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Message;

/** Learns what peers hold from the exchanges that the protocol makes anyway. Called within the loop. */
public interface ExchangeObserver {

    /** This node has sent a request at that time, and the peer has answered. */
    void answered(NodeId peer, long askedMillis, Message.Exchange exchange, Message.Answer answer);

    /** The peer has sent a request, and this node has answered. */
    void asked(NodeId peer, Message.Exchange exchange, Message.Answer answer);
}
