package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.store.Replica;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks the updates of one topic that peers hold and this node lacks, but whose pushes are probably in flight.
 * Requesting them at once would transfer them twice, so they are <i>awaited</i>, and requested only when they are
 * overdue. The timeout follows the measured delay of earlier pushes.
 *
 * <p>This node learns of such updates from an exchange, or from an announcement: a message with watermarks but no
 * entries. In both cases the peer is called an <i>announcer</i>. Overdue updates are requested from one announcer after
 * the other. If none is left, a later exchange repairs them.
 *
 * <p>If a peer names an origin only by its hash and this node does not know it, it is left for as long as pushes take,
 * and then requested.
 */
public final class MissingUpdates {

    /** Largest number of histories that are awaited. A later exchange repairs the others. */
    private static final int MAX_HISTORIES = 10_000;

    /** Shortest time between two checks for overdue updates. */
    private static final long MIN_CHECK_INTERVAL_MILLIS = 100;

    private final CoreContext context;
    /** Estimates how long the answer to a request takes. */
    private final RttEstimator answerTimes;

    private final Replica replica;
    /** Estimates how long a push arrives after its announcement. */
    private final RttEstimator pushDelays;

    private final Map<NodeId, AwaitedWrites> awaitedByOrigin = new LinkedHashMap<>();
    private final Alarm alarm;

    /** When the current cycle of {@link #shouldAwaitUnknownOrigin} began. */
    private long unknownOriginCycleStartMillis;

    /** The awaited writes of one history. */
    public static final class AwaitedWrites {

        /**
         * The announcers that have not been sent a request yet, each with the hop count of its announcement; 0 if that
         * is unknown.
         */
        private final Map<NodeId, Integer> announcers = new LinkedHashMap<>();

        private long sinceMillis;

        /** The timestamp that had been announced at {@link #sinceMillis}. */
        private long firstUpTo;

        private long upTo;

        /** When {@link #upTo} was announced. */
        private long extendedMillis;

        /** When the writes were last requested; 0 if they have not been. */
        private long requestedMillis;

        private AwaitedWrites(long sinceMillis, long upTo) {
            this.firstUpTo = upTo;
            this.sinceMillis = sinceMillis;
        }

        /** Returns the highest timestamp that was announced. */
        public long upTo() {
            return upTo;
        }

        /** Returns the announcers that have not been sent a request yet, in the order of their announcements. */
        public Set<NodeId> announcers() {
            return announcers.keySet();
        }

        public Optional<NodeId> firstAnnouncer() {
            return announcers.keySet().stream().findFirst();
        }

        public void retainAnnouncers(Predicate<NodeId> isRetained) {
            announcers.keySet().removeIf(isRetained.negate());
        }

        private boolean isRequested() {
            return requestedMillis > 0;
        }

        /** Records that the writes are requested from this announcer, which is then not used again. */
        public void recordRequest(NodeId announcer, long nowMillis) {
            announcers.remove(announcer);
            requestedMillis = nowMillis;
        }
    }

    MissingUpdates(CoreContext context, RttEstimator answerTimes, String topic, Replica replica) {
        this.context = context;
        this.answerTimes = answerTimes;
        this.alarm = new Alarm(context, Timer.of(Timer.Kind.MISSING_UPDATES, topic));
        this.replica = replica;
        this.pushDelays = new RttEstimator(context.config().announceAfter().toMillis());
    }

    /** Sets the shortest time to wait for a push. */
    public void setMinWait(long millis) {
        pushDelays.setMinimum(millis);
    }

    /** Sets the shortest time to wait for a push back to its default. */
    public void resetMinWait() {
        pushDelays.setMinimum(context.config().announceAfter().toMillis());
    }

    /**
     * Awaits the writes of an origin that a peer holds up to a timestamp. Returns false, without awaiting them, if too
     * many histories are awaited already.
     *
     * @param hops the hop count of the announcement; 0 if unknown
     */
    public boolean await(NodeId origin, long upTo, NodeId announcer, int hops) {
        arm(pushDelays.timeoutMillis());
        if (awaitedByOrigin.size() >= MAX_HISTORIES && !awaitedByOrigin.containsKey(origin)) {
            return false;
        }
        AwaitedWrites awaited = awaitedByOrigin.get(origin);
        if (awaited == null || hasArrived(origin, awaited)) {
            awaited = new AwaitedWrites(context.nowMillis(), upTo);
            awaitedByOrigin.put(origin, awaited);
        }
        if (upTo > awaited.upTo) {
            awaited.upTo = upTo;
            awaited.extendedMillis = context.nowMillis();
        }
        restartIfAdvanced(origin, awaited);
        awaited.announcers.put(announcer, hops);
        return true;
    }

    /**
     * A history that only trails its announcements is never complete, so each wait ends with the writes that began it.
     */
    private void restartIfAdvanced(NodeId origin, AwaitedWrites awaited) {
        if (replica.knownUpTo(origin) >= awaited.firstUpTo && !hasArrived(origin, awaited)) {
            awaited.firstUpTo = awaited.upTo;
            awaited.sinceMillis = awaited.extendedMillis;
            awaited.requestedMillis = 0;
        }
    }

    /**
     * Returns the origins in which a peer is behind, except those whose last write is so recent that its push to the
     * peer may be in flight.
     */
    public Digest withoutRecent(Digest lacking) {
        return lacking.where((origin, peerWatermark) -> !isRecent(replica.watermark(origin)));
    }

