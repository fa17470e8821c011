package io.fluxgossip.internal;

import reactor.util.Logger;
import reactor.util.Loggers;

/** Logs the steps that every node takes, such as joining, except for the throwaway nodes of the warm-up. */
public final class ProgressLog {

    private static final Logger LOG = Loggers.getLogger("io.fluxgossip.GossipNode");
    private static final ScopedValue<Boolean> IS_MUTED = ScopedValue.newInstance();

    private ProgressLog() {}

    public static void info(String format, Object... arguments) {
        if (!IS_MUTED.orElse(false)) {
            LOG.info(format, arguments);
        }
    }

    /** Runs work, and drops the lines that it logs on this thread. */
    public static void muted(Runnable work) {
        ScopedValue.where(IS_MUTED, true).run(work);
    }
}
