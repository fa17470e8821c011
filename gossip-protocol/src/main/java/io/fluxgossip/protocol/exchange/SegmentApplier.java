package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.broadcast.RunSource;
import io.fluxgossip.protocol.broadcast.RunSource.Way;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.HybridClock;
import io.fluxgossip.protocol.context.SmallList;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.store.MergeResult;
import io.fluxgossip.protocol.store.SlicedMerge;
import io.fluxgossip.protocol.store.StagedSegments;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies the segments that a peer has sent, in a push, an answer or a stream, and does what follows from them: it
 * reports the changes to subscribers, lets the push strategy forward them, requests gaps, and reports refusals.
 */
public final class SegmentApplier {

    private final CoreContext context;
    private final HybridClock clock;
    private final Membership membership;
    private final PushScheduler pushScheduler;
    private final PeerSyncs syncs;
    private final RangeProofs proofs;

    /** Updates of the built-in topic of modes, until {@link #takeModeUpdates} removes them. */
    private final SmallList<Update> modeUpdates = new SmallList<>();

    /** How a segment has arrived, which says whether its sender holds the history before it, and can fill a gap. */
    enum Coverage {
        /** The sender has pushed it, and holds the whole history up to its end. */
        PUSHED,
        /** As {@link #PUSHED}, and this node is to pass it on within its zone. */
        PUSHED_TO_RELAY,
        /** This node has requested it, and the sender holds the whole history up to its end. */
        FETCHED,
        /** The segment is a single find, or lies behind a gap of the sender. */
        MAY_HAVE_GAPS
    }

    public SegmentApplier(
            CoreContext context,
            HybridClock clock,
            Membership membership,
            PushScheduler pushScheduler,
            PeerSyncs syncs,
            RangeProofs proofs) {
        this.proofs = proofs;
        this.context = context;
        this.clock = clock;
        this.membership = membership;
        this.pushScheduler = pushScheduler;
        this.syncs = syncs;
    }

    /** Removes and returns the changes of the built-in topic. */
    public List<Update> takeModeUpdates() {
        return modeUpdates.drain();
    }

    /** Applies the entries of an answer or a stream, and returns the segments that contained nothing new. */
    List<Segment> applyRequested(OpenTopic topic, Delta delta, Coverage coverage, NodeId peer) {
        return apply(topic, delta, coverage, 0, peer, /* isConnected= */ true);
    }

    /**
     * Applies the entries of a push, and returns the segments that contained nothing new.
     *
     * @param isConnected whether the connection to the peer is still open
     */
    List<Segment> applyPush(OpenTopic topic, Message.Push push, NodeId peer, boolean isConnected) {
        Coverage coverage = push.isForRelay() ? Coverage.PUSHED_TO_RELAY : Coverage.PUSHED;
        return apply(topic, push.delta(), coverage, push.hops(), peer, isConnected);
    }

    /**
     * Applies a delta, unless the peer has no right to write the topic.
     *
     * @param hops the number of connections that a push has travelled; 0 if that is unknown
     */
    private List<Segment> apply(
            OpenTopic topic, Delta delta, Coverage coverage, int hops, NodeId peer, boolean isConnected) {
        boolean isPushed = coverage == Coverage.PUSHED || coverage == Coverage.PUSHED_TO_RELAY;
        if (!topic.mayWrite(peer) && !delta.isEmpty()) {
            // A reader is not at fault if its answer to this node contains the entries of writers.
            if (isPushed || !delta.origins().stream().allMatch(topic::mayWrite)) {
                context.deny(peer, "write to topic '" + topic.name() + "'");
            }
            return delta.segments();
        }
        List<Segment> accepted = membership
                .roleOf(peer)
                .accepted(peer, delta.heldAt(context.leaseMillis()).segments());
        List<Segment> arrived =
                topic.isOrdered() ? accepted.stream().map(Segment::ordered).toList() : accepted;
        boolean isBulk = !isPushed && WireSize.delta(delta) >= PushQueue.BULK_BYTES;
        Arrival arrival = new Arrival(topic, arrived, coverage, hops, peer, isConnected, isBulk);
        if (needsStaging(topic, arrived)) {
            List<Segment> released = arrival.stage();
            topic.replica().runAsStep(() -> arrival.merge(released));
        } else {
            arrival.merge(arrived);
        }
        return arrival.duplicates;
    }

