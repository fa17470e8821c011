package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.broadcast.OverdueRequests;
import io.fluxgossip.protocol.broadcast.PullRequests;
import io.fluxgossip.protocol.context.Backlog;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.exchange.MissingWrite.Evidence;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.DroppedValues;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/**
 * Creates the {@link PeerSync} of each connection, and passes requests of the other parts of the core to the right
 * ones. These requests do not wait for the next round: gaps, topics that are new on one of two nodes, and probes.
 */
public final class PeerSyncs implements PullRequests {

    /** A version that is further ahead of the clock is not fetched; if it exists, exchanges bring it. */
    private static final long MAX_AWAITED_AHEAD_MILLIS = 2_000;

    private final CoreContext context;
    private final Peers peers;
    private final Topics topics;
    private final ConnectionPool links;
    private final Membership membership;
    private final Sources sources;
    private final SyncParts parts;

    /** The tables of the open topics in which a write has been missing. */
    private final Map<String, MissingWrites> missingWrites = new HashMap<>();

    public PeerSyncs(
            CoreContext context,
            Peers peers,
            Topics topics,
            ConnectionPool links,
            Membership membership,
            RoundTrips roundTrips,
            Sources sources,
            OverdueRequests overdueRequests,
            ObjLongConsumer<PeerSync> rounds) {
        this.sources = sources;
        this.context = context;
        this.peers = peers;
        this.topics = topics;
        this.links = links;
        this.membership = membership;
        this.parts = new SyncParts(
                context,
                topics,
                links,
                membership,
                sources,
                roundTrips,
                new DivergedPeers(),
                name -> missingOf(topics.get(name)),
                overdueRequests,
                rounds);
    }

    public PeerSync create(PeerLink link) {
        return new PeerSync(link, parts);
    }

    /** Returns the conversation with a peer, and opens a connection if there is none. */
    PeerSync with(NodeId peer) {
        return PeerSync.of(links.to(peer));
    }

    // Missing writes

    MissingWrites missingOf(OpenTopic topic) {
        return missingWrites.computeIfAbsent(topic.name(), name -> new MissingWrites(topic, this, parts));
    }

    public void onMissingTimer(OpenTopic topic, long forMillis) {
        missingOf(topic).onTimer(forMillis);
    }

    /** See {@link MissingWrites#onPush}. */
    void onPush(OpenTopic topic, Message.Push push) {
        MissingWrites missing = missingWrites.get(topic.name());
        if (missing != null) {
            push.delta().segments().forEach(segment -> missing.onPush(segment.origin(), push.hops() > 0));
        }
    }

    // Requests of push strategies

    @Override
    public boolean tryRequest(NodeId peer, DigestRequest request) {
        return with(peer).tryRequest(List.of(request));
    }

    @Override
    public void compareSoon(NodeId peer, OpenTopic topic) {
        with(peer).waiting().wantDigest(topic.name());
    }

    @Override
    public void pullMissing(NodeId peer, OpenTopic topic, Digest held) {
        held.watermarks().forEach((origin, watermark) -> {
            if (watermark > topic.replica().knownUpTo(origin)) {
                pullMissing(peer, topic, origin, watermark);
            }
        });
    }

    @Override
    public void pullMissing(NodeId peer, OpenTopic topic, NodeId origin, long upTo) {
        reportIfSource(peer, topic, origin, upTo, Evidence.GAP);
    }

    /** Reports a missing write, unless this node may not request it from this peer. */
    void reportIfSource(NodeId peer, OpenTopic topic, NodeId origin, long upTo, Evidence evidence) {
        if (topic.switches().requestsMissing() && membership.roleOf(peer).sends(peer, origin)) {
            missingOf(topic).report(origin, upTo, peer, evidence, 0);
        }
    }

    @Override
    public void awaitPush(NodeId peer, OpenTopic topic, NodeId origin, long upTo, int hops) {
        missingOf(topic).report(origin, upTo, peer, Evidence.ANNOUNCED, hops);
    }

    @Override
    public Map<NodeId, Integer> announcersOfArrived(OpenTopic topic, NodeId origin) {
        MissingWrites missing = missingWrites.get(topic.name());
        return missing == null ? Map.of() : missing.announcersOfArrived(origin);
    }

    Sources sources() {
        return sources;
    }

    boolean isLineBusy(NodeId peer) {
        PeerLink link = links.up(peer);
        return link != null && (sources.isBusy(PeerSync.of(link)) || link.isPeerReceiving(context.nowMillis()));
    }

    /** Records that a part of a message has arrived, which shows that the peer is up. */
    public void onPart(NodeId peer) {
        membership.onMessageFrom(peer);
        PeerLink link = links.up(peer);
        if (link != null) {
            link.onReceived(context.nowMillis());
            links.markUsed(link);
            sources.inflows().onPart(PeerSync.of(link));
        }
    }

    /** Returns the transfers between this node and its peers that have not caught up since that time. */
    public Set<Backlog> backlogsSince(long millis) {
        Set<Backlog> backlogs = new LinkedHashSet<>();
        links.forEach(link -> PeerSync.of(link).addBacklogs(millis, backlogs));
        return backlogs;
    }

