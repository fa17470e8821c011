package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.message.Absence;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Since when runs of nodes have been gone. The times for forgetting their owned values and events begin then.
 *
 * <p>A node that did not see the departure asks its peers, with the exchanges that it makes anyway. Otherwise each new
 * node would count from its own start, and a cluster whose nodes are replaced daily would never forget.
 */
public final class Absences {

    /** A node misses an absent one for this long itself before it relies on its peers, and asks them again after it. */
    public static final long REVIEW_MILLIS = 60_000;

    private static final int MAX_REMEMBERED = 16_384;
    private static final int MAX_IN_MESSAGE = 64;

    /** Number of reviews at which peers are asked. After them, they are asked at every 64th. */
    private static final int EAGER_REVIEWS = 4;

    private static final int REVIEWS_PER_QUESTION = 64;

    /** A peer is answered if its time is shorter by more than a message may take. */
    private static final long TOLERANCE_MILLIS = 10_000;

    private final Map<NodeId, Absent> absent = new RecentMap<>(MAX_REMEMBERED);
    private final Set<NodeId> questions = new LinkedHashSet<>();

    /** The nodes about which each peer gets an answer with the next message. */
    private final Map<NodeId, List<NodeId>> asked = new RecentMap<>(MAX_IN_MESSAGE);

    private static final class Absent {
        private final boolean sawDeparture;
        private final long noticedMillis;
        private long sinceMillis;
        private long nextQuestionMillis;

        Absent(boolean sawDeparture, long nowMillis) {
            this.sawDeparture = sawDeparture;
            this.noticedMillis = nowMillis;
            this.sinceMillis = nowMillis;
        }
    }

    void departed(NodeId member, long nowMillis) {
        absent.put(member, new Absent(true, nowMillis));
    }

    /** A member is present. Returns when this node saw it depart; empty if it never did. */
    OptionalLong arrived(NodeId member) {
        questions.remove(member);
        Absent before = absent.remove(member);
        return before != null && before.sawDeparture ? OptionalLong.of(before.sinceMillis) : OptionalLong.empty();
    }

    boolean isEmpty() {
        return absent.isEmpty();
    }

    /**
     * Returns the time until a node that is not present has been gone for {@code longMillis}; 0 if it has. Peers may
     * know of an earlier departure, so the caller asks again after {@link #REVIEW_MILLIS} at the latest.
     */
    public long untilGoneFor(NodeId life, long longMillis, long nowMillis) {
        Absent known = absent.computeIfAbsent(life, unknown -> new Absent(false, nowMillis));
        long missedMillis = nowMillis - known.noticedMillis;
        if (!known.sawDeparture && nowMillis >= known.nextQuestionMillis && questions.size() < MAX_REMEMBERED) {
            questions.add(life);
            int reviews = missedMillis < EAGER_REVIEWS * REVIEW_MILLIS ? 1 : REVIEWS_PER_QUESTION;
            known.nextQuestionMillis = nowMillis + reviews * REVIEW_MILLIS;
        }
        long leftHere = Math.min(longMillis, REVIEW_MILLIS) - missedMillis;
        return Math.max(0, Math.max(leftHere, longMillis - (nowMillis - known.sinceMillis)));
    }

    /** Returns the answers for a peer, and as many questions as there is room for. */
    List<Absence> toSend(NodeId peer, long nowMillis) {
        if (questions.isEmpty() && !asked.containsKey(peer)) {
            return List.of();
        }
        Set<NodeId> subjects = new LinkedHashSet<>(Objects.requireNonNullElse(asked.remove(peer), List.of()));
        questions.stream().limit(MAX_IN_MESSAGE - subjects.size()).forEach(subjects::add);
        questions.removeAll(subjects);
        return subjects.stream()
                .map(life -> new Absence(life, goneMillis(life, nowMillis)))
                .toList();
    }

    private long goneMillis(NodeId life, long nowMillis) {
        Absent known = absent.get(life);
        return known == null ? 0 : nowMillis - known.sinceMillis;
    }

    /** Adopts longer times, except for departures that this node saw, and notes what the peer should be told. */
    void receive(NodeId peer, List<Absence> theirs, long nowMillis) {
        if (theirs.isEmpty()) {
            return;
        }
        for (Absence absence : theirs) {
            Absent known = absent.get(absence.member());
            if (known != null && !known.sawDeparture) {
                known.sinceMillis = Math.min(known.sinceMillis, Math.max(0, nowMillis - absence.millis()));
            }
        }
        List<NodeId> longerHere = theirs.stream()
                .filter(absence -> goneMillis(absence.member(), nowMillis) - absence.millis() > TOLERANCE_MILLIS)
                .map(Absence::member)
                .limit(MAX_IN_MESSAGE)
                .toList();
        if (!longerHere.isEmpty()) {
            asked.put(peer, longerHere);
        }
    }
}
