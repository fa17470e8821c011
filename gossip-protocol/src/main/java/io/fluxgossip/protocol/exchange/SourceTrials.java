package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives up a source that has been sending for seconds, if another peer is much faster. A <i>trial</i> finds that out:
 * one request for the same entries to that peer, the <i>challenger</i>. If the bottleneck is this node's own line, the
 * challenger is no faster, and the source stays. One trial runs at a time.
 */
final class SourceTrials {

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

    /** A comparison of the present source with another peer. */
    private record Trial(OfSource source, double speedOfSource, PeerSync challenger, String topic, long startMillis) {}

    /** The trials of one busy connection. Its speed is measured between them. */
    static final class OfSource {
        private long measuredSinceMillis;
        private long measuredBytes;
        private long trialPauseMillis = FIRST_TRIAL_MILLIS;
        private long slowUntilMillis;

        OfSource(long nowMillis) {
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

        void giveUp(long nowMillis) {
            slowUntilMillis = nowMillis + SLOW_MILLIS;
            trialPauseMillis = FIRST_TRIAL_MILLIS;
        }
    }

    SourceTrials(CoreContext context, Inflows inflows) {
        this.context = context;
        this.inflows = inflows;
    }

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
        OfSource source = sources.get()
                .filter(inflow -> !inflow.sync.equals(challenger) && inflow.trials.isTrialDue(now, isOwnLineIdle))
                .map(inflow -> inflow.trials)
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
    private boolean isTrialTooCostly(OfSource source, OpenTopic topic) {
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
        boolean isMuchFaster = bytes > SlowSourceDetector.MUCH_FASTER * running.speedOfSource * sync.transferMillis();
        if (isMuchFaster) {
            running.source.giveUp(context.nowMillis());
        }
        return !isMuchFaster;
    }

    /** Abandons the running trial. */
    void onConnectionClosed() {
        trial = null;
    }
}
