package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.membership.MemberTable.Known;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Failure detection by probes (SWIM; Das, Gupta and Motivala, DSN 2002). Every request is a probe, and every message of
 * a member is an acknowledgement. A member that does not answer is probed again, directly and through others, and then
 * suspected.
 */
final class ProbeDetector {

    /** Probe attempts between the end of a suspicion and FAILED, as a multiple of those before SUSPECTED. */
    private static final int LAST_TRIES = 2;

    /** How often others are asked about a member to which no connection leads. */
    private static final int TRIES_BY_OTHERS = 2;

    /** The default of {@link #refusedMillis}, in timeouts of a probe. */
    private static final int REFUSED_TIMEOUTS = 9;

    /**
     * Largest number of peers that are asked about a member whose address refuses connections. Each node asks when a
     * process ends, so the messages would grow with the square of the cluster otherwise.
     */
    private static final int MAX_HELPERS = 32;

    /** Members that are probed for others at once, at most. */
    private static final int MAX_INDIRECT = 1_024;

    private final CoreContext context;
    private final Peers peers;
    private final Detection detection;
    private final MemberTable table;
    private final Suspicions suspicions;
    private final LocalHealth health;
    private final MemberMessenger messenger;

    /** Members that were sent a request, and that have sent nothing since. */
    private final Map<NodeId, Probe> probes = new LinkedHashMap<>();

    /** Whom to acknowledge when a member answers. */
    private final Map<NodeId, Set<NodeId>> askers = new LinkedHashMap<>();

    /** How long an address must refuse connections before its process is taken to have ended. */
    private long refusedMillis;

    private long lastNumber;
    private long askedMillis;

    private static final class Probe {
        /** Whether what is suspected has failed if it does not answer. */
        final boolean last;

        /** The number of the timer that counts: the one that was armed last. */
        long number;

        int tries;

        /** Whether no connection leads to it: others alone can find out. */
        boolean unreached;

        /** Attempts since the suspicion of the member has lasted long enough. */
        int triesAfterSuspicion;

        /** The incarnation of the member when the probe began. Only a member that is up raises it. */
        final long incarnation;

        /** Since when the address has refused each connection; null if the last attempt was not refused. */
        @Nullable
        Long refusedSinceMillis;

        Probe(boolean last, Known member) {
            this.last = last;
            this.incarnation = member.memberState().incarnation();
        }
    }

    ProbeDetector(
            CoreContext context,
            Peers peers,
            MemberTable table,
            Suspicions suspicions,
            LocalHealth health,
            MemberMessenger messenger) {
        this.context = context;
        this.peers = peers;
        this.detection = context.config().detection();
        this.table = table;
        this.suspicions = suspicions;
        this.health = health;
        this.messenger = messenger;
        this.refusedMillis = REFUSED_TIMEOUTS * detection.timeout().toMillis();
    }

    void failAfterRefusing(long millis) {
        refusedMillis = millis;
    }

    // What this node asks

    /** A peer is asked something: an answer, or anything else that comes from it, is a sign of life. */
    void asked(NodeId peer, boolean probes) {
        askedMillis = context.nowMillis();
        Known known = table.get(peer);
        boolean isProbe = probes && !detection.byHeartbeats();
        if (isProbe && known != null && known.isPresent() && !this.probes.containsKey(peer)) {
            Probe probe = new Probe(false, known);
            this.probes.put(peer, probe);
            armTimeout(peer, probe);
        }
    }

    /** When somebody was last asked something. */
    long askedMillis() {
        return askedMillis;
    }

    private void armTimeout(NodeId peer, Probe probe) {
        probe.number = ++lastNumber;
        long millis = detection.timeout().toMillis();
        context.arm(
                new Timer.ProbeTimeout(peer, probe.number),
                probe.refusedSinceMillis == null ? health.scaled(millis) : millis);
    }

