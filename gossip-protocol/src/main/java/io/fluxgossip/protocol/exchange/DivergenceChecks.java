package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.sketch.IncomingStateSketch;
import io.fluxgossip.protocol.store.StateSum;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@link DivergenceRepairs} for one peer, by topic. Two nodes have <i>diverged</i> if their entries differ
 * in a way that their digests do not explain.
 */
final class DivergenceChecks {

    private final Map<String, Check> checks = new TreeMap<>();

    /** The number of queued requests of all topics. */
    private int queuedRequests;

    /**
     * A digest that the peer has sent.
     *
     * @param stateSum the lower half of the checksum of the entries that the peer held at that time
     */
    record ReportedState(Digest digest, StateSum stateSum) {}

    /** The detection and the repair for one topic. */
    final class Check {

        /** Further requests are dropped; the next comparison finds their writes again. */
        private static final int MAX_REQUESTS = 64;

        /** Number of different results of checks that are remembered. */
        private static final int MAX_DIFFERENCES = 8;

        /** The peer's last digest, until this node covers it and can check its sum; otherwise null. */
        private @Nullable ReportedState pending;

        /** How often each recent difference was found since the sums were last equal; the latest one comes last. */
        private final Map<Integer, Integer> occurrences = new RecentMap<>(MAX_DIFFERENCES);

        /** The sketch of the peer's state while it is being received; otherwise null. */
        private @Nullable IncomingStateSketch sketch;

        /** The peer's digest when the last sketch was requested. */
        private Digest sketchedDigest = Digest.EMPTY;

        /** Requests for single writes, which wait until no other exchange with the peer is in progress. */
        private final Deque<DigestRequest.Writes> requests = new ArrayDeque<>();

        /** The key of the last request that a waiting call has made, and not a repair. */
        private @Nullable SketchKey keyOfCall;

        @Nullable
        ReportedState pending() {
            return pending;
        }

        void setPending(@Nullable ReportedState pending) {
            this.pending = pending;
        }

        /**
         * Records by how much the peer's checksum differs from the expected one, and returns whether to start a repair.
         * Updates on their way give another difference each time, so only a recurring one is a divergence. Repairs
         * start at its 2nd, 4th, 8th... occurrence, which limits the cost of one that cannot be repaired.
         */
        boolean recordDifference(int difference) {
            if (difference == 0) {
                occurrences.clear();
                return false;
            }
            int count = occurrences.getOrDefault(difference, 0) + 1;
            occurrences.put(difference, count);
            return count > 1 && Integer.bitCount(count) == 1;
        }

        /** Returns the sketch that still needs symbols; null if there is none. */
        @Nullable
        IncomingStateSketch undecodedSketch() {
            return sketch == null || sketch.isDecoded() ? null : sketch;
        }

        void beginSketch(IncomingStateSketch requested, Digest peerDigest) {
            endSketch();
            sketch = requested;
            sketchedDigest = peerDigest;
        }

        boolean hasSketched() {
            return !sketchedDigest.isEmpty();
        }

        Digest sketchedDigest() {
            return sketchedDigest;
        }

        void endSketch() {
            if (sketch != null) {
                sketch.close();
                sketch = null;
            }
        }

        /** Queues as many requests as it takes to request the {@code wanted} writes and to offer the others. */
        void queueRequests(String topic, SketchKey key, Collection<HashedVersion> wanted, List<HashedVersion> offered) {
            List<HashedVersion> wantedList = List.copyOf(wanted);
            int longer = Math.max(wantedList.size(), offered.size());
            for (int from = 0; from < longer && requests.size() < MAX_REQUESTS; from += DigestRequest.Writes.MOST) {
                requests.add(new DigestRequest.Writes(topic, key, batch(wantedList, from), batch(offered, from)));
                queuedRequests++;
            }
        }

        void queueForCall(String topic, SketchKey key, List<HashedVersion> wanted) {
            keyOfCall = key;
            queueRequests(topic, key, wanted, List.of());
        }

        boolean isOfRepair(DigestRequest.Writes request) {
            return !request.key().equals(keyOfCall);
        }

        private static List<HashedVersion> batch(List<HashedVersion> all, int from) {
            return all.subList(Math.min(from, all.size()), Math.min(from + DigestRequest.Writes.MOST, all.size()));
        }

        /** Returns the oldest queued request without removing it; null if there is none. */
        DigestRequest.@Nullable Writes nextRequest() {
            return requests.peek();
        }

        void removeRequest() {
            requests.remove();
            queuedRequests--;
        }
    }

    Check of(String topic) {
        return checks.computeIfAbsent(topic, unknown -> new Check());
    }

    @Nullable
    Check find(String topic) {
        return checks.get(topic);
    }

    void forget(String topic) {
        Check removed = checks.remove(topic);
        if (removed != null) {
            removed.endSketch();
            queuedRequests -= removed.requests.size();
        }
    }

    /** Returns the checks that have queued requests, in the order of their topics' names. */
    List<Check> withRequests() {
        return queuedRequests == 0
                ? List.of()
                : checks.values().stream()
                        .filter(check -> check.nextRequest() != null)
                        .toList();
    }

    /** Returns whether a sketch is being received or a request is queued. */
    boolean isRepairing() {
        return queuedRequests > 0 || checks.values().stream().anyMatch(check -> check.sketch != null);
    }

    /** Drops everything but the differences that were found, and returns whether there are any. */
    boolean onConnectionClosed() {
        for (Check check : checks.values()) {
            check.pending = null;
            check.endSketch();
            check.requests.clear();
        }
        checks.values().removeIf(check -> check.occurrences.isEmpty());
        queuedRequests = 0;
        return !checks.isEmpty();
    }

    /** Returns whether the sketch that this request has opened needs more symbols. */
    boolean isWanted(Message.StateSketchRequest request) {
        IncomingStateSketch sketch = undecodedSketchOf(request.topic());
        return sketch != null && sketch.request().equals(request);
    }

    /** See {@link IncomingStateSketch#computeSlice}. */
    boolean computeSlice(Message.StateSymbols piece) {
        IncomingStateSketch sketch = undecodedSketchOf(piece.topic());
        return sketch == null || sketch.computeSlice(piece);
    }

    private @Nullable IncomingStateSketch undecodedSketchOf(String topic) {
        Check check = checks.get(topic);
        return check == null ? null : check.undecodedSketch();
    }
}