    private static boolean needsStaging(OpenTopic topic, List<Segment> arrived) {
        for (int i = 0; i < arrived.size(); i++) {
            if (topic.replica().needsStaging(arrived.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Merges the next slice of a topic's {@link SlicedMerge}. */
    public void mergeSlice(OpenTopic topic) {
        SlicedMerge slices = topic.replica().slices();
        if (!slices.isRunning()) {
            return; // The timer is from an earlier opening of the topic.
        }
        SlicedMerge.Slice slice = slices.next();
        new Arrival(
                        topic,
                        slice.segments(),
                        Coverage.FETCHED,
                        0,
                        slice.source(),
                        /* isConnected= */ true,
                        /* isBulk= */ true)
                .merge(slice.segments());
        slices.onMerged();
        if (slices.isRunning()) {
            context.arm(Timer.of(Timer.Kind.SLICE, topic.name()), 0);
        } else {
            topic.reportChangedDigest();
        }
    }

    /** The segments of one message or slice, and how they have reached this node. */
    private final class Arrival {
        private final OpenTopic topic;
        private final List<Segment> arrived;
        private final Coverage coverage;
        private final int hops;
        private final NodeId peer;
        private final boolean isConnected;
        private final boolean isBulk;

        /** The segments that contained nothing new. */
        final List<Segment> duplicates = new ArrayList<>();

        Arrival(
                OpenTopic topic,
                List<Segment> arrived,
                Coverage coverage,
                int hops,
                NodeId peer,
                boolean isConnected,
                boolean isBulk) {
            this.topic = topic;
            this.arrived = arrived;
            this.coverage = coverage;
            this.hops = hops;
            this.peer = peer;
            this.isConnected = isConnected;
            this.isBulk = isBulk;
        }

        /** Returns the segments to merge at once, and requests the gaps before those that have to wait. */
        List<Segment> stage() {
            List<Segment> released = new ArrayList<>();
            for (Segment segment : arrived) {
                long known = topic.replica().knownUpTo(segment.origin());
                List<Segment> whole = topic.replica().stage(segment);
                if (needsSlices(whole)) {
                    addSlices(whole);
                } else if (!whole.isEmpty()) {
                    released.addAll(whole);
                } else if (segment.upTo() <= known) {
                    duplicates.add(segment);
                } else if (segment.after() > known && coverage != Coverage.MAY_HAVE_GAPS) {
                    context.count(Counter.GAPS, 1);
                    syncs.pullMissing(peer, topic, segment.origin(), segment.after());
                }
            }
            return released;
        }

        /** A ready topic merges as much as the largest step at once, since its readers may look keys up one by one. */
        private boolean needsSlices(List<Segment> whole) {
            int maxAtOnce =
                    topic.state() == TopicState.READY ? StagedSegments.MAX_STEP_WRITES : SlicedMerge.SLICE_WRITES;
            return !whole.isEmpty()
                    && (topic.replica().slices().contains(whole.getFirst().origin())
                            || (whole.size() > 1
                                    && whole.stream()
                                                    .mapToInt(Segment::writeCount)
                                                    .sum()
                                            > maxAtOnce));
        }

        private void addSlices(List<Segment> whole) {
            SlicedMerge slices = topic.replica().slices();
            if (!slices.isRunning()) {
                context.arm(Timer.of(Timer.Kind.SLICE, topic.name()), 0);
            }
            slices.add(whole, peer);
        }

        /** Merges these segments or others that they have released, and commits the changes. */
        @SuppressWarnings("ReferenceEquality") // only asks whether the segments have passed the stage
        void merge(List<Segment> segments) {
            List<Update> updates = new ArrayList<>(entryCountOf(segments));
            @Nullable NodeId from = isConnected ? peer : null;
            topic.fullTopicPolicy().makeRoomFor(segments);
            boolean hasNewData = false;
            for (int i = 0; i < segments.size(); i++) {
                Segment received = segments.get(i);
                Segment segment = received.hasLeases() ? topic.withLeasesChecked(received) : received;
                // A segment that was staged may be from another peer.
                boolean isOfPeer = segments == arrived || isAmong(arrived, received);
                long peerWatermark = coverage != Coverage.MAY_HAVE_GAPS ? upToOf(segment, isOfPeer, arrived) : 0;
                MergeResult outcome = topic.replica().apply(segment, context.maxTimestamp(), updates);
                proofs.onMerged(topic, segment, outcome);
                if (segment.hasDroppedValues()) {
                    topic.droppedValues().scheduleIfDue();
                }
                if (outcome.hasNewData()) {
                    hasNewData = true;
                } else if (isOfPeer) {
                    duplicates.add(segment);
                }
                context.count(Counter.ENTRIES_APPLIED, outcome.applied());
                context.count(Counter.ENTRIES_DUPLICATE, outcome.duplicates());
                context.count(Counter.ENTRIES_PURGED, segment.isEnd() ? outcome.applied() : 0);
                advanceClock(segment);
                if (isConnected && !outcome.purgedWrites().isEmpty() && !context.isObserver()) {
                    notifyOfPurged(peer, topic, segment.origin(), outcome.purgedWrites());
                }
                Way way = switch (coverage) {
                    case PUSHED -> Way.PUSHED;
                    case PUSHED_TO_RELAY -> Way.PUSHED_TO_RELAY;
                    case FETCHED, MAY_HAVE_GAPS ->
                        isCatchUp(topic, segment, outcome, isBulk) ? Way.CAUGHT_UP : Way.FETCHED;
                };
                pushScheduler.onSegmentReceived(
                        topic,
                        segment.origin(),
                        outcome.watermarkBefore(),
                        outcome.applied(),
                        new RunSource(from, peerWatermark, hops, way));
                if (outcome.refusal() != MergeResult.Refusal.NONE) {
                    reportRefusal(peer, topic, segment, outcome);
                } else if (outcome.hasGap() && coverage != Coverage.MAY_HAVE_GAPS) {
                    context.count(Counter.GAPS, 1);
                    syncs.pullMissing(peer, topic, segment.origin(), segment.after());
                }
            }
            reportUpdates(topic, updates);
            boolean hasOnlyDigestAdvanced = updates.isEmpty() && hasNewData;
            if (hasOnlyDigestAdvanced) {
                topic.reportChangedDigest();
            }
        }
    }

    private static int entryCountOf(List<Segment> segments) {
        int count = 0;
        for (int i = 0; i < segments.size(); i++) {
            count += segments.get(i).entries().size();
        }
        return count;
    }

    /** Returns how much of a merged segment the sender of these segments is known to hold. */
    private static long upToOf(Segment merged, boolean isOfPeer, List<Segment> arrived) {
        return isOfPeer
                ? merged.upTo()
                : arrived.stream()
                        .filter(segment -> segment.origin().equals(merged.origin()))
                        .mapToLong(Segment::upTo)
                        .max()
                        .orElse(0);
    }

    /**
     * Returns whether the neighbours probably hold a fetched segment: it is the old beginning of a history, or bulk
     * that is old or has come over a full line. The repair of a recent loss is needed further down too.
     */
    private boolean isCatchUp(OpenTopic topic, Segment segment, MergeResult outcome, boolean isBulk) {
        boolean isOld = !topic.pushDelay()
                .isRecent(
                        segment.entries().isEmpty()
                                ? segment.upTo()
                                : segment.entries().getFirst().timestamp());
        if (!topic.switches().requestsMissing() || !(isOld || syncs.sources().isAnyConnectionBusy())) {
            return false;
        }
        return outcome.watermarkBefore() == 0
                || isBulk
                || topic.replica()
                        .deltaBuilder()
                        .hasBytesAfter(Digest.of(segment.origin(), outcome.watermarkBefore()), PushQueue.BULK_BYTES);
    }

    /** Notifies a peer that it has sent writes whose deletes are purged here, so that it removes them too. */
    private void notifyOfPurged(NodeId peer, OpenTopic topic, NodeId origin, List<DormantTombstone> purged) {
        long gcWatermark = topic.replica().gcWatermark();
        Map<Long, Segment> ends = new TreeMap<>(); // A faulty peer may have used one timestamp twice.
        purged.forEach(write -> ends.put(write.timestamp(), Segment.end(origin, write, gcWatermark)));
        pushScheduler.sendUrgent(peer, new Message.Push(topic.name(), new Delta(List.copyOf(ends.values()))));
    }

    /** Reports updates to subscribers, or to this node itself if they belong to the built-in topic. */
    private void reportUpdates(OpenTopic topic, List<Update> updates) {
        topic.commitReceived(updates);
        if (topic.isBuiltIn()) {
            updates.forEach(modeUpdates::add);
            context.defer(FollowUp.MODES);
        }
    }

    /** Advances the clock beyond the received timestamps, except for those that are too far in the future. */
    private void advanceClock(Segment segment) {
        List<Entry> entries = segment.entries();
        int last = entries.size() - 1;
        while (last >= 0 && entries.get(last).timestamp() > context.maxTimestamp()) {
            last--;
        }
        if (last >= 0) {
            clock.observe(entries.get(last).timestamp());
        }
        for (DormantTombstone tombstone : segment.deleted()) {
            clock.observe(Math.min(tombstone.timestamp(), context.maxTimestamp()));
        }
    }

    private void reportRefusal(NodeId peer, OpenTopic topic, Segment segment, MergeResult outcome) {
        context.count(Counter.RUNS_REFUSED, 1);
        if (outcome.refusal() == MergeResult.Refusal.OWN_HISTORY) {
            clock.recordClaim();
            context.defer(FollowUp.CLOCK);
        }
        String source = "from " + peer + " in topic '" + topic.name() + "': " + segment.range();
        String reason = outcome.refusal().reason(topic.replica().capacity());
        context.add(new Effect.Refused(source + " was partly refused: " + reason));
    }

    @SuppressWarnings("ReferenceEquality") // an equal segment may have come from another peer
    private static boolean isAmong(List<Segment> segments, Segment segment) {
        return segments.stream().anyMatch(one -> one == segment);
    }
}
