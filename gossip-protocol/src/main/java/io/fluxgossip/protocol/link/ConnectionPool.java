package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.Alarm;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connections a node opens and closes. There are three kinds:
 *
 * <ul>
 *   <li><i>Kept</i> connections go to the peers that the open topics and failure detection need, at most {@code
 *       maxLinks} of them. They are opened at once, and again if they close. A large cluster with zones keeps
 *       as many again within the zone, so that pushes do not displace the connections that probes visit.
 *   <li><i>Temporary</i> connections are opened when there is a message for another peer, and closed when they are idle
 *       or their place is needed. At most {@code maxLinks} of these are opened. Kept connections that are no longer
 *       needed become temporary and may exceed that number until the next idle check, since closing them at once causes
 *       a storm of connections while a large cluster forms.
 *   <li>Other connections were opened by peers, and are left for them to close. If both ends could close a connection,
 *       messages on their way would be lost.
 * </ul>
 *
 * <p>A {@link PeerLink} exists as soon as a connection is wanted, and collects the messages for it.
 */
public final class ConnectionPool implements PeerSelection.Connections {

    /** Mean pause before a peer is dialled again that was not reached, or whose connection closed at once. */
    private static final long RECONNECT_MILLIS = 1_000;

    /** Mean time that this node waits for a peer that is expected to open the connection. */
    private static final long EXPECT_MILLIS = 200;

    /**
     * Time that this node waits for a new one: as long as a dial may take. On a throttled or distant node it does take
     * that long, and a second dial from this side would double the work. The wait goes on while the new node
     * {@linkplain NewNodes#mayBeThrottled may be throttled}.
     */
    private static final long EXPECT_NEW_NODE_MILLIS = 10_000;

    private final CoreContext context;
    private final Peers peers;
    private final KnownNodes nodes;
    private final Function<PeerLink, Conversation> conversations;
    private final InitialSync initialSync;
    private final NewNodes newNodes;

    private final Map<NodeId, PeerLink> links = new LinkedHashMap<>();
    private final LinkPhases phases = new LinkPhases();
    private Set<NodeId> kept = Set.of();

    /** The peers whose connections are kept only for pushes: within this node's zone, or to it as a reader. */
    private Set<NodeId> keptForPushes = Set.of();

    /** The temporary connections, the least recently used first. */
    private final Set<PeerLink> temporary = new LinkedHashSet<>();

    /** Links whose last attempt failed. They wait for the reconnect timer. */
    private final Set<PeerLink> unreached = new LinkedHashSet<>();

    /** Links that were removed, until {@link #takeRemoved} passes them to the other parts of the core. */
    private final SmallList<PeerLink> removed = new SmallList<>();

    private final Alarm reconnectAlarm;
    private final Alarm idleAlarm;
    private final Alarm expectedAlarm;
    private long lastNumber;
    private int revision;

    /** @param conversations creates the conversation of each new link */
    public ConnectionPool(
            CoreContext context, Peers peers, KnownNodes nodes, Function<PeerLink, Conversation> conversations) {
        this.context = context;
        this.peers = peers;
        this.nodes = nodes;
        this.conversations = conversations;
        this.initialSync = new InitialSync(context, peers.withoutObservers());
        this.newNodes = new NewNodes(context);
        this.reconnectAlarm = new Alarm(context, Timer.of(Timer.Kind.RECONNECT));
        this.idleAlarm = new Alarm(context, Timer.of(Timer.Kind.IDLE_CHECK));
        this.expectedAlarm = new Alarm(context, Timer.of(Timer.Kind.OPEN_EXPECTED));
    }

    // Finding links

    /** Returns the link to a peer if its connection is open, and otherwise null. */
    public @Nullable PeerLink up(NodeId peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isUp() ? link : null;
    }

    /** Returns all links whose connections are open, in ascending order of peers. */
    public List<PeerLink> up() {
        return links.values().stream()
                .filter(PeerLink::isUp)
                .sorted(Comparator.comparing(PeerLink::peer))
                .toList();
    }

