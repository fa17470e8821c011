package io.fluxgossip.simulator.storm;

import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.simulator.Invariants;
import io.fluxgossip.simulator.ReplicaDump;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.Exemption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One randomized run in three phases, with every invariant checked after every event.
 *
 * <p>First, nodes write, delete and switch modes under loss, duplication, reordering, partitions, crashes, restarts and
 * pauses. Then the faults end: all replicas must converge within a bounded number of rounds, and purged keys must stay
 * deleted. Finally, rounds are set an hour apart: pushes alone must reach all nodes over slow connections, and lost
 * pushes must be requested when the next push reveals the gap.
 */
public final class CoreStorm implements LongConsumer {

    private static final List<String> TOPICS = List.of("alpha", "beta");

    /** Bound on the number of shared keys in a topic. Each node writes one more key at the end. */
    private static final int MAX_KEYS = 16;

    /** Maximum number of rounds until all replicas are equal. The longest interval is half a second. */
    private static final int CALM_ROUNDS = 60;

    private static final Duration LONGEST_INTERVAL = Duration.ofMillis(500);

    private static final Duration MAX_VALUE_TTL = Duration.ofSeconds(5);

    /** Allowance for the interval of garbage collection and for clock skew. */
    private static final Duration PURGE_SLACK = Duration.ofMillis(1_500);

    /** The checks of this storm, each of which has to run. */
    enum Check {
        TOMBSTONES_ARE_PURGED,
        PUSHES_REACH_ALL
    }

    private final Consumer<String> tracer;

    public CoreStorm() {
        this(line -> {});
    }

    CoreStorm(Consumer<String> tracer) {
        this.tracer = tracer;
    }

    /** Runs one seed; throws AssertionError if anything is wrong. */
    @Override
    public void accept(long seed) {
        run(seed);
    }

    /** Runs one seed and returns the hash of its trace. */
    long run(long seed) {
        return new Run(seed).run();
    }

    private final class Run {
        private final Simulation simulation;
        private final SplittableRandom random;
        private final Invariants invariants;
        private final List<TopicConfig> topics = new ArrayList<>();
        private final int nodes;
        private final int keys;
        private final boolean skewed;
        private final Duration tombstoneTtl;
        private final boolean lasting;
        /**
         * Disables deletes. Without rounds, a node never learns of a delete that is purged before it arrives, or that
         * is skipped while state is streamed.
         */
        private boolean nothingIsDeleted;

        private int writes;

        Run(long seed) {
            simulation = new Simulation(seed).traceTo(tracer);
            invariants = new Invariants(simulation::micros);
            simulation.observe(invariants);
            random = simulation.randomForScenario();
            nodes = random.nextInt(3, 10);
            keys = random.nextInt(2, MAX_KEYS - 3);
            skewed = random.nextInt(3) == 0;
            int budget = random.nextInt(4) == 0 ? 1 << 16 : random.nextInt(1, 300);
            int maxLinks = random.nextInt(3) == 0 ? random.nextInt(1, 5) : NodeConfig.MAX_LINKS;
            Duration idleAfter = Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(50, 500) : 30_000);
            Duration announceAfter = Duration.ofMillis(random.nextInt(5) == 0 ? random.nextInt(1, 1_500) : 0);
            simulation.tune(config -> config.withDeltaBytes(budget)
                    .withMaxLinks(maxLinks)
                    .withIdleAfter(idleAfter)
                    .withAnnounceAfter(announceAfter));
            simulation.connectingTakes(Duration.ofMillis(random.nextBoolean() ? random.nextInt(100) : 0));
            simulation
                    .network()
                    .latency(Duration.ofMillis(1), Duration.ofMillis(random.nextInt(1, 150)))
                    .loss(random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.5)
                    .duplication(random.nextDouble() * 0.2);
            simulation.pushTakes(Duration.ofMillis(random.nextInt(0, 30)));
            lasting = random.nextInt(2) == 0;
            tombstoneTtl =
                    random.nextInt(3) == 0 ? TopicConfig.TOMBSTONE_TTL : Duration.ofMillis(random.nextInt(500, 8_000));
            int maxTombstones = random.nextBoolean() ? MAX_KEYS : Limits.DEFAULT.maxTombstones();
            if (hasShortTombstoneTtl()) {
                TOPICS.forEach(topic -> invariants.setTombstoneTtl(topic, tombstoneTtl));
            }
            TOPICS.forEach(topic -> topics.add(TopicConfig.of(topic)
                    .withMode(someMode())
                    .withDissemination(RandomTopic.dissemination(random))
                    .withTombstoneTtl(tombstoneTtl)
                    .withLimits(Limits.DEFAULT.withMaxTombstones(maxTombstones))
                    .withReconciliation(RandomTopic.reconciliation(random))));
        }

