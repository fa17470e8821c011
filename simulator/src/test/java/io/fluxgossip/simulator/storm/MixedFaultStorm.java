package io.fluxgossip.simulator.storm;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.store.HeapBudget;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.simulator.Invariants;
import io.fluxgossip.simulator.ReplicaDump;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.Exemption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One randomized run that is harder than a {@link CoreStorm}: nodes discover each other, join and leave by the hundred,
 * and each has its own limits and settings. The faults are drawn from {@link Fault}, and every invariant is checked
 * after every event. After the faults end, all nodes must agree on the members, then converge in every topic that they
 * have open, and then stop sending entries.
 */
public final class MixedFaultStorm implements LongConsumer {

    /** Maximum time until the running nodes list exactly each other as members. */
    private static final Duration ONE_MEMBERSHIP = Duration.ofSeconds(90);

    /** Maximum time until all topics are equal. A node with a full topic checks every 30 s whether it has room. */
    private static final Duration EQUAL = Duration.ofMinutes(2);

    private static final Duration LONGEST_SKEW = Duration.ofSeconds(30);

    private static final Duration MEMBERS_REMEMBERED = Duration.ofMinutes(1);

    private static final Duration INTERVAL = Duration.ofMillis(300);

    /** More than a heap budget is charged for any entry, including its share of the reserve. */
    private static final int HEAP_PER_ENTRY = 400;

    /** The checks of this storm, each of which has to run. */
    enum Check {
        AGREEMENT,
        NO_ENTRIES_WHEN_EQUAL,
        TOMBSTONES_ARE_PURGED,
        CONVERGENCE_AFTER_A_REFUSAL
    }

    private final Set<Fault> allowed;
    private final Consumer<String> tracer;

    public MixedFaultStorm() {
        this(Fault.allowed(), line -> {});
    }

    MixedFaultStorm(Set<Fault> allowed, Consumer<String> tracer) {
        this.allowed = allowed;
        this.tracer = tracer;
    }

    /** Runs one seed; throws AssertionError if anything is wrong. */
    @Override
    public void accept(long seed) {
        run(seed);
    }

    /** Runs one seed and returns the hash of its trace. */
    long run(long seed) {
        Run run = new Run(seed);
        try {
            return run.run();
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(failure + "\n" + run.setting(), failure);
        }
    }

    private final class Run {
        private final Simulation simulation;
        private final SplittableRandom random;
        private final Set<Fault> faults;
        private final Invariants invariants;
        private final StormObserver observer;
        private final List<RandomTopic> topics = new ArrayList<>();
        private final Map<String, Duration> clocks = new TreeMap<>();
        private final Map<NodeId, HeapBudget> budgets = new HashMap<>();
        private final Set<NodeId> leaving = new HashSet<>();
        private final boolean many;
        private final int maxNodes;
        private final int steps;
        private final int paceMillis;

        private final boolean churns;
        private int names;
        private int writes;

        Run(long seed) {
            simulation = new Simulation(seed).traceTo(tracer);
            random = simulation.randomForScenario();
            faults = Fault.draw(random.split(), allowed);
            many = random.nextInt(10) == 0;
            maxNodes = many ? random.nextInt(14, 25) : random.nextInt(3, 9);
            steps = random.nextInt(20) == 0 ? random.nextInt(300, 1_500) : random.nextInt(100, 300);
            churns = faults.contains(Fault.CHURN) && random.nextInt(4) == 0;
            paceMillis = random.nextInt(3) == 0 ? 200 : 30;
            invariants = new Invariants(simulation::micros);
            observer = new StormObserver(invariants);
            simulation.observe(observer);
            setUpNodes();
            setUpInvariants();
            setUpTopics();
        }

