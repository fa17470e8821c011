package io.fluxgossip.rsocket;

import io.fluxgossip.model.Address;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.Wire;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** A peer that writes arbitrary RSocket frames to a plain socket, and reads only when the test asks it to. */
final class RawPeer implements Closeable {

    static final int KEEP_ALIVE = 0x03;
    static final int REQUEST_RESPONSE = 0x04;
    static final int FIRE_AND_FORGET = 0x05;
    static final int REQUEST_STREAM = 0x06;
    static final int REQUEST_CHANNEL = 0x07;
    static final int PAYLOAD = 0x0A;

    static final int NO_FLAGS = 0;
    static final int NEXT = 0x20;
    static final int FOLLOWS = 0x80;

    private static final int SETUP = 0x01;
    private static final int FLAGS_BITS = 10;

    /** Size of the receive buffer. It is small, so that unread data soon backs up in the node. */
    private static final int RECEIVED_BYTES = 4 << 10;

    private static final byte[] MIME = "application/binary".getBytes(StandardCharsets.US_ASCII);

    private final Socket socket = new Socket();
    private int nextStream = 1;

    RawPeer(Address to) throws IOException {
        socket.setReceiveBufferSize(RECEIVED_BYTES);
        socket.connect(new InetSocketAddress(to.host(), to.port()), 10_000);
    }

    /** Writes arbitrary bytes. */
    RawPeer write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /** Writes a frame on an existing stream, or on the connection itself, which is stream 0. */
    RawPeer frame(int stream, int type, int flags, byte[] content) throws IOException {
        int length = 6 + content.length;
        return write(ByteBuffer.allocate(3 + length)
                .put((byte) (length >> 16))
                .putShort((short) length)
                .putInt(stream)
                .putShort((short) (type << FLAGS_BITS | flags))
                .put(content)
                .array());
    }

    /** Writes the first frame of a new stream, and returns the stream id. */
    int begin(int type, int flags, byte[] content) throws IOException {
        int stream = nextStream;
        nextStream += 2;
        frame(stream, type, flags, content);
        return stream;
    }

    /** Writes a SETUP frame with the longest possible keep-alive interval. */
    RawPeer setUp() throws IOException {
        byte[] content = ByteBuffer.allocate(14 + 2 * MIME.length)
                .putShort((short) 1)
                .putShort((short) 0)
                .putInt(Integer.MAX_VALUE)
                .putInt(Integer.MAX_VALUE)
                .put((byte) MIME.length)
                .put(MIME)
                .put((byte) MIME.length)
                .put(MIME)
                .array();
        return frame(0, SETUP, NO_FLAGS, content);
    }

    /** Sends a hello as a member of the cluster {@code test}, and waits for the welcome. */
    RawPeer greet(String name) throws IOException {
        Hello hello = new Hello("test", Hello.PROTOCOL, MemberState.of(new NodeId(name, 1), "", Map.of()));
        setUp().begin(REQUEST_RESPONSE, NO_FLAGS, Wire.bytes(new Frame.Greeting(hello)));
        new DataInputStream(socket.getInputStream()).readFully(new byte[9]);
        return this;
    }

    /** Waits until the node closes the connection, and returns the bytes received until then as text. */
    String readToEnd() throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
