package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.message.DigestRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;

/**
 * The gaps that this node has to request from one peer: parts of histories that the peer holds, as its pushes or
 * announcements have shown, and that this node lacks.
 *
 * <p>A gap is requested at once, and then checked each time the retry timer fires. While the peer does not answer, each
 * check requests it again. If the peer answers and the gap stays, the peer may not have it either: it is requested
 * again at the 1st, 2nd, 4th and every 8th check, and after the 64th it is left to regular exchanges.
 */
final class Gaps {

    private static final int MAX_CHECKS = 64;

    /** Returns the timestamp up to which this node knows a history, by topic and origin. */
    private final ToLongBiFunction<String, NodeId> knownUpTo;

    private final Map<HistoryId, Gap> unrequested = new SparseMap<>();

    /** Gaps that were requested, until a check finds them filled. */
    private final Map<HistoryId, Gap> requested = new SparseMap<>();

    /** The timestamps that callers wait for. They may not exist, so they are requested once and never checked. */
    private final Map<HistoryId, Long> awaited = new SparseMap<>();

    /** Whether the peer has answered since the last request for gaps. */
    private boolean isAnswered;

    /**
     * The missing end of a history.
     *
     * @param upTo the timestamp up to which the peer holds the history
     * @param checks the number of checks that found the gap unfilled although the peer had answered
     */
    private record Gap(long upTo, int checks) {
        boolean isRetryDue() {
            return Integer.bitCount(checks) == 1 || checks % 8 == 0;
        }

        Gap merge(Gap other) {
            return new Gap(Math.max(upTo, other.upTo), Math.max(checks, other.checks));
        }
    }

    Gaps(ToLongBiFunction<String, NodeId> knownUpTo) {
        this.knownUpTo = knownUpTo;
    }

    /** Records that the peer holds a history up to this timestamp, and this node does not. */
    void add(String topic, NodeId origin, long upTo) {
        unrequested.merge(new HistoryId(topic, origin), new Gap(upTo, 0), Gap::merge);
    }

    /** Records that a caller waits for a write that the peer may hold. */
    void addAwaited(String topic, Version version) {
        awaited.merge(new HistoryId(topic, version.origin()), version.timestamp(), Math::max);
    }

    boolean hasUnrequested() {
        return !unrequested.isEmpty() || !awaited.isEmpty();
    }

    /** Returns whether a requested gap has not been found filled yet. */
    boolean hasUnfilled() {
        return !requested.isEmpty();
    }

    /**
     * Returns one request for each topic with gaps that are neither filled, nor requested already, nor being fetched.
     */
    List<DigestRequest> dueRequests(Predicate<HistoryId> isBeingFetched) {
        if (!hasUnrequested()) {
            return List.of();
        }
        unrequested.entrySet().removeIf(gap -> isFilled(gap) || mergeIntoRequested(gap));
        awaited.entrySet().removeIf(write -> knownUpTo(write.getKey()) >= write.getValue());
        NavigableMap<String, NavigableMap<NodeId, Long>> watermarksByTopic = new TreeMap<>();
        for (HistoryId history : Stream.concat(unrequested.keySet().stream(), awaited.keySet().stream())
                .filter(isBeingFetched.negate())
                .toList()) {
            watermarksByTopic
                    .computeIfAbsent(history.topic(), unknown -> new TreeMap<>())
                    .put(history.origin(), knownUpTo(history));
        }
        List<DigestRequest> requests = new ArrayList<>();
        watermarksByTopic.forEach(
                (topic, watermarks) -> requests.add(new DigestRequest.Fragment(topic, new Digest(watermarks))));
        return requests;
    }

    /** Records that the {@link #dueRequests} were sent. */
    void onRequested(List<DigestRequest> requests) {
        for (DigestRequest request : requests) {
            for (NodeId origin :
                    ((DigestRequest.Fragment) request).digest().watermarks().keySet()) {
                HistoryId history = new HistoryId(request.topic(), origin);
                awaited.remove(history);
                Optional.ofNullable(unrequested.remove(history)).ifPresent(gap -> requested.put(history, gap));
            }
        }
        isAnswered = false;
    }

    void onAnswered() {
        isAnswered = true;
    }

    /** Checks the requested gaps, and has those requested again whose turn it is. */
    void check() {
        Map<HistoryId, Gap> retries = countCheck();
        retries.forEach((history, gap) -> unrequested.merge(history, gap, Gap::merge));
        requested.keySet().removeAll(retries.keySet());
    }

    /** Checks the requested gaps, and has another peer asked for them too. This peer is still expected to answer. */
    void checkAndCopyTo(Gaps ofOtherPeer) {
        countCheck().forEach((history, gap) -> ofOtherPeer.unrequested.merge(history, gap, Gap::merge));
    }

    /** Drops the requested gaps that have ended, counts a check for the others, and returns those due for a retry. */
    private Map<HistoryId, Gap> countCheck() {
        requested.entrySet().removeIf(gap -> isFilled(gap) || gap.getValue().checks() >= MAX_CHECKS);
        if (isAnswered) {
            requested.replaceAll((history, gap) -> new Gap(gap.upTo(), gap.checks() + 1));
        }
        Map<HistoryId, Gap> retries = new LinkedHashMap<>(requested);
        retries.values().removeIf(gap -> isAnswered && !gap.isRetryDue());
        return retries;
    }

    void forget(String topic) {
        awaited.keySet().removeIf(history -> history.topic().equals(topic));
        unrequested.keySet().removeIf(history -> history.topic().equals(topic));
        requested.keySet().removeIf(history -> history.topic().equals(topic));
    }

    private long knownUpTo(HistoryId history) {
        return knownUpTo.applyAsLong(history.topic(), history.origin());
    }

    private boolean isFilled(Map.Entry<HistoryId, Gap> gap) {
        return knownUpTo(gap.getKey()) >= gap.getValue().upTo();
    }

    /**
     * Extends an unfilled request for the same history, if there is one, and returns whether there was. So further
     * pushes that show the same gap cause no further requests.
     */
    private boolean mergeIntoRequested(Map.Entry<HistoryId, Gap> gap) {
        Gap earlier = requested.get(gap.getKey());
        boolean isPending = earlier != null && knownUpTo(gap.getKey()) < earlier.upTo();
        if (isPending) {
            requested.merge(gap.getKey(), gap.getValue(), Gap::merge);
        }
        return isPending;
    }
}
