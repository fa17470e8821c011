package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The topics that must be compared with one peer without waiting for a regular round: the connection or the topic is
 * new, or an earlier attempt was not completed. A topic is <i>due</i> until it is requested, and due again if that
 * request gets no answer.
 */
final class DueTopics {

    private final Set<String> due = new SparseSet<>();

    /** Topics of the exchange in progress that were due. */
    private final Set<String> requested = new SparseSet<>();

    /** Topics whose stream broke. They become due when the retry timer fires. */
    private final Set<String> postponed = new SparseSet<>();

    /** Topics whose entries this node did not push, with the peer's watermarks when it last expected a fetch. */
    private final Map<String, Digest> leftToPeer = new SparseMap<>();

    /** Returns the due topics, in the order in which they became due. */
    Set<String> due() {
        return due;
    }

    void add(String topic) {
        due.add(topic);
    }

    void addAll(Collection<String> topics) {
        due.addAll(topics);
    }

    void postpone(String topic) {
        postponed.add(topic);
    }

    void resumePostponed() {
        due.addAll(postponed);
        postponed.clear();
    }

    void onRequested(Collection<String> topics) {
        requested.addAll(topics);
        due.removeAll(requested);
    }

    /** Treats a topic as requested again, because its comparison needs a further exchange. */
    void continueInNextExchange(String topic) {
        requested.add(topic);
    }

    /** Removes and returns the requested topics. */
    Set<String> onAnswered() {
        Set<String> answered = requested.isEmpty() ? Set.of() : Set.copyOf(requested);
        requested.clear();
        return answered;
    }

    void onUnanswered() {
        due.addAll(requested);
        requested.clear();
    }

    /** Records that the peer, which has these watermarks, is expected to fetch a topic. */
    void leaveToPeer(String topic, Digest watermarks) {
        leftToPeer.put(topic, watermarks);
    }

    /** Returns the peer's watermarks when it was last expected to fetch a topic; null if it is not fetching it. */
    @Nullable
    Digest leftToPeer(String topic) {
        return leftToPeer.get(topic);
    }

    /** Records that the peer has caught up, or is pushed the rest. */
    void takeBackFromPeer(String topic) {
        leftToPeer.remove(topic);
    }

    void forget(String topic) {
        due.remove(topic);
        requested.remove(topic);
        postponed.remove(topic);
        leftToPeer.remove(topic);
    }
}
