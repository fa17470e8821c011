package io.fluxgossip.node.loop;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Names;
import java.util.function.LongSupplier;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Logs refused entries and messages, with a limit per second. */
public final class RefusalLog {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final ThrottledLog lines;

    /** @param clock in milliseconds */
    public RefusalLog(LongSupplier clock) {
        this.lines = new ThrottledLog(clock, line -> LOG.warn("{}", line));
    }

    public void refused(String reason) {
        lines.write("refused: " + Names.onOneLine(reason));
    }
}
