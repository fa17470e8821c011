package io.fluxgossip.codec;

import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import java.util.function.Function;

/** The codecs that {@link Codec} offers. */
public final class Codecs {

    public static final Codec<String> UTF8 = new Functions<>("utf8", Bytes::utf8, Bytes::toUtf8);

    public static final Codec<byte[]> BYTES = new Functions<>("bytes", Bytes::copyOf, Bytes::toArray);

    private Codecs() {}

    /** A codec made of two functions. */
    public record Functions<T>(String name, Function<T, Bytes> encoder, Function<Bytes, T> decoder)
            implements Codec<T> {

        @Override
        public Bytes encode(T object) {
            return encoder.apply(object);
        }

        @Override
        public T decode(Bytes bytes) {
            return decoder.apply(bytes);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** A codec for JSON. */
    public record Json<T>(CheckedJson<T> json) implements Codec<T> {
        @Override
        public Bytes encode(T object) {
            return json.encode(object);
        }

        @Override
        public T decode(Bytes bytes) {
            return json.decode(bytes);
        }

        @Override
        public String toString() {
            return json.toString();
        }
    }
}
