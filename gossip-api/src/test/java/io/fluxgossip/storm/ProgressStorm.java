package io.fluxgossip.storm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One randomized run that checks how long a call waits. Faults leave the members with different states; then the faults
 * end, all members write, and one of them makes a call. It is the only call of the run, so that no other does its work.
 *
 * <p>Some runs also have {@link Circumstance}s. Each extends the time limits by the delay that the manual allows.
 */
public final class ProgressStorm implements LongConsumer {

    private static final Duration LEAVE = ofSeconds(5);

    /** Time in which a crashed member is declared failed. Calls other than a leave wait for it that long. */
    private static final Duration DETECTION = ofSeconds(20);

    /**
     * Further time for a call after lost messages. While large pushes keep arriving, a lost answer is taken to wait
     * behind them, for up to 128 messages.
     */
    private static final Duration TIMEOUTS = ofSeconds(40);

    /** Further time after a silent crash, until the member is suspected. */
    private static final Duration SUSPICION = ofSeconds(10);

    /** Number of round trips that any call may take: to connect twice, to compare, and to transfer. */
    private static final int ROUND_TRIPS = 24;

    /** "A handover compares 4,096 keys in each round trip", and a stream of entries is no slower. */
    private static final int KEYS_PER_ROUND_TRIP = 4_096;

    /** Number of intervals after which a confirmation in async mode has sent what the exchanges have not. */
    private static final int INTERVALS = 11;

    private static final List<Mode> MODES = Stream.concat(
                    SlowModes.ALL.stream(), Stream.of(Mode.sync(), Mode.sync(ofMillis(200)), Mode.async(ofSeconds(1))))
            .toList();

    /** The calls, each with its own check. */
    enum Call {
        LEAVE,
        LEAVE_TOPIC,
        TWO_LEAVE,
        READY,
        AWAIT,
        HELD_BY,
        CONVERGED,
        STALE_AFTER
    }

    private enum Fault {
        PARTITION,
        PAUSE,
        RESTART,
        CRASH_DURING_TRANSFER,
        SILENT_CUT,
        LOSS
    }

    /** What a run has besides its faults. These are drawn apart, so that a seed without any keeps its run. */
    enum Circumstance {
        REGIONS(40),
        /** A further member has lost power just before the call. */
        SILENT_CRASH(15),
        /** The members also write to {@link TwoIntervals}. */
        TWO_INTERVALS(15),
        /** Pushes wait for a long window, and deletes are soon forgotten. */
        LONG_WINDOW(8),
        PATIENT_DETECTION(8),
        LARGE_TOPIC(2);

        final int percent;

        Circumstance(int percent) {
            this.percent = percent;
        }
    }

    @Override
    public void accept(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Call call = Call.values()[Math.floorMod(seed, Call.values().length)];
        int fewest = call == Call.TWO_LEAVE ? 3 : 2;
        int members = random.nextInt(12) == 0 ? 10 : random.nextInt(fewest, 5);
        SplittableRandom apart = new SplittableRandom(seed).split();
        Set<Circumstance> circumstances = EnumSet.allOf(Circumstance.class);
        circumstances.removeIf(circumstance -> apart.nextInt(100) >= circumstance.percent);
        Detection detection =
                circumstances.contains(Circumstance.PATIENT_DETECTION) ? Detection.patient() : Detection.probing();
        try (SimulatedCluster cluster = SimulatedCluster.of(members, seed, node -> node.detection(detection))) {
            new Run(cluster, random, call, circumstances, apart).run();
        }
    }

    private static final class Run {
        private final SimulatedCluster cluster;
        private final SplittableRandom random;
        private final Call call;
        private final Set<Circumstance> circumstances;
        private final SplittableRandom apart;
        private final Mode mode;
        private final TopicSpec<String, byte[]> spec;
        private final SteadyWrites writes;
        private final int sharedKeys;
        private final int localMillis;
        private final Regions regions;
        private final List<Fault> faults = new ArrayList<>();

        Run(
                SimulatedCluster cluster,
                SplittableRandom random,
                Call call,
                Set<Circumstance> circumstances,
                SplittableRandom apart) {
            this.cluster = cluster;
            this.random = random;
            this.call = call;
            this.circumstances = circumstances;
            this.apart = apart;
            boolean hasLongWindow = has(Circumstance.LONG_WINDOW);
            mode = oneOf(hasLongWindow ? SlowModes.LONG_WINDOWS : MODES);
            spec = (hasLongWindow ? SteadyWrites.SPEC.tombstoneTtl(ofSeconds(10)) : SteadyWrites.SPEC).mode(mode);
            writes = new SteadyWrites(cluster, spec);
            sharedKeys = oneOf(has(Circumstance.LARGE_TOPIC) ? List.of(20_000, 50_000) : List.of(20, 500, 2_000));
            localMillis = oneOf(List.of(2, 5, 20));
            regions = has(Circumstance.REGIONS) ? Regions.draw(apart, localMillis) : Regions.none();
        }

