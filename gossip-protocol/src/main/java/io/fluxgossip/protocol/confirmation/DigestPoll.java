package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node holds what members have held since a given time, for {@code staleAfter}. Unlike an
 * {@linkplain StateInquiries inquiry}, it needs no pass over the keys of a busy topic. Unlike {@link Readiness}, it
 * never gives up on a member.
 *
 * <p>It asks each member for its digest and the sum of its state, waits until this node covers that digest, and then
 * checks the sum ({@link PeerState#isProvenBy}). The writes are left to arrive as they would without a check, along
 * zones and topologies, and are fetched only if they are late.
 *
 * <p>Sums prove nothing about a member that is full or far behind, or whose state has gaps. Unless its digest is enough
 * ({@link ProvenMembers}), the question is repeated, and after some time an inquiry compares the keys as well.
 */
final class DigestPoll extends Poll {

    /** Time after which a member is first asked again if there is nothing to wait for. It doubles each time. */
    private static final long RETRY_MILLIS = 500;

    /** Longest time until a question is repeated, or keys are compared. */
    private static final long MAX_PATIENCE_MILLIS = 10_000;

    /** Factor by which the patience grows while a backlog is arriving, from which further digests would take room. */
    private static final int PATIENCE_IN_TRANSFER = 4;

    private final CoreContext context;
    private final TopicWaits waits;
    private final OpenTopic topic;
    private final Replica replica;
    private final WriteTransfer transfer;
    private final Terms terms;
    private final Poll keys;
    private final TaskScheduler.Task task;
    private final Runnable wake;

    /** The members that are being asked and have not confirmed. */
    private final Map<NodeId, Proof> proofs = new LinkedHashMap<>();

    /** The members whose confirmation depends on that of all others. */
    private final Set<NodeId> confirmedByDigest = new HashSet<>();

    /**
     * The terms of one check.
     *
     * @param sinceMillis the time from which on the states of members count
     * @param lateMillis the time after which writes that have not arrived are fetched
     * @param needsAll whether the check succeeds only if all holders confirm
     * @param startsWithKeys selects the members with which keys are compared at once
     */
    record Terms(
            long sinceMillis,
            long lateMillis,
            boolean needsAll,
            ProvenMembers proven,
            Predicate<NodeId> startsWithKeys) {
        long patienceMillis() {
            return Math.min(lateMillis, MAX_PATIENCE_MILLIS);
        }
    }

    /** The question to one member, and its answer. */
    private static final class Proof {
        private long askedMillis;
        private int questions;

        /** The oldest state that is not covered yet. Under a backlog, the newest one is never covered. */
        private @Nullable PeerState oldest;

        /** A later state. It ends the wait for histories that the member has retired since the oldest one. */
        private @Nullable PeerState newest;
    }

    DigestPoll(
            CoreContext context,
            TaskScheduler scheduler,
            TopicWaits waits,
            StateInquiries states,
            WriteTransfer transfer,
            Terms terms,
            Runnable onChange) {
        super(onChange);
        this.context = context;
        this.waits = waits;
        this.topic = waits.open;
        this.replica = topic.replica();
        this.transfer = transfer;
        this.terms = terms;
        this.task = scheduler.task(this::advance);
        this.wake = task::runSoon;
        this.keys = states.poll(waits, InquiryDirection.WE_HOLD_MEMBERS, wake);
    }

    @Override
    void start(NodeId member) {
        proofs.put(member, new Proof());
        waits.digestPolls.add(this);
        wake.run();
    }

    /** A member that drops out of the check may have left writes with those that lag, so they are asked again. */
    @Override
    void stop(NodeId member) {
        if (proofs.containsKey(member)) {
            endProof(member);
            forget(confirmedByDigest::remove);
        }
    }

    private void endProof(NodeId member) {
        proofs.remove(member);
        keys.forget(member::equals);
        if (proofs.isEmpty()) {
            waits.digestPolls.remove(this);
            waits.cancel(wake);
            task.cancel();
        }
    }

    @Override
    boolean wantsWritesAtOnce() {
        return false;
    }

    /** Records the answer to an exchange of this node. A request of a peer would not show how old its state is. */
    void onAnswer(NodeId member, PeerState state) {
        Proof proof = proofs.get(member);
        if (proof != null && state.askedMillis() >= terms.sinceMillis()) {
            if (proof.oldest == null) {
                proof.oldest = state;
            } else {
                proof.newest = state;
            }
            wake.run();
        }
    }

    private void advance() {
        List.copyOf(proofs.keySet()).forEach(this::evaluate);
        boolean isBehind = proofs.values().stream().anyMatch(proof -> proof.oldest != null);
        if (isBehind) {
            waits.awaitChange(wake);
        }
        boolean isCatchingUp = isBehind && transfer.isReceiving(topic);
        proofs.forEach((member, proof) -> askIfDue(member, proof, isCatchingUp));
    }

    // Answers

    private void evaluate(NodeId member) {
        Proof proof = Objects.requireNonNull(proofs.get(member));
        Receipt byDigest = takeCoveredStates(member, proof);
        Receipt byKeys = keys.answerOf(member);
        if (byDigest == Receipt.HELD || byKeys == Receipt.HELD) {
            endProof(member);
            if (!confirmedByDigest.contains(member)) {
                terms.proven().add(member, terms.sinceMillis());
            }
            record(member, Receipt.HELD);
        } else if (byDigest == Receipt.NOT_OPEN
                || byKeys == Receipt.NOT_OPEN
                || (byKeys == Receipt.FORBIDDEN && !topic.mayRead(member))) {
            record(member, Receipt.NOT_OPEN); // It is asked on, since it may open the topic.
        }
    }

    /** Removes the states whose digests this node covers, and returns what they show. */
    private Receipt takeCoveredStates(NodeId member, Proof proof) {
        PeerState oldest = proof.oldest;
        PeerState newest = proof.newest;
        if (oldest == null) {
            return Receipt.NO_ANSWER;
        }
        if (topic.holders().lacks(member) || topic.hasEventsAt(member)) {
            proof.oldest = null;
            proof.newest = null;
            return Receipt.NOT_OPEN;
        }
        boolean isNewestCovered = newest != null && isCovered(newest);
        if (!isNewestCovered && !isCovered(oldest)) {
            return Receipt.BEHIND;
        }
        proof.oldest = isNewestCovered ? null : newest;
        proof.newest = null;
        if (isProven(oldest) || (newest != null && isProven(newest))) {
            return Receipt.HELD;
        }
        if (isDigestEnough(member, isNewestCovered ? Objects.requireNonNull(newest) : oldest)) {
            confirmedByDigest.add(member);
            return Receipt.HELD;
        }
        return Receipt.BEHIND;
    }

    private boolean isCovered(PeerState state) {
        Digest digest = state.digest();
        return digest == null || replica.originsNotMerged(digest).isEmpty();
    }

    /** Digests and sums include the writes that this node has refused, and the values that it has dropped. */
    private boolean isProven(PeerState state) {
        if (state.isDiverged() || !isCovered(state) || topic.droppedValues().areDue()) {
            return false;
        }
        boolean areFingerprintsEqual = state.showsNoDifference() && state.comparedFingerprint() != null;
        return areFingerprintsEqual || (!replica.hasRefusedWrites() && state.isProvenBy(replica));
    }

    /**
     * Applies only to a member that lags. If the sum of another one differs, this node may be the one that is wrong.
     */
    private boolean isDigestEnough(NodeId member, PeerState covered) {
        Digest digest = covered.digest();
        if (digest == null
                || covered.isDiverged()
                || replica.hasRefusedWrites()
                || topic.droppedValues().areDue()) {
            return false;
        }
        long lateWallMillis = context.wallMillis() - terms.patienceMillis();
        return terms.needsAll()
                && terms.proven().contains(member)
                && replica.expectedPeerState().sharedUpTo(digest) >> Version.COUNTER_BITS < lateWallMillis;
    }

    // Questions

    private void askIfDue(NodeId member, Proof proof, boolean isCatchingUp) {
        boolean startsWithKeys = !topic.mayRead(member)
                || (!replica.hasRefusedWrites() && terms.startsWithKeys().test(member));
        if (!startsWithKeys && isDueElseWakeAt(nextQuestionMillis(proof, isCatchingUp))) {
            if (context.nowMillis() >= terms.sinceMillis() + terms.lateMillis()) {
                transfer.compare(member, topic);
            } else if (!isAskedByOtherPoll(member, proof)) {
                transfer.fetchDigest(member, topic);
            }
            proof.askedMillis = context.nowMillis();
            proof.questions++;
            task.runAt(nextQuestionMillis(proof, isCatchingUp));
        }
        // While this node is known to lack writes, a comparison of keys could only wait for them too.
        boolean mayHoldAll = proof.oldest == null && !isCatchingUp && !replica.hasRefusedWrites();
        if (startsWithKeys || (mayHoldAll && isDueElseWakeAt(terms.sinceMillis() + terms.patienceMillis()))) {
            keys.ask(member);
        }
    }

    private long nextQuestionMillis(Proof proof, boolean isCatchingUp) {
        long lastMillis = Math.max(terms.sinceMillis(), proof.askedMillis);
        if (isCatchingUp) {
            return lastMillis + PATIENCE_IN_TRANSFER * terms.patienceMillis();
        }
        if (proof.questions == 0) {
            return lastMillis;
        }
        long retryMillis =
                proof.oldest != null ? Long.MAX_VALUE : RETRY_MILLIS << Math.min(Integer.SIZE, proof.questions - 1);
        return lastMillis + Math.min(terms.patienceMillis(), retryMillis);
    }

    /** Checks for different quorums begin together, and all of them are passed each answer. */
    private boolean isAskedByOtherPoll(NodeId member, Proof own) {
        long afterMillis = Math.max(terms.sinceMillis(), own.askedMillis + 1);
        return waits.digestPolls.stream()
                .map(poll -> poll.proofs.get(member))
                .anyMatch(other -> other != null && other.questions > 0 && other.askedMillis >= afterMillis);
    }

    private boolean isDueElseWakeAt(long millis) {
        if (millis > context.nowMillis()) {
            task.runAt(millis);
        }
        return millis <= context.nowMillis();
    }
}
