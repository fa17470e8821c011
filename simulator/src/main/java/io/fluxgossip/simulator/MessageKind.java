package io.fluxgossip.simulator;

import io.fluxgossip.protocol.message.Message;

/** The kinds of message that are counted separately. */
public enum MessageKind {
    PUSH("push"),
    ANNOUNCE("announce"),
    PRUNE("prune"),
    EXCHANGE("exchange"),
    ANSWER("answer"),
    STATE_REQUEST("stateRequest"),
    STATE("state"),
    SKETCH_REQUEST("sketchRequest"),
    SYMBOLS("symbols"),
    STATE_SKETCH_REQUEST("stateSketchRequest"),
    STATE_SYMBOLS("stateSymbols"),
    PING_REQ("pingReq"),
    INDIRECT_ACK("indirectAck"),
    RECEIPT_REQUEST("receiptRequest"),
    RECEIPT_ANSWER("receiptAnswer");

    private final String word;

    MessageKind(String word) {
        this.word = word;
    }

    public static MessageKind of(Message message) {
        return switch (message) {
            case Message.Push _ -> PUSH;
            case Message.Exchange _ -> EXCHANGE;
            case Message.Answer _ -> ANSWER;
            case Message.StateRequest _ -> STATE_REQUEST;
            case Message.State _ -> STATE;
            case Message.SketchRequest _ -> SKETCH_REQUEST;
            case Message.StateSketchRequest _ -> STATE_SKETCH_REQUEST;
            case Message.StateSymbols _ -> STATE_SYMBOLS;
            case Message.Symbols _ -> SYMBOLS;
            case Message.Announce _ -> ANNOUNCE;
            case Message.Prune _ -> PRUNE;
            case Message.PingReq _ -> PING_REQ;
            case Message.IndirectAck _ -> INDIRECT_ACK;
            case Message.ReceiptRequest _ -> RECEIPT_REQUEST;
            case Message.ReceiptAnswer _ -> RECEIPT_ANSWER;
        };
    }

    /** Returns the name used in the JSON output of the command line. */
    @Override
    public String toString() {
        return word;
    }
}
