package io.fluxgossip.node.event;

import io.fluxgossip.protocol.event.Sender;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The read position of one subscriber of an event topic: for each sender, the number of the next event. It can
 * outlive an {@link EventSubscription}, so that a resumable stream continues where its last subscription ended.
 *
 * <p>It also determines which absent events are reported as <i>missed</i>. Events from before the subscriber's start
 * are not. They are recognized by their numbers if they had arrived at the start, and by their age if they arrive
 * later, while the topic is catching up.
 */
public final class EventPosition {

    /** The time at which the subscriber started, by the node's monotonic clock. */
    private final long startMillis;

    /** Whether the subscriber also receives the events from before its start that are still held. */
    private final boolean replay;

    /** The number of the next event, by sender. */
    private final Map<Sender, Long> nextNumbers = new ConcurrentHashMap<>();

    /**
     * For each sender known at the start, the number of its last event that the subscriber does not expect: the last
     * one that had arrived or, for a replay, the last one that was no longer held.
     */
    private final Map<Sender, Long> lastBeforeStart = new ConcurrentHashMap<>();

    /** The senders for which an event or a loss has been emitted. Each later gap in their numbers is a loss. */
    private final Set<Sender> sendersWithOutput = ConcurrentHashMap.newKeySet();

    /** Counts the subscriptions. Only the last one may advance this position. */
    private int subscriptions;

    /** @param senders the senders that are known at the start */
    EventPosition(Collection<Sender> senders, long startMillis, boolean replay) {
        this.startMillis = startMillis;
        this.replay = replay;
        for (Sender sender : senders) {
            lastBeforeStart.put(sender, replay ? sender.firstHeld() - 1 : sender.releasedUpTo());
        }
    }

    /** Registers a subscription, and returns its number. Earlier ones can no longer advance this position. */
    synchronized int attach() {
        return ++subscriptions;
    }

    /** Returns the number of the last event of a sender that may be read. */
    long lastReadable(Sender sender) {
        return replay ? sender.settledUpTo() : sender.releasedUpTo();
    }

    /** Returns the number of the event that is read next. */
    long nextNumber(Sender sender) {
        long stored = nextNumbers.getOrDefault(sender, 1L);
        return replay ? stored : Math.max(stored, firstExpectedNumber(sender));
    }

    /** Returns the lowest number of a sender's events that is reported as missed if the event is not held. */
    long firstExpectedNumber(Sender sender) {
        if (sendersWithOutput.contains(sender)) {
            return 1;
        }
        return 1 + Math.max(lastBeforeStart.getOrDefault(sender, 0L), sender.lastPublishedBefore(startMillis));
    }

    /**
     * Sets the number of a sender's next event. Whenever the number of senders reaches a power of two, those that the
     * core has forgotten are removed, which bounds the memory at a constant amortized cost.
     *
     * @param hasOutput whether an event or a loss is emitted in this step
     * @return false if nothing has changed because a later subscription has been attached
     */
    synchronized boolean advance(int subscription, Sender sender, long nextNumber, boolean hasOutput) {
        if (subscription != subscriptions) {
            return false;
        }
        if (hasOutput) {
            sendersWithOutput.add(sender);
        }
        boolean isNewSender = nextNumbers.put(sender, nextNumber) == null;
        boolean isCleanUpDue = isNewSender && Integer.bitCount(nextNumbers.size()) == 1;
        if (isCleanUpDue) {
            nextNumbers.keySet().removeIf(Sender::isForgotten);
            lastBeforeStart.keySet().removeIf(Sender::isForgotten);
            sendersWithOutput.removeIf(Sender::isForgotten);
        }
        return true;
    }
}
