package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.sketch.IncomingDigestSketch;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The streams that this node is receiving from one peer. Each topic has at most one <i>state stream</i>, which carries
 * entries, and at most one stream with the symbols of a sketch of the peer's digest. State streams run
 * next to exchanges, in any phase. Sketches belong to the exchange whose answer has begun them.
 */
final class IncomingStreams {

    /** The watermark by which a request leaves a history out. No write reaches it. */
    static final long LEFT_OUT = Long.MAX_VALUE;

    private final PeerSync sync;
    private final SyncParts parts;
    private final CoreContext context;

    private final Map<String, StateStream> stateStreams = new SparseMap<>();

    /** When a state stream was last requested, or a piece of one has arrived. */
    private long progressMillis;

    private static final class StateStream {
        final Message.StateRequest request;
        final long startMillis;

        /** Number of pieces in a row that have brought nothing new. */
        int repeatedPieces;

        /** How the peer's state differs from that of this node; null unless the stream carries the whole state. */
        @Nullable
        StateDifference difference;

        /** Whether the topic is compared again when the stream ends, since it does not bring all that is wanted. */
        boolean needsComparison;

        StateStream(Message.StateRequest request, long startMillis) {
            this.request = request;
            this.startMillis = startMillis;
        }
    }

    private final Map<String, IncomingDigestSketch> sketches = new SparseMap<>();

    /** Requests that are sent when the last sketch has ended. */
    private final List<DigestRequest> deferred = new ArrayList<>();

    IncomingStreams(PeerSync sync, SyncParts parts) {
        this.sync = sync;
        this.parts = parts;
        this.context = parts.context();
    }

    /** Returns whether the stream that this request has opened is still needed. */
    boolean isWanted(Message.Request request) {
        if (request instanceof Message.StateSketchRequest sketch) {
            return sync.divergences().isWanted(sketch);
        }
        if (request instanceof Message.SketchRequest sketchRequest) {
            IncomingDigestSketch sketch = sketches.get(request.topic());
            return sketch != null && sketch.isFor(sketchRequest);
        }
        return request.equals(stateRequest(request.topic()));
    }

    /** Handles a stream that has ended early, by an error or a timeout. */
    void onBroken(Message.Request request) {
        if (!isWanted(request)) {
            return;
        }
        String topic = request.topic();
        switch (request) {
            case Message.StateRequest _ -> abortState(topic);
            case Message.StateSketchRequest _ -> sync.divergences().of(topic).endSketch();
            case Message.SketchRequest _ ->
                endSketch(topic, List.of(Objects.requireNonNull(sketch(topic)).fallbackRequest()));
        }
    }

    /** Drops the state stream and the deferred requests of a topic. The caller ends its sketch. */
    void forget(String topic) {
        stateStreams.remove(topic);
        deferred.removeIf(request -> request.topic().equals(topic));
    }

    // State streams

    /** Streams the peer's entries beyond a digest, unless they are arriving in another way. */
    void fetchState(OpenTopic topic, Digest known) {
        if (parts.sources().claimOrMakeDue(topic.name(), sync)) {
            streamWithout(topic, known, parts.sources().originsFromOthers(topic.name(), sync));
        }
    }

    /** Replaces the stream by which a topic is being fetched with one that leaves out further origins. */
    void leaveOut(OpenTopic topic, List<NodeId> origins) {
        Message.StateRequest running = stateRequest(topic.name());
        if (running == null || !parts.sources().isSource(topic.name(), sync)) {
            return;
        }
        Set<NodeId> leftOut = new TreeSet<>(running.digest()
                .where((origin, watermark) -> watermark == LEFT_OUT)
                .watermarks()
                .keySet());
        if (leftOut.addAll(origins)) {
            stateStreams.remove(topic.name());
            streamWithout(topic, topic.replica().knownDigest(), List.copyOf(leftOut));
        }
    }

    private void streamWithout(OpenTopic topic, Digest known, List<NodeId> leftOut) {
        NavigableMap<NodeId, Long> watermarks = new TreeMap<>(known.watermarks());
        leftOut.forEach(origin -> watermarks.put(origin, LEFT_OUT));
        streamState(topic, new Digest(watermarks));
        if (!leftOut.isEmpty()) {
            Objects.requireNonNull(stateStreams.get(topic.name())).needsComparison = true;
        }
    }

