// src/main/java/shop/Deflating.java
package shop;

import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import java.util.Arrays;
import java.util.zip.*;

/**
 * Deflates each value with a sample value as its dictionary. The limits of a topic see only the deflated size, so
 * {@code maxBytes} limits the plain one.
 */
record Deflating<T>(Codec<T> plain, Bytes sample, int maxBytes) implements Codec<T> {

    @Override
    public Bytes encode(T value) {
        Bytes whole = plain.encode(value);
        if (whole.size() > maxBytes) {
            throw new IllegalArgumentException("the value has " + whole.size() + " bytes, limit " + maxBytes);
        }
        Deflater deflater = new Deflater(Deflater.BEST_SPEED, /* nowrap= */ true);
        try {
            deflater.setDictionary(sample.toArray());
            deflater.setInput(whole.toArray());
            deflater.finish();
            byte[] packed = new byte[whole.size() + whole.size() / 8 + 64];
            return Bytes.wrap(Arrays.copyOf(packed, deflater.deflate(packed)));
        } finally {
            deflater.end();
        }
    }

    @Override
    public T decode(Bytes packed) {
        Inflater inflater = new Inflater(/* nowrap= */ true);
        try {
            inflater.setDictionary(sample.toArray());
            inflater.setInput(packed.toArray());
            byte[] whole = new byte[maxBytes + 1];
            int size = inflater.inflate(whole);
            if (!inflater.finished() || size > maxBytes) {
                throw new IllegalArgumentException("the value is cut off, or has more than " + maxBytes + " bytes");
            }
            return plain.decode(Bytes.wrap(Arrays.copyOf(whole, size)));
        } catch (DataFormatException failure) {
            throw new IllegalArgumentException("the value is not deflated", failure);
        } finally {
            inflater.end();
        }
    }
}
