package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Message;
import java.util.List;

/**
 * The interface through which membership and failure detection send messages, without depending on the classes that
 * manage connections.
 */
public interface MemberMessenger {

    /**
     * Starts an exchange without topics with a peer, connecting first if necessary. The exchange carries member states
     * in both directions, and serves as a probe.
     */
    void contact(NodeId peer);

    /** Opens a connection, whose hello carries the peer's member state; contacts the peer if it is connected. */
    void connectOrContact(NodeId peer);

    /** Dials a peer again without the usual pause after a failed attempt. */
    void redial(NodeId peer);

    /** Tries to replace the connection to a peer, if nothing has arrived on it since that time. */
    void renewIfSilent(NodeId peer, long sinceMillis);

    /** Sends a message to a peer ahead of all pushes. */
    void send(NodeId peer, Message.Notice notice);

    /** Returns the peers to which a connection is open. */
    List<NodeId> connectedPeers();
}