    @Override
    public boolean isConnected(NodeId peer) {
        return up(peer) != null;
    }

    /** Returns whether a peer is connected, and has not fallen silent on that connection. */
    public boolean isAnswering(NodeId peer) {
        PeerLink link = up(peer);
        return link != null && !link.isSilent();
    }

    /** Returns the link to a peer in any phase; null if there is none. */
    public @Nullable PeerLink find(NodeId peer) {
        return links.get(peer);
    }

    /** Visits the links in all phases. */
    public void forEach(Consumer<PeerLink> action) {
        links.values().forEach(action);
    }

    /** Returns a number that increases whenever a connection opens or closes. */
    public int revision() {
        return revision;
    }

    @Override
    public boolean isKept(NodeId peer) {
        return kept.contains(peer);
    }

    /** Returns whether this node alone may keep connections to so many peers. */
    public boolean canKeep(int peerCount) {
        return peerCount <= context.config().maxLinks();
    }

    // Opening

    /** Returns the link to a peer for which there is a message, and opens its connection as soon as there is room. */
    public PeerLink to(NodeId peer) {
        PeerLink link = links.get(peer);
        if (link == null) {
            link = create(peer);
        }
        if (link.phase() == Phase.NEW || link.phase() == Phase.EXPECTED) {
            openWhenRoom(link);
        }
        return link;
    }

    /**
     * Returns the link to a peer that probably wants a connection to this node, too. So that only one is opened, one
     * of the two dials at once, and the other one after a short wait.
     */
    public PeerLink expect(NodeId peer) {
        PeerLink known = links.get(peer);
        if (known != null) {
            return known;
        }
        if (dialsFirst(peer)) {
            return to(peer);
        }
        PeerLink link = create(peer);
        phases.enter(link, Phase.EXPECTED);
        if (isAboutToDial(peer)) {
            link.expectFirstDial(context.nowMillis());
        }
        expectedAlarm.armWithJitter(EXPECT_MILLIS);
        return link;
    }

    /** A new node dials each member that it has not met, if it may keep so many connections. */
    private boolean isAboutToDial(NodeId peer) {
        return newNodes.isNew(peer)
                && peer.generation() > context.self().generation()
                && nodes.isPending(peer)
                && canKeep(peers.size());
    }

    /**
     * For a first meeting a new node dials, since it knows the members before they know it. Otherwise the lower name
     * does, which spreads the dials after a partition over both sides.
     */
    private boolean dialsFirst(NodeId peer) {
        NodeId self = context.self();
        boolean isOneNew = newNodes.isNew(self) || newNodes.isNew(peer);
        if (isOneNew && nodes.isPending(peer) && self.generation() != peer.generation()) {
            return self.generation() > peer.generation();
        }
        return self.compareTo(peer) < 0;
    }

    /** Dials a peer that has no link, if no other connection has to be closed for it. Returns whether it does. */
    public boolean dialIfRoom(NodeId peer) {
        boolean dials = hasRoom() && !links.containsKey(peer);
        if (dials) {
            PeerLink link = create(peer);
            temporary.add(link);
            dial(link);
        }
        return dials;
    }

    /** Opens the connections that peers were expected to open and have not. */
    public void openExpected() {
        expectedAlarm.onFired();
        for (PeerLink link : List.copyOf(phases.in(Phase.EXPECTED))) {
            if (isStillExpected(link)) {
                expectedAlarm.armWithJitter(EXPECT_MILLIS);
            } else {
                openWhenRoom(link);
            }
        }
    }

    private boolean isStillExpected(PeerLink link) {
        OptionalLong since = link.firstDialExpectedMillis();
        return since.isPresent()
                && (context.nowMillis() - since.getAsLong() < EXPECT_NEW_NODE_MILLIS
                        || newNodes.mayBeThrottled(link.peer()));
    }

    private PeerLink create(NodeId peer) {
        PeerLink link = new PeerLink(peer, ++lastNumber, conversations);
        links.put(peer, link);
        return link;
    }