        private boolean has(Circumstance circumstance) {
            return circumstances.contains(circumstance);
        }

        private <T> T oneOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private List<GossipNode> allBut(List<GossipNode> excluded) {
            return cluster.nodes().stream()
                    .filter(node -> !excluded.contains(node))
                    .toList();
        }

        void run() {
            IntStream.rangeClosed(1, cluster.nodes().size())
                    .forEach(member -> regions.place(cluster, "n" + member, regions.regionOf(member)));
            cluster.latency(ofMillis(1), ofMillis(localMillis)).topics(spec);
            overwriteSharedKeys(oneOf(cluster.nodes()));
            cluster.advance(ofMillis(random.nextInt(2_000, 15_000)));
            if (has(Circumstance.TWO_INTERVALS)) {
                expectProgressOfTwoIntervals();
            }
            if (has(Circumstance.LONG_WINDOW)) {
                expectThatADeleteArrives();
            }
            for (int left = random.nextInt(4); left > 0; left--) {
                inject(oneOf(List.of(Fault.values())));
            }
            await("the members find each other", this::areAllAlive, slowedByDetection(ofMinutes(1)));
            if (has(Circumstance.SILENT_CRASH)) {
                add("lost", apart.nextInt(regions.last() + 1), UnaryOperator.identity())
                        .topic(spec);
                await("the members meet a new one", this::areAllAlive, ofMinutes(1));
                cluster.hooks().losePower("lost");
            }

            // A call that may wait for minutes gets fewer writes, which keeps the run short.
            Duration period = ofMillis(call.compareTo(Call.HELD_BY) < 0 ? 5 : 100);
            for (GossipNode node : cluster.nodes()) {
                cluster.bandwidth(node.id().name(), 125_000_000);
                if (random.nextBoolean()) {
                    writes.writeBacklog(node);
                }
                writes.start(node, period);
            }
            cluster.advance(ofMillis(random.nextInt(1, 1_500)));
            makeCall(oneOf(cluster.nodes()));
            writes.stop();
            Coverage.count(call);
            circumstances.forEach(Coverage::count);
        }

        private GossipNode add(String name, int region, UnaryOperator<NodeSpec> settings) {
            regions.place(cluster, name, region);
            return cluster.add(name, settings);
        }

        /** The fast topic stays busy for the rest of the run. */
        private void expectProgressOfTwoIntervals() {
            for (Topic<String, Long> busy : cluster.topics(TwoIntervals.FAST)) {
                Flux.interval(ofMillis(100), cluster.scheduler())
                        .concatMap(tick -> busy.put("busy", tick))
                        .subscribe(null, closed -> {});
            }
            for (int write = 0; write < 3; write++) {
                for (TopicSpec<String, Long> one : TwoIntervals.BOTH) {
                    List<Topic<String, Long>> copies = cluster.topics(one);
                    cluster.advance(regions.roundTrips(4).plusMillis(apart.nextInt(2_000)));
                    String key = "k" + write;
                    copies.get(apart.nextInt(copies.size())).put(key, 0L).subscribe();
                    await(
                            "a write to the " + one.name() + " topic arrives",
                            () -> copies.stream().allMatch(copy -> copy.containsKey(key)),
                            TwoIntervals.bound(copies.get(0).mode(), copies.size(), regions));
                }
            }
        }

        private void expectThatADeleteArrives() {
            List<Topic<String, byte[]>> copies = cluster.topics(spec);
            Duration bound = mode.window().plus(ofTransfers()).plusSeconds(1);
            await("a write arrives", () -> copies.stream().allMatch(copy -> copy.containsKey("k0")), bound);
            copies.get(apart.nextInt(copies.size())).remove("k0").subscribe();
            await("a delete arrives", () -> copies.stream().noneMatch(copy -> copy.containsKey("k0")), bound);
        }

        private void overwriteSharedKeys(GossipNode writer) {
            writer.topic(spec)
                    .putAll(Flux.range(0, sharedKeys).map(key -> Map.entry("k" + key, new byte[200])))
                    .subscribe();
        }

