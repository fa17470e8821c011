package io.fluxgossip.topics;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Agreement;
import io.fluxgossip.Codec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Distances;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Topology;
import io.fluxgossip.model.Version;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The entries of a topic with a topology travel between neighbours, by pushes and by exchanges. */
class TopologyInBothModesTest {

    private static final TopicSpec<String, String> PLAIN = TopicSpec.of("readings", Codec.utf8(), Codec.utf8());
    private static final TopicSpec<String, String> LINE = PLAIN.topology(Topology.line());
    private static final Mode ASYNC = Mode.async(ofSeconds(1));

    @AutoClose
    private SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private List<Topic<String, String>> topics = List.of();
    private int entries;
    private int betweenNeighbours;

    private void start(long seed, IntFunction<TopicSpec<String, String>> specs, UnaryOperator<NodeSpec> settings) {
        cluster.close();
        cluster = SimulatedCluster.of(6, seed, settings).latency(ofMillis(1));
        topics = IntStream.rangeClosed(1, 6)
                .mapToObj(number -> cluster.node("n" + number).topic(specs.apply(number)))
                .toList();
        cluster.topics(TopicSpec.of("other", Codec.utf8(), Codec.utf8()));
        cluster.advance(ofSeconds(20));
        cluster.hooks().onMessage((from, to, message) -> {
            entries += MessageTally.entriesIn(message);
            betweenNeighbours += Math.abs(from.charAt(1) - to.charAt(1)) == 1 ? MessageTally.entriesIn(message) : 0;
        });
    }

    private void start(long seed, TopicSpec<String, String> spec) {
        start(seed, number -> spec, node -> node);
    }

    /** Writes ten new keys a second, on these nodes in turn. */
    private void write(int seconds, List<Topic<String, String>> writers) {
        for (int i = 0; i < 10 * seconds; i++) {
            writers.get(i % writers.size()).put("key" + cluster.time(), "1").subscribe();
            cluster.advance(ofMillis(100));
        }
    }