        private void setUpNodes() {
            Detection detection = random.nextInt(4) == 0 ? Detection.heartbeats() : Detection.probing();
            simulation.membership(detection.every(INTERVAL).withForgetAfter(MEMBERS_REMEMBERED));
            if (faults.contains(Fault.EARLIER_RUNS)) {
                simulation.generationsByClocks();
            }
            simulation.tune(this::tuned);
            simulation.pushTakes(Duration.ofMillis(random.nextInt(0, 30)));
            simulation.connectingTakes(Duration.ofMillis(random.nextBoolean() ? random.nextInt(100) : 0));
        }

        private NodeConfig tuned(NodeConfig config) {
            int budget = random.nextInt(4) == 0 ? random.nextInt(1, 300) : 1 << 16;
            int maxLinks = random.nextInt(4) == 0 ? random.nextInt(1, 5) : NodeConfig.MAX_LINKS;
            Duration idleAfter = Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(50, 500) : 30_000);
            return config.withDeltaBytes(budget).withMaxLinks(maxLinks).withIdleAfter(idleAfter);
        }

        private void setUpInvariants() {
            boolean skewed = faults.contains(Fault.SKEW) || faults.contains(Fault.STEPS);
            invariants.allow(skewed ? LONGEST_SKEW : Duration.ZERO, Duration.ofSeconds(60));
            invariants.checkUnchangedEvery(64);
            invariants.beStrict();
        }

        private void setUpTopics() {
            int count = random.nextInt(2, 7);
            for (int i = 0; i < count; i++) {
                RandomTopic topic = new RandomTopic(random.split(), faults, "t" + i);
                topics.add(topic);
                if (topic.purgesEarly()) {
                    invariants.setTombstoneTtl(topic.name(), topic.minTombstoneTtl());
                }
            }
        }

        String setting() {
            return faults + ", " + maxNodes + " nodes, " + steps + " steps, " + topics + ", "
                    + observer.nodesById().size() + " runs, at " + simulation.time();
        }

        long run() {
            for (int i = 0; i < maxNodes; i++) {
                start("n" + names++);
            }
            for (int i = 0; i < steps; i++) {
                simulation.advance(Duration.ofMillis(random.nextInt(4) * (long) paceMillis));
                act();
            }
            endFaultsAndConverge();
            return simulation.traceHash();
        }

        // Faults

        private void act() {
            Fault fault = Fault.any(random);
            if (churns && random.nextInt(4) == 0) {
                inject(random.nextBoolean() ? Fault.CRASHES : Fault.LEAVES);
            } else if (random.nextInt(10) < 6) {
                write();
            } else if (faults.contains(fault)) {
                inject(fault);
            }
        }

        private void inject(Fault fault) {
            switch (fault) {
                case LOSS -> simulation.network().loss(random.nextBoolean() ? 0 : random.nextDouble() * 0.5);
                case DUPLICATION -> simulation.network().duplication(random.nextDouble() * 0.2);
                case REORDERING ->
                    simulation.network().latency(Duration.ofMillis(1), Duration.ofMillis(random.nextInt(1, 150)));
                case PARTITIONS -> partition();
                case CUTS -> cut();
                case SLOWNESS -> simulation.network().slow(someName(), random.nextInt(1, 15));
                case FLAPS -> flap();
                case PAUSES -> simulation.pause(someName(), Duration.ofMillis(random.nextInt(12_000)));
                case STALLS -> simulation.stall(someName(), Duration.ofMillis(random.nextInt(5_000)));
                case CRASHES -> crash();
                case LEAVES -> leave();
                case STEPS -> setClock(someNode(), someOffset());
                case LEAPS -> leap();
                case LATE_TOPICS -> open(someNode(), someTopic());
                case CLOSINGS -> close(someNode(), someTopic());
                case SWITCHES -> switchMode();
                case SKEW, EARLIER_RUNS, TIMES_TO_LIVE, SHORT_MEMORY, FEW_TOMBSTONES, FULL_TOPICS, CHURN -> write();
            }
        }

