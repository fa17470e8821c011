package io.fluxgossip.protocol.event;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.RecentMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Remembers which events of a topic this node has received, also after they have expired, so that it can acknowledge
 * them to their sender. The watermark cannot show that: it also advances over events that were refused, or that expired
 * before they arrived.
 *
 * <p>Events with consecutive numbers are stored as one <i>span</i> of timestamps, so a history without losses takes
 * constant space.
 */
final class ReceivedEvents {

    /** Maximum number of origins, and of spans per origin. Events beyond that are reported as not received. */
    private static final int MAX_REMEMBERED = 1_024;

    /** The spans of each origin, by the timestamp of their first event. */
    private final Map<NodeId, NavigableMap<Long, Span>> spansByOrigin = new RecentMap<>(MAX_REMEMBERED);

    /** A series of received events with consecutive numbers. It stores its last event; its key is the first one. */
    private static final class Span {
        private long lastNumber;
        private long lastTimestamp;
    }

    void add(Entry event) {
        NavigableMap<Long, Span> spans = spansByOrigin.computeIfAbsent(event.origin(), origin -> new TreeMap<>());
        Map.Entry<Long, Span> preceding = spans.floorEntry(event.timestamp());
        Span span = preceding == null ? null : preceding.getValue();
        if (span != null && span.lastTimestamp >= event.timestamp()) {
            return; // The event is already recorded.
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
        NavigableMap<Long, Span> spans = spansByOrigin.get(version.origin());
        Map.Entry<Long, Span> span = spans == null ? null : spans.floorEntry(version.timestamp());
        return span != null && span.getValue().lastTimestamp >= version.timestamp();
    }
}
