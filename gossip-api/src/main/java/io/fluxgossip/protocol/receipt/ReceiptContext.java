package io.fluxgossip.protocol.receipt;

import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Roster;

/** The parts of the core that confirmations use, and the agenda of their tasks. */
class ReceiptContext {

    final CoreContext context;
    final Roster roster;
    final KnownNodes nodes;
    final ConnectionPool links;
    final Outbox outbox;
    final WriteTransfer transfer;
    final Agenda agenda;

    ReceiptContext(
            CoreContext context,
            Roster roster,
            KnownNodes nodes,
            ConnectionPool links,
            Outbox outbox,
            WriteTransfer transfer) {
        this.context = context;
        this.roster = roster;
        this.nodes = nodes;
        this.links = links;
        this.outbox = outbox;
        this.transfer = transfer;
        this.agenda = new Agenda(context);
    }
}
