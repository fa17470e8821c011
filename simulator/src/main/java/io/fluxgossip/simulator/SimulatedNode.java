package io.fluxgossip.simulator;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.Written;
import io.fluxgossip.protocol.confirmation.Goal;
import io.fluxgossip.protocol.confirmation.Quorum;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.simulation.Network;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One run of a node: a core, and the code that performs its effects on the virtual network. */
public final class SimulatedNode implements NodeView {

    /** A node's access to the other nodes of the simulation. */
    interface Others {
        /** Returns the run with this ID, or null if it is not on the network. */
        @Nullable
        SimulatedNode find(NodeId id);

        /**
         * Makes a node dial its seed periodically while the seed is not a member. The seed is the first other running
         * node.
         */
        void dialSeedPeriodically(SimulatedNode node);

        /** Returns the component that carries out the exchanges of a node. */
        Exchanges exchangesOf(SimulatedNode node);

        /** Opens a connection, or notifies the dialling node that the peer is unreachable. */
        void connect(SimulatedNode from, NodeId to);
    }

    /** Carries out the exchanges that a node starts, and decides which ones it answers. */
    interface Exchanges {
        void ask(Effect.Ask ask);

        /** A timer of the core is due. */
        void fired(Timer timer);

        /** Returns whether the messages of the last exchange with this peer are exempt from random loss. */
        boolean isSafe(NodeId peer);

        /** Counts an incoming exchange, and returns whether it exceeds the limit for this interval. */
        boolean isBusy();
    }

    private final VirtualWorld world;
    private final Others others;
    private final NodeId id;
    private final GossipCore core;
    private final long clockOffsetMillis;

    /** The number of the current connection to each peer. Messages of an older connection are dropped. */
    private final Map<NodeId, Long> connections = new HashMap<>();

    /** The time of the last message on each connection. Used only if idle connections are dropped. */
    private final Map<NodeId, Long> usedMicros = new HashMap<>();

    /** The writes for which receipts were requested, by the number of the call. */
    private final Map<Long, Sought> sought = new HashMap<>();

    private record Sought(Version version, Map<NodeId, Receipt> receipts) {}

    private final Exchanges exchanges;

    private boolean alive = true;
    private boolean failed;
    private long pausedUntilMicros;

    SimulatedNode(
            VirtualWorld world, Others others, NodeConfig config, RandomGenerator random, long clockOffsetMillis) {
        this.world = world;
        this.others = others;
        this.id = config.self();
        this.core = new GossipCore(config, random);
        this.clockOffsetMillis = clockOffsetMillis;
        this.exchanges = others.exchangesOf(this);
    }

    Exchanges exchanges() {
        return exchanges;
    }

    @Override
    public NodeId id() {
        return id;
    }

    @Override
    public GossipCore core() {
        return core;
    }

    @Override
    public boolean isAlive() {
        return alive;
    }

    @Override
    public Replica replica(String topic) {
        return core.replica(topic);
    }

    public void open(TopicConfig config) {
        carryOut("open", config.name(), core.open(now(), config, Replica.empty(config, id)));
    }

    /** Closes a topic at once, without waiting for other nodes to hold this node's writes. */
    public void close(String topic) {
        carryOut("close", topic, core.close(now(), topic));
    }

    public Entry put(String topic, String key, String value) {
        return write(topic, key, Bytes.utf8(value), null);
    }

    /** Writes a value that expires after the given time. */
    public Entry put(String topic, String key, String value, Duration ttl) {
        return write(topic, key, Bytes.utf8(value), Lease.of(ttl.toMillis(), /* owned= */ false));
    }

    /** Writes a value that expires when this run of the node ends. */
    public Entry putOwned(String topic, String key, String value) {
        return write(topic, key, Bytes.utf8(value), Lease.of(0, /* owned= */ true));
    }

    /** Requests receipts for a write from these members. They are reported to {@link Observer#received}. */
    public void seek(String topic, Version version, Collection<NodeId> members) {
        long call = sought.size();
        sought.put(call, new Sought(version, new HashMap<>()));
        Goal goal = Goal.holders(topic, version, Quorum.SELECTED, Set.copyOf(members));
        carryOut("seek", topic, core.await(now(), call, goal.withEachChange()));
    }

    public Entry remove(String topic, String key) {
        return write(topic, key, null, null);
    }

