package io.fluxgossip.internal;

import io.fluxgossip.model.internal.Durations;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The settings by which a starting node decides that it has found no cluster, and
 * begins one of its own. Users set them in the {@code NodeSpec}.
 *
 * @param within time to wait if most seeds are known not to be members of a cluster; null for the default
 * @param unansweredWithin time to wait otherwise; null if the application has not chosen one
 * @param expectedMembers number of nodes, including this one, that have to be connected. They take the place of most
 *     seeds; 0 disables this rule
 */
public record JoinRules(@Nullable Duration within, @Nullable Duration unansweredWithin, int expectedMembers) {

    public static final JoinRules DEFAULT = new JoinRules(null, null, 0);

    private static final long DEFAULT_WITHIN_MILLIS = 10_000;

    /** Time after which a node that has state goes on without its silent seeds. */
    private static final long SILENCE_MILLIS = 120_000;

    public long withinMillis() {
        return within == null
                ? DEFAULT_WITHIN_MILLIS
                : Durations.bounded(within).toMillis();
    }

    /** Returns the time to wait when the seeds do not show whether a cluster exists; empty for no limit. */
    public OptionalLong unansweredMillis(boolean hasState) {
        if (unansweredWithin != null) {
            return OptionalLong.of(Durations.bounded(unansweredWithin).toMillis());
        }
        return hasState ? OptionalLong.of(Math.max(SILENCE_MILLIS, withinMillis())) : OptionalLong.empty();
    }
}
