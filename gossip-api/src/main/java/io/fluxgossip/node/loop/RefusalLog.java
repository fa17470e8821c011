package io.fluxgossip.node.loop;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Names;
import java.util.function.LongSupplier;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Logs a warning for each entry, message or peer that this node refuses. The warnings are throttled by a
 * {@link ThrottledLog}, so that a faulty peer cannot flood the log.
 */
public final class RefusalLog {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final ThrottledLog throttledLog;

    public RefusalLog(NodeId node, LongSupplier clockMillis) {
        this.throttledLog = new ThrottledLog(clockMillis, line -> LOG.warn("{} {}", node, line));
    }

    public void logRefusal(String reason) {
        throttledLog.write("refused: " + Names.onOneLine(reason));
    }
}
