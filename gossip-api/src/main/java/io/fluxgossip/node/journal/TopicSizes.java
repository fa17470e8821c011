package io.fluxgossip.node.journal;

import java.util.HashMap;
import java.util.Map;

/**
 * The size that a copy of each stored topic would have. Until a topic is opened, that is taken to be the size of its
 * records. Safe from any thread.
 */
public final class TopicSizes {

    private final Map<String, Long> bytesByTopic = new HashMap<>();
    private long total;

    synchronized void add(String topic, long bytes) {
        set(topic, bytesByTopic.getOrDefault(topic, 0L) + bytes);
    }

    synchronized void set(String topic, long bytes) {
        Long before = bytesByTopic.put(topic, bytes);
        total += before == null ? bytes : bytes - before;
    }

    synchronized void remove(String topic) {
        set(topic, 0);
        bytesByTopic.remove(topic);
    }

    synchronized long total() {
        return total;
    }
}
