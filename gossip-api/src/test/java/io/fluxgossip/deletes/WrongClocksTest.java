package io.fluxgossip.deletes;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A clock that no member has confirmed hides values with a lifetime at most, and destroys none. */
@Tag("virtual-time")
class WrongClocksTest {

    private static final TopicSpec<String, String> SESSIONS = TopicSpec.of("sessions", Codec.utf8(), Codec.utf8())
            .expiring(ofHours(1))
            .maxTombstones(100)
            .durable();

    private static SimulatedCluster cluster(int size) {
        MemoryStorage disks = new MemoryStorage(1);
        return SimulatedCluster.of(size, 1, node -> node.storage(disks));
    }

    private static void writeSessions(SimulatedCluster cluster) {
        writeSessions(cluster, Put.plain());
    }

    private static void writeSessions(SimulatedCluster cluster, Put options) {
        Topic<String, String> sessions = cluster.topics(SESSIONS).get(0);
        cluster.advance(ofMinutes(2));
        IntStream.range(0, 20)
                .forEach(i -> sessions.put("s" + i, "user", options).block());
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
            int lifetimeMinutes = SampleSize.of(14, 60);
            writeSessions(cluster, Put.expiring(ofMinutes(lifetimeMinutes)));

            Topic<String, String> restarted = restart(cluster, "n2", ofHours(hoursAfter));
            cluster.await(restarted.ready());

            assertThat(restarted.size()).isEqualTo(20);
            cluster.advance(ofMinutes(lifetimeMinutes - 11));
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

    /** Lets the members forget what has expired so far, so that a missing session looks deleted. */
    private static void forgetExpiries(SimulatedCluster cluster, Topic<String, String> topic) {
        IntStream.range(0, 300)
                .forEach(i ->
                        topic.put("short" + i, "", Put.expiring(ofSeconds(1))).subscribe());
        cluster.advance(ofMinutes(12));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 300})
    @Tag("long")
    void twoWrongClocksThatMeetEachOtherFirstEndNoSession(int secondsCutOff) {
        try (SimulatedCluster cluster = cluster(5)) {
            writeSessions(cluster);
            restart(cluster, "n4", ofHours(2));
            restart(cluster, "n5", ofHours(2));
            cluster.partition("n4", "n5");
            cluster.advance(ofSeconds(secondsCutOff));
            cluster.heal();

            forgetExpiries(cluster, cluster.node("n1").topic(SESSIONS));

            assertThat(cluster.topics(SESSIONS)).extracting(Topic::size).containsOnly(20);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 0})
    @Tag("long")
    void sessionsThatWereStoredAloneWithAClockBehindSurviveARestartAmongMembers(int hoursAfter) {
        try (SimulatedCluster cluster = cluster(1)) {
            cluster.setClock("n1", ofHours(-2));
            writeSessions(cluster);
            List.of("n2", "n3").forEach(name -> cluster.add(name).topic(SESSIONS));
            cluster.advance(ofMinutes(2));

            restart(cluster, "n1", ofHours(hoursAfter));
            forgetExpiries(cluster, cluster.node("n2").topic(SESSIONS));

            assertThat(cluster.topics(SESSIONS)).extracting(Topic::size).containsOnly(20);
        }
    }

    @Test
    @Tag("slow")
    void sessionsThatHaveGivenWayUnderAWrongClockReturnFromTheMembers() {
        try (SimulatedCluster cluster = cluster(3)) {
            writeSessions(cluster);
            cluster.crash("n3");
            GossipNode node = cluster.restart("n3");
            cluster.partition("n3");
            cluster.setClock("n3", ofHours(2));
            Topic<String, String> full = node.topic(SESSIONS.maxKeys(20));
            IntStream.range(0, 20)
                    .forEach(i ->
                            full.put("new" + i, "", Put.expiring(ofSeconds(5))).subscribe());
            cluster.advance(ofSeconds(30));
            cluster.heal();

            Topic<String, String> sessions = cluster.node("n1").topic(SESSIONS);
            forgetExpiries(cluster, sessions);

            assertThat(List.of(sessions.size(), full.size())).containsOnly(20);
        }
    }

    @Test
    void sessionsThatOnlySeemExpiredGiveTheirHeapToAnotherTopic() {
        MemoryStorage disks = new MemoryStorage(1);
        String large = "x".repeat(10_000);
        try (SimulatedCluster cluster =
                SimulatedCluster.of(1, 1, node -> node.storage(disks).heapBudget(2_000_000))) {
            Topic<String, String> sessions = cluster.node("n1").topic(SESSIONS);
            IntStream.range(0, 120).forEach(i -> sessions.put("s" + i, large).block());
            cluster.crash("n1");
            cluster.advance(ofHours(2));
            cluster.restart("n1").topic(SESSIONS);
            Topic<String, String> other = cluster.node("n1").topic(TopicSpec.of("other", Codec.utf8(), Codec.utf8()));

            IntStream.range(0, 120).forEach(i -> other.put("k" + i, large).block());

            assertThat(other.size()).isEqualTo(120);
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
            cluster.setClock("n1", ofDays(3));
            cluster.advance(ofMinutes(1));
            assertThat(cluster.node("n1").topic(SESSIONS).size()).isZero();

            cluster.heal();
            cluster.advance(ofMinutes(2));

            assertThat(cluster.topics(SESSIONS)).extracting(Topic::size).containsOnly(20);
        }
    }
}
