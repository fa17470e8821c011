package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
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
 * Updates of one topic that peers hold and this node lacks, and whose pushes are probably on their way. Those that do
 * not arrive in time are requested.
 */
public final class MissingUpdates {

    /** Largest number of histories that are awaited. A later exchange repairs the others. */
    private static final int MAX_HISTORIES = 10_000;

    /** Shortest time between two checks for overdue updates. */
    private static final long LOOK_MILLIS = 100;

    private final CoreContext context;
    private final RttEstimator answers;
    private final String topic;
    private final Replica replica;
    private final RttEstimator delays;
    private final Map<NodeId, Wait> waits = new LinkedHashMap<>();
    private boolean armed;

    /** Since when origins that are unknown here have been left to their pushes. */
    private long unknownSinceMillis;

    /** The awaited writes of one history. */
    public static final class Wait {

        /**
         * Peers that have announced it and were not asked, with the number of hops over which they received it; 0 if
         * that is unknown.
         */
        private final Map<NodeId, Integer> announcers = new LinkedHashMap<>();

        private final long sinceMillis;
        private long upTo;

        private long askedMillis;

        private Wait(long sinceMillis) {
            this.sinceMillis = sinceMillis;
        }

        public long upTo() {
            return upTo;
        }

        /** Returns the peers that have announced the writes and were not asked, in the order of their announcements. */
        public Set<NodeId> announcers() {
            return announcers.keySet();
        }

        public Optional<NodeId> firstAnnouncer() {
            return announcers.keySet().stream().findFirst();
        }

        public void keepAnnouncers(Predicate<NodeId> kept) {
            announcers.keySet().removeIf(kept.negate());
        }

        private boolean isAsked() {
            return askedMillis > 0;
        }

        /** Notes that the writes are requested from this peer. */
        public void ask(NodeId announcer, long nowMillis) {
            announcers.remove(announcer);
            askedMillis = nowMillis;
        }
    }

    MissingUpdates(CoreContext context, RttEstimator answers, String topic, Replica replica) {
        this.context = context;
        this.answers = answers;
        this.topic = topic;
        this.replica = replica;
        this.delays = new RttEstimator(context.config().announceAfter().toMillis());
    }

    public void waitAtLeast(long millis) {
        delays.waitAtLeast(millis);
    }

    /** Sets the shortest time to wait for a push back to its default. */
    public void waitAsUsual() {
        delays.waitAtLeast(context.config().announceAfter().toMillis());
    }

    /** Notes that a peer holds a history up to a timestamp. Returns false if too many histories are awaited. */
    public boolean await(NodeId origin, long upTo, NodeId announcer, int hops) {
        arm(delays.timeoutMillis());
        if (waits.size() >= MAX_HISTORIES && !waits.containsKey(origin)) {
            return false;
        }
        Wait wait = waits.get(origin);
        if (wait == null || hasCome(origin, wait)) {
            wait = new Wait(context.nowMillis());
            waits.put(origin, wait);
        }
        wait.upTo = Math.max(wait.upTo, upTo);
        wait.announcers.put(announcer, hops);
        return true;
    }

    /** Returns the origins that a peer lacks, except those with writes so recent that their push may be on its way. */
    public Digest leaveFresh(Digest lacking) {
        return lacking.where((origin, theirs) -> !isFresh(replica.watermark(origin)));
    }

    /**
     * Returns the origins that this node lacks, except those with writes so recent that their push may be on its way.
     * Those are awaited.
     *
     * @param theirs what the peer holds
     */
    public Digest awaitFresh(Digest lacking, Digest theirs, NodeId peer) {
        return lacking.where((origin, ours) -> {
            long held = theirs.watermark(origin);
            return !isFresh(held) || !await(origin, held, peer, 0);
        });
    }

    /**
     * Whether a write is younger than {@link #travelMillis}. If the clocks of writer and reader differ, the write is
     * requested earlier or later than necessary.
     */
    private boolean isFresh(long watermark) {
        return context.wallMillis() - (watermark >> Version.COUNTER_BITS) < travelMillis();
    }

    /**
     * Returns whether to wait for the push of a recent write whose origin is unknown here, instead of requesting it.
     * Such writes cannot be awaited by origin, so this node alternates: it waits for {@link #travelMillis}, and then
     * requests them for the same time.
     */
    public boolean leavesUnknown(long watermark) {
        if (!isFresh(watermark)) {
            return false;
        }
        long left = context.nowMillis() - unknownSinceMillis;
        if (left >= 2 * travelMillis()) {
            unknownSinceMillis = context.nowMillis();
            return true;
        }
        return left < travelMillis();
    }

    /** The age at which a push has arrived, or is lost: by then it has been announced, and waited for. */
    public long travelMillis() {
        return context.config().announceAfter().toMillis() + delays.timeoutMillis();
    }

    /**
     * Notes a push of an origin. Returns the peers that had announced its writes, if they have all arrived now.
     *
     * @param allTheWay whether it was pushed all the way from its origin, and did not have to be fetched somewhere
     */
    public Map<NodeId, Integer> came(NodeId origin, boolean allTheWay) {
        Wait wait = waits.get(origin);
        if (wait == null || !hasCome(origin, wait)) {
            return Map.of();
        }
        waits.remove(origin);
        if (allTheWay && !wait.isAsked()) {
            delays.came(context.nowMillis() - wait.sinceMillis);
        }
        return wait.announcers;
    }

    private boolean hasCome(NodeId origin, Wait wait) {
        return replica.knownUpTo(origin) >= wait.upTo;
    }

    /** Notes a push without a new entry. If its writes were requested meanwhile, it was late and not lost. */
    public void cameAgain(Run run, boolean allTheWay) {
        Wait wait = waits.get(run.origin());
        if (allTheWay && wait != null && wait.isAsked() && run.upTo() >= wait.upTo) {
            waits.remove(run.origin());
            delays.came(context.nowMillis() - wait.sinceMillis);
        }
    }

    private void arm(long delayMillis) {
        if (!armed) {
            armed = true;
            context.arm(new Timer.MissingReview(topic), Math.max(1, delayMillis));
        }
    }

    /**
     * Requests the overdue writes. If all their announcers have been asked, a later exchange repairs them.
     *
     * @param ask takes the histories that are overdue
     */
    public void look(Consumer<Map<NodeId, Wait>> ask) {
        armed = false;
        waits.entrySet().removeIf(entry -> isOver(entry.getKey(), entry.getValue()));
        Map<NodeId, Wait> missing = new LinkedHashMap<>(waits);
        missing.entrySet().removeIf(entry -> hasCome(entry.getKey(), entry.getValue()));
        Map<NodeId, Wait> overdue = new LinkedHashMap<>(missing);
        overdue.values().removeIf(wait -> remaining(wait) > 0);
        if (!overdue.isEmpty()) {
            ask.accept(overdue);
        }
        missing.values().stream()
                .mapToLong(this::remaining)
                .min()
                .ifPresent(soonest -> arm(Math.max(LOOK_MILLIS, soonest)));
    }

    /** A pulled update is remembered for a while: its push may still come. */
    private boolean isOver(NodeId origin, Wait wait) {
        return hasCome(origin, wait)
                ? !wait.isAsked() || context.nowMillis() - wait.sinceMillis >= 2 * RttEstimator.MAX_TIMEOUT_MILLIS
                : wait.announcers.isEmpty() && remaining(wait) <= 0;
    }

    private long remaining(Wait wait) {
        long until =
                wait.isAsked() ? wait.askedMillis + answers.timeoutMillis() : wait.sinceMillis + delays.timeoutMillis();
        return until - context.nowMillis();
    }
}
