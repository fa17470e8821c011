package io.fluxgossip.simulator;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.model.internal.NodeConfig.Selection;
import io.fluxgossip.model.internal.NodeConfig.Timing;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** One run of an {@link Experiment}. */
final class Trial implements Observer {

    private static final Duration MAX_TIME = Duration.ofHours(1);
    private static final Duration INITIAL_SYNCS = Duration.ofSeconds(2);

    /** Intervals of silence that end a run with exponential timers. One timer in 500 million takes longer. */
    private static final int MAX_EXPONENTIAL_PAUSE = 20;

    private final Experiment experiment;
    private final ExchangeRules exchanges;
    private final List<String> names;
    private final int number;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final UpdateTraffic tally;

    /** The newest entry of each key. A node is up to date for a key when it holds this entry. */
    private final Map<Bytes, Entry> newest = new HashMap<>();

    /** The hop count of the newest entry at each node, by key. */
    private final Map<Bytes, Map<NodeId, Integer>> hops = new HashMap<>();

    /** When each key was written. */
    private final Map<Bytes, Long> writtenMicros = new HashMap<>();

    private long[] times = {};
    private int written;
    private int received;
    private int informed;
    private int maxHops;
    private long totalHops;

    /** For each node, its duplicate count so far and the time in microseconds at which it last received a new entry. */
    private final Map<NodeId, long[]> receptions = new HashMap<>();

    private long duplicatesOfOneRound;

    /** The sender of the message that is being processed. */
    private @Nullable NodeId sender;

    /** @param names the names of all nodes */
    Trial(
            Experiment experiment,
            ExchangeRules exchanges,
            List<String> names,
            long seed,
            int number,
            ToIntFunction<Message> size) {
        this.experiment = experiment;
        this.names = names;
        this.number = number;
        this.tally = new UpdateTraffic(size);
        Experiment.World world = experiment.world();
        this.simulation = new Simulation(seed).tune(this::tuned).observe(this);
        this.random = simulation.randomForScenario();
        this.exchanges = exchanges;
        simulation
                .network()
                .latency(world.latencyFrom(), world.latencyTo())
                .loss(exchanges.isPlain() ? world.loss() : 0);
    }

    private NodeConfig tuned(NodeConfig config) {
        NodeConfig tuned = config.withTiming(experiment.world().timers())
                .withJitter(0)
                .withSelection(Selection.UNIFORM)
                .withPulls(experiment.hasRepair());
        return tuned.withAnnounceAfter(experiment.hasRepair() ? experiment.announceAfter() : Duration.ZERO);
    }

    TrialFigures run() {
        List<SimulatedNode> nodes = simulation.startAll(names, experiment.topicAsRun());
        List<SimulatedNode> live = new ArrayList<>(nodes);
        SimulatedNode source = nodes.get(
                experiment.load().source() == Experiment.Source.EACH
                        ? number % nodes.size()
                        : random.nextInt(nodes.size()));
        fail(live, source);
        settle();
        warmUp(source);
        align();
        applyRules();
        long appliedBefore = total(live, Counter.ENTRIES_APPLIED);
        long duplicatesBefore = total(live, Counter.ENTRIES_DUPLICATE);
        if (experiment.readsStateAtStartOfRound()) {
            live.forEach(node -> receptions.put(node.id(), new long[] {duplicatesOf(node), -1}));
        }
        write(live, source);
        simulation.runUntil(this::isFinished, MAX_TIME);
        Arrays.sort(times, 0, received);
        long duplicates = total(live, Counter.ENTRIES_DUPLICATE) - duplicatesBefore - duplicatesOfOneRound;
        return new TrialFigures(
                Arrays.copyOf(times, received),
                informed,
                live.size() * experiment.load().distinct(),
                maxHops,
                received == 0 ? 0 : totalHops / (double) received,
                tally.messages(),
                tally.bytes(),
                tally.payloads(),
                total(live, Counter.ENTRIES_APPLIED) - appliedBefore + duplicates,
                duplicates,
                simulation.events());
    }

