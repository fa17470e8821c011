package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.Announce.Purpose;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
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
 * <p>A source counts only while bytes arrive from it. One that is much slower than another is given up; see {@link
 * SlowSourceDetector} and {@link SourceTrials}.
 */
public final class Sources {

    /** Time without bytes, in addition to a round trip, after which another peer may take over a stream. */
    private static final long STALL_MILLIS = 1_000;

    private final CoreContext context;
    private final Outbox outbox;
    private final Inflows inflows;
    private final SlowSourceDetector slowSources;
    private final SourceTrials trials;

    /** The peer from which each topic is being fetched. */
    private final Map<String, PeerSync> fetched = new HashMap<>();

    /** The peers whose exchanges in progress request entries. */
    private final Set<PeerSync> asked = new SparseSet<>();

    public Sources(CoreContext context, Outbox outbox, RoundTrips roundTrips) {
        this.context = context;
        this.outbox = outbox;
        this.inflows = new Inflows(context, outbox, roundTrips);
        this.slowSources = new SlowSourceDetector(context, inflows);
        this.trials = new SourceTrials(context, inflows);
    }

    Inflows inflows() {
        return inflows;
    }

    SourceTrials trials() {
        return trials;
    }

    SlowSourceDetector slowSources() {
        return slowSources;
    }

    /** How the next writes of a history are on their way. */
    enum TransferState {
        NONE,
        /** They seem to wait behind other pushes on a busy connection. */
        PUSHED,
        /** A stream or an answer is about to bring them. */
        FETCHED
    }

    TransferState transferStateOf(OpenTopic topic, NodeId origin) {
        return transferStateOf(topic, origin, peer -> false);
    }

