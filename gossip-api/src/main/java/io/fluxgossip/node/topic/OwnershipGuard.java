package io.fluxgossip.node.topic;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Refuses an {@code update} that would take a value from its owner, and reports such a put. Safe for any thread. */
public final class OwnershipGuard {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final NodeId self;
    private final String topic;

    private final AtomicBoolean hasWarnedOfTracked = new AtomicBoolean();

    public OwnershipGuard(NodeId self, String topic) {
        this.self = self;
        this.topic = topic;
    }

    void checkUpdateOf(@Nullable Entry held) {
        if (held == null
                || !held.isShown()
                || !held.isOwned()
                || held.origin().life().equals(self)) {
            return;
        }
        throw new IllegalStateException("an update in topic '" + topic + "' would take the ownership of a value from "
                + held.origin().name()
                + ", so that the value would not end with that node; nothing was written. Update it on its owner, or keep"
                + " what any instance may change in a second topic, and join the views of both");
    }

    void warnOfTrackedValue() {
        if (!hasWarnedOfTracked.getAndSet(true)) {
            LOG.warn(
                    "{}: a tracked value of topic '{}' stays for ever, since a put has taken its owner away. Change"
                            + " tracked values with update, on the node that tracks them",
                    self.name(),
                    topic);
        }
    }
}
