package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.NodeId;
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
 * Announces how far a history goes when no push has followed for a while, so that a peer notices if it has missed the
 * last push.
 */
final class TrailingAnnouncements {

    /** Announcements are put together for this long. */
    private static final long STEP_MILLIS = 100;

    /** A window makes the announcement wait by as many of it. */
    private static final long WINDOWS = 20;

    private final CoreContext context;
    private final Function<OpenTopic, Strategy> strategies;
    private final Map<String, Spread> spreads = new HashMap<>();

    /** The histories of one topic that were spread. */
    private static final class Spread {

        /** By origin, until it is announced; the oldest first. */
        final Map<NodeId, Last> last = new LinkedHashMap<>();

        boolean armed;
    }

    /**
     * When something of an origin was last spread.
     *
     * @param from who sent it, this node itself for its own writes
     */
    private record Last(long atMillis, NodeId from) {}

    TrailingAnnouncements(CoreContext context, Function<OpenTopic, Strategy> strategies) {
        this.context = context;
        this.strategies = strategies;
    }

    /**
     * Something new of this origin was spread.
     *
     * @param from who sent it; null if it was written here, or if that connection is gone
     */
    void noteSpread(OpenTopic topic, NodeId origin, @Nullable NodeId from) {
        if (!context.config().announceAfter().isZero()) {
            Spread spread = spreads.computeIfAbsent(topic.name(), unknown -> new Spread());
            spread.last.remove(origin);
            spread.last.put(origin, new Last(context.nowMillis(), from == null ? context.self() : from));
            arm(topic, spread, delayMillis(topic));
        }
    }

    /** A node that gathers changes for long is in no hurry. */
    private long delayMillis(OpenTopic topic) {
        return context.config().announceAfter().toMillis()
                + WINDOWS * topic.mode().window().toMillis();
    }

    private void arm(OpenTopic topic, Spread spread, long delayMillis) {
        if (!spread.armed) {
            spread.armed = true;
            context.arm(new Timer.TrailingAnnouncement(topic.name()), Math.max(STEP_MILLIS, delayMillis));
        }
    }

    void forget(OpenTopic topic) {
        spreads.remove(topic.name());
    }

    /** Announces what is due. */
    void announce(OpenTopic topic) {
        Spread spread = spreads.computeIfAbsent(topic.name(), unknown -> new Spread());
        spread.armed = false;
        long quietSince = context.nowMillis() - delayMillis(topic);
        Iterator<Map.Entry<NodeId, Last>> oldestFirst = spread.last.entrySet().iterator();
        while (oldestFirst.hasNext()) {
            Map.Entry<NodeId, Last> next = oldestFirst.next();
            if (next.getValue().atMillis() > quietSince) {
                arm(topic, spread, next.getValue().atMillis() - quietSince);
                return;
            }
            oldestFirst.remove();
            if (topic.mode().pushes()) {
                strategies.apply(topic).ended(next.getKey(), next.getValue().from());
            }
        }
    }
}
