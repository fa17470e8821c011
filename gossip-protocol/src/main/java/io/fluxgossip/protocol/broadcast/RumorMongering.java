package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Dissemination.Rumor;
import io.fluxgossip.model.Dissemination.Stop;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.NodeConfig.Timing;
import io.fluxgossip.protocol.broadcast.ActiveRumor.Contact;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The strategy of rumor mongering (Demers et al., PODC 1987). A new segment of a history, written here or
 * received, becomes an {@link ActiveRumor}. Once per interval, in a <i>round</i>, all active rumors are pushed to
 * {@code fanout} random peers, until the configured {@link Stop} rule ends each of them.
 *
 * <p>A peer that already had the update answers with an announcement of its watermark, which is the
 * <i>feedback</i> of the paper. Without feedback in time, the peer is assumed to have needed the update. If
 * feedback takes longer than an interval, the next rounds do not wait, and each round is evaluated when its own
 * feedback is due.
 *
 * <p>With {@link Timing#ALIGNED}, which exists for comparison with the literature, all nodes run their rounds at
 * the same moments, and feedback is assumed to arrive within the round.
 */
final class RumorMongering extends Strategy {

    /** Timeout for feedback until its delay has been measured, as for the first answer in RFC 6298. */
    private static final long INITIAL_FEEDBACK_TIMEOUT_MILLIS = 1_000;

    /**
     * Largest number of rounds of a rumor under the rule {@link Stop.Useless}. Some peers may not have the topic
     * open, and never send feedback.
     */
    private static final int MAX_ROUNDS = 100;

    /** Largest number of segments of one history that are separate rumors; further ones are added to the last. */
    private static final int MAX_RUMORS_PER_ORIGIN = 32;

    private final ConnectionPool links;
    private final Rumor settings;
    private final RttEstimator feedbackTimes;
    /** The active rumors of each origin, oldest first. */
    private final Map<NodeId, Deque<ActiveRumor>> activeRumors = new LinkedHashMap<>();

    private final Alarm roundAlarm;

    RumorMongering(Strategies parts, Rumor settings) {
        super(parts);
        this.links = parts.links();
        this.settings = settings;
        this.roundAlarm = new Alarm(context, Timer.of(Timer.Kind.RUMOR_ROUND, topic.name()));
        this.feedbackTimes = new RttEstimator(settings.interval().toMillis(), INITIAL_FEEDBACK_TIMEOUT_MILLIS);
    }

    @Override
    void onLocalWrite(long oldWatermark, int changes) {
        startRumor(topic.writer(), oldWatermark);
    }

    @Override
    void onSegmentReceived(NodeId origin, long oldWatermark, int changes, RunSource source) {
        startRumor(origin, oldWatermark);
    }

    /**
     * Starts a rumor for the writes of an origin after {@code oldWatermark}. Extends the origin's last rumor instead if
     * that has not been sent yet, or if there are too many.
     */
    private void startRumor(NodeId origin, long oldWatermark) {
        Deque<ActiveRumor> rumors = activeRumors.computeIfAbsent(origin, unknown -> new ArrayDeque<>());
        boolean wasLastSent = !rumors.isEmpty() && rumors.getLast().sends() > 0;
        if (rumors.isEmpty() || (wasLastSent && rumors.size() < MAX_RUMORS_PER_ORIGIN)) {
            rumors.addLast(new ActiveRumor(oldWatermark, context.nowMillis()));
        }
        rumors.getLast().extendTo(topic.replica().watermark(origin));
        if (!roundAlarm.isArmed()) {
            roundAlarm.arm(context.untilFirstRound(settings.interval().toMillis()));
        }
    }

    @Override
    public void runRumorRound() {
        roundAlarm.onFired();
        activeRumors.values().forEach(rumors -> rumors.removeIf(this::shouldStop));
        activeRumors.values().removeIf(Deque::isEmpty);
        if (topic.mode().pushes() && !activeRumors.isEmpty()) {
            pushRumors(selectRandomPeers());
            if (!topic.readers().isSelfLikelyWriter()) {
                // The other rumors were only offered, and an offer gets no feedback that would end them.
                activeRumors.keySet().removeIf(origin -> !origin.equals(topic.writer()));
            }
            roundAlarm.arm(context.untilNextRound(settings.interval().toMillis()));
        } else {
            activeRumors.clear();
        }
    }

    /** Applies the stop rule to a rumor, once before each round. */
    private boolean shouldStop(ActiveRumor rumor) {
        return switch (settings.stop()) {
            case Stop.Never _ -> false;
            case Stop.Sends sends -> rumor.sends() >= sends.times();
            case Stop.Useless useless ->
                rumor.countUselessRounds(this::mayStillAnswer) >= useless.rounds()
                        || rumor.sends() >= MAX_ROUNDS * settings.fanout();
            case Stop.Coin coin -> rumor.sends() > 0 && context.random().nextInt(coin.k()) == 0;
        };
    }

    /**
     * Whether the feedback for a push may still arrive. The usual timeout applies once the connection has sent a
     * message; a push that still waits for its connection is given a long fixed time.
     */
    private boolean mayStillAnswer(Contact contact) {
        if (context.config().timing() == Timing.ALIGNED) {
            return false;
        }
        PeerLink link = links.up(contact.peer());
        if (link != null && link.pushes().sentMillis() >= contact.scheduledMillis()) {
            return millisSinceSent(contact, link) < feedbackTimes.timeoutMillis();
        }
        return context.nowMillis() - contact.scheduledMillis() < 2 * RttEstimator.MAX_TIMEOUT_MILLIS;
    }

    /** Returns the time since a push was scheduled, or since its connection opened if that was later. */
    private long millisSinceSent(Contact contact, PeerLink link) {
        return context.nowMillis() - Math.max(contact.scheduledMillis(), link.openedMillis());
    }

    /** Selects {@code fanout} distinct peers, or all if there are fewer, by Floyd's sampling (Bentley, CACM 1987). */
    private Set<NodeId> selectRandomPeers() {
        int count = Math.min(settings.fanout(), peers.size());
        Set<NodeId> chosen = new LinkedHashSet<>();
        for (int last = peers.size() - count; last < peers.size(); last++) {
            NodeId candidate = peers.get(context.random().nextInt(last + 1));
            if (!chosen.add(candidate)) {
                chosen.add(peers.get(last));
            }
        }
        return chosen;
    }

    /**
     * Pushes each rumor to these peers, or only to the first of them if it has fewer sends left. One push per peer and
     * origin suffices: it begins at the oldest rumor for that peer, and includes all later writes.
     */
    private void pushRumors(Set<NodeId> selected) {
        activeRumors.forEach((origin, rumors) -> {
            boolean expectsFeedback = settings.stop() instanceof Stop.Useless;
            int nextIndex = 0;
            for (NodeId peer : selected) {
                int peerIndex = nextIndex++;
                rumors.stream()
                        .filter(rumor -> remainingSends(rumor) > peerIndex)
                        .findFirst()
                        .ifPresent(oldest -> {
                            // keeps the connection from being closed for another peer before the feedback is due
                            links.to(peer)
                                    .pushes()
                                    .awaitFeedbackUntil(context.nowMillis() + feedbackTimes.timeoutMillis());
                            targets.resend(peer, topic, origin, oldest.after());
                        });
            }
            for (ActiveRumor rumor : rumors) {
                List<NodeId> receivers =
                        selected.stream().limit(remainingSends(rumor)).toList();
                rumor.recordRound(receivers, expectsFeedback, context.nowMillis());
            }
        });
    }

    /** Returns how many more peers a rumor may be pushed to; unlimited unless the stop rule counts sends. */
    private int remainingSends(ActiveRumor rumor) {
        return settings.stop() instanceof Stop.Sends sends ? sends.times() - rumor.sends() : Integer.MAX_VALUE;
    }

    /** Announces nothing, since the repetition of rumors already makes up for a lost push. */
    @Override
    void announceTrailing(NodeId origin, NodeId from) {}

    /** A peer that lacks writes requests them, and they become its rumor. */
    @Override
    void offerHeldBack(Collection<NodeId> origins) {
        offerTo(selectRandomPeers(), origins);
    }

    /** Requires no permanent connections, since each round selects other peers. */
    @Override
    List<NodeId> requiredPeers() {
        return List.of();
    }

    /** Sends feedback for the segments that this node already had. */
    @Override
    void onDuplicates(PeerLink from, List<Segment> duplicates, boolean hasHopCount) {
        for (Segment segment : duplicates) {
            if (!wasLearnedInThisRound(segment.origin())) {
                targets.announce(from.peer(), topic, segment.origin());
            }
        }
    }

    /**
     * Whether rounds are aligned and the newest rumor of an origin has arrived in the current round. As in the paper, a
     * round works on the state at its start, so a second copy within the round causes no feedback.
     */
    private boolean wasLearnedInThisRound(NodeId origin) {
        Deque<ActiveRumor> rumors = activeRumors.get(origin);
        return context.config().timing() == Timing.ALIGNED
                && rumors != null
                && rumors.getLast().createdMillis() == context.nowMillis();
    }

    /** Also treats the announcement as feedback for each rumor that the peer's watermarks cover. */
    @Override
    void onAnnouncement(PeerLink from, Digest held, int hops) {
        super.onAnnouncement(from, held, hops);
        from.pushes().awaitFeedbackUntil(0);
        held.watermarks().forEach((origin, watermark) -> {
            for (ActiveRumor rumor : activeRumors.getOrDefault(origin, new ArrayDeque<>())) {
                if (rumor.upTo() <= watermark) {
                    rumor.recordAlreadyKnown(
                            from.peer(), contact -> feedbackTimes.addSample(millisSinceSent(contact, from)));
                }
            }
        });
    }
}
