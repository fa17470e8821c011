package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.exchange.RunApplier.Claim;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Processes fire-and-forget messages about entries: pushes, announcements, and requests to stop pushing.
 *
 * <p>A link is null if the connection went down meanwhile: entries are still applied, but nothing is requested.
 */
public record PushReceiver(
        CoreContext context, Topics topics, PushScheduler pushScheduler, Repairs repairs, RunApplier runs) {

    void push(NodeId peer, @Nullable PeerLink link, Message.Push push) {
        context.count(Counter.PUSHES_RECEIVED, 1);
        OpenTopic topic = topics.namedBy(peer, push.topic());
        if (topic == null) {
            pushScheduler.send(peer, new Message.Prune(push.topic(), true));
            return;
        }
        List<Run> known = runs.apply(topic, push.delta(), Claim.HOLDS_ALL_BEFORE, push.hops(), peer, link != null);
        boolean allTheWay = push.hops() > 0;
        for (Run run : push.delta().runs()) {
            topic.missingUpdates().came(run.origin(), allTheWay);
        }
        for (Run run : known) {
            topic.missingUpdates().cameAgain(run, allTheWay);
        }
        boolean duplicate = known.size() == push.delta().runs().size();
        topic.pushes().add(duplicate);
        if (duplicate) {
            context.count(Counter.PUSHES_STALE, 1);
        }
        if (link != null) {
            pushScheduler.stale(link, topic, known);
            repairs.review(link, topic);
        }
    }

    void announce(NodeId peer, @Nullable PeerLink link, Message.Announce announce) {
        OpenTopic topic = topics.namedBy(peer, announce.topic());
        if (topic == null) {
            pushScheduler.send(peer, new Message.Prune(announce.topic(), true));
        } else if (link != null) {
            pushScheduler.announced(topic, announce, link);
        }
    }

    void prune(NodeId peer, @Nullable PeerLink link, Message.Prune prune) {
        OpenTopic topic = topics.namedBy(peer, prune.topic());
        if (topic != null && prune.closed()) {
            pushScheduler.noteOpen(peer, topic, false);
        } else if (topic != null && link != null) {
            pushScheduler.pruned(peer, topic);
        }
    }
}
