package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.membership.MemberTable.Renewal;
import io.fluxgossip.protocol.membership.MemberTable.Row;
import io.fluxgossip.protocol.membership.ProbeAttempt.Action;
import io.fluxgossip.protocol.membership.ProbeAttempt.Pace;
import io.fluxgossip.protocol.membership.ProbeAttempt.Route;
import io.fluxgossip.protocol.membership.ProbeAttempt.Stage;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Failure detection by probes (SWIM; Das, Gupta and Motivala, DSN 2002), a part of {@link Membership}. Every
 * request starts a probe, and any message of the member ends it. After each timeout the probe is retried with a
 * <i>ping-req</i>: a message that names the member. The member itself acknowledges it at once. Other members, the
 * <i>probers</i>, pass it on and send an <i>indirect ack</i> when the member answers, which also ends the probe.
 *
 * <p>There are two kinds of probes:
 *
 * <ul>
 *   <li>An <i>ordinary</i> probe is retried {@link Detection#tries} times. Then the member is suspected.
 *   <li>A <i>final</i> probe begins when a member is suspected, by this node or another. After {@code tries}
 *       attempts this node confirms the suspicion. The probe continues until the suspicion has timed out, and for
 *       twice {@code tries} attempts more. Then the member has failed. A refutation by the member cancels the
 *       probe.
 * </ul>
 *
 * <p>All nodes probe a suspected member. So a final probe is <i>sparing</i> once another node suspects the member too,
 * unless messages are being lost, and while this node is isolated: it lasts as long, but sends only in its first,
 * second, every eighth and last attempt. {@link ProbeAttempt} decides who is asked in each attempt.
 *
 * <p>If the member cannot be dialled, only probers are used, with at most two more attempts before the suspicion,
 * and two after its timeout. If its address refuses connections, its process has probably ended, so a final probe
 * begins at once: see {@link #onConnectionRefused}. With detection by heartbeats, requests start no probes, but the
 * rest applies.
 */
final class ProbeDetector {

    /** Attempts between the timeout of a suspicion and the failure, as a multiple of {@link Detection#tries}. */
    private static final int FINAL_TRIES_FACTOR = 2;

    /** Number of attempts through probers for a member that cannot be dialled. */
    private static final int INDIRECT_ONLY_TRIES = 2;

    /** The default of {@link #refusalTimeoutMillis}, as a multiple of {@link Detection#timeout}. */
    private static final int DEFAULT_REFUSAL_TIMEOUTS = 9;

    /** Number of attempts in a row during which other messages must arrive for an accusation to be public. */
    private static final int RECEIVING_TRIES = 2;

    /** While more probes run, as after the loss of a zone, only their last attempts dial probers. */
    private static final int FEW_PROBES = 8;

    /** Largest number of members that this node probes as a prober at the same time. */
    private static final int MAX_INDIRECT_TARGETS = 1_024;

    private final CoreContext context;
    private final IndirectProbers probers;
    private final Detection detection;
    private final MemberTable table;
    private final Suspicions suspicions;
    private final LocalHealth health;
    private final MemberMessenger messenger;

    /** The running probes, by the member whose answer is awaited. */
    private final Map<NodeId, Probe> probes = new LinkedHashMap<>();

    /** For each member that this node probes as a prober, the peers that wait for an indirect ack. */
    private final Map<NodeId, Set<NodeId>> requestersByTarget = new LinkedHashMap<>();

    /** How long an address must refuse connections before its process is considered ended. */
    private long refusalTimeoutMillis;

    private long lastTimerNumber;
    private long lastRequestMillis;

    private static final class Probe {
        /** Whether the member fails, instead of being suspected, if this probe gets no answer. */
        final boolean isFinal;

        /** The number of the timer that was armed last. Earlier timers are ignored. */
        long timerNumber;

        /** Number of attempts with a ping-req so far. A failure to dial may skip some. */
        int tries;

        /** Number of attempts with a ping-req so far, without skipped ones. */
        int attempts;

        long attemptStartMillis;

        /** Number of attempts in a row, up to the last timeout, during which this node has received any message. */
        int receivingTries;

        /** Whether dialling the member has failed, so that only probers can reach it. */
        boolean isUndiallable;

        boolean hasAskedNeighbours;

        /** Number of attempts since the suspicion has timed out. */
        int triesAfterSuspicion;

        /** The incarnation of the member when the probe began. Only a member that is up raises it. */
        final long incarnation;

        /** When the address began to refuse every connection; null if the last dial was not refused. */
        @Nullable
        Long refusedSinceMillis;

        Probe(boolean isFinal, Row member) {
            this.isFinal = isFinal;
            this.incarnation = member.memberState().incarnation();
        }

        boolean isReceiving() {
            return receivingTries >= RECEIVING_TRIES;
        }

        Route route() {
            if (refusedSinceMillis != null) {
                return Route.REFUSED;
            }
            return isUndiallable ? Route.UNDIALLABLE : Route.DIRECT;
        }
    }

    ProbeDetector(
            CoreContext context,
            IndirectProbers probers,
            MemberTable table,
            Suspicions suspicions,
            LocalHealth health,
            MemberMessenger messenger) {
        this.context = context;
        this.probers = probers;
        this.detection = context.config().detection();
        this.table = table;
        this.suspicions = suspicions;
        this.health = health;
        this.messenger = messenger;
        this.refusalTimeoutMillis =
                DEFAULT_REFUSAL_TIMEOUTS * detection.timeout().toMillis();
    }

    void setRefusalTimeout(long millis) {
        refusalTimeoutMillis = millis;
    }

    // Probes of this node

    /**
     * Records a request to a peer, and starts an ordinary probe if the peer is a present member without one.
     *
     * @param hasJoined whether this node has joined; it does not probe before that
     */
    void onRequestSent(NodeId peer, boolean hasJoined) {
        lastRequestMillis = context.nowMillis();
        Row row = table.get(peer);
        boolean isProbing = hasJoined && !detection.byHeartbeats();
        if (isProbing && row != null && row.isPresent() && !probes.containsKey(peer)) {
            Probe probe = new Probe(/* isFinal= */ false, row);
            probes.put(peer, probe);
            armTimeout(peer, probe);
        }
    }

    /** Returns when this node last sent a request to any peer. */
    long lastRequestMillis() {
        return lastRequestMillis;
    }

    private void armTimeout(NodeId peer, Probe probe) {
        probe.timerNumber = ++lastTimerNumber;
        probe.attemptStartMillis = context.nowMillis();
        long millis = detection.timeout().toMillis();
        context.arm(
                Timer.of(Timer.Kind.PROBE_TIMEOUT, peer, probe.timerNumber),
                probe.refusedSinceMillis == null ? health.scaled(millis) : millis);
    }

    /**
     * Handles an attempt that got no answer in time: retries the probe, or gives it up if no attempt is left.
     *
     * @param wasPaused whether this node was paused; the silence then says nothing, and the probe is dropped
     */
    void onTimeout(NodeId peer, long timerNumber, boolean wasPaused) {
        Probe probe = probes.get(peer);
        if (probe == null || probe.timerNumber != timerNumber) {
            return;
        }
        probe.receivingTries = health.hasReceivedSince(probe.attemptStartMillis) ? probe.receivingTries + 1 : 0;
        if (wasPaused || hasRefuted(peer, probe)) {
            probes.remove(peer);
        } else if (claimAnotherTry(peer, probe)) {
            boolean isRefused = probe.refusedSinceMillis != null;
            boolean isTimeToConfirm = probe.isFinal && probe.tries == detection.tries();
            if (isRefused && probe.tries == INDIRECT_ONLY_TRIES) {
                suspect(peer, probe);
            } else if (isTimeToConfirm) {
                suspicions.suspectOrFail(peer, /* isFinal= */ false, probe.isReceiving());
            }
            retry(peer, probe, /* mayRedial= */ true);
        } else {
            giveUp(peer, probe);
        }
    }

    /**
     * Returns whether a probe has another attempt. A final probe always has one until both the suspicion and a refusal
     * of connections have timed out; from then on each call uses up one of a limited number.
     */
    private boolean claimAnotherTry(NodeId peer, Probe probe) {
        if (!probe.isFinal) {
            return probe.tries < detection.tries();
        }
        Long refusedSince = probe.refusedSinceMillis;
        boolean isRefusalRecent = refusedSince != null && !hasRefusalTimedOut(refusedSince);
        if (!suspicions.hasTimedOut(peer) || isRefusalRecent) {
            return true;
        }
        return probe.triesAfterSuspicion++ < maxTriesAfterSuspicion(probe);
    }

    private int maxTriesAfterSuspicion(Probe probe) {
        return probe.isUndiallable ? INDIRECT_ONLY_TRIES : FINAL_TRIES_FACTOR * detection.tries();
    }

    private boolean hasRefusalTimedOut(long sinceMillis) {
        return context.nowMillis() - sinceMillis >= refusalTimeoutMillis;
    }

    /** Whether the member has raised its incarnation during a final probe, which shows that some member reaches it. */
    private boolean hasRefuted(NodeId peer, Probe probe) {
        Row row = table.get(peer);
        return probe.isFinal && row != null && row.memberState().incarnation() > probe.incarnation;
    }

    /**
     * Ends an unanswered probe, and suspects the member or declares it failed. The missing answer worsens the local
     * health, unless a refused connection or the suspicions of other members explain it, or it is an observer's.
     */
    private void giveUp(NodeId peer, Probe probe) {
        probes.remove(peer);
        boolean isExplained = probe.refusedSinceMillis != null || suspicions.isConfirmedByOthers(peer);
        if (!isExplained && !table.isObserver(peer)) {
            health.worsen();
        }
        if (probe.isFinal) {
            // Without a hello so far, the dial has failed. The transport does not report that for a replacement.
            advanceRenewal(peer, Renewal.DIALLED, Renewal.NONE);
            suspicions.suspectOrFail(peer, /* isFinal= */ true, probe.isReceiving());
        } else {
            suspect(peer, probe);
        }
    }

    /**
     * Suspects a member and notifies some others at once. They spread the suspicion, since each node must probe the
     * member itself before it considers it failed.
     */
    private void suspect(NodeId peer, Probe probe) {
        suspicions.suspectOrFail(peer, /* isFinal= */ false, probe.isReceiving());
        if (probe.isReceiving()) {
            probers.select(peer, /* mayDialNeighbour= */ false).forEach(messenger::contact);
        }
    }

    /**
     * Called when a present member could not be dialled, for another reason than a refusal. Its probe continues through
     * probers at once, and an ordinary one has at most two attempts left.
     */
    void onUnreachable(NodeId peer) {
        endRenewal(peer);
        Row row = table.get(peer);
        if (row != null && row.isPresent()) {
            Probe probe = probes.computeIfAbsent(peer, unknown -> new Probe(/* isFinal= */ false, row));
            probe.refusedSinceMillis = null;
            boolean hasTriesLeft = probe.isFinal || probe.tries < detection.tries();
            if (!probe.isUndiallable && hasTriesLeft) {
                probe.isUndiallable = true;
                probe.tries = Math.max(probe.tries, detection.tries() - INDIRECT_ONLY_TRIES);
                retry(peer, probe, /* mayRedial= */ false);
            }
        }
    }

    /**
     * Called when the address of a present member has refused a connection. Its process has ended, or a proxy in
     * front of it restarts, or the member only dials out. So a final probe begins, which dials again and uses
     * probers. The member is suspected after two attempts, and has failed if it is still refused after
     * {@link #refusalTimeoutMillis}.
     *
     * <p>A member that is leaving is only treated as unreachable, which gives it the usual time: it may have sent
     * its "left" to some members only.
     */
    void onConnectionRefused(NodeId peer) {
        endRenewal(peer);
        Row row = table.get(peer);
        if (row == null || !row.isPresent()) {
            return;
        }
        Probe running = probes.get(peer);
        if (row.memberState().phase() == MemberState.Phase.LEAVING) {
            onUnreachable(peer);
        } else if (running == null || running.refusedSinceMillis == null || hasRefuted(peer, running)) {
            // This is the first refusal of a series, or the first since the member has shown that it is up.
            Probe finalProbe = new Probe(/* isFinal= */ true, row);
            finalProbe.isUndiallable = true;
            finalProbe.refusedSinceMillis = context.nowMillis();
            probes.put(peer, finalProbe);
            retry(peer, finalProbe, /* mayRedial= */ false);
        } else if (running.tries > INDIRECT_ONLY_TRIES && hasRefusalTimedOut(running.refusedSinceMillis)) {
            giveUp(peer, running);
        }
    }

    /**
     * Starts a final probe of a suspected member, unless one is running. It replaces an ordinary probe. A member that
     * answers and still does not refute is sent the suspicion, since no other node may be able to reach it.
     */
    void startFinalProbe(NodeId peer) {
        Probe probe = probes.get(peer);
        Row row = table.get(peer);
        if (row != null && (probe == null || !probe.isFinal)) {
            Probe finalProbe = new Probe(/* isFinal= */ true, row);
            probes.put(peer, finalProbe);
            retry(peer, finalProbe, /* mayRedial= */ false);
            if (row.hasAnsweredSinceChange() && messenger.connectedPeers().contains(peer)) {
                messenger.contact(peer);
            }
        }
    }

    /**
     * Makes the next attempt.
     *
     * @param mayRedial false if the probe has just begun, or a dial has just failed
     */
    private void retry(NodeId peer, Probe probe, boolean mayRedial) {
        probe.tries++;
        probe.attempts++;
        Set<Action> plan = new ProbeAttempt(stageOf(probe), probe.route(), paceOf(peer, probe), probe.attempts).plan();
        if (plan.contains(Action.REDIAL) && mayRedial) {
            messenger.redial(peer);
        }
        if (plan.contains(Action.RENEW)) {
            advanceRenewal(peer, Renewal.NONE, Renewal.DIALLED);
            messenger.renewIfSilent(peer, probe.attemptStartMillis);
        }
        if (plan.contains(Action.PING)) {
            messenger.send(peer, new Message.PingReq(peer));
        }
        if (plan.contains(Action.PROBERS)) {
            askProbers(peer, plan);
        }
        if (plan.contains(Action.NEIGHBOURS) && !probe.hasAskedNeighbours) {
            probe.hasAskedNeighbours = true;
            askThrough(probers.selectLast(peer, suspicions.isConfirmedByOthers(peer)), peer);
        }
        armTimeout(peer, probe);
    }

    private void advanceRenewal(NodeId member, Renewal from, Renewal to) {
        Row row = table.get(member);
        if (row != null && row.renewal() == from) {
            row.setRenewal(to);
        }
    }

    private void endRenewal(NodeId member) {
        Row row = table.get(member);
        if (row != null) {
            row.setRenewal(Renewal.NONE);
        }
    }

    private void askProbers(NodeId peer, Set<Action> plan) {
        Set<NodeId> selected = probers.select(peer, plan.contains(Action.DIAL_PROBER) && probes.size() <= FEW_PROBES);
        if (plan.contains(Action.MANY_PROBERS)) {
            selected.addAll(probers.selectMany(peer));
        }
        askThrough(selected, peer);
        if (plan.contains(Action.WITNESS)) {
            probers.selectWitness(peer, selected)
                    .ifPresent(witness -> messenger.send(witness, new Message.PingReq(witness)));
        }
    }

    private void askThrough(Collection<NodeId> selected, NodeId target) {
        selected.forEach(prober -> messenger.send(prober, new Message.PingReq(target)));
    }

    /** Only final probes are sparing, since all nodes run them. */
    private Pace paceOf(NodeId peer, Probe probe) {
        if (probe.isFinal && health.isIsolated()) {
            return Pace.ISOLATED;
        }
        return probe.isFinal && suspicions.otherAccusers(peer) > 0 && !health.isLossy() ? Pace.SPARING : Pace.FULL;
    }

    private Stage stageOf(Probe probe) {
        if (probe.isFinal) {
            return isLastAttempt(probe) ? Stage.LAST : Stage.SUSPECTED;
        }
        return probe.tries > detection.tries() - RECEIVING_TRIES ? Stage.BEFORE_SUSPICION : Stage.EARLY;
    }

    /** Whether the member fails if the current attempt of a final probe, or the dial after it, gets no answer. */
    private boolean isLastAttempt(Probe probe) {
        Long refusedSince = probe.refusedSinceMillis;
        return refusedSince == null
                ? probe.triesAfterSuspicion >= maxTriesAfterSuspicion(probe)
                : hasRefusalTimedOut(refusedSince - detection.timeout().toMillis());
    }

    /** Sends one ping-req for an absent member to some probers, without starting a probe. */
    void probeThroughOthers(NodeId target) {
        askThrough(probers.select(target, /* mayDialNeighbour= */ true), target);
    }

    /** Drops all running probes, after this node was paused and may have missed their answers. */
    void clear() {
        probes.clear();
    }

    void cancel(NodeId peer) {
        probes.remove(peer);
    }

    // Received messages

    /** Records the first message on a connection, which does not end a probe. */
    void onHello(NodeId peer) {
        advanceRenewal(peer, Renewal.DIALLED, Renewal.HELLO_ONLY);
    }

    /** Returns whether a member has sent nothing but hellos since its silent connection was replaced. */
    boolean mayHang(NodeId member) {
        Row row = table.get(member);
        return row != null && row.renewal() == Renewal.HELLO_ONLY;
    }

    /** Ends the probe of a peer whose message has arrived, and sends the indirect acks that other peers wait for. */
    void onMessageFrom(NodeId peer) {
        onAnswered(peer);
        Set<NodeId> requesters = requestersByTarget.remove(peer);
        if (requesters != null) {
            requesters.forEach(requester -> messenger.send(requester, new Message.IndirectAck(peer)));
        }
    }

    private void onAnswered(NodeId member) {
        endRenewal(member);
        Probe probe = probes.remove(member);
        if (probe != null && probe.attempts > 0 && !probe.isFinal && !probe.isUndiallable) {
            health.onLateAnswer();
        }
        suspicions.onSignOfLife(member);
    }

    /** Ends the probe of {@code target}, since {@code prober} has reached it. That prober is preferred next time. */
    void onIndirectAck(NodeId target, NodeId prober) {
        onAnswered(target);
        Row row = table.get(target);
        if (row != null) {
            row.setReachedBy(prober);
        }
    }

    /**
     * Handles a ping-req: acknowledges it if this node is the target, and otherwise passes it on to the target. A
     * prober starts no probe of its own, since probes would then cause further probes.
     */
    void onPingReq(NodeId requester, NodeId target) {
        if (target.equals(context.self())) {
            messenger.send(requester, new Message.IndirectAck(target));
            return;
        }
        if (table.get(target) == null || requestersByTarget.size() >= MAX_INDIRECT_TARGETS) {
            return;
        }
        requestersByTarget
                .computeIfAbsent(target, unknown -> new LinkedHashSet<>())
                .add(requester);
        messenger.send(target, new Message.PingReq(target));
    }

    /** Drops the ping-reqs that wait for a message of this peer, after its connection is gone. */
    void forgetRequesters(NodeId peer) {
        requestersByTarget.remove(peer);
    }
}
