package io.fluxgossip.protocol.confirmation;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Handover} is for.
 *
 * @param onlyTopic null for all topics
 * @param maxIdleMillis time without progress after which it is late, unless a topic is {@linkplain Stakes at stake}
 * @param matters selects the topics that can be at stake
 * @param isOnDemand selects the topics that a successor may open later than at its start
 * @param stopsWrites whether the node accepts no further writes when the handover reports that it has caught up
 */
record HandoverTerms(
        @Nullable String onlyTopic,
        long maxIdleMillis,
        Predicate<String> matters,
        Predicate<String> isOnDemand,
        boolean stopsWrites) {

    /** Returns whether the caller has chosen a time limit, all of which may be used. */
    boolean isPatient() {
        return maxIdleMillis == Wait.NEVER_LATE;
    }
}
