package io.fluxgossip.limits;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.simulation.ClusterHooks;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Checks that bookkeeping ends, and that work follows what changes instead of what is held. */
@Tag("slow")
@Tag("virtual-time")
class OldClusterTest {

    private static final MergingSpec<SiblingsTopic<String, String>> NOTES =
            TopicSpec.siblings("notes", Codec.utf8(), Codec.utf8()).owned();

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1, node -> node.meters(meters));

    private final GossipNode first = cluster.node("n1");

    private void leave(String name) {
        cluster.runUntil(cluster.node(name).leave().toFuture()::isDone);
    }

    private long timersInAMinute() {
        cluster.advance(ofMinutes(3));
        ClusterHooks hooks = cluster.hooks();
        long before = hooks.firedTimers();
        cluster.advance(ofMinutes(1));
        return hooks.firedTimers() - before;
    }

    private Set<String> openTopics() {
        return Objects.requireNonNull(first.fingerprints().block()).keySet();
    }

    @Test
    void idleTopicsOfAllKindsStartNoTimersOfTheirOwn() {
        cluster.topics(NOTES);
        long before = timersInAMinute();
        for (int i = 0; i < 30; i++) {
            cluster.topics(TopicSpec.of("t" + i, Codec.utf8(), Codec.utf8()))
                    .get(0)
                    .remove("key")
                    .block();
            cluster.topics(TopicSpec.counter("c" + i, Codec.utf8()))
                    .get(0)
                    .add("key", 1)
                    .block();
            cluster.topics(TopicSpec.set("s" + i, Codec.utf8(), Codec.utf8()))
                    .get(0)
                    .add("key", "a")
                    .block();
            cluster.topics(TopicSpec.events("e" + i, Codec.utf8()))
                    .get(0)
                    .publish("a")
                    .subscribe();
        }

        assertThat(timersInAMinute()).isLessThan(before + 60);
    }

    @Test
    void tombstoneIsPurgedSoonAfterAllClocksAreSetAhead() {
        cluster.topics(TopicSpec.of("t", Codec.utf8(), Codec.utf8()))
                .get(0)
                .remove("key")
                .block();
        cluster.advance(ofMinutes(1));
        Gauge tombstones =
                meters.get(GossipMeter.TOMBSTONES.meterName()).tag("node", "n1").gauge();
        assertThat(tombstones.value()).isOne();

        cluster.nodes().forEach(node -> cluster.setClock(node.id().name(), Duration.ofDays(2)));
        cluster.advance(ofMinutes(2));

        assertThat(tombstones.value()).isZero();
    }

    @Test
    void endedWorkLeavesNoTopicsOrMetersAndCanRunAgain() {
        int metersBefore = meters.getMeters().size();
        AtomicInteger runs = new AtomicInteger();
        for (int round = 1; round <= 2; round++) {
            List<Disposable> jobs = IntStream.range(0, 3)
                    .mapToObj(i -> first.singleton("job-" + i)
                            .run(stop ->
                                    Mono.fromSupplier(runs::incrementAndGet).then(stop))
                            .subscribe())
                    .toList();
            cluster.advance(ofSeconds(10));
            jobs.forEach(Disposable::dispose);
            cluster.advance(ofHours(1));

            assertThat(runs).hasValue(3 * round);
            assertThat(openTopics()).isEmpty();
            assertThat(meters.getMeters()).hasSize(metersBefore);
        }
    }

    @Test
    void viewOfHoldersKeepsItsTopicOpenOnlyWhileItHasASubscriber() {
        List<Topic<String, String>> rows = cluster.topics(TopicSpec.of("rows", Codec.utf8(), Codec.utf8()));
        rows.get(0).put("row", "").block();
        cluster.node("n2")
                .shards("work")
                .run(rows.get(1).view(), (key, value, stop) -> stop)
                .subscribe();
        View<String, String> holders = first.shards("work").holders(rows.get(0).view());
        for (int round = 0; round < 2; round++) {
            AtomicReference<Map<String, String>> shown = new AtomicReference<>();
            Disposable subscription = holders.states().subscribe(shown::set);
            cluster.advance(ofHours(1));
            assertThat(shown).hasValue(Map.of("row", "n2"));
            assertThat(subscription.isDisposed()).isFalse();

            subscription.dispose();
            cluster.advance(ofHours(1));
            assertThat(openTopics()).containsExactly("rows");
        }
    }

    @Test
    void crashOfAMemberWithoutTheTopicKeepsNoWorkOpen() {
        Disposable job = first.singleton("job").run(stop -> stop).subscribe();
        cluster.advance(ofSeconds(10));

        job.dispose();
        cluster.crash("n3");
        cluster.advance(ofHours(1));

        assertThat(openTopics()).isEmpty();
    }

    @Test
    void observerGivesUpAnEventThatNoMemberHas() {
        EventSpec<String> events = TopicSpec.events("events", Codec.utf8());
        cluster.topics(events);
        cluster.partition("n1", "n3");
        cluster.node("n2").topic(events).publish("lost").subscribe();
        GossipNode observer = cluster.add("observer", NodeSpec::observer);
        observer.topic(events);
        cluster.advance(ofSeconds(40));

        leave("n2");
        cluster.heal();
        cluster.advance(ofMinutes(5));

        assertThat(observer.fingerprints().block())
                .isEqualTo(first.fingerprints().block());
    }

    @Test
    @Tag("long")
    void nodeThatCouldNotAskHowLongASenderIsGoneForgetsItWithTheOthers() {
        EventSpec<String> events = TopicSpec.events("events", Codec.utf8());
        cluster.topics(events).get(2).publish("last").subscribe();
        cluster.advance(ofSeconds(5));
        leave("n3");
        leave("n2");
        cluster.advance(ofHours(23).plusMinutes(45));
        List<GossipNode> young = List.of(cluster.add("n4"), cluster.add("n5"));
        young.forEach(node -> node.topic(events));
        cluster.advance(ofSeconds(5));

        cluster.partition("n1");
        cluster.advance(ofMinutes(10));
        cluster.heal();
        cluster.advance(ofMinutes(10));

        assertThat(young)
                .allSatisfy(node -> assertThat(node.fingerprints().block())
                        .isEqualTo(first.fingerprints().block()));
    }

    @Test
    void crashWhileWorkRunsKeepsNoTopicOrMeterAfterItsEnd() {
        Disposable job = first.singleton("job").run(stop -> stop).subscribe();
        cluster.node("n3").singleton("job").run(stop -> stop).subscribe();
        cluster.advance(ofSeconds(10));
        cluster.crash("n3");
        cluster.advance(ofMinutes(10));

        job.dispose();
        cluster.advance(ofHours(1));

        assertThat(openTopics()).isEmpty();
        assertThat(meters.find(GossipMeter.WORK_RUNNING).tag("node", "n1").meters())
                .isEmpty();
    }

    @Test
    void valuesOfACrashedOwnerWakeTheNodeOnceForAllTopics() {
        for (int i = 0; i < 30; i++) {
            cluster.topics(TopicSpec.of("t" + i, Codec.utf8(), Codec.utf8()))
                    .get(2)
                    .put("key", "v", Put.owned())
                    .block();
        }
        long amongThree = timersInAMinute();

        cluster.crash("n3");

        assertThat(timersInAMinute()).isLessThan(amongThree + 60);
    }

    @Test
    @Tag("long")
    void additionsCostNoMoreAfter60RestartsThanAfterThree() {
        long[] young = bytesOfFirstAndFurtherAdditionsAfter(3);
        long[] old = bytesOfFirstAndFurtherAdditionsAfter(57);

        assertThat(old[0]).isLessThan(young[0] * 3 / 2);
        assertThat(old[1]).isLessThan(young[1] * 3 / 2);
    }

    /** Restarts one of the members so often, and measures what all nodes allocate for an addition to 50 counters. */
    private long[] bytesOfFirstAndFurtherAdditionsAfter(int restarts) {
        MergingSpec<CounterTopic<String>> spec = TopicSpec.counter("hits", Codec.utf8());
        long[] bytes = new long[2];
        for (int i = 0; i < restarts; i++) {
            leave("n3");
            cluster.restart("n3");
            List<CounterTopic<String>> counters = cluster.topics(spec);
            cluster.advance(ofMinutes(2));
            for (int round = 0; round < bytes.length; round++) {
                bytes[round] = Allocations.of(() -> {
                    IntStream.range(0, 50)
                            .forEach(key -> counters.get(2).add("k" + key, 1).block());
                    cluster.advance(Duration.ofMillis(10));
                });
            }
        }
        return bytes;
    }
}
