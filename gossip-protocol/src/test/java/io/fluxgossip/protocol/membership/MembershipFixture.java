package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The membership of one node, with timers in virtual time. Other members answer every exchange and direct probe at once
 * unless they are silenced, and send nothing else unless the test does so for them.
 */
final class MembershipFixture implements MemberMessenger {

    static final NodeId SELF = id("self");

    private static final long START = 1_767_225_600_000L;

    /** A probe request or an acknowledgement, with its recipient. */
    record Sent(String to, Message.Notice message) {}

    private record Due(long atMillis, Timer timer) {}

    final Membership membership;
    final KnownNodes nodes = new KnownNodes(SELF);
    final CoreContext context;

    /** The members that this node considers present. */
    final Peers peers = new Peers(SELF);

    /** The notices sent since the test last cleared this list. */
    final List<Sent> sent = new ArrayList<>();

    /** Names of the nodes that the membership asked to dial. */
    final List<String> reached = new ArrayList<>();

    /** Names of the members that were sent an exchange. */
    final List<String> contacted = new ArrayList<>();

    /** Names of the members whose silent connection the membership asked to replace. */
    final List<String> renewed = new ArrayList<>();

    final List<String> connected = new ArrayList<>();
    final List<Effect> effects = new ArrayList<>();

    private final Set<String> silent = new HashSet<>();
    private final List<Runnable> answers = new ArrayList<>();
    private final PriorityQueue<Due> timers = new PriorityQueue<>(Comparator.comparingLong(Due::atMillis));
    private long nowMillis = START;

    MembershipFixture(Detection detection, String... others) {
        context = new CoreContext(NodeConfig.of(SELF).withDetection(detection), new SplittableRandom(1));
        membership =
                new Membership(context, peers, nodes, new PeerSelection(context, peers, nodes, new WithRoom()), this);
        input(() -> membership.join(MemberState.of(SELF, "self:1", Map.of())));
        for (String other : others) {
            input(() -> membership.onHello(alive(other)));
        }
    }

    /** Returns a node that knows this number of other members, named m0, m1 and so on. */
    static MembershipFixture among(Detection detection, int others) {
        return new MembershipFixture(
                detection, IntStream.range(0, others).mapToObj(i -> "m" + i).toArray(String[]::new));
    }

    private static final class WithRoom implements PeerSelection.Connections {
        @Override
        public boolean isConnected(NodeId peer) {
            return true;
        }

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public boolean isKept(NodeId peer) {
            return true;
        }
    }

    static NodeId id(String name) {
        return new NodeId(name, 1);
    }

    static MemberState alive(String name) {
        return MemberState.of(id(name), name + ":1", Map.of());
    }

    static MemberState suspected(String name, String by) {
        return alive(name).as(MemberStatus.SUSPECTED, id(by));
    }

    void silence(String name) {
        silent.add(name);
    }

    /** Runs one input at the current time, and then delivers the resulting answers. */
    void input(Runnable step) {
        context.begin(nowMillis);
        step.run();
        membership.updatePeers();
        for (Effect effect : context.takeEffects()) {
            if (effect instanceof Effect.Arm arm) {
                timers.add(new Due(nowMillis + arm.delayMillis(), arm.timer()));
            } else {
                effects.add(effect);
            }
        }
        List<Runnable> now = List.copyOf(answers);
        answers.clear();
        now.forEach(this::input);
    }

    void advance(long millis) {
        long until = nowMillis + millis;
        while (!timers.isEmpty() && timers.element().atMillis() <= until) {
            Due due = timers.remove();
            nowMillis = Math.max(nowMillis, due.atMillis());
            input(() -> fire(due.timer()));
        }
        nowMillis = until;
    }

    /** Simulates a pause of the process: timers that become due during it fire at its end. */
    void pause(long millis) {
        nowMillis += millis;
        advance(0);
    }

    private void fire(Timer timer) {
        if (timer.kind() == Timer.Kind.PROBE_TIMEOUT) {
            membership.onProbeTimeout(Objects.requireNonNull(timer.peer()), timer.number());
        } else if (timer.kind() == Timer.Kind.SUSPICION_CHECK) {
            membership.checkSuspicions();
        } else {
            membership.runRound();
        }
    }

    /** Receives member states from a member. */
    void receive(String from, MemberState... states) {
        input(() -> membership.merge(id(from), new PiggybackedUpdates(1, 1, List.of(states))));
    }

    MemberState stateOf(String name) {
        return Objects.requireNonNull(membership.memberStates().get(name), name);
    }

    MemberStatus statusOf(String name) {
        return stateOf(name).state();
    }

    /** Returns the recipients of the probe requests for a member, in order. */
    List<String> askedAbout(String name) {
        return sent.stream()
                .filter(one -> one.message().equals(new Message.PingReq(id(name))))
                .map(Sent::to)
                .toList();
    }

    // The network

    @Override
    public void contact(NodeId peer) {
        contacted.add(peer.name());
        membership.onRequestSent(peer);
        if (!silent.contains(peer.name())) {
            answers.add(() -> {
                membership.onMessageFrom(peer);
                membership.onAnswerReceived();
            });
        }
    }

    @Override
    public void connectOrContact(NodeId peer) {
        reached.add(peer.name());
    }

    @Override
    public void send(NodeId peer, Message.Notice notice) {
        sent.add(new Sent(peer.name(), notice));
        if (notice.equals(new Message.PingReq(peer)) && !silent.contains(peer.name())) {
            answers.add(() -> membership.onMessageFrom(peer));
        }
    }

    @Override
    public List<NodeId> connectedPeers() {
        return connected.stream().map(MembershipFixture::id).toList();
    }

    @Override
    public void redial(NodeId peer) {
        // The tests report the result of each dial themselves.
    }

    @Override
    public void renewIfSilent(NodeId peer, long sinceMillis) {
        renewed.add(peer.name());
    }
}
