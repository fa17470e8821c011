package io.fluxgossip.storm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One randomized run in which some members may only read. The writers write values, counters and events, before and
 * after each of a few changes of the cluster. The run checks when all members have them, and what was refused. Every
 * 20th seed has more than 32 members, and every fourth pushes values along a tree in a small cluster.
 */
public final class RightsStorm implements LongConsumer {

    private static final List<Mode> MODES = List.of(Mode.sync(), Mode.async(ofSeconds(1)));

    private static final Duration GRAFT_AFTER = ofMillis(500);

    private enum Rules {
        EQUAL,
        /** Each node's rule lists only the other writers. */
        ONLY_OTHERS,
        /** The readers have no rule. */
        ON_WRITERS,
        /** Half of the nodes have no rule yet. */
        ROLLING_OUT;

        boolean agree() {
            return this == EQUAL || this == ONLY_OTHERS;
        }
    }

    private enum Step {
        SWITCH_MODE,
        READER_JOINS,
        READER_LEAVES,
        WRITER_IS_REPLACED,
        WRITER_CRASHES,
        PARTITION,
        LOSS
    }

    @Override
    public void accept(long seed) {
        new Run(seed).run();
    }

    private static final class Run {
        private final SplittableRandom random;
        private final Rules rules;
        private final int size;
        private final int zones;
        private final boolean usesTree;
        private final TopicSpec<String, String> values;
        private final MergingSpec<CounterTopic<String>> counters;
        private final EventSpec<String> events;
        private final SimulatedCluster cluster;

        /** The refusals of each node that has been started. */
        private final List<Meter> refusals = new ArrayList<>();

        private final Map<GossipNode, List<String>> received = new HashMap<>();
        private final List<Step> steps = new ArrayList<>();
        private Mode mode;
        private int writes;

        Run(long seed) {
            random = new SplittableRandom(seed);
            rules = random.nextBoolean() ? Rules.EQUAL : oneOf(List.of(Rules.values()));
            size = seed % 20 == 0 ? random.nextInt(34, 48) : random.nextInt(3, 10);
            zones = random.nextInt(5) == 0 ? 3 : 0;
            mode = oneOf(MODES);
            usesTree = seed % 4 == 1;
            values = TopicSpec.of("values", Codec.utf8(), Codec.utf8())
                    .mode(mode)
                    .dissemination(usesTree ? Dissemination.tree() : Dissemination.auto());
            counters = TopicSpec.counter("counters", Codec.utf8()).mode(mode);
            events = TopicSpec.events("events", Codec.utf8()).mode(mode).keep(ofMinutes(2));
            cluster = SimulatedCluster.of(1, seed);
        }

        private <T> T oneOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private List<GossipNode> named(String role) {
            return cluster.nodes().stream()
                    .filter(node -> node.id().name().endsWith(role))
                    .toList();
        }

        void run() {
            try (cluster) {
                int writers = oneOf(List.of(1, 2, 2, size / 2, size - 1));
                IntStream.range(0, size).forEach(number -> start(number < writers ? "writer" : "reader"));
                cluster.advance(ofSeconds(2));
                cluster.node("n1").leave().subscribe();
                cluster.advance(ofSeconds(oneOf(List.of(5, 40))));
                expectPromptWrites();
                for (int left = random.nextInt(4); left > 0; left--) {
                    perform(oneOf(List.of(Step.values())));
                    expectPromptWrites();
                }
                expectConfirmations();
                if (rules.agree()) {
                    assertThat(refusalCount()).as("%s: refusals", this).isZero();
                    expectRefusalOfAReader();
                }
            }
        }

        private GossipNode start(String role) {
            String name = random.nextInt(1_000) + "-" + refusals.size() + role;
            Rights equal = Rights.readOnly(other -> other.endsWith("reader"));
            Rights rights = switch (rules) {
                case EQUAL -> equal;
                case ONLY_OTHERS -> Rights.readOnly(other -> other.endsWith("reader") || other.equals(name));
                case ON_WRITERS -> role.equals("writer") ? equal : Rights.ALL;
                case ROLLING_OUT -> random.nextBoolean() ? equal : Rights.ALL;
            };
            MeterRegistry meters = new SimpleMeterRegistry();
            Seeds seed = Seeds.fixed(cluster.nodes().get(0).address());
            GossipNode node = cluster.add(
                    name,
                    spec -> (zones == 0 ? spec : spec.zone("z" + random.nextInt(zones)))
                            .seeds(seed)
                            .rights(rights)
                            .meters(meters));
            refusals.add(meters.get(GossipMeter.REFUSED.meterName()).meter());
            node.topic(values);
            node.topic(counters);
            node.topic(events).payloads().subscribe(receivedBy(node)::add);
            return node;
        }

        private void join(String role) {
            GossipNode node = start(role);
            expectEnd(Flux.just(node.topic(values), node.topic(counters), node.topic(events))
                    .flatMap(topic -> topic.ready().then(Mono.fromSupplier(topic::mode)))
                    .doOnNext(atReady ->
                            assertThat(atReady).as("mode of a ready topic").isEqualTo(mode))
                    .then());
        }

