package io.fluxgossip.codec;

import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The codecs that {@link Codec} offers. */
public final class Codecs {

    public static final Codec<String> UTF8 = new Functions<>("utf8", Bytes::utf8, Bytes::toUtf8);

    public static final Codec<byte[]> BYTES = new Functions<>("bytes", Bytes::copyOf, Bytes::toArray);

    /** Stands for any malformed bytes in a decoded text. */
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    private Codecs() {}

    /** Returns whether a codec is known to decode no other bytes to an equal object, as for well-formed text. */
    public static boolean hasOneEncoding(Codec<?> codec, @Nullable Object decoded) {
        return codec.equals(UTF8) && decoded instanceof String text && text.indexOf(REPLACEMENT_CHARACTER) < 0;
    }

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

    /** A codec made of two functions of the application; see {@link Codec#of}. */
    public record Converting<T>(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) implements Codec<T> {

        public Converting {
            Objects.requireNonNull(encoder, "encode");
            Objects.requireNonNull(decoder, "decode");
        }

        @Override
        public Bytes encode(T object) {
            return Bytes.copyOf(call(encoder, object));
        }

        @Override
        public T decode(Bytes bytes) {
            return call(decoder, bytes.toArray());
        }

        private static <A, B> B call(Conversion<A, B> function, A input) {
            try {
                return Objects.requireNonNull(function.apply(input), "the function returned null");
            } catch (RuntimeException unchecked) {
                throw unchecked;
            } catch (Exception checked) {
                if (checked instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                throw new IllegalArgumentException(checked);
            }
        }

        /** Tells codecs of different functions apart, for the error that a topic is open with another spec. */
        @Override
        public String toString() {
            return "Codec.of@" + Integer.toHexString(hashCode());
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

    /** Describes the error of a codec without a message that may quote a key or a value. */
    public static String describe(Codec<?> codec, Throwable fault) {
        if (fault instanceof UnfitValueException || codec.equals(UTF8)) {
            return String.valueOf(fault.getMessage());
        }
        return CheckedJson.kindOf(fault)
                + (codec instanceof Json<?> json
                        ? CheckedJson.placeOf(json.json().format(), fault)
                        : "") + " (the log level DEBUG shows the content)";
    }
}
