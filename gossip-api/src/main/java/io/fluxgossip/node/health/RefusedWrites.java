package io.fluxgossip.node.health;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.ThrottledLog;
import io.fluxgossip.protocol.store.Capacity;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Counts and logs the writes to one topic that a limit has refused, and whose callers receive that failure. */
public final class RefusedWrites {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final Loop loop;
    private final String topic;
    private final Capacity capacity;
    private final Map<Capacity.Limit, Long> counts = new ConcurrentHashMap<>();
    private final ThrottledLog warnings;

    public RefusedWrites(Loop loop, String topic, Capacity capacity) {
        this.loop = loop;
        this.topic = topic;
        this.capacity = capacity;
        this.warnings = ThrottledLog.oncePerMinute(loop::now, line -> LOG.warn("{}: {}", loop.id(), line));
    }

    /** Runs a call within the loop, and records it if it is refused. */
    public <T> T watch(Callable<T> call) throws Exception {
        try {
            return call.call();
        } catch (WriteRefusedException refused) {
            onRefused();
            throw refused;
        }
    }

    /** Records the last refusal of the topic. The warning leaves out the key, which may be a secret. */
    public void onRefused() {
        assert loop.isWithin();
        Capacity.Limit limit = capacity.limitOfLastRefusedWrite();
        long count = counts.merge(limit, 1L, Long::sum);
        warnings.remind(() -> "topic '" + topic + "' has refused a write, since its limit is "
                + capacity.describe(limit) + "; " + count + " refused so far");
    }

    /** Returns the number of writes that a limit has refused. Safe for any thread. */
    public long count(Capacity.Limit limit) {
        return counts.getOrDefault(limit, 0L);
    }
}