    private void openWhenRoom(PeerLink link) {
        if (isKept(link)) {
            dial(link);
        } else {
            phases.enter(link, Phase.WAITING);
            context.defer(FollowUp.CONNECTIONS);
        }
    }

    private void dial(PeerLink link) {
        phases.enter(link, Phase.DIALLING);
        link.setOutgoing(true);
        context.add(new Effect.Connect(link.peer(), nodes.addressOf(link.peer())));
    }

    /** Records the time that a connection has taken to open. Call this before the peer's hello makes it a member. */
    public void onHandshakeEnded(NodeId peer, Duration took) {
        if (!nodes.hasMet(peer)) {
            newNodes.onMet(peer, took.toMillis());
        }
    }

    /** See {@link NewNodes#mayBeThrottled}. */
    public boolean mayBeThrottled(NodeId peer) {
        return newNodes.mayBeThrottled(peer);
    }

    /** Records that a connection is open. It may replace an earlier one to the same peer, whose link it then keeps. */
    public PeerLink onOpened(NodeId peer, boolean isOutgoing, int largestEntry) {
        PeerLink known = links.get(peer);
        PeerLink link = known == null ? create(peer) : known;
        unreached.remove(link);
        temporary.remove(link);
        link.setOutgoing(isOutgoing);
        link.setLargestEntry(largestEntry);
        if (isOutgoing && !isKept(link)) {
            temporary.add(link);
        }
        if (!link.isUp()) {
            context.count(Counter.CONNECTIONS_OPENED, 1);
        }
        phases.enter(link, Phase.UP);
        revision++;
        link.onOpened(context.nowMillis());
        context.defer(FollowUp.CONNECTIONS);
        if (isKept(link)) {
            initialSync.schedule(link);
        }
        return link;
    }

    // Failures

    /**
     * Removes the link of a connection that the peer or the network has closed. A kept connection is opened again, and
     * its initial sync repairs what was lost.
     *
     * @return whether the caller has to repair lost messages: the peer is a member, but its connection is not kept
     */
    public boolean onClosed(NodeId peer) {
        PeerLink link = up(peer);
        if (link == null) {
            return false;
        }
        boolean wasUpForLong = context.nowMillis() - link.openedMillis() >= RECONNECT_MILLIS;
        remove(link);
        context.count(Counter.CONNECTIONS_LOST, 1);
        if (!isKept(link)) {
            return link.mayHaveLostMessages(context.nowMillis()) && peers.contains(peer);
        }
        if (wasUpForLong) {
            needsChanged();
        } else {
            reconnectAlarm.armWithJitter(RECONNECT_MILLIS);
        }
        return false;
    }

    /** Records that a peer could not be dialled. The next attempt waits for the reconnect timer. */
    public void onUnreachable(NodeId peer) {
        PeerLink link = links.get(peer);
        if (link != null && !link.isUp() && link.phase() != Phase.WAITING) {
            temporary.remove(link);
            unreached.add(link);
            if (link.phase() != Phase.EXPECTED) {
                phases.enter(link, Phase.RESTING);
            }
            reconnectAlarm.armWithJitter(RECONNECT_MILLIS);
        }
    }

    /** Dials a peer without waiting for the reconnect timer. */
    void redial(NodeId peer) {
        PeerLink link = to(peer);
        if (link.phase() == Phase.RESTING && unreached.remove(link)) {
            openWhenRoom(link);
        }
    }

    /**
     * Dials a peer again whose connection has been silent since a request: a firewall may have forgotten it, or TCP may
     * wait long for its next retransmission. The old connection stays in use until the new one is open.
     */
    public void renewIfSilent(NodeId peer, long sinceMillis) {
        PeerLink link = up(peer);
        if (link == null) {
            return;
        }
        link.onUnanswered(sinceMillis);
        if (link.tryRenew(context.nowMillis())) {
            context.add(new Effect.Renew(peer, nodes.addressOf(peer)));
        }
    }

