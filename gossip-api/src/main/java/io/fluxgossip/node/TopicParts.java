package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.access.Access;
import io.fluxgossip.access.SpecParts;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.join.ReadyGate;
import io.fluxgossip.node.journal.JournalContent;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Inquiries;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.merging.MergedTopics;
import io.fluxgossip.node.pipeline.Pipeline;
import io.fluxgossip.node.settings.NodeSettings;
import io.fluxgossip.node.topic.Acknowledgements;
import io.fluxgossip.node.topic.AgreementFeed;
import io.fluxgossip.node.topic.AwaitedVersions;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.node.topic.Quorums;
import io.fluxgossip.node.topic.SpreadTimes;
import io.fluxgossip.node.topic.WriteReceipts;
import io.fluxgossip.node.view.ViewEngine;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.store.Replica;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Creates a {@link LocalTopic} from the parts of a node that it needs.
 *
 * @param awaited writes of other nodes that callers wait for
 */
record TopicParts(
        Loop loop,
        GossipCore core,
        Pipeline pipeline,
        Meters meters,
        NodeSettings settings,
        Members members,
        Joining joining,
        Acknowledgements acknowledgements,
        AwaitedVersions awaited,
        Inquiries inquiries,
        ViewEngine views) {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /**
     * A topic that is about to be opened.
     *
     * @param content fills the replica before the topic is opened; null if the storage has nothing of it
     * @param gate opens when the topic is ready
     * @param kept completes a write when it is stored; null if the topic is not durable
     * @param leave closes the topic, when its calls have ended
     */
    <K, V> LocalTopic<K, V> topic(
            TopicSpec<K, V> spec,
            @Nullable JournalContent content,
            ReadyGate gate,
            @Nullable Supplier<Mono<Void>> kept,
            Mono<Void> leave) {
        long sinceMillis = loop.now();
        Replica replica = content == null ? emptyReplica(spec) : content.replica();

        Pipeline.Inlet inlet = pipeline.inlet(spec.name(), kept);
        Quorums quorums = new Quorums(loop, inquiries, members, joining, spec.name());
        WriteReceipts receipts =
                new WriteReceipts(loop, acknowledgements, members, joining, awaited, quorums, spec.name());
        Mono<Void> ready = inlet.observe("gossip.ready", gate.whenOpen())
                .doOnSuccess(opened -> logReady(spec.name(), replica, sinceMillis));
        return new LocalTopic<>(
                loop,
                core,
                inlet,
                new LocalTopic.Lifecycle(content, gate, ready, leave),
                receipts,
                new AgreementFeed(loop, core, inlet, spec.name(), joining, quorums),
                views,
                spec,
                replica,
                MergedTopics.begin(spec, replica, loop, settings, members),
                SpreadTimes.of(loop, receipts, meter -> meters.timer(meter, spec.name())));
    }

    private Replica emptyReplica(TopicSpec<?, ?> spec) {
        return Access.parts(spec, SpecParts.class).isOfEvents()
                ? Replica.ofEvents(spec.config(), loop.id())
                : Replica.empty(spec.config(), loop.id());
    }

    private void logReady(String topic, Replica replica, long sinceMillis) {
        LOG.info(
                "{}: topic '{}' is ready: {} keys, {} ms after it was opened",
                loop.id().name(),
                topic,
                replica.size(),
                loop.now() - sinceMillis);
    }
}
