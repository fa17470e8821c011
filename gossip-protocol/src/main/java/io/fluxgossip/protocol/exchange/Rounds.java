package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.broadcast.PushTargets;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.SetMultimap;
import io.fluxgossip.protocol.context.SmallList;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.PeerSelection;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.table.VersionFilter;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the regular exchanges (anti-entropy). All topics with the same interval share a <i>round</i>: once in that
 * interval, this node sends one exchange about them to the next peer.
 *
 * <p>The exchange has a request for each topic, or one hash over several topics, the <i>summary</i>. If the peer's
 * summary differs, a second exchange has a request for each topic that may differ. The built-in topic of modes belongs
 * to every round. {@link HolderVisits} adds exchanges for the topics that the peer lacks, or in whose
 * topology it is no neighbour.
 */
public final class Rounds {

    /** Average number of exchanges with full peers after which a topic is compared with a random member. */
    private static final int FULL_PEERS_PER_DETOUR = 8;

    private final CoreContext context;
    private final Topics topics;
    private final PeerSelection selection;
    private final PeerSyncs syncs;
    private final PushTargets pushTargets;
    private final HolderReports holders;
    private final HolderVisits visits;
    private final TopicsByInterval byInterval = new TopicsByInterval();
    private final Set<OpenTopic> withTopology = new LinkedHashSet<>();

    /** The intervals whose timer is running. */
    private final Set<Long> runningIntervals = new TreeSet<>();

    /** The requests of the exchange that is being built. Reused, so that an idle round allocates little. */
    private final SmallList<DigestRequest> requests = new SmallList<>();

    /** The bytes that are left for Bloom filters in the exchange that is being built. */
    private int filterBytesLeft = VersionFilter.MAX_BYTES;

    public Rounds(
            CoreContext context,
            Topics topics,
            PeerSelection selection,
            PeerSyncs syncs,
            PushTargets pushTargets,
            HolderReports holders) {
        this.holders = holders;
        this.visits = new HolderVisits(context, syncs::isAnswering);
        this.context = context;
        this.topics = topics;
        this.selection = selection;
        this.syncs = syncs;
        this.pushTargets = pushTargets;
    }

    /** Adds a topic to the rounds of its current interval, and starts those if it is their first topic. */
    public void schedule(OpenTopic topic) {
        byInterval.put(topic);
        if (topic.hasTopology()) {
            withTopology.add(topic);
        }
        long intervalMillis = topic.mode().intervalMillis();
        long delayMillis = context.untilFirstRound(intervalMillis);
        if (runningIntervals.add(intervalMillis)) {
            context.arm(Timer.round(intervalMillis), delayMillis);
        }
    }

    public void onTopicClosed(OpenTopic topic) {
        byInterval.remove(topic);
        withTopology.remove(topic);
        visits.forget(topic);
    }

    /** Starts a round. It is skipped if there is no peer, or {@link PeerSync#addRound} refuses it. */
    public void onTimer(long intervalMillis) {
        if (byInterval.of(intervalMillis).isEmpty()) {
            runningIntervals.remove(intervalMillis);
            return;
        }
        context.arm(Timer.round(intervalMillis), context.untilNextRound(intervalMillis));
        NodeId peer = selection.next();
        boolean isAdded = peer != null && syncs.with(peer).addRound(intervalMillis);
        if (!isAdded) {
            context.count(Counter.ROUNDS_SKIPPED, 1);
        }
        if (!holders.partialTopics().isEmpty() || !withTopology.isEmpty()) {
            visitHolders(intervalMillis, peer);
        }
    }

    /**
     * Handles a peer that has refused entries of a topic. In a large cluster or a topology, such neighbours could stand
     * between this node and all that hold a write, so it sometimes compares the topic with another member.
     */
    void onPeerFull(OpenTopic topic) {
        List<NodeId> members = topic.recipients().all();
        if ((selection.isLarge() || topic.hasTopology())
                && !topic.replica().hasRefusedWrites()
                && !members.isEmpty()
                && context.random().nextInt(FULL_PEERS_PER_DETOUR) == 0) {
            syncs.compareSoon(members.get(context.random().nextInt(members.size())), topic);
        }
    }

