package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.SmallList;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.link.PeerLink.Phase;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.PeerSelection;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.topic.Topics;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the connections of a node. Those to peers that strategies need are kept. Others are opened when there is
 * something to send, and closed when they are idle or another peer needs the place. The number of both kinds is
 * limited. Connections that peers have opened are closed by them.
 */
public final class ConnectionPool implements PeerSelection.Connected {

    /** How long a peer that was lost or not reached is left alone, on average. */
    private static final long RECONNECT_MILLIS = 1_000;

    /** How long a peer that is to open a connection is waited for, on average. */
    private static final long EXPECT_MILLIS = 200;

    private final CoreContext context;
    private final Peers peers;
    private final KnownNodes nodes;
    private final Topics topics;
    private final NeededPeers needed;
    private final InitialSync initialSync;

    private final Map<NodeId, PeerLink> links = new LinkedHashMap<>();

    private final LinkPhases phases = new LinkPhases();

    /** Not reached a moment ago. One of them may be expected again meanwhile, and is dialled for both. */
    private final Set<PeerLink> unreached = new LinkedHashSet<>();

    /** Peers to which a connection is kept. */
    private Set<NodeId> kept = Set.of();

    /** Opened by this node and not kept; the one used last at the end. */
    private final Set<PeerLink> passing = new LinkedHashSet<>();

    private final DifferingPeers differing = new DifferingPeers();
    private final SmallList<PeerLink> gone = new SmallList<>();

    private boolean reconnectArmed;
    private boolean idleArmed;
    private boolean openArmed;
    private long lastNumber;

    public ConnectionPool(CoreContext context, Peers peers, KnownNodes nodes, Topics topics) {
        this.context = context;
        this.peers = peers;
        this.nodes = nodes;
        this.topics = topics;
        this.needed = new NeededPeers(context);
        this.initialSync = new InitialSync(context, peers);
    }

    /** The connection to this peer, if it is up. */
    public @Nullable PeerLink up(NodeId peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isUp() ? link : null;
    }

    @Override
    public boolean isConnected(NodeId peer) {
        return up(peer) != null;
    }

    /** All that are up, in ascending order of peers. */
    public List<PeerLink> up() {
        return links.values().stream()
                .filter(PeerLink::isUp)
                .sorted(Comparator.comparing(PeerLink::peer))
                .toList();
    }

    /** The link to this peer, up or not; null if there is none. */
    public @Nullable PeerLink find(NodeId peer) {
        return links.get(peer);
    }

    /** A topic was closed: whatever was remembered of it for any peer goes. */
    public void forget(String topic) {
        links.values().forEach(link -> link.forget(topic));
        differing.forget(topic);
        needsChanged();
    }

    /** Whether nobody owes an answer, has a push under way or is still to be sent something. */
    public boolean isQuiet() {
        return links.values().stream().allMatch(PeerLink::isQuiet);
    }

    /** The link to this peer: one that is not up will be opened, and carries then what it is given now. */
    public PeerLink to(NodeId peer) {
        PeerLink known = links.get(peer);
        if (known != null) {
            if (known.phase() == Phase.EXPECTED) {
                openSoon(known);
            }
            return known;
        }
        PeerLink link = create(peer);
        openSoon(link);
        return link;
    }

    /**
     * The link to this peer, opened as soon as there is something to send. Two that learn of each other at the same
     * time open one connection: the first in order does; the other waits for a moment.
     */
    public PeerLink expect(NodeId peer) {
        PeerLink known = links.get(peer);
        if (known != null) {
            return known;
        }
        if (context.self().compareTo(peer) < 0) {
            return to(peer);
        }
        PeerLink link = create(peer);
        phases.enter(link, Phase.EXPECTED);
        if (!openArmed) {
            openArmed = true;
            context.arm(
                    new Timer.OpenExpected(),
                    EXPECT_MILLIS / 2 + context.chance().nextLong(EXPECT_MILLIS));
        }
        return link;
    }

