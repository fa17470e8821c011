package io.fluxgossip.simulator.storm;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.simulator.NodeView;
import io.fluxgossip.simulator.Observer;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.Exemption;
import io.fluxgossip.storm.StormSeeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random joins, leaves, crashes, restarts, pauses, partitions, and refused, reset or silently dropped connections.
 * After the faults end, every running node lists exactly the running nodes as members. Each node sees a legal sequence
 * of changes for each member, and never returns to an earlier run of it.
 */
@Tag("storm")
class MembershipStormTest {

    private static final int SEEDS = 2_000;

    /** Time after which the simulated transport closes a connection that has vanished. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(30);

    private static final Duration INTERVAL = Duration.ofMillis(300);

    /** Limit on the mean messages per node and second. One exchange and its answer per interval make 7. */
    private static final int MESSAGES_PER_SECOND = 100;

    private enum Check {
        LATER_STATE_SUPERSEDES,
        FAILURE_FOLLOWS_SUSPICION,
        LEAVE_IS_FINAL
    }

    @Test
    void runningNodesConvergeToTheTrueMembership() {
        StormSeeds.each("storm of members", SEEDS, List.of(Check.values()), seed -> new Run(seed).run());
    }

    private static final class Run implements Observer {
        private final Simulation simulation;
        private final SplittableRandom random;
        private final TopicConfig topic = TopicConfig.of("t").withMode(Mode.async(Duration.ofSeconds(5)));
        private final Map<String, MemberState> seen = new HashMap<>();

        /** The accusations that their accuser has sent to another node. */
        private final Set<MemberState> published = new HashSet<>();

        private final boolean isBehindNat;

        /** The time until the last pause has ended, and the connections that a NAT has dropped during it are closed. */
        private Duration faultsLeft = Duration.ZERO;

        private int started;
        private long messages;
        private double nodeSeconds;

        Run(long seed) {
            Detection detection = seed % 4 == 0 ? Detection.heartbeats() : Detection.probing();
            simulation = new Simulation(seed)
                    .membership(detection.every(INTERVAL))
                    .observe(this)
                    .traceTo(StormSeeds.trace());
            random = simulation.randomForScenario();
            int maxLinks = random.nextInt(3) == 0 ? random.nextInt(1, 5) : NodeConfig.MAX_LINKS;
            simulation.tune(config -> config.withMaxLinks(maxLinks));
            simulation.network().latency(Duration.ofMillis(1), Duration.ofMillis(random.nextInt(1, 80)));
            simulation.network().loss(random.nextInt(3) == 0 ? random.nextDouble() * 0.3 : 0);
            isBehindNat = seed % 5 == 0;
            simulation.forgetIdleConnections(Duration.ofSeconds(isBehindNat ? 8 : 0));
        }

        void run() {
            int nodes = random.nextInt(2, 8);
            for (int i = 0; i < nodes; i++) {
                join();
            }
            for (int i = random.nextInt(5, 25); i > 0; i--) {
                advance(Duration.ofMillis(random.nextInt(4) * 700L));
                act(random.nextInt(110));
            }
            simulation.network().loss(0);
            simulation.heal();
            boolean one = false;
            for (int i = 0; i < 90 && !one; i++) {
                advance(Duration.ofSeconds(1));
                one = faultsLeft.isNegative() && StormMembers.areKnownToAll(simulation);
            }
            if (!one) {
                throw new AssertionError(
                        "not one membership after 90 seconds of quiet:\n" + StormMembers.tables(simulation));
            }
            advance(Duration.ofSeconds(20));
            if (!StormMembers.areKnownToAll(simulation)) {
                throw new AssertionError("one membership did not last:\n" + StormMembers.tables(simulation));
            }
            if (messages > MESSAGES_PER_SECOND * nodeSeconds) {
                throw new AssertionError(messages / nodeSeconds + " messages per node and second");
            }
        }

