package io.fluxgossip.codec;

import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.protocol.merge.Packer;
import io.fluxgossip.protocol.merge.Unpacker;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Converts the payload of an event for all members. The value of an event begins with the names of its recipients;
 * without names it is for all members. A record, so that specs are equal.
 */
public record EventCodec<T>(Codec<T> payloads) implements Codec<T> {

    @Override
    public Bytes encode(T payload) {
        return value(List.of(), payloads.encode(payload));
    }

    @Override
    public T decode(Bytes value) {
        return payloads.decode(payloadOf(value));
    }

    /** Returns the value of an event for these members. */
    public static Bytes value(List<String> recipients, Bytes payload) {
        if (recipients.isEmpty()) {
            ByteBuffer value = ByteBuffer.allocate(1 + payload.size()).put((byte) 0);
            payload.writeTo(value);
            return Bytes.wrap(value.array());
        }
        return new Packer()
                .writeWithLength(
                        Packer.packList(recipients.stream().map(Bytes::utf8).toList()))
                .writeRaw(payload)
                .toBytes();
    }

    /** Returns the payload in bytes. */
    public static Bytes payloadOf(Bytes value) {
        if (isForAll(value)) {
            return value.from(1);
        }
        Unpacker in = new Unpacker(value);
        in.readWithLength();
        return in.readRemaining();
    }

    /** Whether this member is to receive the event. */
    public static boolean isFor(String member, Bytes value) {
        return isForAll(value)
                || Unpacker.unpackList(new Unpacker(value).readWithLength()).contains(Bytes.utf8(member));
    }

    /** The value begins with the size of all names. */
    private static boolean isForAll(Bytes value) {
        return value.size() > 0 && value.at(0) == 0;
    }

    @Override
    public String toString() {
        return "event of " + payloads;
    }
}