    /**
     * Streams the peer's entries beyond a digest; all of them if it is empty. If a stream of this topic is running
     * already, the topic becomes due when that stream ends.
     */
    void streamState(OpenTopic topic, Digest known) {
        StateStream running = stateStreams.get(topic.name());
        if (running != null) {
            running.needsComparison = true;
            return;
        }
        long recentMillis = topic.ageOfAwaitedEvents();
        StateStream stream =
                new StateStream(new Message.StateRequest(topic.name(), known, recentMillis), context.nowMillis());
        if (known.isEmpty() && recentMillis == 0) {
            stream.difference = new StateDifference(topic.replica());
        }
        stateStreams.put(topic.name(), stream);
        progressMillis = context.nowMillis();
        context.count(Counter.STREAMS_STARTED, 1);
        context.add(new Effect.Stream(sync.peer(), stream.request));
    }

    /** Ends the state stream of a topic, and lets other peers be its source. */
    void endState(String topic) {
        StateStream ended = stateStreams.remove(topic);
        if (ended != null && ended.needsComparison) {
            sync.waiting().dueTopics().add(topic);
        }
        parts.sources().release(topic, sync);
    }

    /** Ends a state stream before its last piece. The topic is compared again when the retry timer fires. */
    void abortState(String topic) {
        endState(topic);
        sync.waiting().compareAtRetry(topic);
    }

    /** Returns whether a topic is being streamed, and no piece has arrived for this time. */
    boolean hasStalled(String topic, long millis) {
        return hasStateStream(topic) && context.nowMillis() - progressMillis >= millis;
    }

    /** Returns null unless the peer's whole state of this topic is being streamed. */
    @Nullable
    StateDifference difference(String topic) {
        StateStream stream = stateStreams.get(topic);
        return stream == null ? null : stream.difference;
    }

    boolean hasStateStream(String topic) {
        return stateStreams.containsKey(topic);
    }

    boolean hasStateStreams() {
        return !stateStreams.isEmpty();
    }

    private Message.@Nullable StateRequest stateRequest(String topic) {
        StateStream stream = stateStreams.get(topic);
        return stream == null ? null : stream.request;
    }

    /** Returns whether a state stream carries a history. */
    boolean includes(HistoryId history) {
        Message.StateRequest request = stateRequest(history.topic());
        return request != null && request.digest().watermark(history.origin()) != LEFT_OUT;
    }

    /** Records a piece, and returns how many of its stream in a row have brought nothing new. */
    int onPiece(String topic, boolean isRepeated) {
        progressMillis = context.nowMillis();
        StateStream stream = stateStreams.get(topic);
        if (stream == null) {
            return 0;
        }
        stream.repeatedPieces = isRepeated ? stream.repeatedPieces + 1 : 0;
        return stream.repeatedPieces;
    }

    /** Records a part of a message, which is a piece or delays one. */
    void onPart() {
        progressMillis = context.nowMillis();
    }

    Stream<String> topicsStreamedSince(long millis) {
        return stateStreams.values().stream()
                .filter(stream -> stream.startMillis <= millis)
                .map(stream -> stream.request.topic());
    }

    // Sketches

    /**
     * Requests more symbols of a sketch whose first symbols in the answer were not enough. If it replaces another
     * sketch, the stream of that one is running already.
     */
    void beginSketch(String topic, IncomingDigestSketch sketch) {
        sync.onSketchBegun();
        if (sketches.put(topic, sketch) == null) {
            context.add(new Effect.Stream(sync.peer(), sketch.requestForMore()));
        }
    }

    @Nullable
    IncomingDigestSketch sketch(String topic) {
        return sketches.get(topic);
    }

    /**
     * Returns the follow-up requests of an answer, or keeps them and returns none if they have to wait for sketches.
     */
    List<DigestRequest> deferIfSketching(List<DigestRequest> followUps) {
        if (sketches.isEmpty()) {
            return followUps;
        }
        deferred.addAll(followUps);
        return List.of();
    }

    /** Ends the sketch of a topic. After the last sketch, the follow-up requests of all are sent as one exchange. */
    void endSketch(String topic, List<DigestRequest> followUps) {
        deferred.addAll(followUps);
        sketches.remove(topic);
        if (sketches.isEmpty()) {
            List<DigestRequest> all =
                    deferred.stream().map(this::withCurrentFingerprint).toList();
            deferred.clear();
            sync.onSketchesEnded();
            sync.tryRequest(all);
        }
    }

    private DigestRequest withCurrentFingerprint(DigestRequest request) {
        if (!(request instanceof DigestRequest.Compare compare)) {
            return request;
        }
        OpenTopic topic = parts.topics().get(compare.topic());
        return compare.outright()
                ? topic.fingerprints().compareRequestForDigest()
                : topic.fingerprints().compareRequest();
    }
}
