package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Map;

/** Knows, from the regular exchanges, whether a member had received all writes before it stopped answering. */
final class KnownCopies {

    /** Number of equal exchanges that are remembered. A member whose exchange is forgotten may have missed writes. */
    private static final int MAX_REMEMBERED = 32;

    private final CoreContext context;
    private final QuorumMembers members;
    private final Map<Comparison, Long> equalMillis = new RecentMap<>(MAX_REMEMBERED);

    /** A comparison of one topic, or else with an empty name of all that have an interval. */
    private record Comparison(NodeId member, String topic, long intervalMillis) {}

    KnownCopies(CoreContext context, QuorumMembers members) {
        this.context = context;
        this.members = members;
    }

    void onAnswerSent(NodeId peer, Message.Exchange exchange, Message.Answer answer) {
        if (exchange.summary().intervalMillis() > 0 && !answer.differs()) {
            equalMillis.put(new Comparison(peer, "", exchange.summary().intervalMillis()), context.nowMillis());
        }
        if (answer.responses().isEmpty()) {
            exchange.requests().stream()
                    .filter(DigestRequest::isOfAll)
                    .forEach(request -> equalMillis.put(new Comparison(peer, request.topic(), 0), context.nowMillis()));
        }
    }

    /**
     * A process that has ended was also sent the pushes before its last message. One that is silent may not get them.
     */
    boolean hasReceivedAll(NodeId member, OpenTopic topic) {
        long lastWriteMillis = topic.lastWrites().lastMillisBesides(member);
        long comparedMillis = Math.max(
                equalMillis.getOrDefault(new Comparison(member, topic.name(), 0), 0L),
                equalMillis.getOrDefault(new Comparison(member, "", topic.mode().intervalMillis()), 0L));
        long pushedMillis = topic.mode().mayHoldWritesBack() ? 0 : members.lastMessageBeforeItsEndMillis(member);
        return lastWriteMillis == 0 || lastWriteMillis < Math.max(comparedMillis, pushedMillis);
    }
}
