package io.fluxgossip.protocol.message;

import io.fluxgossip.model.NodeId;
import java.util.Objects;

/**
 * The time for which the sender has known one run of a node to be gone. Nodes exchange absences so that all of them
 * expire the owned values and forget the events of that node at about the same time. A receiver that knows of a longer
 * absence answers with its own.
 *
 * @param member the run of the node that is gone
 * @param millis the duration of the absence in milliseconds, 0 or more
 */
public record Absence(NodeId member, long millis) {

    public Absence {
        Objects.requireNonNull(member, "member");
        if (millis < 0) {
            throw new IllegalArgumentException("an absence must be 0 ms or more, was " + millis + " of " + member);
        }
    }
}
