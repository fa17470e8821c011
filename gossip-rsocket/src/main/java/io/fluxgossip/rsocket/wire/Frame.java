package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.ConnectionRefusedException.Reason;
import io.fluxgossip.model.internal.Names;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.Message;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * The decoded content of one RSocket payload: a message of the protocol core ({@link Tell}), a step of the handshake,
 * or a refusal. {@link FrameWriter} and {@link FrameReader} convert frames to bytes and back.
 *
 * <p>In the handshake, the node that has dialled (opened the connection) sends up to three requests. If the cluster has
 * a key, it sends a {@link Challenge} and a {@link Proof}, and each is answered in kind. Then it sends a
 * {@link Greeting}, which is answered with a {@link Welcome}. Both carry a {@link Hello}, which identifies their
 * sender.
 */
public sealed interface Frame {

    /** A frame that carries a message from the protocol core of one node to that of another. */
    record Tell(Message message) implements Frame {
        public Tell {
            Objects.requireNonNull(message, "message");
        }
    }

    /** A frame that the dialling node may send as a request of the handshake, before the peer knows its identity. */
    sealed interface Step extends Frame permits Challenge, Proof, Greeting {}

    /**
     * The first step in the proof of a cluster key. The peer answers with its own challenge.
     *
     * @param protocol the protocol version of the sender
     * @param commitment the SHA-256 of random bytes and of the sender's identity. It is unique, and binds the proof to
     *     the sender without revealing its identity; the hello discloses the random bytes later
     */
    record Challenge(int protocol, Bytes commitment) implements Step {
        public Challenge {
            requireHash("commitment", commitment);
        }
    }

    /**
     * Proves that the sender knows a cluster key. The peer answers with its own proof, or with a {@link Refusal}.
     *
     * @param mac an HMAC-SHA-256 over both challenges, the direction and, with TLS, both certificates
     */
    record Proof(Bytes mac) implements Step {
        public Proof {
            requireHash("proof", mac);
        }
    }

    /** The size of SHA-256, in bytes. */
    int HASH_BYTES = 32;

    private static void requireHash(String what, Bytes value) {
        if (value.size() != HASH_BYTES) {
            throw new IllegalArgumentException(
                    "the " + what + " has " + value.size() + " bytes, it must have " + HASH_BYTES);
        }
    }

    /**
     * Introduces the dialling node, on every connection. The peer answers with a {@link Welcome} or a {@link Refusal}.
     *
     * @param opening the random bytes in the commitment of the sender's {@link Challenge}; empty if there was no
     *     challenge
     */
    record Greeting(Hello hello, Bytes opening) implements Step {
        public Greeting {
            Objects.requireNonNull(hello, "hello");
            Objects.requireNonNull(opening, "opening");
        }

        /** Creates a greeting for a cluster without a key. */
        public Greeting(Hello hello) {
            this(hello, Bytes.EMPTY);
        }
    }

    /**
     * Accepts a {@link Greeting}, and introduces the answering node.
     *
     * @param opening as in {@link Greeting}
     */
    record Welcome(Hello hello, Bytes opening) implements Frame {
        public Welcome {
            Objects.requireNonNull(hello, "hello");
            Objects.requireNonNull(opening, "opening");
        }

        /** Creates a welcome for a cluster without a key. */
        public Welcome(Hello hello) {
            this(hello, Bytes.EMPTY);
        }
    }

    /**
     * The answer to any request that the node does not understand or does not allow.
     *
     * @param reason a text for people and logs. Control characters become spaces, and it is truncated to
     *     {@value #MAX_REASON_BYTES} bytes of UTF-8
     * @param kind the reason for programs, if a step of the handshake is refused; {@link Reason#OTHER} otherwise
     */
    record Refusal(String reason, Reason kind) implements Frame {

        /** The longest reason, in bytes of UTF-8. */
        public static final int MAX_REASON_BYTES = 1024;

        /** Creates a refusal of the kind {@link Reason#OTHER}. */
        public Refusal(String reason) {
            this(reason, Reason.OTHER);
        }

        /** Creates a refusal with the message and the kind of this exception. */
        public Refusal(ConnectionRefusedException refused) {
            this(refused.getMessage(), refused.reason());
        }

        /**
         * Returns the exception for a handshake that the peer has refused with this frame. A refusal may name no kind,
         * so {@link Reason#OTHER} becomes {@link Reason#NOT_ADMITTED}.
         */
        public ConnectionRefusedException byPeer() {
            return ConnectionRefusedException.byPeer(kind == Reason.OTHER ? Reason.NOT_ADMITTED : kind, reason);
        }

        public Refusal {
            Objects.requireNonNull(kind, "kind");
            reason = Names.onOneLine(reason);
            byte[] bytes = reason.getBytes(StandardCharsets.UTF_8);
            if (bytes.length > MAX_REASON_BYTES) {
                reason = new String(bytes, 0, Utf8.truncatedLength(bytes, MAX_REASON_BYTES), StandardCharsets.UTF_8);
            }
        }
    }

    /**
     * A frame of a kind that this version does not know, and refuses with a reason. It can be read, but not written.
     *
     * @param fieldNumber the field number of that kind in the envelope
     */
    record Unknown(int fieldNumber) implements Frame {}
}