    /**
     * Records that an exchange has had no answer, and {@linkplain #renewIfSilent renews} the connection. A peer that
     * {@linkplain NewNodes#mayBeThrottled may be throttled} is not dialled, since a handshake would add to its load.
     */
    public void onUnanswered(PeerLink link, long sentMillis) {
        if (newNodes.mayBeThrottled(link.peer())) {
            link.onUnanswered(sentMillis);
        } else {
            renewIfSilent(link.peer(), sentMillis);
        }
    }

    /** Closes the connection to a member that has failed, so that the next attempt to reach it dials. */
    public void onFailed(NodeId member) {
        Optional.ofNullable(up(member)).ifPresent(this::close);
    }

    /** Dials the unreached peers again whose connections are kept. Messages for the others are left to exchanges. */
    public void reconnect() {
        reconnectAlarm.onFired();
        needsChanged();
        for (PeerLink link : List.copyOf(unreached)) {
            unreached.remove(link);
            if (isKept(link)) {
                dial(link);
            } else {
                remove(link);
                initialSync.onUnreached(link);
            }
        }
    }

    private void remove(PeerLink link) {
        links.remove(link.peer());
        revision += link.isUp() ? 1 : 0;
        temporary.remove(link);
        unreached.remove(link);
        phases.remove(link);
        initialSync.remove(link);
        removed.add(link);
        link.pushes().close();
        link.conversation().close();
        context.defer(FollowUp.CONNECTIONS);
    }

    /** Returns the links that were removed since the last call. */
    public List<PeerLink> takeRemoved() {
        return removed.drain();
    }

    /** Drops the pushes and requests of all links for a topic that was closed. */
    public void forget(String topic) {
        links.values().forEach(link -> link.forget(topic));
        needsChanged();
    }

    // Kept connections

    /** Has {@link #keep} called at the end of the input, because members, topics or modes have changed. */
    public void needsChanged() {
        context.defer(FollowUp.NEEDS);
    }

    /**
     * Chooses the kept connections again, and opens those that are missing.
     *
     * @param essential the few peers that keep the cluster connected, whatever the topics need
     * @param needs for each push strategy and for the rounds, the peers that they need
     * @param needsInZone for each push strategy, the members of this node's zone that it needs besides
     * @param sources for each topic that this node may only read, the writers that push to it while it is connected.
     *     One of them is kept whatever the limit is
     */
    public void keep(
            List<NodeId> essential,
            List<List<NodeId>> needs,
            List<List<NodeId>> needsInZone,
            List<List<NodeId>> sources) {
        for (PeerLink link : phases.notUp()) {
            boolean hasDeparted = !peers.contains(link.peer()) && !nodes.contains(link.peer());
            if (hasDeparted) {
                remove(link);
            }
        }
        kept = chooseKept(essential, needs);
        keptForPushes = chooseKept(List.of(), needsInZone);
        for (List<NodeId> writers : sources) {
            if (!writers.isEmpty() && writers.stream().noneMatch(this::isKeptForAnyUse)) {
                keptForPushes.add(writers.get(Math.floorMod(Hashing.hash(context.self()), writers.size())));
            }
        }
        temporary.removeIf(this::isKept);
        for (PeerLink link : links.values()) {
            boolean isWaiting = link.phase() == Phase.WAITING;
            boolean occupiesPlace = link.isOutgoing() && !isWaiting && !unreached.contains(link);
            if (isKept(link) && isWaiting) {
                dial(link);
            } else if (!isKept(link) && occupiesPlace) {
                temporary.add(link);
            }
        }
        for (Set<NodeId> wanted : List.of(kept, keptForPushes)) {
            wanted.forEach(this::expect);
            wanted.stream().map(this::up).filter(Objects::nonNull).forEach(initialSync::schedule);
        }
        context.defer(FollowUp.CONNECTIONS);
    }

