package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Version;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Computes the state that a peer should have, given its digest, in order to detect divergence while writes continue.
 * The <i>state</i> of a replica is the set of the versions of the last write to each key, and is compared by the sum of
 * their hashes. A <i>digest</i> has a <i>watermark</i> for each origin, and <i>covers</i> its writes up to that
 * timestamp.
 *
 * <p>If this node knows all writes that the peer's digest covers, then:
 *
 * <pre>
 * expected state = the last writes known here
 *                - the writes that the digest does not cover
 *                + the covered writes that only uncovered writes have superseded
 * </pre>
 *
 * <p>For example, k@9 has superseded k@5 here, and the peer's watermark is 7. The peer should then hold k@5 and not
 * k@9. If it reports another sum, the replicas have diverged, or updates are still in flight. The superseded writes are
 * taken from {@link SupersededLog}, which remembers only the most recent ones.
 */
public final class ExpectedPeerState {

    /** The state of a peer that lacks more entries is not computed, since too few superseded writes are remembered. */
    private static final int MAX_WRITES_BEHIND = SupersededLog.MAX_VERSIONS / 2;

    private final KeyIndex keyIndex;

    ExpectedPeerState(KeyIndex keyIndex) {
        this.keyIndex = keyIndex;
    }

    /** Returns whether each write that a digest covers is held, superseded or refused on this node. */
    public boolean covers(Digest peerDigest) {
        return peerDigest.watermarks().entrySet().stream()
                .allMatch(watermark -> keyIndex.histories().knownUpTo(watermark.getKey()) >= watermark.getValue());
    }

    /**
     * Returns the expected sum of the state of a peer whose digest this node {@link #covers}. The result is empty for
     * an event topic, and if the peer lacks more than {@value #MAX_WRITES_BEHIND} entries.
     *
     * <p>In a history in which the peer is not behind, it is also expected to hold what this node holds after a gap. If
     * no node is left that can fill the gap, the resulting difference is the only sign that the peer lacks these
     * writes.
     */
    public OptionalLong expectedSum(Digest peerDigest) {
        if (!keyIndex.fingerprint().hasStateSum()) {
            return OptionalLong.empty();
        }
        int writesBehind = 0;
        long sum = keyIndex.knownStateSum();
        PeerWatermarks watermarks = new PeerWatermarks(peerDigest);
        for (History history : keyIndex.histories().listed().values()) {
            long peerWatermark = assumedWatermark(peerDigest, history);
            watermarks.ofListed.put(history, peerWatermark);
            if (history.knownUpTo() > peerWatermark) {
                writesBehind += history.countEntriesAfter(peerWatermark, MAX_WRITES_BEHIND + 1);
                if (writesBehind > MAX_WRITES_BEHIND) {
                    return OptionalLong.empty();
                }
                sum -= history.hashSumAfter(peerWatermark);
            }
        }
        return OptionalLong.of(sum + sumOfSuperseded(watermarks));
    }

    /** Identifies a write by its history and timestamp. */
    private record Write(History history, long timestamp) {
        boolean isLaterThan(Write other) {
            return new Version(timestamp, history.origin())
                            .compareTo(new Version(other.timestamp, other.history.origin()))
                    > 0;
        }
    }

