package io.fluxgossip.protocol.sketch;

import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.store.Replica;

/**
 * The sending side of a comparison of states: streams a {@link Sketch} of the versions of the last write to each key. A
 * peer requests it when the two replicas have diverged, which means that they hold different entries although they have
 * received the same parts of all histories. The peer decodes it with {@link IncomingStateSketch}.
 *
 * <p>The versions are collected once, when the request arrives, so that all symbols describe the same state. They are
 * sent in messages of growing size, called <i>pieces</i>: 1, 1, 2, 4 and 8 symbols, then an eighth of the symbols sent
 * so far, but at least 16 and at most 2,000.
 */
public final class StateSketchReader implements PieceReader {

    /**
     * Smallest size of a piece once this many symbols have been sent. Earlier pieces are smaller, because the first
     * symbols of a large state are costly to compute, and the node can do other work between two pieces.
     */
    private static final int MIN_PIECE_SYMBOLS = 16;

    /** The symbols sent so far, divided by the size of the next piece. So at most one in eight is sent in vain. */
    private static final int GROWTH_DIVISOR = 8;

    private static final int MAX_PIECE_SYMBOLS = 2_000;
    private static final int SYMBOL_BYTES = 28;

    private final String topic;
    private final Sketch sketch = new Sketch();

    /** Total number of symbols after which the stream ends. */
    private final int maxSymbols;

    /** Creates the sketch of a replica, as it was at the timestamp that the request names. */
    public StateSketchReader(Message.StateSketchRequest request, Replica replica) {
        topic = request.topic();
        HashedOrigins origins = new HashedOrigins(request.key(), replica);
        int itemCount = origins.forEachStateItem(replica, request.upTo(), sketch::add);
        maxSymbols = maxSymbolsFor(itemCount, replica);
    }

    private StateSketchReader(String topic) {
        this.topic = topic;
        maxSymbols = 0;
    }

    /** Returns a reader that ends at once without symbols, for a topic that is not open on this node. */
    public static StateSketchReader empty(Message.StateSketchRequest request) {
        return new StateSketchReader(request.topic());
    }

    /**
     * Returns the number of symbols beyond which it is cheaper to send the entries: as many as have their size, but at
     * least 128 and half the keys. Three for each key suffice even if the nodes have other versions of all keys.
     */
    static int maxSymbolsFor(int itemCount, Replica replica) {
        int bySize = (int) Math.min(3L * itemCount, replica.bytes() / SYMBOL_BYTES);
        return Math.max(Math.max(8 * MIN_PIECE_SYMBOLS, itemCount / 2), bySize);
    }

    @Override
    public Message.StateSymbols next(long nowMillis) {
        int sent = sketch.symbolCount();
        int pieceSize =
                sent < MIN_PIECE_SYMBOLS ? Math.max(1, sent) : Math.max(MIN_PIECE_SYMBOLS, sent / GROWTH_DIVISOR);
        int count = Math.min(Math.min(MAX_PIECE_SYMBOLS, pieceSize), Math.max(0, maxSymbols - sent));
        return new Message.StateSymbols(topic, sent, sketch.next(count), sketch.symbolCount() >= maxSymbols);
    }
}
