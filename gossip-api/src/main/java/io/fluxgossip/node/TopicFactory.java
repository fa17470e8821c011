package io.fluxgossip.node;

import io.fluxgossip.TopicSpec;
import io.fluxgossip.internal.NodeSettings;
import io.fluxgossip.node.codec.ForeignEntries;
import io.fluxgossip.node.connection.Connections;
import io.fluxgossip.node.health.HealthMonitor;
import io.fluxgossip.node.health.RefusedWrites;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.join.ReadyGate;
import io.fluxgossip.node.journal.JournalContent;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.member.Waits;
import io.fluxgossip.node.pipeline.JournalBarrier;
import io.fluxgossip.node.pipeline.Pipeline;
import io.fluxgossip.node.pipeline.TopicWriter;
import io.fluxgossip.node.stream.LogBudget;
import io.fluxgossip.node.topic.AgreementFeed;
import io.fluxgossip.node.topic.KeyedTopic;
import io.fluxgossip.node.topic.LocalEventTopic;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.node.topic.MergingTopicFactory;
import io.fluxgossip.node.topic.PropagationTimers;
import io.fluxgossip.node.topic.StalenessFeed;
import io.fluxgossip.node.topic.StateConfirmations;
import io.fluxgossip.node.topic.ValueTopic;
import io.fluxgossip.node.topic.WriteReceipts;
import io.fluxgossip.node.view.ViewEngine;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.merge.MergedTopic;
import io.fluxgossip.protocol.store.EntryRules;
import io.fluxgossip.protocol.store.Replica;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Creates a {@link LocalTopic} with its replica and the helpers that belong to one topic, and connects them to the
 * services that all topics of the node share. {@link LocalTopics} then registers the topic and opens it in the
 * core.
 */
record TopicFactory(
        Loop loop,
        GossipCore core,
        Pipeline pipeline,
        Meters meters,
        NodeSettings settings,
        Members members,
        Joining joining,
        Waits waits,
        Connections connections,
        ViewEngine viewEngine,
        LogBudget logBudget,
        HealthMonitor health) {

    /**
     * Creates a topic that is not open in the core yet.
     *
     * @param content the stored content, which supplies the replica; null if the journal has nothing of the topic
     * @param gate opens when the topic is ready
     * @param mayBeHeldBack see {@link LocalTopic#mayBeHeldBack}
     * @param journalBarrier supplies the signal of the journal that the result of a write waits for; null if the topic
     *     is not durable
     * @param leave hands the entries over and closes the topic, after it has stopped accepting calls
     */
    <K, V> LocalTopic<K, V> create(
            TopicSpec<K, V> spec,
            @Nullable JournalContent content,
            ReadyGate gate,
            boolean mayBeHeldBack,
            @Nullable JournalBarrier journalBarrier,
            Mono<Void> leave) {
        ForeignEntries foreign = new ForeignEntries(loop::now);
        MergedTopic merged = MergingTopicFactory.createMergedState(spec, loop, core, settings, members, foreign);
        EntryRules rules = rulesOf(spec, merged).reportingOtherKindTo(foreign::onRefused);
        Replica replica = content == null
                ? Replica.empty(spec.config(), loop.id(), rules)
                : content.reader().replicaFor(spec.config(), rules);

        RefusedWrites refusals = new RefusedWrites(loop, spec.name(), replica.capacity());
        TopicWriter topicWriter = pipeline.createWriter(
                spec.name(), gate, refusals, mayBeHeldBack && settings.isStrict(), journalBarrier);
        StateConfirmations confirmations = new StateConfirmations(loop, waits, topicWriter, members, spec.name());
        WriteReceipts receipts = new WriteReceipts(
                loop, core, waits, topicWriter, members, joining, connections, confirmations, spec.name());
        LocalTopic.Parts<K, V> parts = new LocalTopic.Parts<>(
                loop,
                core,
                spec,
                replica,
                foreign,
                refusals,
                topicWriter,
                new LocalTopic.Lifecycle(content, gate, mayBeHeldBack, leave),
                receipts,
                new AgreementFeed(loop, core, topicWriter, spec.name(), joining, confirmations));
        // An event topic has the meters too, although it records nothing in them.
        PropagationTimers timers =
                PropagationTimers.create(loop, receipts, meter -> meters.registerTimer(meter, spec.name()));
        if (replica.holdsEvents()) {
            return new LocalEventTopic<>(parts, members, joining);
        }
        StalenessFeed staleness = new StalenessFeed(
                loop, waits, members, health, confirmations, spec.name(), feed -> meters.register(spec.name(), feed));
        KeyedTopic.Services services = new KeyedTopic.Services(viewEngine, logBudget, timers, staleness);
        return merged != null
                ? MergingTopicFactory.create(parts, services, merged)
                : new ValueTopic<>(parts, services, members);
    }

    private static EntryRules rulesOf(TopicSpec<?, ?> spec, @Nullable MergedTopic merged) {
        if (merged != null) {
            return merged.entryRules();
        }
        return spec.parts().isOfEvents() ? EntryRules.EVENTS : EntryRules.VALUES;
    }
}
