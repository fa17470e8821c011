package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.sketch.IncomingDigestSketch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The streams that this node is receiving from one peer. Each topic has at most one <i>state stream</i>, which carries
 * entries, and at most one stream with the symbols of a sketch of the peer's digest.
 */
final class IncomingStreams {

    /** The request that opened each state stream. */
    private final Map<String, Message.StateRequest> stateStreams = new SparseMap<>();

    /** For state streams that carry the peer's whole state: how that differs from the state of this node. */
    private final Map<String, StateDifference> differences = new SparseMap<>();

    /** Topics for which a second state stream was wanted while the first one ran. */
    private final Set<String> wantedAgain = new SparseSet<>();

    private final Map<String, IncomingDigestSketch> sketches = new SparseMap<>();

    /** Requests that are sent when the last sketch has ended. */
    private final List<DigestRequest> deferred = new ArrayList<>();

    /** Returns whether the stream that this request has opened is still running. */
    boolean isWanted(Message.Request request) {
        if (request instanceof Message.SketchRequest sketchRequest) {
            IncomingDigestSketch sketch = sketches.get(request.topic());
            return sketch != null && sketch.isFor(sketchRequest);
        }
        return request.equals(stateStreams.get(request.topic()));
    }

    /** Drops the state stream and the deferred requests of a topic. The caller ends its sketch. */
    void forget(String topic) {
        endState(topic);
        deferred.removeIf(request -> request.topic().equals(topic));
    }

    // State streams

    /** Registers a state stream. Returns false if the topic has one already; {@link #endState} then reports that. */
    boolean beginState(String topic, Message.StateRequest request) {
        boolean isFirst = stateStreams.putIfAbsent(topic, request) == null;
        if (!isFirst) {
            wantedAgain.add(topic);
        }
        return isFirst;
    }

    void trackDifference(String topic, StateDifference difference) {
        differences.put(topic, difference);
    }

    /** Returns null unless the peer's whole state of this topic is being streamed. */
    @Nullable
    StateDifference difference(String topic) {
        return differences.get(topic);
    }

    boolean hasStateStream(String topic) {
        return stateStreams.containsKey(topic);
    }

    boolean hasStateStreams() {
        return !stateStreams.isEmpty();
    }

    /**
     * Removes a state stream. Returns whether another was wanted meanwhile, so that the topic must be compared again.
     */
    boolean endState(String topic) {
        stateStreams.remove(topic);
        differences.remove(topic);
        return wantedAgain.remove(topic);
    }

    // Sketches

    /** Registers a sketch. Returns false if it replaces another one, whose stream is then running already. */
    boolean beginSketch(String topic, IncomingDigestSketch sketch) {
        return sketches.put(topic, sketch) == null;
    }

    @Nullable
    IncomingDigestSketch sketch(String topic) {
        return sketches.get(topic);
    }

    boolean hasSketches() {
        return !sketches.isEmpty();
    }

    /** Removes a sketch, and returns whether it was the last one. */
    boolean endSketch(String topic) {
        sketches.remove(topic);
        return sketches.isEmpty();
    }

    void deferUntilSketchesEnd(List<DigestRequest> requests) {
        deferred.addAll(requests);
    }

    List<DigestRequest> takeDeferred() {
        List<DigestRequest> taken = List.copyOf(deferred);
        deferred.clear();
        return taken;
    }
}
