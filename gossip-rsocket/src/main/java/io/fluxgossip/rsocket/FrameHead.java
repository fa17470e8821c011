package io.fluxgossip.rsocket;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The parsed header of an RSocket frame, with the tests that {@link FrameFilter} needs to validate the frame. The
 * header has a stream id of 4 bytes, then 6 bits for the type and 10 bits of flags.
 *
 * @param kind the frame type; null if this protocol does not use it, or if the frame is shorter than a header
 * @param type the number of the frame type
 * @param stream the stream id; 0 for frames about the whole connection
 * @param bodyBytes the number of bytes after the header; negative if the frame is shorter than a header
 */
record FrameHead(@Nullable Kind kind, int type, int stream, int flags, int bodyBytes) {

    /** The frame types that this protocol uses, each with its number and the minimum size of its body in bytes. */
    enum Kind {
        SETUP(0x01, 12),
        KEEP_ALIVE(0x03, 8),
        REQUEST_RESPONSE(0x04, 0),
        FIRE_AND_FORGET(0x05, 0),
        REQUEST_STREAM(0x06, 4),
        REQUEST_N(0x08, 4),
        CANCEL(0x09, 0),
        PAYLOAD(0x0A, 0),
        ERROR(0x0B, 4);

        /** The kinds, indexed by the number of their type; null for types that are not used. */
        private static final @Nullable Kind[] BY_TYPE = new Kind[1 << 6];

        static {
            for (Kind kind : values()) {
                BY_TYPE[kind.type] = kind;
            }
        }

        private final int type;
        private final int minBodyBytes;

        Kind(int type, int minBodyBytes) {
            this.type = type;
            this.minBodyBytes = minBodyBytes;
        }
    }

    static final int HEAD_BYTES = 6;
    private static final int FLAGS_BITS = 10;
    private static final int IGNORE = 0x200;
    private static final int METADATA = 0x100;
    private static final int FOLLOWS = 0x80;
    private static final int RESPOND = 0x80;
    private static final int COMPLETE = 0x40;
    private static final int NEXT = 0x20;

    /**
     * Parses the header of a frame, without changing the indexes of the buffer.
     *
     * @param frame begins with its length prefix
     */
    static FrameHead of(ByteBuf frame) {
        int headerIndex = frame.readerIndex() + FrameDecoder.LENGTH_BYTES;
        int bodyBytes = frame.readableBytes() - FrameDecoder.LENGTH_BYTES - HEAD_BYTES;
        if (bodyBytes < 0) {
            return new FrameHead(null, 0, 0, 0, bodyBytes);
        }
        int typeAndFlags = frame.getUnsignedShort(headerIndex + Integer.BYTES);
        int type = typeAndFlags >> FLAGS_BITS;
        return new FrameHead(
                Kind.BY_TYPE[type], type, frame.getInt(headerIndex), typeAndFlags & (1 << FLAGS_BITS) - 1, bodyBytes);
    }

    /** Returns why this frame is invalid in any state of the connection; empty if it is well-formed. */
    Optional<String> fault() {
        if (bodyBytes < 0) {
            return Optional.of("a frame without a head");
        }
        if (kind == null) {
            return isIgnorable()
                    ? Optional.empty()
                    : Optional.of("a frame of type " + type + ", which this protocol does not have");
        }
        if (hasFlag(METADATA)) {
            return Optional.of("metadata, which this protocol does not have");
        }
        boolean isConnectionFrame = kind == Kind.SETUP || kind == Kind.KEEP_ALIVE;
        boolean hasValidBody =
                bodyBytes >= kind.minBodyBytes && (kind != Kind.PAYLOAD || hasFlag(NEXT) || hasFlag(COMPLETE));
        boolean hasValidStream = stream >= 0 && (kind == Kind.ERROR || isConnectionFrame == (stream == 0));
        return hasValidBody && hasValidStream ? Optional.empty() : Optional.of("a broken frame of type " + kind);
    }

    /** Whether this protocol does not use the type of the frame, and its sender allows it to be ignored. */
    boolean isIgnorable() {
        return kind == null && hasFlag(IGNORE);
    }

    private boolean hasFlag(int flag) {
        return (flags & flag) != 0;
    }

    /** Whether this is a keep-alive frame that the receiver has to answer. */
    boolean isKeepAliveRequest() {
        return kind == Kind.KEEP_ALIVE && hasFlag(RESPOND);
    }

    /** Whether the frame contains a complete message that needs no answer. */
    boolean isNotice() {
        return kind == Kind.FIRE_AND_FORGET && !hasFlag(FOLLOWS);
    }

    /** Whether this frame opens a stream. */
    boolean isRequest() {
        return kind == Kind.REQUEST_RESPONSE || kind == Kind.FIRE_AND_FORGET || kind == Kind.REQUEST_STREAM;
    }

    /** Whether this is a fragment, and further fragments of the same message follow. */
    boolean hasMoreFragments() {
        return hasFlag(FOLLOWS) && (isRequest() || (kind == Kind.PAYLOAD && !hasFlag(COMPLETE)));
    }

    /** Whether this frame ends a fragmented message on its stream: as the last fragment, or by aborting it. */
    boolean endsMessage() {
        return kind == Kind.CANCEL
                || kind == Kind.ERROR
                || (kind == Kind.PAYLOAD && hasFlag(NEXT) && !hasMoreFragments());
    }

    /** Whether the stream was opened by the node that opened the connection, which uses the odd stream ids. */
    boolean isClientStream() {
        return (stream & 1) == 1;
    }
}
