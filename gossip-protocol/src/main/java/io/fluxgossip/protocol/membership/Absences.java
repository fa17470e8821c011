package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.message.Absence;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Tracks for how long nodes have been absent, that is, failed or left. Topics use these times to decide when the
 * owned values and the events of such a node are forgotten. A node that restarts has another {@link NodeId}, so
 * its previous run stays absent.
 *
 * <p>If this node did not see a departure, it counts from the moment at which it noticed the absence, and queries
 * its peers. Otherwise each new node would count from its own start, and a cluster whose nodes are replaced daily
 * would never forget. Queries and answers travel with the regular exchanges, and have the same form: an
 * {@link Absence} with the sender's time. A receiver that knows a clearly longer time answers with it, and the
 * longest time is adopted.
 */
public final class Absences {

    /**
     * Longest time between two checks of an absent node. A time that peers report takes effect only after this node has
     * itself noticed the absence for this long.
     */
    public static final long CHECK_INTERVAL_MILLIS = 60_000;

    /** Largest number of absent nodes that are tracked, and of queries that wait to be sent. */
    private static final int MAX_REMEMBERED = 16_384;
    /** Largest number of absences in one message, and of peers for which answers wait. */
    private static final int MAX_IN_MESSAGE = 64;

    /** Number of check intervals, after an absence was noticed, in each of which peers are queried. */
    private static final int FREQUENT_QUERIES = 4;

    /** Number of check intervals between the later queries. */
    private static final int CHECKS_PER_RARE_QUERY = 64;

    /** A peer is answered only if its time is shorter by more than this, which allows for the delay of messages. */
    private static final long TOLERANCE_MILLIS = 10_000;

    private final Map<NodeId, AbsentNode> absentNodes = new RecentMap<>(MAX_REMEMBERED);
    /** The absent nodes about which the next message to any peer carries a query. */
    private final Set<NodeId> pendingQueries = new LinkedHashSet<>();

    /** For each peer, the absent nodes about which the next message to that peer carries an answer. */
    private final Map<NodeId, List<NodeId>> pendingAnswers = new RecentMap<>(MAX_IN_MESSAGE);

    private static final class AbsentNode {
        private final boolean sawDeparture;
        /** When this node first noticed the absence. */
        private final long noticedMillis;
        /** When the absence began: {@link #noticedMillis}, or an earlier time that a peer has reported. */
        private long sinceMillis;

        private long nextQueryMillis;

        AbsentNode(boolean sawDeparture, long nowMillis) {
            this.sawDeparture = sawDeparture;
            this.noticedMillis = nowMillis;
            this.sinceMillis = nowMillis;
        }
    }

    /** Records that this node has just seen a member fail or leave. */
    void onDeparture(NodeId member, long nowMillis) {
        absentNodes.put(member, new AbsentNode(true, nowMillis));
    }

    /** Ends the absence of a member. */
    void onArrival(NodeId member) {
        pendingQueries.remove(member);
        absentNodes.remove(member);
    }

    boolean isEmpty() {
        return absentNodes.isEmpty();
    }

    /** Whether this node has seen a node depart, so that no peer can report an earlier time. */
    public boolean hasSeenDepartureOf(NodeId node) {
        AbsentNode absentNode = absentNodes.get(node);
        return absentNode != null && absentNode.sawDeparture;
    }

    /**
     * Returns the time that remains until an absent node has been absent for {@code durationMillis}; 0 if it has.
     * Starts to track the node if necessary, and queues a query to peers if one is due.
     *
     * <p>Peers may report an earlier departure, so the caller checks again after {@link #CHECK_INTERVAL_MILLIS} at the
     * latest.
     */
    public long millisUntilAbsentFor(NodeId node, long durationMillis, long nowMillis) {
        AbsentNode absentNode = absentNodes.computeIfAbsent(node, unknown -> new AbsentNode(false, nowMillis));
        long noticedForMillis = nowMillis - absentNode.noticedMillis;
        boolean isQueryDue = !absentNode.sawDeparture && nowMillis >= absentNode.nextQueryMillis;
        if (isQueryDue && pendingQueries.size() < MAX_REMEMBERED) {
            pendingQueries.add(node);
            int intervals = noticedForMillis < FREQUENT_QUERIES * CHECK_INTERVAL_MILLIS ? 1 : CHECKS_PER_RARE_QUERY;
            absentNode.nextQueryMillis = nowMillis + intervals * CHECK_INTERVAL_MILLIS;
        }
        long untilNoticedLongEnough = Math.min(durationMillis, CHECK_INTERVAL_MILLIS) - noticedForMillis;
        long untilAbsentLongEnough = durationMillis - (nowMillis - absentNode.sinceMillis);
        return Math.max(0, Math.max(untilNoticedLongEnough, untilAbsentLongEnough));
    }

    /** Removes and returns the absences for the next message to a peer: its answers, then the queries that fit. */
    List<Absence> takeAbsencesFor(NodeId peer, long nowMillis) {
        if (pendingQueries.isEmpty() && !pendingAnswers.containsKey(peer)) {
            return List.of();
        }
        Set<NodeId> subjects = new LinkedHashSet<>(Objects.requireNonNullElse(pendingAnswers.remove(peer), List.of()));
        pendingQueries.stream().limit(MAX_IN_MESSAGE - subjects.size()).forEach(subjects::add);
        pendingQueries.removeAll(subjects);
        return subjects.stream()
                .map(node -> new Absence(node, absentMillis(node, nowMillis)))
                .toList();
    }

    /** Queues for a peer how long these nodes have been absent, although it has not asked. */
    public void offer(NodeId peer, List<NodeId> nodes) {
        List<NodeId> known = nodes.stream()
                .filter(absentNodes::containsKey)
                .limit(MAX_IN_MESSAGE)
                .toList();
        if (!known.isEmpty() && !pendingAnswers.containsKey(peer)) {
            pendingAnswers.put(peer, known);
        }
    }

    /** Returns for how long a node has been absent; 0 if it is not tracked. */
    private long absentMillis(NodeId node, long nowMillis) {
        AbsentNode absentNode = absentNodes.get(node);
        return absentNode == null ? 0 : nowMillis - absentNode.sinceMillis;
    }

    /**
     * Adopts the times of a peer that are longer, except for departures that this node saw itself. Queues an answer for
     * each node whose absence this node knows to be clearly longer.
     */
    void receive(NodeId peer, List<Absence> peerAbsences, long nowMillis) {
        if (peerAbsences.isEmpty()) {
            return;
        }
        for (Absence absence : peerAbsences) {
            AbsentNode absentNode = absentNodes.get(absence.member());
            if (absentNode != null && !absentNode.sawDeparture) {
                absentNode.sinceMillis = Math.min(absentNode.sinceMillis, Math.max(0, nowMillis - absence.millis()));
            }
        }
        List<NodeId> longerHere = peerAbsences.stream()
                .filter(absence -> absentMillis(absence.member(), nowMillis) - absence.millis() > TOLERANCE_MILLIS)
                .map(Absence::member)
                .limit(MAX_IN_MESSAGE)
                .toList();
        if (!longerHere.isEmpty()) {
            pendingAnswers.put(peer, longerHere);
        }
    }
}
