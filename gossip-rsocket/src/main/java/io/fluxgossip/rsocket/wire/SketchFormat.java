package io.fluxgossip.rsocket.wire;

import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.DigestResponse.Sketched;
import io.fluxgossip.protocol.message.Message.SketchRequest;
import io.fluxgossip.protocol.message.Message.StateSketchRequest;
import io.fluxgossip.protocol.message.Message.StateSymbols;
import io.fluxgossip.protocol.message.Message.Symbols;
import io.fluxgossip.protocol.message.SketchKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the messages about sketches in protobuf. A <i>sketch</i> is an unbounded sequence of
 * {@link CodedSymbol}s that summarizes a set (a rateless invertible Bloom lookup table). A peer subtracts its own
 * symbols, and can decode the difference between the two sets after a number of symbols proportional to that
 * difference.
 *
 * <p>The sketch of a digest begins in a {@link Sketched} response (the <i>offer</i>). A {@link SketchRequest} asks for
 * more symbols, which are streamed in pieces of {@link Symbols}. For the sketch of the entries of a topic, the messages
 * are {@link StateSketchRequest} and {@link StateSymbols}.
 */
final class SketchFormat {

    /** The first field of all requests and pieces. */
    private static final int TOPIC = 1 << Tags.SHIFT | Tags.LENGTH;

    /** The key of the sketch's hash function, in both requests. */
    private static final int KEY = 2 << Tags.SHIFT | Tags.LENGTH;

    /** In SketchRequest: the number of symbols that the sender has already received. */
    private static final int REQUESTED_FROM = 3 << Tags.SHIFT | Tags.VARINT;

    /** In StateSketchRequest: the timestamp up to which writes are included in the sketch. */
    private static final int UP_TO = 3 << Tags.SHIFT | Tags.FIXED64;

    // Fields of Symbols and StateSymbols. FROM is the index of the first symbol of the piece.
    private static final int FROM = 2 << Tags.SHIFT | Tags.VARINT;
    private static final int SYMBOLS = 3 << Tags.SHIFT | Tags.LENGTH;
    private static final int LAST = 4 << Tags.SHIFT | Tags.VARINT;

    // Fields of Sketched
    private static final int OFFERED_KEY = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int OFFERED_ORIGINS = 2 << Tags.SHIFT | Tags.VARINT;
    private static final int OFFERED_SYMBOLS = 3 << Tags.SHIFT | Tags.LENGTH;

    private SketchFormat() {}

    static void writeOffer(Sketched sketched, FieldWriter out) {
        SketchKeyFormat.write(OFFERED_KEY, sketched.key(), out);
        out.number(OFFERED_ORIGINS, sketched.origins());
        writeSymbols(OFFERED_SYMBOLS, sketched.symbols(), out);
    }

    static Sketched readOffer(String topic, int state, FieldReader in) {
        SketchKey key = null;
        int origins = 0;
        List<CodedSymbol> symbols = List.of();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case OFFERED_KEY -> key = SketchKeyFormat.read(in);
                case OFFERED_ORIGINS -> origins = in.intNumber("number of origins");
                case OFFERED_SYMBOLS -> symbols = readSymbols(in);
                default -> in.skip(tag);
            }
        }
        return new Sketched(topic, in.required("key of a sketch", key), origins, symbols, state);
    }

    static void writeRequest(SketchRequest request, FieldWriter out) {
        out.text(TOPIC, request.topic());
        SketchKeyFormat.write(KEY, request.key(), out);
        out.number(REQUESTED_FROM, request.from());
    }

    static SketchRequest readRequest(FieldReader in) {
        String topic = null;
        SketchKey key = null;
        int from = 0;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case TOPIC -> topic = in.topic();
                case KEY -> key = SketchKeyFormat.read(in);
                case REQUESTED_FROM -> from = in.intNumber("place of a symbol");
                default -> in.skip(tag);
            }
        }
        return new SketchRequest(in.required("topic", topic), in.required("key of a sketch", key), from);
    }

    static void writePiece(Symbols piece, FieldWriter out) {
        writeRange(piece.topic(), piece.from(), piece.symbols(), piece.last(), out);
    }

    static Symbols readPiece(FieldReader in) {
        SymbolRange range = readRange(in);
        return new Symbols(range.topic(), range.from(), range.symbols(), range.last());
    }

    static void writeStateRequest(StateSketchRequest request, FieldWriter out) {
        out.text(TOPIC, request.topic());
        SketchKeyFormat.write(KEY, request.key(), out);
        out.fixed64(UP_TO, request.upTo());
    }

    static StateSketchRequest readStateRequest(FieldReader in) {
        String topic = null;
        SketchKey key = null;
        long upTo = 0;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case TOPIC -> topic = in.topic();
                case KEY -> key = SketchKeyFormat.read(in);
                case UP_TO -> upTo = in.timestamp("end of a state");
                default -> in.skip(tag);
            }
        }
        return new StateSketchRequest(in.required("topic", topic), in.required("key of a sketch", key), upTo);
    }

    static void writeStatePiece(StateSymbols piece, FieldWriter out) {
        writeRange(piece.topic(), piece.from(), piece.symbols(), piece.last(), out);
    }

    static StateSymbols readStatePiece(FieldReader in) {
        SymbolRange range = readRange(in);
        return new StateSymbols(range.topic(), range.from(), range.symbols(), range.last());
    }

    /** Consecutive symbols of a sketch: the fields that {@link Symbols} and {@link StateSymbols} have in common. */
    private record SymbolRange(String topic, int from, List<CodedSymbol> symbols, boolean last) {}

    private static void writeRange(String topic, int from, List<CodedSymbol> symbols, boolean last, FieldWriter out) {
        out.text(TOPIC, topic).number(FROM, from);
        writeSymbols(SYMBOLS, symbols, out);
        out.flag(LAST, last);
    }

    private static SymbolRange readRange(FieldReader in) {
        String topic = null;
        int from = 0;
        List<CodedSymbol> symbols = List.of();
        boolean last = false;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case TOPIC -> topic = in.topic();
                case FROM -> from = in.intNumber("place of a symbol");
                case SYMBOLS -> symbols = readSymbols(in);
                case LAST -> last = in.flag();
                default -> in.skip(tag);
            }
        }
        return new SymbolRange(in.required("topic", topic), from, symbols, last);
    }

    /** Writes the symbols as one field, with three words of 64 bits and a count of 32 bits for each. */
    private static void writeSymbols(int tag, List<CodedSymbol> symbols, FieldWriter out) {
        PackedNumbers packed = new PackedNumbers(symbols.size() * PackedNumbers.SYMBOL_BYTES);
        for (CodedSymbol symbol : symbols) {
            packed.putWord(symbol.origins())
                    .putWord(symbol.watermarks())
                    .putWord(symbol.checks())
                    .putCount(symbol.count());
        }
        out.bytes(tag, packed.bytes());
    }

    private static List<CodedSymbol> readSymbols(FieldReader in) {
        PackedNumbers packed = PackedNumbers.read("symbols", PackedNumbers.SYMBOL_BYTES, in);
        List<CodedSymbol> symbols = new ArrayList<>();
        while (packed.hasMore()) {
            symbols.add(new CodedSymbol(packed.nextWord(), packed.nextWord(), packed.nextWord(), packed.nextCount()));
        }
        return symbols;
    }
}
