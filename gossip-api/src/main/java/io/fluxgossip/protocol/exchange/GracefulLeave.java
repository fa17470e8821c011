package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.Membership;

/** The part of the protocol for leaving: sends peers what they lack, then informs them that this node has left. */
public record GracefulLeave(Membership membership, ConnectionPool links, UrgentPulls urgent) {

    /** Peers are sent all that they lack. This node stays a member until it {@linkplain #goodbye says goodbye}. */
    public void begin() {
        membership.beginToLeave();
        links.up().forEach(urgent::syncAll);
    }

    /** From here on this node is gone for the others. */
    public void goodbye() {
        begin();
        membership.leave();
    }
}
