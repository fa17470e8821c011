package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Dissemination;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.topic.OpenTopic;

/** Creates the {@link Strategy} of one topic, for a {@link Dissemination}. */
record Strategies(
        CoreContext context,
        Peers peers,
        ConnectionPool links,
        KnownNodes nodes,
        QuorumMembers quorumMembers,
        OpenTopic topic,
        PushTargets targets,
        PullRequests pulls) {

    Strategy of(Dissemination dissemination) {
        return switch (dissemination) {
            case Dissemination.Flood flood -> new Flooding(this, flood.topology());
            case Dissemination.Direct _ -> new DirectMail(this);
            case Dissemination.Rumor rumor -> new RumorMongering(this, rumor);
            case Dissemination.Tree tree -> new PushTree(this, tree);
            case Dissemination.Auto _ -> new ByClusterSize(this);
        };
    }
}
