package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.receipt.ReceiptExchange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes each message of a peer to the part that processes it, and then asks the peer what this node lacks. */
public record Receiver(
        ConnectionPool links,
        Membership membership,
        ReceiptExchange receipts,
        PushReceiver pushes,
        AnswerReceiver answers,
        StateStreams streams,
        Repairs repairs,
        UrgentPulls urgent) {

    public void receive(NodeId peer, Message.News news) {
        PeerLink link = links.up(peer);
        membership.heardFrom(peer);
        List<DigestRequest> next = news.read(new Kinds(peer, link));
        if (link != null) {
            links.used(link);
            urgent.exchanges().ask(link, next);
            repairs.goOn(link);
            urgent.goOn(link);
        }
    }

    /** Each method returns the next requests to the peer. */
    private final class Kinds implements Message.Cases<List<DigestRequest>> {

        private final NodeId peer;

        /** Null if the connection went down meanwhile. */
        private final @Nullable PeerLink link;

        Kinds(NodeId peer, @Nullable PeerLink link) {
            this.peer = peer;
            this.link = link;
        }

        @Override
        public List<DigestRequest> push(Message.Push push) {
            pushes.push(peer, link, push);
            return List.of();
        }

        @Override
        public List<DigestRequest> announce(Message.Announce announce) {
            pushes.announce(peer, link, announce);
            return List.of();
        }

        @Override
        public List<DigestRequest> prune(Message.Prune prune) {
            pushes.prune(peer, link, prune);
            if (prune.closed()) {
                receipts.inquiries().closedAt(peer, prune.topic());
            }
            return List.of();
        }

        @Override
        public List<DigestRequest> pingReq(Message.PingReq pingReq) {
            membership.probe(peer, pingReq.target());
            return List.of();
        }

        @Override
        public List<DigestRequest> indirectAck(Message.IndirectAck indirectAck) {
            membership.noteIndirectAck(peer, indirectAck.target());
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
            if (link != null) {
                receipts.inquiries().exchanged(peer, link.exchange().requests(), answer);
            }
            return answers.receive(peer, link, answer);
        }

        @Override
        public List<DigestRequest> state(Message.State state) {
            streams.apply(peer, link, state);
            return List.of();
        }

        @Override
        public List<DigestRequest> symbols(Message.Symbols symbols) {
            if (link != null) {
                streams.continueSketch(peer, link, symbols);
            }
            return List.of();
        }

        @Override
        public List<DigestRequest> stateSymbols(Message.StateSymbols symbols) {
            if (link != null) {
                streams.continueStateSketch(peer, link, symbols);
            }
            return List.of();
        }

        @Override
        public List<DigestRequest> exchange(Message.Exchange exchange) {
            throw isRequest();
        }

        @Override
        public List<DigestRequest> stateRequest(Message.StateRequest request) {
            throw isRequest();
        }

        @Override
        public List<DigestRequest> sketchRequest(Message.SketchRequest request) {
            throw isRequest();
        }

        @Override
        public List<DigestRequest> stateSketchRequest(Message.StateSketchRequest request) {
            throw isRequest();
        }

        private IllegalArgumentException isRequest() {
            return new IllegalArgumentException("a request is answered, not received");
        }
    }
}
