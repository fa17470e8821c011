package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Message.Answer} that responds to the {@link DigestRequest} for one topic. If both nodes hold the
 * same, there is no response, unless they exchange which other members hold it too ({@link Equal}).
 *
 * <p>A <i>digest</i> has a <i>watermark</i> for each origin: the timestamp up to which the node holds all writes of
 * that origin. A {@link Fingerprint} consists of a hash of the digest and a hash of the held entries, the <i>state</i>.
 */
public sealed interface DigestResponse {

    /** Returns the name of the topic. */
    String topic();

    /**
     * Responds to {@link DigestRequest.Compare} or {@link DigestRequest.Filter}: the fingerprints differ, and this is
     * the complete digest of the responding node.
     *
     * @param state the lower 32 bits of the responding node's {@link Fingerprint#state()}; 0 if it cannot be compared,
     *     because that node has refused entries
     * @param occupancy how much that node holds if it has refused entries; null otherwise
     */
    record Differs(
            String topic,
            Digest digest,
            int state,
            @Nullable Occupancy occupancy) implements DigestResponse {
        public Differs {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(digest, "digest");
        }

        public Differs(String topic, Digest digest, int state) {
            this(topic, digest, state, null);
        }
    }

    /**
     * Responds to any request that {@linkplain DigestRequest#isOfAll describes the whole topic}: the digests are equal,
     * but the states are not. This can happen after a writer has crashed.
     *
     * @param state the hash of the responding node's state, as in {@link Differs}
     * @param occupancy how much that node holds, as in {@link Differs}
     */
    record Diverged(String topic, int state, @Nullable Occupancy occupancy) implements DigestResponse {
        public Diverged {
            Objects.requireNonNull(topic, "topic");
        }

        public Diverged(String topic, int state) {
            this(topic, state, null);
        }
    }

    /**
     * Responds to {@link DigestRequest.Compare}, or to an equal {@link Summary}: both nodes hold the same. It is sent
     * only to pass on which members hold that state as well.
     *
     * @param state a hash of both parts of the common {@link Fingerprint}
     * @param holders the members that the responding node knows to hold that state
     */
    record Equal(String topic, long state, AgreementView holders) implements DigestResponse {
        public Equal {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(holders, "holders");
        }
    }

    /**
     * Responds to a complete or partial digest with the entries that the requesting node lacks, and asks for those that
     * the responding node lacks.
     *
     * @param delta the entries that the requesting node lacks, up to the byte budget of an answer
     * @param more whether further entries are missing that did not fit into the budget
     * @param wants the responding node's watermark for each origin in which the requesting node is ahead
     */
    record Lacking(String topic, Delta delta, boolean more, Digest wants) implements DigestResponse {
        public Lacking {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(delta, "delta");
            Objects.requireNonNull(wants, "wants");
        }
    }

    /**
     * Responds to {@link DigestRequest.Changed}: the responding node does not remember the earlier digest, and needs
     * the complete one.
     */
    record Forgot(String topic) implements DigestResponse {
        public Forgot {
            Objects.requireNonNull(topic, "topic");
        }
    }

    /**
     * Responds to {@link DigestRequest.Filter} with the entries that are not in the filter; a false positive of the
     * filter hides an entry. Responds to {@link DigestRequest.Writes} with the wanted writes that are still current.
     *
     * @param delta segments with at least one entry each; an origin may have several
     * @param more whether further entries were found that did not fit into the byte budget of an answer
     */
    record Found(String topic, Delta delta, boolean more) implements DigestResponse {
        public Found {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(delta, "delta");
        }
    }

    /**
     * Responds to {@link DigestRequest.Compare}: the fingerprints differ, and these are the first symbols of a sketch
     * of the responding node's digest (see {@link CodedSymbol}). {@link Message.SketchRequest} requests further
     * symbols.
     *
     * @param key the key under which origins are hashed in the sketch; it is new for each sketch
     * @param origins number of origins in the responding node's digest
     * @param symbols the symbols from index 0 on; empty if the requesting node holds nothing
     * @param state the hash of the responding node's state, as in {@link Differs}
     */
    record Sketched(String topic, SketchKey key, int origins, List<CodedSymbol> symbols, int state)
            implements DigestResponse {
        public Sketched {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(key, "key");
            symbols = List.copyOf(symbols);
            if (origins < 0) {
                throw new IllegalArgumentException("origins must be 0 or more, was " + origins);
            }
        }
    }

    /**
     * Responds to {@link DigestRequest.Listing} with the complete digest, in which origins are named by their hashes.
     *
     * @param key the key under which the origins are hashed
     * @param held the watermarks of the responding node, by the {@linkplain SketchKey.Hash#of hash} of their origin;
     *     none is negative
     * @param state the hash of the responding node's state, as in {@link Differs}
     */
    record Listed(String topic, SketchKey key, NavigableMap<Long, Long> held, int state) implements DigestResponse {
        public Listed {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(key, "key");
            held = SketchKey.copyOfWatermarks(held);
        }
    }

    /**
     * Responds to {@link DigestRequest.Proof}.
     *
     * @param unproven the parts of the requested ranges that the responding node cannot prove, as empty segments
     * @param retired empty segments for the ranges that no digest shows, if requested
     */
    record Proof(String topic, Delta unproven, List<Segment> retired) implements DigestResponse {
        public Proof {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(unproven, "unproven");
            retired = List.copyOf(retired);
        }
    }
}
