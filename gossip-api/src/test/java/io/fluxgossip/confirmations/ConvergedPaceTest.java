package io.fluxgossip.confirmations;

import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Topic;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Converged state follows a write after one round trip, as long as that takes at most 25 inquiries a second. */
class ConvergedPaceTest {

    @AutoClose
    private SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private final List<Long> writtenMillis = new ArrayList<>();
    private final List<Long> delays = new ArrayList<>();
    private int requestsOfFirst;

    /** Starts members with a round trip of 2 ms, and returns the topic of the first. */
    private Topic<String, String> start(int members) {
        cluster.close();
        cluster = SimulatedCluster.of(members, 1).latency(ofMillis(1));
        cluster.hooks().onMessage((from, to, message) -> {
            if (from.equals("n1") && to.equals("n2") && message instanceof Message.ReceiptRequest) {
                requestsOfFirst++;
            }
        });
        return cluster.topics(SPEC).get(0);
    }

    private void onConfirmed(Map<String, String> state) {
        while (delays.size() < Integer.parseInt(state.getOrDefault("k", "0"))) {
            delays.add(cluster.time().toMillis() - writtenMillis.get(delays.size()));
        }
    }

    private void settle() {
        cluster.advance(ofSeconds(5));
        requestsOfFirst = 0;
    }

    private void writeOne(Topic<String, String> topic) {
        writtenMillis.add(cluster.time().toMillis());
        topic.put("k", String.valueOf(writtenMillis.size())).subscribe();
    }

    /** Writes at random times for 10 s. */
    private void write(Topic<String, String> topic, int perSecond) {
        SplittableRandom random = new SplittableRandom(1);
        for (Duration end = cluster.time().plusSeconds(10); cluster.time().compareTo(end) < 0; ) {
            writeOne(topic);
            cluster.advance(Duration.ofNanos((long) (random.nextExponential() * 1e9 / perSecond)));
        }
    }

    private long medianDelay() {
        return delays.stream().sorted().toList().get(delays.size() / 2);
    }

    @ParameterizedTest
    @CsvSource({"2, 25", "3, 1", "3, 10", "3, 25", "8, 20"})
    void stateFollowsAWriteAfterOneRoundTrip(int members, int perSecond) {
        Topic<String, String> topic = start(members);
        topic.converged().subscribe(state -> onConfirmed(state.entries()));
        settle();

        write(topic, perSecond);

        assertThat(medianDelay()).isEqualTo(2);
    }

    @Test
    void convergedViewFollowsAWriteAfterOneRoundTrip() {
        Topic<String, String> topic = start(3);
        topic.convergedView(Ack.holders()).states().subscribe(this::onConfirmed);
        settle();

        write(topic, 20);

        assertThat(medianDelay()).isEqualTo(2);
    }

    @Test
    void eachWriteOfAShortBurstIsConfirmedAtOnce() {
        Topic<String, String> topic = start(3);
        topic.converged().subscribe(state -> onConfirmed(state.entries()));
        settle();

        for (int i = 0; i < 20; i++) {
            writeOne(topic);
            cluster.advance(ofMillis(5));
        }

        assertThat(delays).hasSize(20).containsOnly(2L);
    }

    @Test
    void steadyWritesYield25StatesASecondForAnyNumberOfSubscribers() {
        Topic<String, String> topic = start(3);
        IntStream.range(0, 20).forEach(subscriber -> topic.converged().subscribe());
        write(topic, 300);
        requestsOfFirst = 0;

        write(topic, 300);

        assertThat(requestsOfFirst).isBetween(240, 255);
    }

    @ParameterizedTest
    @ValueSource(ints = {110, 150, 1_000})
    void slowSubscriberCausesTenInquiriesASecond(int millisPerState) {
        Topic<String, String> topic = start(3);
        topic.converged()
                .concatMap(state -> Mono.delay(ofMillis(millisPerState), cluster.scheduler()), 0)
                .subscribe();
        settle();

        write(topic, 300);

        assertThat(requestsOfFirst).isBetween(95, 102);
    }

    @Test
    void agreementCausesTenInquiriesASecond() {
        Topic<String, String> topic = start(3);
        topic.agreement().subscribe();
        settle();

        write(topic, 300);

        assertThat(requestsOfFirst).isBetween(95, 102);
    }

    @Test
    void largeClusterSavesNoTimeForBursts() {
        Topic<String, String> topic = start(25);
        List<Duration> emitted = new ArrayList<>();
        topic.converged(Ack.of(3)).skip(1).subscribe(state -> emitted.add(cluster.time()));
        settle();

        for (int i = 0; i < 20; i++) {
            writeOne(topic);
            cluster.advance(ofMillis(5));
        }
        cluster.advance(ofSeconds(1));

        assertThat(emitted).hasSize(2);
        assertThat(emitted.get(1).minus(emitted.get(0))).isEqualTo(ofMillis(5 * 24));
    }

    @Test
    void barrierOnAQuietTopicAsksOnceInEachDirection() {
        Topic<String, String> topic = start(3);
        writeOne(topic);
        settle();

        cluster.runUntil(topic.converged().next().toFuture()::isDone);
        cluster.advance(ofSeconds(1));

        assertThat(requestsOfFirst).isEqualTo(2);
    }

    @Test
    void burstOfManyKeysIsConfirmedAfterOneRoundTrip() {
        Topic<String, String> topic = start(3);
        List<Integer> sizes = new ArrayList<>();
        topic.converged().subscribe(state -> sizes.add(state.entries().size()));
        settle();

        topic.putAll(Flux.range(0, 600).map(key -> Map.entry("k" + key, "v"))).subscribe();
        cluster.advance(ofMillis(4));

        assertThat(sizes).endsWith(600);
    }
}
