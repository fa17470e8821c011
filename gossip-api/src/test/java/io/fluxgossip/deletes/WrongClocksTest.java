package io.fluxgossip.deletes;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A clock that no member has confirmed hides values with a lifetime at most, and destroys none. */
class WrongClocksTest {

    private static final TopicSpec<String, String> SESSIONS = TopicSpec.of("sessions", Codec.utf8(), Codec.utf8())
            .expiring(ofHours(1))
            .durable();

    private static SimulatedCluster cluster(int size) {
        MemoryStorage disks = new MemoryStorage(1);
        return SimulatedCluster.of(size, 1, node -> node.storage(disks));
    }

    private static void writeSessions(SimulatedCluster cluster) {
        Topic<String, String> sessions = cluster.topics(SESSIONS).get(0);
        cluster.advance(ofMinutes(2));
        IntStream.range(0, 20).forEach(i -> sessions.put("s" + i, "user").block());
        cluster.advance(ofMinutes(10));
    }

    private static Topic<String, String> restart(SimulatedCluster cluster, String name, Duration ahead) {
        cluster.crash(name);
        GossipNode node = cluster.restart(name);
        cluster.setClock(name, ahead);
        return node.topic(SESSIONS);
    }

    @ParameterizedTest
    @CsvSource({"3, -2, 0", "3, 0, 2", "3, 2, 0", "3, 0, -2", "3, -2, -2", "3, 2, 2", "2, -2, 0", "2, 0, 2"})
    void restartedNodeHasItsSessionsWhenReadyAndEndsThemInTime(int size, int hoursBefore, int hoursAfter) {
        try (SimulatedCluster cluster = cluster(size)) {
            cluster.setClock("n2", ofHours(hoursBefore));
            writeSessions(cluster);

            Topic<String, String> restarted = restart(cluster, "n2", ofHours(hoursAfter));
            cluster.await(restarted.ready());

            assertThat(restarted.size()).isEqualTo(20);
            cluster.advance(ofMinutes(49));
            assertThat(restarted.size()).isEqualTo(20);
            cluster.advance(ofMinutes(2));
            assertThat(restarted.size()).isZero();
        }
    }

    @Test
    void loneNodeHidesSessionsWhileItsClockIsAheadAndPassesThemOnToANewMember() {
        try (SimulatedCluster cluster = cluster(1)) {
            writeSessions(cluster);
            Topic<String, String> restarted = restart(cluster, "n1", ofHours(2));
            cluster.advance(ofMinutes(3));
            assertThat(restarted.size()).isZero();

            Topic<String, String> joined = cluster.add("n2").topic(SESSIONS);
            cluster.await(joined.ready());

            assertThat(restarted.size()).isEqualTo(20);
            assertThat(joined.size()).isEqualTo(20);
        }
    }

    @Test
    void loneNodeShowsSessionsAgainWhenItsClockIsCorrected() {
        try (SimulatedCluster cluster = cluster(1)) {
            writeSessions(cluster);
            Topic<String, String> restarted = restart(cluster, "n1", ofHours(2));
            cluster.advance(ofMinutes(3));

            cluster.setClock("n1", ZERO);
            cluster.advance(ofSeconds(2));

            assertThat(restarted.size()).isEqualTo(20);
            cluster.advance(ofMinutes(48));
            assertThat(restarted.size()).isZero();
        }
    }

    @Test
    void sessionsThatOnlySeemExpiredGiveWayToNewOnes() {
        try (SimulatedCluster cluster = cluster(1)) {
            writeSessions(cluster);
            cluster.crash("n1");
            cluster.advance(ofHours(2));
            Topic<String, String> restarted = cluster.restart("n1").topic(SESSIONS.maxKeys(20));

            IntStream.range(0, 20).forEach(i -> restarted.put("new" + i, "user").block());

            assertThat(restarted.keys()).hasSize(20).allMatch(key -> key.startsWith("new"));
        }
    }

    @Test
    void nodeWhoseClockJumpsWhileItIsCutOffShowsItsSessionsAgainAfterwards() {
        try (SimulatedCluster cluster = cluster(3)) {
            writeSessions(cluster);
            cluster.partition("n1");
            cluster.advance(ofMinutes(12));
            cluster.setClock("n1", ofHours(72));
            cluster.advance(ofMinutes(1));
            assertThat(cluster.node("n1").topic(SESSIONS).size()).isZero();

            cluster.heal();
            cluster.advance(ofMinutes(2));

            assertThat(cluster.topics(SESSIONS)).extracting(Topic::size).containsOnly(20);
        }
    }
}
