package io.fluxgossip.storm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One randomized run that checks how long a call waits. Faults leave the members with different states; then the faults
 * end, all members write, and one of them makes a call. It is the only call of the run, so that no other does its work.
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

    /** Number of intervals after which a confirmation in async mode has sent what the exchanges have not. */
    private static final int INTERVALS = 11;

    private static final List<Mode> MODES = Stream.concat(
                    SlowModes.ALL.stream(), Stream.of(Mode.sync(), Mode.sync(ofMillis(200)), Mode.async(ofSeconds(1))))
            .toList();

    private enum Call {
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

    @Override
    public void accept(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Call call = Call.values()[Math.floorMod(seed, Call.values().length)];
        int fewest = call == Call.TWO_LEAVE ? 3 : 2;
        int members = random.nextInt(12) == 0 ? 10 : random.nextInt(fewest, 5);
        try (SimulatedCluster cluster = SimulatedCluster.of(members, seed)) {
            new Run(cluster, random, call).run();
        }
    }

    private static final class Run {
        private final SimulatedCluster cluster;
        private final SplittableRandom random;
        private final Call call;
        private final Mode mode;
        private final TopicSpec<String, byte[]> spec;
        private final SteadyWrites writes;
        private final int sharedKeys;
        private final List<Fault> faults = new ArrayList<>();

        Run(SimulatedCluster cluster, SplittableRandom random, Call call) {
            this.cluster = cluster;
            this.random = random;
            this.call = call;
            mode = oneOf(MODES);
            spec = SteadyWrites.SPEC.mode(mode);
            writes = new SteadyWrites(cluster, spec);
            sharedKeys = oneOf(List.of(20, 500, 2_000));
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
            cluster.latency(ofMillis(1), ofMillis(oneOf(List.of(2, 5, 20)))).topics(spec);
            overwriteSharedKeys(oneOf(cluster.nodes()));
            cluster.advance(ofMillis(random.nextInt(2_000, 15_000)));
            for (int left = random.nextInt(4); left > 0; left--) {
                inject(oneOf(List.of(Fault.values())));
            }
            await("the members find each other", this::areAllAlive, ofMinutes(1));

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
                    cluster.restart(victim).topic(spec);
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
            Topic<String, byte[]> fetching = cluster.add("new" + faults.size()).topic(spec);
            cluster.runUntil(() -> fetching.size() > 0);
            cluster.crash(writer.id().name());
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
            Duration ofMode = DETECTION.plus(
                    mode.pushes() ? Duration.ZERO : mode.interval().multipliedBy(INTERVALS));
            switch (call) {
                case LEAVE -> leave(List.of(caller), node -> hasLostMessages() ? node.leave(TIMEOUTS) : node.leave());
                case LEAVE_TOPIC ->
                    leave(List.of(caller), node -> hasLostMessages() ? node.leave(TIMEOUTS) : topic.leave());
                case TWO_LEAVE -> leave(List.of(caller, other), node -> node.leave(TIMEOUTS));
                case READY -> {
                    GossipNode joining = cluster.add("joining");
                    expectEnd(joining.topic(spec).ready(), DETECTION);
                    expectHeld(ofAll, List.of(joining));
                }
                case AWAIT -> {
                    Version version = write(other);
                    expectEnd(topic.await(version), DETECTION);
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
                            ofSeconds(30));
                    expectHeld(ofAll, List.of(caller));
                }
            }
        }

        private Version write(GossipNode node) {
            return Objects.requireNonNull(
                    node.topic(spec).put("single", new byte[1]).block());
        }

        private void leave(List<GossipNode> leavers, Function<GossipNode, Mono<Void>> how) {
            Map<String, Version> owed = new HashMap<>(newestOn(leavers));
            expectEnd(Mono.whenDelayError(leavers.stream().map(how).toList()), LEAVE);
            leavers.forEach(leaver -> owed.putAll(writes.completedOn(leaver)));
            // The handover covers "every other member that is connected", and a lost dial takes 10 s to time out.
            if (hasLostMessages()) {
                assertThat(allBut(leavers))
                        .as("%s", this)
                        .anyMatch(node -> SteadyWrites.countLacking(node.topic(spec), owed) == 0);
            } else {
                expectHeld(owed, allBut(leavers));
            }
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
            await("the call ends", end::isDone, hasLostMessages() ? bound.plus(TIMEOUTS) : bound);
            assertThat(end).as("%s", this).isCompleted();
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
            return call + " among " + cluster.nodes().size() + " in " + mode + " after " + faults;
        }
    }
}
