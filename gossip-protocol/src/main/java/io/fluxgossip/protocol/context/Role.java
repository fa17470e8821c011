package io.fluxgossip.protocol.context;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Segment;
import java.util.List;

/** The part that a node plays in its cluster. It decides whose writes the node passes on. */
public enum Role {
    /** Sends all that it holds. */
    MEMBER,

    /** Sends only its own writes, so that it cannot bring back what the members have removed. */
    OBSERVER;

    /** Returns whether a node with this role is a source of the writes of an origin. Senders and receivers check it. */
    public boolean sends(NodeId node, NodeId origin) {
        return this == MEMBER || origin.life().equals(node.life());
    }

    /**
     * Returns what counts of the segments that a node with this role has sent. An observer does not decide
     * how far deletes are purged.
     */
    public List<Segment> accepted(NodeId node, List<Segment> segments) {
        return this == MEMBER
                ? segments
                : segments.stream()
                        .filter(segment -> sends(node, segment.origin()) && !segment.isEnd())
                        .map(Segment::alone)
                        .toList();
    }
}
