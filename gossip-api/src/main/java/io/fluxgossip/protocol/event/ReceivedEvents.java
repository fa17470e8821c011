package io.fluxgossip.protocol.event;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.RecentMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Remembers which events this node has received, also after they have expired. The watermark cannot say that: it
 * advances over events that were refused, or that expired before they arrived.
 */
final class ReceivedEvents {

    /** Number of histories, and of spans in each, that are remembered. Older events count as not received. */
    private static final int MAX_REMEMBERED = 1_024;

    /** The spans of each history, by their first timestamp. */
    private final Map<NodeId, NavigableMap<Long, Span>> histories = new RecentMap<>(MAX_REMEMBERED);

    /** The end of a series of received events with consecutive numbers. */
    private static final class Span {
        private long lastNumber;
        private long lastTimestamp;
    }

    void add(Entry event) {
        NavigableMap<Long, Span> spans = histories.computeIfAbsent(event.origin(), first -> new TreeMap<>());
        Map.Entry<Long, Span> before = spans.floorEntry(event.timestamp());
        Span span = before == null ? null : before.getValue();
        if (span != null && span.lastTimestamp >= event.timestamp()) {
            return;
        }
        long number = EventKey.numberOf(event.key());
        if (span == null || span.lastNumber + 1 != number) {
            span = new Span();
            spans.put(event.timestamp(), span);
            if (spans.size() > MAX_REMEMBERED) {
                spans.pollFirstEntry();
            }
        }
        span.lastNumber = number;
        span.lastTimestamp = event.timestamp();
    }

    boolean contains(Version version) {
        NavigableMap<Long, Span> spans = histories.get(version.origin());
        Map.Entry<Long, Span> span = spans == null ? null : spans.floorEntry(version.timestamp());
        return span != null && span.getValue().lastTimestamp >= version.timestamp();
    }
}
