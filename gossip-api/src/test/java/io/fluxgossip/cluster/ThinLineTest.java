package io.fluxgossip.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Distances;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Each update crosses a line of limited bandwidth once, and no key waits for long. */
@Tag("long")
@Tag("virtual-time")
class ThinLineTest {

    private static final int LINE = 250_000;

    /** Number of values of 1 kB that the line carries in a second. */
    private static final int VALUES_PER_SECOND = 220;

    @AutoClose
    private SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private long bytesOnLine;
    private int writes;

    private static TopicSpec<String, byte[]> spec(String name, String mode) {
        return TopicSpec.of(name, Codec.utf8(), Codec.bytes())
                .maxEntryBytes(950_000)
                .mode(mode.equals("sync") ? Mode.sync() : Mode.async(Duration.ofSeconds(1)));
    }

    /** Starts members without a limit, and returns the topic of the first. */
    private Topic<String, byte[]> start(int members, TopicSpec<String, byte[]> spec) {
        cluster.close();
        cluster = SimulatedCluster.of(members, 1);
        cluster.hooks().onMessage((from, to, message) -> {
            if (from.equals("far") || to.equals("far")) {
                bytesOnLine += deltasOf(message).mapToInt(WireSize::delta).sum();
            }
        });
        Topic<String, byte[]> first = cluster.topics(spec).get(0);
        cluster.advance(Duration.ofSeconds(5));
        return first;
    }

    private static Stream<Delta> deltasOf(Message message) {
        if (message instanceof Message.Push push) {
            return Stream.of(push.delta());
        }
        if (message instanceof Message.State piece) {
            return Stream.of(piece.delta(), piece.beyondGaps());
        }
        return message instanceof Message.Answer answer
                ? answer.responses().stream().map(ThinLineTest::deltaOf)
                : Stream.empty();
    }

    private static Delta deltaOf(DigestResponse response) {
        if (response instanceof DigestResponse.Found found) {
            return found.delta();
        }
        return response instanceof DigestResponse.Lacking lacking ? lacking.delta() : Delta.EMPTY;
    }

    /** Adds the member behind the line, with a round trip of 100 ms. */
    private Topic<String, byte[]> joinFar(TopicSpec<String, byte[]> spec) {
        cluster.hooks().multiplyLatency("far", 50);
        GossipNode far = cluster.add("far");
        cluster.bandwidth("far", LINE);
        return far.topic(spec);
    }

    private Topic<String, byte[]> settledFar(TopicSpec<String, byte[]> spec) {
        Topic<String, byte[]> far = joinFar(spec);
        cluster.advance(Duration.ofSeconds(15));
        return far;
    }

    private static void putAll(Topic<String, byte[]> topic, String prefix, int values) {
        topic.putAll(Flux.range(0, values).map(number -> Map.entry(prefix + number, new byte[1_000])))
                .subscribe();
    }

    /** Writes so many keys in turn, at a multiple of what the line carries, and one more key ten times a second. */
    private void write(Topic<String, byte[]> topic, int keys, double load, int seconds) {
        write(List.of(topic), keys, load, seconds);
    }

    /** The writers take turns, and the first one writes the busiest key. */
    private void write(List<Topic<String, byte[]>> writers, int keys, double load, int seconds) {
        Topic<String, byte[]> topic = writers.get(0);
        for (int tenth = 0; tenth < 10 * seconds; tenth++) {
            for (int i = 0; i < load * VALUES_PER_SECOND / 10; i++) {
                writers.get(writes % writers.size())
                        .put(
                                "key" + writes++ % keys,
                                ByteBuffer.allocate(1_000).putInt(writes).array())
                        .subscribe();
            }
            topic.put("busiest", ByteBuffer.allocate(4).putInt(writes).array()).subscribe();
            cluster.advance(Duration.ofMillis(100));
        }
    }

    private void assertCrossedOnce(long bytes) {
        cluster.advance(Duration.ofSeconds(10));
        assertThat(bytesOnLine).isBetween(bytes, bytes * 3 / 2);
    }