        private List<String> receivedBy(GossipNode node) {
            return received.computeIfAbsent(node, absent -> new ArrayList<>());
        }

        private double refusalCount() {
            return refusals.stream()
                    .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                    .sum();
        }

        private void perform(Step step) {
            steps.add(step);
            GossipNode writer = oneOf(named("writer"));
            switch (step) {
                case SWITCH_MODE -> {
                    mode = MODES.get(mode.pushes() ? 1 : 0);
                    Stream.of(writer.topic(values), writer.topic(counters), writer.topic(events))
                            .forEach(
                                    topic -> topic.switchTo(mode, Scope.CLUSTER).block());
                }
                case READER_JOINS -> join("reader");
                case READER_LEAVES -> {
                    join("reader");
                    write(writer);
                    expectEnd(oneOf(named("reader")).leave());
                }
                case WRITER_IS_REPLACED -> {
                    join("writer");
                    write(writer);
                    expectEnd(writer.leave(ofSeconds(10)));
                }
                case WRITER_CRASHES -> {
                    // "A write survives its writer only if it has reached another member that may write".
                    join("writer");
                    cluster.crash(writer.id().name());
                }
                case PARTITION, LOSS -> {
                    if (step == Step.LOSS) {
                        cluster.loss(0.2);
                    } else {
                        cluster.partition(oneOf(cluster.nodes()).id().name());
                    }
                    write(writer);
                    cluster.advance(ofSeconds(random.nextInt(1, 20)));
                    cluster.loss(0).heal();
                }
            }
            cluster.advance(ofSeconds(30));
            assertThat(cluster.nodes()).as("%s", this).allMatch(this::holdsAll);
        }

        private void write(GossipNode writer) {
            String key = "k" + ++writes;
            Mono.when(
                            writer.topic(values).put(key, "v"),
                            writer.topic(counters).add("sum", 1),
                            writer.topic(events).publish(key))
                    .block();
        }

        private boolean holdsAll(GossipNode node) {
            return node.topic(values).size() == writes
                    && Objects.equals(node.topic(counters).get("sum"), (long) writes);
        }

        /** One write may have to repair a tree after losses, and a small one after any step, as without rights. */
        private void expectPromptWrites() {
            boolean mayGraft = usesTree ? !steps.isEmpty() : size > 32 && steps.contains(Step.LOSS);
            for (int left = 4; left > 0; left--) {
                write(oneOf(named("writer")));
                Duration delay = cluster.runUntil(() -> cluster.nodes().stream()
                        .allMatch(node -> holdsAll(node) && receivedBy(node).contains("k" + writes)));
                Duration allowed = allowedDelay();
                if (mayGraft && delay.compareTo(allowed) > 0) {
                    allowed = allowed.plus(GRAFT_AFTER);
                    mayGraft = false;
                }
                assertThat(delay).as("%s: delay of write %d", this, writes).isLessThanOrEqualTo(allowed);
                cluster.advance(ofMillis(oneOf(List.of(10, 200, 3_000))));
            }
            received.values()
                    .forEach(payloads -> assertThat(payloads).as("%s", this).doesNotHaveDuplicates());
        }

        /** While rules differ, a write may need several exchanges. */
        private Duration allowedDelay() {
            if (mode.pushes() && (rules.agree() || (size < 32 && zones == 0 && !usesTree))) {
                return ofMillis(100);
            }
            return ofSeconds(rules.agree() ? 10 : 30);
        }

        private void expectConfirmations() {
            Topic<String, String> written = oneOf(named("writer")).topic(values);
            expectEnd(written.put("confirmed", "v", Put.heldBy(Ack.holders(), ofSeconds(40))));
            assertThat(cluster.topics(values)).as("%s", this).allMatch(copy -> copy.containsKey("confirmed"));

            written.put("converged", "v").block();
            expectEnd(oneOf(cluster.topics(values)).converged(Ack.holders()).next());
            assertThat(cluster.topics(values)).as("%s", this).allMatch(copy -> copy.containsKey("converged"));
        }

        private void expectRefusalOfAReader() {
            oneOf(named("reader")).topic(values).put("forbidden", "v").block();
            cluster.advance(ofSeconds(5));
            assertThat(refusalCount()).as("%s", this).isPositive();
            assertThat(cluster.topics(values))
                    .filteredOn(copy -> copy.containsKey("forbidden"))
                    .hasSize(1);
        }

        private void expectEnd(Mono<?> call) {
            CompletableFuture<?> result = call.toFuture();
            assertThat(cluster.runUntil(result::isDone))
                    .as("%s: time of a call", this)
                    .isLessThan(ofSeconds(40));
            assertThat(result).as("%s", this).isCompleted();
        }

        @Override
        public String toString() {
            return named("writer").size() + " + " + named("reader").size() + " with " + rules + " in " + mode + " and "
                    + zones + " zones" + (usesTree ? " on a tree" : "") + " after " + steps;
        }
    }
}
