package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.exchange.MissingWrite.Evidence;
import io.fluxgossip.protocol.exchange.MissingWrite.State;
import io.fluxgossip.protocol.exchange.Sources.TransferState;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The writes of one topic that peers hold and this node lacks, with one {@link MissingWrite row} for each origin.
 * Callers {@linkplain #report report} what they have seen, and {@link #decide} chooses between waiting and requesting.
 * It runs after each report, at each deadline, and before a request is sent. docs/internals/protocol.md has the
 * diagram.
 *
 * <p>A peer is sent one exchange at a time. So a row that is due is queued at the {@link PeerRequests} of each holder,
 * and the first one that is idle sends the request.
 *
 * <p>A row ends when its writes have arrived, when no holder is left, or after {@value #MAX_REQUESTS} requests that
 * have not helped. If the last of them went to a stand-in, which may lack the writes, a holder is asked once more. What
 * is still missing then is left to the regular exchanges.
 */
final class MissingWrites {

    private static final int MAX_ROWS = 10_000;

    /** A holder may have withdrawn what it has reported, as after a fault of its clock, so no answer would help. */
    static final int MAX_REQUESTS = 12;

    /** Number of requests after which the pause doubles with each one, from the usual time of an answer. */
    private static final int QUICK_REQUESTS = 4;

    private static final int MAX_DOUBLINGS = 3;

    /** Shortest time between two runs of the timer. */
    private static final long MIN_CHECK_MILLIS = 100;

    private static final long NO_TIMER = Long.MAX_VALUE;

    private final OpenTopic topic;
    private final PeerSyncs syncs;
    private final SyncParts parts;
    private final CoreContext context;
    private final Sources sources;

    private final Map<NodeId, MissingWrite> rows = new LinkedHashMap<>();

    /** The time of the next timer. Timers cannot be cancelled, so one that it has overtaken may fire later. */
    private long timerMillis = NO_TIMER;

    MissingWrites(OpenTopic topic, PeerSyncs syncs, SyncParts parts) {
        this.topic = topic;
        this.syncs = syncs;
        this.parts = parts;
        this.context = parts.context();
        this.sources = parts.sources();
    }

    // Reports

    /**
     * Records that a peer holds a history up to a timestamp. A request is only queued, so that it does not get ahead of
     * those that follow from the peer's message. Returns false, and records nothing, if there are too many rows.
     *
     * @param hops the hop count of an announcement; 0 if that is unknown
     */
    boolean report(NodeId origin, long upTo, NodeId peer, Evidence evidence, int hops) {
        if (!topic.mayWrite(peer)) {
            return reportToSource(origin, upTo);
        }
        long known = knownUpTo(origin);
        MissingWrite row = rows.get(origin);
        if (row == null || row.isFilledAt(known)) {
            if (row == null && rows.size() >= MAX_ROWS) {
                return false;
            }
            row = new MissingWrite(origin);
            rows.put(origin, row);
        }
        row.advanceTo(known);
        row.add(peer, upTo, evidence, hops, context.nowMillis());
        review(origin);
        return true;
    }

    /** A reader cannot pass a write on, so a writer is asked instead, unless its push may be on its way. */
    private boolean reportToSource(NodeId origin, long upTo) {
        if (!topic.mayWrite(origin)
                || (topic.mode().pushes() && topic.pushDelay().isRecent(upTo))) {
            return false;
        }
        List<NodeId> writers = topic.readers().sources();
        if (writers.isEmpty()) {
            return false;
        }
        NodeId source = writers.contains(origin.life())
                ? origin.life()
                : writers.get(context.random().nextInt(writers.size()));
        return report(origin, upTo, source, Evidence.GUESSED, 0);
    }

    /** Records that a push has been applied. Only one with a hop count has come all the way without a request. */
    void onPush(NodeId origin, boolean hasHopCount) {
        MissingWrite row = rows.get(origin);
        if (row != null && row.isFilledAt(knownUpTo(origin))) {
            rows.remove(origin);
            if (hasHopCount && row.isOnlyAnnounced()) {
                topic.pushDelay().addSample(context.nowMillis() - row.sinceMillis());
            }
        }
    }

    /** Records that a connection has closed while a request for this origin waited for it. */
    void onUnreachable(NodeId origin, NodeId peer) {
        MissingWrite row = rows.get(origin);
        if (row != null) {
            row.removeHolders(peer::equals);
        }
    }

    // The decision

    /** Ends a row, or chooses its state and deadline. */
    private void decide(MissingWrite row) {
        long now = context.nowMillis();
        row.advanceTo(knownUpTo(row.origin));
        row.removeHolders(peer -> !syncs.isConnectedOrMember(peer));
        if (!row.isMissing()) {
            rows.remove(row.origin);
            return;
        }
        long pushDeadline = row.sinceMillis() + topic.pushDelay().timeoutMillis();
        if (now < pushDeadline && row.isOnlyAnnounced()) {
            row.enter(State.AWAITING_PUSH, pushDeadline);
            return;
        }

        TransferState transferState =
                sources.transferStateOf(topic, row.origin, peer -> row.hasShown(peer, Evidence.GAP));
        boolean hasAskedAll = !row.hasHolder(holder -> !holder.isAsked());
        if (row.state() == State.REQUESTED
                && now < row.deadlineMillis()
                && (hasAskedAll || transferState != TransferState.NONE)) {
            // The row keeps its state and deadline. New holders are asked if this request does not help.
            queueAtHolders(row);
        } else if (transferState == TransferState.PUSHED) {
            sources.queryPusher(topic, row.origin);
            row.expectPush();
            row.enter(State.AWAITING_PUSH, Math.max(pushDeadline, now + MIN_CHECK_MILLIS));
        } else if (transferState == TransferState.FETCHED) {
            row.enter(State.STREAMING, now + usualAnswerMillis());
            queueAtHolders(row);
        } else if (row.requests() >= MAX_REQUESTS && !row.hasAskedStandIn()) {
            rows.remove(row.origin);
        } else {
            if (hasAskedAll) {
                row.askAllAgain();
            }
            row.enter(State.DUE, now + usualAnswerMillis());
            queueAtHolders(row);
        }
    }

    /** Queues a row at its holders. Each queue decides the row again as soon as its peer can be sent a request. */
    private void queueAtHolders(MissingWrite row) {
        row.unaskedHolders().forEach(peer -> syncs.with(peer).waiting().addMissing(historyOf(row.origin)));
    }

    // The timer

    /** Decides all rows again, and has those requested that are due. */
    void onTimer(long forMillis) {
        if (forMillis == timerMillis) {
            timerMillis = NO_TIMER;
        }
        List.copyOf(rows.values()).forEach(this::decide);
        Set<NodeId> holders = new LinkedHashSet<>();
        dueRows().forEach(row -> holders.addAll(row.unaskedHolders()));
        holders.forEach(peer -> syncs.with(peer).sendNextRequest());
        askStandIn(dueRows().stream()
                .filter(row -> row.requests() < MAX_REQUESTS)
                .filter(row -> row.unaskedHolders().stream().allMatch(this::isSilent))
                .toList());
        rows.values().stream().mapToLong(MissingWrite::deadlineMillis).min().ifPresent(this::armFor);
    }

    private List<MissingWrite> dueRows() {
        return rows.values().stream().filter(row -> row.state() == State.DUE).toList();
    }

    private boolean isSilent(NodeId peer) {
        PeerSync sync = syncs.with(peer);
        return sync.isAwaitingAnswer() && !sources.isAnswerExpected(sync);
    }

    /** Requests rows whose holders do not answer from a random idle peer, which probably holds them too. */
    private void askStandIn(List<MissingWrite> stuck) {
        if (stuck.isEmpty()) {
            return;
        }
        List<PeerSync> idle = parts.links().up().stream()
                .map(PeerSync::of)
                .filter(sync -> sync.isIdle()
                        && topic.mayWrite(sync.peer())
                        && topic.recipients().contains(sync.peer()))
                .toList();
        if (!idle.isEmpty()) {
            PeerSync standIn = idle.get(context.random().nextInt(idle.size()));
            context.count(Counter.GAP_PULLS, 1);
            standIn.tryRequest(
                    List.of(request(stuck.stream().map(row -> row.origin).toList(), standIn)));
        }
    }

    private void armFor(long deadlineMillis) {
        long dueMillis = Math.max(deadlineMillis, context.nowMillis() + MIN_CHECK_MILLIS);
        if (dueMillis < timerMillis) {
            timerMillis = dueMillis;
            context.arm(
                    new Timer(Timer.Kind.MISSING_UPDATES, topic.name(), null, dueMillis),
                    dueMillis - context.nowMillis());
        }
    }

    // For the queue of an idle peer

    /** Decides a row again, if there is one. */
    void review(NodeId origin) {
        MissingWrite row = rows.get(origin);
        if (row != null) {
            decide(row);
            armFor(row.deadlineMillis());
        }
    }

    /** Returns whether a peer at which a row is queued is to be asked for it at once. */
    boolean isDueAt(NodeId origin, NodeId peer) {
        MissingWrite row = rows.get(origin);
        return row != null
                && row.state() == State.DUE
                && row.hasHolder(holder -> holder.peer().equals(peer) && !holder.isAsked())
                && !sources.slowSources().isMuchSlower(peer, historyOf(origin));
    }

    /** Returns whether a row has to stay in the queue of a peer, which may be asked for it later. */
    boolean isQueuedAt(NodeId origin, NodeId peer) {
        MissingWrite row = rows.get(origin);
        return row != null
                && row.state() != State.AWAITING_PUSH
                && !row.isFilledAt(knownUpTo(origin))
                && row.hasHolder(holder -> holder.peer().equals(peer));
    }

    /**
     * Returns the request for rows that are due, which the caller sends at once. If a push along a tree has failed to
     * arrive, the request also grafts the peer.
     */
    DigestRequest request(List<NodeId> origins, PeerSync sync) {
        NavigableMap<NodeId, Long> watermarks = new TreeMap<>();
        boolean isPushOverdue = false;
        for (NodeId origin : origins) {
            MissingWrite row = Objects.requireNonNull(rows.get(origin));
            isPushOverdue |= row.hasShown(sync.peer(), Evidence.ANNOUNCED);
            int doublings = Math.clamp(row.requests() + 1 - QUICK_REQUESTS, 0, MAX_DOUBLINGS);
            row.onRequested(sync.peer(), context.nowMillis() + (sync.usualAnswerMillis() << doublings));
            watermarks.put(origin, knownUpTo(origin));
        }
        Digest known = new Digest(watermarks);
        return isPushOverdue
                ? parts.overdueRequests().create(sync.peer(), topic, known)
                : new DigestRequest.Fragment(topic.name(), known);
    }

    // Questions

    /** Returns the announcers of an origin with their hop counts, if all that they have announced has arrived. */
    Map<NodeId, Integer> announcersOfArrived(NodeId origin) {
        MissingWrite row = rows.get(origin);
        return row != null && row.isFilledAt(knownUpTo(origin)) ? row.hopsOfAnnouncers() : Map.of();
    }

    private long knownUpTo(NodeId origin) {
        return topic.replica().knownUpTo(origin);
    }

    private HistoryId historyOf(NodeId origin) {
        return new HistoryId(topic.name(), origin);
    }

    private long usualAnswerMillis() {
        return parts.roundTrips().timeoutMillis();
    }
}
