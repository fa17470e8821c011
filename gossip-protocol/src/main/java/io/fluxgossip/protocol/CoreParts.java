package io.fluxgossip.protocol;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.broadcast.PushTargets;
import io.fluxgossip.protocol.confirmation.Confirmations;
import io.fluxgossip.protocol.confirmation.WriteTransfer;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.HybridClock;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.exchange.AgreementTracker;
import io.fluxgossip.protocol.exchange.DivergenceRepairs;
import io.fluxgossip.protocol.exchange.ExchangeInitiator;
import io.fluxgossip.protocol.exchange.ExchangeResponder;
import io.fluxgossip.protocol.exchange.ExchangeWriteTransfer;
import io.fluxgossip.protocol.exchange.HolderReports;
import io.fluxgossip.protocol.exchange.PeerSync;
import io.fluxgossip.protocol.exchange.PeerSyncs;
import io.fluxgossip.protocol.exchange.PushReceiver;
import io.fluxgossip.protocol.exchange.RangeProofs;
import io.fluxgossip.protocol.exchange.Receiver;
import io.fluxgossip.protocol.exchange.Rounds;
import io.fluxgossip.protocol.exchange.SegmentApplier;
import io.fluxgossip.protocol.exchange.Sources;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Conversation;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.membership.PeerSelection;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.store.EntryRules;
import io.fluxgossip.protocol.store.JournalReader;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.NotOpenReplies;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Creates the parts of a {@link GossipCore} and connects them, in the order of their layers. Only {@code GossipCore}
 * and {@link EndOfInput} read its fields; each part gets its collaborators in its constructor.
 */
final class CoreParts {

    /** The limits of the built-in topic of modes: any member may write there, and a mode is a few words. */
    private static final Limits MODE_LIMITS = new Limits(10_000, 1_024, 10_000, 1 << 20);

    private final HybridClock clock = new HybridClock();

    final RoundTrips roundTrips = new RoundTrips();
    final CoreContext context;
    final Peers peers;
    final Topics topics;
    final ConnectionPool links;
    final Outbox outbox;
    final PeerSelection selection;
    final Membership membership;
    final PeerSyncs syncs;
    final Confirmations confirmations;
    final PushTargets pushTargets;
    final PushScheduler pushScheduler;
    final HolderReports holderReports;
    final Rounds rounds;
    private final RangeProofs proofs;
    final SegmentApplier runs;
    final ExchangeResponder responder;
    final Receiver receiver;
    final AgreementTracker agreement;
    final LocalWrites writes;
    final WriterHistories histories;
    final Modes modes;

    CoreParts(NodeConfig config, RandomGenerator random, @Nullable JournalReader storedSwitches) {
        // Members and connections
        context = new CoreContext(config, random);
        peers = new Peers(config.self());
        topics = new Topics(context);
        KnownNodes nodes = new KnownNodes(config.self());
        links = new ConnectionPool(context, peers, nodes, this::createConversation);
        outbox = new Outbox(context, links);
        selection = new PeerSelection(context, peers.withoutObservers(), nodes, links);
        membership = new Membership(context, peers, nodes, selection, outbox);
        Sources sources = new Sources(context, outbox, roundTrips);
        syncs = new PeerSyncs(
                context, peers, topics, links, membership, roundTrips, sources, this::requestOverdue, this::sendRound);
        proofs = new RangeProofs(context);
        DivergenceRepairs repairs = new DivergenceRepairs(context, links, proofs);

        // Which members hold a write
        WriteTransfer transfer = new ExchangeWriteTransfer(context, peers, syncs, repairs, proofs, outbox);
        NotOpenReplies notOpenReplies = new NotOpenReplies(node -> peers.contains(node) || nodes.contains(node));
        confirmations = new Confirmations(
                context,
                topics,
                membership.quorumMembers(),
                links,
                outbox,
                transfer,
                roundTrips,
                notOpenReplies,
                this::onNotOpenAt);
        agreement = new AgreementTracker(context, links);

        // Pushes and exchanges
        pushTargets = new PushTargets(context, links, outbox);
        pushScheduler = new PushScheduler(
                context,
                topics,
                links,
                nodes,
                membership.quorumMembers(),
                selection,
                outbox,
                pushTargets,
                syncs,
                confirmations.writes());
        holderReports = new HolderReports(peers, topics, links, notOpenReplies, pushScheduler, confirmations);
        rounds = new Rounds(context, topics, selection, syncs, pushTargets, holderReports);
        runs = new SegmentApplier(context, clock, membership, pushScheduler, syncs, proofs);
        responder = new ExchangeResponder(
                context, topics, links, membership, pushScheduler, rounds, repairs, holderReports, syncs);
        receiver = new Receiver(
                context,
                topics,
                links,
                membership,
                confirmations,
                new PushReceiver(context, topics, pushScheduler, repairs, runs, holderReports, syncs),
                new ExchangeInitiator(
                        context, topics, links, membership, pushScheduler, rounds, repairs, runs, sources, proofs),
                repairs);

        // Writes of this node
        writes = new LocalWrites(context, clock, pushScheduler);
        histories = new WriterHistories(context, clock, topics, pushScheduler);
        // As a partial topic, it applies its limits to received switches exactly.
        TopicConfig builtIn =
                TopicConfig.of(OpenTopic.MODES).withLimits(MODE_LIMITS).withPartial(true);
        if (storedSwitches != null) {
            storedSwitches.finish();
        }
        OpenTopic modeTopic = addTopic(
                builtIn,
                storedSwitches == null
                        ? Replica.empty(builtIn, config.self())
                        : storedSwitches.replicaFor(builtIn, EntryRules.VALUES));
        pushScheduler.selectStrategy(modeTopic);
        modes = new Modes(context, topics, pushScheduler, rounds, runs, writes, modeTopic);
    }

    private Conversation createConversation(PeerLink link) {
        return syncs.create(link);
    }

    private void sendRound(PeerSync sync, long intervalMillis) {
        rounds.send(sync, intervalMillis);
    }

    private void onNotOpenAt(NodeId member, OpenTopic topic) {
        holderReports.set(member, topic, /* isOpen= */ false);
    }

    /** Opens a topic. Later writes get higher timestamps than the entries that the replica has from its journal. */
    OpenTopic addTopic(TopicConfig config, Replica replica) {
        clock.observe(Math.min(replica.lastTimestamp(), context.maxTimestamp()));
        replica.setRole(context.role());
        // Only these forms show an observer the digests of the members, which it follows. It is no part of a graph.
        TopicConfig used = context.isObserver()
                ? config.withReconciliation(Reconciliation.auto())
                        .withExchanges(Exchanges.PUSH_PULL)
                        .withTopology(null)
                : config;
        OpenTopic topic = new OpenTopic(context, peers, used, replica, topics.all());
        topics.add(topic);
        return topic;
    }

    /** Closes a topic: all parts forget it, and peers are informed. */
    void removeTopic(OpenTopic topic) {
        topics.remove(topic);
        agreement.setWatched(topic, false);
        confirmations.onTopicClosed(topic);
        links.forget(topic.name());
        syncs.onTopicClosed(topic.name());
        rounds.onTopicClosed(topic);
        proofs.onTopicClosed(topic);
        pushScheduler.onTopicClosed(topic);
        holderReports.onTopicClosed(topic);
    }

    private DigestRequest requestOverdue(NodeId announcer, OpenTopic topic, Digest known) {
        return pushScheduler.strategyOf(topic).requestOverdue(announcer, known);
    }
}
