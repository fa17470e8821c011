package io.fluxgossip.node.settings;

import io.fluxgossip.model.internal.Durations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings by which {@link io.fluxgossip.node.join.Joining} decides that a starting node has found no cluster, and
 * begins one of its own. Users set them in the {@code NodeSpec}.
 *
 * @param within time to wait if more than half of the seeds are known not to be members of a cluster
 * @param unansweredWithin time to wait otherwise, when seeds do not answer; null for the default
 * @param expectedMembers number of nodes, including this one, that have to be connected. It replaces both time limits;
 *     0 disables this rule
 */
public record JoinRules(Duration within, @Nullable Duration unansweredWithin, int expectedMembers) {

    public static final JoinRules DEFAULT = new JoinRules(Duration.ofSeconds(10), null, 0);

    private static final Duration DEFAULT_UNANSWERED_WITHIN = Duration.ofMinutes(2);

    public long withinMillis() {
        return Durations.bounded(within).toMillis();
    }

    /**
     * Returns the time to wait when seeds do not answer: {@link #unansweredWithin} if it is set, otherwise {@link
     * #within} if that differs from its default, and otherwise 2 minutes.
     */
    public long unansweredMillis() {
        if (unansweredWithin != null) {
            return Durations.bounded(unansweredWithin).toMillis();
        }
        return within.equals(DEFAULT.within) ? DEFAULT_UNANSWERED_WITHIN.toMillis() : withinMillis();
    }
}
