package io.fluxgossip.node.health;

import io.fluxgossip.GossipNode;
import io.fluxgossip.node.loop.ThrottledLog;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Backlog;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Reports members that stay behind in a topic, in the log and as reasons of health. Runs in the loop. */
public final class BacklogWatch {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final long BEHIND_MILLIS = 10_000;
    private static final long CHECK_MILLIS = 1_000;

    private static final int MAX_NAMED = 3;

    private final GossipCore core;
    private final HealthMonitor health;
    private final ThrottledLog warnings;
    private long nextCheckMillis;

    public BacklogWatch(GossipCore core, HealthMonitor health, LongSupplier clockMillis) {
        this.core = core;
        this.health = health;
        this.warnings = ThrottledLog.oncePerMinute(clockMillis, line -> LOG.warn("{}: {}", core.self(), line));
    }

    public void check(long nowMillis) {
        if (nowMillis < nextCheckMillis) {
            return;
        }
        nextCheckMillis = nowMillis + CHECK_MILLIS;
        Set<Backlog> backlogs = core.backlogsSince(nowMillis - BEHIND_MILLIS);
        String reason = backlogs.isEmpty() ? null : describe(backlogs);
        health.setRemark("backlogs", reason);
        if (reason != null) {
            warnings.remind(() -> reason);
        }
    }

    private static String describe(Set<Backlog> backlogs) {
        String named = backlogs.stream()
                .map(backlog -> backlog.receiver().name() + " is behind "
                        + backlog.sender().name() + " in topic '" + backlog.topic() + "'")
                .sorted()
                .limit(MAX_NAMED)
                .collect(Collectors.joining(", "));
        return named + (backlogs.size() > MAX_NAMED ? ", among others" : "") + ": the connection has not caught up for "
                + BEHIND_MILLIS / 1_000
                + " s. Write fewer or smaller values, open the topic on fewer members, or add bandwidth";
    }
}
