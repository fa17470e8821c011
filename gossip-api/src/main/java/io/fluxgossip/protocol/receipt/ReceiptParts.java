package io.fluxgossip.protocol.receipt;

import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Roster;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.HashMap;
import java.util.Map;

/**
 * What the machines of {@link Confirmations} use: the core, the parts that ask members, and the state of each topic.
 */
final class ReceiptParts extends ReceiptContext {

    final Topics topics;
    final ReceiptRouter router;
    final ReceiptRequester writes;
    final StateInquiries states;
    final Map<String, TopicWaits> openTopics = new HashMap<>();

    ReceiptParts(
            CoreContext context,
            Topics topics,
            Roster roster,
            KnownNodes nodes,
            ConnectionPool links,
            Outbox outbox,
            WriteTransfer transfer,
            RttEstimator roundTrips) {
        super(context, roster, nodes, links, outbox, transfer);
        this.topics = topics;
        router = new ReceiptRouter(this, roundTrips);
        writes = new ReceiptRequester(this, router);
        states = new StateInquiries(this, router);
    }

    TopicWaits waitsOf(OpenTopic topic) {
        return openTopics.computeIfAbsent(topic.name(), name -> new TopicWaits(this, topic));
    }
}
