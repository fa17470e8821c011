package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.confirmation.ReceiptRequester;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.PeerSelection;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.Announce.Purpose;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.topic.Holders;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Decides when and to which peers changes are pushed in sync mode, and sends all messages that have no answer.
 *
 * <p>A push takes two steps. First, a change is passed to the topic's {@link Strategy}, which selects peers. For
 * each of them {@link PushTargets} sets a <i>cursor</i>, the timestamp up to which the peer is assumed to hold
 * the history, and marks the connection. Second, at the end of the input, {@link #flush} builds a message from
 * the cursors of each marked connection that can send. A busy connection keeps its cursors until
 * {@link #onLinkReady} marks it again.
 *
 * <p>Invariant: at most one push per connection waits for the socket. So only the newest entry of each key is
 * sent, and a slow peer costs only its cursors.
 *
 * <p>An <i>announcement</i> carries watermarks without entries, so that a peer can request what it lacks. A
 * <i>prune</i> asks a peer to stop pushing a topic, and a <i>graft</i> asks it to resume.
 */
public final class PushScheduler {

    /** Bytes by which each origin raises the size from which entries are offered, since offer and request name it. */
    private static final int OFFER_BYTES = 256;

    /** Number of intervals after which exchanges have spread a write to all members, even in a large cluster. */
    private static final int SPREADING_INTERVALS = 16;

    private final CoreContext context;
    private final Topics topics;
    private final ConnectionPool links;
    private final KnownNodes nodes;
    private final QuorumMembers quorumMembers;
    private final PeerSelection selection;
    private final Outbox outbox;
    private final PushTargets targets;
    private final PullRequests pulls;
    private final Map<String, Strategy> strategies = new HashMap<>();
    private final RequiredPeers requiredPeers = new RequiredPeers();
    private final RequiredPeers requiredInZone = new RequiredPeers();
    private final RequiredPeers sourcesOfReader = new RequiredPeers();
    private final UnusedZones unusedZones;
    private final OutgoingNotices notices;
    private final TrailingAnnouncements trailing;

    private boolean isLeaving;

    public PushScheduler(
            CoreContext context,
            Topics topics,
            ConnectionPool links,
            KnownNodes nodes,
            QuorumMembers quorumMembers,
            PeerSelection selection,
            Outbox outbox,
            PushTargets targets,
            PullRequests pulls,
            ReceiptRequester receipts) {
        this.context = context;
        this.topics = topics;
        this.links = links;
        this.nodes = nodes;
        this.quorumMembers = quorumMembers;
        this.unusedZones = new UnusedZones(context);
        this.selection = selection;
        this.outbox = outbox;
        this.targets = targets;
        this.pulls = pulls;
        this.notices = new OutgoingNotices(context, topics, this::strategyOf, receipts);
        this.trailing = new TrailingAnnouncements(context, this::strategyOf);
    }

    // Strategies

    public Strategy strategyOf(OpenTopic topic) {
        return Objects.requireNonNull(strategies.get(topic.name()), "a topic that is open has a strategy");
    }

    /** Creates the strategy for the current dissemination of a topic, and replaces the previous one. */
    public void selectStrategy(OpenTopic topic) {
        topic.pushDelay().resetMinWait();
        Strategies parts =
                new Strategies(context, topic.recipients(), links, nodes, quorumMembers, topic, targets, pulls);
        Strategy ofMembers = parts.of(topic.mode().dissemination());
        strategies.put(topic.name(), context.isObserver() ? new ObserverMail(parts, ofMembers) : ofMembers);
    }

    /** Returns the distinct lists of peers to which topics need connections, without the built-in topic. */
    public List<List<NodeId>> requiredPeers() {
        return requiredPeers.refresh(topic -> topic.isBuiltIn() ? List.of() : requiredPeersOf(topic));
    }

    /** Returns the distinct lists of members of this node's zone to which topics need connections besides. */
    public List<List<NodeId>> requiredPeersInZone() {
        return requiredInZone.refresh(
                topic -> topic.isBuiltIn() || !topic.mode().pushes()
                        ? List.of()
                        : strategyOf(topic).requiredPeersInZone());
    }

    /** Returns the writers among the {@link #requiredPeers} of each pushed topic that this node may only read. */
    public List<List<NodeId>> sourcesOfReader() {
        return sourcesOfReader.refresh(topic -> topic.mode().pushes()
                        && !topic.readers().isSelfLikelyWriter()
                ? requiredPeers.of(topic).stream().filter(topic::mayWrite).toList()
                : List.of());
    }

    private List<NodeId> requiredPeersOf(OpenTopic topic) {
        Holders holders = topic.holders();
        if (!topic.mode().pushes()) {
            return selection.isLarge() || topic.hasTopology() ? topic.partners() : List.of();
        }
        List<NodeId> required = strategyOf(topic).requiredPeers();
        return holders.areFew() ? required.stream().filter(holders::holds).toList() : required;
    }

    /**
     * Sends what the previous mode has held back, if the new one is faster. A window ends at once. Without pushes it is
     * unknown who lacks a write, so the recent histories are offered, and each peer requests what it lacks.
     */
    public void onModeSwitched(OpenTopic topic, Mode previous, long previousWindowMillis) {
        if (!topic.mode().pushes()) {
            return;
        }
        if (topic.mode().windowMillis(true) < previousWindowMillis || !previous.pushes()) {
            targets.endWindow(topic);
        }
        if (!previous.pushes()) {
            long sinceMillis = context.wallMillis()
                    - SPREADING_INTERVALS * previous.interval().toMillis();
            Set<NodeId> recent = topic.replica()
                    .digest()
                    .where((origin, watermark) -> watermark >> Version.COUNTER_BITS >= sinceMillis)
                    .watermarks()
                    .keySet();
            if (!recent.isEmpty()) {
                strategyOf(topic).offerHeldBack(recent);
            }
        }
    }

    /** Has the connections that a topic needs computed again, after its mode or its recipients have changed. */
    public void invalidateRequiredPeers(OpenTopic topic) {
        requiredPeers.invalidate(topic);
        requiredInZone.invalidate(topic);
        sourcesOfReader.invalidate(topic);
        links.needsChanged();
    }

    public void onMembersChanged() {
        for (OpenTopic topic : topics.all()) {
            strategyOf(topic).onMembersChanged();
            invalidateRequiredPeers(topic);
        }
    }

    /** Handles pushed segments that contained nothing new for this node. */
    public void onDuplicates(PeerLink from, OpenTopic topic, List<Segment> duplicates, boolean hasHopCount) {
        if (topic.mode().pushes() && !duplicates.isEmpty()) {
            strategyOf(topic).onDuplicates(from, duplicates, hasHopCount);
        }
    }

    /**
     * Chooses the peers of a topic again. Those that take the place of a lost recipient may lack the updates that were
     * meant for it, so this node compares the topic with them.
     *
     * @param isLoss whether a member has turned out to lack the topic
     * @param isExpected whether this node has already assumed so. A survey among many members brings such reports one
     *     after the other, and the peers are chosen again only when few members are left to ask
     */
    public void onHoldersChanged(OpenTopic topic, boolean isLoss, boolean isExpected) {
        strategyOf(topic).onMembersChanged();
        if (isLoss && isExpected && topic.holders().unknownCount() > Dissemination.Auto.SMALL) {
            return;
        }
        invalidateRequiredPeers(topic);
        if (isLoss && !topic.isBuiltIn()) {
            for (NodeId peer : requiredPeersOf(topic)) {
                if (!requiredPeers.of(topic).contains(peer)) {
                    pulls.compareSoon(peer, topic);
                }
            }
        }
    }

    /** Announces the histories of a topic that have had no push for a while, in case their last push was lost. */
    public void announceTrailing(OpenTopic topic) {
        trailing.announceDue(topic);
    }

    /** Forgets a topic that was closed. */
    public void onTopicClosed(OpenTopic topic) {
        strategies.remove(topic.name());
        requiredPeers.forget(topic);
        requiredInZone.forget(topic);
        sourcesOfReader.forget(topic);
        trailing.forget(topic);
        targets.onTopicClosed(topic);
    }

    // Zones

    /**
     * Handles a push that this node was asked to pass on within its zone, after it was applied. Declines with a prune
     * if that has not happened.
     *
     * @param duplicates the segments that contained nothing new, and so have not been passed on yet
     * @param isStuck whether this node lacks some of the writes, and will not hold them soon
     */
    public void onRelayRequest(NodeId writer, OpenTopic topic, List<Segment> duplicates, boolean isStuck) {
        if (isStuck || !topic.mode().pushes() || !strategyOf(topic).canRelay()) {
            targets.prune(writer, topic);
        } else {
            strategyOf(topic).relayDuplicates(duplicates);
        }
    }

    public void scheduleZoneCheck() {
        unusedZones.scheduleCheck();
    }

    public void checkZones() {
        unusedZones.onCheck(topics.all().stream()
                .filter(topic -> !topic.isBuiltIn() && topic.mode().pushes())
                .flatMap(topic -> strategyOf(topic).obstacleToZones().stream()
                        .map(reason -> new Effect.ZonesUnused(topic.name(), reason)))
                .findFirst());
    }

    // Changes to push

    /**
     * Schedules the pushes of local writes, if the mode has pushes.
     *
     * @param oldWatermark the watermark of this node's history before the writes
     * @param changes the number of writes
     */
    public void onLocalWrite(OpenTopic topic, long oldWatermark, int changes) {
        if (strategyOf(topic).pushesIn(topic.mode().current())) {
            strategyOf(topic).onLocalWrite(oldWatermark, changes);
            trailing.recordPush(topic, topic.writer(), null);
            pushToObservers(topic, topic.writer(), oldWatermark, changes);
        }
    }

    /**
     * Forwards the writes of all nodes to an observer for two probe intervals, since it has started an exchange. It
     * does that with some member in each interval, so one or two feed it, although no strategy includes it.
     */
    public void feedObserver(PeerLink link) {
        link.pushes()
                .feedUntil(context.nowMillis()
                        + 2 * context.config().detection().interval().toMillis());
    }

    /** Connected observers are pushed the writes of this node, and those that it feeds also the others. */
    private void pushToObservers(OpenTopic topic, NodeId origin, long oldWatermark, int changes) {
        List<NodeId> observers = topic.holders().observers();
        for (int i = 0; i < observers.size(); i++) {
            PeerLink link = links.up(observers.get(i));
            boolean isDue = link != null
                    && (origin.equals(topic.writer()) || link.pushes().isFed(context.nowMillis()));
            if (isDue && !origin.life().equals(observers.get(i))) {
                targets.schedulePush(observers.get(i), topic, origin, oldWatermark, changes);
            }
        }
    }

    /**
     * Handles a received segment after it was applied. Advances the sender's cursor over what the sender holds. In sync
     * mode, lets the strategy forward the segment if it has advanced the watermark.
     *
     * @param oldWatermark the watermark of the origin before the segment
     * @param changes the number of entries that were applied
     */
    public void onSegmentReceived(OpenTopic topic, NodeId origin, long oldWatermark, int changes, RunSource source) {
        long watermark = topic.replica().watermark(origin);
        PeerLink from = source.peer() == null ? null : links.find(source.peer());
        if (from != null) {
            from.pushes().raise(topic.name(), origin, source.peerWatermark(), watermark);
        }
        if (watermark > oldWatermark && topic.mode().pushes()) {
            pushToObservers(topic, origin, oldWatermark, changes);
            Strategy strategy = strategyOf(topic);
            strategy.onSegmentReceived(origin, oldWatermark, changes, source);
            if (strategy.announcesRemoteWrites()) {
                trailing.recordPush(topic, origin, source.peer());
            }
        }
    }

    /**
     * Handles an announcement: advances the peer's cursors over what it holds, and requests or awaits the writes that
     * this node lacks.
     */
    public void onAnnouncement(OpenTopic topic, Message.Announce announce, PeerLink from) {
        Digest held = announce.held();
        held.watermarks()
                .forEach((origin, peerWatermark) -> from.pushes()
                        .raise(
                                topic.name(),
                                origin,
                                peerWatermark,
                                topic.replica().watermark(origin)));
        if (announce.purpose() == Purpose.QUERY) {
            held.watermarks().keySet().stream()
                    .filter(origin -> topic.replica().watermark(origin) > 0)
                    .forEach(origin -> outbox.announce(from, topic.name(), origin, Purpose.OFFER));
        } else if (announce.purpose() == Purpose.REPORT
                && topic.mode().pushes()
                && !topic.holders().observers().contains(from.peer())) {
            strategyOf(topic).onAnnouncement(from, held, announce.hops());
        } else {
            pulls.pullMissing(from.peer(), topic, held);
        }
    }

    /** Sends a message to a peer ahead of all pushes. */
    public void sendUrgent(NodeId peer, Message.Notice urgent) {
        outbox.send(peer, urgent);
    }

    /**
     * Pushes what an exchange has shown that a peer lacks, by moving its cursors back. A peer that reports the same
     * watermark repeatedly seems to refuse the entries, so they are sent only at the 1st, 2nd, 4th, 8th... report.
     *
     * <p>Bulk is only offered, since the peer alone knows whether it is receiving the entries from another node.
     *
     * @param lacking the peer's watermarks of the origins in which it is behind
     */
    public void sendLacking(PeerLink link, OpenTopic topic, Digest lacking) {
        PushQueue queue = link.pushes();
        queue.sendCursors(topic.name()); // creates an empty set of cursors if the topic has none
        boolean isOffered = mayOffer(topic)
                && topic.replica()
                        .deltaBuilder()
                        .hasBytesAfter(
                                lacking,
                                PushQueue.BULK_BYTES
                                        + OFFER_BYTES * lacking.watermarks().size());
        lacking.watermarks().forEach((origin, peerWatermark) -> {
            boolean isPeerBehind = topic.replica().watermark(origin) > peerWatermark
                    && context.role().sends(context.self(), origin);
            if (!isPeerBehind) {
                return;
            }
            queue.onBehind(topic.name(), origin, peerWatermark);
            if (queue.isWorthSending(topic.name(), origin)) {
                if ((isOffered && !mustPush(topic, origin)) || topic.readers().mayBeRefusedBy(link.peer(), origin)) {
                    queue.announce(topic.name(), origin, Purpose.OFFER);
                } else if (!queue.isWorkingOff(topic.name(), origin)) {
                    queue.lower(topic.name(), origin, peerWatermark);
                }
            }
        });
        queue.release(topic.name());
        outbox.wake(link);
    }

    /**
     * Pushes what an exchange has shown that a peer lacks.
     *
     * @param skipRecent whether to leave out origins whose last write is so recent that its push may be in flight
     */
    public void sendLacking(PeerLink link, OpenTopic topic, Digest lacking, boolean skipRecent) {
        sendLacking(link, topic, skipRecent ? topic.pushDelay().withoutRecent(lacking) : lacking);
    }

    /** Returns whether peers are offered bulk. An observer pushes it, since it may end before it serves a request. */
    public boolean mayOffer(OpenTopic topic) {
        return topic.switches().fetchesOffers() && !context.isObserver();
    }

    /** A node that leaves pushes the writes that only it may hold, since that is faster than a fetch. */
    private boolean mustPush(OpenTopic topic, NodeId origin) {
        return isLeaving
                && (origin.life().equals(context.self()) || !topic.recipients().contains(origin.life()));
    }

    public void onLeaving() {
        isLeaving = true;
    }

    // Connections

    /** Records that a connection can send again, and marks it if a message may be waiting. */
    public void onLinkReady(PeerLink link) {
        link.pushes().becomeReady();
        if (notices.mayHaveNext(link)) {
            outbox.wake(link);
        } else {
            link.pushes().onSelected(false); // nothing is waiting, so the next turn goes to a push
        }
    }

    public void onLinkRemoved(PeerLink link) {
        outbox.forget(link);
        targets.onLinkRemoved(link);
        // A writer closes the connections that it has opened for its join, and pushes only to connected readers. So
        // a reader that needs this writer has to open the connection again itself.
        boolean isReopening = !context.config().isOpenToAll() && links.find(link.peer()) != null;
        if (isReopening
                && topics.all().stream()
                        .anyMatch(topic -> topic.readers().sources().contains(link.peer()))) {
            links.to(link.peer());
        }
    }

    /** Sends one message on each marked connection that can send. Called at the end of an input. */
    public void flush() {
        notices.clearCachedPush();
        for (PeerLink link : outbox.woken()) {
            if (link.pushes().isReady()) {
                Message.Notice next = notices.next(link);
                if (next != null) {
                    send(link, next);
                }
            }
        }
        outbox.clear();
    }

    private void send(PeerLink link, Message.Notice notice) {
        links.markUsed(link);
        link.pushes().onSent(context.nowMillis(), notice);
        if (notice instanceof Message.Push push) {
            context.count(Counter.PUSHES_SENT, 1);
            context.count(Counter.ENTRIES_PUSHED, push.delta().entryCount());
        } else {
            context.count(Counter.ANNOUNCEMENTS_SENT, 1);
        }
        context.add(new Effect.Send(link.peer(), notice));
    }
}