    private void visitHolders(long intervalMillis, @Nullable NodeId regularPeer) {
        List<OpenTopic> visitors = Stream.concat(holders.partialTopics().stream(), withTopology.stream())
                .distinct()
                .filter(topic -> topic.mode().intervalMillis() == intervalMillis && !topic.isBuiltIn())
                .toList();
        SetMultimap<NodeId, OpenTopic> plan = visits.plan(visitors, regularPeer);
        for (NodeId holder : plan.keys()) {
            syncs.with(holder).waiting().visit(plan.get(holder));
        }
    }

    /** Sends the rounds and the probe that waited for a connection, as one exchange, or else its next request. */
    public void onConnected(PeerLink link) {
        PeerSync sync = PeerSync.of(link);
        if (sync.phase() == PeerSync.Phase.CONNECTING) { // and not a connection that replaces another one
            sendWaiting(sync);
        }
        sync.sendNextRequest();
    }

    private void sendWaiting(PeerSync sync) {
        List<Long> intervals = List.copyOf(sync.waitingRounds());
        boolean isProbeWaiting = sync.isProbeWaiting();
        sync.onConnected();
        if (intervals.size() == 1) {
            sync.addRound(intervals.getFirst());
        } else if (isProbeWaiting || !intervals.isEmpty()) {
            includeBuiltIn(sync);
            for (long intervalMillis : intervals) {
                byInterval.of(intervalMillis).all().forEach(topic -> include(sync, topic));
            }
            sync.send(takeRequests(), Summary.NONE);
        }
    }

    /** Sends the round of an interval to a peer that is idle. */
    public void send(PeerSync sync, long intervalMillis) {
        TopicsByInterval.Group group = byInterval.of(intervalMillis);
        if (isSummaryUseful(group)) {
            includeIfOpenAtPeer(sync, group.unsummarized());
            includeIfOpenAtPeer(sync, group.withAgreement());
            sync.send(takeRequests(), summary(intervalMillis, holders.lackedBy(sync.peer())));
        } else {
            includeBuiltIn(sync);
            includeIfOpenAtPeer(sync, group.all());
            sync.send(takeRequests(), Summary.NONE);
        }
    }

    /**
     * Returns a request for each summarized topic that may differ, if the answer belongs to a summary that differed.
     *
     * @param intervalMillis the interval of the summarized topics; 0 if the exchange had no summary
     */
    List<DigestRequest> onAnswer(
            PeerSync sync, List<DigestRequest> answered, long intervalMillis, Message.Answer answer) {
        holders.onAnswer(sync.peer(), answered, answer);
        visits.onAnswer(sync.peer(), answered, answer);
        if (intervalMillis == 0 || !answer.differs()) {
            return List.of();
        }
        includeBuiltIn(sync);
        byInterval
                .of(intervalMillis)
                .differingFrom(answer.parts(), holders.lackedBy(sync.peer()))
                .forEach(topic -> include(sync, topic));
        return takeRequests();
    }

    // Summaries

    /**
     * A summary must replace several requests. It cannot carry the holders that subscribers of agreement need, so their
     * topics get a request as well. An observer asks about each topic, also a closed one, since no member tells it that
     * it has opened one.
     */
    private boolean isSummaryUseful(TopicsByInterval.Group group) {
        int count = group.summarizedCount() - group.withAgreement().size() + (hasModeSwitches() ? 1 : 0);
        return count > 1 && !context.isObserver();
    }