    /**
     * Returns the sum of the hashes of the writes that are superseded here but still current on the peer. Such a write
     * is covered by the peer, and none in its chain of successors is.
     */
    private long sumOfSuperseded(PeerWatermarks watermarks) {
        Map<Write, Write> successorOfCovered = new HashMap<>();
        Map<Write, Write> successorOfUncovered = new HashMap<>();
        keyIndex.superseded().forEach((history, timestamp, successorHistory, successorTimestamp) -> {
            boolean isCovered = timestamp <= watermarks.of(history);
            boolean isSuccessorCovered = successorTimestamp <= watermarks.of(successorHistory);
            if (!isSuccessorCovered || !isCovered) {
                Map<Write, Write> successors = isCovered ? successorOfCovered : successorOfUncovered;
                successors.put(new Write(history, timestamp), new Write(successorHistory, successorTimestamp));
            }
        });
        long sum = 0;
        for (Map.Entry<Write, Write> candidate : successorOfCovered.entrySet()) {
            // Follows the chain to the first covered write, or to its end. Only rising versions are followed, since a
            // write that was given an earlier timestamp may be superseded by the one it had replaced, forming a cycle.
            Write chainEnd = candidate.getValue();
            Write next = successorOfUncovered.get(chainEnd);
            while (next != null && next.isLaterThan(chainEnd)) {
                chainEnd = next;
                next = successorOfUncovered.get(chainEnd);
            }
            Write write = candidate.getKey();
            boolean isCurrentOnPeer = chainEnd.timestamp() > watermarks.of(chainEnd.history());
            // A write that has become current here again is already part of the sum.
            if (isCurrentOnPeer && !write.history().contains(write.timestamp())) {
                sum += KeyIndex.versionHash(write.history(), write.timestamp());
            }
        }
        return sum;
    }

    /**
     * The watermarks of a peer by history, with a cache for the last result. They are read for each of up to
     * {@value SupersededLog#MAX_VERSIONS} superseded writes while pushes wait, and consecutive writes mostly have the
     * same history.
     */
    private static final class PeerWatermarks {
        private final Digest peerDigest;

        /**
         * The assumed watermarks for the histories in this node's digest. All others are read from the peer's digest.
         */
        private final IdentityHashMap<History, Long> ofListed = new IdentityHashMap<>();

        private @Nullable History cachedHistory;
        private long cachedWatermark;

        PeerWatermarks(Digest peerDigest) {
            this.peerDigest = peerDigest;
        }

        long of(History history) {
            if (history != cachedHistory) {
                Long assumed = ofListed.get(history);
                cachedWatermark = assumed == null ? peerDigest.watermark(history.origin()) : assumed;
                cachedHistory = history;
            }
            return cachedWatermark;
        }
    }

    /**
     * Returns the peer's watermark for a history. If the peer does not list an origin that no longer writes, it may
     * have retired the origin: removed it from the digest because all of its writes were superseded there. The peer is
     * then assumed to know as much of the history as this node, so that a comparison reveals the superseding writes.
     */
    private long assumedWatermark(Digest peerDigest, History history) {
        long peerWatermark = peerDigest.watermark(history.origin());
        boolean mayBeRetired = peerWatermark == 0 && !keyIndex.histories().isActive(history.origin());
        return mayBeRetired ? history.knownUpTo() : peerWatermark;
    }

    /**
     * Returns the highest timestamp up to which a peer's digest covers all writes that are known here, whether current,
     * refused or recently superseded; {@link Long#MAX_VALUE} if the peer is not behind. The two states should be equal
     * as of this timestamp.
     */
    public long sharedUpTo(Digest peerDigest) {
        long[] shared = {Long.MAX_VALUE};
        for (History history : keyIndex.histories().listed().values()) {
            long peerWatermark = assumedWatermark(peerDigest, history);
            if (history.knownUpTo() > peerWatermark) {
                long firstLacked = Math.min(history.knownUpTo(), history.firstTimestampAfter(peerWatermark));
                shared[0] = Math.min(shared[0], firstLacked - 1);
            }
        }
        keyIndex.superseded().forEach((history, timestamp, successorHistory, successorTimestamp) -> {
            boolean isKnownOnlyHere =
                    timestamp <= history.knownUpTo() && timestamp > assumedWatermark(peerDigest, history);
            if (isKnownOnlyHere) {
                shared[0] = Math.min(shared[0], timestamp - 1);
            }
        });
        return shared[0];
    }

    /** Returns the state of this replica as of a timestamp. The caller must close it. */
    public StateSnapshot asOf(long upTo) {
        return new StateSnapshot(keyIndex, upTo);
    }
}
