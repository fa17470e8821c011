package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Remembers to which nodes this one has said that it does not have a topic open, so that it can take that back when it
 * opens the topic. Each node has a Bloom filter of one word, so closed topics leave nothing else behind. A false match
 * costs a question. Those words fill up after some hundred topics, so a larger filter has the topics of all replies.
 */
public final class NotOpenReplies {

    /** Size of the filter of all topics. After 10,000 topics, about one in twenty other names matches. */
    private static final int TOPIC_BITS = 1 << 16;

    private static final int BITS_PER_TOPIC = 3;

    private final Map<NodeId, Long> filters = new LinkedHashMap<>();
    private final BitSet topics = new BitSet(0);

    private final Predicate<NodeId> isKnown;

    /** @param isKnown tests whether a node is a member, or has failed and is not forgotten yet */
    public NotOpenReplies(Predicate<NodeId> isKnown) {
        this.isKnown = isKnown;
    }

    /** Records a reply. One to an unknown node needs no record, since both nodes compare all topics when they meet. */
    public void add(NodeId node, String topic) {
        if (isKnown.test(node)) {
            filters.merge(node, bitOf(topic), (earlier, bit) -> earlier | bit);
            positionsOf(topic).forEach(topics::set);
        }
    }

    /** Returns the candidates to which the topic may have been denied. Reads none if it has been denied to no node. */
    public List<NodeId> possiblyDenied(String topic, List<NodeId> candidates) {
        if (!positionsOf(topic).allMatch(topics::get)) {
            return List.of();
        }
        long bit = bitOf(topic);
        return candidates.stream()
                .filter(node -> (filters.getOrDefault(node, 0L) & bit) != 0)
                .toList();
    }

    public void forgetDeparted() {
        filters.keySet().removeIf(isKnown.negate());
    }

    private static IntStream positionsOf(String topic) {
        long hash = Hashing.hash(topic);
        return IntStream.rangeClosed(1, BITS_PER_TOPIC)
                .map(part -> (int) (hash >>> (Short.SIZE * part)) & (TOPIC_BITS - 1));
    }

    private static long bitOf(String topic) {
        return 1L << (Hashing.hash(topic) & (Long.SIZE - 1));
    }
}
