package io.fluxgossip.deletes;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A node that has missed a delete gives the value up although the delete is forgotten, and gives up no other value. */
@Tag("virtual-time")
class ForgottenDeletesTest {

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).maxTombstones(100);

    private final MemoryStorage disks = new MemoryStorage(1);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(
            3,
            1,
            node -> node.storage(disks)
                    .rights(Rights.readOnly("reader"::equals))
                    .detection(Detection.probing().withForgetAfter(ofMinutes(30))));

    private static void write(Topic<String, String> topic, String prefix, Put options) {
        IntStream.range(0, 20).forEach(i -> topic.put(prefix + i, "v", options).block());
    }

    private static void remove(Topic<String, String> topic, String prefix) {
        IntStream.range(0, 20).forEach(i -> topic.remove(prefix + i).block());
    }

    /** Leaves more tombstones than the topic remembers, and than a node remembers for itself. */
    private void forgetDeletes(Topic<String, String> topic) {
        cluster.advance(ofSeconds(5));
        IntStream.range(0, 4_500)
                .forEach(i ->
                        topic.put("short" + i, "", Put.expiring(ofSeconds(1))).subscribe());
        cluster.advance(ofSeconds(40));
    }

    private static long count(Topic<String, String> topic, String prefix) {
        return topic.keys().stream().filter(key -> key.startsWith(prefix)).count();
    }

    private void assertOnlyKeptOn(TopicSpec<String, String> spec) {
        assertThat(cluster.topics(spec)).allSatisfy(topic -> {
            assertThat(count(topic, "deleted")).isZero();
            assertThat(count(topic, "kept")).isEqualTo(20);
        });
    }

    private void replace(String name, TopicSpec<String, String> spec, boolean crashes) {
        cluster.await(cluster.add(name + "x").topic(spec).ready());
        cluster.advance(ofSeconds(1));
        if (crashes) {
            cluster.crash(name);
        } else {
            cluster.await(cluster.node(name).leave());
        }
        cluster.advance(ofSeconds(30));
    }

    @ParameterizedTest
    @CsvSource({"plain, 0", "plain, 2", "expiring, 0", "expiring, 2", "owned, 0", "owned, 2"})
    void returningNodeDropsDeletedValuesWhicheverNodeWroteThem(String kind, int writer) {
        List<Topic<String, String>> topics = cluster.topics(SPEC);
        Put options = switch (kind) {
            case "expiring" -> Put.expiring(ofHours(8));
            case "owned" -> Put.owned();
            default -> Put.plain();
        };
        write(topics.get(writer), "deleted", options);
        write(topics.get(writer), "kept", options);
        cluster.advance(ofSeconds(5));
        cluster.partition("n3");
        remove(topics.get(1), "deleted");
        forgetDeletes(topics.get(1));

        cluster.heal();
        cluster.advance(ofMinutes(1));

        assertOnlyKeptOn(SPEC);
    }

    /** The others drop the owned values of the writer, which lie before and after the deleted ones in its history. */
    @Test
    void deletedValuesWithALifetimeDoNotReturnAfterTheirWriterHasRestarted() {
        List<Topic<String, String>> topics = cluster.topics(SPEC);
        write(topics.get(0), "first", Put.owned());
        write(topics.get(0), "deleted", Put.expiring(ofHours(8)));
        write(topics.get(0), "kept", Put.expiring(ofHours(8)));
        write(topics.get(0), "last", Put.owned());
        cluster.advance(ofSeconds(5));
        cluster.partition("n3");
        remove(topics.get(1), "deleted");
        cluster.crash("n1");
        cluster.restart("n1").topic(SPEC);
        forgetDeletes(topics.get(1));

        cluster.heal();
        cluster.advance(ofMinutes(1));

        assertOnlyKeptOn(SPEC);
    }

    @Test
    void returningNodeThatMayOnlyReadDropsDeletedValues() {
        cluster.await(cluster.add("reader").topic(SPEC).ready());
        Topic<String, String> writer = cluster.topics(SPEC).get(0);
        write(writer, "deleted", Put.plain());
        write(writer, "kept", Put.plain());
        cluster.runUntilConverged();
        cluster.partition("reader");
        remove(writer, "deleted");
        forgetDeletes(writer);

        cluster.heal();
        cluster.advance(ofMinutes(1));

        assertOnlyKeptOn(SPEC);
    }

    /** The writer of the deleted values has left, so no digest names it. */
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 60"})
    @Tag("slow")
    void deletedValuesDoNotReturnAfterAllOtherNodesWereReplacedTwice(boolean crashes, int asyncSeconds) {
        TopicSpec<String, String> spec =
                SPEC.mode(asyncSeconds == 0 ? Mode.sync() : Mode.async(ofSeconds(asyncSeconds)));
        List<Topic<String, String>> topics = cluster.topics(spec);
        write(topics.get(0), "deleted", Put.plain());
        write(topics.get(1), "kept", Put.plain());
        cluster.runUntilConverged();
        cluster.partition("n3");
        remove(topics.get(1), "deleted");
        cluster.advance(ofMinutes(3));
        forgetDeletes(topics.get(1));
        cluster.advance(ofMinutes(3));
        List.of("n1", "n2", "n1x", "n2x").forEach(name -> replace(name, spec, crashes));

        cluster.heal();
        cluster.advance(ofMinutes(15));

        assertOnlyKeptOn(spec);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldVolumeIsReadyWithoutTheDeletedValuesAndKeepsThoseThatOnlyItHas(boolean haveOthersRestarted) {
        TopicSpec<String, String> spec = SPEC.durable();
        List<Topic<String, String>> topics = cluster.topics(spec);
        write(topics.get(0), "deleted", Put.plain());
        cluster.advance(ofSeconds(5));
        cluster.partition("n3");
        write(topics.get(2), "kept", Put.plain());
        cluster.crash("n3");
        cluster.heal();
        remove(topics.get(1), "deleted");
        forgetDeletes(topics.get(1));
        if (haveOthersRestarted) {
            List.of("n1", "n2").forEach(cluster::crash);
            List.of("n1", "n2").forEach(name -> cluster.restart(name).topic(spec));
        }

        Topic<String, String> restarted = cluster.restart("n3").topic(spec);
        cluster.await(restarted.ready());

        assertThat(count(restarted, "deleted")).isZero();
        cluster.advance(ofSeconds(30));
        assertOnlyKeptOn(spec);
    }

    /** The deletes are forgotten for their number while the store is recent, or for their age. */
    @ParameterizedTest
    @CsvSource({"false, 0", "false, 60", "true, 60"})
    @Tag("long")
    void distantVolumeIsRepairedBeforeItIsReadyIfDeletesWereForgotten(boolean byAge, int asyncSeconds) {
        TopicSpec<String, String> spec = SPEC.durable()
                .tombstoneTtl(ofHours(1))
                .mode(asyncSeconds == 0 ? Mode.sync() : Mode.async(ofSeconds(asyncSeconds)));
        Topic<String, String> writer =
                cluster.latency(ofMillis(300)).topics(spec).get(0);
        write(writer, "deleted", Put.plain());
        write(writer, "kept", Put.plain());
        cluster.advance(ofMinutes(5));
        cluster.crash("n3");
        remove(writer, "deleted");
        cluster.advance(ofMinutes(5));
        if (byAge) {
            cluster.advance(ofHours(2));
        } else {
            forgetDeletes(writer);
        }

        Topic<String, String> restarted = cluster.restart("n3").topic(spec);
        cluster.await(restarted.ready());

        assertOnlyKeptOn(spec);
    }

    /** A new node may first ask another new one, which proves nothing, or lose its question. */
    @Test
    @Tag("long")
    void nodesThatJoinTogetherOverALossyNetworkLearnWhatWasDeleted() {
        TopicSpec<String, String> spec = SPEC.mode(Mode.async(ofMinutes(1)));
        for (int seed = 1; seed <= 8; seed++) {
            try (SimulatedCluster lossy = SimulatedCluster.of(2, seed)) {
                Topic<String, String> writer = lossy.topics(spec).get(0);
                write(writer, "deleted", Put.plain());
                write(writer, "kept", Put.plain());
                lossy.runUntilConverged();
                lossy.partition("n2");
                remove(writer, "deleted");
                IntStream.range(0, 300).forEach(i -> writer.remove("other" + i).block());
                lossy.advance(ofMinutes(20));
                List.of("n3", "n4", "n5").forEach(name -> lossy.add(name).topic(spec));
                lossy.partition("n2");
                lossy.loss(0.3);
                lossy.advance(ofMinutes(5));
                lossy.loss(0).advance(ofMinutes(10));
                lossy.crash("n1");

                lossy.heal();
                lossy.advance(ofMinutes(15));

                assertThat(lossy.topics(spec)).as("seed " + seed).allSatisfy(topic -> {
                    assertThat(count(topic, "deleted")).isZero();
                    assertThat(count(topic, "kept")).isEqualTo(20);
                });
            }
        }
    }

    /** The new values of half of the keys are lost with n2. The old ones, which only n1 has, were never deleted. */
    @ParameterizedTest
    @ValueSource(strings = {"stays", "is replaced", "restarts"})
    void joinThatLosesItsSourceTakesNoMissingValueForDeleted(String joiner) {
        TopicSpec<String, String> spec = SPEC.durable();
        cluster.await(cluster.node("n3").leave());
        List<Topic<String, String>> topics = cluster.topics(spec);
        IntStream.range(0, 400).forEach(i -> topics.get(0).put("k" + i, "old").block());
        cluster.advance(ofSeconds(5));
        cluster.partition("n1");
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            StringBuilder text = new StringBuilder();
            random.ints(5_000, 33, 123).forEach(text::appendCodePoint);
            topics.get(1).put("k" + i, text.toString()).block();
        }
        forgetDeletes(topics.get(1));
        Topic<String, String> joined = cluster.add("n4").topic(spec);
        cluster.bandwidth("n4", 200_000);
        cluster.runUntil(() -> joined.containsKey("k399"));
        cluster.crash("n2");
        cluster.advance(ofSeconds(30));
        assertThat(joined.size()).isLessThan(400);
        if (joiner.equals("is replaced")) {
            cluster.add("n5").topic(spec);
            cluster.advance(ofMinutes(1));
            cluster.crash("n4");
        } else if (joiner.equals("restarts")) {
            cluster.crash("n4");
            cluster.restart("n4").topic(spec);
        }
        cluster.advance(ofMinutes(3));

        cluster.heal();
        cluster.advance(ofMinutes(5));

        assertThat(cluster.topics(spec)).extracting(Topic::size).containsOnly(400);
    }

    /** The paused node drops the values later, and sends their tombstones to a node that has purged them. */
    @Test
    @Tag("long")
    void ownerKeepsValuesThatAMemberFetchesAgainWhileItsTombstonesAreAnswered() {
        for (int seed = 1; seed <= 12; seed++) {
            try (SimulatedCluster distant = SimulatedCluster.of(
                    3, seed, node -> node.detection(Detection.probing().withForgetAfter(ofMinutes(2))))) {
                List<Topic<String, String>> topics = distant.topics(SPEC);
                distant.latency(ofMillis(150), ofMillis(450));
                write(topics.get(0), "kept", Put.owned());
                distant.advance(ofSeconds(10));
                IntStream.range(0, 200)
                        .forEach(i -> topics.get(1).remove("other" + i).block());
                distant.advance(ofMinutes(1));
                distant.partition("n1");
                distant.advance(ofMinutes(1));
                distant.pause("n3", ofSeconds(130));
                distant.advance(ofSeconds(130 + seed));

                distant.heal();
                distant.advance(ofMinutes(3));

                assertThat(topics).as("seed " + seed).extracting(Topic::size).containsOnly(20);
            }
        }
    }

    @Test
    void recentVolumeIsReadyWithoutARepair() {
        TopicSpec<String, String> spec = SPEC.durable().mode(Mode.async(ofMinutes(1)));
        Topic<String, String> writer =
                cluster.latency(ofMillis(300)).topics(spec).get(0);
        write(writer, "kept", Put.plain());
        cluster.advance(ofMinutes(5));
        cluster.crash("n3");
        Flux.interval(ofMillis(10), cluster.scheduler())
                .subscribe(tick -> writer.put("busy" + tick % 500, "v").subscribe());
        cluster.advance(ofSeconds(30));
        Duration start = cluster.time();

        cluster.await(cluster.restart("n3").topic(spec).ready());

        assertThat(cluster.time().minus(start)).isLessThan(ofSeconds(10));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void ownerKeepsValuesThatTheOthersHaveDroppedAndForgotten(boolean restarts) {
        TopicSpec<String, String> spec = SPEC.durable();
        List<Topic<String, String>> topics = cluster.topics(spec);
        write(topics.get(2), "kept", Put.owned());
        cluster.advance(ofSeconds(5));
        cluster.partition("n3");
        cluster.advance(ofMinutes(32));
        forgetDeletes(topics.get(0));
        if (restarts) {
            List.of("n1", "n2").forEach(cluster::crash);
            List.of("n1", "n2").forEach(name -> cluster.restart(name).topic(spec));
            cluster.advance(ofMinutes(3));
        }
        List.of("n1", "n2").forEach(name -> replace(name, spec, /* crashes= */ false));

        cluster.heal();
        cluster.advance(ofMinutes(6));

        assertOnlyKeptOn(spec);
    }

    @Test
    void valuesOfACutOffNodeSurviveWhenTheOthersHaveLostTheirState() {
        write(cluster.topics(SPEC).get(0), "kept", Put.expiring(ofDays(7)));
        cluster.advance(ofSeconds(5));
        cluster.partition("n3");
        List.of("n1", "n2").forEach(cluster::crash);
        Topic<String, String> restarted = cluster.restart("n1").topic(SPEC);
        cluster.restart("n2").topic(SPEC);
        forgetDeletes(restarted);

        cluster.heal();
        cluster.advance(ofMinutes(5));

        assertOnlyKeptOn(SPEC);
    }
}