        long run() {
            for (int i = 0; i < nodes; i++) {
                start("n" + i);
            }
            runFaults();
            writeConcurrently();
            endFaultsAndConverge();
            invariants.checkNoResurrection(simulation.living());
            checkTombstonesArePurged();
            runWithoutRounds();
            simulation.living().forEach(invariants::checkChangesMatchState);
            return simulation.traceHash();
        }

        private void start(String name) {
            simulation.start(
                    name,
                    Duration.ofMillis(skewed ? random.nextInt(-200, 201) : 0),
                    topics.toArray(TopicConfig[]::new));
        }

        private void runFaults() {
            int steps = random.nextInt(100, 250);
            for (int i = 0; i < steps; i++) {
                simulation.advance(Duration.ofMillis(random.nextInt(4) * 25L));
                act(random.nextInt(100));
            }
        }

        private void act(int dice) {
            if (dice < 70) {
                write();
            } else if (dice < 80) {
                writeConcurrently();
            } else if (dice < 85) {
                switchMode();
            } else if (dice < 88) {
                StormMembers.partition(simulation, random);
            } else if (dice < 91) {
                healSometimes();
            } else if (dice < 94) {
                simulation.pause(someNode().id().name(), Duration.ofMillis(random.nextInt(3_000)));
            } else if (dice < 96) {
                simulation.stall(someNode().id().name(), Duration.ofMillis(random.nextInt(2_000)));
            } else if (simulation.living().size() > 2) {
                crash();
            }
        }

        /**
         * Heals the partition. In some runs it mostly does not, so that partitions outlast the lifetime of tombstones.
         */
        private void healSometimes() {
            if (lasting) {
                simulation.advance(Duration.ofSeconds(random.nextInt(4)));
            }
            if (!lasting || random.nextInt(3) == 0) {
                simulation.heal();
            }
        }

        /** Several nodes write the same key within the same millisecond. */
        private void writeConcurrently() {
            String topic = TOPICS.get(random.nextInt(TOPICS.size()));
            String key = "k" + random.nextInt(keys);
            simulation.living().forEach(node -> write(node, topic, key));
        }

        private void write() {
            write(someNode(), TOPICS.get(random.nextInt(TOPICS.size())), "k" + random.nextInt(keys));
        }

        private void write(SimulatedNode node, String topic, String key) {
            int dice = nothingIsDeleted ? 19 : random.nextInt(20);
            if (dice < 4) {
                node.remove(topic, key);
            } else if (dice == 4) {
                node.put(topic, key, "v" + writes++, Duration.ofMillis(random.nextInt(100, 5_000)));
            } else {
                node.put(topic, key, "v" + writes++ + "x".repeat(random.nextInt(60)));
            }
        }

        private void switchMode() {
            Scope scope = random.nextBoolean() ? Scope.LOCAL : Scope.CLUSTER;
            someNode().switchTo(TOPICS.get(random.nextInt(TOPICS.size())), someMode(), scope);
        }