        private void advance(Duration duration) {
            nodeSeconds += simulation.living().size() * duration.toMillis() / 1_000.0;
            simulation.advance(duration);
            faultsLeft = faultsLeft.minus(duration);
        }

        private void act(int dice) {
            List<SimulatedNode> living = simulation.living();
            if (living.isEmpty()) {
                join();
                return;
            }
            SimulatedNode one = living.get(random.nextInt(living.size()));
            if (dice < 25) {
                join();
            } else if (dice < 40 && living.size() > 1) {
                simulation.leave(one.id().name());
            } else if (dice < 60 && living.size() > 1) {
                simulation.crash(one.id().name());
                if (random.nextBoolean()) {
                    advance(Duration.ofMillis(random.nextInt(3) * 400L));
                    simulation.start(one.id().name(), topic);
                }
            } else if (dice < 75) {
                Duration pause = Duration.ofMillis(random.nextInt(12_000));
                simulation.pause(one.id().name(), pause);
                Duration lasting = isBehindNat ? pause.plus(KEEP_ALIVE) : pause;
                faultsLeft = lasting.compareTo(faultsLeft) > 0 ? lasting : faultsLeft;
            } else if (dice < 88) {
                StormMembers.partition(simulation, random);
            } else if (dice < 100) {
                simulation.heal();
            } else {
                simulation.blockInbound(
                        one.id().name(), Duration.ofMillis(random.nextInt(20_000)), random.nextBoolean());
            }
        }

        private void join() {
            simulation.start("n" + started++, topic);
        }

        @Override
        public void sent(NodeView from, NodeId to, Message message) {
            messages++;
            if (message instanceof Message.Exchange exchange) {
                recordPublished(from, exchange.memberUpdates());
            } else if (message instanceof Message.Answer answer) {
                recordPublished(from, answer.memberUpdates());
            }
        }

        private void recordPublished(NodeView from, PiggybackedUpdates updates) {
            updates.news().stream()
                    .filter(state -> state.by().equals(from.id()))
                    .forEach(published::add);
        }

        /** Whether a node takes back an accusation of its own that no other node has received. */
        private boolean isWithdrawal(NodeView node, MemberState before, MemberState now) {
            return before.by().equals(node.id())
                    && !published.contains(before)
                    && now.member().equals(before.member())
                    && now.incarnation() == before.incarnation();
        }

        @Override
        public void memberChanged(NodeView node, Effect.MemberChanged changed) {
            MemberState now = changed.now();
            MemberState before = seen.put(node.id() + " of " + now.member().name(), now);
            check(now.member().compareTo(node.id()) != 0, node, "a node is not its own peer", changed);
            check(java.util.Objects.equals(before, changed.before()), node, "a change tells what it replaces", changed);
            Coverage.countIf(before != null, Check.LATER_STATE_SUPERSEDES);
            if (before != null
                    && !now.supersedes(before)
                    && !Exemption.ACCUSATION_IS_WITHDRAWN.appliesIf(isWithdrawal(node, before, now))) {
                throw new AssertionError(node.id() + " went back from " + before + " to " + now);
            }
            boolean sameRun = before != null && before.member().equals(now.member());
            if (now.state() == MemberStatus.FAILED) {
                Coverage.count(Check.FAILURE_FOLLOWS_SUSPICION);
                check(sameRun && before.state() == MemberStatus.SUSPECTED, node, "who fails was suspected", changed);
            }
            Coverage.countIf(now.state() == MemberStatus.LEFT, Check.LEAVE_IS_FINAL);
            if (sameRun && before.state() == MemberStatus.LEFT) {
                throw new AssertionError(node.id() + " saw a run after a goodbye: " + changed);
            }
        }

        private static void check(boolean holds, NodeView node, String what, Object about) {
            if (!holds) {
                throw new AssertionError(what + ": violated at " + node.id() + " by " + about);
            }
        }
    }
}
