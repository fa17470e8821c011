package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * Assigns a new origin to this node's writes when it closes a topic and opens it again. The node no longer holds its
 * earlier writes, so a segment under the old origin would wrongly say that none of them is current.
 *
 * <p>The next origins are stored in a fixed number of buckets, by the hash of the topic name, so that memory does not
 * grow with the number of closed topics. Topics that share a bucket merely skip some origins.
 */
final class ReopenedWriters {

    private static final int BUCKETS = 4_096;

    private final Map<Integer, NodeId> nextOriginByBucket = new HashMap<>();

    /** Reserves the next origin for a topic, unless the topic still has the node's first origin and never used it. */
    void onTopicClosed(OpenTopic topic) {
        NodeId writer = topic.writer();
        boolean isFirstOrigin = writer.equals(writer.life());
        boolean isUnused = isFirstOrigin && topic.replica().watermark(writer) == 0;
        if (!isUnused) {
            nextOriginByBucket.merge(
                    bucketOf(topic), writer.nextHistory(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
    }

    /** Makes a topic write under the reserved origin, if there is one. */
    void onTopicOpened(OpenTopic topic) {
        NodeId next = nextOriginByBucket.get(bucketOf(topic));
        if (next != null) {
            topic.replica().setWriter(next);
        }
    }

    private static int bucketOf(OpenTopic topic) {
        return Math.floorMod(topic.name().hashCode(), BUCKETS);
    }
}