    /**
     * Awaits the origins whose last write on a peer is so recent that its push may be in flight. Returns the other
     * origins of {@code lacking}, which the caller requests.
     *
     * @param lacking the origins in which this node is behind
     * @param peerDigest the watermarks of the peer
     */
    public Digest awaitRecent(Digest lacking, Digest peerDigest, NodeId peer) {
        return lacking.where((origin, ownWatermark) -> {
            long peerWatermark = peerDigest.watermark(origin);
            boolean isAwaited = isRecent(peerWatermark) && await(origin, peerWatermark, peer, 0);
            return !isAwaited;
        });
    }

    /**
     * Whether a write is younger than {@link #maxPushDelayMillis}. If the clocks of writer and reader differ, the write
     * is requested earlier or later than necessary.
     */
    public boolean isRecent(long watermark) {
        return context.wallMillis() - (watermark >> Version.COUNTER_BITS) < maxPushDelayMillis();
    }

    /**
     * Returns whether to wait for the push of a recent write, instead of requesting it, if a peer has named its
     * origin only by a hash that is unknown here. Such writes cannot be awaited by origin, so this node
     * alternates: it waits for {@link #maxPushDelayMillis}, and then requests them for the same time.
     */
    public boolean shouldAwaitUnknownOrigin(long watermark) {
        if (!isRecent(watermark)) {
            return false;
        }
        long elapsedMillis = context.nowMillis() - unknownOriginCycleStartMillis;
        if (elapsedMillis >= 2 * maxPushDelayMillis()) {
            unknownOriginCycleStartMillis = context.nowMillis();
            return true;
        }
        return elapsedMillis < maxPushDelayMillis();
    }

    /**
     * Returns the age at which a push has either arrived or is lost: the delay of its announcement plus the timeout.
     */
    public long maxPushDelayMillis() {
        return context.config().announceAfter().toMillis() + pushDelays.timeoutMillis();
    }

    /**
     * Records that a push of an origin was applied. If all awaited writes of the origin have arrived, stops awaiting
     * them and returns their remaining announcers with hop counts; otherwise returns an empty map.
     *
     * @param hasHopCount whether the push has a hop count, which shows that it was pushed all the way from its origin;
     *     only then is its delay measured
     */
    public Map<NodeId, Integer> onPush(NodeId origin, boolean hasHopCount) {
        AwaitedWrites awaited = awaitedByOrigin.get(origin);
        if (awaited == null || !hasArrived(origin, awaited)) {
            return Map.of();
        }
        awaitedByOrigin.remove(origin);
        if (hasHopCount && !awaited.isRequested()) {
            pushDelays.addSample(context.nowMillis() - awaited.sinceMillis);
        }
        return awaited.announcers;
    }

    private boolean hasArrived(NodeId origin, AwaitedWrites awaited) {
        return replica.knownUpTo(origin) >= awaited.upTo;
    }

    /**
     * Records a pushed segment without a new entry. If its writes were requested meanwhile, the push was late and not
     * lost, so its delay is measured, which lengthens the timeout.
     */
    public void onDuplicatePush(Run run, boolean hasHopCount) {
        AwaitedWrites awaited = awaitedByOrigin.get(run.origin());
        if (!hasHopCount || awaited == null) {
            return;
        }
        boolean isLatePush = awaited.isRequested() && run.upTo() >= awaited.upTo;
        if (isLatePush) {
            awaitedByOrigin.remove(run.origin());
            pushDelays.addSample(context.nowMillis() - awaited.sinceMillis);
        }
    }

    private void arm(long delayMillis) {
        alarm.arm(Math.max(1, delayMillis));
    }

    /**
     * Drops finished waits, has the overdue writes requested, and schedules the next check.
     *
     * @param checkArriving returns whether the writes of an origin are still on their way, and so only late
     * @param requester requests the overdue writes, given by origin; not called if there are none
     */
    public void requestOverdue(Predicate<NodeId> checkArriving, Consumer<Map<NodeId, AwaitedWrites>> requester) {
        alarm.onFired();
        awaitedByOrigin.forEach(this::restartIfAdvanced);
        awaitedByOrigin.entrySet().removeIf(entry -> isFinished(entry.getKey(), entry.getValue()));
        Map<NodeId, AwaitedWrites> missing = new LinkedHashMap<>(awaitedByOrigin);
        missing.entrySet().removeIf(entry -> hasArrived(entry.getKey(), entry.getValue()));
        Map<NodeId, AwaitedWrites> overdue = new LinkedHashMap<>();
        missing.forEach((origin, awaited) -> {
            if (millisUntilOverdue(awaited) <= 0 && !checkArriving.test(origin)) {
                overdue.put(origin, awaited);
            }
        });
        if (!overdue.isEmpty()) {
            requester.accept(overdue);
        }
        missing.values().stream()
                .mapToLong(this::millisUntilOverdue)
                .min()
                .ifPresent(soonest -> arm(Math.max(MIN_CHECK_INTERVAL_MILLIS, soonest)));
    }

    /**
     * Whether a wait can be dropped: its writes have arrived, or they are overdue and no announcer is left. Writes that
     * arrived after a request are remembered for a while, so that a late push can still be measured.
     */
    private boolean isFinished(NodeId origin, AwaitedWrites awaited) {
        if (hasArrived(origin, awaited)) {
            boolean isTooOldForPush = context.nowMillis() - awaited.sinceMillis >= 2 * RttEstimator.MAX_TIMEOUT_MILLIS;
            return !awaited.isRequested() || isTooOldForPush;
        }
        return awaited.announcers.isEmpty() && millisUntilOverdue(awaited) <= 0;
    }

    /** Returns the time until the push, or the answer to the last request, is overdue; 0 or less if it is. */
    private long millisUntilOverdue(AwaitedWrites awaited) {
        long deadlineMillis = awaited.isRequested()
                ? awaited.requestedMillis + answerTimes.timeoutMillis()
                : awaited.sinceMillis + pushDelays.timeoutMillis();
        return deadlineMillis - context.nowMillis();
    }
}
