package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Processes answers to exchanges: the peer's clock, its member updates, and a response for each topic. */
public record AnswerReceiver(
        CoreContext context,
        Membership membership,
        ExchangeSender exchanges,
        Rounds rounds,
        StateFetcher stateFetcher,
        SketchPulls sketches,
        Responses responses) {

    /**
     * Returns the next requests to the peer.
     *
     * @param link null if the connection went down meanwhile: entries still count, but there is nobody to ask
     */
    List<DigestRequest> receive(NodeId peer, @Nullable PeerLink link, Message.Answer answer) {
        if (link != null && answer.clockMillis() > 0) {
            context.compareClock(peer, answer.clockMillis(), link.exchange().roundTripMillis(context.nowMillis()));
        }
        Set<String> initiallySynced = link == null ? Set.of() : exchanges.end(link);
        membership.toldOurselves(peer);
        membership.merge(peer, answer.memberUpdates());
        membership.answered();

        if (link == null) {
            responses.begin(peer, null, List.of(), initiallySynced);
            return responses.read(List.of(), answer.responses());
        }
        responses.begin(peer, link, link.exchange().takeRequests(), initiallySynced);
        List<DigestRequest> next = responses.read(rounds.afterAnswer(link, answer), answer.responses());
        stateFetcher.noteAnswered(link, next);
        return sketches.whenOver(link, next);
    }
}
