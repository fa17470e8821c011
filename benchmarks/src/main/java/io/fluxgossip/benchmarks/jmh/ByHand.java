package io.fluxgossip.benchmarks.jmh;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Encodes a push with one segment by hand, without any checks: the lower bound for the codec. */
final class ByHand {

    private ByHand() {}

    static void write(Message.Push push, ByteBuffer out) {
        byte[] topic = push.topic().getBytes(StandardCharsets.US_ASCII);
        Segment segment = push.delta().segments().getFirst();
        byte[] name = segment.origin().name().getBytes(StandardCharsets.US_ASCII);
        int runSize = runSize(segment, name.length);
        int pushSize = 1 + sized(topic.length) + 1 + sized(runSize);
        out.put((byte) 0x0a);
        varint(pushSize, out);
        text((byte) 0x0a, topic, out);
        out.put((byte) 0x12);
        varint(runSize, out);
        text((byte) 0x0a, name, out);
        out.put((byte) 0x10);
        varint(segment.origin().generation(), out);
        out.put((byte) 0x19).putLong(Long.reverseBytes(segment.after()));
        out.put((byte) 0x20);
        varint(segment.upTo() - segment.after(), out);
        long last = segment.after();
        for (Entry entry : segment.entries()) {
            Bytes value = Objects.requireNonNull(entry.value());
            long step = entry.timestamp() - last;
            out.put((byte) 0x2a);
            varint(entrySize(entry, step), out);
            bytes((byte) 0x0a, entry.key(), out);
            bytes((byte) 0x12, value, out);
            out.put((byte) 0x18);
            varint(step, out);
            last = entry.timestamp();
        }
    }

    private static int runSize(Segment segment, int name) {
        int size = 1
                + sized(name)
                + 1
                + size(segment.origin().generation())
                + 9
                + 1
                + size(segment.upTo() - segment.after());
        long last = segment.after();
        for (Entry entry : segment.entries()) {
            long timestamp = entry.timestamp();
            size += 1 + sized(entrySize(entry, timestamp - last));
            last = timestamp;
        }
        return size;
    }

    private static int entrySize(Entry entry, long step) {
        int value = Objects.requireNonNull(entry.value()).size();
        return 1 + sized(entry.key().size()) + 1 + sized(value) + 1 + size(step);
    }

    /** Returns the size of a field of this many bytes, including its length prefix. */
    private static int sized(int bytes) {
        return size(bytes) + bytes;
    }

    private static int size(long number) {
        return (70 - Long.numberOfLeadingZeros(number | 1)) / 7;
    }

    private static void text(byte tag, byte[] text, ByteBuffer out) {
        out.put(tag);
        varint(text.length, out);
        out.put(text);
    }

    private static void bytes(byte tag, Bytes bytes, ByteBuffer out) {
        out.put(tag);
        varint(bytes.size(), out);
        out.put(bytes.asByteBuffer());
    }

    private static void varint(long number, ByteBuffer out) {
        long rest = number;
        while ((rest & ~0x7fL) != 0) {
            out.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        out.put((byte) rest);
    }
}
