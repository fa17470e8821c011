package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.Announce.Purpose;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows from which peers entries are arriving, so that each history is taken from one source at a time. A missing write
 * is late, and not lost, while
 *
 * <ul>
 *   <li>its topic is being <i>fetched</i> from a peer, or its history has just been requested, or
 *   <li>the connection of the peer that <i>pushes</i> its history is busy: see {@link Inflow}. That peer is sent a
 *       query, which it answers after its waiting pushes. What is still missing then is lost, and is requested.
 * </ul>
 *
 * <p>A source counts only while bytes arrive from it. One that has been busy for seconds is compared with another peer
 * by one request, the <i>trial</i>, and is given up if it is much slower. That is never so if the bottleneck is this
 * node's own line. A peer whose answers are much slower than those of others is not used to pass their histories on.
 */
public final class Sources {

    /** Time without bytes, in addition to a round trip, after which a connection is no longer busy. */
    private static final long PAUSE_MILLIS = 500;

    private static final long MAX_PAUSE_MILLIS = 2_000;

    /** Time without bytes, in addition to a round trip, after which another peer may take over a stream. */
    private static final long STALL_MILLIS = 1_000;

    /** A source is avoided if another one is this many times as fast. */
    private static final int MUCH_FASTER = 4;

    /** An answer that takes less time than this, beyond the round trip, never shows that a peer is slow. */
    static final long NOTICEABLE_MILLIS = 50;

    /** Duration of a fetch from which the next one would overlap it, so that even an origin is spared. */
    private static final long CONGESTED_MILLIS = 750;

    /** Time for which a peer is remembered as slow. */
    private static final long SLOW_PEER_MILLIS = 60_000;

    /** Time for which a history that a fast peer has delivered is expected from fast peers. */
    private static final long FAST_PEERS_MILLIS = 5_000;

    private static final int MAX_DELIVERIES = 256;

    /** If more connections are busy, the bottleneck is this node's own line, to which a trial would only add. */
    private static final int MAX_INFLOWS_FOR_TRIAL = 2;

    private final CoreContext context;
    private final KnownNodes nodes;
    private final Outbox outbox;
    private final RttEstimator roundTrips;

    /** The peer from which each topic is being fetched. */
    private final Map<String, PeerSync> fetched = new HashMap<>();

    /** The peers whose exchanges in progress request entries. */
    private final Set<PeerSync> asked = new SparseSet<>();

    /** The inflows, including those that have ended since they were last read. */
    private final Map<NodeId, Inflow> inflows = new SparseMap<>();

    private @Nullable Trial trial;

    /** The last answer with bulk that has brought each of the most recent histories. */
    private final Map<HistoryId, Delivery> deliveries = new RecentMap<>(MAX_DELIVERIES);

    /**
     * An answer with bulk: its speed in bytes per millisecond, and the time until which that counts.
     *
     * @param isCongested whether the answer, or the stream after it, has taken {@link #CONGESTED_MILLIS} or longer
     */
    record Delivery(double speed, boolean isCongested, long untilMillis) {}

    /** A comparison of the present source with another peer. */
    private record Trial(Inflow source, double speedOfSource, PeerSync challenger, String topic, long startMillis) {}

    public Sources(CoreContext context, KnownNodes nodes, Outbox outbox, RttEstimator roundTrips) {
        this.context = context;
        this.nodes = nodes;
        this.outbox = outbox;
        this.roundTrips = roundTrips;
    }

    // Fetched topics

    /**
     * Makes a peer the source of a topic, and returns true, unless another one is and makes progress. The topic is then
     * due, and compared with this peer afterwards.
     */
    boolean claimOrMakeDue(String topic, PeerSync sync) {
        if (!isAvailableTo(topic, sync)) {
            sync.waiting().dueTopics().add(topic);
            return false;
        }
        PeerSync previous = fetched.put(topic, sync);
        if (previous != null && !previous.equals(sync)) {
            previous.streams().abortState(topic);
        }
        return true;
    }

    /** Returns whether {@link #claimOrMakeDue} would succeed. */
    boolean isAvailableTo(String topic, PeerSync sync) {
        PeerSync source = fetched.get(topic);
        return source == null
                || source.equals(sync)
                || !isAdvancing(source, topic, STALL_MILLIS + source.usualAnswerMillis());
    }

    private boolean isAdvancing(PeerSync source, String topic, long patienceMillis) {
        Inflow inflow = inflowOf(source);
        return inflow == null
                ? !source.streams().hasStalled(topic, patienceMillis)
                : !inflow.isSlow(context.nowMillis());
    }

    boolean isSource(String topic, PeerSync sync) {
        return sync.equals(fetched.get(topic));
    }

