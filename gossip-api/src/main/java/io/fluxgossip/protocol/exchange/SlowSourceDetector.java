package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers one question: is a peer much slower than another source? That is rare, but without the answer a throttled
 * source, or a writer behind a thin line, would set the pace for every node that fetches from it. There are two ways to
 * find out:
 *
 * <ul>
 *   <li>A source that has been busy for seconds is compared with another peer by one request, the <i>trial</i>, and is
 *       given up if it is much slower. That is never so if the bottleneck is this node's own line.
 *   <li>Each answer with bulk shows the speed of its sender. A peer is not asked for a history that a much faster one
 *       has just delivered.
 * </ul>
 */
final class SlowSourceDetector {

    /** A source is avoided if another one is this many times as fast. */
    private static final int MUCH_FASTER = 4;

    /** Duration of a fetch from which the next one would overlap it, so that even an origin is spared. */
    private static final long CONGESTED_MILLIS = 750;

    /** Time for which a peer is remembered as slow. */
    private static final long SLOW_PEER_MILLIS = 60_000;

    /** Time for which a history that a fast peer has delivered is expected from fast peers. */
    private static final long FAST_PEERS_MILLIS = 5_000;

    private static final int MAX_SAMPLES = 256;

    /** An exchange that takes no longer than this has waited behind no packets of a thin line. */
    private static final long IDLE_LINE_MILLIS = 3;

    /** If more connections are busy, the bottleneck is this node's own line, to which a trial would only add. */
    private static final int MAX_INFLOWS_FOR_TRIAL = 2;

    /** Time after which another peer is first tried. The pause is four times as long after each trial. */
    private static final long FIRST_TRIAL_MILLIS = 3_000;

    private static final long MAX_TRIAL_PAUSE_MILLIS = 48_000;

    /** Time for which a source is given up, before it is compared again. */
    private static final long SLOW_MILLIS = 10_000;

    private final CoreContext context;
    private final Inflows inflows;

    private @Nullable Trial trial;

    /** The last answer with bulk that has brought each of the most recent histories. */
    private final Map<HistoryId, SpeedSample> samples = new RecentMap<>(MAX_SAMPLES);

    /** The last answer with bulk of each connected peer, if it took noticeably long. */
    private final Map<NodeId, SpeedSample> slowSamples = new SparseMap<>();

    /**
     * An answer with bulk: its speed in bytes per millisecond, and the time until which that counts.
     *
     * @param isCongested whether the answer, or the stream after it, has taken {@link #CONGESTED_MILLIS} or longer
     */
    private record SpeedSample(double speed, boolean isCongested, long untilMillis) {}

    /** A comparison of the present source with another peer. */
    private record Trial(Standing source, double speedOfSource, PeerSync challenger, String topic, long startMillis) {}

    /** The trials of one busy connection. Its speed is measured between them. */
    static final class Standing {
        private long measuredSinceMillis;
        private long measuredBytes;
        private long trialPauseMillis = FIRST_TRIAL_MILLIS;
        private long slowUntilMillis;

        Standing(long nowMillis) {
            measuredSinceMillis = nowMillis;
        }

        void onBytes(int bytes) {
            measuredBytes += bytes;
        }

        boolean isGivenUp(long nowMillis) {
            return nowMillis < slowUntilMillis;
        }

        private boolean isTrialDue(long nowMillis, boolean isOwnLineIdle) {
            long pauseMillis =
                    isOwnLineIdle && trialPauseMillis == FIRST_TRIAL_MILLIS ? trialPauseMillis / 2 : trialPauseMillis;
            return measuredBytes >= PushQueue.BULK_BYTES && nowMillis - measuredSinceMillis >= pauseMillis;
        }

        /** Begins a trial, and returns the bytes per millisecond since the last one. */
        private double beginTrial(long nowMillis) {
            double speed = (double) measuredBytes / (nowMillis - measuredSinceMillis);
            measuredBytes = 0;
            measuredSinceMillis = nowMillis;
            trialPauseMillis = Math.min(MAX_TRIAL_PAUSE_MILLIS, 4 * trialPauseMillis);
            return speed;
        }

        private void onTrialLost(long nowMillis) {
            slowUntilMillis = nowMillis + SLOW_MILLIS;
            trialPauseMillis = FIRST_TRIAL_MILLIS;
        }
    }

    SlowSourceDetector(CoreContext context, Inflows inflows) {
        this.context = context;
        this.inflows = inflows;
    }

    // Speeds of answers

