package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * One row of {@link MissingWrites}: the end of a history that peers hold and this node lacks. It keeps the facts from
 * which {@link MissingWrites} decides.
 */
final class MissingWrite {

    /** The event for which a row waits. */
    enum State {
        /** A push is probably on its way. */
        AWAITING_PUSH,
        /** A stream, or the answer to another request, is bringing the history. */
        STREAMING,
        /** The first holder that is idle is asked. */
        DUE,
        /** A peer has been asked. If that has not helped by the deadline, the request is repeated. */
        REQUESTED
    }

    /** The evidence that a peer holds a write, from the weakest reason for a request to the strongest. */
    enum Evidence {
        /**
         * This peer may hold a version that a reader has, or that a caller waits for and that may not even exist. The
         * peer is asked once.
         */
        GUESSED,
        /** The peer holds a recent write, whose push is probably in flight. */
        ANNOUNCED,
        /** The peer holds the write. */
        HELD,
        /** The peer holds the write and will not push it: its pushes have gone past it, or it has none left. */
        GAP
    }

    /**
     * A peer that holds the history up to a timestamp.
     *
     * @param hops the hop count of its announcement; 0 if that is unknown
     * @param isAsked whether it has been sent a request since all holders were last asked
     */
    record Holder(NodeId peer, long upTo, Evidence evidence, int hops, boolean isAsked) {
        private Holder asked(boolean isNowAsked) {
            return new Holder(peer, upTo, evidence, hops, isNowAsked);
        }
    }

    final NodeId origin;

    /** The holders in the order of their first reports, including those whose writes have arrived since. */
    private final Map<NodeId, Holder> holders = new LinkedHashMap<>();

    /** The timestamp up to which this node knew the history at the last {@link #advanceTo}. */
    private long known;

    /** The timestamp whose arrival ends the present wait, and when it was reported. */
    private long wanted;

    private long sinceMillis;

    /** The highest timestamp that was reported, and when. */
    private long newest;

    private long newestMillis;

    /** The number of requests in the present wait. */
    private int requests;

    /** Whether the last request went to a peer that is no holder. */
    private boolean hasAskedStandIn;

    private State state = State.AWAITING_PUSH;
    private long deadlineMillis;

    MissingWrite(NodeId origin) {
        this.origin = origin;
    }

    State state() {
        return state;
    }

    long deadlineMillis() {
        return deadlineMillis;
    }

    long sinceMillis() {
        return sinceMillis;
    }

    int requests() {
        return requests;
    }

    boolean hasAskedStandIn() {
        return hasAskedStandIn;
    }

    void enter(State next, long untilMillis) {
        state = next;
        deadlineMillis = untilMillis;
    }

    /** Adds a report. Earlier evidence of the same peer stays if it is stronger and its writes are still missing. */
    void add(NodeId peer, long upTo, Evidence evidence, int hops, long nowMillis) {
        Holder earlier = holders.get(peer);
        if (earlier == null || !isAhead(earlier) || earlier.evidence == Evidence.GUESSED) {
            holders.put(peer, new Holder(peer, upTo, evidence, hops, /* isAsked= */ false));
        } else if (evidence != Evidence.GUESSED) {
            Evidence stronger = evidence.compareTo(earlier.evidence) > 0 ? evidence : earlier.evidence;
            holders.put(peer, new Holder(peer, Math.max(upTo, earlier.upTo), stronger, hops, earlier.isAsked));
        }
        if (upTo > newest) {
            newest = upTo;
            newestMillis = nowMillis;
        }
    }

    /**
     * Records how far this node knows the history. A busy history always trails its reports, so each wait ends with the
     * write that began it, and the next one begins for the newest report.
     */
    void advanceTo(long knownUpTo) {
        known = knownUpTo;
        if (known >= wanted && known < newest) {
            wanted = newest;
            sinceMillis = newestMillis;
            requests = 0;
            state = State.AWAITING_PUSH;
            askAllAgain();
        }
    }

    /** Records a request. One to a peer that is no holder stands in for all of them. */
    void onRequested(NodeId peer, long retryMillis) {
        requests++;
        hasAskedStandIn = !holders.containsKey(peer);
        if (hasAskedStandIn) {
            holders.replaceAll((silent, holder) -> holder.asked(true));
        } else {
            holders.computeIfPresent(
                    peer, (same, holder) -> holder.evidence == Evidence.GUESSED ? null : holder.asked(true));
        }
        enter(State.REQUESTED, retryMillis);
    }

    void askAllAgain() {
        holders.replaceAll((peer, holder) -> holder.asked(false));
    }

    /** Records that another peer is pushing the history, so that the reports so far count as announcements. */
    void expectPush() {
        holders.replaceAll((peer, holder) -> holder.evidence == Evidence.GUESSED
                ? holder
                : new Holder(peer, holder.upTo, Evidence.ANNOUNCED, holder.hops, holder.isAsked));
    }

    void removeHolders(Predicate<NodeId> which) {
        holders.keySet().removeIf(which);
    }

    private boolean isAhead(Holder holder) {
        return holder.upTo > known;
    }

    /** Returns whether some holder has more than this node. */
    boolean isMissing() {
        return hasHolder(holder -> true);
    }

    /** Returns whether a holder that has more than this node meets a condition. */
    boolean hasHolder(Predicate<Holder> condition) {
        for (Holder holder : holders.values()) {
            if (isAhead(holder) && condition.test(holder)) {
                return true;
            }
        }
        return false;
    }

    boolean hasShown(NodeId peer, Evidence evidence) {
        Holder holder = holders.get(peer);
        return holder != null && isAhead(holder) && holder.evidence == evidence;
    }

    /** Returns the holders that have more than this node, and have not been asked. */
    List<NodeId> unaskedHolders() {
        return holders.values().stream()
                .filter(holder -> isAhead(holder) && !holder.isAsked)
                .map(Holder::peer)
                .toList();
    }

    /** Returns whether all reports have arrived, given how far this node knows the history. */
    boolean isFilledAt(long knownUpTo) {
        return knownUpTo >= newest;
    }

    /** Returns whether the row has only waited for a push so far, so that its arrival shows how long pushes take. */
    boolean isOnlyAnnounced() {
        return requests == 0 && !hasHolder(holder -> holder.evidence != Evidence.ANNOUNCED);
    }

    /** Returns the hop counts of the holders that have announced one and have not been asked. */
    Map<NodeId, Integer> hopsOfAnnouncers() {
        Map<NodeId, Integer> hops = new LinkedHashMap<>();
        holders.values().stream()
                .filter(holder -> holder.hops > 0 && !holder.isAsked)
                .forEach(holder -> hops.put(holder.peer, holder.hops));
        return hops;
    }
}
