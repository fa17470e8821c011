package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@link Collector} of one topic: the member with the highest hash, so that all nodes choose the same one
 * without a message. Members that have refused or were late are avoided for a minute.
 */
final class CollectorChoice {

    private static final long AVOID_MILLIS = 60_000;

    /** After this many late collectors, the cause is probably this node, which then asks all members itself. */
    private static final int MAX_LATE = 2;

    private record Avoided(long untilMillis, boolean wasLate) {}

    private final CoreContext context;
    private final QuorumMembers quorumMembers;
    private final OpenTopic topic;
    private final Map<NodeId, Avoided> avoided = new HashMap<>();

    CollectorChoice(CoreContext context, QuorumMembers quorumMembers, OpenTopic topic) {
        this.context = context;
        this.quorumMembers = quorumMembers;
        this.topic = topic;
    }

    /** Returns null if this node has to ask the members itself. */
    @Nullable
    NodeId best() {
        avoided.values().removeIf(member -> member.untilMillis() <= context.nowMillis());
        if (avoided.values().stream().filter(Avoided::wasLate).count() >= MAX_LATE) {
            return null;
        }
        long ownRank = rankOf(context.self());
        return topic.recipients().all().stream()
                .filter(member -> rankOf(member) > ownRank && isAvailable(member))
                .max(Comparator.comparingLong(this::rankOf))
                .orElse(null);
    }

    private long rankOf(NodeId node) {
        return Hashing.hash(Hashing.hash(topic.name()), Hashing.hash(node));
    }

    private boolean isAvailable(NodeId member) {
        return !avoided.containsKey(member)
                && quorumMembers.isAlive(member)
                && !quorumMembers.isLeaving(member)
                && topic.mayWrite(member);
    }

    void avoid(NodeId member, boolean wasLate) {
        avoided.put(member, new Avoided(context.nowMillis() + AVOID_MILLIS, wasLate));
    }
}
