package io.fluxgossip.confirmations;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Tests the costs of {@code converged}, {@code heldBy} and {@code await} with many nodes, keys and calls. */
@Tag("slow")
class WaitingAtScaleTest {

    private static final TopicSpec<String, String> SPEC = TestNodes.SPEC;

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    private double total(GossipMeter meter) {
        return meters.get(meter.meterName()).functionCounters().stream()
                .mapToDouble(FunctionCounter::count)
                .sum();
    }

    @Test
    void aBarrierDecodesOnlyWhatItsCallerReads() {
        AtomicInteger decodes = new AtomicInteger();
        Codec<String> counting = new Codecs.Functions<>("counting", Bytes::utf8, bytes -> {
            decodes.incrementAndGet();
            return bytes.toUtf8();
        });
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, String> topic =
                    cluster.topics(TopicSpec.of("t", Codec.utf8(), counting)).get(0);
            topic.putAll(Flux.range(0, 2_000).map(i -> Map.entry("k" + i, "old")))
                    .block();
            CompletableFuture<@Nullable Snapshot<String, String>> barrier =
                    topic.put("k1", "new").then(topic.converged().next()).toFuture();
            cluster.runUntil(barrier::isDone);
            topic.put("k1", "later").block();
            assertThat(decodes).hasValue(0);

            Snapshot<String, String> state = barrier.join();
            String value = state.get("k1");
            assertThat(value).isEqualTo("new");
            assertThat(state.get("absent")).isNull();
            assertThat(decodes).hasValue(1);
            assertThat(state.entries()).hasSize(2_000);
            assertThat(state.get("k1")).isSameAs(value);
            assertThat(decodes).hasValue(2_000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"leave", "crash", "partition", "close"})
    void convergedStatesGoOnWhileEachNodeInTurnDeparts(String departure) {
        try (SimulatedCluster cluster = SimulatedCluster.of(8, 1, node -> node.maxLinks(3))) {
            List<Topic<String, String>> topics = new ArrayList<>(cluster.topics(SPEC));
            Map<Topic<String, String>, String> confirmed = new HashMap<>();
            topics.forEach(topic -> topic.converged(Ack.holders())
                    .subscribe(state -> confirmed.put(topic, "" + state.get("k")), failure -> {}));
            cluster.advance(ofSeconds(5));
            List<String> cutOff = new ArrayList<>();
            for (int i = 1; i <= 6; i++) {
                String name = "n" + i;
                String value = "after " + name;
                Topic<String, String> departing = topics.remove(0);
                topics.get(0).put("k", "before " + name).block();
                cluster.advance(ofMillis(3));
                cutOff.add(name);
                switch (departure) {
                    case "leave" -> cluster.node(name).leave().subscribe();
                    case "crash" -> cluster.crash(name);
                    case "close" -> departing.leave().subscribe();
                    default -> cluster.partition(cutOff.toArray(String[]::new));
                }
                topics.get(0).put("k", value).block();
                Duration took =
                        cluster.runUntil(() -> topics.stream().allMatch(topic -> value.equals(confirmed.get(topic))));
                assertThat(took).isLessThan(ofSeconds(departure.equals("leave") || departure.equals("close") ? 2 : 30));
            }
        }
    }

    @Test
    void callsThatWaitForMembersAtOnceCostInProportionToTheirNumber() {
        bytesOfCalls(500);
        assertThat(bytesOfCalls(10_000)).isLessThan(12 * bytesOfCalls(1_000));
    }

