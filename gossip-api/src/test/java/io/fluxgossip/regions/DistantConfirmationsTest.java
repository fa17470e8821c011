package io.fluxgossip.regions;

import static io.fluxgossip.fixtures.Distances.keepWriting;
import static io.fluxgossip.fixtures.Distances.threeRegions;
import static io.fluxgossip.fixtures.Distances.timeOf;
import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Mode;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A question to a member times out by the round trip to that member, and near members are asked first. */
@Tag("virtual-time")
class DistantConfirmationsTest {

    /** Returns the longest time between two converged states of n1, which writes 200 values a second. */
    private static Duration longestPause(SimulatedCluster cluster, Mode mode) {
        Topic<String, String> topic = cluster.topics(SPEC.mode(mode)).get(0);
        cluster.advance(ofSeconds(20));
        keepWriting(cluster, topic, ofMillis(5));
        List<Duration> times = new ArrayList<>();
        topic.converged(Ack.holders()).subscribe(state -> times.add(cluster.time()));
        cluster.runUntil(() -> !times.isEmpty());
        cluster.advance(ofSeconds(20));
        times.add(cluster.time());
        return IntStream.range(1, times.size())
                .mapToObj(index -> times.get(index).minus(times.get(index - 1)))
                .max(Duration::compareTo)
                .orElseThrow();
    }

    private static SimulatedCluster withDistantN9(int members, int roundTripMillis) {
        List<String> near = IntStream.rangeClosed(1, members)
                .filter(number -> number != 9)
                .mapToObj(number -> "n" + number)
                .toList();
        return SimulatedCluster.of(members, TestSeeds.one())
                .latency(near, List.of("n9"), ofMillis(roundTripMillis / 2));
    }

    @ParameterizedTest
    @CsvSource({"300, 1000", "600, 2000"})
    void distantMemberAmongNearOnesDoesNotStallConverged(int roundTripMillis, int pauseMillis) {
        try (SimulatedCluster cluster = withDistantN9(9, roundTripMillis)) {
            assertThat(longestPause(cluster, Mode.sync(ofMillis(100)))).isLessThan(ofMillis(pauseMillis));
        }
    }

    /** The writes of n1 reach n9 only by the exchanges of other members, which takes a second or two. */
    @ParameterizedTest
    @ValueSource(ints = {300, 600})
    void distantMemberBehindARelayDoesNotStallConverged(int roundTripMillis) {
        try (SimulatedCluster cluster = withDistantN9(9, roundTripMillis)) {
            cluster.cut(List.of("n1"), List.of("n9"));

            assertThat(longestPause(cluster, Mode.sync(ofMillis(100)))).isLessThan(ofSeconds(4));
        }
    }

    @Test
    @Tag("long")
    void collectorWaitsForTheMembersOfOtherRegions() {
        try (SimulatedCluster cluster = threeRegions(36)) {
            cluster.advance(ofSeconds(50));

            assertThat(longestPause(cluster, Mode.sync())).isLessThan(ofMillis(2_500));
        }
    }

    @Test
    void writeThatNeedsFewMembersIsConfirmedWithinItsRegion() {
        try (SimulatedCluster cluster = threeRegions(15)) {
            List<Topic<String, String>> copies = cluster.topics(SPEC);
            cluster.advance(ofSeconds(40));

            assertThat(copies)
                    .allSatisfy(copy -> assertThat(
                                    timeOf(cluster, copy.put("k", "v", Put.heldBy(Ack.of(3), ofSeconds(5)))))
                            .isLessThan(ofMillis(50)));
        }
    }
}
