package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Message;

/**
 * Tells a peer that parts of its message are arriving, so that it does not suspect this node while its probes wait
 * behind that message. On the wire it is an {@link Message.IndirectAck} whose target is its sender, which nodes of all
 * versions accept.
 */
final class SignOfLife {

    private SignOfLife() {}

    static Message.IndirectAck of(NodeId sender) {
        return new Message.IndirectAck(sender);
    }

    static boolean is(Message.IndirectAck message, NodeId sender) {
        return message.target().equals(sender);
    }
}