    /**
     * Requests a write that a caller waits for from its origin. The version may come from a client, so it is ignored
     * unless a member can have made it.
     */
    void fetchFromOrigin(OpenTopic topic, Version version) {
        NodeId member = version.origin();
        if (peers.contains(member)
                && mayFetch(member, topic, version)
                && !topic.mode().pushes()) {
            missingOf(topic).report(member, version.timestamp(), member, Evidence.GUESSED, 0);
            with(member).sendNextRequest();
        }
    }

    /**
     * Requests the history of an overdue write from a random peer, which also answers for a retired origin. No peer is
     * known to hold the write, so it gets no row, and the caller repeats this.
     */
    void fetchFromAnyPeer(OpenTopic topic, Version version) {
        List<NodeId> candidates = topic.recipients().all().stream()
                .filter(peer -> links.isConnected(peer) && mayFetch(peer, topic, version))
                .toList();
        NodeId origin = version.origin();
        sources.queryPusher(topic, origin);
        if (!candidates.isEmpty() && sources.transferStateOf(topic, origin) == Sources.TransferState.NONE) {
            NodeId peer = candidates.get(context.random().nextInt(candidates.size()));
            tryRequest(
                    peer,
                    new DigestRequest.Fragment(
                            topic.name(), Digest.of(origin, topic.replica().knownUpTo(origin))));
        }
    }

    private boolean mayFetch(NodeId peer, OpenTopic topic, Version version) {
        return topic.switches().requestsMissing()
                && topic.mayWrite(peer)
                && version.millis() <= context.wallMillis() + MAX_AWAITED_AHEAD_MILLIS;
    }

    boolean isAnswering(NodeId peer) {
        return links.isAnswering(peer);
    }

    boolean isConnected(NodeId peer) {
        return links.isConnected(peer);
    }

    boolean isConnectedOrMember(NodeId peer) {
        return links.isConnected(peer) || peers.contains(peer);
    }

    // Comparisons outside rounds

    /** Compares a topic with all connected peers at once. Missing entries are fetched from one of them at a time. */
    public void compareWithAll(OpenTopic topic) {
        for (PeerLink link : links.up()) {
            if (topic.mayRead(link.peer())) {
                PeerSync.of(link).waiting().compareNow(topic.name());
            }
        }
    }

    /** Requests refused entries again if there is room. The neighbours in a topology may have refused them too. */
    public void checkForRoom(OpenTopic topic) {
        boolean hasRoom = topic.fullTopicPolicy().checkForRefused();
        if (hasRoom && topic.hasTopology()) {
            compareWithAll(topic);
        }
    }

    /** Compares all topics with one peer, as soon as it is connected and idle. */
    public void compareAllTopics(PeerLink link) {
        PeerSync.of(link).waiting().dueTopics().addAll(topics.namesReadableBy(link.peer()));
        PeerSync.of(link).sendNextRequest();
    }

    /** Continues with the peers that had to wait while a topic was fetched from another one. */
    public void resumeFetches() {
        links.up().forEach(link -> PeerSync.of(link).sendNextRequest());
    }

    /** Streams the dropped values of each owner that has returned, from that owner or from another peer. */
    public void restoreOwnedValues(OpenTopic topic) {
        topic.droppedValues().beginAttempt().forEach(request -> {
            List<NodeId> candidates = request instanceof DroppedValues.FromOwner from && peers.contains(from.owner())
                    ? List.of(from.owner())
                    : topic.recipients().all().stream()
                            .filter(links::isConnected)
                            .toList();
            PeerSync sync = candidates.isEmpty()
                    ? null
                    : with(candidates.get(context.random().nextInt(candidates.size())));
            if (sync != null
                    && sync.phase() != PeerSync.Phase.CONNECTING
                    && !sync.streams().hasStateStream(topic.name())) {
                sync.streams().streamState(topic, request.known());
            }
        });
    }

    /** Makes a peer answer, for failure detection. */
    public void probe(NodeId peer) {
        PeerSync.of(peers.contains(peer) ? links.to(peer) : links.expect(peer)).probe();
    }

    // Cleaning up

    /** Lets other peers be the source of the topics that were being fetched over a closed connection. */
    public void onLinkClosed(PeerLink link) {
        topics.names().forEach(topic -> sources.release(topic, PeerSync.of(link)));
    }

    /** Ends the sketches and the fetch of a closed topic, so that no exchange waits for them. */
    public void onTopicClosed(String topic) {
        parts.divergedPeers().forget(topic);
        for (PeerLink link : links.up()) {
            PeerSync sync = PeerSync.of(link);
            if (sync.streams().sketch(topic) != null) {
                sync.streams().endSketch(topic, List.of());
            }
        }
        sources.forget(topic);
        missingWrites.remove(topic);
    }

    /** Drops what is remembered of nodes that are not members any more. */
    public void forgetDeparted() {
        parts.divergedPeers().retain(peers::contains);
        parts.roundTrips().retain(peers::contains);
    }
}
