package io.fluxgossip.cluster;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.Event;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Merges;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.Put;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Simulates a cluster with default settings and every kind of topic that is deployed three times a day under random
 * node names, with a short partition after each deployment. Values must stay exact, and costs must stop growing.
 * {@code -Dgossip.days=30} compares day 30 with day 10.
 */
@Tag("long")
@Tag("virtual-time")
class LongRunningClusterTest {
    private static final int DAYS = Integer.getInteger("gossip.days", 5);

    /** Counters remember departed writers for two days, so their size settles on the third. */
    private static final int SETTLED_DAY = Math.max(3, DAYS / 3);

    private static final int SESSIONS = 30;
    private static final List<String> SLOTS = List.of("n1", "n2", "n3");
    private static final TopicSpec<String, String> FLAGS = text("flags").durable(Fsync.eachWrite());
    private static final TopicSpec<String, String> OWNED = text("sessions");
    private static final TopicSpec<String, String> EXPIRING = text("tokens");
    private static final MergingSpec<CounterTopic<String>> HITS = TopicSpec.counter("hits", Codec.utf8());
    private static final MergingSpec<SetTopic<String, String>> TAGS = TopicSpec.set("tags", Codec.utf8(), Codec.utf8());
    private static final MergingSpec<SiblingsTopic<String, String>> CARTS =
            TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8());
    private static final MergingSpec<MergingTopic<String, Integer>> BEST =
            TopicSpec.of("best", Codec.utf8(), Codec.json(Integer.class)).merging(Merges.max());
    private static final EventSpec<String> EVENTS = TopicSpec.events("events", Codec.utf8());

    private final SplittableRandom random = new SplittableRandom(TestSeeds.one());
    private final SimulatedCluster cluster = SimulatedCluster.of(
            3,
            random.nextLong(),
            node -> node.name("pod-" + random.nextInt(1 << 30)).storage(new MemoryStorage(1)));

    /** Number of events that the node in each slot has yet to receive or report as missed. */
    private final Map<String, AtomicLong> pendingEvents = new TreeMap<>();

    private final Map<String, Long> costs = new TreeMap<>();
    private int writes;
    private int deployment;

    private static TopicSpec<String, String> text(String name) {
        return TopicSpec.of(name, Codec.utf8(), Codec.utf8());
    }

    @Test
    void valuesStayExactAndCostsDoNotGrow() {
        try (cluster) {
            SLOTS.forEach(this::open);
            Map<String, Long> settled = Map.of();
            for (int day = 1; day <= DAYS; day++) {
                costs.clear();
                for (int i = 0; i < 3; i++) {
                    deployAndRunEightHours();
                }
                System.err.println("day " + day + ", sums of three deployments: " + costs);
                if (day == SETTLED_DAY) {
                    settled = new TreeMap<>(costs);
                }
            }
            settled.forEach(
                    (cost, before) -> assertThat(costs.get(cost)).as(cost).isLessThanOrEqualTo(before * 12 / 10));
        }
    }

    @Test
    void presenceFitsTheDefaultLimitsWithTenDeploymentsADay() {
        int connectionsPerNode = 25_000 / SLOTS.size() + 1;
        try (cluster) {
            for (int replaced = 0; replaced < 15 * SLOTS.size(); replaced++) {
                String slot = SLOTS.get(replaced % SLOTS.size());
                if (slot.equals("n2")) {
                    cluster.crash(slot);
                } else {
                    cluster.await(cluster.node(slot).leave(ofSeconds(10)));
                }
                GossipNode node = cluster.restart(slot);
                Topic<String, String> presence = node.topic(OWNED);
                cluster.await(presence.ready());
                cluster.await(Flux.range(0, connectionsPerNode)
                        .concatMap(i -> presence.put(node.id().name() + "/" + i, "here", Put.owned()))
                        .then());
                cluster.advance(slot.equals("n3") ? ofMinutes(24 * 6 - 2) : ofMinutes(1));
                assertThat(presence.size()).isEqualTo(Math.min(replaced + 1, SLOTS.size()) * connectionsPerNode);
            }
        }
    }

    private void deployAndRunEightHours() {
        deployment++;
        SLOTS.forEach(this::replace);
        String cutOff = SLOTS.get(random.nextInt(3));
        cluster.partition(cutOff);
        SLOTS.forEach(this::write);
        cluster.advance(ofMinutes(1));
        cluster.heal();
        cluster.advance(ofMinutes(1));
        write(cutOff);
        for (int hour = 0; hour < 8; hour++) {
            cluster.advance(ofHours(1));
            SLOTS.forEach(this::check);
        }
        GossipNode node = cluster.node("n1");
        for (ReplicatedTopic topic : topicsOf(node)) {
            Replica replica = ((LocalTopic<?, ?>) topic).replica();
            costs.merge("entries", (long) replica.entryCount(), Long::sum);
            costs.merge("bytes of entries", replica.bytes(), Long::sum);
            costs.merge("watermarks", (long) replica.digest().watermarks().size(), Long::sum);
        }
        measure(
                "allocation of 100 writes",
                () -> IntStream.range(0, 100)
                        .forEach(i -> cluster.await(node.topic(FLAGS).put("hot", "on"))));
        cluster.await(node.topic(FLAGS).remove("hot"));
        cluster.advance(ofSeconds(1));
    }

    private void replace(String slot) {
        if (slot.equals("n2")) {
            cluster.crash(slot);
            cluster.advance(ofSeconds(10));
        } else {
            cluster.await(cluster.node(slot).leave(ofSeconds(2)));
        }
        measure("allocation of joins", () -> {
            cluster.restart(slot);
            open(slot);
        });
        GossipNode node = cluster.node(slot);
        for (int i = 0; i < SESSIONS; i++) {
            cluster.await(node.topic(OWNED).put(node.id().name() + "/" + i, "here", Put.owned()));
        }
        cluster.await(node.topic(FLAGS).remove(slot + "/" + (deployment - 1)));
        cluster.await(node.topic(FLAGS).put(slot + "/" + deployment, "on"));
        cluster.await(node.topic(TAGS).remove("all", slot + "/" + (deployment - 1)));
        cluster.await(node.topic(TAGS).add("all", slot + "/" + deployment));
        write(slot);
        cluster.advance(ofMinutes(1));
    }

    private static List<ReplicatedTopic> topicsOf(GossipNode node) {
        return List.of(
                node.topic(FLAGS),
                node.topic(OWNED),
                node.topic(EXPIRING),
                node.topic(HITS),
                node.topic(TAGS),
                node.topic(CARTS),
                node.topic(BEST),
                node.topic(EVENTS));
    }

    private void open(String slot) {
        GossipNode node = cluster.node(slot);
        AtomicLong events = new AtomicLong();
        pendingEvents.put(slot, events);
        node.topic(EVENTS)
                .events()
                .subscribe(event ->
                        events.addAndGet(event instanceof Event.Missed<String> missed ? -missed.count() : -1));
        cluster.await(
                Mono.when(topicsOf(node).stream().map(ReplicatedTopic::ready).toList()));
    }

    private void write(String slot) {
        GossipNode node = cluster.node(slot);
        writes++;
        pendingEvents.values().forEach(AtomicLong::incrementAndGet);
        cluster.await(node.topic(EVENTS).publish("e"));
        cluster.await(node.topic(HITS).add("page", 1));
        cluster.await(node.topic(BEST).merge("score", writes));
        cluster.await(node.topic(CARTS).put("cart", "v" + writes));
        cluster.await(node.topic(EXPIRING).put("t" + writes, "valid", Put.expiring(ofMinutes(30))));
    }

    private void check(String slot) {
        GossipNode node = cluster.node(slot);
        List<String> current =
                SLOTS.stream().map(each -> each + "/" + deployment).toList();
        assertThat(node.topic(FLAGS).keys()).containsExactlyInAnyOrderElementsOf(current);
        assertThat(node.topic(TAGS).get("all")).containsExactlyInAnyOrderElementsOf(current);
        assertThat(node.topic(OWNED).size()).isEqualTo(3 * SESSIONS);
        assertThat(node.topic(EXPIRING).size()).isZero();
        assertThat(node.topic(HITS).get("page")).isEqualTo(writes);
        assertThat(node.topic(BEST).get("score")).isEqualTo(writes);
        assertThat(node.topic(CARTS).get("cart")).containsExactly("v" + writes);
        assertThat(pendingEvents.get(slot)).hasValue(0);
    }

    private void measure(String cost, Runnable work) {
        costs.merge(cost, Allocations.of(work), Long::sum);
    }
}
