package io.fluxgossip.lifecycle;

import static io.fluxgossip.fixtures.Distances.FARTHEST;
import static io.fluxgossip.fixtures.Distances.timeOf;
import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Mode;
import io.fluxgossip.storm.SteadyWrites;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** A leave that runs out of time still hands over the writes that it has accepted meanwhile. */
class LastWritesTest {

    static Stream<Arguments> modesAndRoundTrips() {
        return Stream.of(
                        Mode.async(ofMinutes(1)),
                        Mode.sync(ofSeconds(30)).repairEvery(ofMinutes(10)),
                        Mode.sync(ofMillis(700)),
                        Mode.adaptive(ofSeconds(30)),
                        Mode.sync())
                .flatMap(mode -> Stream.of(2, 600).map(millis -> Arguments.of(mode, millis)));
    }

    private static SimulatedCluster withFullN3(TopicSpec<String, byte[]> spec, int roundTripMillis) {
        SimulatedCluster cluster = SimulatedCluster.of(3, TestSeeds.one()).latency(ofMillis(roundTripMillis / 2));
        cluster.node("n3").topic(spec.maxKeys(10).partial());
        cluster.node("n2").topic(spec);
        return cluster;
    }

    @ParameterizedTest
    @MethodSource("modesAndRoundTrips")
    void leaveBesideAFullMemberLosesNoWriteAndWarnsOnlyOfThatMember(Mode mode, int roundTripMillis) {
        TopicSpec<String, byte[]> spec = SteadyWrites.SPEC.mode(mode);
        try (SimulatedCluster cluster = withFullN3(spec, roundTripMillis);
                LogLines log = new LogLines()) {
            SteadyWrites writes = new SteadyWrites(cluster, spec);
            writes.start(cluster.node("n1"), ofMillis(20));
            cluster.advance(ofSeconds(5));

            timeOf(cluster, cluster.node("n1").leave());

            cluster.advance(ofMillis(roundTripMillis));
            assertThat(SteadyWrites.countLacking(
                            cluster.node("n2").topic(spec), writes.completedOn(cluster.node("n1"))))
                    .isZero();
            assertThat(log.warnings())
                    .filteredOn(line -> line.contains("leaves"))
                    .singleElement()
                    .asString()
                    .contains("n3 ")
                    .doesNotContain("n2 ");
        }
    }

    @Test
    void plainSyncAcceptsWritesUntilTheLastFifthAlsoBesideAnIdleAsyncTopic() {
        try (SimulatedCluster cluster = withFullN3(SteadyWrites.SPEC, 2)) {
            cluster.topics(SPEC.mode(Mode.async(ofMinutes(1))));
            new SteadyWrites(cluster, SteadyWrites.SPEC).start(cluster.node("n1"), ofMillis(20));
            Topic<String, byte[]> topic = cluster.node("n1").topic(SteadyWrites.SPEC);
            cluster.advance(ofSeconds(5));

            cluster.node("n1").leave().subscribe();
            cluster.advance(ofMillis(3_900));

            assertThat(topic.put("late", new byte[1]).toFuture()).isCompleted();
        }
    }

    @Test
    void firstWriteToAnAsyncTopicWithinTheLastFifthIsHandedOver() {
        try (SimulatedCluster cluster = withFullN3(SteadyWrites.SPEC, 2)) {
            List<Topic<String, String>> rare = cluster.topics(SPEC.mode(Mode.async(ofMinutes(10))));
            new SteadyWrites(cluster, SteadyWrites.SPEC).writeBacklog(cluster.node("n1"));
            cluster.advance(ofSeconds(5));
            CompletableFuture<?> left = cluster.node("n1").leave().toFuture();
            cluster.advance(ofMillis(4_700));

            rare.get(0).put("late", "v").block();

            cluster.runUntil(left::isDone);
            assertThat(rare.get(1).get("late")).isEqualTo("v");
        }
    }

    @Test
    @Tag("slow")
    void leaveThatIsStillComparingALargeTopicLosesNoWrite() {
        TopicSpec<String, byte[]> spec = SteadyWrites.SPEC.mode(Mode.async(ofSeconds(10)));
        try (SimulatedCluster cluster = SimulatedCluster.of(2, TestSeeds.one())) {
            Topic<String, byte[]> staying = cluster.topics(spec).get(1);
            staying.putAll(Flux.range(0, 99_000).map(key -> Map.entry("k" + key, new byte[0])))
                    .subscribe();
            cluster.runUntilConverged();
            cluster.latency(List.of("n1"), List.of("n2"), FARTHEST).advance(ofSeconds(20));
            SteadyWrites writes = new SteadyWrites(cluster, spec);
            Flux.interval(ofMillis(50), cluster.scheduler())
                    .concatMap(tick -> staying.put("k" + tick, new byte[1]))
                    .subscribe(null, closed -> {});
            writes.start(cluster.node("n1"), ofMillis(50));
            cluster.advance(ofSeconds(3));

            assertThat(timeOf(cluster, cluster.node("n1").leave())).isBetween(ofSeconds(15), ofSeconds(17));

            assertThat(SteadyWrites.countLacking(staying, writes.completedOn(cluster.node("n1"))))
                    .isZero();
        }
    }
}
