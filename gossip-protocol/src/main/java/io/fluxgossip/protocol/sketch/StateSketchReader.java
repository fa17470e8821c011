package io.fluxgossip.protocol.sketch;

import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;

/**
 * The sending side of a comparison of states: streams a {@link Sketch} of the versions of the last write to each key. A
 * peer requests it when the two replicas have diverged, which means that they hold different entries although they have
 * received the same parts of all histories. The peer decodes it with {@link IncomingStateSketch}.
 *
 * <p>A snapshot of the versions is taken when the request arrives, so all symbols describe the same state. They are
 * sent in messages of growing size, called <i>pieces</i>: 1, 1, 2, 4 and 8 symbols, then an eighth of the symbols sent
 * so far, but at least 16 and at most 2,000.
 */
public final class StateSketchReader implements PieceReader {

    /**
     * Smallest size of a piece once this many symbols have been sent. Earlier pieces are smaller, because a few
     * differences need only a few symbols.
     */
    private static final int MIN_PIECE_SYMBOLS = 16;

    /** The symbols sent so far, divided by the size of the next piece. So at most one in eight is sent in vain. */
    private static final int GROWTH_DIVISOR = 8;

    private static final int MAX_PIECE_SYMBOLS = 2_000;

    private final String topic;
    private final StateSketch sketch;

    /** Creates the sketch of a replica, as it was at the timestamp that the request names. */
    public StateSketchReader(Message.StateSketchRequest request, Replica replica) {
        topic = request.topic();
        sketch = new StateSketch(request.key(), replica, request.upTo());
    }

    @Override
    public boolean computeSlice() {
        return sketch.computeSlice(nextPieceSize());
    }

    @Override
    public Message.StateSymbols next(long nowMillis) {
        int sent = sketch.symbolCount();
        List<CodedSymbol> symbols = sketch.next(nextPieceSize());
        return new Message.StateSymbols(topic, sent, symbols, sketch.symbolCount() >= sketch.maxSymbols());
    }

    private int nextPieceSize() {
        int sent = sketch.symbolCount();
        int pieceSize =
                sent < MIN_PIECE_SYMBOLS ? Math.max(1, sent) : Math.max(MIN_PIECE_SYMBOLS, sent / GROWTH_DIVISOR);
        return Math.min(Math.min(MAX_PIECE_SYMBOLS, pieceSize), Math.max(0, sketch.maxSymbols() - sent));
    }

    @Override
    public void close() {
        sketch.close();
    }
}
