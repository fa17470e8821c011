package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Dissemination.Tree;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Topology;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.HashRings;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.topic.Neighbours;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The strategy that pushes along a spanning tree: Plumtree (Leitao, Pereira and Rodrigues, <i>Epidemic Broadcast
 * Trees</i>, SRDS 2007). Each neighbour in the overlay topology is either <i>eager</i> and is pushed updates, or
 * <i>lazy</i> and is only sent announcements, which are watermarks without entries. All begin as eager. The
 * neighbour from which the updates of an origin arrive is the <i>parent</i>. Three rules shape the tree:
 *
 * <ul>
 *   <li><i>Prune.</i> If an update arrives a second time over another connection, that connection becomes lazy at
 *       both ends. So the eager connections form a tree.
 *   <li><i>Graft.</i> If an announced update does not arrive in time, it is requested from a peer that announced
 *       it, and that connection becomes eager at both ends. This repairs the tree.
 *   <li><i>Shortcut.</i> Pushes and announcements carry a hop count. A lazy neighbour whose route is at least
 *       {@value #MIN_HOPS_SAVED} hops shorter replaces the parent.
 * </ul>
 *
 * <p>If some members may only read, the writers have an overlay of their own besides, and each reader is a leaf of a
 * few writers: see {@link io.fluxgossip.protocol.topic.Readers}.
 *
 * <p>All origins of a topic share the tree, but only one at a time may prune it ({@link #tryToShapeTree}), and
 * while several write, shortcuts serve only its <i>root</i> ({@link #updateRoot}).
 */
final class PushTree extends Strategy {

    /**
     * Number of hops that a lazy neighbour must save to replace the parent. Each change costs a graft and a prune, and
     * can lose updates that are on their way. So the value is chosen to cut long detours, not to find the best route.
     */
    private static final int MIN_HOPS_SAVED = 4;

    /**
     * Shortest time between two announcements to the lazy neighbours, however many origins write. It delays the repair
     * of a lost push by as much. With many writers, 250 ms would save at most about a quarter of the messages.
     */
    private static final long ANNOUNCEMENT_MILLIS = 100;

    /** Time after a period in which an update may still take the collected origins along, before a timer sends them. */
    private static final long GRACE_MILLIS = 50;

    /**
     * Time without an update of the root, after which another origin replaces it. Each new root reshapes the tree, so
     * the value is chosen well above the pauses of a member that writes every few seconds.
     */
    private static final long ROOT_MILLIS = 60_000;

    private final ConnectionPool links;
    private final KnownNodes nodes;
    private final Tree tree;
    private final Set<NodeId> lazyPeers = new TreeSet<>();

    /** When this node has last pruned each neighbour. */
    private final Map<NodeId, Long> prunedMillis = new HashMap<>();
    /** The route of the newest update of each remote origin; missing if that update did not arrive along the tree. */
    private final Map<NodeId, Route> routes = new HashMap<>();
    /** The cached neighbours in the overlay; null if they must be computed, as after a change of the members. */
    private @Nullable List<NodeId> neighbours;

    /** The members from which the neighbours were last drawn on rings; empty if the overlay itself gave them. */
    private List<NodeId> membersOnRings = List.of();
    /** The origin whose updates currently shape the tree; null before the first update. */
    private @Nullable NodeId shapingOrigin;

    private long lastShapedMillis;

    /** The origin whose routes are shortened while several write; null before the first update. */
    private @Nullable NodeId root;

    private long rootSinceMillis;
    private long rootUpdateMillis;

    /** The end of the period in which no further announcement is sent. */
    private long periodEndMillis;

    /** The origins that this node has offered once since the members changed, to find out whether it is a reader. */
    private final Set<NodeId> offered = new SparseSet<>();

    /** The origins that have had updates in that period, and are announced after it. */
    private final Set<NodeId> collected = new SparseSet<>();

    /** The parent from which an update arrived, the number of connections over which it has travelled, and when. */
    private record Route(NodeId from, int hops, long arrivalMillis) {}

    PushTree(Strategies parts, Tree tree) {
        super(parts);
        this.links = parts.links();
        this.nodes = parts.nodes();
        this.tree = tree;
        topic.pushDelay().setMinWait(tree.graftAfter().toMillis());
    }

    @Override
    void onLocalWrite(long oldWatermark, int changes) {
        updateRoot(topic.writer());
        tryToShapeTree(topic.writer());
        pushOrAnnounce(topic.writer(), oldWatermark, changes, RunSource.LOCAL);
    }

    @Override
    void onSegmentReceived(NodeId origin, long oldWatermark, int changes, RunSource source) {
        pushOrAnnounce(origin, oldWatermark, changes, source);
        NodeId from = source.peer();
        if (from != null && source.hops() > 0 && !isJustPruned(from)) {
            updateRoot(origin);
            if (tryToShapeTree(origin)) {
                lazyPeers.remove(from);
            }
            Route route = new Route(from, source.hops(), context.nowMillis());
            routes.put(origin, route);
            // A shortcut would lead through the peer that had announced the update with the fewest hops.
            pulls.announcersOfArrived(topic, origin).entrySet().stream()
                    .min(Map.Entry.comparingByValue())
                    .ifPresent(nearest -> switchParentIfShorter(nearest.getKey(), nearest.getValue(), origin, route));
        } else if (from != null) {
            routes.remove(origin);
        }
    }

    private void pushOrAnnounce(NodeId origin, long oldWatermark, int changes, RunSource source) {
        if (onlyOffers()) {
            if (offered.add(origin)) {
                neighboursAndLeaves()
                        .forEach(peer -> targets.offer(peer, topic, origin, source.cursorFor(peer, oldWatermark)));
            }
            return;
        }
        List<NodeId> receivers = neighboursAndLeaves();
        long watermark = topic.replica().watermark(origin);
        boolean isAnnouncedNow = !lazyPeers.isEmpty() && announceOrCollect(origin);
        // Until the tree is pruned, a node receives each update from all its neighbours.
        boolean isTooLargeToRisk = lazyPeers.isEmpty() && changes == 1 && exceedsOnePush(origin, watermark);
        for (NodeId peer : receivers) {
            long cursor = source.cursorFor(peer, oldWatermark);
            if (lazyPeers.contains(peer)) {
                if (isAnnouncedNow && cursor < watermark) {
                    targets.announce(peer, topic, origin);
                }
            } else if (source.isCatchUp() || isTooLargeToRisk) {
                targets.offer(peer, topic, origin, cursor);
            } else {
                targets.schedulePush(peer, topic, origin, cursor, changes);
            }
        }
    }

    private boolean exceedsOnePush(NodeId origin, long timestamp) {
        int pushBytes = context.config().deltaBytes();
        Entry entry = topic.config().limits().maxEntryBytes() > pushBytes
                        && topic.switches().requestsMissing()
                ? topic.replica().find(new Version(timestamp, origin))
                : null;
        return entry != null && entry.payloadBytes() > pushBytes;
    }

    /**
     * Returns true for the first update after a period, and otherwise has the origin announced later. An update is
     * preferred to the timer: its announcement can overtake its push, from which neighbours learn how long pushes take.
     */
    private boolean announceOrCollect(NodeId origin) {
        long restMillis = periodEndMillis - context.nowMillis();
        if (restMillis <= 0) {
            announceCollected();
            return true;
        }
        if (collected.isEmpty()) {
            context.arm(Timer.of(Timer.Kind.COLLECTED_ANNOUNCEMENTS, topic.name()), restMillis + GRACE_MILLIS);
        }
        collected.add(origin);
        return false;
    }

    @Override
    public void announceCollected() {
        if (context.nowMillis() < periodEndMillis) {
            return; // An update has come before the timer.
        }
        periodEndMillis = context.nowMillis() + ANNOUNCEMENT_MILLIS;
        if (!collected.isEmpty()) {
            List<NodeId> lazy =
                    neighboursAndLeaves().stream().filter(lazyPeers::contains).toList();
            collected.forEach(origin -> announceTo(lazy, origin, context.self()));
            collected.clear();
        }
    }

    /**
     * Makes the lowest of the origins that write the root. No tree is short for all of them, so shortcuts for each in
     * turn would never end, and a change of the parent can lose an update of another origin that is on its way.
     */
    private void updateRoot(NodeId origin) {
        if (root == null || origin.compareTo(root) <= 0 || context.nowMillis() - rootUpdateMillis >= ROOT_MILLIS) {
            if (!origin.equals(root)) {
                root = origin;
                rootSinceMillis = context.nowMillis();
            }
            rootUpdateMillis = context.nowMillis();
        }
    }

    @Override
    public void onSecondSource(NodeId peer) {
        if (!isJustPruned(peer)) {
            prune(peer);
        }
    }

    /** Returns one more than the longest route of these origins; 0 if the route of a remote origin is unknown. */
    @Override
    int hopCount(Collection<NodeId> origins) {
        int maxHops = 0;
        for (NodeId origin : origins) {
            Route route = routes.get(origin);
            if (route == null && !origin.equals(topic.writer())) {
                return 0;
            }
            maxHops = Math.max(maxHops, route == null ? 0 : route.hops());
        }
        return maxHops == Integer.MAX_VALUE ? maxHops : maxHops + 1;
    }

    /** Grafts a lazy announcer and prunes the current parent, if the announcer's route is sufficiently shorter. */
    private void switchParentIfShorter(NodeId announcer, int hops, NodeId origin, Route route) {
        // Each announcement of an origin renews its role, also one that offers no shortcut.
        boolean mayShape = tryToShapeTree(origin);
        boolean areBothConnected = links.up(announcer) != null && links.up(route.from()) != null;
        boolean isWorthwhile = route.hops() - hops >= MIN_HOPS_SAVED && lazyPeers.contains(announcer);
        if (!isWorthwhile || !areBothConnected || !topic.mayWrite(announcer)) {
            return;
        }
        long settledMillis = context.nowMillis() - topic.pushDelay().maxMillis();
        // Other nodes may still follow the previous root, and shortcuts for two roots can disconnect the tree.
        boolean isSettledRoot = origin.equals(root) && rootSinceMillis <= settledMillis;
        // Shortcuts also serve an origin that writes alone: the root of a quiet topic may never write again.
        boolean isAlone = routes.entrySet().stream()
                .filter(last -> !last.getKey().equals(origin))
                .allMatch(last -> last.getValue().arrivalMillis() < settledMillis);
        boolean isServed = isSettledRoot || (isAlone && mayShape);
        // While several write, the new parent may have passed on an update that the old one has yet to receive.
        Set<NodeId> writers = isAlone ? Set.of(origin) : routes.keySet();
        if (isServed && graft(announcer, topic.replica().knownDigest().where((id, known) -> writers.contains(id)))) {
            prune(route.from());
            routes.put(origin, new Route(announcer, hops, route.arrivalMillis()));
        }
    }

    /**
     * Prunes a redundant connection. An update that first arrived by an exchange shows no redundancy, and neither does
     * an old one, such as a new member forwards while it catches up.
     */
    @Override
    void onDuplicates(PeerLink from, List<Segment> duplicates, boolean hasHopCount) {
        boolean isRedundant = hasHopCount
                && duplicates.stream()
                        .map(Segment::origin)
                        .anyMatch(origin -> tryToShapeTree(origin) && arrivedFromOtherPeer(origin, from.peer()));
        if (isRedundant) {
            prune(from.peer());
        }
    }

    private void prune(NodeId peer) {
        lazyPeers.add(peer);
        prunedMillis.put(peer, context.nowMillis());
        targets.prune(peer, topic);
    }

    /**
     * Whether a push of a peer may have been sent before the peer received a prune. It then shows no route: pruning the
     * connection that it has overtaken as well would cut this node off the tree.
     */
    private boolean isJustPruned(NodeId peer) {
        Long millis = lazyPeers.contains(peer) ? prunedMillis.get(peer) : null;
        return millis != null
                && context.nowMillis() - millis <= topic.pushDelay().maxMillis();
    }

    /** Whether the newest update of an origin has just arrived, and from another peer than {@code from}. */
    private boolean arrivedFromOtherPeer(NodeId origin, NodeId from) {
        Route route = routes.get(origin);
        return route != null
                && !route.from().equals(from)
                && context.nowMillis() - route.arrivalMillis()
                        <= topic.pushDelay().maxMillis();
    }

    /**
     * Makes an origin the one that shapes the tree if it may be, and returns whether it is. Of origins that write at
     * the same time, the lowest in order wins; it keeps that role until it has been silent for as long as a push may
     * take.
     *
     * <p>The connections over which one update first reached each node form a tree. Prunes caused by two different
     * updates could together disconnect it.
     */
    private boolean tryToShapeTree(NodeId origin) {
        boolean hasRoleExpired =
                context.nowMillis() - lastShapedMillis >= topic.pushDelay().maxMillis();
        if (shapingOrigin == null || hasRoleExpired || origin.compareTo(shapingOrigin) <= 0) {
            shapingOrigin = origin;
            lastShapedMillis = context.nowMillis();
        }
        return origin.equals(shapingOrigin);
    }

    @Override
    public void onPrune(NodeId from) {
        lazyPeers.add(from);
        Optional.ofNullable(links.up(from))
                .ifPresent(link -> link.pushes().abandonBacklog(topic.name(), context.nowMillis()));
    }

    @Override
    public void onGraft(NodeId from) {
        lazyPeers.remove(from);
    }

    /** Awaits announced updates that this node lacks, and considers a shortcut for those that it holds. */
    @Override
    void onAnnouncement(PeerLink from, Digest held, int hopsOfFirst) {
        if (isReaderWithoutParent() && topic.mayWrite(from.peer())) {
            graft(from.peer(), topic.replica().originsBehind(held));
        }
        held.watermarks().forEach((origin, watermark) -> {
            int hops = origin.equals(held.watermarks().firstKey()) ? hopsOfFirst : 0;
            Route route = routes.get(origin);
            if (watermark > topic.replica().knownUpTo(origin)) {
                if (topic.switches().requestsMissing()) {
                    pulls.awaitPush(from.peer(), topic, origin, watermark, hops);
                }
            } else if (route != null && hops > 0 && watermark == topic.replica().watermark(origin)) {
                switchParentIfShorter(from.peer(), hops, origin, route);
            }
        });
    }

    /** Whether no push can be on its way to this node, since writers push only to the readers that are connected. */
    private boolean isReaderWithoutParent() {
        return onlyOffers()
                && neighbours().stream()
                        .noneMatch(
                                peer -> !lazyPeers.contains(peer) && links.isConnected(peer) && topic.mayWrite(peer));
    }

    /** Grafts the announcer. */
    @Override
    public DigestRequest requestOverdue(NodeId announcer, Digest known) {
        lazyPeers.remove(announcer);
        return new DigestRequest.Graft(topic.name(), known);
    }

    /**
     * Requests the writes after the watermarks {@code held} from a peer, and makes it eager. Returns false, and changes
     * nothing, if the request cannot be sent now.
     */
    private boolean graft(NodeId parent, Digest held) {
        boolean isSent = pulls.tryRequest(parent, new DigestRequest.Graft(topic.name(), held));
        if (isSent) {
            lazyPeers.remove(parent);
        }
        return isSent;
    }

    /** Announces to the eager neighbours only, since the lazy ones were sent an announcement with each update. */
    @Override
    void announceTrailing(NodeId origin, NodeId from) {
        List<NodeId> receivers = onlyOffers() ? neighbours() : neighboursAndLeaves();
        List<NodeId> eager =
                receivers.stream().filter(peer -> !lazyPeers.contains(peer)).toList();
        announceTo(eager, origin, from);
    }

    @Override
    List<NodeId> requiredPeers() {
        return neighbours();
    }

    @Override
    void onMembersChanged() {
        offered.clear();
        neighbours = null;
        lazyPeers.removeIf(peer -> !peers.contains(peer));
        prunedMillis.keySet().retainAll(lazyPeers);
        routes.keySet().removeIf(this::hasEnded);
    }

    /** Whether an origin writes no more: its node has departed, or has continued as another origin that replaced it. */
    private boolean hasEnded(NodeId origin) {
        return topic.isOriginAbsent(origin) || !topic.replica().histories().containsKey(origin);
    }

    /** Whether this node takes itself for a reader, so that no peer is likely to accept what it passes on. */
    private boolean onlyOffers() {
        return !topic.readers().isSelfLikelyWriter() && topic.switches().fetchesOffers();
    }

    /** A reader without a rule of its own is no leaf: such readers accept the updates from each other. */
    private List<NodeId> neighboursAndLeaves() {
        if (!topic.readers().exist() || randomDegree(tree.overlay()) == 0) {
            return neighbours();
        }
        Stream<NodeId> leaves =
                topic.readers().leaves(reader -> links.isConnected(reader) && nodes.followsWriters(reader));
        return Stream.concat(neighbours().stream(), leaves).distinct().toList();
    }

    private List<NodeId> neighbours() {
        List<NodeId> cached = neighbours;
        if (cached == null) {
            cached =
                    randomDegree(tree.overlay()) > 0 ? topic.readers().withSources(drawNeighbours()) : drawNeighbours();
            neighbours = cached;
        }
        return cached;
    }

    /** Computes the neighbours. A random overlay is drawn from {@link HashRings}. */
    private List<NodeId> drawNeighbours() {
        int degree = randomDegree(tree.overlay());
        if (degree == 0) {
            return new Neighbours(context, topic, tree.overlay()).among(peers.all());
        }
        List<NodeId> before = membersOnRings;
        membersOnRings = peers.all();
        if (topic.readers().exist()
                && before.stream().anyMatch(member -> !peers.contains(member) && topic.mayWrite(member))) {
            lazyPeers.clear(); // Any reader or writer may have lost its parent.
        }
        // A departure splits the tree. All edges of the former neighbours become eager, which joins the parts again.
        Predicate<NodeId> hasLostNeighbour =
                node -> !HashRings.neighbours(node, before, degree).stream().allMatch(peers::contains);
        if (!lazyPeers.isEmpty() && !before.stream().allMatch(peers::contains)) {
            boolean hasLostOwn = hasLostNeighbour.test(context.self());
            lazyPeers.removeIf(peer -> hasLostOwn || hasLostNeighbour.test(peer));
        }
        return HashRings.neighbours(context.self(), membersOnRings, degree);
    }

    /** Returns the degree of a {@link Topology#randomRegular}; 0 for any other topology. */
    private static int randomDegree(Topology overlay) {
        boolean isRandom = Topology.randomRegular(2).getClass().isInstance(overlay);
        return isRandom ? ((IntSupplier) overlay).getAsInt() : 0;
    }
}