    private Entry write(String topic, String key, @Nullable Bytes value, @Nullable Lease lease) {
        Written written = core.write(now(), topic, new PendingWrite(Bytes.utf8(key), value, lease, null));
        world.observer().wrote(this, topic, written.entry());
        carryOut("write", key, written.effects());
        return written.entry();
    }

    public void switchTo(String topic, Mode mode, Scope scope) {
        carryOut("switch", topic, core.switchTo(now(), topic, mode, scope));
    }

    /** Starts reporting the agreement of a topic to {@link Observer#agreed}. */
    public void watch(String topic) {
        carryOut("watch", topic, core.watchAgreement(now(), topic, true));
    }

    /** Delivers a message that the peer did not send, to set up states that would take too long to write. */
    public void deliver(Message.News news, SimulatedNode from) {
        carryOut("told by", from.id(), core.receive(now(), from.id(), news));
    }

    /** Returns the time of inputs in milliseconds: the clock of this node, ignoring changes since its start. */
    long now() {
        return world.millis() + clockOffsetMillis;
    }

    /** Sets the clock of this node, forward or back. */
    public void setClock(Duration aheadOfVirtualTime) {
        carryOut("clock", aheadOfVirtualTime, core.clockSet(now(), world.millis() + aheadOfVirtualTime.toMillis()));
    }

    public boolean isLinkedTo(NodeId peer) {
        return connections.containsKey(peer);
    }

    /** Returns the number of open connections, inbound and outbound. */
    public int connections() {
        return connections.size();
    }

    /** Joins the cluster as a real node does: starts the membership protocol and dials a seed. */
    void join() {
        carryOut("join", "", core.join(now(), MemberState.of(id, id.name(), Map.of())));
        others.dialSeedPeriodically(this);
    }

    void leave() {
        carryOut("leave", "", core.leave(now()));
    }

    void members(LiveView view) {
        carryOut("members", view.size(), core.setMembers(now(), view));
    }

    void linkUp(SimulatedNode peer, long connection, boolean byUs) {
        connections.put(peer.id, connection);
        if (world.idleMicros() > 0) {
            usedMicros.put(peer.id, world.micros());
        }
        MemberState hello = peer.core.memberState();
        carryOut("up", peer.id, hello == null ? core.linkUp(now(), peer.id, byUs) : core.linkUp(now(), hello, byUs));
    }

    void linkDown(NodeId peer) {
        if (connections.remove(peer) != null) {
            carryOut("down", peer, core.linkDown(now(), peer));
        }
    }

    void unreachable(NodeId peer, boolean isRefused) {
        at(world.micros(), () -> carryOut("unreachable", peer, core.unreachable(now(), peer, isRefused)));
    }

    /** Closes a connection. The peer notices it after all messages in flight have arrived. */
    void disconnect(Effect.Disconnect disconnect) {
        Long connection = connections.remove(disconnect.peer());
        SimulatedNode peer = others.find(disconnect.peer());
        if (connection != null && peer != null) {
            peer.at(world.micros() + world.network().maxLatencyMicros(), () -> {
                if (peer.isCurrent(id, connection)) {
                    peer.linkDown(id);
                }
            });
        }
    }

    /** Stops the node in a way that peers detect. */
    void crash() {
        alive = false;
    }

    /** Stops the node without closing its connections. */
    void fail() {
        failed = true;
    }

    boolean hasFailed() {
        return failed;
    }

    void pauseUntil(long micros) {
        pausedUntilMicros = micros;
    }

    /**
     * Runs {@code action} at the given time, or when the node's pause ends. Does nothing if the node has crashed or
     * failed.
     */
    void at(long micros, Runnable action) {
        world.schedule(micros, () -> {
            if (!alive || failed) {
                return;
            }
            if (pausedUntilMicros > world.micros()) {
                at(pausedUntilMicros, action);
            } else {
                action.run();
            }
        });
    }

    /**
     * Runs {@code action} on the peer when a message that is sent now arrives. The network may lose or duplicate it.
     *
     * @param isSafe whether the message is exempt from random loss
     */
    boolean transmit(NodeId peer, boolean isSafe, Consumer<SimulatedNode> action) {
        SimulatedNode to = others.find(peer);
        Network network = world.network();
        boolean lost = hasVanished(peer) || !network.reaches(id.name(), peer.name()) || (!isSafe && network.drawLoss());
        if (to == null || to.failed || lost) {
            return false;
        }
        to.at(world.micros() + network.drawLatencyMicros(id.name(), peer.name()), () -> action.accept(to));
        if (network.drawDuplication()) {
            to.at(world.micros() + network.drawLatencyMicros(id.name(), peer.name()), () -> action.accept(to));
        }
        return true;
    }