        private void inject(Fault fault) {
            faults.add(fault);
            GossipNode writer = oneOf(cluster.nodes());
            String victim = oneOf(allBut(List.of(writer))).id().name();
            switch (fault) {
                case PARTITION -> cluster.partition(victim);
                case PAUSE -> cluster.pause(victim, ofSeconds(1));
                case RESTART -> {
                    cluster.crash(victim);
                    openTopics(cluster.restart(victim));
                }
                case SILENT_CUT -> cluster.cutSilently(writer.id().name(), victim);
                case LOSS -> cluster.loss(0.2);
                case CRASH_DURING_TRANSFER -> {
                    crashDuringTransfer(writer);
                    return;
                }
            }
            overwriteSharedKeys(writer);
            cluster.advance(ofMillis(random.nextInt(1_000, 4_000)));
            cluster.loss(0).heal();
        }

        /** The new member may then cover writes that it does not hold, since their successors are lost. */
        private void crashDuringTransfer(GossipNode writer) {
            cluster.bandwidth(writer.id().name(), 5_000_000);
            overwriteSharedKeys(writer);
            GossipNode added = add("new" + faults.size(), 0, UnaryOperator.identity());
            Topic<String, byte[]> fetching = openTopics(added);
            cluster.runUntil(() -> fetching.size() > 0);
            cluster.crash(writer.id().name());
        }

        /** A leave rightly waits for a restarted holder that has not opened all its topics again. */
        private Topic<String, byte[]> openTopics(GossipNode node) {
            Topic<String, byte[]> topic = node.topic(spec);
            if (has(Circumstance.TWO_INTERVALS)) {
                TwoIntervals.BOTH.forEach(node::topic);
            }
            return topic;
        }

        private boolean areAllAlive() {
            return cluster.nodes().stream()
                    .allMatch(node -> node.currentMembers().stream()
                            .filter(member -> member.state() == MemberStatus.ALIVE)
                            .map(Member::id)
                            .toList()
                            .containsAll(allBut(List.of(node)).stream()
                                    .map(GossipNode::id)
                                    .toList()));
        }

        private void makeCall(GossipNode caller) {
            Topic<String, byte[]> topic = caller.topic(spec);
            GossipNode other = oneOf(allBut(List.of(caller)));
            Map<String, Version> ofAll = newestOn(cluster.nodes());
            Duration ofMode = ofDetection()
                    .plus(mode.pushes() ? ofLongWindow() : mode.interval().multipliedBy(INTERVALS));
            switch (call) {
                case LEAVE -> leave(List.of(caller), node -> hasLostMessages() ? node.leave(TIMEOUTS) : node.leave());
                case LEAVE_TOPIC ->
                    leave(List.of(caller), node -> hasLostMessages() ? node.leave(TIMEOUTS) : topic.leave());
                case TWO_LEAVE -> leave(List.of(caller, other), node -> node.leave(TIMEOUTS));
                case READY ->
                    expectReady(
                            has(Circumstance.REGIONS) ? joinInNewRegion(other) : List.of(cluster.add("joining")),
                            ofAll);
                case AWAIT -> {
                    Version version = write(other);
                    expectEnd(topic.await(version), ofDetection());
                    expectHeld(Map.of("single", version), List.of(caller));
                }
                case HELD_BY -> {
                    Version version = write(caller);
                    expectEnd(topic.whenHeldBy(version, Ack.holders(), Duration.ofHours(1)), ofMode);
                    expectHeld(Map.of("single", version), cluster.nodes());
                }
                case CONVERGED -> {
                    expectEnd(topic.converged(Ack.holders()).next(), ofMode);
                    expectHeld(ofAll, cluster.nodes());
                }
                case STALE_AFTER -> {
                    expectEnd(
                            topic.staleAfter(ofSeconds(30), Ack.holders())
                                    .filter(isStale -> !isStale)
                                    .next(),
                            ofDetection().plusSeconds(10));
                    expectHeld(ofAll, List.of(caller));
                }
            }
        }

        /**
         * Starts two nodes together in a region of their own, with one member as their seed. In half of the runs a
         * third node is there already, which lacks the topic, and is their seed instead.
         */
        private List<GossipNode> joinInNewRegion(GossipNode member) {
            int region = regions.last() + 1;
            GossipNode seed = member;
            if (apart.nextBoolean()) {
                seed = add("first", region, UnaryOperator.identity());
                await("the members meet a new one", this::areAllAlive, ofMinutes(1));
            }
            Seeds seeds = Seeds.fixed(seed.address());
            return Stream.of("joining1", "joining2")
                    .map(name -> add(name, region, node -> node.seeds(seeds)))
                    .toList();
        }

