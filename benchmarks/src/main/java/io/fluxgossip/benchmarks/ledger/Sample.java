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
            return Bytes.copyOf(sample.encode());
        }

        @Override
        public Sample decode(Bytes encoded) {
            return Sample.decode(encoded.toArray());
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

    private static Sample decode(byte[] encoded) {
        String key = new String(encoded, Long.BYTES + 1, encoded[Long.BYTES], StandardCharsets.UTF_8);
        return new Sample(key, ByteBuffer.wrap(encoded).getLong(), encoded.length);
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
