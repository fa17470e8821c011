package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The strategy in which the writer pushes to the holders in its own zone, and to one holder in each other zone, its
 * <i>relay</i>. Such a push asks the relay to pass it on within its zone, so the writer alone decides about the route,
 * and nodes that see different members cannot lose a write between them.
 *
 * <p>Relays are chosen again for each write, from what is known then. A relay that cannot pass a write on
 * <i>declines</i> with a prune. A zone without any possible relay is pushed to directly.
 */
final class ByZone extends Strategy {

    /** Time for which a member that has declined is not chosen. Choosing it again may delay a write by a round trip. */
    private static final long DECLINED_MILLIS = 10_000;

    private final ConnectionPool links;
    private final QuorumMembers quorumMembers;

    /** Null if they must be computed, as after a change of the members. */
    private @Nullable Zones zones;

    /** When members have declined, as long as that matters. */
    private final Map<NodeId, Long> declinedMillis = new SparseMap<>();

    /** The route of the last local write. */
    private Route route = Route.NONE;

    /** The watermark of this node's history before its last write. */
    private long beforeLastWrite;

    /**
     * The members of other zones to which this node pushes its writes.
     *
     * @param direct the holders of the zones that have no relay
     */
    private record Route(List<NodeId> relays, List<NodeId> direct) {
        static final Route NONE = new Route(List.of(), List.of());

        void forEach(Consumer<NodeId> action) {
            relays.forEach(action);
            direct.forEach(action);
        }

        boolean contains(NodeId member) {
            return relays.contains(member) || direct.contains(member);
        }
    }

    ByZone(Strategies parts) {
        super(parts);
        this.links = parts.links();
        this.quorumMembers = parts.quorumMembers();
    }

    Zones zones() {
        Zones cached = zones;
        if (cached == null) {
            cached = Zones.of(context, peers.all(), quorumMembers);
            zones = cached;
        }
        return cached;
    }

    @Override
    void onMembersChanged() {
        zones = null;
    }

    // As a writer

    @Override
    void onLocalWrite(long oldWatermark, int changes) {
        route = chooseRoute();
        beforeLastWrite = oldWatermark;
        Consumer<NodeId> push = peer -> targets.schedulePush(peer, topic, topic.writer(), oldWatermark, changes);
        route.forEach(push);
        zones().near().forEach(push);
    }

    /** Records a local write that another strategy has spread. */
    void onWriteWithoutZones(long oldWatermark) {
        route = Route.NONE;
        beforeLastWrite = oldWatermark;
    }

    private Route chooseRoute() {
        if (!declinedMillis.isEmpty()) {
            declinedMillis.values().removeIf(millis -> context.nowMillis() - millis >= DECLINED_MILLIS);
        }
        List<NodeId> relays = new ArrayList<>(zones().far().size());
        List<NodeId> direct = new ArrayList<>();
        for (List<NodeId> zone : zones().far()) {
            NodeId relay = chooseRelay(zone);
            if (relay == null) {
                direct.addAll(zone);
            } else {
                relays.add(relay);
            }
        }
        return new Route(relays, direct);
    }

    /** Returns the first member that can relay, preferring those that answer, and among those known holders. */
    private @Nullable NodeId chooseRelay(List<NodeId> zone) {
        NodeId connected = null;
        for (NodeId member : zone) {
            if (links.isAnswering(member) && mayRelay(member)) {
                if (topic.holders().holds(member)) {
                    return member;
                }
                connected = connected == null ? member : connected;
            }
        }
        return connected != null
                ? connected
                : zone.stream().filter(this::mayRelay).findFirst().orElse(null);
    }

    /** Members accept entries only from a peer that may write the topic. */
    private boolean mayRelay(NodeId member) {
        return quorumMembers.isAlive(member)
                && !quorumMembers.isLeaving(member)
                && topic.mayWrite(member)
                && !declinedMillis.containsKey(member);
    }

    @Override
    boolean isRelay(NodeId peer) {
        return route.relays().contains(peer);
    }

    @Override
    public void onPrune(NodeId from) {
        if (isRelay(from)) {
            declinedMillis.put(from, context.nowMillis());
            rerouteLastWrite();
        }
    }

    /**
     * Pushes the last write to the members that replace its relays. They request the writes that they lack before it.
     */
    private void rerouteLastWrite() {
        Route before = route;
        route = chooseRoute();
        route.forEach(member -> {
            if (!before.contains(member)) {
                targets.resend(member, topic, topic.writer(), beforeLastWrite);
            }
        });
    }

    // As a relay

    /**
     * Passes on what this node is asked to relay, and what it has fetched from another zone: that was lost on its way
     * into this zone.
     */
    @Override
    void onSegmentReceived(NodeId origin, long oldWatermark, int changes, RunSource source) {
        if (source.way() == RunSource.Way.PUSHED || isNear(source.peer())) {
            return;
        }
        if (source.isCatchUp()) {
            zones().near().forEach(peer -> targets.offer(peer, topic, origin, oldWatermark));
        } else {
            relay(origin, oldWatermark, changes);
        }
    }

    /** An exchange may have brought the writes to this node alone, while the writer's push was waiting. */
    @Override
    void relayDuplicates(List<Segment> duplicates) {
        duplicates.forEach(segment ->
                relay(segment.origin(), segment.after(), segment.entries().size()));
    }

    private void relay(NodeId origin, long after, int changes) {
        for (NodeId peer : zones().near()) {
            if (!origin.life().equals(peer)) {
                targets.relay(peer, topic, origin, after, changes);
            }
        }
    }

    /** Returns whether this node reaches none of its zone. If that is one member, the fault is more likely there. */
    boolean isCutOffFromZone() {
        return zones().near().size() > 1 && zones().near().stream().noneMatch(links::isAnswering);
    }

    private boolean isNear(@Nullable NodeId peer) {
        return peer != null && Collections.binarySearch(zones().near(), peer) >= 0;
    }

    // As both

    @Override
    void announceTrailing(NodeId origin, NodeId from) {
        if (origin.equals(topic.writer())) {
            rerouteLastWrite();
            route.forEach(member -> targets.announce(member, topic, origin));
        }
        if (!isNear(from)) {
            announceTo(zones().near(), origin, from);
        }
    }

    /** Each member serves its own zone. The other zones are offered a history by its writer, unless that has gone. */
    @Override
    void offerHeldBack(Collection<NodeId> origins) {
        offerTo(zones().near(), origins);
        List<NodeId> withoutOtherWriter = origins.stream()
                .filter(origin -> !peers.contains(origin.life()))
                .toList();
        chooseRoute().forEach(member -> offerTo(List.of(member), withoutOtherWriter));
    }

    /** Relays are chosen among the connections that exist anyway. */
    @Override
    List<NodeId> requiredPeers() {
        return zones().near();
    }
}