    /** Lets other peers be the source of a topic. Those that waited for it are asked at the end of the input. */
    void release(String topic, PeerSync sync) {
        if (fetched.remove(topic, sync)) {
            context.defer(FollowUp.FETCHES);
        }
    }

    /** Releases the topics that an answer has brought completely: neither a stream nor a further request follows. */
    void releaseFinished(PeerSync sync, List<DigestRequest> followUps) {
        for (String topic : fetchedWithoutStream(sync)) {
            if (followUps.stream().noneMatch(request -> request.topic().equals(topic))) {
                release(topic, sync);
            }
        }
    }

    /** Returns the topics that are being fetched from a peer by exchanges, in the order of their names. */
    List<String> fetchedWithoutStream(PeerSync sync) {
        return fetched.isEmpty()
                ? List.of()
                : fetched.keySet().stream()
                        .filter(topic ->
                                isSource(topic, sync) && !sync.streams().hasStateStream(topic))
                        .sorted()
                        .toList();
    }

    void onEntriesRequested(PeerSync sync) {
        asked.add(sync);
    }

    /** Ends the exchange with a peer. Requests to other peers may have waited for that. */
    void onExchangeEnded(PeerSync sync) {
        if (asked.remove(sync)) {
            context.defer(FollowUp.FETCHES);
        }
    }

