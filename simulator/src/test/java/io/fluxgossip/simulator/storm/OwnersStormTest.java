package io.fluxgossip.simulator.storm;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.store.HeapBudget;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.simulator.NodeView;
import io.fluxgossip.simulator.Observer;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import io.fluxgossip.storm.StormSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes write owned and plain values and request receipts, under random joins, leaves, crashes, restarts, pauses and
 * partitions. In half of the runs, nodes drop the values of absent owners for lack of room. A node hides an owned value
 * only if it considers the owner gone, and every receipt is true. After the faults end, all nodes show the last write
 * of each key unless its owner is gone, and each writer has receipts from all members.
 */
@Tag("storm")
class OwnersStormTest {

    private static final int SEEDS = 1_000;

    private static final String TOPIC = "t";
    private static final int BUDGET_BYTES = 1 << 20;

    @Test
    void ownedValuesExpireWithTheirOwnerAndReceiptsAreTrue() {
        StormSeeds.each("storm of owners", SEEDS, seed -> new Run(seed).run());
    }

    private static final class Run implements Observer {
        private final Simulation simulation;
        private final SplittableRandom random;
        private final TopicConfig topic;
        private final int keys;

        private final Map<NodeId, SimulatedNode> nodesById = new HashMap<>();

        /** All writes, by version. */
        private final Map<Version, Entry> all = new HashMap<>();

        private final Map<String, Entry> newest = new TreeMap<>();

        /** For each writer, the members that have not yet confirmed its last write. */
        private final Map<NodeId, Set<NodeId>> missing = new HashMap<>();

        /** The budget of all nodes. Filling it makes them drop the values of absent owners. */
        private final HeapBudget budget = new HeapBudget(BUDGET_BYTES);

        private int started;
        private int writes;

        Run(long seed) {
            simulation = new Simulation(seed)
                    .membership(Detection.probing().every(Duration.ofMillis(300)))
                    .observe(this)
                    .traceTo(StormSeeds.trace());
            random = simulation.randomForScenario();
            keys = random.nextInt(2, 9);
            Duration interval = Duration.ofMillis(random.nextInt(100, 600));
            topic = TopicConfig.of(TOPIC)
                    .withMode(
                            random.nextBoolean()
                                    ? Mode.async(interval)
                                    : Mode.sync().repairEvery(interval))
                    .withReconciliation(RandomTopic.reconciliation(random));
            simulation.network().latency(Duration.ofMillis(1), Duration.ofMillis(random.nextInt(1, 60)));
            simulation.network().loss(random.nextInt(3) == 0 ? random.nextDouble() * 0.3 : 0);
        }

        void run() {
            if (random.nextBoolean()) {
                fillBudget();
            }
            for (int i = random.nextInt(2, 7); i > 0; i--) {
                join("n" + started++);
            }
            for (int i = random.nextInt(20, 60); i > 0; i--) {
                simulation.advance(Duration.ofMillis(random.nextInt(4) * 200L));
                act(random.nextInt(100));
            }
            simulation.network().loss(0);
            simulation.heal();
            simulation.advance(Duration.ofSeconds(90));
            simulation.living().forEach(this::writePlain);
            simulation.advance(Duration.ofSeconds(10));
            simulation.living().forEach(this::checkVisibleEntries);
            for (SimulatedNode writer : simulation.living()) {
                check(missing.getOrDefault(writer.id(), Set.of()).isEmpty(), writer, "all are known to hold", missing);
            }
        }

        /** Uses so much of the budget that it is nearly full, and still has room for all keys on all nodes. */
        private void fillBudget() {
            Replica ballast = Replica.empty(topic, new NodeId("ballast", 1));
            ballast.chargeTo(budget, HeapBudget.Kind.VALUE);
            for (int i = 1; !budget.isNearlyFull(); i++) {
                ballast.write(new PendingWrite(Bytes.utf8("k" + i), Bytes.utf8("v")), i, 0);
            }
        }

        private void join(String name) {
            SimulatedNode node = simulation.start(name, topic);
            node.replica(TOPIC).chargeTo(budget, HeapBudget.Kind.VALUE);
            nodesById.put(node.id(), node);
        }

        private void act(int dice) {
            List<SimulatedNode> living = simulation.living();
            if (living.isEmpty()) {
                join("n" + started++);
                return;
            }
            SimulatedNode one = living.get(random.nextInt(living.size()));
            String name = one.id().name();
            if (dice < 60) {
                write(one);
            } else if (dice < 66) {
                join("n" + started++);
            } else if (dice < 72 && living.size() > 1) {
                simulation.leave(name);
            } else if (dice < 80 && living.size() > 1) {
                simulation.crash(name);
                simulation.advance(Duration.ofMillis(random.nextInt(3) * 400L));
                if (random.nextBoolean()) {
                    join(name);
                }
            } else if (dice < 86) {
                simulation.pause(name, Duration.ofMillis(random.nextInt(9_000)));
            } else if (dice < 92) {
                simulation.partition(List.of(simulation.names().stream()
                        .filter(other -> random.nextBoolean())
                        .toList()));
                simulation.advance(Duration.ofSeconds(random.nextInt(8) * (random.nextInt(4) == 0 ? 8L : 1L)));
            } else {
                simulation.heal();
            }
        }