    /** Makes random nodes other than the source fail before the first write. */
    private void fail(List<SimulatedNode> live, SimulatedNode source) {
        while (live.size() > experiment.world().live()) {
            int index = random.nextInt(live.size());
            SimulatedNode one = live.get(index);
            if (one != source) {
                simulation.fail(one.id().name());
                live.set(index, live.getLast());
                live.removeLast();
            }
        }
    }

    /** Waits for connections to open, and for the initial syncs, which would spread the update between two rounds. */
    private void settle() {
        Duration rounds = experiment.interval().multipliedBy(2);
        simulation.advance(
                experiment.topic().mode().pushes()
                        ? rounds.plus(INITIAL_SYNCS)
                        : Collections.max(List.of(rounds, INITIAL_SYNCS)));
    }

    private void warmUp(SimulatedNode source) {
        for (int i = 0; i < experiment.load().warmUp(); i++) {
            tally.begin(simulation.micros());
            source.put(experiment.topic().name(), "warm-up" + i, "value");
            simulation.runUntil(() -> isSilent(silenceMicros(false)), MAX_TIME);
        }
        newest.clear();
    }

    /** Applies the rules of the experiment only after the initial syncs, which models do not include. */
    private void applyRules() {
        if (!experiment.hasRepair()) {
            simulation.endExchanges();
        }
        if (!exchanges.isPlain()) {
            simulation.exchanges(exchanges);
            simulation.network().loss(experiment.world().loss());
        }
    }

    /** Advances to the next multiple of the interval, so that time 0 is a tick of the aligned timers. */
    private void align() {
        long interval = experiment.interval().toMillis();
        long beyond = Math.floorMod(simulation.millis(), interval);
        simulation.advance(Duration.ofMillis(beyond == 0 ? 0 : interval - beyond));
    }

    private void write(List<SimulatedNode> live, SimulatedNode source) {
        tally.begin(simulation.micros());
        int updates = experiment.load().updates();
        boolean atOnce = experiment.load().every().isZero();
        List<Entry> first = new ArrayList<>();
        first.add(write(source));
        while (atOnce && written < updates) {
            first.add(write(anyOf(live)));
        }
        inform(live, source, first);
        live.forEach(node -> newest.values().forEach(entry -> begin(node, entry)));
        int later = updates - written;
        times = new long[live.size() * experiment.load().distinct() - informed - later];
        informed += later;
        if (later > 0) {
            writeNext(live);
        }
    }

    private void writeNext(List<SimulatedNode> live) {
        long next = simulation.micros() + experiment.load().every().toNanos() / 1_000;
        simulation.schedule(next, () -> {
            SimulatedNode writer = anyOf(live);
            Entry entry = write(writer);
            hops.computeIfAbsent(entry.key(), first -> new HashMap<>()).put(writer.id(), 0);
            if (written < experiment.load().updates()) {
                writeNext(live);
            }
        });
    }

    private SimulatedNode anyOf(List<SimulatedNode> live) {
        return live.get(random.nextInt(live.size()));
    }

    private Entry write(SimulatedNode writer) {
        Entry entry = writer.put(
                experiment.topic().name(), "key" + written % experiment.load().keys(), "value" + written);
        writtenMicros.put(entry.key(), simulation.micros());
        written++;
        return entry;
    }

    private void begin(SimulatedNode node, Entry entry) {
        Entry held = node.replica(experiment.topic().name()).get(entry.key());
        if (entry.equals(held)) {
            informed++;
            hops.computeIfAbsent(entry.key(), first -> new HashMap<>()).put(node.id(), 0);
        }
    }

