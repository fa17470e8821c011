package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Occupancy;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.StateSum;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an exchange has shown of the state of one topic on a peer.
 *
 * @param askedMillis when the exchange began
 * @param digest the digest of the peer; null if the peer holds the state that this node had at {@code askedMillis}, or
 *     has not opened the topic; empty if the states have diverged
 * @param stateSum the sum that came with the digest; null if none did
 * @param occupancy how much the peer holds, if it reports that it has refused entries
 * @param isDiverged whether the digests are equal and the entries are not
 * @param peerState the state of the topic on the peer; {@code FETCHING} if the peer has not said
 */
record PeerState(
        long askedMillis,
        DigestRequest request,
        @Nullable Digest digest,
        @Nullable StateSum stateSum,
        @Nullable Occupancy occupancy,
        boolean isDiverged,
        TopicState peerState) {

    /** Returns the state of the answering node for each topic that an exchange has compared completely. */
    static Map<String, PeerState> byTopic(
            long askedMillis, List<DigestRequest> requests, Message.Answer answer, TopicState peerState) {
        Map<String, PeerState> states = new LinkedHashMap<>();
        requests.stream()
                .filter(DigestRequest::isOfAll)
                .forEach(request -> states.put(
                        request.topic(), new PeerState(askedMillis, request, null, null, null, false, peerState)));
        answer.responses()
                .forEach(
                        response -> states.computeIfPresent(response.topic(), (topic, equal) -> equal.after(response)));
        return states;
    }

    private @Nullable PeerState after(DigestResponse response) {
        if (response instanceof DigestResponse.Differs differs) {
            return new PeerState(
                    askedMillis,
                    request,
                    differs.digest(),
                    new StateSum(differs.state()),
                    differs.occupancy(),
                    false,
                    peerState);
        }
        if (response instanceof DigestResponse.Diverged diverged) {
            return new PeerState(askedMillis, request, Digest.EMPTY, null, diverged.occupancy(), true, peerState);
        }
        return response instanceof DigestResponse.Equal ? this : null;
    }

    /** Returns whether the peer holds the state that this node had when it asked, or has not opened the topic. */
    boolean showsNoDifference() {
        return digest == null;
    }

    /** Returns the fingerprint that this node has sent; null if the request had none. */
    @Nullable
    Fingerprint comparedFingerprint() {
        return request instanceof DigestRequest.Compare compare ? compare.fingerprint() : null;
    }

    /**
     * Returns whether a replica that covers the digest holds less than the peer because it has refused entries. If the
     * peer has refused entries too, that is so only if it holds more than the limits of the replica allow.
     */
    boolean exceedsLimitsOf(Replica replica) {
        if (digest == null || !replica.hasRefusedWrites()) {
            return false;
        }
        if (occupancy != null) {
            return !replica.capacity().allows(occupancy);
        }
        return stateSum != null
                && !stateSum.isWithheld()
                && !digest.where((origin, watermark) -> replica.watermark(origin) < watermark)
                        .isEmpty();
    }

    /**
     * Returns whether the sums prove that a replica that covers the digest holds, or has held, each entry of the peer.
     */
    boolean isProvenBy(Replica replica) {
        return digest == null
                || replica.expectedPeerState().expectedSum(digest).stream()
                        .anyMatch(sum -> StateSum.of(sum).equals(stateSum));
    }
}
