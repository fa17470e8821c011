package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.node.connection.Connections;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import java.time.Duration;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Performs the effects that the core returns: sends messages, notifies subscribers, sets timers. Used within the loop.
 */
record EffectRunner(
        Loop loop,
        GossipCore core,
        Connections connections,
        LocalTopics topics,
        DurableTopics durable,
        Members members,
        Meters meters)
        implements Effect.Handler {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    @Override
    public void connect(Effect.Connect connect) {
        connections.open(connect.peer(), connect.address());
    }

    @Override
    public void disconnect(Effect.Disconnect disconnect) {
        connections.release(disconnect.peer());
    }

    @Override
    public void send(Effect.Send send) {
        connections.with(send.peer(), session -> session.send(send.message()));
    }

    @Override
    public void ask(Effect.Ask ask) {
        connections.with(ask.peer(), session -> session.ask(ask.message(), Duration.ofMillis(ask.timeoutMillis())));
    }

    @Override
    public void stream(Effect.Stream stream) {
        connections.with(stream.peer(), session -> session.download(stream.message()));
    }

    @Override
    public void arm(Effect.Arm arm) {
        loop.later(() -> loop.input(now -> core.fired(now, arm.timer())), arm.delayMillis());
    }

    @Override
    public void changed(Effect.Changed changed) {
        durable.changed(changed);
        topics.with(changed.topic(), topic -> topic.changed(changed.updates()));
    }

    @Override
    public void switched(Effect.Switched switched) {
        topics.with(switched.topic(), topic -> topic.switched(switched.mode()));
    }

    @Override
    public void memberChanged(Effect.MemberChanged changed) {
        Member member = members.changed(changed.now());
        topics.acknowledgements().memberChanged(member);
        topics.inquiries().memberChanged(member);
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
                    loop.id(),
                    unreached.members(),
                    unreached.one());
        }
    }

    @Override
    public void received(Effect.Received received) {
        topics.acknowledgements().received(received);
    }

    @Override
    public void refused(Effect.Refused refused) {
        meters.refused(refused.reason());
    }

    @Override
    public void inquired(Effect.Inquired inquired) {
        topics.inquiries().received(inquired);
    }
}
