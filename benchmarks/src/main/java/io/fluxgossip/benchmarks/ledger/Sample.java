package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import reactor.core.publisher.Flux;

/**
 * A written value that names its key and the number of its write, so that a subscriber can report it to {@link
 * Staleness}.
 *
 * @param bytes the size of the encoded value, which is padded
 */
public record Sample(String key, long number, int bytes) {

    /** Encodes a sample in exactly its number of bytes. */
    public static final Codec<Sample> CODEC = new Codec<>() {
        @Override
        public Bytes encode(Sample sample) {
            return Bytes.wrap(sample.encode());
        }

        @Override
        public Sample decode(Bytes encoded) {
            return Sample.decode(encoded.asByteBuffer());
        }
    };

    private byte[] encode() {
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(bytes)
                .putLong(number)
                .put((byte) name.length)
                .put(name)
                .array();
    }

    private static Sample decode(ByteBuffer encoded) {
        long number = encoded.getLong();
        byte[] name = new byte[encoded.get()];
        encoded.get(name);
        return new Sample(new String(name, StandardCharsets.UTF_8), number, encoded.limit());
    }

    /** Returns the values that a stream of changes puts. */
    public static Flux<Sample> putBy(Flux<Change<String, Sample>> changes) {
        return changes.handle((change, sink) -> {
            if (change instanceof Change.Put<String, Sample> put) {
                sink.next(put.value());
            }
        });
    }
}
