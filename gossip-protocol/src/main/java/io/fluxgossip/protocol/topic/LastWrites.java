package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when this node last applied a write to one topic, so that a leave can tell whether a member that no longer
 * answers has missed one. A member has not missed its own writes, so the time before the last writer's is kept too.
 */
public final class LastWrites {

    private @Nullable NodeId lastWriter;
    private long lastMillis;
    private long lastOfOthersMillis;

    void record(NodeId origin, long nowMillis) {
        if (lastWriter == null || !lastWriter.equals(origin)) {
            lastWriter = origin;
            lastOfOthersMillis = lastMillis;
        }
        lastMillis = nowMillis;
    }

    /** Returns when the last write was applied that is not of this member; 0 if there was none. */
    public long lastMillisBesides(NodeId member) {
        return lastWriter != null && lastWriter.life().equals(member) ? lastOfOthersMillis : lastMillis;
    }
}
