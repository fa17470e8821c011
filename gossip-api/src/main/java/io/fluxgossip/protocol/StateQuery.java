package io.fluxgossip.protocol;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request that compares what a peer holds of some topics with what this node holds. It does not belong to the regular
 * exchanges.
 *
 * @param message to the peer
 * @param written timestamps up to which this node had written each topic when it asked
 */
public record StateQuery(Message.Exchange message, Map<String, Long> written) {

    /**
     * The part of an answer about one topic.
     *
     * @param digest of the peer; null if the peer holds what this node held when it asked, or has not opened the topic;
     *     empty if the digests are equal and the entries are not
     * @param state the lower half of the sum of the peer's state that belongs to the digest; 0 if it is unknown
     */
    public record Held(@Nullable Digest digest, int state) {

        private static final Held THE_SAME = new Held(null, 0);
        private static final Held DIVERGED = new Held(Digest.EMPTY, 0);

        /** Whether the sums prove that a replica that covers the digest holds, or has held, each entry of the peer. */
        public boolean isProvenBy(Replica replica) {
            return digest == null
                    || replica.peerStates().sum(digest).stream().anyMatch(sum -> OpenTopic.comparable(sum) == state);
        }
    }

    /**
     * What the peer holds, by topic. Topics that have to be asked about again are missing: those that did not fit into
     * the answer, and those of which the peer holds other entries although its digest is the same.
     */
    public Map<String, Held> heldBy(Message.Answer answer) {
        Map<String, Held> held = held(message, answer);
        answer.responses().stream()
                .filter(DigestResponse.Diverged.class::isInstance)
                .forEach(diverged -> held.remove(diverged.topic()));
        return held;
    }

    /**
     * What an exchange shows of the node that answers it, by topic. Topics of which it shows only a part are missing.
     */
    public static Map<String, Held> held(Message.Exchange exchange, Message.Answer answer) {
        Map<String, Held> held = new LinkedHashMap<>();
        for (DigestRequest request : exchange.requests()) {
            if (request.isOfAll()) {
                held.put(request.topic(), Held.THE_SAME);
            }
        }
        for (DigestResponse response : answer.responses()) {
            if (response instanceof DigestResponse.Differs differs) {
                held.replace(differs.topic(), new Held(differs.digest(), differs.state()));
            } else if (response instanceof DigestResponse.Diverged) {
                held.replace(response.topic(), Held.DIVERGED);
            } else if (!(response instanceof DigestResponse.Equal)) {
                held.remove(response.topic());
            }
        }
        return held;
    }
}