    /** Returns whether a stream or an answer is about to bring the next writes of a history. */
    boolean isBeingFetched(HistoryId history) {
        PeerSync source = fetched.get(history.topic());
        if (source != null
                && source.streams().includes(history)
                && isAdvancing(source, history.topic(), source.usualAnswerMillis())) {
            return true;
        }
        for (PeerSync sync : asked) {
            if (sync.hasRequested(history) && isAnswerExpected(sync)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the answer of a peer is arriving, or is not late yet. */
    boolean isAnswerExpected(PeerSync sync) {
        Inflow inflow = inflowOf(sync);
        return sync.isAwaitingAnswer()
                && (inflow == null
                        ? sync.roundTripMillis() < sync.usualAnswerMillis()
                        : !inflow.isSlow(context.nowMillis()));
    }

    // Busy connections

    private Collection<Inflow> inflows() {
        if (inflows.isEmpty()) {
            return List.of();
        }
        long endedMillis = context.nowMillis() - Math.min(MAX_PAUSE_MILLIS, PAUSE_MILLIS + roundTrips.timeoutMillis());
        inflows.values().removeIf(inflow -> inflow.activeMillis() <= endedMillis);
        return inflows.values();
    }

    private @Nullable Inflow inflowOf(PeerSync sync) {
        return inflows().isEmpty() ? null : inflows.get(sync.peer());
    }

    private Inflow busy(PeerSync sync) {
        Inflow inflow = inflowOf(sync);
        if (inflow == null) {
            inflow = new Inflow(sync, context.nowMillis());
            inflows.put(sync.peer(), inflow);
        }
        return inflow;
    }

    /** Records a part of a message. The sender's probes wait behind that message, so it is sent signs of life. */
    void onPart(PeerSync sync) {
        Inflow inflow = busy(sync);
        inflow.onPart(context.nowMillis());
        sync.streams().onPart();
        long silentMillis = context.nowMillis()
                - Math.max(inflow.startMillis, sync.link().pushes().sentMillis());
        if (silentMillis >= context.config().detection().timeout().toMillis() / 2) {
            outbox.send(sync.peer(), SignOfLife.of(context.self()));
        }
    }

    /** Records received entries, and returns the inflow of their connection if that is busy. */
    private @Nullable Inflow onEntries(PeerSync sync, String topic, Delta delta, int bytes, boolean isPush) {
        Inflow inflow = inflowOf(sync);
        if (inflow != null) {
            inflow.onEntries(topic, delta, bytes, isPush, context.nowMillis());
        }
        return inflow;
    }

    void onPiece(PeerSync sync, Message.State piece) {
        onEntries(sync, piece.topic(), piece.delta(), WireSize.state(piece), /* isPush= */ false);
        Delivery slow = sync.slowDelivery();
        long startMillis = context.nowMillis() - CONGESTED_MILLIS;
        if (slow != null && sync.streams().topicsStreamedSince(startMillis).anyMatch(piece.topic()::equals)) {
            sync.setSlowDelivery(new Delivery(slow.speed, /* isCongested= */ true, slow.untilMillis));
        }
    }

    /** Records the entries of an answer. Bulk shows how fast the peer is. */
    void onAnswer(PeerSync sync, String topic, Delta delta) {
        int bytes = WireSize.delta(delta);
        Inflow inflow = onEntries(sync, topic, delta, bytes, /* isPush= */ false);
        if (bytes < PushQueue.BULK_BYTES) {
            return;
        }
        long now = context.nowMillis();
        double speed = (double) bytes / Math.max(1, sync.transferMillis());
        // An answer that was late, and then arrived at once, has waited for a process and not for the line.
        boolean isSlow = inflow != null
                && Math.min(sync.transferMillis(), inflow.arrivalMillisSince(sync.sentMillis(), now))
                        >= NOTICEABLE_MILLIS;
        boolean isCongested = isSlow && sync.transferMillis() >= CONGESTED_MILLIS;
        sync.setSlowDelivery(isSlow ? new Delivery(speed, isCongested, now + SLOW_PEER_MILLIS) : null);
        for (Run run : delta.runs()) {
            HistoryId history = new HistoryId(topic, run.origin());
            Delivery previous = deliveries.get(history);
            boolean needsNoTrial = sync.slowDelivery() != null
                    && previous != null
                    && previous.speed > MUCH_FASTER * MUCH_FASTER * speed;
            if (needsNoTrial && !sync.peer().equals(run.origin().life())) {
                busy(sync).onTrialLost(now);
            }
            if (!hasFasterSource(history, sync)) {
                deliveries.put(history, new Delivery(speed, isCongested, now + FAST_PEERS_MILLIS));
            }
        }
    }

    /**
     * Returns whether a much faster peer has just delivered some of a history. That counts against its origin only if
     * that is congested: one member then goes on fetching from the origin, and the others from that member.
     */
    private boolean hasFasterSource(HistoryId history, PeerSync sync) {
        Delivery slow = sync.slowDelivery();
        Delivery fast = slow == null ? null : deliveries.get(history);
        return slow != null
                && fast != null
                && context.nowMillis() < Math.min(slow.untilMillis, fast.untilMillis)
                && fast.speed > MUCH_FASTER * slow.speed
                && (slow.isCongested || !sync.peer().equals(history.origin().life()));
    }

    /** Returns whether a request for a history to this peer has to wait. */
    boolean isExpectedOtherwise(HistoryId history, PeerSync sync) {
        return isBeingFetched(history) || hasFasterSource(history, sync);
    }

    /** Returns the origins that a stream from this peer is to leave out. */
    List<NodeId> originsFromOthers(String topic, PeerSync sync) {
        Stream<NodeId> fromFaster = deliveries.keySet().stream()
                .filter(history -> history.topic().equals(topic) && hasFasterSource(history, sync))
                .map(HistoryId::origin);
        return Stream.concat(pushedOrigins(topic).stream(), fromFaster).toList();
    }

    /** Records a push before it is applied, and returns whether it repeats bulk that another peer is pushing. */
    boolean onPush(PeerSync sync, OpenTopic topic, Delta delta) {
        if (inflows.isEmpty()) {
            return false;
        }
        int bytes = WireSize.delta(delta);
        Inflow inflow = onEntries(sync, topic.name(), delta, bytes, /* isPush= */ true);
        if (inflow == null || !nodes.capabilitiesOf(sync.peer()).offers()) {
            return false;
        }
        boolean isSecondSource = false;
        for (Run run : delta.runs()) {
            HistoryId history = new HistoryId(topic.name(), run.origin());
            long known = topic.replica().knownUpTo(run.origin());
            inflow.onPushOf(history, /* leavesGap= */ run.after() > known);
            if (run.after() == known) {
                inflow.pushed.add(history);
            } else if (run.after() < known && bytes >= PushQueue.BULK_BYTES) {
                isSecondSource |= onRepeatedBulk(inflow, topic, history);
            }
        }
        return isSecondSource;
    }

    /** Tells the sender how far it can skip. A stream yields to it, since pushes cannot be cancelled. */
    private boolean onRepeatedBulk(Inflow inflow, OpenTopic topic, HistoryId history) {
        query(inflow, history);
        if (inflow.isSlow(context.nowMillis()) || extending(history) != null) {
            return true;
        }
        inflow.pushed.add(history);
        PeerSync source = fetched.get(topic.name());
        if (source != null) {
            source.streams().leaveOut(topic, List.of(history.origin()));
        }
        return false;
    }

    private void query(Inflow inflow, HistoryId history) {
        if (inflow.tryQuery(history, context.nowMillis())) {
            outbox.announce(inflow.sync.link(), history.topic(), history.origin(), Purpose.QUERY);
        }
    }

    /** A peer announces an origin only when no push of it waits. */
    void onAnnouncement(PeerSync sync, Message.Announce announce) {
        Inflow inflow = inflowOf(sync);
        if (inflow != null && announce.purpose() != Purpose.QUERY) {
            inflow.forget(history -> history.topic().equals(announce.topic())
                    && announce.held().watermarks().containsKey(history.origin()));
        }
    }

    private @Nullable Inflow extending(HistoryId history) {
        for (Inflow inflow : inflows()) {
            if (inflow.pushed.contains(history) && !inflow.isSlow(context.nowMillis())) {
                return inflow;
            }
        }
        return null;
    }

    /**
     * Returns the busy connection over which the next writes of a history are probably pushed; null if there is none.
     */
    private @Nullable Inflow pusherOf(OpenTopic topic, NodeId origin) {
        if (inflows.isEmpty()) {
            return null;
        }
        Inflow known = extending(new HistoryId(topic.name(), origin));
        if (known != null || !topic.mode().pushes()) {
            return known;
        }
        return inflows().stream()
                .filter(inflow ->
                        inflow.mayPush(new HistoryId(topic.name(), origin)) && !inflow.isSlow(context.nowMillis()))
                .filter(inflow -> !topic.holders().lacks(inflow.sync.peer())
                        && nodes.capabilitiesOf(inflow.sync.peer()).offers())
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns whether the next writes of an origin are probably being pushed, and asks their sender to confirm that.
     *
     * @param except a peer that has shown that it will not push them; null if there is none
     */
    boolean checkPushed(OpenTopic topic, NodeId origin, @Nullable NodeId except) {
        Inflow pusher = pusherOf(topic, origin);
        if (pusher == null || pusher.sync.peer().equals(except)) {
            return false;
        }
        query(pusher, new HistoryId(topic.name(), origin));
        return true;
    }

    /** Returns the origins of a topic whose histories pushes over busy connections are extending. */
    private List<NodeId> pushedOrigins(String topic) {
        return inflows().stream()
                .filter(inflow -> !inflow.isSlow(context.nowMillis()))
                .flatMap(inflow -> inflow.pushed.stream())
                .filter(history -> history.topic().equals(topic))
                .map(HistoryId::origin)
                .toList();
    }

    /** Returns whether bulk of a topic is arriving. */
    boolean isTransferring(String topic) {
        return !inflows.isEmpty()
                && (fetched.containsKey(topic) || !pushedOrigins(topic).isEmpty());
    }

    boolean isAnyConnectionBusy() {
        return !inflows().isEmpty();
    }

    boolean isBusy(PeerSync sync) {
        return inflowOf(sync) != null;
    }

    boolean isDeliveringOlderThan(String topic, long wallMillis) {
        return inflows().stream()
                .anyMatch(inflow -> inflow.isDeliveringOlderThan(topic, wallMillis, context.nowMillis()));
    }

    /** Returns the topics of which a peer has had a backlog of pushes for this node since that time. */
    List<String> topicsBehindSince(PeerSync sync, long millis) {
        Inflow inflow = inflowOf(sync);
        return inflow == null ? List.of() : inflow.topicsBehindSince(millis).toList();
    }

    /**
     * Begins a trial if the source of these origins is due for one, and returns whether it did. The caller then
     * requests them from the challenger, whose digest has just arrived.
     */
    boolean tryTrial(OpenTopic topic, Digest behind, PeerSync challenger) {
        if (inflows.isEmpty() || behind.isEmpty() || inflows().size() > MAX_INFLOWS_FOR_TRIAL) {
            return false;
        }
        PeerSync streaming = fetched.get(topic.name());
        Optional<Inflow> source = Stream.concat(
                        Stream.ofNullable(streaming == null ? null : inflowOf(streaming)),
                        behind.watermarks().keySet().stream()
                                .flatMap(origin -> Stream.ofNullable(extending(new HistoryId(topic.name(), origin)))))
                .filter(inflow -> !inflow.sync.equals(challenger) && inflow.isTrialDue(context.nowMillis()))
                .findFirst();
        // A trial transfers at least one entry twice. With large entries it waits until the source has delivered about
        // four times the largest entry, so that the repetition costs a quarter at most.
        if (source.isEmpty()
                || topic.config().limits().maxEntryBytes()
                        > source.get().measuredBytes() / 4
                                + 2L * context.config().deltaBytes()) {
            return false;
        }
        trial = new Trial(
                source.get(),
                source.get().beginTrial(context.nowMillis()),
                challenger,
                topic.name(),
                context.nowMillis());
        return true;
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
        fetched.remove(topic);
        deliveries.keySet().removeIf(history -> history.topic().equals(topic));
        inflows.values()
                .forEach(inflow -> inflow.forget(history -> history.topic().equals(topic)));
    }

    void onClosed(PeerSync sync) {
        onExchangeEnded(sync);
        inflows.remove(sync.peer());
        trial = null;
    }
}
