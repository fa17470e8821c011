package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A rumor that {@link RumorMongering} is still spreading: the writes of one origin with timestamps in
 * {@code (after, upTo]}. It keeps the numbers that the stop rules need: how often it was sent, and in how many
 * rounds in a row that was useless.
 *
 * <p>A <i>round</i> pushes the rumor to a few peers. A peer that had the update already sends <i>feedback</i>; a
 * peer for which it was new stays silent. A round is <i>useless</i> if all of its peers have sent feedback.
 */
final class ActiveRumor {

    private final long after;
    private final long createdMillis;
    private long upTo;
    private int sends;

    /** The contacts of each round that has not been evaluated yet, oldest round first. */
    private final Deque<List<Contact>> undecidedRounds = new ArrayDeque<>();

    private int consecutiveUselessRounds;

    /** One push of the rumor to one peer. */
    static final class Contact {
        private final NodeId peer;
        private final long scheduledMillis;
        /** Whether the peer has answered that it had the update already. */
        private boolean alreadyKnew;

        private Contact(NodeId peer, long scheduledMillis) {
            this.peer = peer;
            this.scheduledMillis = scheduledMillis;
        }

        NodeId peer() {
            return peer;
        }

        long scheduledMillis() {
            return scheduledMillis;
        }
    }

    ActiveRumor(long after, long createdMillis) {
        this.after = after;
        this.createdMillis = createdMillis;
    }

    /** Returns the timestamp after which the rumor's writes begin. */
    long after() {
        return after;
    }

    long createdMillis() {
        return createdMillis;
    }

    long upTo() {
        return upTo;
    }

    void extendTo(long watermark) {
        upTo = watermark;
    }

    /** Returns the number of pushes so far, counting each peer of each round. */
    int sends() {
        return sends;
    }

    /**
     * Records a round in which the rumor is pushed to these peers.
     *
     * @param expectsFeedback whether the stop rule needs feedback, so that the contacts must be remembered
     */
    void recordRound(Collection<NodeId> peers, boolean expectsFeedback, long nowMillis) {
        if (expectsFeedback) {
            List<Contact> contacts = new ArrayList<>(peers.size());
            peers.forEach(peer -> contacts.add(new Contact(peer, nowMillis)));
            undecidedRounds.addLast(contacts);
        }
        sends += peers.size();
    }

    /**
     * Records feedback of a peer for its oldest unanswered contact, and passes that contact to {@code onMatch}. Does
     * nothing if there is none, for example because the feedback is too late.
     */
    void recordAlreadyKnown(NodeId peer, Consumer<Contact> onMatch) {
        for (List<Contact> round : undecidedRounds) {
            for (Contact contact : round) {
                if (contact.peer.equals(peer) && !contact.alreadyKnew) {
                    contact.alreadyKnew = true;
                    onMatch.accept(contact);
                    return;
                }
            }
        }
    }

    /**
     * Evaluates the rounds in order, up to the first that may still receive feedback. Returns how many of the last
     * evaluated rounds in a row were useless.
     *
     * @param mayStillAnswer whether the feedback for a contact may still arrive
     */
    int countUselessRounds(Predicate<Contact> mayStillAnswer) {
        while (!undecidedRounds.isEmpty()) {
            boolean isUseless = !undecidedRounds.getFirst().isEmpty();
            for (Contact contact : undecidedRounds.getFirst()) {
                if (!contact.alreadyKnew && mayStillAnswer.test(contact)) {
                    return consecutiveUselessRounds;
                }
                isUseless &= contact.alreadyKnew;
            }
            consecutiveUselessRounds = isUseless ? consecutiveUselessRounds + 1 : 0;
            undecidedRounds.removeFirst();
        }
        return consecutiveUselessRounds;
    }
}
