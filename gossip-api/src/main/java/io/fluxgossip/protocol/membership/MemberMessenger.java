package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Message;
import java.util.List;

/** The interface through which membership sends messages to other nodes. */
public interface MemberMessenger {

    /** Asks a member something, whatever it is, so that it answers. */
    void contact(NodeId peer);

    /** Opens a connection, so that the peer says hello; asks it something if there is one. */
    void reach(NodeId peer);

    /** Dials a peer that was not reached again, without the usual pause. */
    void redial(NodeId peer);

    /** Sends a member something before anything else. */
    void send(NodeId peer, Message.Notice notice);

    /** Peers that a connection leads to. */
    List<NodeId> connected();
}
