package io.fluxgossip;

import java.time.Duration;

/**
 * The number of members that hold what this node holds of a topic.
 *
 * @param members number of members that are up, including this node. Members that have not opened the topic count
 * @param holding number of them that hold it, including this node
 * @param behind an upper bound of the time for which a member has lacked a change that this node has applied; zero if
 *     all hold it. Until the members have first answered, that is the age of the oldest change
 */
public record Agreement(int members, int holding, Duration behind) {

    /** Whether all hold it. */
    public boolean isComplete() {
        return holding == members;
    }
}
