package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Dissemination.Auto;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.membership.QuorumMembers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The holders of one topic, grouped by their zones as seen from this node.
 *
 * @param near the other holders in this node's zone, in ascending order
 * @param far the holders of each other zone, in the order in which this node prefers them as relays. Each node has
 *     another order, so that the work is spread
 * @param obstacle why the writes of this node cannot travel by zone; null if they can
 */
record Zones(
        List<NodeId> near, List<List<NodeId>> far, @Nullable String obstacle) {

    private static final Zones NONE = new Zones(List.of(), List.of(), "this node has no zone");

    /** Groups the other holders, which are given in ascending order. */
    static Zones of(CoreContext context, List<NodeId> holders, QuorumMembers quorumMembers) {
        String own = quorumMembers.zoneOf(context.self());
        if (own.isEmpty()) {
            return NONE;
        }
        NavigableMap<String, List<NodeId>> byZone = new TreeMap<>();
        holders.forEach(holder -> byZone.computeIfAbsent(quorumMembers.zoneOf(holder), zone -> new ArrayList<>())
                .add(holder));
        List<NodeId> near = Objects.requireNonNullElse(byZone.remove(own), List.of());
        long ownHash = Hashing.hash(context.self());
        byZone.values()
                .forEach(
                        zone -> zone.sort(Comparator.comparingLong(node -> Hashing.hash(ownHash, Hashing.hash(node)))));
        String obstacle = obstacleOfMembers(holders, quorumMembers)
                .or(() -> obstacleOfSizes(context.config().maxLinks(), holders.size(), own, near, byZone))
                .orElse(null);
        return new Zones(near, List.copyOf(byZone.values()), obstacle);
    }

    private static Optional<String> obstacleOfMembers(List<NodeId> holders, QuorumMembers quorumMembers) {
        for (NodeId holder : holders) {
            if (quorumMembers.zoneOf(holder).isEmpty()) {
                return Optional.of("member " + holder.name() + " has no zone");
            }
        }
        return Optional.empty();
    }

    /** A node needs a connection to each holder in its zone, and to one in each other zone. */
    private static Optional<String> obstacleOfSizes(
            int maxLinks, int peerCount, String own, List<NodeId> near, Map<String, List<NodeId>> far) {
        int maxPeers = DirectMail.maxPeers(maxLinks);
        Map<String, Integer> sizes = new TreeMap<>(Map.of(own, near.size() + 1));
        far.forEach((zone, holders) -> sizes.put(zone, holders.size()));
        for (Map.Entry<String, Integer> size : sizes.entrySet()) {
            if (size.getValue() > maxPeers + 1) {
                return Optional.of("zone '" + size.getKey() + "' has " + size.getValue() + " holders, limit "
                        + (maxPeers + 1) + (maxPeers + 1 < Auto.SMALL ? " (maxLinks)" : ""));
            }
        }
        return peerCount > maxPeers && far.size() > maxLinks
                ? Optional.of("there are " + far.size() + " other zones, limit " + maxLinks + " (maxLinks)")
                : Optional.empty();
    }

    boolean areInUse() {
        return obstacle == null;
    }
}
