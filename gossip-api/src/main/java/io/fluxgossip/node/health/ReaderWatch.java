package io.fluxgossip.node.health;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Reports topics in which this reader shows values that the writers lack, in the log and as a reason of health. */
public final class ReaderWatch {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final long CHECK_MILLIS = 5_000;
    private static final int MAX_NAMED = 10;

    private final Loop loop;
    private final GossipCore core;
    private final HealthMonitor health;
    private Set<String> reported = Set.of();
    private long nextCheckMillis;

    public ReaderWatch(Loop loop, GossipCore core, HealthMonitor health, NodeConfig config) {
        this.loop = loop;
        this.core = core;
        this.health = health;
        this.nextCheckMillis = config.isOpenToAll() ? Long.MAX_VALUE : 0;
    }

    public void check(long nowMillis) {
        if (nowMillis < nextCheckMillis) {
            return;
        }
        nextCheckMillis = nowMillis + CHECK_MILLIS;
        loop.submitInput(core::reviewStrandedValues);
        List<String> topics = core.topicsWithStrandedValues();
        health.setRemark("stranded values", topics.isEmpty() ? null : describe(topics));
        List<String> unreported =
                topics.stream().filter(topic -> !reported.contains(topic)).toList();
        if (!unreported.isEmpty()) {
            LOG.warn("{}: {}", core.self(), describe(unreported));
        }
        reported = Set.copyOf(topics);
    }

    private static String describe(List<String> topics) {
        String named = topics.stream().limit(MAX_NAMED).collect(Collectors.joining("', '", "'", "'"));
        return "this node has values of topic " + named + (topics.size() > MAX_NAMED ? " and others" : "")
                + " that the writers lack, and they accept none from a reader. Restart this node without its data,"
                + " or write or delete those keys again, unless the topic merges values. A topic that is durable on the"
                + " writers survives their restart";
    }
}
