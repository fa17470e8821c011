package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import java.util.List;

/**
 * The core's entry point for <i>receipts</i>, the answers of members to whether they hold certain writes. It passes
 * received messages, closed connections and the end of an input to the four parts that handle receipts:
 *
 * <ul>
 *   <li>{@link ReceiptRequester} asks members about single writes.
 *   <li>{@link StateInquiries} asks members about the whole state of a topic.
 *   <li>{@link ReceiptResponder} answers the requests of other nodes.
 *   <li>{@link ReceiptRouter} forwards requests and answers between nodes that have no connection.
 * </ul>
 */
public final class ReceiptDispatcher {

    private final ReceiptRequester requester;
    private final StateInquiries inquiries;
    private final ReceiptResponder responder;
    private final ReceiptRouter router;

    public ReceiptDispatcher(
            ReceiptRequester requester, StateInquiries inquiries, ReceiptResponder responder, ReceiptRouter router) {
        this.requester = requester;
        this.inquiries = inquiries;
        this.responder = responder;
        this.router = router;
    }

    /** Called when a peer reports that it does not have a topic open. */
    public void onTopicClosedAt(NodeId peer, String topic) {
        inquiries.onTopicClosedAt(peer, topic);
    }

    /** Called with each answer to an exchange, which can confirm an inquiry that uses watermarks. */
    public void onExchangeAnswered(NodeId peer, List<DigestRequest> requests, Message.Answer answer) {
        inquiries.onExchangeAnswer(peer, requests, answer);
    }

    /** Answers a peer's request, or forwards it if it is addressed to another member. */
    public void receive(NodeId peer, Message.ReceiptRequest request) {
        NodeId target = request.target();
        if (target == null) {
            responder.onRequest(peer, request);
        } else {
            router.forwardRequest(peer, target, request);
        }
    }

    /** Offers an answer to each part that sends requests. At most one knows its number; the others ignore it. */
    public void receive(NodeId peer, Message.ReceiptAnswer answer) {
        requester.onAnswer(peer, answer);
        inquiries.onAnswer(peer, answer);
        router.onAnswer(peer, answer);
    }

    /** Called when the connection to a peer has closed, which ends the requests that were sent over it. */
    public void onDisconnected(NodeId peer) {
        requester.onDisconnected(peer);
        responder.onDisconnected(peer);
    }

    /** Continues the requests and inquiries that wait for writes to arrive here. Called at the end of an input. */
    public void checkAwaitedWrites() {
        responder.checkPendingRequests();
        inquiries.checkAwaitedWrites();
    }
}
