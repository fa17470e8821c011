package io.fluxgossip.mvstore;

import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.FrameReader;
import io.fluxgossip.rsocket.wire.FrameWriter;
import io.fluxgossip.rsocket.wire.MalformedFrameException;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.storage.Storage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The format of a record: a CRC-32C of the rest, the time at which it was written, and a frame as it is sent to peers.
 */
final class RecordFormat {

    private static final int HEAD_BYTES = Integer.BYTES + Long.BYTES;

    /**
     * MVStore writes the last page of a map again when a record is appended. A larger record than this is therefore
     * followed by a <i>spacer</i>, an empty record that takes that page.
     */
    private static final int LARGE_RECORD_BYTES = 8 << 10;

    private RecordFormat() {}

    static byte[] write(Storage.JournalRecord next) {
        ByteBuf frame = new FrameWriter(new Frame.Tell(next.state())).write(UnpooledByteBufAllocator.DEFAULT);
        byte[] bytes = new byte[HEAD_BYTES + frame.readableBytes()];
        try {
            frame.getBytes(0, bytes, HEAD_BYTES, frame.readableBytes());
        } finally {
            frame.release();
        }
        ByteBuffer head = ByteBuffer.wrap(bytes).putLong(Integer.BYTES, next.writtenMillis());
        head.putInt(0, checksum(bytes));
        return bytes;
    }

    static boolean needsSpacer(byte[] record) {
        return record.length > LARGE_RECORD_BYTES;
    }

    /** Returns a record that changes nothing when it is applied. */
    static byte[] spacer(String topic) {
        return write(
                new Storage.JournalRecord(0, 0, new Message.State(topic, Delta.EMPTY, Delta.EMPTY, /* last= */ false)));
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** Whether the record is intact, according to its checksum. */
    static boolean isWhole(byte[] bytes) {
        return bytes.length > HEAD_BYTES && ByteBuffer.wrap(bytes).getInt() == checksum(bytes);
    }

    /** @throws MalformedFrameException if it was written by another version */
    static Storage.JournalRecord read(long generation, byte[] bytes, Origins origins) {
        ByteBuf frame = Unpooled.wrappedBuffer(bytes, HEAD_BYTES, bytes.length - HEAD_BYTES);
        if (FrameReader.read(frame, origins) instanceof Frame.Tell(Message.State state)) {
            return new Storage.JournalRecord(generation, ByteBuffer.wrap(bytes).getLong(Integer.BYTES), state);
        }
        throw new IllegalStateException("a record has an unexpected type");
    }
}
