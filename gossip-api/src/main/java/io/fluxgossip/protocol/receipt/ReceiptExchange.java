package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Message;

/** Passes messages and events to the parts that ask for receipts, answer with them, and forward them. */
public record ReceiptExchange(
        Receipts questions, StateInquiries inquiries, ReceiptAnswers answers, QuestionRoutes routes) {

    /** A peer asks. */
    public void receive(NodeId peer, Message.ReceiptRequest request) {
        NodeId target = request.target();
        if (target == null) {
            answers.asked(peer, request);
        } else {
            routes.forward(peer, target, request);
        }
    }

    /** A peer answers. The number of the question is known to one of the parts at most. */
    public void receive(NodeId peer, Message.ReceiptAnswer answer) {
        questions.answered(peer, answer);
        inquiries.answered(peer, answer);
        routes.passBack(peer, answer);
    }

    /** A connection has ended. */
    public void gone(NodeId peer) {
        questions.gone(peer);
        answers.gone(peer);
    }

    /** At the end of an input: continues what has waited for writes that have arrived. */
    public void review() {
        answers.review();
        inquiries.review();
    }
}
