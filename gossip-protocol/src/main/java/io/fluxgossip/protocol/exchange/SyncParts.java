package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.broadcast.OverdueRequests;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.topic.Topics;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/**
 * The parts of the core that the conversations with all peers share.
 *
 * @param missingWrites returns the table of an open topic
 * @param rounds sends the round of an interval to a peer that is idle
 */
record SyncParts(
        CoreContext context,
        Topics topics,
        ConnectionPool links,
        Membership membership,
        Sources sources,
        RoundTrips roundTrips,
        DivergedPeers divergedPeers,
        Function<String, MissingWrites> missingWrites,
        OverdueRequests overdueRequests,
        ObjLongConsumer<PeerSync> rounds) {}