    @ParameterizedTest
    @CsvSource({"1, sync", "39, sync", "1, async", "5, async"})
    void burstCrossesOnce(int others, String mode) {
        Topic<String, byte[]> writer = start(others, spec("t", mode));
        Topic<String, byte[]> far = settledFar(spec("t", mode));

        putAll(writer, "key", 3_000);
        writer.converged(Ack.holders()).subscribe();
        cluster.nodes()
                .get(others - 1)
                .topic(spec("t", mode))
                .converged(Ack.holders())
                .subscribe();
        far.converged(Ack.holders()).subscribe();

        assertThat(cluster.runUntil(() -> far.size() == 3_000)).isLessThan(Duration.ofSeconds(25));
        assertCrossedOnce(3_000_000);
    }

    @ParameterizedTest
    @CsvSource({"2, sync", "39, sync", "5, async"})
    void joinerFetchesTheStateOnceAndSendsNothingBack(int others, String mode) {
        start(others, spec("t", mode));
        cluster.nodes()
                .forEach(node -> putAll(node.topic(spec("t", mode)), node.id().name() + "-", 1_950 / others));
        cluster.advance(Duration.ofSeconds(10));

        Topic<String, byte[]> far = joinFar(spec("t", mode));

        assertThat(cluster.runUntil(far.ready().toFuture()::isDone)).isLessThan(Duration.ofSeconds(12));
        assertThat(far.size()).isEqualTo(1_950);
        assertCrossedOnce(1_950_000);
    }

    @ParameterizedTest
    @CsvSource({"2, sync, true", "2, sync, false", "5, async, true"})
    void backlogOfAnOutageGoes(int others, String mode, boolean isSilent) {
        Topic<String, byte[]> writer = start(others, spec("t", mode));
        Topic<String, byte[]> far = settledFar(spec("t", mode));
        List<String> near =
                IntStream.rangeClosed(1, others).mapToObj(i -> "n" + i).toList();
        write(writer, Integer.MAX_VALUE, 0.6, 5);
        Distances.cut(cluster, near, List.of("far"), isSilent);
        write(writer, Integer.MAX_VALUE, 0.6, 5);
        cluster.heal();

        write(writer, Integer.MAX_VALUE, 0.6, 20);

        assertThat(writer.size() - far.size()).isLessThan(mode.equals("sync") ? 50 : 500);
        assertCrossedOnce(1_000L * writes);
    }

    @ParameterizedTest
    @CsvSource({"1, sync", "3, sync", "3, async"})
    void busiestKeyReadinessAndConfirmationsGoOnUnderOverload(int others, String mode) {
        Topic<String, byte[]> writer = start(others, spec("t", mode));
        int keys = 2 * VALUES_PER_SECOND;
        write(writer, keys, 3, 3);
        Topic<String, byte[]> far = joinFar(spec("t", mode));
        CompletableFuture<@Nullable Integer> sizeWhenReady =
                far.ready().then(Mono.fromSupplier(far::size)).toFuture();
        write(writer, keys, 3, 15);
        assertThat(sizeWhenReady).isCompletedWithValue(keys + 1);
        List<CompletableFuture<?>> waits = List.of(
                writer.converged().next().toFuture(),
                far.converged().next().toFuture(),
                writer.put("busiest", new byte[1], Put.heldBy(Ack.all(), Duration.ofSeconds(10)))
                        .toFuture());

        for (int period = 0; period < 4; period++) {
            byte[] before = far.get("busiest");
            write(writer, keys, 3, 5);
            assertThat(far.get("busiest")).isNotEqualTo(before);
        }

        assertThat(waits).allSatisfy(wait -> assertThat(wait).isCompleted());
    }

