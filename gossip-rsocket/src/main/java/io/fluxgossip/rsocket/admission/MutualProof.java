package io.fluxgossip.rsocket.admission;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.rsocket.wire.Frame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * One side of the mutual proof that two nodes know a cluster key. Neither node reveals its identity before the proof is
 * complete. Each connection has its own instance, which goes through three steps:
 *
 * <ol>
 *   <li>Both nodes send a <i>challenge</i>. It contains a <i>commitment</i>: the SHA-256 of 32 new random bytes, the
 *       <i>opening</i>, and of the node's generation and name.
 *   <li>Both send a <i>proof</i>: an HMAC with the key over both challenges, which include the protocol versions, over
 *       the direction, and over both certificates of TLS. The node that has dialled (opened the connection) proves
 *       first, so that a stranger who connects receives nothing with which keys could be guessed.
 *   <li>Both send their identity in the hello, together with the opening. The peer recomputes the commitment, and so
 *       knows that the proof was made for this identity.
 * </ol>
 *
 * <p>The certificates replace a TLS exporter (RFC 5705, RFC 9266), which Java provides to applications only from
 * version 25 on. They have the same effect: an attacker in the middle has another certificate than the member, so a
 * forwarded proof is invalid.
 */
public final class MutualProof {

    /**
     * The first byte under the HMAC names the role of the prover, so that a proof cannot be sent back to its author.
     */
    private static final byte DIALLER_ROLE = 1;

    private static final byte LISTENER_ROLE = 2;

    private static final SecureRandom RANDOM = Hashes.random();

    private final Keyring keyring;
    private final boolean dialled;
    private final Bytes binding;
    private final Bytes opening;
    private final Frame.Challenge ownChallenge;

    /** The challenge of the peer; null until it has arrived. */
    private Frame.@Nullable Challenge peerChallenge;

    /**
     * The key that the dialling node has used, which both proofs must use; null before that, or after a wrong proof.
     */
    private volatile @Nullable SecretKey key;

    /** Whether the peer has proved that it knows a key. */
    private boolean isPeerVerified;

    /**
     * Creates one side of a proof, with a new random challenge.
     *
     * @param dialled whether this node has opened the connection
     * @param binding bytes that identify the TLS connection and are equal on both sides; empty without TLS
     */
    public MutualProof(Keyring keyring, NodeId self, boolean dialled, Bytes binding) {
        this.keyring = keyring;
        this.dialled = dialled;
        this.binding = binding;
        this.opening = nonce();
        this.ownChallenge = new Frame.Challenge(Hello.PROTOCOL, commitment(opening, self));
    }

    /** Seeds the random generator, which may block and must not happen on an event loop. */
    public static void prepare() {
        var _ = nonce();
    }

    private static Bytes nonce() {
        byte[] bytes = new byte[Frame.HASH_BYTES];
        RANDOM.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static Bytes commitment(Bytes opening, NodeId node) {
        byte[] name = node.name().getBytes(StandardCharsets.UTF_8);
        return Hashes.sha256(ByteBuffer.allocate(opening.size() + Long.BYTES + name.length)
                .put(opening.asByteBuffer())
                .putLong(node.generation())
                .put(name)
                .array());
    }

    /** Returns the challenge of this node, its first message to the peer. */
    public Frame.Challenge challenge() {
        return ownChallenge;
    }

    /** Records the challenge of the peer. Must be called before a proof is made or verified. */
    public void challenged(Frame.Challenge challenge) {
        peerChallenge = challenge;
    }

    /**
     * Returns the proof of this node. The listening node may call this only after it has verified the proof of the
     * peer, and uses the same key.
     */
    public Frame.Proof proof() {
        SecretKey used = dialled ? keyring.keys().getFirst() : key;
        key = Objects.requireNonNull(used, "the side that dialled proves first");
        return new Frame.Proof(mac(used, dialled));
    }

    /**
     * Verifies the proof of the peer, and returns why it is refused; empty if it is valid. The listening node tries all
     * of its keys, and the dialling node only the key of its own proof.
     */
    public Optional<String> refusalOf(Frame.Proof proof) {
        SecretKey used = key;
        Stream<SecretKey> candidates = used == null ? keyring.keys().stream() : Optional.of(used).stream();
        key = candidates
                .filter(candidate -> peerChallenge != null && Hashes.areEqual(mac(candidate, !dialled), proof.mac()))
                .findFirst()
                .orElse(null);
        isPeerVerified = key != null;
        return isPeerVerified
                ? Optional.empty()
                : Optional.of("the proof is wrong: it was made with another cluster key, or for another connection"
                        + " (RSocketSpec.secret)");
    }

    /** Computes the proof of one of the two nodes. The challenge of the dialling node is always first. */
    private Bytes mac(SecretKey secret, boolean byDialler) {
        Frame.Challenge peer = Objects.requireNonNull(peerChallenge, "challenges come before proofs");
        ByteBuffer content = ByteBuffer.allocate(1 + 2 * (Integer.BYTES + Frame.HASH_BYTES) + binding.size())
                .put(byDialler ? DIALLER_ROLE : LISTENER_ROLE);
        put(dialled ? ownChallenge : peer, content);
        put(dialled ? peer : ownChallenge, content);
        return Hashes.mac(secret, content.put(binding.asByteBuffer()).array());
    }

    private static void put(Frame.Challenge challenge, ByteBuffer out) {
        out.putInt(challenge.protocol()).put(challenge.commitment().asByteBuffer());
    }

    /** Returns whether the key of the proofs is no longer in the keyring. Safe from any thread. */
    public boolean isKeyWithdrawn() {
        SecretKey used = key;
        return used != null && !keyring.keys().contains(used);
    }

    /** Returns the random bytes of this node's commitment, which are sent with its hello. */
    public Bytes opening() {
        return opening;
    }

    /**
     * Verifies the identity in the hello of the peer. Returns the reason for a refusal if the peer has given no valid
     * proof, or has committed to another identity; otherwise empty.
     */
    public Optional<String> refusalOf(NodeId node, Bytes peerOpening) {
        boolean matchesCommitment = isPeerVerified
                && peerChallenge != null
                && peerOpening.size() == opening.size()
                && Hashes.areEqual(peerChallenge.commitment(), commitment(peerOpening, node));
        return matchesCommitment ? Optional.empty() : Optional.of("no proof of a cluster key from " + node.name());
    }
}
