package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the peers that are much slower than another source of the same history, so that they are not asked for it.
 * Otherwise a writer behind a thin line would set the pace for every node that fetches from it.
 *
 * <p>This class sends nothing. It measures the answers that contain <i>bulk</i>, which is {@link PushQueue#BULK_BYTES}
 * of entries or more. While a single source delivers everything there is nothing to compare; {@link SourceTrials}
 * covers that case.
 */
final class SlowSourceDetector {

    /** A source is avoided if another one is this many times as fast. */
    static final int MUCH_FASTER = 4;

    /** Duration of a fetch from which the next one would overlap it, so that even an origin is spared. */
    private static final long CONGESTED_MILLIS = 750;

    /** Time for which a peer is remembered as slow. */
    private static final long SLOW_PEER_MILLIS = 60_000;

    /** Time for which a history that a fast peer has delivered is expected from fast peers. */
    private static final long FAST_PEERS_MILLIS = 5_000;

    private static final int MAX_SAMPLES = 256;

    private final CoreContext context;
    private final Inflows inflows;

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

    SlowSourceDetector(CoreContext context, Inflows inflows) {
        this.context = context;
        this.inflows = inflows;
    }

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
        for (Segment segment : delta.segments()) {
            HistoryId history = new HistoryId(topic, segment.origin());
            SpeedSample previous = samples.get(history);
            boolean needsNoTrial = isSlow && previous != null && previous.speed > MUCH_FASTER * MUCH_FASTER * speed;
            if (needsNoTrial && !sync.peer().equals(segment.origin().life())) {
                inflows.begin(sync).trials.giveUp(now);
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

    void forget(String topic) {
        samples.keySet().removeIf(history -> history.topic().equals(topic));
    }

    void onClosed(PeerSync sync) {
        slowSamples.remove(sync.peer());
    }
}
