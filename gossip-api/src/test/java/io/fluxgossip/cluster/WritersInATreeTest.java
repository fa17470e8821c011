package io.fluxgossip.cluster;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.simulation.ClusterHooks;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Delay and cost of pushes along a tree in which many members write. */
@Tag("virtual-time")
class WritersInATreeTest {

    private static final int WRITES = 400;

    private final MessageTally tally = new MessageTally(message -> 1);
    private final IntSummaryStatistics hops = new IntSummaryStatistics();
    private int grafts;

    private static TopicSpec<String, String> spec(String name) {
        return TopicSpec.of(name, Codec.utf8(), Codec.utf8());
    }

    private static void write(
            SimulatedCluster cluster, List<Topic<String, String>> writers, int count, int pauseMillis) {
        for (int number = 0; number < count; number++) {
            writers.get(number * 7 % writers.size())
                    .put(cluster.time().toString(), "x".repeat(64))
                    .block();
            cluster.advance(ofMillis(pauseMillis));
        }
    }

    private static Duration delayOfWrite(
            SimulatedCluster cluster, Topic<String, String> writer, List<Topic<String, String>> copies) {
        String key = "at " + cluster.time();
        writer.put(key, "v").block();
        return cluster.runUntil(() -> copies.stream().allMatch(copy -> copy.containsKey(key)));
    }

    @Test
    @Tag("slow")
    void formedTreeNeedsNoGraftAndFewMessages() {
        expectCheapWrites(33, 6);
    }

    @ParameterizedTest
    @CsvSource({"64, 6.5", "200, 7.8"})
    @Tag("long")
    void largerTreeNeedsNoGraftAndFewMessages(int members, double maxMeanHops) {
        assumeTrue(members <= SampleSize.of(64, 200));
        expectCheapWrites(members, maxMeanHops);
    }

    private void expectCheapWrites(int members, double maxMeanHops) {
        try (SimulatedCluster cluster = SimulatedCluster.of(members, TestSeeds.one())) {
            ClusterHooks hooks = cluster.hooks();
            hooks.onMessage(tally);
            List<Topic<String, String>> one = cluster.topics(spec("one")).subList(0, 1);
            List<Topic<String, String>> all = cluster.topics(spec("all"));
            cluster.latency(ofNanos(200_000), ofMillis(1)).advance(ofSeconds(10));
            write(cluster, one, 100, 10);
            tally.reset();
            write(cluster, one, WRITES, 10);
            long ofOneWriter = tally.messages(Message.class);
            write(cluster, all, 200 + 5 * members, 10);
            tally.reset();
            hooks.onMessage((from, to, message) -> record(message));

            write(cluster, all, WRITES, 10);

            assertThat(tally.messages(Message.class)).isLessThan(ofOneWriter * 12 / 10);
            write(cluster, all, members, 100);
            assertThat(grafts).isZero();
            assertThat(hops.getAverage()).isLessThan(maxMeanHops);
        }
    }

    @Test
    @Tag("long")
    void writersThatTakeTurnsEveryTwoSecondsLeaveTheTreeAsItIs() {
        try (SimulatedCluster cluster = SimulatedCluster.of(64, TestSeeds.one())) {
            // Each turn goes to the next higher origin, so the root writes once in a round.
            List<Topic<String, String>> writers = cluster.topics(spec("all")).subList(0, 8);
            cluster.latency(ofMillis(20)).advance(ofSeconds(10));
            writeInOrder(cluster, writers, 3);
            cluster.hooks().onMessage((from, to, message) -> record(message));

            writeInOrder(cluster, writers, 2);

            assertThat(grafts).isZero();
        }
    }

    private static void writeInOrder(SimulatedCluster cluster, List<Topic<String, String>> writers, int rounds) {
        for (int round = 0; round < rounds; round++) {
            writers.forEach(writer -> write(cluster, List.of(writer), 1, 2_000));
        }
    }

    @Test
    @Tag("long")
    void shortcutInAQuietTopicNamesNoEarlierWriters() {
        try (SimulatedCluster cluster = SimulatedCluster.of(64, TestSeeds.one())) {
            List<Topic<String, String>> all = cluster.topics(spec("all"));
            cluster.latency(ofMillis(20)).advance(ofSeconds(10));
            write(cluster, all, all.size(), 50);
            cluster.advance(ofSeconds(5));
            IntSummaryStatistics namedOrigins = new IntSummaryStatistics();
            cluster.hooks()
                    .onMessage((from, to, message) -> graftsOf(message)
                            .forEach(graft -> namedOrigins.accept(
                                    graft.digest().watermarks().size())));

            write(cluster, all, 10, 5_000);

            assertThat(namedOrigins.getMax()).isEqualTo(1);
        }
    }

    private static Stream<DigestRequest.Graft> graftsOf(Message message) {
        return message instanceof Message.Exchange exchange
                ? exchange.requests().stream()
                        .filter(DigestRequest.Graft.class::isInstance)
                        .map(DigestRequest.Graft.class::cast)
                : Stream.empty();
    }

    private void record(Message message) {
        if (message instanceof Message.Push push) {
            hops.accept(push.hops());
        } else if (graftsOf(message).findAny().isPresent()) {
            grafts++;
        }
    }

    @Test
    @Tag("long")
    void memberThatLosesItsParentsInABusyTopicGraftsAtMost150MillisecondsLater() {
        try (SimulatedCluster cluster = SimulatedCluster.of(36, TestSeeds.one())) {
            List<Topic<String, String>> all =
                    cluster.topics(spec("all").mode(Mode.sync().repairEvery(ofHours(1))));
            cluster.latency(ofNanos(200_000), ofMillis(1)).advance(ofSeconds(10));
            write(cluster, all, WRITES, 10);
            Set<String> parents = new TreeSet<>();
            cluster.hooks().onMessage((from, to, message) -> {
                if (message instanceof Message.Push && to.equals("n36")) {
                    parents.add(from);
                }
            });
            write(cluster, all.subList(0, 1), 5, 10);

            cluster.cutSilently(List.copyOf(parents), List.of("n36"));

            // The wait for the push, the collected announcement, and the paths
            assertThat(delayOfWrite(cluster, all.get(0), all.subList(35, 36)))
                    .isLessThanOrEqualTo(ofMillis(500 + 150 + 20));
        }
    }

    @ParameterizedTest
    @CsvSource({"50, 10", "36, 24"})
    @Tag("long")
    void readersOfManyServicesGetEachWritePromptlyAlsoAfterAQuietMinute(int members, int services) {
        Rights rights = (node, topic) ->
                topic.equals(Rights.MODES) || topic.equals("s" + (Integer.parseInt(node.substring(1)) - 1) % services)
                        ? Rights.Access.WRITE
                        : Rights.Access.READ;
        try (SimulatedCluster cluster = SimulatedCluster.of(members, TestSeeds.one(), node -> node.rights(rights))) {
            List<List<Topic<String, String>>> topics = IntStream.range(0, services)
                    .mapToObj(service -> cluster.topics(spec("s" + service)))
                    .toList();
            for (int quietSeconds : List.of(5, 70, 70)) {
                cluster.advance(ofSeconds(quietSeconds));
                for (int writer = 0; writer < members; writer++) {
                    List<Topic<String, String>> copies = topics.get(writer % services);
                    assertThat(delayOfWrite(cluster, copies.get(writer), copies))
                            .as("writer %d at %s", writer, cluster.time())
                            .isLessThanOrEqualTo(ofMillis(100));
                }
            }
        }
    }
}
