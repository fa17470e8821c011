package io.fluxgossip.rsocket.wire;

import io.fluxgossip.protocol.message.SketchKey;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Encodes and decodes, in protobuf, a digest that identifies origins by a keyed hash instead of their name. It has the
 * key, and for each origin its hash and its watermark: the timestamp up to which the sender holds its history. Several
 * forms of digest requests and responses share this layout.
 */
final class HashedDigestFormat {

    private static final int KEY = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int HELD = 2 << Tags.SHIFT | Tags.LENGTH;

    /** Size of one pair of hash and watermark. */
    private static final int HELD_BYTES = 2 * Long.BYTES;

    private HashedDigestFormat() {}

    static void write(SketchKey key, NavigableMap<Long, Long> held, FieldWriter out) {
        SketchKeyFormat.write(KEY, key, out);
        PackedNumbers packed = new PackedNumbers(held.size() * HELD_BYTES);
        held.forEach((hash, watermark) -> packed.putWord(hash).putWord(watermark));
        out.bytes(HELD, packed.bytes());
    }

    /** Reads the digest, and returns the request or response that the factory creates from it. */
    static <T> T read(FieldReader in, BiFunction<SketchKey, NavigableMap<Long, Long>, T> factory) {
        SketchKey key = null;
        NavigableMap<Long, Long> held = new TreeMap<>();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case KEY -> key = SketchKeyFormat.read(in);
                case HELD -> readWatermarksInto(held, in);
                default -> in.skip(tag);
            }
        }
        return factory.apply(in.required("key of a sketch", key), held);
    }

    private static void readWatermarksInto(NavigableMap<Long, Long> held, FieldReader in) {
        PackedNumbers packed = PackedNumbers.read("bytes of hashed watermarks", HELD_BYTES, in);
        while (packed.hasMore()) {
            held.put(packed.nextWord(), packed.nextWord());
        }
    }
}