    private Duration timeOfAWriteFromEndToEnd() {
        String key = "key" + cluster.time();
        topics.get(0).put(key, "1").subscribe();
        return cluster.runUntil(() -> topics.get(5).containsKey(key));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    @Tag("slow")
    void lineInAsyncModeSendsNineTenthsOfItsEntriesBetweenNeighbours(long seed) {
        start(seed, LINE.mode(ASYNC));

        write(120, seed % 2 == 0 ? topics : topics.subList(0, 1));
        cluster.runUntilConverged();

        assertThat((double) betweenNeighbours / entries).isGreaterThan(0.9);
    }

    @Test
    void switchOfTheModeKeepsThePaths() {
        start(1, LINE);

        for (Mode mode : List.of(ASYNC, Mode.sync(), ASYNC, Mode.sync(ofMillis(100)))) {
            topics.get(2).switchTo(mode, Scope.CLUSTER).subscribe();
            write(20, topics);
        }

        assertThat((double) betweenNeighbours / entries).isGreaterThan(0.9);
    }

    @Test
    void disseminationDecidesAboutPushes() {
        start(1, LINE.dissemination(Dissemination.direct()));

        topics.get(0).put("k", "1").subscribe();
        cluster.advance(ofMillis(2));

        assertThat(topics).allMatch(topic -> topic.containsKey("k"));
        assertThat(betweenNeighbours).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lineConvergesWhenANodeInItsMiddleCrashes(boolean isAsync) {
        start(1, isAsync ? LINE.mode(ASYNC) : LINE);
        List<Topic<String, String>> ends = List.of(topics.get(0), topics.get(5));
        write(5, ends);

        cluster.crash("n3");
        write(2, ends);

        assertThat(cluster.runUntilConverged()).isLessThan(ofSeconds(15));
    }

    @Test
    void graphThatIsNotConnectedIsRepairedByExchanges() {
        start(1, PLAIN.mode(ASYNC).topology(Topology.of(Map.of("n1", List.of("n2"), "n2", List.of("n1")))));

        assertThat(timeOfAWriteFromEndToEnd()).isLessThan(ofSeconds(15));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void neighboursThatCannotReachEachOtherAreBypassed(boolean isSilent) {
        start(1, LINE.mode(ASYNC));
        Distances.cut(cluster, List.of("n3"), List.of("n4"), isSilent);
        cluster.advance(ofSeconds(5));

        for (int i = 0; i < 5; i++) {
            assertThat(timeOfAWriteFromEndToEnd()).isLessThan(ofSeconds(15));
        }
    }

    @Test
    @Tag("slow")
    void starInAsyncModeNeedsTwoIntervalsHoweverManyLeavesItHas() {
        cluster.close();
        cluster = SimulatedCluster.of(30, 1);
        topics = cluster.topics(PLAIN.mode(ASYNC).topology(Topology.star()));
        cluster.advance(ofSeconds(60));
        topics.get(7).put("k", "1").subscribe();

        assertThat(cluster.runUntilConverged()).isLessThan(ofSeconds(3));
    }

    @Test
    void checksOfStalenessKeepThePaths() {
        start(1, LINE.mode(ASYNC));
        List<Boolean> stale = new ArrayList<>();
        for (Topic<String, String> topic : topics) {
            topic.staleAfter(ofSeconds(30), Ack.holders()).subscribe(stale::add);
            cluster.advance(ofMillis(600));
        }
        write(120, topics);

        assertThat(stale).hasSize(6).containsOnly(false);
        assertThat((double) betweenNeighbours / entries).isGreaterThan(0.9);
    }

    @Test
    void memberThatMayOnlyReadIsBypassed() {
        start(1, number -> LINE.mode(ASYNC), node -> node.rights(Rights.readOnly("n3"::equals)));

        assertThat(timeOfAWriteFromEndToEnd()).isLessThan(ofSeconds(15));
    }

    @Test
    void fullMemberIsBypassed() {
        start(1, number -> number == 3 ? LINE.maxKeys(1).partial() : LINE, node -> node);
        timeOfAWriteFromEndToEnd();

        assertThat(timeOfAWriteFromEndToEnd()).isLessThan(ofSeconds(30));
    }

    @Test
    void membersWithoutTheTopicAreNoPartOfTheGraph() {
        start(1, PLAIN);
        TopicSpec<String, String> few =
                TopicSpec.of("few", Codec.utf8(), Codec.utf8()).topology(Topology.line());
        List<Topic<String, String>> holders = Stream.of("n1", "n3", "n6")
                .map(name -> cluster.node(name).topic(few))
                .toList();
        cluster.advance(ofSeconds(5));

        holders.get(0).put("k", "1").subscribe();
        cluster.advance(ofMillis(5));

        assertThat(holders).allMatch(topic -> topic.containsKey("k"));
    }

    @Test
    void acknowledgementsAndAgreementReachAllHolders() {
        start(1, LINE.mode(ASYNC));
        List<Agreement> agreements = new ArrayList<>();
        topics.get(0).agreement().subscribe(agreements::add);

        CompletableFuture<@Nullable Version> held = topics.get(0)
                .put("k", "1", Put.heldBy(Ack.holders(), ofSeconds(10)))
                .toFuture();
        cluster.advance(ofSeconds(25));

        assertThat(held).isCompleted();
        assertThat(agreements.get(agreements.size() - 1).isComplete()).isTrue();
    }

    @Test
    @Tag("slow")
    void failuresAreDetectedAsFastAsWithoutATopology() {
        assertThat(meanMillisUntilFailed(LINE.mode(ASYNC))).isLessThan(1.05 * meanMillisUntilFailed(PLAIN.mode(ASYNC)));
    }

    private double meanMillisUntilFailed(TopicSpec<String, String> spec) {
        return LongStream.rangeClosed(1, 12)
                .map(seed -> {
                    start(seed, spec);
                    cluster.pause("n" + (1 + seed % 5), ofMinutes(10));
                    return cluster.runUntil(
                                    () -> cluster.node("n6").currentMembers().size() == 4)
                            .toMillis();
                })
                .average()
                .orElseThrow();
    }

    @Test
    void idleLineSendsLittleMoreThanAClusterWithoutATopology() {
        assertThat((double) idleMessages(LINE)).isLessThan(1.15 * idleMessages(PLAIN));
    }

    private long idleMessages(TopicSpec<String, String> spec) {
        start(1, spec);
        write(1, topics);
        cluster.advance(ofSeconds(10));
        long before = cluster.counts("n3").messages();
        cluster.advance(ofMinutes(SampleSize.of(3, 10)));
        return cluster.counts("n3").messages() - before;
    }
}