    /** Records the entries of an answer. Bulk shows how fast the peer is. */
    void onAnswer(PeerSync sync, String topic, Delta delta) {
        int bytes = WireSize.delta(delta);
        Inflow inflow = inflows.onEntries(sync, topic, delta, bytes, /* isPush= */ false);
        if (bytes < PushQueue.BULK_BYTES) {
            return;
        }
        long now = context.nowMillis();
        double speed = (double) bytes / Math.max(1, sync.transferMillis());
        // An answer that was late, and then arrived at once, has waited for a process and not for the line.
        boolean isSlow = inflow != null
                && Math.min(sync.transferMillis(), inflow.arrivalMillisSince(sync.sentMillis(), now))
                        >= Inflow.NOTICEABLE_MILLIS;
        boolean isCongested = isSlow && sync.transferMillis() >= CONGESTED_MILLIS;
        if (isSlow) {
            slowSamples.put(sync.peer(), new SpeedSample(speed, isCongested, now + SLOW_PEER_MILLIS));
        } else {
            slowSamples.remove(sync.peer());
        }
        for (Run run : delta.runs()) {
            HistoryId history = new HistoryId(topic, run.origin());
            SpeedSample previous = samples.get(history);
            boolean needsNoTrial = isSlow && previous != null && previous.speed > MUCH_FASTER * MUCH_FASTER * speed;
            if (needsNoTrial && !sync.peer().equals(run.origin().life())) {
                inflows.begin(sync).standing.onTrialLost(now);
            }
            if (!isMuchSlower(sync.peer(), history)) {
                samples.put(history, new SpeedSample(speed, isCongested, now + FAST_PEERS_MILLIS));
            }
        }
    }

    /** Records a piece of a stream. A slow answer whose stream goes on for long counts as congested. */
    void onPiece(PeerSync sync, Message.State piece) {
        inflows.onEntries(sync, piece.topic(), piece.delta(), WireSize.state(piece), /* isPush= */ false);
        SpeedSample slow = slowSamples.get(sync.peer());
        long startMillis = context.nowMillis() - CONGESTED_MILLIS;
        if (slow != null && sync.streams().topicsStreamedSince(startMillis).anyMatch(piece.topic()::equals)) {
            slowSamples.put(sync.peer(), new SpeedSample(slow.speed, /* isCongested= */ true, slow.untilMillis));
        }
    }

    /**
     * Returns whether a much faster peer has just delivered some of a history. That counts against its origin only if
     * that is congested: one member then goes on fetching from the origin, and the others from that member.
     */
    boolean isMuchSlower(NodeId peer, HistoryId history) {
        SpeedSample slow = slowSamples.get(peer);
        SpeedSample fast = slow == null ? null : samples.get(history);
        return slow != null
                && fast != null
                && context.nowMillis() < Math.min(slow.untilMillis, fast.untilMillis)
                && fast.speed > MUCH_FASTER * slow.speed
                && (slow.isCongested || !peer.equals(history.origin().life()));
    }

    /** Returns the origins of a topic for which a peer {@link #isMuchSlower}. */
    Stream<NodeId> originsOfFasterPeers(String topic, NodeId peer) {
        return samples.keySet().stream()
                .filter(history -> history.topic().equals(topic) && isMuchSlower(peer, history))
                .map(HistoryId::origin);
    }

    // Trials

    /**
     * Begins a trial if one of the sources of a topic is due for one, and returns whether it did. The caller then
     * requests the missing origins from the challenger, whose digest has just arrived. If that answer had no delay,
     * this node's own line is not the bottleneck, so a trial is cheap and the first one comes twice as soon.
     */
    boolean tryTrial(OpenTopic topic, Supplier<Stream<Inflow>> sources, PeerSync challenger) {
        if (inflows.isEmpty() || inflows.all().size() > MAX_INFLOWS_FOR_TRIAL) {
            return false;
        }
        long now = context.nowMillis();
        boolean isOwnLineIdle = challenger.lastRoundTripMillis() <= IDLE_LINE_MILLIS;
        Standing source = sources.get()
                .filter(inflow -> !inflow.sync.equals(challenger) && inflow.standing.isTrialDue(now, isOwnLineIdle))
                .map(inflow -> inflow.standing)
                .findFirst()
                .orElse(null);
        if (source == null || (!isOwnLineIdle && isTrialTooCostly(source, topic))) {
            return false;
        }
        trial = new Trial(source, source.beginTrial(now), challenger, topic.name(), now);
        return true;
    }

    /**
     * A trial transfers at least one entry twice. With large entries it waits until the source has delivered about four
     * times the largest entry, so that the repetition costs a quarter at most.
     */
    private boolean isTrialTooCostly(Standing source, OpenTopic topic) {
        return topic.config().limits().maxEntryBytes()
                > source.measuredBytes / 4 + 2L * context.config().deltaBytes();
    }

    /**
     * Ends the trial that an answer belongs to, if any, and returns whether the source has won it. The entries are then
     * discarded: they would move the watermark over the busy keys that the source's pass has kept.
     */
    boolean endTrialInFavourOfSource(PeerSync sync, String topic, Delta delta) {
        Trial running = trial;
        if (running == null || !running.challenger.equals(sync) || !running.topic.equals(topic)) {
            return false;
        }
        trial = null;
        int bytes = WireSize.delta(delta);
        if (sync.sentMillis() != running.startMillis || bytes < context.config().deltaBytes() / 2) {
            return false;
        }
        boolean isMuchFaster = bytes > MUCH_FASTER * running.speedOfSource * sync.transferMillis();
        if (isMuchFaster) {
            running.source.onTrialLost(context.nowMillis());
        }
        return !isMuchFaster;
    }

    // Cleaning up

    void forget(String topic) {
        samples.keySet().removeIf(history -> history.topic().equals(topic));
    }

    void onClosed(PeerSync sync) {
        slowSamples.remove(sync.peer());
        trial = null;
    }
}