    /**
     * A peer was to answer by now: it is asked again and through others, then suspected.
     *
     * @param paused whether time has stood still here, so that its silence says nothing
     */
    void timeout(NodeId peer, long number, boolean paused) {
        Probe probe = probes.get(peer);
        if (probe == null || probe.number != number) {
            return;
        }
        if (paused || hasRefuted(peer, probe)) {
            probes.remove(peer);
        } else if (goesOn(peer, probe)) {
            if (probe.refusedSinceMillis != null && probe.tries == TRIES_BY_OTHERS) {
                suspect(peer);
            } else if (probe.last && probe.tries == detection.tries()) {
                suspicions.judge(peer, false);
            }
            if (probe.unreached) {
                messenger.redial(peer);
            }
            askAgain(peer, probe);
        } else {
            end(peer, probe);
        }
    }

    /** Whether a member is asked once more. A suspected one has further attempts when its suspicion is over. */
    private boolean goesOn(NodeId peer, Probe probe) {
        if (!probe.last) {
            return probe.tries < detection.tries();
        }
        Long refusedSince = probe.refusedSinceMillis;
        if (!suspicions.isOver(peer) || (refusedSince != null && !isRefusedForLong(refusedSince))) {
            return true;
        }
        return probe.triesAfterSuspicion++ < (probe.unreached ? TRIES_BY_OTHERS : LAST_TRIES * detection.tries());
    }

    private boolean isRefusedForLong(long sinceMillis) {
        return context.nowMillis() - sinceMillis >= refusedMillis;
    }

    /** A refutation shows that some member reaches the suspected one. */
    private boolean hasRefuted(NodeId peer, Probe probe) {
        Known known = table.get(peer);
        return probe.last && known != null && known.memberState().incarnation() > probe.incarnation;
    }

    private void end(NodeId peer, Probe probe) {
        probes.remove(peer);
        if (probe.refusedSinceMillis == null && !suspicions.isShared(peer)) {
            health.worsen();
        }
        if (probe.last) {
            suspicions.judge(peer, true);
        } else {
            suspect(peer);
        }
    }

    /**
     * Tells some members at once, and these tell the others, since each one has to probe the suspected member itself.
     */
    private void suspect(NodeId peer) {
        suspicions.judge(peer, false);
        helpers(peer).forEach(messenger::contact);
    }

    /** A member could not even be connected: others are asked at once, and soon once more. */
    void unreachable(NodeId peer) {
        Known known = table.get(peer);
        if (known != null && known.isPresent()) {
            Probe probe = probes.computeIfAbsent(peer, unknown -> new Probe(false, known));
            probe.refusedSinceMillis = null;
            if (!probe.unreached && (probe.last || probe.tries < detection.tries())) {
                probe.unreached = true;
                probe.tries = Math.max(probe.tries, detection.tries() - TRIES_BY_OTHERS);
                askAgain(peer, probe);
            }
        }
    }

    /**
     * The address of a member has refused a connection. Its process has ended, or a proxy before it restarts, or the
     * member only dials out. So it is dialled again and probed through others, and has failed when that has gone on for
     * {@link #refusedMillis}. A member that leaves may have said so to some members only, so it gets the usual
     * time.
     */
    void refused(NodeId peer) {
        Known known = table.get(peer);
        if (known == null || !known.isPresent()) {
            return;
        }
        Probe before = probes.get(peer);
        if (known.memberState().phase() == MemberState.Phase.LEAVING) {
            unreachable(peer);
        } else if (before == null || before.refusedSinceMillis == null || hasRefuted(peer, before)) {
            Probe last = new Probe(true, known);
            last.unreached = true;
            last.refusedSinceMillis = context.nowMillis();
            probes.put(peer, last);
            askAgain(peer, last);
        } else if (before.tries > TRIES_BY_OTHERS && isRefusedForLong(before.refusedSinceMillis)) {
            end(peer, before);
        }
    }

    /** Probes a member that is suspected, until it answers or has failed. */
    void probeLast(NodeId peer) {
        Probe probe = probes.get(peer);
        Known known = table.get(peer);
        if (known != null && (probe == null || !probe.last)) {
            Probe last = new Probe(true, known);
            probes.put(peer, last);
            askAgain(peer, last);
        }
    }

