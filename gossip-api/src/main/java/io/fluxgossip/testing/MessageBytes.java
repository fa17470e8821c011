package io.fluxgossip.testing;

import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.protocol.message.WireSize;

/**
 * Estimates the bytes that a message takes on a line. It uses the upper bounds of {@link WireSize}, whose surplus
 * stands for the headers of TCP and IP.
 */
final class MessageBytes implements Message.Cases<Integer> {

    /** Size of a frame without content, such as a request for further pieces. */
    static final int FRAME = 32;

    /** Usual size of a watermark, a symbol of a sketch, a heartbeat or a hashed write. */
    private static final int ITEM = 28;

    private static final MessageBytes CONTENT = new MessageBytes();

    private MessageBytes() {}

    static int of(Message message) {
        return FRAME + message.read(CONTENT);
    }

    private static int ofMemberUpdates(PiggybackedUpdates updates) {
        return updates.news().stream().mapToInt(WireSize::member).sum()
                + ITEM * (1 + updates.beats().size() + updates.absences().size());
    }

    @Override
    public Integer push(Message.Push push) {
        return WireSize.delta(push.delta());
    }

    @Override
    public Integer exchange(Message.Exchange exchange) {
        return exchange.requests().stream().mapToInt(WireSize::request).sum()
                + ofMemberUpdates(exchange.memberUpdates());
    }

    @Override
    public Integer answer(Message.Answer answer) {
        return answer.responses().stream().mapToInt(WireSize::response).sum()
                + Long.BYTES * answer.parts().size()
                + ITEM * answer.notOpen().size()
                + ofMemberUpdates(answer.memberUpdates());
    }

    @Override
    public Integer stateRequest(Message.StateRequest request) {
        return ITEM * request.digest().watermarks().size();
    }

    @Override
    public Integer state(Message.State state) {
        return WireSize.state(state);
    }

    @Override
    public Integer sketchRequest(Message.SketchRequest request) {
        return ITEM;
    }

    @Override
    public Integer symbols(Message.Symbols symbols) {
        return ITEM * symbols.symbols().size();
    }

    @Override
    public Integer stateSketchRequest(Message.StateSketchRequest request) {
        return ITEM;
    }

    @Override
    public Integer stateSymbols(Message.StateSymbols symbols) {
        return ITEM * symbols.symbols().size();
    }

    @Override
    public Integer announce(Message.Announce announce) {
        return ITEM * announce.held().watermarks().size();
    }

    @Override
    public Integer prune(Message.Prune prune) {
        return ITEM;
    }

    @Override
    public Integer pingReq(Message.PingReq pingReq) {
        return ITEM;
    }

    @Override
    public Integer indirectAck(Message.IndirectAck indirectAck) {
        return ITEM;
    }

    @Override
    public Integer receiptRequest(Message.ReceiptRequest request) {
        KeyRanges ranges = request.ranges();
        return ITEM * (1 + request.writes().size())
                + (ranges == null ? 0 : Long.BYTES * ranges.sums().size());
    }

    @Override
    public Integer receiptAnswer(Message.ReceiptAnswer answer) {
        KeyFindings keys = answer.keys();
        return ITEM
                + (keys == null ? 0 : keys.marks().size() + ITEM * keys.writes().size());
    }
}