        private void partition() {
            if (random.nextBoolean()) {
                simulation.heal();
            } else {
                StormMembers.partition(simulation, random);
            }
        }

        private void cut() {
            String one = someName();
            String other = someName();
            switch (random.nextInt(4)) {
                case 0 -> simulation.heal();
                case 1 -> simulation.network().cut(one, other);
                case 2 -> simulation.cut(one, other);
                default -> {
                    simulation.cut(one, other);
                    simulation.cut(other, one);
                }
            }
        }

        private void flap() {
            SimulatedNode one = someNode();
            for (SimulatedNode other : simulation.living()) {
                if (one.isLinkedTo(other.id()) && random.nextInt(3) == 0) {
                    simulation.disconnect(one.id().name(), other.id().name());
                }
            }
        }

        private void crash() {
            String name = someName();
            if (staying().size() > 2) {
                simulation.crash(name);
            }
            if (random.nextInt(4) != 0) {
                simulation.advance(Duration.ofMillis(random.nextInt(4) * 300L));
                startAgain();
            }
        }

        private void startAgain() {
            List<String> down = simulation.names().stream()
                    .filter(name -> !simulation.node(name).isAlive())
                    .toList();
            if (!down.isEmpty() && simulation.living().size() < maxNodes) {
                start(down.get(down.size() - 1 - random.nextInt(Math.min(down.size(), 5))));
            }
        }

        private void leave() {
            SimulatedNode node = someNode();
            if (staying().size() > 2) {
                leaving.add(node.id());
                simulation.leave(node.id().name());
            }
            if (simulation.living().size() < maxNodes + 1) {
                start("n" + names++);
            }
        }

        private void start(String name) {
            boolean skewed = faults.contains(Fault.SKEW);
            Duration offset = skewed ? someOffset() : Duration.ZERO;
            clocks.put(name, offset);
            SimulatedNode node = simulation.start(name, offset);
            observer.started(node);
            budgets.put(node.id(), someBudget());
            for (RandomTopic topic : topics) {
                if (!faults.contains(Fault.LATE_TOPICS) || random.nextInt(3) != 0) {
                    open(node, topic);
                }
            }
        }

        private HeapBudget someBudget() {
            if (!faults.contains(Fault.FULL_TOPICS) || random.nextInt(8) != 0) {
                return HeapBudget.unlimited();
            }
            int keysPerTopic = random.nextInt(1, 8);
            topics.forEach(topic -> topic.noteRoomFor(keysPerTopic));
            return new HeapBudget((long) topics.size() * keysPerTopic * HEAP_PER_ENTRY);
        }

        private void open(SimulatedNode node, RandomTopic topic) {
            if (!node.core().isOpen(topic.name())) {
                node.open(topic.config());
                node.replica(topic.name())
                        .capacity()
                        .chargeTo(Objects.requireNonNull(budgets.get(node.id())), HeapBudget.Kind.VALUE);
                if (random.nextInt(3) == 0) {
                    node.watch(topic.name());
                }
            }
        }

        private void close(SimulatedNode node, RandomTopic topic) {
            if (node.core().isOpen(topic.name())) {
                node.replica(topic.name()).capacity().releaseBudget();
                node.close(topic.name());
                observer.closed(node, topic.name());
            }
            if (random.nextInt(4) != 0) {
                simulation.advance(Duration.ofMillis(random.nextInt(4) * 100L));
                open(node, topic);
            }
        }

        private Duration someOffset() {
            return Duration.ofMillis(random.nextLong(LONGEST_SKEW.toMillis() + 1));
        }

        /**
         * Occasionally sets the clock of n0 by hours. Only one node is affected, because a cluster follows the
         * majority.
         */
        private void leap() {
            SimulatedNode unreliable = simulation.node("n0");
            if (random.nextInt(10) == 0 && unreliable.isAlive()) {
                setClock(unreliable, Duration.ofMinutes(random.nextInt(-300, 300)));
            }
        }