    /**
     * Carries out the effects of an input.
     *
     * @param detail a text, a number or a node that describes the input in the trace
     */
    void carryOut(String input, Object detail, List<Effect> effects) {
        world.trace(id, input, detail);
        effects.forEach(this::perform);
        world.observer().stepped(this);
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Effect.Send send -> send(send);
            case Effect.Ask ask -> exchanges.ask(ask);
            case Effect.Stream stream -> stream(stream);
            case Effect.Arm arm -> at(world.after(arm.delayMillis()), () -> exchanges.fired(arm.timer()));
            case Effect.Connect connect -> others.connect(this, connect.peer());
            case Effect.Renew _ -> {} // Connections of this network are never silent by themselves.
            case Effect.Disconnect disconnect -> disconnect(disconnect);
            case Effect.Progress progress -> progress(progress);
            case Effect.Changed changed -> world.observer().changed(this, changed);
            case Effect.Switched switched -> world.observer().switched(this, switched);
            case Effect.MemberChanged changed -> world.observer().memberChanged(this, changed);
            case Effect.Agreed agreed -> world.observer().agreed(this, agreed);
            case Effect.WindowChanged changed -> world.observer().windowChanged(this, changed);
            case Effect.Unreached unreached -> world.observer().unreached(this, unreached);
            case Effect.Refused refused -> world.observer().refused(this, refused);
            case Effect.Forgotten _, Effect.ZonesUnused _ -> {}
        }
    }

    private void send(Effect.Send push) {
        Message.Notice message = push.message();
        world.observer().sent(this, push.peer(), message);
        long connection = connectionTo(push.peer());
        transmit(push.peer(), exchanges.isSafe(push.peer()), peer -> peer.receive(id, connection, message));
        long taken = world.whenReady(push.peer());
        at(taken, () -> {
            if (isCurrent(push.peer(), connection)) {
                carryOut("ready", push.peer(), core.ready(now(), push.peer()));
            }
        });
    }

    /** A message that arrives after this end has closed the connection is lost. */
    private void receive(NodeId peer, long connection, Message.Notice message) {
        if (isCurrent(peer, connection)) {
            world.observer().arrived(this, peer, message);
            carryOut(message.getClass().getSimpleName(), peer, core.receive(now(), peer, message));
        }
    }

    /** The number of the connection to a peer; 0 if there is none. */
    long connectionTo(NodeId peer) {
        return connections.getOrDefault(peer, 0L);
    }

    boolean isCurrent(NodeId peer, long connection) {
        return Long.valueOf(connection).equals(connections.get(peer));
    }

    private void stream(Effect.Stream stream) {
        world.observer().sent(this, stream.peer(), stream.message());
        StateStream download =
                new StateStream(world, this, stream.peer(), stream.message(), connectionTo(stream.peer()));
        boolean sent = transmit(
                stream.peer(),
                /* isSafe= */ false,
                peer -> download.nextPiece(peer, peer.core.pieces(id, stream.message())));
        if (!sent) {
            download.brokeOff();
        }
    }

    private void progress(Effect.Progress progress) {
        Sought write = Objects.requireNonNull(sought.get(progress.call()));
        progress.receipts().forEach((member, receipt) -> {
            if (write.receipts().put(member, receipt) != receipt) {
                world.observer().received(this, member, write.version(), receipt);
            }
        });
        if (progress.status() == WaitStatus.MET) {
            at(world.micros(), () -> carryOut("cancel", progress.call(), core.cancel(now(), progress.call())));
        }
    }

    @Override
    public String toString() {
        return id + (alive ? "" : " (crashed)");
    }

    /**
     * Records traffic on a connection, and returns whether it was idle for too long. Such a connection loses all
     * messages until it times out.
     */
    private boolean hasVanished(NodeId peer) {
        if (world.idleMicros() == 0 || !isLinkedTo(peer)) {
            return false;
        }
        long now = world.micros();
        if (now - usedMicros.getOrDefault(peer, now) > world.idleMicros()) {
            long connection = connectionTo(peer);
            at(now + VirtualWorld.KEEP_ALIVE_MICROS, () -> {
                if (isCurrent(peer, connection)) {
                    linkDown(peer);
                }
            });
            return true;
        }
        usedMicros.put(peer, now);
        SimulatedNode other = others.find(peer);
        if (other != null) {
            other.usedMicros.put(id, now);
        }
        return false;
    }
}
