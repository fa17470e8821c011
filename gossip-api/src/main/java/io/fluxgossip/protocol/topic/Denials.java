package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Remembers to which nodes this one has said that it does not have a topic open, so that it can take that back when it
 * opens the topic. Each node has a Bloom filter of one word, so closed topics leave nothing else behind. A false match
 * only costs a question.
 */
public final class Denials {

    private final Map<NodeId, Long> filters = new LinkedHashMap<>();

    private final Predicate<NodeId> isKnown;

    /** @param isKnown tests whether a node is a member, or has failed and is not forgotten yet */
    public Denials(Predicate<NodeId> isKnown) {
        this.isKnown = isKnown;
    }

    /** Records a denial. One to an unknown node needs no record, since both nodes compare all topics when they meet. */
    public void add(NodeId node, String topic) {
        if (isKnown.test(node)) {
            filters.merge(node, bitOf(topic), (earlier, bit) -> earlier | bit);
        }
    }

    public boolean mayContain(NodeId node, String topic) {
        Long filter = filters.get(node);
        return filter != null && (filter & bitOf(topic)) != 0;
    }

    public void forgetDeparted() {
        filters.keySet().removeIf(isKnown.negate());
    }

    private static long bitOf(String topic) {
        return 1L << (Hashing.hash(topic) & (Long.SIZE - 1));
    }
}
