package io.fluxgossip.protocol.sketch;

import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import java.util.List;

/**
 * The sending side of a comparison of digests: streams the symbols of a {@link Sketch} of this node's digest to a peer,
 * which decodes them with {@link IncomingDigestSketch}.
 *
 * <p>Each message, or <i>piece</i>, has a quarter as many symbols as all previous ones together. So a large difference
 * needs few round trips, and few symbols are sent beyond those that the peer needs.
 */
public final class DigestSketchReader implements PieceReader {

    /** Smallest number of symbols in a piece, unless fewer remain until {@link #maxSymbols}. */
    private static final int MIN_PIECE_SYMBOLS = 4;

    /**
     * Number of symbols in the first piece of a sketch that starts again for a distant peer. Those of the answer have
     * not sufficed, and each further piece holds up all exchanges of the peer for a round trip.
     */
    private static final int RESTART_SYMBOLS = 12;

    /** Round trip from which a peer is distant. For a nearer one, a further piece costs less than spare symbols. */
    private static final long DISTANT_MILLIS = 50;

    private static final int MAX_PIECE_SYMBOLS = 2_000;

    private final String topic;
    private final Sketch sketch;
    private final int maxSymbols;
    private final int firstPieceSymbols;

    /**
     * Creates a reader that continues after the symbols that the sketch has already produced.
     *
     * @param maxSymbols total number of symbols after which the stream ends
     * @param roundTripMillis the time that the peer has last taken to answer; 0 if it is unknown
     */
    public DigestSketchReader(String topic, Sketch sketch, int maxSymbols, long roundTripMillis) {
        this.topic = topic;
        this.sketch = sketch;
        this.maxSymbols = maxSymbols;
        this.firstPieceSymbols = roundTripMillis < DISTANT_MILLIS ? MIN_PIECE_SYMBOLS : RESTART_SYMBOLS;
    }

    /** Returns a reader that ends at once without symbols, so that the peer has to compare in another way. */
    public static DigestSketchReader empty(String topic) {
        return new DigestSketchReader(topic, new Sketch(), 0, 0);
    }

    @Override
    public Message.Symbols next(long nowMillis) {
        int sent = sketch.symbolCount();
        int pieceSize = sent == 0 ? firstPieceSymbols : Math.clamp(sent / 4, MIN_PIECE_SYMBOLS, MAX_PIECE_SYMBOLS);
        int count = Math.clamp(maxSymbols - sent, 0, pieceSize);
        List<CodedSymbol> symbols = sketch.next(count);
        return new Message.Symbols(topic, sent, symbols, sketch.symbolCount() >= maxSymbols);
    }
}
