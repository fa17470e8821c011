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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Passes each message of a peer, except for requests, to the part of the core that processes it. Afterwards the peer's
 * {@link PeerSync} sends its next request, since the message may have ended an exchange or shown a gap.
 *
 * <p>A notice is processed even if its connection has closed meanwhile. An answer or a piece is dropped then, since the
 * request that it belongs to has ended with the connection, and the next one compares all topics again.
 */
public final class Receiver {

    private final CoreContext context;
    private final Topics topics;
    private final ConnectionPool links;
    private final Membership membership;
    private final Confirmations receipts;
    private final PushReceiver pushes;
    private final ExchangeInitiator initiator;
    private final DivergenceRepairs repairs;

    public Receiver(
            CoreContext context,
            Topics topics,
            ConnectionPool links,
            Membership membership,
            Confirmations receipts,
            PushReceiver pushes,
            ExchangeInitiator initiator,
            DivergenceRepairs repairs) {
        this.context = context;
        this.topics = topics;
        this.links = links;
        this.membership = membership;
        this.receipts = receipts;
        this.pushes = pushes;
        this.initiator = initiator;
        this.repairs = repairs;
    }

    public void receive(NodeId peer, Message.News message) {
        PeerLink link = links.up(peer);
        PeerSync sync = link == null ? null : PeerSync.of(link);
        membership.onMessageFrom(peer);
        if (sync == null && !(message instanceof Message.Notice)) {
            return;
        }
        List<DigestRequest> followUps = message.read(new Dispatch(peer, sync));
        if (sync != null) {
            links.markUsed(sync.link());
            sync.link().onReceived(context.nowMillis());
            sync.sendAfterMessage(followUps);
        }
    }

    /** Each method returns the requests that follow from the message. Only answers have some. */
    private final class Dispatch implements Message.Cases<List<DigestRequest>> {

        private final NodeId peer;

        /** Null if the connection has closed since the message arrived. */
        private final @Nullable PeerSync sync;

        Dispatch(NodeId peer, @Nullable PeerSync sync) {
            this.peer = peer;
            this.sync = sync;
        }

        private PeerSync requester() {
            return Objects.requireNonNull(sync, "answers of a closed connection are dropped");
        }

        @Override
        public List<DigestRequest> push(Message.Push push) {
            pushes.onPush(peer, sync, push);
            return List.of();
        }

        @Override
        public List<DigestRequest> announce(Message.Announce announce) {
            pushes.onAnnounce(peer, sync, announce);
            return List.of();
        }

        @Override
        public List<DigestRequest> prune(Message.Prune prune) {
            pushes.onPrune(peer, sync, prune);
            if (prune.closed()) {
                receipts.onTopicClosedAt(peer, prune.topic());
            }
            return List.of();
        }

        @Override
        public List<DigestRequest> pingReq(Message.PingReq pingReq) {
            membership.onPingReq(peer, pingReq.target());
            return List.of();
        }

        @Override
        public List<DigestRequest> indirectAck(Message.IndirectAck indirectAck) {
            membership.onIndirectAck(peer, indirectAck.target());
            if (sync != null && SignOfLife.is(indirectAck, peer)) {
                sync.link().onSignOfLife(context.nowMillis());
            }
            return List.of();
        }

        @Override
        public List<DigestRequest> receiptRequest(Message.ReceiptRequest request) {
            receipts.receive(peer, request);
            return List.of();
        }

        @Override
        public List<DigestRequest> receiptAnswer(Message.ReceiptAnswer answer) {
            receipts.receive(peer, answer);
            return List.of();
        }

        @Override
        public List<DigestRequest> answer(Message.Answer answer) {
            receipts.onAnswerReceived(
                    peer, requester().sentMillis(), requester().requests(), answer);
            return initiator.onAnswer(requester(), answer);
        }

        @Override
        public List<DigestRequest> state(Message.State state) {
            initiator.onState(requester(), state);
            return List.of();
        }

        @Override
        public List<DigestRequest> symbols(Message.Symbols symbols) {
            OpenTopic topic = topics.findForPeer(peer, symbols.topic());
            if (topic != null) {
                initiator.onSymbols(requester(), topic, symbols);
            }
            return List.of();
        }

        @Override
        public List<DigestRequest> stateSymbols(Message.StateSymbols symbols) {
            OpenTopic topic = topics.findForPeer(peer, symbols.topic());
            if (topic != null) {
                repairs.onSymbols(requester(), topic, symbols);
            }
            return List.of();
        }

        @Override
        public List<DigestRequest> exchange(Message.Exchange exchange) {
            throw unexpectedRequest();
        }

        @Override
        public List<DigestRequest> stateRequest(Message.StateRequest request) {
            throw unexpectedRequest();
        }

        @Override
        public List<DigestRequest> sketchRequest(Message.SketchRequest request) {
            throw unexpectedRequest();
        }

        @Override
        public List<DigestRequest> stateSketchRequest(Message.StateSketchRequest request) {
            throw unexpectedRequest();
        }

        private IllegalArgumentException unexpectedRequest() {
            return new IllegalArgumentException("a request is answered, not received");
        }
    }
}
