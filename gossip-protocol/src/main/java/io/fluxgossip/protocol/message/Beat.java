package io.fluxgossip.protocol.message;

import io.fluxgossip.model.NodeId;
import java.util.Objects;

/**
 * The heartbeat counter of one run of a member, used if failures are detected by heartbeats. The member increases it
 * once per interval, and exchanges spread it. A higher value, from whichever peer, shows that the member is still up.
 *
 * @param count the highest value that the sender knows, 1 or more
 */
public record Beat(NodeId member, long count) {

    public Beat {
        Objects.requireNonNull(member, "member");
        if (count < 1) {
            throw new IllegalArgumentException(
                    "a heartbeat counter must be at least 1, was " + count + " of " + member);
        }
    }
}
