package io.fluxgossip.diagnostics;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Meters and the log show a topic that fills up, and the writes that it refuses. */
class LimitMetersTest {

    private static final Duration LIMIT = ofSeconds(60);
    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final LogLines log = new LogLines();

    private final MeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final SimulatedCluster cluster =
            SimulatedCluster.of(1, 1, spec -> spec.meters(meters).heapBudget(200_000));

    private final GossipNode node = cluster.node("n1");

    private Map<String, Integer> refused() {
        return meters.get(GossipMeter.WRITES_REFUSED).functionCounters().stream()
                .filter(counter -> counter.count() > 0)
                .collect(
                        Collectors.toMap(counter -> counter.getId().getTag("limit"), counter -> (int) counter.count()));
    }

    private double used(String scope) {
        return meters.get(GossipMeter.LIMIT_USED).tag("scope", scope).gauge().value();
    }

    private static boolean fails(Mono<?> write) {
        return write.thenReturn(true)
                .onErrorComplete(GossipException.class)
                .blockOptional(LIMIT)
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"200, 999999, maxKeys, topic", "9999, 20000, maxBytes, topic", "9999, 999999, heapBudget, heap"})
    void fullTopicCountsEachRefusalAndWarnsOnceAMinute(int maxKeys, long maxBytes, String limit, String scope) {
        Topic<String, String> topic = node.topic(SPEC.maxKeys(maxKeys).maxBytes(maxBytes));
        assertThat(used(scope)).isZero();

        IntStream.range(0, 1_000).forEach(i -> fails(topic.put("secret" + i, "v".repeat(100))));

        assertThat(refused()).isEqualTo(Map.of(limit, 1_000 - topic.size()));
        assertThat(used(scope)).isBetween(0.99, 1.0);
        assertThat(log.count("topic 't' has refused a write", limit + ")")).isOne();
        cluster.advance(ofMinutes(1));
        fails(topic.putAll(Map.of("secret", "v".repeat(200))));
        assertThat(log.count("has refused a write")).isEqualTo(2);
        assertThat(log.count("secret")).isZero();
    }

    @Test
    void eachKindOfWriteCountsAndAConflictDoesNot() {
        Topic<String, String> topic = node.topic(SPEC.maxKeys(1));
        topic.put("a", "v").block(LIMIT);

        assertThat(List.<Mono<?>>of(
                        topic.putIfAbsent("b", "v"),
                        topic.update("b", held -> "v"),
                        topic.putAll(Map.of("b", "v", "c", "v")),
                        topic.put("a", "v", Put.plain().ifAbsent()),
                        node.topic(TopicSpec.set("set", Codec.utf8(), Codec.utf8()))
                                .add("k", "v".repeat(70_000))))
                .allMatch(LimitMetersTest::fails);

        assertThat(refused()).isEqualTo(Map.of("maxKeys", 3, "maxEntryBytes", 1));
    }

    @ParameterizedTest
    @CsvSource({"20000, maxBytes", "999999, heapBudget"})
    void eventCountsOnlyIfItWaitsInVain(long maxBytes, String limit) {
        EventTopic<String> events = node.topic(
                TopicSpec.events("t", Codec.utf8()).keep(ofSeconds(50)).maxBytes(maxBytes));
        String payload = "v".repeat(100);

        assertThat(fails(events.publishAll(Flux.just(payload).repeat(1_000)))).isTrue();
        assertThat(used("topic")).isBetween(0.99, 1.0);
        assertThat(fails(events.publish(payload))).isFalse();

        assertThat(refused()).isEqualTo(Map.of(limit, 1));
    }

    @Test
    void partialTopicIsMarkedAndItsMetersEndWithIt() {
        Topic<String, String> topic = node.topic(SPEC.maxKeys(4).partial());
        topic.put("k", "v").block(LIMIT);
        assertThat(used("partial")).isEqualTo(0.25);

        cluster.runUntil(topic.leave().toFuture()::isDone);

        assertThat(meters.getMeters())
                .noneMatch(meter -> "t".equals(meter.getId().getTag("topic")));
    }

    @Test
    void gaugeOfHealthFollowsTheState() {
        cluster.add("n2");
        cluster.advance(ofSeconds(5));
        cluster.crash("n2");
        cluster.advance(ofMinutes(1));

        assertThat(meters.get(GossipMeter.HEALTH).tag("node", "n1").gauges())
                .filteredOn(gauge -> gauge.value() == 1)
                .map(gauge -> gauge.getId().getTag("state"))
                .containsExactly("ISOLATED");
    }
}
