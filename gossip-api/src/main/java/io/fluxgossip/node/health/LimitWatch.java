package io.fluxgossip.node.health;

import io.fluxgossip.protocol.GossipCore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Names the topics that lack entries of other members because of a limit, as reasons of health that leave the state as
 * it is. Runs in the loop, and does no work until something has been refused.
 */
public final class LimitWatch {

    private static final long CHECK_MILLIS = 1_000;

    /** Number of exchange intervals for which a reason stays. A replica forgets its refusals in order to try again. */
    private static final int LINGERING_INTERVALS = 10;

    private final GossipCore core;
    private final HealthMonitor health;
    private final Predicate<String> isPartial;

    /** When each reported topic was last seen to have refused entries. */
    private final Map<String, Long> refusedMillis = new TreeMap<>();

    private boolean hasNewRefusal;
    private long nextCheckMillis;

    /** @param isPartial tests whether a topic is meant to hold only a part */
    public LimitWatch(GossipCore core, HealthMonitor health, Predicate<String> isPartial) {
        this.core = core;
        this.health = health;
        this.isPartial = isPartial;
    }

    public void onRefusal() {
        hasNewRefusal = true;
    }

    public void check(long nowMillis) {
        if (nowMillis < nextCheckMillis || (!hasNewRefusal && refusedMillis.isEmpty())) {
            return;
        }
        nextCheckMillis = nowMillis + CHECK_MILLIS;
        for (String topic : List.copyOf(hasNewRefusal ? core.topics() : refusedMillis.keySet())) {
            if (core.isOpen(topic) && core.replica(topic).hasRefusedWrites() && !isPartial.test(topic)) {
                refusedMillis.put(topic, nowMillis);
                health.setLackingEntries(topic, core.replica(topic).capacity().describeExceededLimits());
            }
        }
        hasNewRefusal = false;
        for (String topic : List.copyOf(refusedMillis.keySet())) {
            if (!core.isOpen(topic) || hasRefusalExpired(topic, nowMillis)) {
                refusedMillis.remove(topic);
                health.setLackingEntries(topic, null);
            }
        }
    }

    private boolean hasRefusalExpired(String topic, long nowMillis) {
        long lingeringMillis = LINGERING_INTERVALS
                * Math.max(CHECK_MILLIS, core.mode(topic).interval().toMillis());
        return nowMillis - Objects.requireNonNull(refusedMillis.get(topic)) >= lingeringMillis;
    }
}
