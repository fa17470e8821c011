package io.fluxgossip.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Held;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Checks that a durable topic keeps its entries across restarts, and that deleted keys do not return. */
class DurableTopicTest {

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).durable();

    private final MemoryStorage storage = new MemoryStorage(1);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1, node -> node.storage(storage));

    private void crash(String... names) {
        for (String name : names) {
            storage.crash(name);
            cluster.crash(name);
        }
    }

    private Topic<String, String> restart(String name, TopicSpec<String, String> spec) {
        return cluster.restart(name).topic(spec);
    }

    private static void put(Topic<String, String> topic, String key, String value) {
        topic.put(key, value).subscribe();
    }

    @Test
    void completedWriteSurvivesAKillAtOnce() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        cluster.advance(Duration.ofSeconds(15));
        topic.put("a", "1").block();
        crash("n1", "n2", "n3");

        assertThat(restart("n1", SPEC).snapshot()).isEqualTo(Map.of("a", "1"));
    }

    @Test
    void confirmedDeleteSurvivesAKillOfEachMember() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        put(topic, "token", "valid");
        cluster.advance(Duration.ofSeconds(15));
        cluster.runUntil(topic.remove("token")
                .flatMap(version -> topic.whenHeldBy(version, Ack.all(), Duration.ofSeconds(5)))
                .toFuture()::isDone);
        crash("n1", "n2", "n3");

        assertThat(List.of("n3", "n2", "n1"))
                .allMatch(name -> restart(name, SPEC).snapshot().isEmpty());
    }

    @Test
    void holderThatNoConfirmationWaitsForSyncsEachSecond() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        cluster.advance(Duration.ofSeconds(15));
        int before = storage.records("n2");
        for (int i = 0; i < 300; i++) {
            topic.put("k" + i, "v").block();
            cluster.advance(Duration.ofMillis(10));
        }

        assertThat(storage.records("n2") - before).isBetween(3, 5);
    }

    @Test
    void fullDiskCountsNoAddAndStillAcceptsDeletes() {
        CounterTopic<String> orders = cluster.node("n1")
                .topic(TopicSpec.counter("orders", Codec.utf8()).durable());
        Topic<String, String> topic = cluster.node("n1").topic(SPEC);
        topic.put("a", "1").block();
        cluster.advance(Duration.ofSeconds(15));
        storage.full("n1", true);

        assertThatThrownBy(orders.add("today", 1).retry(3)::block).isInstanceOf(StorageException.class);
        assertThat(orders.get("today")).isZero();
        topic.remove("a").block();
        crash("n1");
        assertThat(restart("n1", SPEC).snapshot()).isEmpty();
    }

    @Test
    void restartedNodeLoadsJournalAndReceivesMissedWrites() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        for (int i = 0; i < 1_000; i++) {
            put(topic, "k" + i, "v");
        }
        cluster.advance(Duration.ofSeconds(3));
        crash("n3");
        put(topic, "k7", "w");
        cluster.advance(Duration.ofSeconds(3));
        Topic<String, String> back = restart("n3", SPEC);
        assertThat(back.size()).isEqualTo(1_000);
        cluster.runUntilConverged();
        assertThat(back.get("k7")).isEqualTo("w");
    }

    @Test
    void writeWithFsyncEachWriteCompletesAfterDiskWrite() {
        storage.latency("n1", Duration.ofMillis(20), cluster.scheduler());
        TopicSpec<String, String> safe = SPEC.durable(Fsync.eachWrite());
        Topic<String, String> topic = cluster.topics(safe).get(0);
        List<Version> acknowledged = new ArrayList<>();
        topic.put("k", "v").subscribe(acknowledged::add);
        cluster.advance(Duration.ofMillis(19));
        assertThat(acknowledged).isEmpty();
        cluster.advance(Duration.ofMillis(41));
        assertThat(acknowledged).hasSize(1);
        crash("n1", "n2", "n3");
        assertThat(restart("n1", safe).get("k")).isEqualTo("v");
    }

    @Test
    void laggingJournalSlowsWritesDown() {
        storage.latency("n1", Duration.ofSeconds(5), cluster.scheduler());
        List<Topic<String, String>> topics = cluster.topics(SPEC.durable(Fsync.every(Duration.ofSeconds(1))));
        cluster.advance(Duration.ofSeconds(30));
        put(topics.get(0), "a", "1");
        cluster.advance(Duration.ofSeconds(3));
        put(topics.get(0), "b", "2");
        cluster.advance(Duration.ofMillis(10));
        List<Version> written = new ArrayList<>();
        topics.get(0).put("c", "3").subscribe(written::add);
        cluster.advance(Duration.ofSeconds(1));
        assertThat(written).isEmpty();
        assertThat(topics.get(1).get("c")).isEqualTo("3");
        cluster.advance(Duration.ofSeconds(20));
        assertThat(written).hasSize(1);
    }

    @Test
    void memberConfirmsWriteOnlyAfterPersistingIt() {
        storage.latency("n2", Duration.ofSeconds(3), cluster.scheduler());
        TopicSpec<String, String> safe = SPEC.durable(Fsync.eachWrite());
        List<Topic<String, String>> topics = cluster.topics(safe);
        cluster.advance(Duration.ofSeconds(10));
        List<Held> held = new ArrayList<>();
        topics.get(0)
                .put("k", "v")
                .flatMap(version -> topics.get(0).whenHeldBy(version, Ack.all(), Duration.ofSeconds(20)))
                .subscribe(held::add);
        cluster.advance(Duration.ofSeconds(2));
        assertThat(topics.get(1).get("k")).isEqualTo("v");
        assertThat(held).isEmpty();
        cluster.advance(Duration.ofSeconds(10));
        assertThat(held).hasSize(1);
    }

    @Test
    void fullDiskRefusesOwnWritesWhileReplicationContinues() {
        TopicSpec<String, String> safe = SPEC.durable(Fsync.eachWrite());
        List<Topic<String, String>> topics = cluster.topics(safe);
        put(topics.get(0), "a", "1");
        cluster.advance(Duration.ofSeconds(1));
        storage.full("n1", true);
        List<Throwable> failures = new ArrayList<>();
        topics.get(0).put("b", "2").subscribe(null, failures::add);
        cluster.advance(Duration.ofSeconds(1));
        assertThat(failures).hasSize(1).first().isInstanceOf(StorageException.class);
        assertThat(topics).allMatch(topic -> !topic.containsKey("b"));
        put(topics.get(1), "b", "2");
        cluster.advance(Duration.ofSeconds(3));
        assertThat(topics.get(0).get("b")).isEqualTo("2");
        assertThat(cluster.node("n1").currentHealth().reasons().toString()).contains("storage");
        storage.full("n1", false);
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.node("n1").currentHealth().state()).isEqualTo(Health.State.UP);
        crash("n1", "n2", "n3");
        assertThat(restart("n1", safe).snapshot()).isEqualTo(Map.of("a", "1", "b", "2"));
    }

    @Test
    void oldJournalDoesNotResurrectKeyWithPurgedTombstone() {
        TopicSpec<String, String> forgetful = SPEC.tombstoneTtl(Duration.ofMinutes(1));
        List<Topic<String, String>> topics = cluster.topics(forgetful);
        put(topics.get(0), "a", "1");
        put(topics.get(0), "b", "2");
        cluster.advance(Duration.ofSeconds(5));
        crash("n3");
        topics.get(0).remove("a").subscribe();
        cluster.advance(Duration.ofMinutes(5));
        crash("n1", "n2");
        Topic<String, String> old = restart("n3", forgetful);
        assertThat(old.get("a")).isEqualTo("1");
        Topic<String, String> newer = restart("n1", forgetful);
        assertThat(newer.get("a")).isNull();
        cluster.advance(Duration.ofSeconds(30));
        assertThat(old.snapshot()).isEqualTo(Map.of("b", "2"));
        assertThat(newer.snapshot()).isEqualTo(Map.of("b", "2"));
    }

    @Test
    void lifetimesKeepRunningWhileAllNodesAreDown() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        topic.put("short", "v", Put.expiring(Duration.ofSeconds(10))).subscribe();
        topic.put("long", "v", Put.expiring(Duration.ofSeconds(60))).subscribe();
        topic.put("owned", "v", Put.owned()).subscribe();
        cluster.advance(Duration.ofSeconds(3));
        crash("n1", "n2", "n3");
        cluster.advance(Duration.ofSeconds(20));
        Topic<String, String> back = restart("n2", SPEC);
        assertThat(back.keys()).containsExactly("long");
        cluster.advance(Duration.ofSeconds(45));
        assertThat(back.keys()).isEmpty();
    }

    /** Restores plain values and one other entry, on a node that is alone and reports its meters. */
    private Topic<String, String> restoreWith(Function<Topic<String, String>, Mono<?>> write, MeterRegistry meters) {
        TopicSpec<String, String> forgetful = SPEC.tombstoneTtl(Duration.ofMinutes(1));
        Topic<String, String> topic = cluster.topics(forgetful).get(0);
        List.of("plain", "special").forEach(key -> put(topic, key, "v"));
        write.apply(topic).block();
        cluster.advance(Duration.ofSeconds(3));
        crash("n1", "n2", "n3");
        return cluster.restart("n2", node -> node.storage(storage).meters(meters))
                .topic(forgetful);
    }

    @Test
    void onlyExpiringValueOfAJournalEndsOnTime() {
        Put lifetime = Put.expiring(Duration.ofSeconds(10));
        Topic<String, String> back =
                restoreWith(topic -> topic.put("special", "w", lifetime), new SimpleMeterRegistry());

        cluster.advance(Duration.ofSeconds(6));
        assertThat(back.keys()).containsOnly("plain", "special");
        cluster.advance(Duration.ofSeconds(2));
        assertThat(back.keys()).containsOnly("plain");
    }

    @Test
    void onlyOwnedValueOfAJournalIsNotShownWithoutItsOwner() {
        Topic<String, String> back =
                restoreWith(topic -> topic.put("special", "w", Put.owned()), new SimpleMeterRegistry());

        assertThat(back.keys()).containsOnly("plain");
    }

    @Test
    void onlyDeleteOfAJournalIsForgottenOnTime() {
        MeterRegistry meters = new SimpleMeterRegistry();
        restoreWith(topic -> topic.remove("special"), meters);
        Gauge tombstones =
                meters.get("flux.gossip.tombstones").tag("topic", "flags").gauge();

        cluster.advance(Duration.ofSeconds(50));
        assertThat(tombstones.value()).isOne();
        cluster.advance(Duration.ofSeconds(30));
        assertThat(tombstones.value()).isZero();
    }

    @Test
    void journalStaysSmallUnderRepeatedWritesToOneKey() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        for (int i = 0; i < 200; i++) {
            put(topic, "k", "v" + i + "x".repeat(50_000));
            cluster.advance(Duration.ofSeconds(1));
        }
        assertThat(storage.records("n1")).isLessThan(60);
        crash("n1", "n2", "n3");
        assertThat(restart("n1", SPEC).get("k")).startsWith("v19");
    }

    @Test
    void durableTopicWithoutStorageIsRefused() {
        try (SimulatedCluster without = SimulatedCluster.of(1, 1)) {
            assertThatThrownBy(() -> without.topics(SPEC))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("NodeSpec.storage");
        }
    }

    @Test
    void healthRecoversWhenTheTopicThatCouldNotBeStoredIsClosed() {
        MemoryStorage storage = new MemoryStorage(1);
        try (SimulatedCluster single = SimulatedCluster.of(1, 1, spec -> spec.storage(storage))) {
            GossipNode node = single.node("n1");
            Topic<String, String> topic =
                    node.topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8()).durable());
            storage.full("n1", true);
            topic.put("k", "v").subscribe();
            single.advance(Duration.ofMinutes(3));
            assertThat(node.currentHealth().state()).isEqualTo(Health.State.DEGRADED);

            topic.leave().onErrorComplete().subscribe();
            single.advance(Duration.ofSeconds(90));

            assertThat(node.currentHealth().state()).isEqualTo(Health.State.UP);
        }
    }

    @Test
    void healthStaysDegradedWhileTheRetryOfAnOpenTopicHangs() {
        MemoryStorage storage = new MemoryStorage(1);
        try (SimulatedCluster single = SimulatedCluster.of(1, 1, spec -> spec.storage(storage))) {
            GossipNode node = single.node("n1");
            Topic<String, String> topic =
                    node.topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8()).durable());
            storage.full("n1", true);
            topic.put("k", "v").subscribe();
            single.advance(Duration.ofSeconds(10));

            storage.latency("n1", Duration.ofMinutes(10), single.scheduler());
            single.advance(Duration.ofMinutes(5));

            assertThat(node.currentHealth().state()).isEqualTo(Health.State.DEGRADED);
        }
    }

    @Test
    void topicThatIsOpenedWhileItsDropWaitsForTheDiskKeepsItsNewWrites() {
        GossipNode node = cluster.node("n1");
        storage.latency("n1", Duration.ofSeconds(1), cluster.scheduler());
        put(node.topic(SPEC), "old", "v");
        cluster.runUntil(node.topic(SPEC).leave().toFuture()::isDone);

        CompletableFuture<?> dropped = node.dropTopic(SPEC.name()).toFuture();
        put(node.topic(SPEC), "new", "v");
        cluster.advance(Duration.ofSeconds(10));

        assertThat(dropped).isCompleted();
        assertThat(node.topic(SPEC).keys()).containsExactly("new");
        crash("n1");
        storage.latency("n1", Duration.ZERO, cluster.scheduler());
        assertThat(restart("n1", SPEC).keys()).containsExactly("new");
    }

    @Test
    void aDurableTopicCanBeLeftOpenedAgainAndDropped() {
        TopicSpec<String, String> durable =
                TopicSpec.of("durable", Codec.utf8(), Codec.utf8()).durable();
        GossipNode alone = cluster.add("alone", node -> node.seeds(Seeds.none()).detection(Detection.probing()));
        alone.topic(durable).put("k", "v").subscribe();
        cluster.runUntil(alone.topic(durable).leave().toFuture()::isDone);
        assertThat(alone.storedTopics()).containsExactly("durable");
        assertThat(alone.topic(durable).get("k")).isEqualTo("v");
        assertThatThrownBy(() -> cluster.await(alone.dropTopic("durable")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is open");
        cluster.runUntil(alone.topic(durable).leave().toFuture()::isDone);
        cluster.runUntil(alone.dropTopic("durable").toFuture()::isDone);
        assertThat(alone.storedTopics()).isEmpty();
        assertThat(alone.topic(durable).get("k")).isNull();
    }

    @Test
    void durableTopicReopenedAfterALongTimeIsReadFromDisk() {
        TopicSpec<String, String> durable =
                TopicSpec.of("durable", Codec.utf8(), Codec.utf8()).durable();
        GossipNode alone = cluster.add("alone", node -> node.seeds(Seeds.none()));
        alone.topic(durable).put("k", "v").subscribe();
        cluster.runUntil(alone.topic(durable).leave().toFuture()::isDone);
        cluster.advance(Duration.ofMinutes(20));
        assertThat(alone.topic(durable).get("k")).isEqualTo("v");
    }
}
