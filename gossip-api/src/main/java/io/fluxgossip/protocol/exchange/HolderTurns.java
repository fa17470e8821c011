package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.PeerSelection;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects peers for exchanges at rest, so that each holder of a topic keeps comparing with all other holders.
 *
 * <p>The next member by name is not enough for that: it may not have the topic open, or be unreachable from here. So
 * each distinct set of holders has a turn every {@link PeerSelection#REST_MILLIS}, and goes through its members in
 * random order. Topics with the same holders share a turn.
 */
final class HolderTurns {

    private final CoreContext context;
    private final ConnectionPool links;

    /** By the hash of the holders. */
    private Map<Long, Turn> turns = Map.of();

    private static final class Turn {
        private final Peers holders;
        private final PeerSelection selection;
        private long lastMillis;

        Turn(Peers holders, PeerSelection selection) {
            this.holders = holders;
            this.selection = selection;
        }
    }

    HolderTurns(CoreContext context, ConnectionPool links) {
        this.context = context;
        this.links = links;
    }

    /** Returns the next member of the set that has waited longest; null if no set is due. */
    @Nullable
    NodeId next(Collection<OpenTopic> topics) {
        Map<Long, Turn> current = new LinkedHashMap<>();
        for (OpenTopic topic : topics) {
            if (!topic.holders().isEmpty()) {
                current.computeIfAbsent(topic.holders().hash(), hash -> turnOf(topic.holders()));
            }
        }
        turns = current;
        Turn oldest = current.values().stream()
                .min(Comparator.comparingLong(turn -> turn.lastMillis))
                .orElse(null);
        if (oldest == null || context.nowMillis() - oldest.lastMillis < PeerSelection.REST_MILLIS) {
            return null;
        }
        oldest.lastMillis = context.nowMillis();
        return oldest.selection.nextAtRest();
    }

    /** A turn follows the holders of one topic, so it is replaced when those have changed. */
    private Turn turnOf(Peers holders) {
        Turn known = turns.get(holders.hash());
        return known != null && known.holders.hash() == holders.hash()
                ? known
                : new Turn(holders, new PeerSelection(context, holders, links));
    }
}
