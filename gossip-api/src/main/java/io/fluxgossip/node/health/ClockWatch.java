package io.fluxgossip.node.health;

import io.fluxgossip.GossipNode;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;
import java.time.Duration;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Detects when the clock of the machine was set or the machine was suspended, by comparing the clock with a steady one,
 * and informs the core. Logs when the clock differs from those of the other members.
 */
public final class ClockWatch {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final long PERIOD_MILLIS = 1_000;

    /** A clock that is adjusted evenly moves by less than that in a second. */
    private static final long STEP_MILLIS = 100;

    private final Loop loop;
    private final GossipCore core;
    private final long worstMillis;

    private long toldMillis;
    private volatile long aheadMillis;

    /** @param worst how far the clock may be from those of the others before the node is not well */
    public ClockWatch(Loop loop, GossipCore core, Duration worst) {
        this.loop = loop;
        this.core = core;
        this.worstMillis = worst.toMillis();
    }

    public void begin() {
        loop.later(() -> loop.submit(this::look), PERIOD_MILLIS);
    }

    private void look() {
        report(core.clockAheadMillis());
        begin();
    }

    /** Called before each input, so that the core knows of a step before it counts a lifetime that begins after it. */
    public void noteStep() {
        // The clocks are read twice, since a pause of the thread between two readings looks like a step.
        if (hasStepped(loop.clockMillis(), loop.now())) {
            long clockMillis = loop.clockMillis();
            long now = loop.now();
            if (hasStepped(clockMillis, now)) {
                toldMillis = clockMillis - now;
                loop.carryOut(core.clockSet(now, clockMillis));
            }
        }
    }

    private boolean hasStepped(long clockMillis, long now) {
        return Math.abs(clockMillis - now - toldMillis) >= STEP_MILLIS;
    }

    private void report(long ahead) {
        if (ahead != 0 && aheadMillis == 0) {
            LOG.warn(
                    "the clock of node {} is {} {} those of the other members; its writes are dated by their clocks",
                    loop.id(),
                    Duration.ofMillis(Math.abs(ahead)),
                    ahead > 0 ? "ahead of" : "behind");
        } else if (ahead == 0 && aheadMillis != 0) {
            LOG.info("the clock of node {} agrees with those of the other members again", loop.id());
        }
        aheadMillis = ahead;
    }

    /** How far the clock is ahead of those of the others; 0 if it is near them. */
    public long aheadMillis() {
        return aheadMillis;
    }

    /** Whether others would not take what is dated by this clock. */
    public boolean isWrong() {
        return Math.abs(aheadMillis) > worstMillis;
    }
}
