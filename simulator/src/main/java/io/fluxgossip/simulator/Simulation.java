package io.fluxgossip.simulator;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.simulation.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of production cores under virtual time, as a function of one seed.
 *
 * <p>Everything happens on the calling thread: {@link #advance} runs what is due. Nodes know of each other when they
 * start; that a partition or a crash has cut one off is noticed a while later, as failure detection would. Connections
 * are opened as the nodes want them.
 *
 * <pre>{@code
 * Simulation simulation = new Simulation(42);
 * simulation.network().latency(Duration.ofMillis(1), Duration.ofMillis(50)).loss(0.1);
 * SimulatedNode a = simulation.start("a", TopicConfig.of("flags"));
 * SimulatedNode b = simulation.start("b", TopicConfig.of("flags"));
 * a.put("flags", "dark-mode", "on");
 * simulation.advance(Duration.ofSeconds(5));
 * }</pre>
 */
public final class Simulation {

    private final SplittableRandom random;
    private final VirtualWorld world;
    private final NodeRegistry nodes;

    private UnaryOperator<NodeConfig> tuning = config -> config;
    private long generations = VirtualWorld.EPOCH_MILLIS;
    private final Set<NodeId> usedIds = new HashSet<>();
    private boolean generationsByClocks;
    private @Nullable Detection detection;

    public Simulation(long seed) {
        random = new SplittableRandom(seed);
        world = new VirtualWorld(random.split());
        nodes = new NodeRegistry(world);
    }

    public Network network() {
        return world.network();
    }

    /** Changes the configuration of nodes that start from here on. */
    public Simulation tune(UnaryOperator<NodeConfig> tuning) {
        this.tuning = tuning;
        return this;
    }

    public Simulation observe(Observer observer) {
        world.observe(observer);
        return this;
    }

    /** Receives a line for each input of each core. */
    public Simulation traceTo(Consumer<String> tracer) {
        world.traceTo(tracer);
        return this;
    }

    /** Disables exchanges, so that updates travel by pushes only. */
    void endExchanges() {
        world.endExchanges();
    }

    /** Sets the rules for the exchanges that a round starts. The default is {@link ExchangeRules#PLAIN}. */
    public Simulation exchanges(ExchangeRules rules) {
        world.exchangesFollow(rules, random.split());
        return this;
    }

    /** Sets how long a connection is busy with one push. The default is 0. */
    public Simulation pushTakes(Duration duration) {
        world.pushTakes(micros(duration));
        return this;
    }

    /** Sets how long it takes to open a connection. The default is 0. */
    public Simulation connectingTakes(Duration duration) {
        world.connectingTakes(micros(duration));
        return this;
    }

    /**
     * Makes nodes that start afterwards run the membership protocol, with the first running node as their seed.
     * Otherwise the simulation gives each node the list of members.
     */
    public Simulation membership(Detection detection) {
        this.detection = detection;
        return this;
    }

    /**
     * Makes nodes that start afterwards take their generation from their own clock, as real nodes do. A node that
     * restarts with an earlier clock then has a lower generation than before. Otherwise generations always increase.
     */
    public Simulation generationsByClocks() {
        generationsByClocks = true;
        return this;
    }

    /** A hash over all inputs so far: equal runs have equal hashes. */
    public long traceHash() {
        return world.traceHash();
    }

    /** Returns the number of events so far, such as delivered messages, fired timers and opened connections. */
    public long events() {
        return world.steps();
    }

    /** Virtual time since the beginning. */
    public Duration time() {
        return Duration.ofNanos(world.micros() * 1_000);
    }

    /** Starts a node with these topics. Without {@link #membership}, all reachable nodes know of it at once. */
    public SimulatedNode start(String name, TopicConfig... topics) {
        return start(name, Duration.ZERO, topics);
    }

    /**
     * Starts a node, or starts it again under the next generation.
     *
     * @param clockOffset how far its clock is ahead of virtual time, or behind if negative
     */
    public SimulatedNode start(String name, Duration clockOffset, TopicConfig... topics) {
        SimulatedNode node = boot(name, clockOffset, topics);
        updateLiveViews();
        return node;
    }

    /** Starts many nodes at once. */
    public List<SimulatedNode> startAll(Collection<String> names, TopicConfig... topics) {
        List<SimulatedNode> started =
                names.stream().map(name -> boot(name, Duration.ZERO, topics)).toList();
        updateLiveViews();
        return started;
    }

    private SimulatedNode boot(String name, Duration clockOffset, TopicConfig... topics) {
        SimulatedNode before = nodes.node(name);
        if (before != null && before.isAlive()) {
            throw new IllegalStateException(before.id() + " is up already");
        }
        Detection members = detection;
        NodeConfig plain = NodeConfig.of(new NodeId(name, nextGeneration(name, clockOffset)));
        NodeConfig config = tuning.apply(members == null ? plain : plain.withDetection(members));
        SimulatedNode node = new SimulatedNode(world, nodes, config, random.split(), clockOffset.toMillis());
        nodes.add(node);
        for (TopicConfig topic : topics) {
            node.open(topic);
        }
        if (members != null) {
            node.join();
        }
        return node;
    }

    private long nextGeneration(String name, Duration clockOffset) {
        generations = Math.max(generations + 1, millis());
        long generation = generationsByClocks ? millis() + clockOffset.toMillis() : generations;
        while (!usedIds.add(new NodeId(name, generation))) {
            generation++; // No process restarts within one millisecond.
        }
        return generation;
    }

    /** Returns the latest run of a node. */
    public SimulatedNode node(String name) {
        SimulatedNode node = nodes.node(name);
        if (node == null) {
            throw new IllegalArgumentException("no node is called '" + name + "'");
        }
        return node;
    }

    /** The nodes that are up, in the order of their first start. */
    public List<SimulatedNode> living() {
        return nodes.living();
    }

    /** Stops a node without a leave message. Its peers notice the closed connections a second later. */
    public void crash(String name) {
        SimulatedNode crashed = node(name);
        crashed.crash();
        schedule(world.micros() + VirtualWorld.DETECTION_MICROS, () -> {
            nodes.forget(crashed.id());
            living().forEach(peer -> peer.linkDown(crashed.id()));
            updateLiveViews();
        });
    }

    /**
     * Stops a node silently: connections to it still open, but it never answers. Without {@link #membership} it stays a
     * member, which allows experiments with undetected failures.
     */
    public void fail(String name) {
        node(name).fail();
    }

    /** Makes a node announce that it leaves, and stops it a second later. */
    public void leave(String name) {
        node(name).leave();
        SimulatedNode leaving = node(name);
        schedule(world.micros() + 1_000_000, () -> {
            if (leaving.isAlive()) {
                leaving.crash();
                nodes.forget(leaving.id());
                living().forEach(peer -> peer.linkDown(leaving.id()));
            }
        });
    }

    /** Pauses a node. Its timers and incoming messages wait until the pause ends. */
    public void pause(String name, Duration duration) {
        node(name).pauseUntil(world.micros() + micros(duration));
    }

    /** Makes a node read no pushes for a while. Connections to it do not become ready until then. */
    public void stall(String name, Duration duration) {
        world.stall(node(name).id(), world.micros() + micros(duration));
    }

    /** Partitions the network. Each group forms one part, and all remaining nodes form another. */
    public void partition(Collection<? extends Collection<String>> groups) {
        world.network().heal();
        int part = 0;
        for (Collection<String> group : groups) {
            part++;
            for (String name : group) {
                world.network().assign(name, part);
            }
        }
        schedule(world.micros() + VirtualWorld.DETECTION_MICROS, this::cutUnreachable);
    }

    /**
     * Cuts one direction between two nodes, and closes their connection a second later. {@link Network#cut} alone
     * leaves the connection open.
     */
    public void cut(String from, String to) {
        world.network().cut(from, to);
        schedule(world.micros() + VirtualWorld.DETECTION_MICROS, this::cutUnreachable);
    }

    /**
     * Breaks the connection of two nodes. The first notices at once, the peer after all messages in flight have
     * arrived.
     */
    public void disconnect(String name, String peer) {
        SimulatedNode node = node(name);
        NodeId other = node(peer).id();
        if (node.isLinkedTo(other)) {
            node.disconnect(new Effect.Disconnect(other));
            node.carryOut("down", other, node.core().linkDown(node.now(), other));
        }
    }

    /** Ends the partition and all cuts. Without {@link #membership}, all nodes know of each other again at once. */
    public void heal() {
        world.network().heal();
        updateLiveViews();
    }

    private void cutUnreachable() {
        for (SimulatedNode node : living()) {
            for (SimulatedNode peer : living()) {
                if (!world.network().connects(node.id().name(), peer.id().name())) {
                    node.linkDown(peer.id());
                }
            }
        }
        updateLiveViews();
    }

    /** Gives each node the live view of its part of the network, unless the nodes run the membership protocol. */
    private void updateLiveViews() {
        if (detection != null) {
            return;
        }
        Map<Integer, List<SimulatedNode>> parts = new TreeMap<>();
        for (SimulatedNode node : living()) {
            parts.computeIfAbsent(world.network().partOf(node.id().name()), unknown -> new ArrayList<>())
                    .add(node);
        }
        parts.values().forEach(part -> {
            LiveView view = LiveView.of(part.stream().map(SimulatedNode::id).toList());
            part.forEach(node -> node.members(view));
        });
    }

    /** Runs everything that is due within this time. */
    public void advance(Duration duration) {
        long end = world.micros() + micros(duration);
        boolean more = true;
        while (more) {
            more = world.step(end);
        }
    }

    /** Runs until the condition holds, checked after each event, or the time is up; returns whether it holds. */
    public boolean runUntil(BooleanSupplier condition, Duration atMost) {
        long end = world.micros() + micros(atMost);
        boolean holds = condition.getAsBoolean();
        while (!holds && world.step(end)) {
            holds = condition.getAsBoolean();
        }
        return holds;
    }

    /** Returns whether all running nodes hold the same entries and tombstones in this topic. */
    public boolean isEqual(String topic) {
        List<SimulatedNode> living = living();
        return living.stream()
                        .map(node -> node.replica(topic).fingerprint().state())
                        .distinct()
                        .count()
                <= 1;
    }

    public long micros() {
        return world.micros();
    }

    long millis() {
        return world.millis();
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }

    void schedule(long atMicros, Runnable event) {
        world.schedule(atMicros, event);
    }

    /** Returns a random generator for the scenario, derived from the seed so that the whole run is reproducible. */
    public SplittableRandom randomForScenario() {
        return random.split();
    }

    /** Names of all nodes ever started. */
    public List<String> names() {
        return nodes.names();
    }

    /**
     * Closes the connections of a node, and lets dials to it fail for a while. The node itself can dial out.
     *
     * @param isRefused whether dials are refused; otherwise they are accepted and reset
     */
    public void blockInbound(String name, Duration duration, boolean isRefused) {
        nodes.block(name, new NodeRegistry.Outage(world.micros() + micros(duration), isRefused));
        living().forEach(peer -> disconnect(name, peer.id().name()));
    }

    /** Lets connections vanish without notice after this time without traffic, as behind a NAT; zero for never. */
    public Simulation forgetIdleConnections(Duration after) {
        world.forgetIdleConnections(micros(after));
        return this;
    }
}
