package io.fluxgossip.protocol.sketch;

import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import java.util.List;

/**
 * Splits a sketch into pieces, each a quarter of the sum of the previous ones, so that few symbols are sent in
 * vain and few round trips are needed.
 *
 * @param limit symbols, after which no more are made
 */
public record SketchReader(String topic, Sketch sketch, int limit) implements PieceReader {

    /** No piece has less, but for the first in an answer. */
    private static final int MIN_SYMBOLS = 4;

    /** No piece has more. */
    private static final int MAX_SYMBOLS = 2_000;

    /** One that ends at once: the asking node has to compare in another way. */
    public static SketchReader ofNothing(String topic) {
        return new SketchReader(topic, new Sketch(), 0);
    }

    @Override
    public Message.Symbols next(long nowMillis) {
        int from = sketch.made();
        int count = Math.max(0, Math.min(Math.min(MAX_SYMBOLS, Math.max(MIN_SYMBOLS, from / 4)), limit - from));
        List<CodedSymbol> symbols = sketch.next(count);
        return new Message.Symbols(topic, from, symbols, sketch.made() >= limit);
    }
}