    @ParameterizedTest
    @CsvSource({"1, sync", "4, sync", "39, sync", "1, async", "4, async"})
    void largeValueCrossesOnceAndCausesNoSuspicion(int others, String mode) {
        Topic<String, byte[]> writer = start(others, spec("t", mode));
        Topic<String, byte[]> far = settledFar(spec("t", mode));
        List<Topic<String, byte[]>> flags = cluster.topics(spec("flags", "sync"));
        List<MemberEvent> suspicions = new ArrayList<>();
        cluster.nodes()
                .forEach(node ->
                        node.members().ofType(MemberEvent.Suspected.class).subscribe(suspicions::add));
        cluster.bandwidth("far", LINE / 4).advance(Duration.ofSeconds(5));

        writer.put("model", new byte[900_000]).subscribe();
        cluster.advance(Duration.ofSeconds(5));
        flags.get(0).put("search", new byte[1]).subscribe();
        cluster.advance(Duration.ofSeconds(13));

        assertThat(far.containsKey("model")).isTrue();
        assertThat(flags).allMatch(topic -> topic.containsKey("search"));
        assertCrossedOnce(900_000);
        assertThat(suspicions).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "async"})
    void topicsShareTheLine(String mode) {
        start(2, spec("t", mode));
        settledFar(spec("t", mode));
        List<TopicSpec<String, byte[]>> specs =
                IntStream.range(0, 12).mapToObj(i -> spec("t" + i, mode)).toList();
        specs.forEach(cluster::topics);
        cluster.advance(Duration.ofSeconds(5));

        specs.forEach(spec -> putAll(cluster.node("n1").topic(spec), "key", 300));
        cluster.advance(Duration.ofSeconds(8));
        assertThat(specs).allMatch(spec -> cluster.node("far").topic(spec).size() > 0);

        cluster.advance(Duration.ofSeconds(15));
        assertThat(specs).allMatch(spec -> cluster.node("far").topic(spec).size() == 300);
        assertCrossedOnce(3_600_000);
    }

    @ParameterizedTest
    @CsvSource({"sync, crash", "sync, pause", "sync, slow", "async, crash", "async, pause", "async, slow"})
    void anotherMemberTakesOverFromASourceThatStopsOrSlowsDown(String mode, String fault) {
        TopicSpec<String, byte[]> spec = spec("t", mode).maxEntryBytes(2_000);
        Topic<String, byte[]> writer = start(3, spec);
        Topic<String, byte[]> far = settledFar(spec);
        List<String> sources = new ArrayList<>();
        cluster.hooks().onMessage((from, to, message) -> {
            if (to.equals("far")
                    && !(message instanceof Message.Answer)
                    && deltasOf(message).findAny().isPresent()) {
                sources.add(from);
            }
        });
        putAll(writer, "key", 3_000);
        cluster.advance(Duration.ofSeconds(5));

        String source = sources.get(sources.size() - 1);
        switch (fault) {
            case "crash" -> cluster.crash(source);
            case "pause" -> cluster.pause(source, Duration.ofMinutes(1));
            default -> cluster.bandwidth(source, LINE / 25);
        }

        assertThat(cluster.runUntil(() -> far.size() == 3_000))
                .isLessThan(Duration.ofSeconds(fault.equals("slow") ? 30 : 18));
        assertCrossedOnce(3_000_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "async"})
    void memberThatStaysBehindIsAReasonOfHealth(String mode) {
        Topic<String, byte[]> writer = start(1, spec("prices", mode));
        settledFar(spec("prices", mode));

        write(writer, 1_000, 3, 20);
        for (GossipNode node : cluster.nodes()) {
            assertThat(node.currentHealth().state()).isEqualTo(Health.State.UP);
            assertThat(node.currentHealth().reasons())
                    .as(node.id().name())
                    .singleElement()
                    .asString()
                    .contains("far is behind n1 in topic 'prices'", "bandwidth");
        }

        cluster.advance(Duration.ofSeconds(15));
        assertThat(cluster.nodes())
                .allMatch(node -> node.currentHealth().reasons().isEmpty());
    }

    @Test
    void treeRepairsLostPushesOfLargeValuesQuickly() {
        TopicSpec<String, byte[]> spec = spec("t", "sync").dissemination(Dissemination.tree());
        Topic<String, byte[]> writer = start(12, spec);
        List<Long> delays = new ArrayList<>();
        cluster.topics(spec)
                .forEach(topic -> topic.changes().subscribe(change -> {
                    if (change instanceof Change.Put<String, byte[]> put) {
                        delays.add(cluster.time().toMillis() - Long.parseLong(put.key()));
                    }
                }));
        cluster.latency(Duration.ofMillis(5)).loss(0.05);

        for (int i = 0; i < 1_000; i++) {
            writer.put(Long.toString(cluster.time().toMillis()), new byte[9_000])
                    .subscribe();
            cluster.advance(Duration.ofMillis(20));
        }
        cluster.advance(Duration.ofSeconds(5));

        Collections.sort(delays);
        assertThat(delays).hasSize(12_000);
        assertThat(delays.get(12_000 * 99 / 100)).isLessThan(700);
    }

    @Test
    void backlogOfManyWritersGoesAsFastAsThatOfOne() {
        start(24, spec("t", "sync"));
        List<Topic<String, byte[]>> writers = cluster.topics(spec("t", "sync"));
        List<String> near =
                cluster.nodes().stream().map(node -> node.id().name()).toList();
        Topic<String, byte[]> far = settledFar(spec("t", "sync"));
        write(writers, Integer.MAX_VALUE, 0.65, 5);
        cluster.cutSilently(near, List.of("far"));
        write(writers, Integer.MAX_VALUE, 0.65, 5);
        cluster.heal();

        write(writers, Integer.MAX_VALUE, 0.65, 20);

        assertThat(far.size()).isGreaterThan(writes - VALUES_PER_SECOND / 2);
    }

    @Test
    void joinerBecomesReadyWhileSeveralWritersOverloadItsLine() {
        start(5, spec("t", "sync"));
        List<Topic<String, byte[]>> writers = cluster.topics(spec("t", "sync"));
        write(writers, 441, 3, 2);

        CompletableFuture<@Nullable Void> ready =
                joinFar(spec("t", "sync")).ready().toFuture();
        write(writers, 441, 3, 35);

        assertThat(ready).isCompleted();
    }

    @Test
    void membersFetchFromEachOtherWhatAWriterBehindTheLineHasSentOnce() {
        start(11, spec("t", "async"));
        List<Topic<String, byte[]>> near = cluster.topics(spec("t", "async"));
        Topic<String, byte[]> far = settledFar(spec("t", "async"));

        putAll(far, "key", 10 * VALUES_PER_SECOND);

        // A copy for each member would take 110 s.
        assertThat(cluster.runUntil(() -> near.stream().allMatch(topic -> topic.size() == far.size())))
                .isLessThan(Duration.ofSeconds(40));
    }

    @Test
    void joinerDoesNotPollManyMembersWhileItsLineIsFull() {
        start(59, spec("t", "sync"));
        cluster.topics(spec("t", "sync")).forEach(writer -> putAll(writer, "key" + writes++ + "-", 35));
        cluster.advance(Duration.ofSeconds(70));

        Topic<String, byte[]> far = joinFar(spec("t", "sync"));

        assertThat(cluster.runUntil(far.ready().toFuture()::isDone)).isLessThan(Duration.ofSeconds(15));
    }

    @Test
    void asyncBulkIsOfferedInEachRoundAlsoAfterAStream() {
        Topic<String, byte[]> writer = start(1, spec("t", "async"));
        Topic<String, byte[]> other = cluster.add("other").topic(spec("t", "async"));
        int lags = 0;
        for (int tenth = 0; tenth < 600; tenth++) {
            putAll(writer, "key" + tenth + "-", 60);
            cluster.advance(Duration.ofMillis(100));
            lags += writer.size() - other.size();
        }

        // With an exchange of each node in each second, a value waits a third of a second on average.
        assertThat(lags / 600).isLessThan(60 * 4);
    }

    @ParameterizedTest
    @CsvSource({"n1, 12500000", "n2, 0"})
    void nodeThatPausesIsNotTakenForAThinLine(String pausing, long bytesPerSecond) {
        TopicSpec<String, byte[]> spec = spec("t", "async");
        Topic<String, byte[]> writer = start(4, spec);
        cluster.latency(Duration.ofMillis(20), Duration.ofMillis(30));
        if (bytesPerSecond > 0) {
            cluster.bandwidth(pausing, bytesPerSecond);
        }
        List<Long> delays = new ArrayList<>();
        cluster.topics(spec)
                .forEach(topic -> topic.changes().subscribe(change -> {
                    if (change instanceof Change.Put<String, byte[]> put) {
                        delays.add(cluster.time().toMillis() - Long.parseLong(put.key()));
                    }
                }));

        for (int i = 0; i < 900; i++) {
            writer.put(Long.toString(cluster.time().toMillis()), new byte[4_000])
                    .subscribe();
            cluster.advance(Duration.ofMillis(250));
            if (i % 3 == 0) {
                cluster.pause(pausing, Duration.ofMillis(900));
                cluster.advance(Duration.ofMillis(900));
            }
        }
        cluster.runUntilConverged();

        // The longest delay depends on the random choice of partners, so the 99th percentile is compared.
        Collections.sort(delays);
        assertThat(delays.get(delays.size() * 99 / 100)).isLessThan(3_500);
    }
}
