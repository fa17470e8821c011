package io.fluxgossip.confirmations;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Agreement;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.fixtures.WritesBehindAGap;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Confirmations leave a thin line to the writes that they wait for. */
@Tag("long")
@Tag("virtual-time")
class ConfirmationsOnThinLineTest {

    private static final int BYTES_PER_SECOND = 20_000;

    /** Who waits for confirmations, among five members of which the first writes and the last is behind the line. */
    enum Waiting {
        BARRIERS_OF_WRITER,
        BARRIERS_BEHIND_THE_LINE,
        BARRIERS_OF_ALL,
        SUBSCRIBERS,
        AGREEMENT
    }

    /**
     * Returns the time until a burst of 1 MB has crossed the line. Afterwards, those who wait must get a state with it.
     */
    private static double secondsOfBurst(@Nullable Waiting waiting, Mode mode, int valueBytes) {
        try (SimulatedCluster cluster = SimulatedCluster.of(5, 8)) {
            List<Topic<String, byte[]>> topics = cluster.topics(
                    TopicSpec.of("t", Codec.utf8(), Codec.bytes()).mode(mode));
            AtomicInteger confirmedKeys = new AtomicInteger();
            cluster.advance(ofSeconds(10));
            for (int member = 0; member < topics.size(); member++) {
                sizes(waiting, member, topics.get(member), cluster)
                        .subscribe(size -> confirmedKeys.accumulateAndGet(size, Math::max), closed -> {});
            }
            cluster.advance(ofSeconds(6));
            cluster.bandwidth("n5", BYTES_PER_SECOND);
            int keys = 1_000_000 / valueBytes;
            for (int key = 0; key < keys; key++) {
                topics.get(0).put("k" + key, new byte[valueBytes]).subscribe();
            }
            Duration start = cluster.time();
            while (topics.get(4).size() < keys && cluster.time().minus(start).toMinutes() < 10) {
                cluster.advance(ofMillis(100));
            }
            double seconds = cluster.time().minus(start).toMillis() / 1e3;
            if (waiting != null) {
                cluster.advance(ofSeconds(40));
                assertThat(confirmedKeys).hasValue(keys);
            }
            return seconds;
        }
    }

    private static Flux<Integer> sizes(
            @Nullable Waiting waiting, int member, Topic<String, byte[]> topic, SimulatedCluster cluster) {
        Flux<Integer> barriers = Flux.interval(ofSeconds(5), cluster.scheduler())
                .onBackpressureDrop()
                .concatMap(tick -> topic.converged(Ack.of(3)).next(), 0)
                .map(state -> state.entries().size());
        if (waiting == null) {
            return Flux.empty();
        }
        return switch (waiting) {
            case BARRIERS_OF_WRITER -> member == 0 ? barriers : Flux.empty();
            case BARRIERS_BEHIND_THE_LINE -> member == 4 ? barriers : Flux.empty();
            case BARRIERS_OF_ALL -> barriers;
            case SUBSCRIBERS ->
                topic.converged(Ack.holders()).map(state -> state.entries().size());
            case AGREEMENT -> topic.agreement().filter(Agreement::isComplete).map(agreement -> topic.size());
        };
    }

    @ParameterizedTest
    @CsvSource({"true, 1000", "true, 100", "false, 1000"})
    void burstTakesAtMostAFifthLongerThanWithoutConfirmations(boolean pushes, int valueBytes) {
        Mode mode = pushes ? Mode.sync() : Mode.async(ofSeconds(1));
        double undisturbed = secondsOfBurst(null, mode, valueBytes);

        assertThat(Waiting.values())
                .allSatisfy(waiting -> assertThat(secondsOfBurst(waiting, mode, valueBytes))
                        .as(waiting.name())
                        .isLessThan(1.2 * undisturbed));
    }