        private void setClock(SimulatedNode node, Duration offset) {
            Duration before = clocks.put(node.id().name(), offset);
            if (before != null && offset.compareTo(before) > 0) {
                invariants.recordForwardStep(offset.minus(before));
            }
            node.setClock(offset);
        }

        private void switchMode() {
            SimulatedNode node = someNode();
            RandomTopic topic = someTopic();
            if (node.core().isOpen(topic.name())) {
                node.switchTo(topic.name(), topic.mode(), random.nextBoolean() ? Scope.LOCAL : Scope.CLUSTER);
            }
        }

        private void write() {
            RandomTopic topic = someTopic();
            String key = "k" + random.nextInt(topic.keys());
            if (random.nextInt(8) == 0) {
                simulation.living().forEach(node -> write(node, topic.name(), key));
            } else {
                write(someNode(), topic.name(), key);
            }
        }

        private void write(SimulatedNode node, String topic, String key) {
            int dice = random.nextInt(20);
            Duration ttl = Duration.ofMillis(random.nextInt(8) == 0 ? longestTtlMillis() : random.nextInt(100, 20_000));
            if (!node.core().isOpen(topic) || leaving.contains(node.id())) {
                return;
            }
            try {
                if (dice < 5) {
                    node.remove(topic, key);
                } else if (dice < 8 && faults.contains(Fault.TIMES_TO_LIVE)) {
                    node.put(topic, key, "v" + writes++, ttl);
                } else {
                    node.put(topic, key, "v" + writes++ + "x".repeat(random.nextInt(60)));
                }
            } catch (WriteRefusedException full) {
                check(faults.contains(Fault.FULL_TOPICS), "a write was refused: " + full.getMessage());
            }
        }

        /** Returns the maximum lifetime. A value may reappear after an early purge, and must then expire soon. */
        private int longestTtlMillis() {
            boolean forgetsEarly = faults.contains(Fault.FEW_TOMBSTONES) || faults.contains(Fault.SHORT_MEMORY);
            return forgetsEarly ? 20_000 : 3_600_000;
        }

        private RandomTopic someTopic() {
            return topics.get(random.nextInt(topics.size()));
        }

        private SimulatedNode someNode() {
            List<SimulatedNode> staying = staying();
            return staying.get(random.nextInt(staying.size()));
        }

        private List<SimulatedNode> staying() {
            return simulation.living().stream()
                    .filter(node -> !leaving.contains(node.id()))
                    .toList();
        }

        private String someName() {
            return someNode().id().name();
        }

        // Recovery

        private void endFaultsAndConverge() {
            endFaults();
            await(
                    () -> StormMembers.areKnownToAll(simulation),
                    ONE_MEMBERSHIP,
                    "not one membership",
                    () -> StormMembers.tables(simulation));
            Coverage.countIf(hasFullNode(), Check.CONVERGENCE_AFTER_A_REFUSAL);
            makeRoom();
            await(this::isEqual, EQUAL, "not equal", this::states);
            invariants.checkNoResurrection(simulation.living());
            checkIdleState();
            simulation.living().forEach(invariants::checkChangesMatchState);
            check(
                    StormMembers.areKnownToAll(simulation),
                    "one membership did not last:\n" + StormMembers.tables(simulation));
            await(this::isEqual, EQUAL, "they did not stay equal", this::states);
        }

        /**
         * Checks that equal replicas send no entries, and that members, tombstones and origins are not kept too long.
         */
        private void checkIdleState() {
            simulation.advance(MEMBERS_REMEMBERED);
            Map<String, Long> sent = new TreeMap<>();
            topics.forEach(topic -> sent.put(topic.name(), observer.entriesSent(topic.name())));
            simulation.advance(Duration.ofSeconds(15));
            sent.forEach((topic, before) -> checkNoEntriesSent(topic, observer.entriesSent(topic) - before));
            for (SimulatedNode node : simulation.living()) {
                check(
                        node.core().memberStates().size() == simulation.living().size(),
                        "members are remembered too long at " + node.id() + ":\n" + StormMembers.tables(simulation));
                topics.stream()
                        .filter(topic -> node.core().isOpen(topic.name()))
                        .forEach(topic -> checkPurged(node, topic));
            }
        }