    /** The peers have not opened them, so this node does. */
    public void openExpected() {
        openArmed = false;
        List.copyOf(phases.in(Phase.EXPECTED)).forEach(this::openSoon);
    }

    private void openSoon(PeerLink link) {
        if (isKept(link)) {
            open(link);
        } else {
            phases.enter(link, Phase.WAITING);
            context.due(FollowUp.CONNECTIONS);
        }
    }

    private PeerLink create(NodeId peer) {
        PeerLink link = new PeerLink(peer, ++lastNumber, topics::knownUpTo, differing.take(peer));
        links.put(peer, link);
        return link;
    }

    private void open(PeerLink link) {
        phases.enter(link, Phase.DIALLING);
        link.setOurs(true);
        context.add(new Effect.Connect(link.peer(), nodes.addressOf(link.peer())));
    }

    /** A connection is up. Its opener may close it: two that close at the same time could lose what is under way. */
    public PeerLink opened(NodeId peer, boolean byUs, int largestEntry) {
        PeerLink known = links.get(peer);
        PeerLink link = known == null ? create(peer) : known;
        unreached.remove(link);
        passing.remove(link);
        link.setOurs(byUs);
        link.setLargestEntry(largestEntry);
        if (byUs && !isKept(link)) {
            passing.add(link);
        }
        if (!link.isUp()) {
            context.count(Counter.CONNECTIONS_OPENED, 1);
        }
        phases.enter(link, Phase.UP);
        link.noteOpened(context.nowMillis());
        context.due(FollowUp.CONNECTIONS);
        if (isKept(link)) {
            initialSync.plan(link);
        }
        return link;
    }

    /**
     * A connection is closed, and messages that waited for it are lost.
     *
     * @return whether the peer may lack something that another connection has to bring
     */
    public boolean closed(NodeId peer) {
        PeerLink link = up(peer);
        if (link == null) {
            return false;
        }
        boolean wasUpForLong = context.nowMillis() - link.openedMillis() >= RECONNECT_MILLIS;
        forget(link);
        context.count(Counter.CONNECTIONS_LOST, 1);
        if (kept.contains(peer)) {
            if (wasUpForLong) {
                needsChanged();
            } else {
                armReconnect();
            }
            return false;
        }
        return link.mayHaveLost(context.nowMillis()) && peers.contains(peer);
    }

    /** A peer could not be reached: it is left alone for a while. */
    public void unreachable(NodeId peer) {
        PeerLink link = links.get(peer);
        if (link != null && !link.isUp() && link.phase() != Phase.WAITING) {
            passing.remove(link);
            unreached.add(link);
            if (link.phase() != Phase.EXPECTED) {
                phases.enter(link, Phase.RESTING);
            }
            armReconnect();
        }
    }

    /** Ends the pause after a peer was not reached. */
    void redial(NodeId peer) {
        PeerLink link = to(peer);
        if (link.phase() == Phase.RESTING && unreached.remove(link)) {
            openSoon(link);
        }
    }

    private void armReconnect() {
        if (!reconnectArmed) {
            reconnectArmed = true;
            context.arm(
                    new Timer.Reconnect(),
                    RECONNECT_MILLIS / 2 + context.chance().nextLong(RECONNECT_MILLIS));
        }
    }

    /** Those that are needed are tried again; what was to be sent to others is left to repair. */
    public void reconnect() {
        reconnectArmed = false;
        needsChanged();
        for (PeerLink link : List.copyOf(unreached)) {
            unreached.remove(link);
            if (isKept(link)) {
                open(link);
            } else {
                forget(link);
                initialSync.noteUnreached(link);
            }
        }
    }

    private void forget(PeerLink link) {
        links.remove(link.peer());
        passing.remove(link);
        unreached.remove(link);
        phases.forget(link);
        initialSync.forget(link);
        gone.add(link);
        differing.keep(link);
        context.due(FollowUp.CONNECTIONS);
    }

