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
final class MessageBytes {

    /** Size of a frame without content, such as a request for further pieces. */
    static final int FRAME = 32;

    /** Usual size of a watermark, a symbol of a sketch, a heartbeat or a hashed write. */
    private static final int ITEM = 28;

    private MessageBytes() {}

    static int of(Message message) {
        return FRAME + ofContent(message);
    }

    private static int ofContent(Message message) {
        return switch (message) {
            case Message.Push push -> WireSize.delta(push.delta());
            case Message.Exchange exchange ->
                exchange.requests().stream().mapToInt(WireSize::request).sum()
                        + ofMemberUpdates(exchange.memberUpdates());
            case Message.Answer answer ->
                answer.responses().stream().mapToInt(WireSize::response).sum()
                        + Long.BYTES * answer.parts().size()
                        + ITEM * answer.notOpen().size()
                        + ofMemberUpdates(answer.memberUpdates());
            case Message.StateRequest request ->
                ITEM * request.digest().watermarks().size();
            case Message.State state -> WireSize.state(state);
            case Message.Symbols symbols -> ITEM * symbols.symbols().size();
            case Message.StateSymbols symbols -> ITEM * symbols.symbols().size();
            case Message.Announce announce ->
                ITEM * announce.held().watermarks().size();
            case Message.ReceiptRequest request -> {
                KeyRanges ranges = request.ranges();
                yield ITEM * (1 + request.writes().size())
                        + (ranges == null ? 0 : Long.BYTES * ranges.sums().size());
            }
            case Message.ReceiptAnswer answer -> {
                KeyFindings keys = answer.keys();
                yield ITEM
                        + (keys == null
                                ? 0
                                : keys.marks().size() + ITEM * keys.writes().size());
            }
            case Message.SketchRequest _,
                    Message.StateSketchRequest _,
                    Message.Prune _,
                    Message.PingReq _,
                    Message.IndirectAck _ -> ITEM;
        };
    }

    private static int ofMemberUpdates(PiggybackedUpdates updates) {
        return updates.news().stream().mapToInt(WireSize::member).sum()
                + ITEM * (1 + updates.beats().size() + updates.absences().size());
    }
}
