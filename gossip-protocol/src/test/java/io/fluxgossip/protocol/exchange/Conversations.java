package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Conversation;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.membership.PeerSelection;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;
import java.util.SplittableRandom;

/** The parts of a core that its conversations with peers need, without pushes, rounds or a network. */
final class Conversations {

    static final NodeId SELF = new NodeId("a", 1);
    static final NodeId PEER = new NodeId("b", 1);

    final CoreContext context = new CoreContext(NodeConfig.of(SELF), new SplittableRandom(1));
    final Peers peers = new Peers(SELF);
    final Topics topics = new Topics(context);
    private final KnownNodes nodes = new KnownNodes(SELF);
    private final RoundTrips roundTrips = new RoundTrips();
    final ConnectionPool links = new ConnectionPool(context, peers, nodes, this::create);
    private final Outbox outbox = new Outbox(context, links);
    private final Membership membership =
            new Membership(context, peers, nodes, new PeerSelection(context, peers, nodes, links), outbox);
    final PeerSyncs syncs = new PeerSyncs(
            context,
            peers,
            topics,
            links,
            membership,
            roundTrips,
            new Sources(context, outbox, roundTrips),
            (peer, topic, known) -> new DigestRequest.Graft(topic.name(), known),
            (sync, intervalMillis) -> {});

    private Conversation create(PeerLink link) {
        return syncs.create(link);
    }

    OpenTopic open(String name) {
        TopicConfig config = TopicConfig.of(name);
        OpenTopic topic = new OpenTopic(context, peers, config, Replica.empty(config, SELF), List.of());
        topics.add(topic);
        return topic;
    }

    void pass(long millis) {
        context.begin(context.nowMillis() + millis);
    }
}