    /** Something was sent over this connection, or came in. */
    public void used(PeerLink link) {
        if (link.noteUsed(context.nowMillis()) && passing.remove(link)) {
            passing.add(link);
        }
    }

    /** Members, topics or modes have changed, and with them perhaps the peers that are needed. */
    public void needsChanged() {
        context.due(FollowUp.NEEDS);
    }

    /** Keeps connections to the peers that the strategies of topics need. */
    public void keep(List<List<NodeId>> needs) {
        forgetDeparted();
        keep(needed.choose(needs));
        kept.stream().map(this::up).filter(Objects::nonNull).forEach(initialSync::plan);
        context.due(FollowUp.CONNECTIONS);
    }

    /** At the end of an input: opens what is needed. */
    public void settle() {
        initialSync.arm(kept.isEmpty());
        openWaiting();
        if (!passing.isEmpty() && !idleArmed) {
            idleArmed = true;
            context.arm(new Timer.IdleReview(), context.config().idleAfter().toMillis());
        }
    }

    /** Those that are gone since the last time. */
    public List<PeerLink> takeGone() {
        return gone.drain();
    }

    /** Nobody dials who has left the cluster. */
    private void forgetDeparted() {
        differing.forgetAllBut(peers::contains);
        for (PeerLink link : phases.notUp()) {
            if (!peers.contains(link.peer()) && !nodes.knows(link.peer())) {
                forget(link);
            }
        }
    }

    private void keep(Set<NodeId> chosen) {
        kept = chosen;
        passing.removeIf(this::isKept);
        for (PeerLink link : links.values()) {
            boolean waits = link.phase() == Phase.WAITING;
            if (isKept(link) && waits) {
                open(link);
            } else if (!isKept(link) && link.isOurs() && !waits && !unreached.contains(link)) {
                passing.add(link);
            }
        }
        kept.forEach(this::expect);
    }

    private boolean isKept(PeerLink link) {
        return kept.contains(link.peer());
    }

    // Initial sync

    public InitialSync initialSync() {
        return initialSync;
    }

    /** The peer to be asked now for all that it has; null if there is none. */
    public @Nullable PeerLink nextToSync() {
        context.due(FollowUp.CONNECTIONS);
        PeerLink next = initialSync.poll(this::isKept);
        if (next == null && initialSync.isAnybodyToBeAsked(kept.isEmpty())) {
            next = to(peers.get(context.chance().nextInt(peers.size())));
        }
        if (next != null) {
            initialSync.begin(next);
        }
        return next;
    }

    // Room

    @Override
    public boolean hasRoom() {
        return passing.size() < context.config().maxLinks();
    }

    private void openWaiting() {
        Set<PeerLink> waiting = phases.in(Phase.WAITING);
        while (!waiting.isEmpty() && (hasRoom() || closeOne())) {
            PeerLink next = waiting.iterator().next();
            passing.add(next);
            open(next);
        }
        if (!waiting.isEmpty()) {
            context.due(FollowUp.CONNECTIONS);
        }
    }

    /** Closes the one that has not been used for the longest time, of those that owe nothing. */
    private boolean closeOne() {
        for (PeerLink link : passing) {
            if (link.isUp() && link.isQuiet() && link.pushes().feedbackUntilMillis() <= context.nowMillis()) {
                close(link);
                return true;
            }
        }
        return false;
    }

    private void close(PeerLink link) {
        forget(link);
        context.add(new Effect.Disconnect(link.peer()));
    }

    /** Closes what has not been used for a while: for longer than rounds take to come back to each connection. */
    public void closeIdle() {
        idleArmed = false;
        context.due(FollowUp.CONNECTIONS);
        long passMillis =
                2L * links.size() * context.config().detection().interval().toMillis();
        long idleSince =
                context.nowMillis() - Math.max(context.config().idleAfter().toMillis(), passMillis);
        for (PeerLink link : List.copyOf(passing)) {
            if (link.isUp() && link.isQuiet() && link.usedMillis() <= idleSince) {
                close(link);
            }
        }
    }
}
