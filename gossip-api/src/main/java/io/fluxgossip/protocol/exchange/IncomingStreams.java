package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.sketch.IncomingDigestSketch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The streams that this node is receiving from one peer. Each topic has at most one <i>state stream</i>, which carries
 * entries, and at most one stream with the symbols of a sketch of the peer's digest.
 */
final class IncomingStreams {

    /** The watermark by which a request leaves a history out. No write reaches it. */
    static final long LEFT_OUT = Long.MAX_VALUE;

    private final Map<String, StateStream> stateStreams = new SparseMap<>();

    /** When a state stream was last requested, or a piece of one has arrived. */
    private long progressMillis;

    private static final class StateStream {
        final Message.StateRequest request;
        final long startMillis;

        /** Number of pieces in a row that have brought nothing new. */
        int repeatedPieces;

        StateStream(Message.StateRequest request, long startMillis) {
            this.request = request;
            this.startMillis = startMillis;
        }
    }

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
        return request.equals(stateRequest(request.topic()));
    }

    /** Drops the state stream and the deferred requests of a topic. The caller ends its sketch. */
    void forget(String topic) {
        endState(topic);
        deferred.removeIf(request -> request.topic().equals(topic));
    }

    // State streams

    /** Registers a state stream. Returns false if the topic has one already; {@link #endState} then reports that. */
    boolean beginState(String topic, Message.StateRequest request, long nowMillis) {
        boolean isFirst = stateStreams.putIfAbsent(topic, new StateStream(request, nowMillis)) == null;
        if (isFirst) {
            progressMillis = nowMillis;
        } else {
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

    Message.@Nullable StateRequest stateRequest(String topic) {
        StateStream stream = stateStreams.get(topic);
        return stream == null ? null : stream.request;
    }

    /** Returns whether a state stream carries a history. */
    boolean includes(HistoryId history) {
        Message.StateRequest request = stateRequest(history.topic());
        return request != null && request.digest().watermark(history.origin()) != LEFT_OUT;
    }

    /** Records a piece, and returns how many of its stream in a row have brought nothing new. */
    int onPiece(String topic, boolean isRepeated, long nowMillis) {
        progressMillis = nowMillis;
        StateStream stream = stateStreams.get(topic);
        if (stream == null) {
            return 0;
        }
        stream.repeatedPieces = isRepeated ? stream.repeatedPieces + 1 : 0;
        return stream.repeatedPieces;
    }

    long progressMillis() {
        return progressMillis;
    }

    /** Records a part of a message, which is a piece or delays one. */
    void onPart(long nowMillis) {
        progressMillis = nowMillis;
    }

    Stream<String> topicsStreamedSince(long millis) {
        return stateStreams.values().stream()
                .filter(stream -> stream.startMillis <= millis)
                .map(stream -> stream.request.topic());
    }

    /** Has a topic compared again when its state stream ends. */
    void compareAfterwards(String topic) {
        wantedAgain.add(topic);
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
