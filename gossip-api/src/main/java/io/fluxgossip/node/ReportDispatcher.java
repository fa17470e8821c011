package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.health.LimitWatch;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.member.Waits;
import io.fluxgossip.protocol.context.Effect;
import java.time.Duration;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Passes each report of the core to the parts of the node that it concerns. A report is an {@link Effect} that
 * only informs the node, for example that a member has changed or a write is confirmed.
 */
record ReportDispatcher(NodeId self, LocalTopics topics, Members members, Waits waits, Meters meters, LimitWatch limits)
        implements Effect.Listener {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Passes a topic's new mode to the topic. */
    @Override
    public void switched(Effect.Switched switched) {
        topics.ifOpen(switched.topic(), topic -> topic.onModeSwitched(switched.mode()));
    }

    @Override
    public void memberChanged(Effect.MemberChanged changed) {
        members.update(changed.now());
        topics.onMembersChanged();
    }

    /** Passes on how many members hold the same state of a topic as this node. */
    @Override
    public void agreed(Effect.Agreed agreed) {
        topics.ifOpen(agreed.topic(), topic -> topic.onAgreement(agreed));
    }

    /** Removes a member that failed or left long ago. */
    @Override
    public void forgotten(Effect.Forgotten forgotten) {
        members.forget(forgotten.member().name());
        topics.onMembersChanged();
    }

    /** Passes on the time for which a topic collects its writes before it pushes them. */
    @Override
    public void windowChanged(Effect.WindowChanged changed) {
        topics.ifOpen(changed.topic(), topic -> topic.setWindow(Duration.ofMillis(changed.windowMillis())));
    }

    /** Passes on how many members the pushes of a topic cannot reach, and logs a warning if there are any. */
    @Override
    public void unreached(Effect.Unreached unreached) {
        topics.ifOpen(unreached.topic(), topic -> topic.setUnreachedMembers(unreached.members()));
        if (unreached.members() > 0) {
            LOG.warn(
                    "the topology of topic '{}' is not connected: pushes of {} do not reach {} members, {} among them;"
                            + " they receive updates by exchanges only",
                    unreached.topic(),
                    self,
                    unreached.members(),
                    unreached.example());
        }
    }

    @Override
    public void zonesUnused(Effect.ZonesUnused unused) {
        LOG.warn(
                "{} does not use zones for topic '{}', so its writes may cross between them many times: {}",
                self,
                unused.topic(),
                unused.reason());
    }

    @Override
    public void progress(Effect.Progress progress) {
        waits.onProgress(progress);
    }

    /** Counts and logs that the core has refused something that a peer sent. */
    @Override
    public void refused(Effect.Refused refused) {
        meters.refused(refused.reason());
        limits.onRefusal();
    }
}