    /**
     * Chooses up to {@code maxLinks} peers. Strategies that need few peers come first, and among their peers those that
     * follow this node in the order of ids, so that different nodes choose different peers. The others get a
     * temporary connection for each push or visit.
     */
    private Set<NodeId> chooseKept(List<NodeId> essential, List<List<NodeId>> needs) {
        Set<NodeId> chosen = new LinkedHashSet<>(essential);
        List<List<NodeId>> fewestFirst = new ArrayList<>(needs);
        fewestFirst.sort(Comparator.comparingInt(List::size));
        for (List<NodeId> needed : fewestFirst) {
            NavigableSet<NodeId> sorted = new TreeSet<>(needed);
            List<NodeId> nextFirst = new ArrayList<>(sorted.tailSet(context.self()));
            nextFirst.addAll(sorted.headSet(context.self()));
            for (NodeId peer : nextFirst) {
                if (chosen.size() >= context.config().maxLinks()) {
                    return chosen;
                }
                chosen.add(peer);
            }
        }
        return chosen;
    }

    private boolean isKept(PeerLink link) {
        return isKeptForAnyUse(link.peer());
    }

    private boolean isKeptForAnyUse(NodeId peer) {
        return kept.contains(peer) || keptForPushes.contains(peer);
    }

    // Initial sync

    public InitialSync initialSync() {
        return initialSync;
    }

    /** Handles the timer of the initial sync. Returns the link over which all topics are compared next, or null. */
    public @Nullable PeerLink nextToSync() {
        context.defer(FollowUp.CONNECTIONS);
        PeerLink next = initialSync.poll(this::isKept);
        Peers members = peers.withoutObservers();
        if (next == null && initialSync.needsRandomPeer(kept.isEmpty())) {
            next = to(members.get(context.random().nextInt(members.size())));
        }
        if (next != null) {
            initialSync.begin(next);
        }
        return next;
    }

    // Temporary connections

    /** Records that a message was sent or received, which protects a temporary connection from being closed. */
    public void markUsed(PeerLink link) {
        if (link.onUsed(context.nowMillis()) && temporary.remove(link)) {
            temporary.add(link);
        }
    }

    @Override
    public boolean hasRoom() {
        return temporary.size() < context.config().maxLinks();
    }

    /** Returns whether connections wait for room, so that a further one would delay those after it. */
    public boolean isCongested() {
        return !phases.in(Phase.WAITING).isEmpty();
    }

    /** At the end of an input: opens waiting connections as far as there is room, and starts the timers. */
    public void settle() {
        initialSync.armIfNeeded(kept.isEmpty());
        Set<PeerLink> waiting = phases.in(Phase.WAITING);
        while (!waiting.isEmpty() && (hasRoom() || closeLeastRecentlyUsed())) {
            PeerLink next = waiting.iterator().next();
            temporary.add(next);
            dial(next);
        }
        if (!waiting.isEmpty()) {
            context.defer(FollowUp.CONNECTIONS);
        }
        if (!temporary.isEmpty()) {
            idleAlarm.arm(context.config().idleAfter().toMillis());
        }
    }

    /** Closes a temporary connection on which nothing is pending; returns false if there is none. */
    private boolean closeLeastRecentlyUsed() {
        for (PeerLink link : temporary) {
            if (link.isUp() && link.isQuiet() && !link.pushes().awaitsReply(context.nowMillis())) {
                close(link);
                return true;
            }
        }
        return false;
    }

    /**
     * Closes temporary connections that were not used for {@code idleAfter}, and those that exceed {@code maxLinks}.
     *
     * @param areProbed whether probes visit all connections in turn; each then stays open for two such passes
     */
    public void closeIdle(boolean areProbed) {
        idleAlarm.onFired();
        context.defer(FollowUp.CONNECTIONS);
        long twoPassesMillis = areProbed
                ? 2L * links.size() * context.config().detection().interval().toMillis()
                : 0;
        long idleSince =
                context.nowMillis() - Math.max(context.config().idleAfter().toMillis(), twoPassesMillis);
        for (PeerLink link : List.copyOf(temporary)) {
            if (link.isUp() && link.isQuiet() && link.usedMillis() <= idleSince) {
                close(link);
            }
        }
        boolean mayClose = true;
        while (mayClose && temporary.size() > context.config().maxLinks()) {
            mayClose = closeLeastRecentlyUsed();
        }
    }

    private void close(PeerLink link) {
        remove(link);
        context.add(new Effect.Disconnect(link.peer()));
    }
}
