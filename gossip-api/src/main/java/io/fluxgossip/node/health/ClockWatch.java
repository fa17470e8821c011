package io.fluxgossip.node.health;

import io.fluxgossip.GossipNode;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;
import java.time.Duration;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Monitors the wall clock of the machine in two ways.
 *
 * <ul>
 *   <li>Before each input it compares the wall clock with the steady clock of the loop. A <i>step</i>, a sudden change
 *       of their difference, means that the clock was set or the machine was suspended. The core is notified of it.
 *   <li>Once a second it reads from the core how far the wall clock is from those of the other members. It logs when a
 *       difference appears or disappears, and provides it to a meter and to the health of the node.
 * </ul>
 */
public final class ClockWatch {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final long CHECK_INTERVAL_MILLIS = 1_000;

    /** Smallest change that is a step. A clock that is adjusted gradually moves by less than this in a second. */
    private static final long MIN_STEP_MILLIS = 100;

    private final Loop loop;
    private final GossipCore core;
    private final long maxSkewMillis;

    /** The wall clock minus the steady clock, as last reported to the core. Both clocks are equal at the start. */
    private long reportedOffsetMillis;

    private volatile long aheadMillis;

    /** @param maxSkew how far the clock may be from those of the other members before it is considered wrong */
    public ClockWatch(Loop loop, GossipCore core, Duration maxSkew) {
        this.loop = loop;
        this.core = core;
        this.maxSkewMillis = maxSkew.toMillis();
    }

    /** Schedules the next comparison with the members' clocks. The node calls it once; the comparison then repeats. */
    public void scheduleSkewCheck() {
        loop.schedule(() -> loop.submit(this::checkSkew), CHECK_INTERVAL_MILLIS);
    }

    private void checkSkew() {
        assert loop.isWithin();
        updateSkew(core.clockAheadMillis());
        scheduleSkewCheck();
    }

    /**
     * Notifies the core if the wall clock has made a step. Called before each input, so that the core knows of a step
     * before it counts a lifetime that begins after it.
     */
    public void checkForStep() {
        assert loop.isWithin();
        // The clocks are read twice, since a pause of the thread between two readings has the same effect as a step.
        if (hasStepped(loop.clockMillis(), loop.now())) {
            long wallMillis = loop.clockMillis();
            long steadyMillis = loop.now();
            if (hasStepped(wallMillis, steadyMillis)) {
                reportedOffsetMillis = wallMillis - steadyMillis;
                loop.perform(core.clockSet(steadyMillis, wallMillis));
            }
        }
    }

    private boolean hasStepped(long wallMillis, long steadyMillis) {
        return Math.abs(wallMillis - steadyMillis - reportedOffsetMillis) >= MIN_STEP_MILLIS;
    }

    private void updateSkew(long newAheadMillis) {
        boolean isSkewed = newAheadMillis != 0;
        boolean wasSkewed = aheadMillis != 0;
        if (isSkewed && !wasSkewed) {
            LOG.warn(
                    "the clock of node {} is {} {} those of the other members; its writes are dated by their clocks",
                    loop.id(),
                    Duration.ofMillis(Math.abs(newAheadMillis)),
                    newAheadMillis > 0 ? "ahead of" : "behind");
        } else if (!isSkewed && wasSkewed) {
            LOG.info("the clock of node {} agrees with those of the other members again", loop.id());
        }
        aheadMillis = newAheadMillis;
    }

    /** Returns how far the clock is ahead of those of the members; negative if it is behind, 0 if it is close. */
    public long aheadMillis() {
        return aheadMillis;
    }

    /** Returns whether the clock is further ahead of or behind those of the members than the node tolerates. */
    public boolean isWrong() {
        return Math.abs(aheadMillis) > maxSkewMillis;
    }
}