        private void checkNoEntriesSent(String topic, long sent) {
            boolean streams = topics.stream().anyMatch(drawn -> drawn.name().equals(topic) && drawn.streamsAlways());
            Coverage.countIf(!streams, Check.NO_ENTRIES_WHEN_EQUAL);
            check(
                    sent == 0 || Exemption.FULL_STATE_IN_EACH_ROUND.appliesIf(streams),
                    sent + " entries of " + topic + " are told though all are equal");
        }

        private void checkPurged(SimulatedNode node, RandomTopic topic) {
            Replica replica = node.replica(topic.name());
            Coverage.countIf(faults.contains(Fault.SHORT_MEMORY), Check.TOMBSTONES_ARE_PURGED);
            check(
                    !faults.contains(Fault.SHORT_MEMORY) || replica.tombstones() == 0,
                    "deletes are remembered too long: " + ReplicaDump.of(node, topic.name()));
            check(
                    replica.digest().watermarks().size()
                            <= replica.entryCount() + simulation.living().size(),
                    "origins are remembered too long: " + replica.digest());
        }

        private void endFaults() {
            simulation.network().loss(0).duplication(0);
            simulation.names().forEach(name -> simulation.network().slow(name, 1));
            simulation.heal();
            simulation.living().forEach(node -> setClock(node, Duration.ZERO));
            simulation.advance(Duration.ofSeconds(12));
            simulation.heal();
        }

        private boolean hasFullNode() {
            return simulation.living().stream()
                    .flatMap(node -> node.core().topics().stream().map(node::replica))
                    .anyMatch(replica -> replica.capacity().hasRefusedForRoom());
        }

        /** Deletes keys until every node has room for the rest. */
        private void makeRoom() {
            for (RandomTopic topic : topics) {
                List<SimulatedNode> open = simulation.living().stream()
                        .filter(node -> node.core().isOpen(topic.name()))
                        .toList();
                open.stream()
                        .flatMap(node -> node.state(topic.name()).keySet().stream())
                        .distinct()
                        .sorted()
                        .skip(topic.minKeyLimit())
                        .forEach(key -> open.forEach(node -> node.remove(topic.name(), key)));
            }
        }

        private void await(BooleanSupplier condition, Duration atMost, String complaint, Supplier<String> now) {
            Duration begin = simulation.time();
            boolean holds = condition.getAsBoolean();
            while (!holds && simulation.time().minus(begin).compareTo(atMost) < 0) {
                simulation.advance(Duration.ofMillis(200));
                holds = condition.getAsBoolean();
            }
            if (!holds) {
                throw new AssertionError(complaint + " after " + atMost + " of calm:\n" + now.get());
            }
        }

        private boolean isEqual() {
            return topicNames().allMatch(this::isEqual);
        }

        private Stream<String> topicNames() {
            return Stream.concat(topics.stream().map(RandomTopic::name), Stream.of(Rights.MODES));
        }

        private boolean isEqual(String topic) {
            return simulation.living().stream()
                            .filter(node -> node.core().isOpen(topic))
                            .map(node -> node.replica(topic).fingerprint().state())
                            .distinct()
                            .count()
                    <= 1;
        }

        private String states() {
            return topicNames()
                    .filter(topic -> !isEqual(topic))
                    .map(observer::states)
                    .collect(Collectors.joining("\n"));
        }

        private static void check(boolean holds, String complaint) {
            if (!holds) {
                throw new AssertionError(complaint);
            }
        }
    }
}