    /** Neither pushes nor exchanges reach the last member, so only the confirmations can bring it the writes. */
    @ParameterizedTest
    @ValueSource(ints = {5, 100, 2_000})
    void memberThatNoPushReachesStillGetsWhatItLacks(int keys) {
        TopicSpec<String, byte[]> spec = TopicSpec.of("t", Codec.utf8(), Codec.bytes())
                .mode(Mode.sync().repairEvery(Duration.ofHours(1)))
                .dissemination(Dissemination.flood((self, peers) -> self.equals("n3")
                        ? List.of()
                        : peers.stream().filter(peer -> !peer.equals("n3")).toList()));
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            Topic<String, byte[]> writer = cluster.topics(spec).get(0);
            AtomicInteger confirmedKeys = new AtomicInteger();
            writer.converged()
                    .subscribe(state -> confirmedKeys.set(state.entries().size()));
            cluster.advance(ofSeconds(10));

            writer.putAll(Flux.range(0, keys).map(key -> Map.entry("k" + key, new byte[100])))
                    .subscribe();
            cluster.advance(ofSeconds(5));

            assertThat(confirmedKeys).hasValue(keys);
        }
    }

    @ParameterizedTest
    @CsvSource({"200, 4", "3000, 7"})
    void writesOfALostWindowArePushedAgain(int keys, int seconds) {
        TopicSpec<String, String> spec = TopicSpec.of("t", Codec.utf8(), Codec.utf8())
                .mode(Mode.sync(ofSeconds(1)).repairEvery(Duration.ofMinutes(10)));
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            List<Topic<String, String>> topics = cluster.topics(spec);
            topics.get(0).converged().subscribe();
            cluster.advance(ofSeconds(10));
            topics.get(0)
                    .putAll(Flux.range(0, keys).map(key -> Map.entry("k" + key, "v")))
                    .subscribe();
            cluster.advance(ofMillis(950));

            cluster.loss(1).advance(ofMillis(100));
            cluster.loss(0).advance(ofSeconds(seconds));

            assertThat(topics.get(1).size()).isEqualTo(keys);
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SampleSize.of(3, 8));
    }

    /** The burst needs about 30 s of this line. */
    @ParameterizedTest
    @MethodSource("seeds")
    void subscribersOnAllMembersDoNotClogAVeryThinLine(long seed) {
        try (SimulatedCluster cluster = SimulatedCluster.of(8, seed)) {
            List<Topic<String, byte[]>> topics = cluster.topics(TopicSpec.of("t", Codec.utf8(), Codec.bytes()));
            cluster.advance(ofSeconds(5));
            topics.forEach(topic -> topic.converged(Ack.holders()).subscribe());
            cluster.advance(ofSeconds(9));
            cluster.bandwidth("n8", 8_000);

            topics.get(0)
                    .putAll(Flux.range(0, 2_000).map(key -> Map.entry("k" + key, new byte[100])))
                    .subscribe();

            assertThat(cluster.runUntil(() -> topics.get(7).size() == 2_000)).isLessThan(ofMinutes(2));
        }
    }

    @ParameterizedTest
    @CsvSource({"8000, 2000, 100", "16000, 600, 1", "16000, 1000, 1"})
    void convergedFollowsTheDataOverAThinLineWithinSeconds(int bytesPerSecond, int keys, int valueBytes) {
        for (long seed : TestSeeds.from(1, 3)) {
            try (SimulatedCluster cluster = SimulatedCluster.of(8, seed)) {
                List<Topic<String, byte[]>> topics = cluster.topics(TopicSpec.of("t", Codec.utf8(), Codec.bytes()));
                cluster.advance(ofSeconds(5));
                Set<Object> confirmed = new HashSet<>();
                topics.forEach(topic -> topic.converged(Ack.holders())
                        .filter(state -> state.entries().size() == keys)
                        .subscribe(state -> confirmed.add(topic)));
                cluster.advance(ofSeconds(9));
                cluster.bandwidth("n8", bytesPerSecond);

                topics.get(0)
                        .putAll(Flux.range(0, keys).map(key -> Map.entry("k" + key, new byte[valueBytes])))
                        .subscribe();
                cluster.runUntil(() -> topics.get(7).size() == keys);

                assertThat(cluster.runUntil(() -> confirmed.size() == topics.size()))
                        .isLessThan(ofSeconds(15));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 1_000})
    void convergedBringsAMemberTheWritesBehindAGap(int keys) {
        WritesBehindAGap.expectTransferBy(
                keys, (node, topic) -> topic.converged(Ack.of(2)).next());
    }
}
