package io.fluxgossip.node.event;

import io.fluxgossip.protocol.event.Sender;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How far a subscriber has read the events of each sender. It can outlive a subscription, so that the next one
 * continues there.
 */
final class EventPosition {

    /** When the subscriber began, by the steady clock of the node. */
    private final long sinceMillis;

    private final boolean fromKept;

    /** The number of the next event, by sender. */
    private final Map<Sender, Long> next = new ConcurrentHashMap<>();

    /** The last event of each sender that the subscriber was too late for when it began. */
    private final Map<Sender, Long> earlier = new ConcurrentHashMap<>();

    /** Senders with a delivered element. Each later gap in their numbers counts as missed. */
    private final Set<Sender> begun = ConcurrentHashMap.newKeySet();

    /** @param fromKept whether earlier events are delivered as far as they are held */
    EventPosition(Collection<Sender> senders, long sinceMillis, boolean fromKept) {
        this.sinceMillis = sinceMillis;
        this.fromKept = fromKept;
        for (Sender sender : senders) {
            earlier.put(sender, fromKept ? sender.first() - 1 : sender.settled());
        }
    }

    /** Returns the number of the event that is read next. */
    long next(Sender sender) {
        long read = next.getOrDefault(sender, 1L);
        return fromKept ? read : Math.max(read, firstExpected(sender));
    }

    /** Returns the number from which on an event that is not held counts as missed. */
    long firstExpected(Sender sender) {
        if (begun.contains(sender)) {
            return 1;
        }
        return 1 + Math.max(earlier.getOrDefault(sender, 0L), sender.lastBefore(sinceMillis));
    }

    /** Sets the next event. Each time that the number of senders has doubled, forgotten ones are removed. */
    void advance(Sender sender, long number, boolean emits) {
        if (emits) {
            begun.add(sender);
        }
        if (next.put(sender, number) == null && Integer.bitCount(next.size()) == 1) {
            next.keySet().removeIf(Sender::isForgotten);
            earlier.keySet().removeIf(Sender::isForgotten);
            begun.removeIf(Sender::isForgotten);
        }
    }
}
