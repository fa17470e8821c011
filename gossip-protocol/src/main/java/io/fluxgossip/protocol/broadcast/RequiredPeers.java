package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Caches, for {@link PushScheduler}, the peers to which the strategy of each topic needs connections. Most topics
 * need the same peers, so equal lists are counted and reported once, and only invalidated topics are computed
 * again.
 */
final class RequiredPeers {

    private final Map<String, List<NodeId>> byTopic = new HashMap<>();

    /** Each distinct list of peers, with the number of topics that need it. */
    private final Map<List<NodeId>, Integer> topicCounts = new LinkedHashMap<>();

    /** The topics whose list must be computed again. */
    private final Set<OpenTopic> invalidated = new LinkedHashSet<>();

    void invalidate(OpenTopic topic) {
        invalidated.add(topic);
    }

    /** Returns the list that was last computed for a topic. */
    List<NodeId> of(OpenTopic topic) {
        return byTopic.getOrDefault(topic.name(), List.of());
    }

    /** Removes a topic that was closed. */
    void forget(OpenTopic topic) {
        invalidated.remove(topic);
        List<NodeId> before = byTopic.remove(topic.name());
        if (before != null) {
            decrementCount(before);
        }
    }

    private void decrementCount(List<NodeId> peers) {
        topicCounts.computeIfPresent(peers, (key, count) -> count == 1 ? null : count - 1);
    }

    /** Computes the lists of the invalidated topics, and returns the distinct lists of all topics. */
    List<List<NodeId>> refresh(Function<OpenTopic, List<NodeId>> requiredPeersOf) {
        for (OpenTopic topic : invalidated) {
            List<NodeId> peers = requiredPeersOf.apply(topic);
            List<NodeId> before = byTopic.put(topic.name(), peers);
            if (!peers.equals(before)) {
                topicCounts.merge(peers, 1, Integer::sum);
                if (before != null) {
                    decrementCount(before);
                }
            }
        }
        invalidated.clear();
        return List.copyOf(topicCounts.keySet());
    }
}
