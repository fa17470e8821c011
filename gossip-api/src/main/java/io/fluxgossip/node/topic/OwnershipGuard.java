package io.fluxgossip.node.topic;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Reports writes that take a value from its owner, or refuses such an {@code update}. Safe for any thread. */
public final class OwnershipGuard {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final NodeId self;
    private final String topic;
    private final boolean isStrict;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final AtomicBoolean hasWarnedOfTracked = new AtomicBoolean();

    public OwnershipGuard(NodeId self, String topic, boolean isStrict) {
        this.self = self;
        this.topic = topic;
        this.isStrict = isStrict;
    }

    void checkUpdateOf(@Nullable Entry held) {
        if (held == null
                || !held.isShown()
                || !held.isOwned()
                || held.origin().life().equals(self)) {
            return;
        }
        if (isStrict) {
            throw new IllegalStateException(describe(held) + ". Nothing was written (NodeSpec.strict)");
        }
        if (!hasWarned.getAndSet(true)) {
            LOG.warn("{}: {}", self.name(), describe(held));
        }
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

    private String describe(Entry held) {
        return "an update in topic '" + topic + "' takes the ownership of a value from "
                + held.origin().name()
                + ", so the value does not end with that node. Update it on its owner, or keep what any instance may"
                + " change in a second topic, and join the views of both";
    }
}