    /** A single message may have been lost: others are asked from the second time on. */
    private void askAgain(NodeId peer, Probe probe) {
        probe.tries++;
        Message.PingReq question = new Message.PingReq(peer);
        if (!probe.unreached) {
            messenger.send(peer, question);
        }
        if (probe.unreached || probe.tries > 1) {
            Set<NodeId> helpers = helpers(peer);
            if (probe.refusedSinceMillis != null && probe.tries == TRIES_BY_OTHERS) {
                helpers.addAll(manyConnectedBut(peer));
            }
            helpers.forEach(helper -> messenger.send(helper, question));
        }
        armTimeout(peer, probe);
    }

    /**
     * Others that are asked to probe a member. Whoever reached it last comes first, then those that a connection leads
     * to: they can answer at once, and a node that hardly reaches anybody has no use for the rest.
     */
    private Set<NodeId> helpers(NodeId target) {
        List<NodeId> connected = connectedBut(target);
        Set<NodeId> helpers = new LinkedHashSet<>();
        Known known = table.get(target);
        if (known != null && known.reachedBy() != null && connected.remove(known.reachedBy())) {
            helpers.add(known.reachedBy());
        }
        while (helpers.size() < detection.indirect() && !connected.isEmpty()) {
            helpers.add(connected.remove(context.chance().nextInt(connected.size())));
        }
        int others = peers.size() - (peers.contains(target) ? 1 : 0);
        while (helpers.size() < Math.min(detection.indirect(), others)) {
            NodeId other = peers.get(context.chance().nextInt(peers.size()));
            if (!other.equals(target)) {
                helpers.add(other);
            }
        }
        return helpers;
    }

    /** Few peers may be connected to a member that only dials out, so many are asked once before it is suspected. */
    private List<NodeId> manyConnectedBut(NodeId target) {
        List<NodeId> connected = connectedBut(target);
        while (connected.size() > MAX_HELPERS) {
            connected.remove(context.chance().nextInt(connected.size()));
        }
        return connected;
    }

    private List<NodeId> connectedBut(NodeId target) {
        List<NodeId> connected = new ArrayList<>(messenger.connected());
        connected.removeIf(peer -> peer.equals(target) || !peers.contains(peer));
        return connected;
    }

    /** Asks other members whether they reach a member that has failed here. */
    void probeThroughOthers(NodeId target) {
        helpers(target).forEach(helper -> messenger.send(helper, new Message.PingReq(target)));
    }

    /** Answers that came while this node stood still count no more. */
    void clear() {
        probes.clear();
    }

    // What comes in

    /** A message of this member has arrived: informs the peers that have asked this node to probe it. */
    void alive(NodeId peer) {
        probes.remove(peer);
        Set<NodeId> asking = askers.remove(peer);
        if (asking != null) {
            asking.forEach(other -> messenger.send(other, new Message.IndirectAck(peer)));
        }
        noteSign(peer);
    }

    /** Somebody has just got an answer from a member. */
    void acknowledged(NodeId target, NodeId helper) {
        probes.remove(target);
        noteSign(target);
        Known known = table.get(target);
        if (known != null) {
            known.noteReachedBy(helper);
        }
    }

    private void noteSign(NodeId member) {
        Known known = table.get(member);
        if (known != null) {
            known.noteSign(context.nowMillis());
        }
    }

    /**
     * Somebody gets no answer from a member and wants to know whether this node does. It asks the member, and judges
     * nothing by that: otherwise probes would beget probes.
     */
    void probeFor(NodeId asking, NodeId target) {
        if (target.equals(context.self())) {
            messenger.send(asking, new Message.IndirectAck(target));
        }
        if (table.get(target) == null || askers.size() >= MAX_INDIRECT) {
            return;
        }
        askers.computeIfAbsent(target, unknown -> new LinkedHashSet<>()).add(asking);
        messenger.send(target, new Message.PingReq(target));
    }

    /** The connection is gone: what was to be asked for others is not. */
    void forget(NodeId peer) {
        askers.remove(peer);
    }
}
