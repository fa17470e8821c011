package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.member.Inquiries;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.topic.Acknowledgements;
import io.fluxgossip.protocol.context.Effect;
import java.time.Duration;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Passes the reports of the core to the parts of a node that they concern. Used within the loop. */
record Reports(
        NodeId self,
        LocalTopics topics,
        Members members,
        Acknowledgements acknowledgements,
        Inquiries inquiries,
        Meters meters)
        implements Effect.Listener {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    @Override
    public void switched(Effect.Switched switched) {
        topics.with(switched.topic(), topic -> topic.switched(switched.mode()));
    }

    @Override
    public void memberChanged(Effect.MemberChanged changed) {
        Member member = members.changed(changed.now());
        acknowledgements.memberChanged(member);
        inquiries.memberChanged(member);
    }

    @Override
    public void agreed(Effect.Agreed agreed) {
        topics.with(agreed.topic(), topic -> topic.agreed(agreed));
    }

    @Override
    public void forgotten(Effect.Forgotten forgotten) {
        members.forgotten(forgotten.member().name());
    }

    @Override
    public void windowChanged(Effect.WindowChanged changed) {
        topics.with(changed.topic(), topic -> topic.windowChanged(Duration.ofMillis(changed.windowMillis())));
    }

    @Override
    public void unreached(Effect.Unreached unreached) {
        topics.with(unreached.topic(), topic -> topic.unreached(unreached.members()));
        if (unreached.members() > 0) {
            LOG.warn(
                    "the topology of topic '{}' is not connected: pushes of {} do not reach {} members, {} among them;"
                            + " they receive updates by exchanges only",
                    unreached.topic(),
                    self,
                    unreached.members(),
                    unreached.one());
        }
    }

    @Override
    public void received(Effect.Received received) {
        acknowledgements.received(received);
    }

    @Override
    public void refused(Effect.Refused refused) {
        meters.refused(refused.reason());
    }

    @Override
    public void inquired(Effect.Inquired inquired) {
        inquiries.received(inquired);
    }
}