    /** Delivers the first entries to the other initially informed nodes, as if they had just been pushed. */
    private void inform(List<SimulatedNode> live, SimulatedNode source, List<Entry> entries) {
        List<SimulatedNode> others = new ArrayList<>(live);
        others.remove(source);
        for (int left = experiment.load().informed() - 1; left > 0; left--) {
            SimulatedNode one = others.remove(random.nextInt(others.size()));
            for (Entry entry : entries) {
                NodeId origin = entry.origin();
                Segment run = new Segment(origin, 0, entry.timestamp(), List.of(entry));
                one.deliver(new Message.Push(experiment.topic().name(), Delta.of(run)), source);
            }
        }
    }

    private static long total(List<SimulatedNode> nodes, Counter counter) {
        return nodes.stream()
                .mapToLong(node -> node.core().counters().get(counter))
                .sum();
    }

    /** Returns whether all updates are written, are delivered or cannot be repaired, and cause no more traffic. */
    private boolean isFinished() {
        boolean complete = received == times.length;
        boolean all = written == experiment.load().updates();
        boolean ended = complete || !experiment.hasRepair();
        return all && ended && isSilent(silenceMicros(complete));
    }

    private boolean isSilent(long forMicros) {
        return simulation.micros() - tally.lastMicros() > forMicros;
    }

    /** Returns the time in microseconds without traffic that ends a run, or -1 if a complete run never falls silent. */
    private long silenceMicros(boolean complete) {
        long latency = experiment.world().latencyTo().toNanos() / 1_000;
        boolean endless = complete && experiment.isEndless();
        boolean mayPause = experiment.world().timers() == Timing.EXPONENTIAL && !complete;
        int intervals = mayPause ? MAX_EXPONENTIAL_PAUSE : 3;
        return endless ? -1 : 4 * latency + intervals * experiment.interval().toNanos() / 1_000;
    }

    // Observer callbacks

    @Override
    public void wrote(NodeView node, String topic, Entry entry) {
        newest.merge(entry.key(), entry, (one, other) -> other.supersedes(one) ? other : one);
    }

    @Override
    public void sent(NodeView from, NodeId to, Message message) {
        tally.count(message, simulation.micros());
    }

    @Override
    public void arrived(NodeView at, NodeId from, Message.Notice notice) {
        sender = from;
    }

    @Override
    public void answered(NodeView at, NodeId from, Message.Answer answer) {
        sender = from;
    }

    @Override
    public void streamed(NodeView at, NodeId from, Message.Piece piece) {
        sender = from;
    }

    /** Records receptions, except for initially held entries and a node's own writes. */
    @Override
    public void changed(NodeView node, Effect.Changed changed) {
        for (Update update : changed.updates()) {
            Entry entry = update.entry();
            if (times.length > 0
                    && entry != null
                    && !entry.origin().equals(node.id())
                    && entry.equals(newest.get(entry.key()))) {
                received(node, entry);
            }
        }
    }

    /** Ends the run if its thread is interrupted. Every input of a node passes here, also during the start. */
    @Override
    public void stepped(NodeView node) {
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException("the run was interrupted");
        }
        discountDuplicates(node);
    }

    /** Discounts duplicates that arrive in the same round as the first copy, when the node still lacked the entry. */
    private void discountDuplicates(NodeView node) {
        long[] seen = receptions.get(node.id());
        if (seen != null) {
            long duplicates = duplicatesOf(node);
            duplicatesOfOneRound += seen[1] == simulation.micros() ? duplicates - seen[0] : 0;
            seen[0] = duplicates;
        }
    }

    private static long duplicatesOf(NodeView node) {
        return node.core().counters().get(Counter.ENTRIES_DUPLICATE);
    }

    private void received(NodeView node, Entry entry) {
        Map<NodeId, Integer> known = hops.getOrDefault(entry.key(), new HashMap<>());
        int hopCount = 1 + (sender == null ? 0 : known.getOrDefault(sender, 0));
        known.put(node.id(), hopCount);
        maxHops = Math.max(maxHops, hopCount);
        totalHops += hopCount;
        long[] seen = receptions.get(node.id());
        if (seen != null) {
            seen[1] = simulation.micros();
        }
        times[received++] = simulation.micros() - writtenMicros.getOrDefault(entry.key(), 0L);
    }
}