        private void expectReady(List<GossipNode> joining, Map<String, Version> owed) {
            List<Long> lacking = new ArrayList<>();
            Flux<Void> all = Flux.fromIterable(joining)
                    .map(node -> node.topic(spec))
                    .flatMap(topic ->
                            topic.ready().doOnSuccess(ready -> lacking.add(SteadyWrites.countLacking(topic, owed))));
            expectEnd(all.then(), ofDetection());
            assertThat(lacking)
                    .as("%s: writes that are missing when ready", this)
                    .containsOnly(0L);
        }

        private Version write(GossipNode node) {
            return Objects.requireNonNull(
                    node.topic(spec).put("single", new byte[1]).block());
        }

        private void leave(List<GossipNode> leavers, Function<GossipNode, Mono<Void>> how) {
            Map<String, Version> owed = new HashMap<>(newestOn(leavers));
            boolean isReconnecting = isReconnecting();
            expectEnd(Mono.whenDelayError(leavers.stream().map(how).toList()), LEAVE.plus(ofSuspicion()));
            leavers.forEach(leaver -> owed.putAll(writes.completedOn(leaver)));
            List<GossipNode> staying = allBut(leavers);
            long complete = staying.stream()
                    .filter(node -> SteadyWrites.countLacking(node.topic(spec), owed) == 0)
                    .count();
            if (complete < staying.size()
                    && !Exemption.HOLDER_IS_NOT_CONNECTED.appliesIf(
                            complete > 0 && (hasLostMessages() || isReconnecting))) {
                expectHeld(owed, staying);
            }
        }

        /** A long handshake or a patient detection lets members count as alive before their connections are back. */
        private boolean isReconnecting() {
            return (has(Circumstance.REGIONS) || has(Circumstance.PATIENT_DETECTION))
                    && cluster.nodes().stream()
                            .anyMatch(node -> cluster.counts(node.id().name()).connections()
                                    < node.currentMembers().size());
        }

        private Map<String, Version> newestOn(List<GossipNode> nodes) {
            return nodes.stream()
                    .flatMap(node -> SteadyWrites.versionsIn(node.topic(spec)).entrySet().stream())
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, Map.Entry::getValue, BinaryOperator.maxBy(Version::compareTo)));
        }

        private boolean hasLostMessages() {
            return faults.contains(Fault.LOSS) || faults.contains(Fault.SILENT_CUT);
        }

        private void expectEnd(Mono<?> result, Duration bound) {
            CompletableFuture<?> end = result.toFuture();
            await(
                    "the call ends",
                    end::isDone,
                    bound.plus(ofTransfers()).plus(hasLostMessages() ? TIMEOUTS : Duration.ZERO));
            assertThat(end).as("%s", this).isCompleted();
        }

        private Duration ofDetection() {
            return slowedByDetection(DETECTION).plus(ofSuspicion());
        }

        private Duration ofSuspicion() {
            return has(Circumstance.SILENT_CRASH) ? slowedByDetection(SUSPICION) : Duration.ZERO;
        }

        private Duration slowedByDetection(Duration usual) {
            return usual.multipliedBy(has(Circumstance.PATIENT_DETECTION) ? 6 : 1);
        }

        /** A write may wait for a window on its way to a collector, and for another one from there. */
        private Duration ofLongWindow() {
            return has(Circumstance.LONG_WINDOW) ? mode.window().multipliedBy(2) : Duration.ZERO;
        }

        /** Keys may have to be transferred, compared, and compared again after the last writes. */
        private Duration ofTransfers() {
            long ofKeys = 3L * (sharedKeys / KEYS_PER_ROUND_TRIP);
            return regions.roundTrips(ROUND_TRIPS + ofKeys).plusMillis(ofKeys * 2 * localMillis);
        }

        private void await(String what, BooleanSupplier condition, Duration bound) {
            Duration start = cluster.time();
            while (!condition.getAsBoolean()) {
                cluster.advance(ofMillis(2));
                if (cluster.time().minus(start).compareTo(bound) >= 0) {
                    throw new AssertionError(this + ": not within " + bound + ": " + what);
                }
            }
        }

        private void expectHeld(Map<String, Version> owed, List<GossipNode> nodes) {
            nodes.forEach(node -> assertThat(SteadyWrites.countLacking(node.topic(spec), owed))
                    .as("%s: writes that %s lacks", this, node.id())
                    .isZero());
        }

        @Override
        public String toString() {
            return call + " among " + cluster.nodes().size() + " in " + mode + " with " + circumstances + " in "
                    + regions + " after " + faults;
        }
    }
}
