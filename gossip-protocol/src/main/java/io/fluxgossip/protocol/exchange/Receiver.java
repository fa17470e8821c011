package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.confirmation.Confirmations;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes each message of a peer, except for requests, to the part of the core that processes it. Afterwards the peer's
 * {@link PeerSync} sends its next request, since the message may have ended an exchange or shown a gap.
 *
 * <p>A notice is processed even if its connection has closed meanwhile. An answer or a piece is dropped then, since the
 * request that it belongs to has ended with the connection, and the next one compares all topics again.
 */
public record Receiver(
        CoreContext context,
        Topics topics,
        ConnectionPool links,
        Membership membership,
        Confirmations receipts,
        PushReceiver pushes,
        ExchangeInitiator initiator,
        DivergenceRepairs repairs) {

    public void receive(NodeId peer, Message.News message) {
        PeerLink link = links.up(peer);
        PeerSync sync = link == null ? null : PeerSync.of(link);
        membership.onMessageFrom(peer);
        List<DigestRequest> followUps = List.of();
        switch (message) {
            case Message.Notice notice -> onNotice(peer, sync, notice);
            case Message.Answer answer
            when sync != null -> {
                receipts.onAnswerReceived(peer, sync.sentMillis(), sync.requests(), answer);
                followUps = initiator.onAnswer(sync, answer);
            }
            case Message.Piece piece when sync != null -> onPiece(sync, piece);
            case Message.Answer _, Message.Piece _ -> {}
        }
        if (sync != null) {
            links.markUsed(sync.link());
            sync.link().onReceived(context.nowMillis());
            sync.sendAfterMessage(followUps);
        }
    }

    /** The {@code sync} is null if the connection has closed since the notice arrived. */
    private void onNotice(NodeId peer, @Nullable PeerSync sync, Message.Notice notice) {
        switch (notice) {
            case Message.Push push -> pushes.onPush(peer, sync, push);
            case Message.Announce announce -> pushes.onAnnounce(peer, sync, announce);
            case Message.Prune prune -> {
                pushes.onPrune(peer, sync, prune);
                if (prune.closed()) {
                    receipts.onTopicClosedAt(peer, prune.topic());
                }
            }
            case Message.PingReq request -> membership.onPingReq(peer, request.target());
            case Message.IndirectAck ack -> {
                membership.onIndirectAck(peer, ack.target());
                if (sync != null && ack.target().equals(peer)) {
                    sync.link().onSignOfLife(context.nowMillis());
                }
            }
            case Message.ReceiptRequest request -> receipts.receive(peer, request);
            case Message.ReceiptAnswer answer -> receipts.receive(peer, answer);
        }
    }

    private void onPiece(PeerSync sync, Message.Piece piece) {
        OpenTopic topic = topics.findForPeer(sync.peer(), piece.topic());
        switch (piece) {
            case Message.State state -> initiator.onState(sync, topic, state);
            case Message.Symbols symbols when topic != null -> initiator.onSymbols(sync, topic, symbols);
            case Message.StateSymbols symbols when topic != null -> repairs.onSymbols(sync, topic, symbols);
            case Message.Symbols _, Message.StateSymbols _ -> {}
        }
    }
}