    /** Returns whether the summary of an interval includes a topic, if the peer has that open. */
    boolean isSummarized(OpenTopic topic, long intervalMillis) {
        return topic.isBuiltIn()
                || (topic.mode().intervalMillis() == intervalMillis && DigestForms.canBeSummarized(topic));
    }

    /** The built-in topic is left out of requests until it has been written to. */
    private boolean hasModeSwitches() {
        return !topics.get(OpenTopic.MODES).replica().fingerprint().equals(Fingerprint.EMPTY);
    }

    /** Returns the summary of the topics of an interval, without those that a peer has not opened. */
    Summary summary(long intervalMillis, Set<String> closedAtPeer) {
        long builtInHash = topics.get(OpenTopic.MODES).fingerprints().summaryHash();
        return new Summary(
                intervalMillis, builtInHash + byInterval.of(intervalMillis).hash(closedAtPeer));
    }

    /** Returns a hash for each part of the summarized topics if there are many of them, and else an empty list. */
    List<Long> summaryParts(long intervalMillis, Set<String> closedAtPeer) {
        TopicsByInterval.Group group = byInterval.of(intervalMillis);
        return group.isSplitIntoParts() ? group.partHashes(closedAtPeer) : List.of();
    }

    /** Returns the summarized topics whose agreement has a subscriber on some node. */
    Collection<OpenTopic> topicsWithAgreement(long intervalMillis) {
        return byInterval.of(intervalMillis).withAgreement();
    }

    // The topics of a round

    private void includeBuiltIn(PeerSync sync) {
        if (hasModeSwitches()) {
            include(sync, topics.get(OpenTopic.MODES));
        }
    }

    private void includeIfOpenAtPeer(PeerSync sync, Collection<OpenTopic> candidates) {
        for (OpenTopic topic : candidates) {
            if (topic.recipients().contains(sync.peer()) || context.isObserver()) {
                include(sync, topic);
            }
        }
    }

    /**
     * Includes a topic in the round, if the peer has the right to read it, and the topology does not exclude it. With
     * {@code fullState()} that starts the transfers at once, and a stream replaces the request.
     */
    private void include(PeerSync sync, OpenTopic topic) {
        if (!topic.mayRead(sync.peer()) || isOffTheGraph(sync.peer(), topic)) {
            return;
        }
        boolean transfersWholeState = DigestForms.sendsWholeState(topic) && !context.isObserver();
        if (transfersWholeState) {
            transferWholeState(sync, topic);
        }
        if (!transfersWholeState || !topic.switches().mayPull()) {
            addRequest(sync, topic);
        }
    }

    private void addRequest(PeerSync sync, OpenTopic topic) {
        DigestRequest request = DigestForms.opening(topic, sync::digests, context);
        if (!(request instanceof DigestRequest.Compare) && syncs.sources().isTransferring(topic.name())) {
            request = topic.fingerprints().compareRequestForDigest();
        }
        if (request instanceof DigestRequest.Filter filter) {
            filterBytesLeft -= filter.bits().size();
        }
        requests.add(filterBytesLeft < 0 ? topic.fingerprints().compareRequestForDigest() : request);
    }

    /** A peer is asked until it has said that it holds the topic, since all must draw the graph over the same nodes. */
    private static boolean isOffTheGraph(NodeId peer, OpenTopic topic) {
        return topic.hasTopology()
                && topic.holders().holds(peer)
                && !topic.partners().contains(peer);
    }

    private void transferWholeState(PeerSync sync, OpenTopic topic) {
        if (topic.switches().mayPull() && !sync.streams().hasStateStream(topic.name())) {
            sync.streams().streamState(topic, Digest.EMPTY);
        }
        if (topic.switches().mayPush()) {
            topic.replica().histories().keySet().forEach(origin -> pushTargets.resend(sync.peer(), topic, origin, 0));
        }
    }

    private List<DigestRequest> takeRequests() {
        filterBytesLeft = VersionFilter.MAX_BYTES;
        return requests.drain();
    }
}
