package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;

/**
 * The part of an {@link Message.Exchange} that is about one topic. It describes what the requesting node holds, so that
 * the peer can find out what differs and answer with a {@link DigestResponse}.
 *
 * <p>A <i>digest</i> has a <i>watermark</i> for each origin: the timestamp up to which the node holds all writes of
 * that origin. A {@link Fingerprint} consists of a hash of the digest and a hash of the held entries, the <i>state</i>.
 *
 * <ul>
 *   <li>{@link Compare}, {@link Full}, {@link Changed} and {@link Filter} start a comparison of the whole topic. The
 *       topic's setting for reconciliation selects one of them.
 *   <li>{@link Fragment}, {@link Graft} and {@link Hashed} request the missing entries of certain origins.
 *   <li>{@link Listing} requests the peer's digest, and {@link Writes} requests single writes.
 *   <li>{@link Proof} asks in which ranges a missing value proves a delete.
 * </ul>
 */
public sealed interface DigestRequest {

    /** Returns the name of the topic. */
    String topic();

    /**
     * Whether this request describes everything that the requesting node holds of the topic. If the peer sends no
     * response to such a request, it holds the same.
     */
    default boolean isOfAll() {
        return this instanceof Compare || this instanceof Full || this instanceof Changed || this instanceof Filter;
    }

    /**
     * Asks whether the peer has the same fingerprint. If not, the peer responds with its digest, or with the first
     * symbols of a sketch of it.
     *
     * @param outright whether the peer must respond to a difference with its digest, and not with a sketch
     * @param holders the members that are known to hold the state with this fingerprint
     */
    record Compare(String topic, Fingerprint fingerprint, boolean outright, AgreementView holders)
            implements DigestRequest {
        public Compare {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(fingerprint, "fingerprint");
            Objects.requireNonNull(holders, "holders");
        }

        /** Creates a request that allows a sketch as its response, and names no holders. */
        public Compare(String topic, Fingerprint fingerprint) {
            this(topic, fingerprint, false, AgreementView.NONE);
        }
    }

    /**
     * Sends the complete digest, and requests the entries beyond it. An origin that is not in the digest is unknown to
     * the requesting node.
     *
     * @param state the {@link Fingerprint#state()} of the requesting node, which reveals different states behind equal
     *     digests; 0 if it cannot be compared, because that node has refused entries
     */
    record Full(String topic, Digest digest, long state) implements DigestRequest {
        public Full {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(digest, "digest");
        }
    }

    /** Sends the watermarks of some origins, and requests their later entries. Other origins are not compared. */
    record Fragment(String topic, Digest digest) implements DigestRequest {
        public Fragment {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(digest, "digest");
        }
    }

    /**
     * Requests entries as {@link Fragment} does, and also asks the peer to push this topic to the requesting node
     * again. In tree dissemination this undoes a {@link Message.Prune}.
     */
    record Graft(String topic, Digest digest) implements DigestRequest {
        public Graft {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(digest, "digest");
        }
    }

    /**
     * Sends only the watermarks that have changed since the last digest on this connection. The peer remembers that
     * digest, and responds as to {@link Full}; if it does not, it responds with {@link DigestResponse.Forgot}.
     *
     * @param base the {@link Fingerprint#digest()} of the digest that was sent before; 0 if none was, and {@code
     *     changes} is the complete digest
     * @param changes the current values of the changed watermarks
     * @param now the current fingerprint of the requesting node, which includes these changes
     */
    record Changed(String topic, long base, Digest changes, Fingerprint now) implements DigestRequest {
        public Changed {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(changes, "changes");
            Objects.requireNonNull(now, "now");
        }
    }

    /**
     * Sends a Bloom filter of the versions that the requesting node holds, and requests the entries that are not in it.
     *
     * @param salt mixed into the hashes of versions; it is new for each request, so that false positives do not repeat
     * @param hashes number of bits that are set for each version; 1 to {@value #MAX_HASHES}
     * @param bits the filter, with the lowest bit of the first byte first; a filter without bytes contains no version
     * @param now the current fingerprint of the requesting node
     */
    record Filter(String topic, long salt, int hashes, Bytes bits, Fingerprint now) implements DigestRequest {

        /** Maximum number of bits that are set for one version. */
        public static final int MAX_HASHES = 16;

        public Filter {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(bits, "bits");
            Objects.requireNonNull(now, "now");
            if (hashes < 1 || hashes > MAX_HASHES) {
                throw new IllegalArgumentException("hashes must be 1 to " + MAX_HASHES + ", was " + hashes);
            }
        }
    }

    /**
     * A {@link Fragment} that names origins by their hashes, since the requesting node may know an origin only from a
     * sketch, which contains no names.
     *
     * @param key the key under which the origins are hashed
     * @param held the watermarks of the requesting node, by the {@linkplain SketchKey.Hash#of hash} of their origin;
     *     none is negative
     */
    record Hashed(String topic, SketchKey key, NavigableMap<Long, Long> held) implements DigestRequest {
        public Hashed {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(key, "key");
            held = SketchKey.copyOfWatermarks(held);
        }
    }

    /**
     * Requests the peer's complete digest, with the origins hashed under {@code key}. It is used if a sketch has
     * failed, or would be longer than the digest. The response is {@link DigestResponse.Listed}.
     */
    record Listing(String topic, SketchKey key) implements DigestRequest {
        public Listing {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(key, "key");
        }
    }

    /**
     * Requests single writes by their versions, and offers writes that the peer lacks. It repairs replicas that hold
     * different entries although their watermarks cover them. The peer responds with those wanted writes that are still
     * current, and requests the offered ones itself.
     *
     * @param key the key under which the origins are hashed
     * @param wanted the versions that the requesting node lacks; at most {@value #MOST}
     * @param offered the versions that the requesting node holds and the peer lacks; at most {@value #MOST}
     */
    record Writes(String topic, SketchKey key, List<HashedVersion> wanted, List<HashedVersion> offered)
            implements DigestRequest {

        /** Maximum number of wanted writes, and of offered writes, in one request. */
        public static final int MOST = 512;

        public Writes {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(key, "key");
            wanted = List.copyOf(wanted);
            offered = List.copyOf(offered);
            int count = Math.max(wanted.size(), offered.size());
            if (count > MOST) {
                throw new IllegalArgumentException("at most " + MOST + " writes can be named, not " + count);
            }
        }
    }

    /**
     * Asks the peer to prove that nothing but deleted and expired values is missing in some ranges. The requesting node
     * holds all that the peer holds. If there is no response, the peer proves all of them.
     *
     * @param ranges one empty segment for each range
     * @param wantsRetired whether the peer is to add the origins that have left its digest
     */
    record Proof(String topic, Delta ranges, boolean wantsRetired) implements DigestRequest {
        public Proof {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(ranges, "ranges");
        }
    }
}