        private void write(SimulatedNode node) {
            String key = "k" + random.nextInt(keys);
            int kind = random.nextInt(10);
            Entry entry = kind == 0
                    ? node.remove(TOPIC, key)
                    : kind < 7 ? node.putOwned(TOPIC, key, "v" + writes++) : node.put(TOPIC, key, "v" + writes++);
            seek(node, entry);
        }

        private void writePlain(SimulatedNode node) {
            seek(node, node.put(TOPIC, "last of " + node.id().name(), "v" + writes++));
        }

        private void seek(SimulatedNode node, Entry entry) {
            List<NodeId> others = new ArrayList<>();
            node.core().memberStates().values().stream()
                    .filter(MemberState::isPresent)
                    .map(MemberState::member)
                    .filter(member -> !member.equals(node.id()))
                    .forEach(others::add);
            missing.put(node.id(), new HashSet<>(others));
            node.seek(TOPIC, entry.version(), others);
        }

        @Override
        public void wrote(NodeView node, String name, Entry entry) {
            all.put(entry.version(), entry);
            newest.merge(entry.key().toUtf8(), entry, (last, next) -> next.supersedes(last) ? next : last);
        }

        /**
         * Checks that the member holds each write covered by the receipt that is the newest of its key. Other writes
         * are not checked: the superseding write may have been lost with its writer, so that the member only learned
         * that they are superseded.
         */
        @Override
        public void received(NodeView node, NodeId holder, Version version, Receipt receipt) {
            if (receipt != Receipt.HELD) {
                return;
            }
            SimulatedNode member = Objects.requireNonNull(nodesById.get(holder));
            for (Entry write : newest.values()) {
                if (write.origin().equals(version.origin()) && write.timestamp() <= version.timestamp()) {
                    Entry held = member.replica(TOPIC).get(write.key());
                    boolean isHeld = held != null && held.version().compareTo(write.version()) >= 0;
                    check(
                            isHeld || (held == null && (write.isTombstone() || write.isOwned())),
                            node,
                            "who is said to hold a write holds it",
                            holder + " holds " + version + ": " + write + ", " + held);
                }
            }
            Entry last = newest.values().stream()
                    .filter(entry -> entry.origin().equals(node.id()))
                    .reduce(null, (one, next) -> next.supersedes(one) ? next : one);
            if (last == null || version.timestamp() >= last.timestamp()) {
                missing.getOrDefault(node.id(), new HashSet<>()).remove(holder);
            }
        }

        /** Checks that a value becomes hidden only if its owner is gone. */
        @Override
        public void changed(NodeView node, Effect.Changed changed) {
            for (Update update : changed.updates()) {
                Entry now = update.entry();
                Entry before = update.previous();
                if (now != null && before != null && before.isShown() && !now.isShown() && now.isSameWriteAs(before)) {
                    check(!isPresent(node, now.origin()), node, "only what has lost its owner is hidden", now);
                }
            }
        }

        private static boolean isPresent(NodeView node, NodeId owner) {
            MemberState known = node.core().memberStates().get(owner.name());
            return known != null && known.member().equals(owner.life()) && known.isPresent();
        }

        /**
         * Checks that the node shows the newest surviving write of each key, unless it is a delete or its owner is
         * gone.
         */
        private void checkVisibleEntries(SimulatedNode node) {
            for (String key : newest.keySet()) {
                Optional<Entry> last = simulation.living().stream()
                        .flatMap(living ->
                                Stream.ofNullable(living.replica(TOPIC).get(Bytes.utf8(key))))
                        .max(Comparator.comparing(Entry::version));
                Entry held = node.replica(TOPIC).get(Bytes.utf8(key));
                if (last.isPresent()) {
                    Entry entry = Objects.requireNonNull(all.get(last.get().version()));
                    boolean isOrphan = entry.isOwned()
                            && !simulation
                                    .living()
                                    .contains(nodesById.get(entry.origin().life()));
                    boolean isCurrent = !entry.isTombstone() && !isOrphan;
                    check(
                            (held != null && held.isShown()) == isCurrent,
                            node,
                            "what counts is shown",
                            entry + ", " + held);
                    check(
                            held == null || held.isSameWriteAs(entry),
                            node,
                            "the last write counts",
                            entry + ", " + held);
                }
            }
        }

        private static void check(boolean holds, NodeView node, String what, Object about) {
            if (!holds) {
                throw new AssertionError(what + ": violated at " + node.id() + " by " + about);
            }
        }
    }
}
