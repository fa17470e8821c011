package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.store.MergeResult;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.UnprovenRanges;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Passes on the knowledge of which values were deleted, when the deletes themselves have been purged. It adds the old
 * ranges that a topic receives to its {@link UnprovenRanges}. Whenever this node is found to hold all that a peer
 * holds, it asks that peer which of them it can prove, each peer once and one at a time. After a catch-up it also asks
 * one ready peer for the ranges that no digest shows: those of retired origins, and those beyond gaps.
 */
public final class RangeProofs {

    /** Number of intervals, of at least a second, in which a write normally arrives. An older one is caught up. */
    private static final int SPREADING_INTERVALS = 16;

    private static final long MIN_INTERVAL_MILLIS = 1_000;

    /** Time after which another peer is asked if one does not answer. */
    private static final long RETRY_MILLIS = 10_000;

    private final CoreContext context;

    /** The topics that have unproven ranges, or await the retired origins. */
    private final Map<OpenTopic, Progress> open = new LinkedHashMap<>();

    /** The topics that have received the retired origins. */
    private final Set<OpenTopic> withRetired = new HashSet<>();

    private static final class Progress {
        /** The peers that have answered since a range was last added. */
        private final Set<NodeId> answered = new SparseSet<>();

        private long retiredDueMillis = Long.MAX_VALUE;

        /** Until when an answer is awaited, which usually makes further requests needless. */
        private long awaitedUntilMillis;
    }

    public RangeProofs(CoreContext context) {
        this.context = context;
    }

    /** Records a segment that has been merged. */
    void onMerged(OpenTopic topic, Segment segment, MergeResult outcome) {
        long after = Math.max(segment.after(), outcome.watermarkBefore());
        if (after < segment.upTo() && isComparable(topic) && isCatchUp(topic, segment, after)) {
            topic.replica()
                    .unprovenRanges()
                    .add(segment.origin(), after, Math.min(segment.upTo(), context.maxTimestamp()));
            progressOf(topic).answered.clear();
        }
    }

    private boolean isComparable(OpenTopic topic) {
        return !topic.replica().holdsEvents() && !context.isObserver();
    }

    /** A topic that is still fetching takes each range for old that may have writes from before it was opened. */
    private boolean isCatchUp(OpenTopic topic, Segment segment, long after) {
        if (after >= context.maxTimestamp()) {
            return false;
        }
        if (topic.state() != TopicState.READY) {
            long startMillis = Math.max(
                    after >> Version.COUNTER_BITS, segment.origin().life().generation());
            if (startMillis < topic.openedWallMillis()) {
                return true;
            }
        }
        long firstWrite = segment.entries().isEmpty()
                ? segment.upTo()
                : segment.entries().getFirst().timestamp();
        long intervalMillis = Math.max(MIN_INTERVAL_MILLIS, topic.mode().intervalMillis());
        return context.wallMillis() - (firstWrite >> Version.COUNTER_BITS) > SPREADING_INTERVALS * intervalMillis;
    }

    private Progress progressOf(OpenTopic topic) {
        return open.computeIfAbsent(topic, first -> new Progress());
    }

    /** Returns the topics for which {@link #onHoldsAllOf} can have an effect. */
    Set<OpenTopic> openTopics() {
        return open.keySet();
    }

    /** Works like {@link #onHoldsAllOf} for a topic that waits to be ready, and so may lack the retired origins. */
    void onCaughtUpWith(PeerSync sync, OpenTopic topic, boolean isPeerReady) {
        if (!isComparable(topic)) {
            return;
        }
        if (isPeerReady && !withRetired.contains(topic) && progressOf(topic).retiredDueMillis == Long.MAX_VALUE) {
            progressOf(topic).retiredDueMillis = 0;
        }
        if (!topic.replica().unprovenRanges().isEmpty()) {
            progressOf(topic); // A journal may have had ranges.
        }
        onHoldsAllOf(sync, topic, isPeerReady);
    }

    /** Asks a peer for what is still open, after a comparison has shown that this node holds all that it holds. */
    void onHoldsAllOf(PeerSync sync, OpenTopic topic, boolean isPeerReady) {
        Progress progress = open.get(topic);
        if (progress == null || !canProve(sync.peer(), topic)) {
            return;
        }
        Delta ranges = topic.replica().unprovenRanges().all();
        boolean wantsRetired = isPeerReady && context.nowMillis() >= progress.retiredDueMillis;
        if (wantsRetired) {
            progress.retiredDueMillis = context.nowMillis() + RETRY_MILLIS;
        }
        boolean isAwaiting = context.nowMillis() < progress.awaitedUntilMillis;
        if (wantsRetired || (!ranges.isEmpty() && !isAwaiting && !progress.answered.contains(sync.peer()))) {
            progress.awaitedUntilMillis = context.nowMillis() + RETRY_MILLIS;
            sync.waiting().wantProof(new DigestRequest.Proof(topic.name(), ranges, wantsRetired));
        }
    }

    private static boolean canProve(NodeId peer, OpenTopic topic) {
        return topic.mayWrite(peer)
                && topic.holders().holds(peer)
                && !topic.holders().observers().contains(peer)
                && !topic.replica().hasRefusedWrites();
    }

    /**
     * Answers a peer. A node that has refused writes proves nothing. There is no response if nothing is left to say.
     */
    static Optional<DigestResponse> respond(DigestRequest.Proof request, Replica replica, Budget budget) {
        if (replica.hasRefusedWrites()) {
            return Optional.of(new DigestResponse.Proof(request.topic(), request.ranges(), List.of()));
        }
        Delta unproven = replica.unprovenRanges().unprovenPartsOf(request.ranges());
        List<Segment> retired = request.wantsRetired() ? replica.rangesOutsideTheDigest(budget) : List.of();
        return unproven.isEmpty() && retired.isEmpty()
                ? Optional.empty()
                : Optional.of(new DigestResponse.Proof(request.topic(), unproven, retired));
    }

    /** Applies the response of a peer. */
    void onResponse(NodeId peer, OpenTopic topic, DigestRequest.Proof request, DigestResponse.Proof response) {
        Progress progress = progressOf(topic);
        topic.replica().unprovenRanges().narrow(request.ranges(), response.unproven());
        progress.answered.removeIf(topic::isOriginAbsent);
        progress.answered.add(peer);
        progress.awaitedUntilMillis = 0;
        if (request.wantsRetired()) {
            adoptRetired(topic, response.retired());
            withRetired.add(topic);
            progress.retiredDueMillis = Long.MAX_VALUE;
        }
        if (topic.replica().unprovenRanges().isEmpty() && progress.retiredDueMillis == Long.MAX_VALUE) {
            open.remove(topic);
        }
    }

    /** An origin that is present here is left to the exchanges, which also bring its later writes. */
    private void adoptRetired(OpenTopic topic, List<Segment> retired) {
        for (Segment segment : retired) {
            if (segment.isEmpty() && topic.isOriginAbsent(segment.origin())) {
                topic.replica().apply(segment, context.maxTimestamp(), new ArrayList<>());
            }
        }
        topic.commit(List.of());
    }

    public void onTopicClosed(OpenTopic topic) {
        open.remove(topic);
        withRetired.remove(topic);
    }
}