    private static long bytesOfCalls(int calls) {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            Topic<String, String> topic = cluster.topics(SPEC).get(0);
            cluster.advance(ofSeconds(2));
            AtomicInteger held = new AtomicInteger();
            return Allocations.of(() -> {
                for (int i = 0; i < calls; i++) {
                    topic.put("k" + i, "v", Put.heldBy(Ack.all(), ofSeconds(30)))
                            .subscribe(version -> held.incrementAndGet());
                }
                cluster.runUntil(() -> held.get() == calls);
            });
        }
    }

    @Test
    void awaitFetchesAWriteInAsyncMode() {
        try (SimulatedCluster cluster = SimulatedCluster.of(16, 1).latency(ofMillis(1), ofMillis(5))) {
            List<Topic<String, String>> topics = cluster.topics(SPEC.mode(Mode.async(ofSeconds(1))));
            cluster.advance(ofSeconds(10));
            List<Duration> waits = new ArrayList<>();
            for (int i = 0; i < 41; i++) {
                String cookie =
                        String.valueOf(topics.get(i % 16).put("k" + i, "v").block());
                Topic<String, String> reader = topics.get((7 * i + 3) % 16);
                waits.add(cluster.runUntil(reader.await(Version.parse(cookie)).toFuture()::isDone));
                assertThat(reader.get("k" + i)).isEqualTo("v");
            }
            Collections.sort(waits);
            System.out.println("await in async mode: median " + waits.get(20) + ", longest " + waits.get(40));
            assertThat(waits.get(40)).isLessThan(ofMillis(50));
        }
    }

    @Test
    void madeUpVersionsCauseNeitherRequestsNorConnections() {
        List<Double> connections = new ArrayList<>();
        for (int nodesAwaited : List.of(0, 8)) {
            meters.clear();
            try (SimulatedCluster cluster =
                    SimulatedCluster.of(8, 1, node -> node.meters(meters).maxLinks(2))) {
                Topic<String, String> reader =
                        cluster.topics(SPEC.mode(Mode.async(ofHours(1)))).get(0);
                cluster.advance(ofSeconds(30));
                for (GossipNode node : cluster.nodes().subList(0, nodesAwaited)) {
                    reader.await(new Version(Long.MAX_VALUE, node.id())).subscribe(null, closed -> {});
                    reader.await(new Version(1, new NodeId(node.id().name(), 7)))
                            .subscribe(null, closed -> {});
                }
                cluster.advance(ofMillis(20));
                assertThat(total(GossipMeter.GAP_PULLS)).isZero();
                connections.add(total(GossipMeter.CONNECTIONS_OPENED));
            }
        }
        assertThat(connections.get(1)).isEqualTo(connections.get(0));
    }

    @Test
    void callsForOneOriginShareTheirRequests() {
        try (SimulatedCluster cluster =
                SimulatedCluster.of(8, 1, node -> node.meters(meters).maxLinks(2))) {
            List<Topic<String, String>> topics = cluster.topics(SPEC.mode(Mode.async(ofHours(1))));
            cluster.advance(ofSeconds(30));
            Topic<String, String> reader = topics.get(0);
            List<Version> versions = Flux.range(0, 1_000)
                    .concatMap(i -> topics.get(1).put("k" + i, "v"))
                    .collectList()
                    .blockOptional()
                    .orElseThrow();

            cluster.runUntil(Flux.fromIterable(versions)
                    .flatMap(reader::await, 1_000)
                    .then()
                    .toFuture()::isDone);
            assertThat(total(GossipMeter.GAP_PULLS)).isBetween(1.0, 2.0);

            Version neverWritten = new Version(
                    versions.get(999).timestamp() + 1, versions.get(999).origin());
            reader.await(neverWritten).subscribe(null, closed -> {});
            cluster.advance(ofSeconds(30));
            assertThat(total(GossipMeter.GAP_PULLS)).isBetween(2.0, 3.0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n", "a/b@c.1", "two words", "名前"})
    void aVersionIsParsedFromItsText(String name) {
        Version version = new Version(Long.MAX_VALUE, new NodeId(name, Long.MAX_VALUE));
        assertThat(Version.parse(version.toString())).isEqualTo(version);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "1.0/n",
                "0.0/n@1",
                "1.65536/n@1",
                "-1.0/n@1",
                "999999999999999.0/n@1",
                "1.0/@1",
                "1.0/n@9999999999999999999",
                "1.0/n@1 "
            })
    void otherTextIsNoVersion(String text) {
        assertThatThrownBy(() -> Version.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
