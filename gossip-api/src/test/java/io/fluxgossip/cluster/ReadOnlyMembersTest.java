package io.fluxgossip.cluster;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Topology;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** Checks the paths of writes among readers, and what docs/security.md says about rights. */
@Tag("virtual-time")
class ReadOnlyMembersTest {

    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    private static final Rights RULE = Rights.readOnly(name -> name.startsWith("reader"));

    private final MeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(
            2,
            TestSeeds.one(),
            node -> node.seeds(Seeds.fixed(new Address("n1", 1))).rights(RULE).meters(meters));

    /** Adds members to the two writers, and returns the topic of each node, first those of the writers. */
    private List<Topic<String, String>> grow(int writers, int readers, TopicSpec<String, String> spec) {
        IntStream.range(2, writers).forEach(number -> cluster.add("writer" + number));
        IntStream.range(0, readers).forEach(number -> cluster.add("reader" + number));
        List<Topic<String, String>> copies = cluster.topics(spec);
        cluster.advance(ofSeconds(10));
        return copies;
    }

    private double refusals() {
        return sumOf(GossipMeter.REFUSED);
    }

    private double sumOf(GossipMeter counter) {
        return meters.get(counter.meterName()).meters().stream()
                .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                .sum();
    }

    private Duration delayOfWrite(List<Topic<String, String>> copies, int number) {
        copies.get(number % 2).put("k" + number, "on").block();
        return cluster.runUntil(() -> copies.stream().allMatch(copy -> copy.containsKey("k" + number)));
    }

    private boolean emits(Flux<?> stream) {
        CompletableFuture<?> first = stream.next().toFuture();
        cluster.advance(ofMinutes(1));
        return first.isDone() && first.join() != null;
    }

    @ParameterizedTest
    @CsvSource({"2, 200", "35, 35"})
    @Tag("long")
    void syncWriteReachesAllWithin100Milliseconds(int writers, int readers) {
        List<Topic<String, String>> copies = grow(writers, readers, FLAGS);

        for (int number = 0; number < 10; number++) {
            assertThat(delayOfWrite(copies, number)).isLessThanOrEqualTo(ofMillis(100));
            cluster.advance(ofSeconds(number));
        }
        assertThat(refusals()).isZero();
    }

    static Stream<TopicSpec<String, String>> otherPaths() {
        TopicSpec<String, String> async = FLAGS.mode(Mode.async(ofSeconds(1)));
        return Stream.of(
                async,
                FLAGS.mode(Mode.async(ofMinutes(1))),
                async.reconciliation(Reconciliation.fullState()),
                FLAGS.mode(Mode.sync(ofMillis(200))),
                FLAGS.dissemination(Dissemination.tree()),
                FLAGS.dissemination(Dissemination.rumor()),
                FLAGS.topology(Topology.ring()));
    }

    @ParameterizedTest
    @MethodSource("otherPaths")
    void readersCauseNoRefusalUntilOneWrites(TopicSpec<String, String> spec) {
        List<Topic<String, String>> copies = grow(2, 2, spec);
        IntStream.range(0, 10).forEach(number -> delayOfWrite(copies, number));
        assertThat(refusals()).isZero();

        copies.get(2).put("forbidden", "on").block();
        cluster.runUntil(() -> refusals() > 0);
        assertThat(copies).filteredOn(copy -> copy.containsKey("forbidden")).hasSize(1);
    }

    @Test
    void readerWithOverwrittenValuesIsNoDivergence() {
        MessageTally tally = new MessageTally(message -> 1);
        cluster.hooks().onMessage(tally);
        List<Topic<String, String>> copies = grow(3, 1, FLAGS.mode(Mode.async(ofSeconds(1))));
        Random random = new Random(1);

        for (int number = 0; number < 2_400; number++) {
            copies.get(random.nextInt(3))
                    .put("k" + random.nextInt(5), "v" + number)
                    .block();
            cluster.advance(ofMillis(50));
        }

        assertThat(tally.messages(Message.StateSketchRequest.class)).isZero();
    }

