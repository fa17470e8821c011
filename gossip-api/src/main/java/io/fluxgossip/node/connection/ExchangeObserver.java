package io.fluxgossip.node.connection;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Message;

/**
 * A listener for the regular exchanges of the protocol. The node uses it to learn which entries its peers hold, and so
 * whether a topic is ready, without additional requests.
 */
public interface ExchangeObserver {

    /** Called when a peer has answered a request that this node sent at {@code sentAtMillis}, by the loop's clock. */
    void onAnswerReceived(NodeId peer, long sentAtMillis, Message.Exchange exchange, Message.Answer answer);

    /** Called when this node has answered a request of a peer. */
    void onAnswerSent(NodeId peer, Message.Exchange exchange, Message.Answer answer);
}
