package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import java.util.Optional;

/** Reports if this node has a zone, but its writes have not travelled by zone for a minute. */
final class UnusedZones {

    private static final long CHECK_MILLIS = 10_000;

    /** Number of checks in a row that span a minute. */
    private static final int CHECKS_UNTIL_REPORT = 7;

    private final CoreContext context;

    /** Number of checks in a row that have found an obstacle. */
    private long checks;

    UnusedZones(CoreContext context) {
        this.context = context;
    }

    void scheduleCheck() {
        context.arm(Timer.of(Timer.Kind.ZONE_CHECK), CHECK_MILLIS);
    }

    /** Records the result of a check. An obstacle is reported once, until a check finds none. */
    void onCheck(Optional<Effect.ZonesUnused> obstacle) {
        checks = obstacle.isPresent() ? checks + 1 : 0;
        if (checks == CHECKS_UNTIL_REPORT) {
            obstacle.ifPresent(context::add);
        }
        scheduleCheck();
    }
}