    @Test
    void readerRepairsADivergenceItself() {
        List<Topic<String, String>> copies = grow(2, 1, FLAGS);
        cluster.cut(List.of("n1", "n2"), List.of("reader0"));
        cluster.latency(ofMillis(20)).loss(0.999_999);
        copies.get(1).put("lost", "on").block();
        cluster.advance(ofMillis(3));
        cluster.loss(0);
        copies.get(1).put("behind the gap", "on").block();
        cluster.advance(ofMillis(30)); // the push has arrived, but not the request for the gap
        cluster.crash("n2");
        cluster.heal();

        cluster.runUntil(() -> copies.get(2).containsKey("behind the gap"));

        assertThat(copies.get(2).snapshot()).containsOnlyKeys("behind the gap");
        assertThat(sumOf(GossipMeter.DIVERGENCES)).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"true, 1.0", "false, 2.5"})
    @Tag("long")
    void readersAddFewMessages(boolean isSync, double busyFactor) {
        TopicSpec<String, String> spec = isSync ? FLAGS : FLAGS.mode(Mode.async(ofSeconds(1)));
        Messages plain = messagesOf(spec, own -> Rights.ALL);
        Messages readers = messagesOf(spec, own -> Rights.readOnly(name -> !name.matches("n[12]")));
        Messages onlyOthers = messagesOf(spec, own -> Rights.readOnly(own::equals));
        System.out.println("no rights: " + plain + ", 38 readers: " + readers + ", only the others: " + onlyOthers);

        assertThat(List.of(readers, onlyOthers)).allMatch(messages -> messages.idle < 1.05 * plain.idle);
        assertThat(readers.busy).isLessThan(busyFactor * plain.busy);
        assertThat(onlyOthers.busy).isLessThan(1.4 * plain.busy);
    }

    /** The messages of one node in a second. */
    private record Messages(double idle, double busy) {}

    private static Messages messagesOf(TopicSpec<String, String> spec, Function<String, Rights> ruleOfNode) {
        AtomicInteger started = new AtomicInteger();
        try (SimulatedCluster large =
                SimulatedCluster.of(40, 1, node -> node.rights(ruleOfNode.apply("n" + started.incrementAndGet())))) {
            List<Topic<String, String>> copies = large.topics(spec);
            large.advance(ofSeconds(40));
            AtomicInteger sent = new AtomicInteger();
            large.hooks().onMessage((from, to, message) -> sent.incrementAndGet());
            large.advance(ofSeconds(32));
            double idle = sent.getAndSet(0) / 32.0 / copies.size();
            for (int number = 0; number < 400; number++) {
                copies.get(number % 2).put("k" + number, "on").block();
                large.advance(ofMillis(25));
            }
            return new Messages(idle, sent.get() / 10.0 / copies.size());
        }
    }

    @Test
    @Tag("slow")
    void topicsWithDifferentWritersAddNoIdleMessages() {
        Rights ownTopic = (name, topic) -> topic.equals("of-" + name) ? Rights.Access.WRITE : Rights.Access.READ;

        assertThat(idleMessagesOfTenTopics(ownTopic)).isLessThan(1.05 * idleMessagesOfTenTopics(Rights.ALL));
    }

    private static double idleMessagesOfTenTopics(Rights rule) {
        try (SimulatedCluster ten = SimulatedCluster.of(10, 1, node -> node.rights(rule))) {
            IntStream.rangeClosed(1, 10)
                    .forEach(number -> ten.topics(TopicSpec.of("of-n" + number, Codec.utf8(), Codec.utf8())));
            ten.advance(ofSeconds(40));
            return messagesDuring(ten, () -> ten.advance(ofSeconds(64)));
        }
    }

    private static int messagesDuring(SimulatedCluster observed, Runnable work) {
        AtomicInteger sent = new AtomicInteger();
        observed.hooks().onMessage((from, to, message) -> sent.incrementAndGet());
        work.run();
        return sent.get();
    }

    @Test
    @Tag("long")
    void observersWithoutARuleAddFewMessages() {
        List<Topic<String, String>> copies = grow(2, 38, FLAGS);
        Runnable writes = () -> IntStream.range(0, 200).forEach(number -> {
            copies.get(number % 2).put("k" + number, "on").block();
            cluster.advance(ofMillis(25));
        });
        writes.run();
        int without = messagesDuring(cluster, writes);
        for (int number = 0; number < 3; number++) {
            cluster.add("dashboard" + number, node -> node.observer().rights(Rights.ALL))
                    .topic(FLAGS);
        }
        cluster.advance(ofSeconds(30));
        writes.run();

        assertThat(messagesDuring(cluster, writes)).isLessThan(3 * without / 2);
    }

    @Test
    @Tag("slow")
    void writersWhoseRulesListOnlyTheOthersPassEachOthersWritesOnAlongATree() {
        AtomicInteger started = new AtomicInteger();
        try (SimulatedCluster twelve = SimulatedCluster.of(
                12, 1, node -> node.rights(Rights.readOnly(("n" + started.incrementAndGet())::equals)))) {
            List<Topic<String, String>> copies = twelve.topics(FLAGS.dissemination(Dissemination.tree()));
            twelve.advance(ofSeconds(30));

            for (int number = 0; number < 24; number++) {
                String key = "k" + number;
                copies.get(number % 2).put(key, "on").block();
                assertThat(twelve.runUntil(() -> copies.stream().allMatch(copy -> copy.containsKey(key))))
                        .isLessThan(ofMillis(100));
                twelve.advance(ofMillis(1_300));
            }
        }
    }

    @Test
    @Tag("long")
    void jobThatIsTheOnlyWriterHandsOverToEachReader() {
        Rights onlyJobs = Rights.readOnly(name -> !name.startsWith("job"));
        try (SimulatedCluster readers = SimulatedCluster.of(40, 1, node -> node.rights(onlyJobs))) {
            List<Topic<String, String>> copies = readers.topics(FLAGS);
            for (int number = 1; number <= 5; number++) {
                String name = "job" + number;
                readers.advance(ofSeconds(20));
                Seeds seed = Seeds.fixed(readers.node("n" + number).address());
                GossipNode job = readers.add(name, node -> node.seeds(seed));

                readers.runUntil(
                        job.topic(FLAGS).put(name, "done").then(job.leave()).toFuture()::isDone);

                assertThat(copies).allMatch(copy -> copy.containsKey(name));
            }
        }
    }

    @Test
    void writerWithoutARuleGetsItsAcknowledgementsAlthoughItAsksThroughReaders() {
        Rights rule = Rights.readOnly(name -> !name.equals("writer"));
        try (SimulatedCluster readers =
                SimulatedCluster.of(16, 1, node -> node.rights(rule).maxLinks(2))) {
            TopicSpec<String, String> spec = FLAGS.mode(Mode.async(ofSeconds(1)));
            Topic<String, String> flags =
                    readers.add("writer", node -> node.rights(Rights.ALL)).topic(spec);
            List<Topic<String, String>> copies = readers.topics(spec);
            readers.advance(ofMinutes(2));

            readers.await(flags.put("sale", "on", Put.heldBy(Ack.holders(), ofMinutes(1))));
            assertThat(copies).allMatch(copy -> copy.containsKey("sale"));
        }
    }

    @Test
    @Tag("long")
    void readerThatHasWrittenDelaysNoWriteOfAWriter() {
        List<Topic<String, String>> copies = grow(2, 38, FLAGS);
        copies.subList(2, 6).forEach(copy -> copy.put("forbidden", "on").block());

        for (int number = 0; number < 40; number++) {
            cluster.advance(ofMillis(700));
            assertThat(delayOfWrite(copies, number)).isLessThanOrEqualTo(ofMillis(100));
        }
    }

    @Test
    @Tag("long")
    void observerThatMayWriteButHasNotLeavesWithoutDiallingTheReaders() {
        Rights onlyAdmin = Rights.readOnly(name -> !name.equals("admin"));
        try (SimulatedCluster readers = SimulatedCluster.of(60, 1, node -> node.rights(onlyAdmin))) {
            readers.topics(FLAGS);
            GossipNode admin = readers.add("admin", NodeSpec::observer);
            admin.topic(FLAGS);
            readers.advance(ofSeconds(90));
            long before = readers.counts("admin").dials();

            readers.runUntil(admin.leave().toFuture()::isDone);

            assertThat(readers.counts("admin").dials() - before).isLessThan(10);
        }
    }

    @Test
    void restartedWriterIsStaleWhileReadersHoldWhatItHasLost() {
        delayOfWrite(grow(2, 2, FLAGS), 0);
        List.of("n1", "n2").forEach(cluster::crash);
        Topic<String, String> again = cluster.restart(
                        "n1",
                        node -> node.seeds(Seeds.fixed(cluster.node("reader0").address())))
                .topic(FLAGS);
        List<Boolean> staleness = new ArrayList<>();

        again.staleAfter(ofSeconds(30), Ack.holders()).subscribe(staleness::add);
        cluster.advance(ofMinutes(3));

        assertThat(cluster.node("reader0").topic(FLAGS).get("k0")).isEqualTo("on");
        assertThat(staleness).containsExactly(true);
    }

    @Test
    void lastWriterWarnsOfTheLastCopySinceReadersAreNoBackup() {
        delayOfWrite(grow(2, 2, FLAGS), 0);
        try (LogLines log = new LogLines()) {
            cluster.runUntil(
                    cluster.node("n2").leave().then(cluster.node("n1").leave()).toFuture()::isDone);

            assertThat(log.warnings())
                    .filteredOn(line -> line.contains("last copy"))
                    .singleElement()
                    .asString()
                    .startsWith("n1");
        }
        Topic<String, String> again = cluster.restart(
                        "n1",
                        node -> node.seeds(Seeds.fixed(cluster.node("reader0").address())))
                .topic(FLAGS);
        cluster.advance(ofMinutes(1));
        assertThat(again.snapshot()).isEmpty();
    }

    @Test
    void jobWhoseSeedIsAReaderHandsOverToAWriter() {
        Topic<String, String> held = grow(2, 1, FLAGS).get(0);
        GossipNode job = cluster.add(
                "worker", node -> node.seeds(Seeds.fixed(cluster.node("reader0").address())));

        cluster.runUntil(job.topic(FLAGS).put("sale", "on").then(job.leave()).toFuture()::isDone);
        cluster.advance(ofSeconds(5));

        assertThat(held.get("sale")).isEqualTo("on");
    }

    @Test
    void instanceWhoseRuleDoesNotKnowTheOldNamesIsReadyWithoutTheirValues() {
        delayOfWrite(grow(2, 0, FLAGS), 0);
        Topic<String, String> renamed = cluster.add(
                        "shop-1", node -> node.rights(Rights.readOnly(name -> !name.startsWith("shop-"))))
                .topic(FLAGS);

        assertThat(emits(renamed.ready().thenMany(Flux.just("ready")))).isTrue();
        assertThat(renamed.snapshot()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "READ"})
    void convergedNeedsTheWritersAloneIfAMemberMayNotReadOrAReaderWrites(Rights.Access access) {
        grow(2, 1, FLAGS).get(2).put("forbidden", "on").block();
        Topic<String, String> flags = cluster.add(
                        "writer",
                        node -> node.rights((name, topic) -> name.startsWith("reader") ? access : Rights.Access.WRITE))
                .topic(FLAGS);

        assertThat(emits(flags.converged(Ack.holders()))).isFalse();
        assertThat(emits(flags.converged(Ack.members(member -> !member.name().startsWith("reader")))))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"flags, false, false", "$modes, true, false", "shards/job, false, true"})
    void allowListNeedsTheTopicsOfModesAndSingletons(String allowed, boolean switches, boolean runsOnce) {
        Rights list = (name, topic) -> topic.equals(allowed) ? Rights.Access.WRITE : Rights.Access.NONE;
        try (SimulatedCluster pair = SimulatedCluster.of(2, 1, node -> node.rights(list))) {
            pair.topics(FLAGS)
                    .get(0)
                    .switchTo(Mode.async(ofSeconds(1)), Scope.CLUSTER)
                    .block();
            pair.nodes().forEach(node -> node.singleton("job").run(stop -> stop).subscribe());
            pair.advance(ofMinutes(1));

            assertThat(pair.topics(FLAGS).get(1).mode().pushes()).isNotEqualTo(switches);
            assertThat(pair.nodes())
                    .filteredOn(node -> node.runningWork().getOrDefault("job", 0) > 0)
                    .hasSize(runsOnce ? 1 : 0);
        }
    }

    @Test
    void nodeThatLetsNoHolderReadIsNeverStale() {
        delayOfWrite(grow(2, 0, FLAGS), 0);
        Topic<String, String> apart = cluster.add("apart", node -> node.rights((name, topic) -> Rights.Access.NONE))
                .topic(FLAGS);

        assertThat(emits(apart.staleAfter(ofSeconds(10), Ack.holders()).filter(isStale -> isStale)))
                .isFalse();
        assertThat(apart.snapshot()).isEmpty();
    }

    @Test
    void readerBehindAReaderInATopologyGetsAWriteLate() {
        List<Topic<String, String>> copies = grow(2, 4, FLAGS.topology(Topology.line()));

        assertThat(delayOfWrite(copies, 0)).isBetween(ofSeconds(1), ofMinutes(2));
    }

    @Test
    void observerWithoutTheRightToWriteGetsWritesAndSilencesNoMember() {
        cluster.add("reader", NodeSpec::observer);
        List<Topic<String, String>> copies = grow(2, 0, FLAGS);
        copies.get(2).put("forbidden", "on").block();

        assertThat(delayOfWrite(copies, 0)).isLessThan(ofMillis(100));
        assertThat(emits(copies.get(0).converged(Ack.holders()))).isTrue();
    }

    @Test
    void handoverWaitsForADisconnectedWriterAlthoughAReaderHasTheWrite() {
        List<Topic<String, String>> copies = grow(2, 1, FLAGS);
        cluster.cut(List.of("n1"), List.of("n2"));

        copies.get(0)
                .put("sale", "on")
                .then(cluster.node("n1").leave(ofSeconds(30)))
                .subscribe();
        cluster.advance(ofSeconds(3));
        cluster.heal();
        cluster.runUntil(cluster.node("n1")::isDisposed);

        assertThat(copies.get(1).get("sale")).isEqualTo("on");
    }

    @Test
    @Tag("long")
    void writerOnAThinLineLetsReadersWithoutARulePassItsWritesOn() {
        IntStream.range(0, 34).forEach(number -> cluster.add("reader" + number, node -> node.rights(Rights.ALL)));
        List<Topic<String, String>> copies = grow(2, 0, FLAGS);
        cluster.bandwidth("n1", 200_000).bandwidth("n2", 200_000);

        for (int number = 0; number < 50; number++) {
            copies.get(number % 2).put("k" + number, "v".repeat(5_000)).block();
            cluster.advance(ofMillis(200));
        }

        assertThat(cluster.runUntil(() -> copies.stream().allMatch(copy -> copy.size() == 50)))
                .isLessThan(ofSeconds(1));
    }
}
