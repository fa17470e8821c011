package io.fluxgossip.protocol;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of a {@link GossipCore} for joining a cluster, comparing data with peers, and leaving. The rules of {@link
 * GossipCore} apply.
 */
public final class CoreLifecycle {

    private final CoreParts parts;
    private final EndOfInput end;

    CoreLifecycle(CoreParts parts, EndOfInput end) {
        this.parts = parts;
        this.end = end;
    }

    /** This node, which joined as {@link MemberState#joining}, has found a cluster, or begun one. */
    public List<Effect> joined(long now) {
        return end.process(now, () -> parts.membership.joined());
    }

    /** This node can be reached at another address from here on. */
    public List<Effect> moved(long now, String address) {
        return end.process(now, () -> parts.membership.move(address));
    }

    /**
     * A peer has answered an exchange that does not belong to the regular ones. Its answer contains updates about
     * members, and perhaps its clock, which it does not send again for a minute.
     */
    public List<Effect> answered(long now, long askedMillis, NodeId peer, Message.Answer answer) {
        return end.process(now, () -> {
            if (answer.clockMillis() > 0) {
                parts.context.compareClock(peer, answer.clockMillis(), now - askedMillis);
            }
            parts.membership.merge(peer, answer.memberUpdates());
        });
    }

    /** How many members others know and this node does not; 1 or more before any has counted them. */
    public int unknownMembers() {
        return parts.membership.unknownMembers();
    }

    /** Another node that is up with this node's name; null if there is none. */
    public @Nullable MemberState namesake() {
        return parts.membership.namesake();
    }

    /** The question what a peer holds of these topics; of the first ones, if not all fit into a message. */
    public StateQuery stateQuery(long now, NodeId peer, Collection<String> names) {
        parts.context.begin(now);
        List<DigestRequest> requests = names.stream()
                .map(name -> parts.topics.get(name).compareOutright())
                .toList();
        Message.Exchange message = parts.exchanges.apart(peer, requests);
        Map<String, Long> written = new HashMap<>();
        for (DigestRequest request : message.requests()) {
            OpenTopic topic = parts.topics.get(request.topic());
            written.put(topic.name(), topic.replica().watermark(topic.writer()));
        }
        return new StateQuery(message, written);
    }

    /** Begins to leave: peers are sent all that they lack, and this node fetches nothing large any more. */
    public List<Effect> handOver(long now) {
        return end.process(now, () -> parts.leave.begin());
    }

    /** Leaves: this node is gone for the others. What they lack is still sent. */
    public List<Effect> leave(long now) {
        return end.process(now, () -> parts.leave.goodbye());
    }

    /** An exchange about nothing but members: so a peer learns at once what this node says of itself. */
    public Message.Exchange memberExchange(long now, NodeId peer) {
        parts.context.begin(now);
        return parts.exchanges.apart(peer, List.of());
    }

    /** Sets how long the address of a member must refuse connections before the member has failed. */
    public void failAfterRefusing(Duration time) {
        parts.membership.failAfterRefusing(time);
    }
}