    /**
     * Answers the question whether the next writes of a history are on their way.
     *
     * @param willNotPush selects the peers that have shown that they will not push them. That counts until their pushes
     *     extend the history again
     */
    TransferState transferStateOf(OpenTopic topic, NodeId origin, Predicate<NodeId> willNotPush) {
        HistoryId history = new HistoryId(topic.name(), origin);
        Inflow pusher = pusherOf(topic, origin);
        if (pusher != null && (pusher.backlog.pushed.contains(history) || !willNotPush.test(pusher.sync.peer()))) {
            return TransferState.PUSHED;
        }
        return isBeingFetched(history) ? TransferState.FETCHED : TransferState.NONE;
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
        Inflow inflow = inflows.of(source);
        return inflow == null
                ? !source.streams().hasStalled(topic, patienceMillis)
                : inflow.isTrusted(context.nowMillis());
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
    private boolean isBeingFetched(HistoryId history) {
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
        Inflow inflow = inflows.of(sync);
        return sync.isAwaitingAnswer()
                && (inflow == null
                        ? sync.roundTripMillis() < sync.usualAnswerMillis()
                        : inflow.isTrusted(context.nowMillis()));
    }

    // Pushes over busy connections

    /** Returns the origins that a stream from this peer is to leave out. */
    List<NodeId> originsFromOthers(String topic, PeerSync sync) {
        return Stream.concat(pushedOrigins(topic).stream(), slowSources.originsOfFasterPeers(topic, sync.peer()))
                .toList();
    }

    /** Records a push before it is applied, and returns whether it repeats bulk that another peer is pushing. */
    boolean onPush(PeerSync sync, OpenTopic topic, Delta delta) {
        inflows.removeEnded();
        if (inflows.isEmpty()) {
            return false;
        }
        int bytes = WireSize.delta(delta);
        Inflow inflow = inflows.onEntries(sync, topic.name(), delta, bytes, /* isPush= */ true);
        if (inflow == null) {
            return false;
        }
        boolean isSecondSource = false;
        for (Segment segment : delta.segments()) {
            HistoryId history = new HistoryId(topic.name(), segment.origin());
            long known = topic.replica().knownUpTo(segment.origin());
            inflow.backlog.onPushOf(history, /* leavesGap= */ segment.after() > known);
            if (segment.after() == known) {
                inflow.backlog.pushed.add(history);
            } else if (segment.after() < known && bytes >= PushQueue.BULK_BYTES) {
                isSecondSource |= onRepeatedBulk(inflow, topic, history);
            }
        }
        return isSecondSource;
    }

    /**
     * Handles pushed bulk that this node holds already, and returns whether another peer is to go on pushing the
     * history instead. The query carries this node's watermark, to which the sender skips. A stream yields to the
     * pushes, since those cannot be cancelled.
     */
    private boolean onRepeatedBulk(Inflow inflow, OpenTopic topic, HistoryId history) {
        query(inflow, history);
        if (!inflow.isTrusted(context.nowMillis()) || extending(history) != null) {
            return true;
        }
        inflow.backlog.pushed.add(history);
        PeerSync source = fetched.get(topic.name());
        if (source != null) {
            source.streams().leaveOut(topic, List.of(history.origin()));
        }
        return false;
    }

    private void query(Inflow inflow, HistoryId history) {
        if (inflow.backlog.tryQuery(history, context.nowMillis())) {
            outbox.announce(inflow.sync.link(), history.topic(), history.origin(), Purpose.QUERY);
        }
    }

    /** A peer announces an origin only when no push of it waits. */
    void onAnnouncement(PeerSync sync, Message.Announce announce) {
        Inflow inflow = inflows.of(sync);
        if (inflow != null && announce.purpose() != Purpose.QUERY) {
            inflow.backlog.forget(history -> history.topic().equals(announce.topic())
                    && announce.held().watermarks().containsKey(history.origin()));
        }
    }

    private @Nullable Inflow extending(HistoryId history) {
        for (Inflow inflow : inflows.all()) {
            if (inflow.backlog.pushed.contains(history) && inflow.isTrusted(context.nowMillis())) {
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
        return inflows.all().stream()
                .filter(inflow ->
                        inflow.mayPush(new HistoryId(topic.name(), origin)) && inflow.isTrusted(context.nowMillis()))
                .filter(inflow -> !topic.holders().lacks(inflow.sync.peer()))
                .findFirst()
                .orElse(null);
    }

    /** Asks the peer that seems to be pushing a history, if there is one, to report when it has no push of it left. */
    void queryPusher(OpenTopic topic, NodeId origin) {
        Inflow pusher = pusherOf(topic, origin);
        if (pusher != null) {
            query(pusher, new HistoryId(topic.name(), origin));
        }
    }

    /** Returns the origins of a topic whose histories pushes over busy connections are extending. */
    private List<NodeId> pushedOrigins(String topic) {
        return inflows.all().stream()
                .filter(inflow -> inflow.isTrusted(context.nowMillis()))
                .flatMap(inflow -> inflow.backlog.pushed.stream())
                .filter(history -> history.topic().equals(topic))
                .map(HistoryId::origin)
                .toList();
    }

    /** Returns whether bulk of a topic is arriving. */
    boolean isTransferring(String topic) {
        return isAnyConnectionBusy()
                && (fetched.containsKey(topic) || !pushedOrigins(topic).isEmpty());
    }

    boolean isAnyConnectionBusy() {
        return !inflows.all().isEmpty();
    }

    boolean isBusy(PeerSync sync) {
        return inflows.of(sync) != null;
    }

    boolean isDeliveringOlderThan(String topic, long wallMillis) {
        return inflows.all().stream()
                .anyMatch(inflow -> inflow.isDeliveringOlderThan(topic, wallMillis, context.nowMillis()));
    }

    /** Returns the topics of which a peer has had a backlog of pushes for this node since that time. */
    List<String> topicsBehindSince(PeerSync sync, long millis) {
        Inflow inflow = inflows.of(sync);
        return inflow == null
                ? List.of()
                : inflow.backlog.topicsBehindSince(millis).toList();
    }

    /**
     * Begins a trial if a source of these origins is due for one, and returns whether it did; see {@link
     * SourceTrials}.
     */
    boolean tryTrial(OpenTopic topic, Digest behind, PeerSync challenger) {
        return !behind.isEmpty() && trials.tryTrial(topic, () -> inflowsOf(topic.name(), behind), challenger);
    }

    /** Returns the busy connections that stream a topic, or push one of these origins. */
    private Stream<Inflow> inflowsOf(String topic, Digest origins) {
        PeerSync streaming = fetched.get(topic);
        return Stream.concat(
                Stream.ofNullable(streaming == null ? null : inflows.of(streaming)),
                origins.watermarks().keySet().stream()
                        .flatMap(origin -> Stream.ofNullable(extending(new HistoryId(topic, origin)))));
    }

    // Cleaning up

    void forget(String topic) {
        fetched.remove(topic);
        slowSources.forget(topic);
        inflows.forget(topic);
    }

    void onClosed(PeerSync sync) {
        onExchangeEnded(sync);
        inflows.onClosed(sync);
        slowSources.onClosed(sync);
        trials.onConnectionClosed();
    }
}
