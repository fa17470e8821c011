package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Protects against the loss of the last push of a series. A receiver normally notices a lost push by the gap
 * before the next one. So when an origin has had no push for a while, this class lets the topic's
 * {@link Strategy} announce the origin's watermark, and a peer that lacks writes requests them.
 */
final class TrailingAnnouncements {

    /** Shortest delay of the timer, so that announcements that are due at nearly the same time are combined. */
    private static final long MIN_TIMER_MILLIS = 100;

    /** Number of the topic's windows (the time for which it collects changes before a push) added to the delay. */
    private static final long DELAY_IN_WINDOWS = 20;

    private final CoreContext context;
    private final Function<OpenTopic, Strategy> strategies;
    private final Map<String, Pending> pendingByTopic = new HashMap<>();

    /** The announcements that are pending for one topic. */
    private static final class Pending {

        /** The last push of each origin that has not been announced yet, oldest first. */
        final Map<NodeId, LastPush> lastPushes = new LinkedHashMap<>();

        final Alarm alarm;

        Pending(Alarm alarm) {
            this.alarm = alarm;
        }
    }

    /**
     * When an update of an origin was last passed to the strategy.
     *
     * @param from the peer that sent the update; this node itself if there is none
     */
    private record LastPush(long atMillis, NodeId from) {}

    TrailingAnnouncements(CoreContext context, Function<OpenTopic, Strategy> strategies) {
        this.context = context;
        this.strategies = strategies;
    }

    /**
     * Schedules the announcement of an origin that has a new update, or postpones a pending one. Does nothing if
     * {@code announceAfter} is zero.
     *
     * @param from the peer that sent the update; null if it was written here, or if that connection has closed
     */
    void recordPush(OpenTopic topic, NodeId origin, @Nullable NodeId from) {
        if (!context.config().announceAfter().isZero()) {
            Pending pending = pendingOf(topic);
            NodeId sender = from == null ? context.self() : from;
            LastPush last = pending.lastPushes.get(origin);
            if (last == null || last.atMillis != context.nowMillis() || !last.from.equals(sender)) {
                pending.lastPushes.remove(origin);
                pending.lastPushes.put(origin, new LastPush(context.nowMillis(), sender));
                pending.alarm.arm(Math.max(MIN_TIMER_MILLIS, delayMillis(topic)));
            }
        }
    }

    /** Returns the time without a push after which an origin is announced. A topic with a window tolerates delay. */
    private long delayMillis(OpenTopic topic) {
        return context.config().announceAfter().toMillis()
                + DELAY_IN_WINDOWS * topic.mode().current().window().toMillis();
    }

    private Pending pendingOf(OpenTopic topic) {
        Pending pending = pendingByTopic.get(topic.name());
        if (pending == null) {
            pending = new Pending(new Alarm(context, Timer.of(Timer.Kind.TRAILING_ANNOUNCEMENT, topic.name())));
            pendingByTopic.put(topic.name(), pending);
        }
        return pending;
    }

    void forget(OpenTopic topic) {
        pendingByTopic.remove(topic.name());
    }

    /** Announces the origins whose delay has passed, and arms the timer for the next one. */
    void announceDue(OpenTopic topic) {
        Pending pending = pendingOf(topic);
        pending.alarm.onFired();
        long cutoffMillis = context.nowMillis() - delayMillis(topic);
        Iterator<Map.Entry<NodeId, LastPush>> oldestFirst =
                pending.lastPushes.entrySet().iterator();
        while (oldestFirst.hasNext()) {
            Map.Entry<NodeId, LastPush> next = oldestFirst.next();
            if (next.getValue().atMillis() > cutoffMillis) {
                pending.alarm.arm(Math.max(MIN_TIMER_MILLIS, next.getValue().atMillis() - cutoffMillis));
                return;
            }
            oldestFirst.remove();
            if (topic.mode().pushes()) {
                strategies
                        .apply(topic)
                        .announceTrailing(next.getKey(), next.getValue().from());
            }
        }
    }
}
