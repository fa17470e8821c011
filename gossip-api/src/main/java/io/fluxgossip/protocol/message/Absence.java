package io.fluxgossip.protocol.message;

import io.fluxgossip.model.NodeId;
import java.util.Objects;

/**
 * How long the sender has missed one run of a node. A receiver that has missed it for longer answers with its own time.
 *
 * @param millis 0 or more
 */
public record Absence(NodeId member, long millis) {

    public Absence {
        Objects.requireNonNull(member, "member");
        if (millis < 0) {
            throw new IllegalArgumentException("an absence must be 0 ms or more, was " + millis + " of " + member);
        }
    }
}
