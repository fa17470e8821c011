package io.fluxgossip.rsocket;

import io.fluxgossip.model.Address;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import reactor.core.scheduler.Schedulers;

/**
 * Ways in which a hostile peer can try to exhaust a node. An attack is repeated when the node closes its connection.
 */
enum PeerAttack {
    STATE_THAT_IS_NOT_READ {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            byte[] request = Wire.bytes(new Frame.Tell(new Message.StateRequest("t", Digest.EMPTY)));
            RawPeer peer = sockets.greet();
            for (int i = 0; i < 100; i++) {
                peer.begin(RawPeer.REQUEST_STREAM, RawPeer.NO_FLAGS, withUnboundedDemand(request));
            }
        }
    },
    EXCHANGES_THAT_ARE_NOT_READ {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            Message.Exchange exchange = new Message.Exchange(List.of(new DigestRequest.Full("t", Digest.EMPTY, 0)));
            flood(sockets.greet(), RawPeer.REQUEST_RESPONSE, Wire.bytes(new Frame.Tell(exchange)));
        }
    },
    REFUSALS_THAT_ARE_NOT_READ {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            flood(sockets.greet(), RawPeer.REQUEST_RESPONSE, NOISE);
        }
    },
    /** Malformed frames that need no answer, so only the node's reading speed limits them. */
    BAD_FRAMES {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            flood(sockets.greet(), RawPeer.FIRE_AND_FORGET, NOISE);
        }
    },
    CHANNELS {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            flood(sockets.greet(), RawPeer.REQUEST_CHANNEL, withUnboundedDemand(NOISE));
        }
    },
    LARGE_KEEP_ALIVES {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            keepAlive(sockets.open().setUp(), 60_000);
        }
    },
    SMALL_KEEP_ALIVES {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            keepAlive(sockets.greet(), 64);
        }
    },
    /** The maximum number of unfinished messages, each of almost the maximum size, on each of a few connections. */
    UNFINISHED_MEGABYTES {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            RawPeer peer = sockets.greet();
            for (int message = 0; message < Bound.UNFINISHED.standard(); message++) {
                int stream = peer.begin(RawPeer.REQUEST_RESPONSE, RawPeer.FOLLOWS, new byte[60_000]);
                for (int i = 0; i < 15; i++) {
                    peer.frame(stream, RawPeer.PAYLOAD, RawPeer.FOLLOWS | RawPeer.NEXT, new byte[60_000]);
                }
            }
        }
    },
    /** One large unfinished message on each of many connections, none of which exceeds its own limit. */
    UNFINISHED_MEGABYTES_OF_MANY {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            RawPeer peer = sockets.greet(200);
            int stream = peer.begin(RawPeer.REQUEST_RESPONSE, RawPeer.FOLLOWS, new byte[60_000]);
            for (int i = 0; i < 15; i++) {
                peer.frame(stream, RawPeer.PAYLOAD, RawPeer.FOLLOWS | RawPeer.NEXT, new byte[60_000]);
            }
        }
    },
    UNFINISHED_BYTES {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            RawPeer peer = sockets.greet();
            while (true) {
                peer.begin(RawPeer.REQUEST_RESPONSE, RawPeer.FOLLOWS, new byte[1]);
            }
        }
    },
    IDLE_SOCKETS {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            sockets.open(2_000);
        }
    },
    /** Sends one byte at a time on each of many sockets. */
    SLOW_LORIS {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            sockets.open(500);
            sockets.writeToAll(new byte[1]);
        }
    },
    TLS_HANDSHAKES_THAT_ARE_DROPPED {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            byte[] hello = clientHello();
            while (true) {
                sockets.open(500).write(hello);
            }
        }
    },
    /** Sends hellos under new names, each of which becomes a member for a while. */
    HELLOS_OF_MANY_NAMES {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            try (RawPeer peer = sockets.open()) {
                peer.greet("ghost " + LAST.incrementAndGet());
            }
        }
    },
    KEYS {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            push(sockets.greet(), AttackedNode.FLOODED.name(), 1, new byte[10_000]);
        }
    },
    LARGE_PUSHES {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            push(sockets.greet(), AttackedNode.FLOODED.name(), 60, new byte[1_000]);
        }
    },
    MODES {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            push(sockets.greet(), Rights.MODES, 10, new byte[1_000]);
        }
    },
    ORIGINS {
        @Override
        void once(AttackerConnections sockets) throws IOException {
            push(sockets.greet(), AttackedNode.FLOODED.name(), 1_000, new byte[0]);
        }
    };

    private static final AtomicLong LAST = new AtomicLong();

    private static final byte[] NOISE = {-1};

    /** An action that runs during an attack. */
    interface Step {
        void run() throws IOException;
    }

    /** Runs the attack once. Returns when it is complete, or throws when the node closes the connection. */
    abstract void once(AttackerConnections sockets) throws IOException;

    /**
     * Repeats the attack for the given time.
     *
     * @param last runs at the end, while the attack continues and before its connections are closed
     */
    void repeatFor(Address target, Duration time, Step last) throws IOException {
        try (AttackerConnections sockets = new AttackerConnections(target)) {
            Schedulers.boundedElastic().schedule(() -> end(sockets, last), time.toMillis(), TimeUnit.MILLISECONDS);
            while (!sockets.isClosed()) {
                try {
                    once(sockets);
                } catch (IOException ended) {
                    // The loop reconnects.
                }
            }
        }
    }

    private static void end(AttackerConnections sockets, Step last) {
        try (sockets) {
            last.run();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private static void flood(RawPeer peer, int type, byte[] content) throws IOException {
        while (true) {
            peer.begin(type, RawPeer.NO_FLAGS, content);
        }
    }

    /** Pushes entries endlessly, each with a new key and a new origin. */
    private static void push(RawPeer peer, String topic, int entries, byte[] value) throws IOException {
        while (true) {
            List<Segment> segments = Stream.generate(LAST::incrementAndGet)
                    .limit(entries)
                    .map(number -> segment(number, value))
                    .toList();
            peer.begin(
                    RawPeer.FIRE_AND_FORGET,
                    RawPeer.NO_FLAGS,
                    Wire.bytes(new Frame.Tell(new Message.Push(topic, new Delta(segments)))));
        }
    }

    private static Segment segment(long number, byte[] value) {
        NodeId writer = new NodeId("writer " + String.format("%019d", number), 1);
        long timestamp = (System.currentTimeMillis() << Version.COUNTER_BITS) + number % 1_000;
        Entry entry = new Entry(Bytes.utf8("key " + number), Bytes.wrap(value), new Version(timestamp, writer));
        return new Segment(writer, 0, timestamp, List.of(entry));
    }

    private static void keepAlive(RawPeer peer, int size) throws IOException {
        while (true) {
            peer.frame(0, RawPeer.KEEP_ALIVE, RawPeer.FOLLOWS, new byte[Long.BYTES + size]);
        }
    }

    /** Prefixes a stream request with the maximum demand. */
    private static byte[] withUnboundedDemand(byte[] request) {
        return ByteBuffer.allocate(Integer.BYTES + request.length)
                .putInt(Integer.MAX_VALUE)
                .put(request)
                .array();
    }

    static byte[] clientHello() throws IOException {
        try {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            return Arrays.copyOf(hello.array(), hello.position());
        } catch (NoSuchAlgorithmException missing) {
            throw new IOException(missing);
        }
    }
}
