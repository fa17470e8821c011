package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.health.LimitWatch;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.member.Waits;
import io.fluxgossip.protocol.context.Effect;
import java.time.Duration;
import java.util.function.Consumer;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Passes each report of the core to the parts of the node that it concerns. A report is an {@link Effect} that
 * only informs the node, for example that a member has changed or a write is confirmed.
 */
record ReportDispatcher(NodeId self, LocalTopics topics, Members members, Waits waits, Meters meters, LimitWatch limits)
        implements Consumer<Effect.Report> {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    @Override
    public void accept(Effect.Report report) {
        switch (report) {
            case Effect.Progress progress -> waits.onProgress(progress);
            case Effect.MemberChanged changed -> {
                members.update(changed.now());
                topics.onMembersChanged();
            }
            case Effect.Forgotten(NodeId member) -> {
                members.forget(member.name());
                topics.onMembersChanged();
            }
            case Effect.Switched(String name, Mode mode) -> topics.ifOpen(name, topic -> topic.onModeSwitched(mode));
            case Effect.Agreed agreed -> topics.ifOpen(agreed.topic(), topic -> topic.onAgreement(agreed));
            case Effect.WindowChanged(String name, long millis) ->
                topics.ifOpen(name, topic -> topic.setWindow(Duration.ofMillis(millis)));
            case Effect.Unreached unreached -> onUnreached(unreached);
            case Effect.ZonesUnused(String name, String reason) ->
                LOG.warn(
                        "{} does not use zones for topic '{}', so its writes may cross between them many times: {}",
                        self,
                        name,
                        reason);
            case Effect.Refused(String reason) -> {
                meters.refused(reason);
                limits.onRefusal();
            }
        }
    }

    private void onUnreached(Effect.Unreached unreached) {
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
}