        private Mode someMode() {
            Duration interval = LONGEST_INTERVAL.dividedBy(random.nextInt(1, 5));
            Duration window = Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(200) : 0);
            Dissemination by = RandomTopic.dissemination(random);
            return switch (random.nextInt(6)) {
                case 0 ->
                    Mode.adaptive(Duration.ofMillis(random.nextInt(1, 300))).repairEvery(interval);
                case 1 -> Mode.sync(window).repairEvery(interval).by(by);
                case 2 -> Mode.sync(window).repairEvery(interval);
                default -> Mode.async(interval);
            };
        }

        private void crash() {
            String name = someNode().id().name();
            simulation.crash(name);
            if (random.nextInt(4) != 0) {
                simulation.advance(Duration.ofMillis(random.nextInt(1_500)));
                start(name);
            }
        }

        private SimulatedNode someNode() {
            List<SimulatedNode> living = simulation.living();
            return living.get(random.nextInt(living.size()));
        }

        private void endFaultsAndConverge() {
            simulation.network().loss(0).duplication(0);
            simulation.heal();
            simulation.advance(Duration.ofSeconds(3));
            simulation.heal();
            boolean equal = simulation.runUntil(this::isEqual, LONGEST_INTERVAL.multipliedBy(CALM_ROUNDS));
            if (!equal) {
                throw new AssertionError("not equal " + CALM_ROUNDS + " rounds after the faults ended:\n" + states());
            }
        }

        private boolean hasShortTombstoneTtl() {
            return !tombstoneTtl.equals(TopicConfig.TOMBSTONE_TTL);
        }

        /** Checks that tombstones, including those of expired values, are purged after their lifetime. */
        private void checkTombstonesArePurged() {
            if (hasShortTombstoneTtl()) {
                simulation.advance(MAX_VALUE_TTL
                        .plus(tombstoneTtl.multipliedBy(17).dividedBy(16))
                        .plus(PURGE_SLACK));
                Coverage.count(Check.TOMBSTONES_ARE_PURGED);
                for (SimulatedNode node : simulation.living()) {
                    for (String topic : TOPICS) {
                        if (node.replica(topic).tombstones() > 0) {
                            throw new AssertionError(
                                    "a delete is remembered too long at " + node.id() + ":\n" + states());
                        }
                    }
                }
            }
        }

        private void runWithoutRounds() {
            nothingIsDeleted = hasShortTombstoneTtl();
            Mode pushOnly =
                    Mode.sync(Duration.ofMillis(random.nextInt(2) * 30L)).repairEvery(Duration.ofHours(1));
            for (SimulatedNode node : simulation.living()) {
                TOPICS.forEach(topic -> node.switchTo(topic, pushOnly, Scope.LOCAL));
            }
            simulation.advance(Duration.ofSeconds(3));
            simulation.pushTakes(Duration.ofMillis(20));
            for (int burst = 0; burst < 4; burst++) {
                writes(15);
                awaitConvergence("pushes alone did not reach everyone");
            }

            simulation.network().loss(0.7);
            writes(30);
            simulation.advance(Duration.ofSeconds(5));
            simulation.network().loss(0);
            for (SimulatedNode node : simulation.living()) {
                TOPICS.forEach(topic -> node.put(topic, "last of " + node.id().name(), "v" + writes++));
            }
            awaitConvergence("what was lost was not pulled");
        }

        private void writes(int count) {
            for (int i = 0; i < count; i++) {
                write();
                simulation.advance(Duration.ofMillis(random.nextInt(10)));
            }
        }

        private void awaitConvergence(String complaint) {
            List<String> reliable = topics.stream()
                    .filter(topic -> !(topic.dissemination() instanceof Dissemination.Rumor))
                    .map(TopicConfig::name)
                    .toList();
            simulation.runUntil(() -> reliable.stream().allMatch(simulation::isEqual), Duration.ofSeconds(60));
            Coverage.countIf(!reliable.isEmpty(), Check.PUSHES_REACH_ALL);
            for (String topic : TOPICS) {
                if (!simulation.isEqual(topic)
                        && !Exemption.RUMOR_WITHOUT_EXCHANGES.appliesIf(!reliable.contains(topic))) {
                    throw new AssertionError(complaint + ":\n" + states());
                }
            }
        }

        private boolean isEqual() {
            return TOPICS.stream().allMatch(simulation::isEqual) && simulation.isEqual(Rights.MODES);
        }

        private String states() {
            StringBuilder states = new StringBuilder();
            topics.forEach(topic -> states.append(topic).append('\n'));
            for (SimulatedNode node : simulation.living()) {
                states.append(node.id() + " modes " + ReplicaDump.of(node, Rights.MODES) + "\n");
                TOPICS.forEach(topic -> states.append(node.id() + " " + topic + " "
                        + node.core().mode(topic) + " "
                        + node.replica(topic).digest().watermarks() + " " + ReplicaDump.of(node, topic) + "\n"));
            }
            return states.toString();
        }
    }
}
